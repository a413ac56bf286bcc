// The columns and the indexes of a table.
import { useState } from "./preact_hooks.js";
import { AddColumn, ChangeColumn, Drop, RenameTable } from "./alter_table.js";
import { readQuery, writeScript } from "./api.js";
import { addressOf, referencesTo, visibleColumns } from "./schema.js";
import { readIndexSizes } from "./sizes.js";
import { folded } from "./sql_tokens.js";
import { FormDialog, html, Loading, ProblemBox, useLoaded } from "./ui.js";
import { formatBytes, quoted } from "./values.js";

/** @import { Column, Session, Table } from "./schema.js" */

// Both return the name, whether it is unique, its columns, whether a constraint made it, and its definition.
const SQLITE_INDEXES = `
  SELECT l.name, l."unique",
         (SELECT group_concat(coalesce(x.name, 'an expression') || iif(x."desc", ' DESC', ''), ', ')
          FROM pragma_index_xinfo(l.name) x WHERE x.key),
         l.origin <> 'c', (SELECT sql FROM sqlite_schema WHERE type = 'index' AND name = l.name)
  FROM pragma_index_list(?) l ORDER BY 1`;
const POSTGRES_INDEXES = `
  SELECT c.relname, i.indisunique,
         (SELECT string_agg(pg_get_indexdef(c.oid, n, true), ', ' ORDER BY n) FROM generate_series(1, i.indnkeyatts) n),
         EXISTS (SELECT FROM pg_constraint WHERE conindid = c.oid AND conrelid = i.indrelid), pg_get_indexdef(c.oid)
  FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = to_regclass(quote_ident(?)) ORDER BY 1`;

// An index shares its namespace with tables and views.
const SQLITE_NAMES = "SELECT name FROM sqlite_schema";
const POSTGRES_NAMES = "SELECT relname FROM pg_class";
// PostgreSQL cuts a name after 63 bytes. The rest is room for a number.
const POSTGRES_STEM_BYTES = 58;

const ACTIONS = html`<span class="hidden">Actions</span>`;

/** @param {{label: string, titles: unknown[], children: unknown}} properties */
const Listing = ({ label, titles, children }) => html`
  <div class="scroll grid structure" role="region" aria-label=${label} tabindex="0">
    <table>
      <thead><tr>${titles.map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
      <tbody>${children}</tbody>
    </table>
  </div>`;

/**
 * @param {{session: Session, table: Table, tables: Table[], canWrite: boolean,
 *          onAltered: (name: string | null) => void}} properties
 */
export function Columns({ session, table, tables, canWrite, onAltered }) {
  const incoming = referencesTo(table, tables);
  // {dialog, column} while one is open.
  const [open, setOpen] = useState(null);
  /** @type {(text: string, dialog: unknown, column: Column) => unknown} */
  const button = (text, dialog, column) => html`
    <button type="button" aria-label=${`${text} the column ${column.name}`}
            onClick=${() => setOpen({ dialog, column })}>${text}…</button>`;
  const titles = ["Column", "Type", "Key", "NULL", "Default", "Refers to"];
  return html`
    <${Listing} label=${`Columns of ${table.name}`} titles=${canWrite ? [...titles, ACTIONS] : titles}>
      ${table.columns.map((column) => html`
        <tr>
          <th scope="row">${column.name}</th>
          <td>${column.type}${column.generated ? " (generated)" : ""}</td>
          <td>${column.primary_key || ""}</td>
          <td>${column.not_null ? "no" : "yes"}</td>
          <td>${column.default !== null && html`<code>${column.default}</code>`}</td>
          <td>${column.references && html`
            <a href=${addressOf(column.references.table)}>${column.references.table}</a>
            ${` (${column.references.column})`}`}</td>
          ${canWrite && html`
            <td class="edit">${button("Change", ChangeColumn, column)}${button("Drop", Drop, column)}</td>`}
        </tr>`)}
    <//>
    ${canWrite && html`
      <div class="actions">
        <button type="button" onClick=${() => setOpen({ dialog: AddColumn })}>Add a column…</button>
        <button type="button" onClick=${() => setOpen({ dialog: RenameTable })}>Rename the table…</button>
        <button type="button" class="is-dangerous" onClick=${() => setOpen({ dialog: Drop })}>Drop the table…</button>
      </div>`}
    ${open && html`
      <${open.dialog} session=${session} table=${table} tables=${tables} column=${open.column} onAltered=${onAltered}
                      onClose=${() => setOpen(null)} />`}
    ${incoming.length > 0 && html`
      <p class="related">Referred to by ${incoming.map((each) => html`
        <a href=${addressOf(each.table)}>${each.table} (${each.column})</a>`)}</p>`}`;
}

/** @type {(wanted: string, taken: [string][], isPostgres: boolean) => string} */
function freeName(wanted, taken, isPostgres) {
  const names = new Set(taken.map(([name]) => folded(name)));
  const stem = isPostgres
    ? wanted.slice(0, new TextEncoder().encodeInto(wanted, new Uint8Array(POSTGRES_STEM_BYTES)).read) : wanted;
  let name = stem;
  for (let number = 2; names.has(folded(name)); number += 1) name = `${stem}_${number}`;
  return name;
}

/** @param {{isPostgres: boolean, table: Table, onClose: () => void, onChanged: () => void}} properties */
function NewIndex({ isPostgres, table, onClose, onChanged }) {
  const taken = useLoaded((/** @type {AbortSignal} */ signal) =>
    readQuery({ sql: isPostgres ? POSTGRES_NAMES : SQLITE_NAMES }, signal), []);
  /** @type {[string[], (chosen: string[]) => void]} */
  const [chosen, setChosen] = useState([]);
  const [isUnique, setUnique] = useState(false);
  const name = freeName(`${table.name}_by_${chosen.join("_")}`, taken.value?.rows ?? [], isPostgres);
  const sql = `CREATE ${isUnique ? "UNIQUE " : ""}INDEX ${quoted(name)}\n` +
    `  ON ${quoted(table.name)} (${chosen.map(quoted).join(", ")})`;
  /** @param {string} column */
  const toggle = (column) =>
    setChosen(chosen.includes(column) ? chosen.filter((each) => each !== column) : [...chosen, column]);
  return html`
    <${FormDialog} title=${`New index on ${table.name}`} action="Create" onClose=${onClose}
                   isReady=${chosen.length > 0 && !taken.isLoading}
                   onSubmit=${(/** @type {AbortSignal} */ signal) => writeScript(sql, signal).then(onChanged)}>
      <fieldset class="choice">
        <legend>Columns, in the order that you choose them</legend>
        ${visibleColumns(table).map((column) => html`
          <label><input type="checkbox" onChange=${() => toggle(column.name)} /> ${column.name}</label>`)}
      </fieldset>
      <label><input type="checkbox" onChange=${() => setUnique(!isUnique)} /> Unique</label>
      ${chosen.length > 0 && html`<pre>${sql}</pre>`}
    <//>`;
}

/** @param {{session: Session, table: Table, canWrite: boolean}} properties */
export function Indexes({ session, table, canWrite }) {
  const sql = session.isPostgres ? POSTGRES_INDEXES : SQLITE_INDEXES;
  const { value, problem, reload } =
    useLoaded((/** @type {AbortSignal} */ signal) => readQuery({ sql, params: [table.name] }, signal), [table.name]);
  const sizes = useLoaded(async (/** @type {AbortSignal} */ signal) =>
    value && readIndexSizes(session, table, signal), [value]);
  const [isCreating, setCreating] = useState(false);
  const [dropped, setDropped] = useState(null);
  if (problem) return html`<${ProblemBox} problem=${problem} onRetry=${reload} />`;
  if (!value) return html`<${Loading} what="the indexes" />`;
  /** @type {[string, number, string, number, string | null][]} */
  const indexes = value.rows;
  return html`
    ${indexes.length === 0 ? html`
      <p class="quiet">This table has no indexes. Rows are found quickly only by their key.</p>` : html`
      <${Listing} label=${`Indexes of ${table.name}`} titles=${["Index", "Columns", "Unique", "Size", "SQL"]}>
        ${indexes.map(([name, isUnique, columns, isConstraint, definition]) => html`
          <tr>
            <th scope="row">${name}</th>
            <td>${columns}</td>
            <td>${isUnique ? "yes" : "no"}</td>
            <td class="is-number">${sizes.value?.get(name) ? formatBytes(sizes.value.get(name)) : ""}</td>
            <td class="definition">${isConstraint ? html`
              <span class="quiet">Part of the table's constraints</span>` : html`
              <code>${definition}</code>
              ${canWrite && html`
                <button type="button" aria-label=${`Drop ${name}`}
                        onClick=${() => setDropped(name)}>Drop…</button>`}`}
            </td>
          </tr>`)}
      <//>`}
    ${canWrite && html`
      <div class="actions"><button type="button" onClick=${() => setCreating(true)}>New index…</button></div>`}
    ${isCreating && html`
      <${NewIndex} isPostgres=${session.isPostgres} table=${table} onClose=${() => setCreating(false)}
                   onChanged=${reload} />`}
    ${dropped && html`
      <${FormDialog} title=${`Drop the index ${dropped}?`} action="Drop" isDangerous onClose=${() => setDropped(null)}
                     onSubmit=${(/** @type {AbortSignal} */ signal) =>
                       writeScript(`DROP INDEX ${quoted(dropped)}`, signal).then(reload)}>
        <p>No rows are lost. Queries that use it get slower, and a unique index no longer prevents duplicates.</p>
        <pre>DROP INDEX ${quoted(dropped)}</pre>
      <//>`}`;
}
