// The form for one row: to insert, change or delete it. A change carries the ETag that the user has read. On a
// conflict, the user sees both rows.
import { useState } from "./preact_hooks.js";
import { Problem, send, write } from "./api.js";
import { Consequences, useConsequences } from "./consequences.js";
import { fieldOf, readField, throwForFields } from "./field_values.js";
import { Fields } from "./fields.js";
import { isRowConflict } from "./owner.js";
import { withKeysOf } from "./row_query.js";
import { RowVersions } from "./row_versions.js";
import { addressOfRows, isChangeable, isCounter, referencesTo, writableColumns } from "./schema.js";
import { FormDialog, html, Value } from "./ui.js";
import { isSame, parseJson, tablePath } from "./values.js";

// What the user has made different from the row as it was read. `first` has the fields before that.
async function changesOf(columns, fields, first, row) {
  const changes = [];
  for (const column of columns) {
    const { name } = column;
    if (fields[name] === first[name]) continue;
    const value = await readField(column, fields[name], row[name]);
    if (!isSame(value, row[name])) changes.push([name, value]);
  }
  return Object.fromEntries(changes);
}

// --- inserting ---

function NewRow({ session, table, onClose, onChanged }) {
  const columns = writableColumns(table);
  const [fields, setFields] =
    useState(() => Object.fromEntries(columns.map(({ name }) => [name, { kind: "default", text: "" }])));
  const insert = async (signal) => {
    const given = columns.filter(({ name }) => name in fields && fields[name].kind !== "default");
    const values = await Promise.all(given.map(async (each) => [each.name, await readField(each, fields[each.name])]));
    await write("POST", `${tablePath(table.name)}/rows`, { json: Object.fromEntries(values), signal })
      .catch(throwForFields);
    onChanged();
  };
  return html`
    <${FormDialog} title=${`New row in ${table.name}`} action="Insert" size="wide" onSubmit=${insert}
                   onClose=${onClose}>
      <p class="quiet">Fields that you leave alone get their default.</p>
      <${Fields} columns=${columns} fields=${fields} isNew isPostgres=${session.isPostgres} onChange=${setFields} />
    <//>`;
}

// --- changing and deleting ---

// Returns {row, version}, the version as the header ETag has it.
export async function readRow(path, signal) {
  const response = await send("GET", path, { signal });
  return { row: parseJson(await response.text()), version: response.headers.get("ETag") };
}

export async function readRowIfThere(path, signal) {
  try {
    return await readRow(path, signal);
  } catch (problem) {
    if (problem.code === "not_found") return null;
    throw problem;
  }
}

// Where the row of somebody else, and the user's own changes, differ from what the user had read.
function Comparison({ table, before, mine, theirs }) {
  const isDifferent = (name) => Object.hasOwn(mine, name) || !isSame(before[name], theirs[name]);
  const names = Object.keys(before).filter((name) => !isCounter(table, name) && isDifferent(name));
  if (names.length === 0) return html`<p>Only its version has changed.</p>`;
  return html`
    <div class="scroll">
      <table>
        <thead><tr>${["Column", "Was", "Now", "Yours"].map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
        <tbody>
          ${names.map((name) => html`
            <tr>
              <th scope="row">${name}</th>
              <td><${Value} value=${before[name]} /></td>
              <td><${Value} value=${theirs[name]} /></td>
              <td>${Object.hasOwn(mine, name) ? html`<${Value} value=${mine[name]} />`
                                              : html`<span class="is-null">unchanged</span>`}</td>
            </tr>`)}
        </tbody>
      </table>
    </div>`;
}

function conflictProblem(theirs, isDeletion) {
  if (!theirs)
    return new Problem({
      title: "Somebody else has deleted this row", detail: "Nothing of yours was saved. You can still copy your values.",
    });
  return new Problem({
    title: "Somebody else has changed this row",
    detail: isDeletion ? "It is not deleted yet. Compare, and delete it if you still want to."
                       : "Nothing of yours is saved yet. Compare, and choose which one stays.",
  });
}

// Links to the rows of other tables that refer to this one.
function Related({ table, tables, row, onClose }) {
  const links = referencesTo(table, tables)
    .map((each) => ({ ...each, address: addressOfRows(each.table, each.column, row[each.target]) }))
    .filter(({ address }) => address);
  return links.length > 0 && html`
    <p class="related">Rows that refer to this one: ${links.map((link) => html`
      <a href=${link.address} onClick=${onClose}>${link.table} (${link.column})</a>`)}</p>`;
}

function DeleteRow({ session, table, label, row, isGone, onDelete, onClose, children }) {
  const found =
    useConsequences(session.isPostgres, [{ kind: "delete", table: table.name, where: withKeysOf(table, [row]) }], row);
  return html`
    <${FormDialog} title=${`Delete row ${label}?`} action=${isGone ? null : "Delete"} isDangerous
                   isReady=${found !== null} onSubmit=${onDelete} onClose=${onClose}>
      <p>The row is removed from ${table.name} on all nodes.</p>
      <${Consequences} lines=${found?.[0]} />
      ${children}
    <//>`;
}

function ExistingRow({ session, table, tables, path, label, read, hasVersions, onClose, onChanged, onTakeTheirs }) {
  const { row } = read;
  const columns = writableColumns(table).filter((column) => isChangeable(column) && !isCounter(table, column.name));
  const [first] =
    useState(() => Object.fromEntries(columns.map((column) => [column.name, fieldOf(column, row[column.name])])));
  const [fields, setFields] = useState(first);
  // {mine, theirs} after somebody else was faster; `theirs` is null if the row is gone.
  const [conflict, setConflict] = useState(null);
  const [isDeleting, setDeleting] = useState(false);

  // Sends the change for the version that the user has seen.
  const change = async (method, mine, options) => {
    try {
      const seen = (conflict?.theirs ?? read).version;
      await write(method, path, { ...options, headers: { "If-Match": seen } });
      onChanged();
    } catch (problem) {
      if (!isRowConflict(problem) && problem.code !== "not_found") throw problem;
      const theirs = await readRowIfThere(path, options.signal);
      onChanged();
      setConflict({ mine, theirs });
      throw conflictProblem(theirs, method === "DELETE");
    }
  };
  const save = async (signal) => {
    const json = await changesOf(columns, fields, first, row);
    if (Object.keys(json).length > 0) await change("PATCH", json, { json, signal }).catch(throwForFields);
  };
  const isGone = conflict && !conflict.theirs;
  const comparison = conflict?.theirs && html`
    <${Comparison} table=${table} before=${row} mine=${conflict.mine} theirs=${conflict.theirs.row} />`;

  if (isDeleting) return html`
    <${DeleteRow} session=${session} table=${table} label=${label} row=${conflict?.theirs?.row ?? row} isGone=${isGone}
                  onDelete=${(signal) => change("DELETE", {}, { signal }).then(onClose)}
                  onClose=${fields === first ? onClose : () => setDeleting(false)}>
      ${comparison}
    <//>`;
  const others = conflict
    ? conflict.theirs && html`<button type="button" onClick=${() => onTakeTheirs(conflict.theirs)}>Take theirs</button>`
    : html`<button type="button" class="is-dangerous" onClick=${() => setDeleting(true)}>Delete…</button>`;
  return html`
    <${FormDialog} title=${`Row ${label} of ${table.name}`} size="wide" others=${others} isChanged=${fields !== first}
                   action=${isGone ? null : conflict ? "Save mine" : "Save"} onSubmit=${save} onClose=${onClose}>
      <${Fields} columns=${columns} fields=${fields} isPostgres=${session.isPostgres} onChange=${setFields} />
      ${conflict ? comparison : html`
        <${Related} table=${table} tables=${tables} row=${row} onClose=${onClose} />
        ${hasVersions && html`<${RowVersions} path=${path} />`}`}
    <//>`;
}

// `read` is what readRow() returned, or null for a new row.
export const RowEditor = ({ read, ...others }) =>
  read ? html`<${ExistingRow} key=${read.version} read=${read} ...${others} />` : html`<${NewRow} ...${others} />`;
