// What the user can do with the selected rows: copy, export and delete them.
import { useEffect, useState } from "./preact_hooks.js";
import { get, Problem, writeStatements } from "./api.js";
import { Consequences, useConsequences } from "./consequences.js";
import { FORMULA_NOTE, useExport } from "./export.js";
import { selectRows, withKeysOf } from "./row_query.js";
import { visibleColumns } from "./schema.js";
import { FormDialog, html, plural, ProblemBox, useAction } from "./ui.js";
import { isBlob, isSame, keyColumns, quoted, rowPath, valueText } from "./values.js";

/** @import { Row, Session, Table } from "./schema.js" */

// PostgreSQL has no equality for some other types.
const COMPARABLE = /^(smallint|integer|bigint|numeric|real|double|text|char|varchar|bool|date|time|uuid)[^[]*$/i;

/**
 * A cell for a spreadsheet, which must not run a text as a formula.
 * @type {(value: unknown) => string}
 */
function cellText(value) {
  if (value === null) return "";
  const plain = isBlob(value) ? /** @type {{base64: string}} */ (value).base64 : valueText(value);
  const text = typeof value === "string" || isBlob(value) ? plain.replace(/^(?=\s*[-=+@])/, "'") : plain;
  return /["\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** @type {(table: Table, rows: Row[]) => Promise<void>} */
async function copyRows(table, rows) {
  const names = visibleColumns(table).map(({ name }) => name);
  const text = [names, ...rows.map((row) => names.map((name) => row[name]))]
    .map((values) => values.map(cellText).join("\t")).join("\n");
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  // A page without HTTPS has only the older way.
  /** @param {ClipboardEvent} event */
  const fill = (event) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  if (!isCopied)
    throw new Problem({ title: "Nothing was copied", detail: "The browser refuses. Export the rows instead." });
}

/** @type {(table: Table, row: Row) => Error} */
function changedBySomebody(table, row) {
  const label = keyColumns(table).map((/** @type {string} */ name) => valueText(row[name])).join(", ");
  return new Problem({
    title: `Somebody else has changed or deleted row ${label}`,
    detail: "Nothing was deleted. Cancel, and check the rows.",
  });
}

/** @type {(table: Table, row: Row, signal: AbortSignal) => Promise<void>} */
async function compareWithStored(table, row, signal) {
  const path = rowPath(table, row);
  if (path === null) return;
  const stored = await get(path, signal).catch((error) => {
    throw error.code === "not_found" ? changedBySomebody(table, row) : error;
  });
  if (visibleColumns(table).some(({ name }) => !isSame(row[name], stored[name]))) throw changedBySomebody(table, row);
}

/**
 * Deletes all of the rows or none, and only if they are still as the user has seen them. The transaction cannot
 * compare JSON and BLOBs, so those are read again just before it.
 * @type {(isPostgres: boolean, table: Table, rows: Row[], signal: AbortSignal) => Promise<void>}
 */
async function deleteRows(isPostgres, table, rows, signal) {
  const compared =
    visibleColumns(table).filter(({ type }) => (isPostgres ? COMPARABLE.test(type) : !/JSON/i.test(type)));
  /** @type {(row: Row) => string[]} */
  const comparedIn = (row) => compared.map(({ name }) => name).filter((name) => !isBlob(row[name]));
  for (const row of rows) {
    if (comparedIn(row).length < visibleColumns(table).length) await compareWithStored(table, row, signal);
  }
  const checks = rows.map((row) => {
    const key = withKeysOf(table, [row]);
    const names = comparedIn(row);
    const same = names.map((name) => ` AND ${quoted(name)} IS NOT DISTINCT FROM ?`).join("");
    const params = [...key.params ?? [], ...names.map((name) => row[name])];
    return { sql: `SELECT 1 FROM ${quoted(table.name)} WHERE ${key.sql}${same}`, params, expect_rows: 1 };
  });
  const where = withKeysOf(table, rows);
  const sql = `DELETE FROM ${quoted(table.name)} WHERE ${where.sql}`;
  try {
    await writeStatements([...checks, { ...where, sql }], signal);
  } catch (error) {
    const { code, statement } = /** @type {{code?: string, statement: number}} */ (error);
    throw code === "row_count_mismatch" ? changedBySomebody(table, rows[statement]) : error;
  }
}

/** @param {{session: Session, table: Table, rows: Row[], onDeleted: () => void, onClose: () => void}} properties */
function DeleteRows({ session: { isPostgres }, table, rows, onDeleted, onClose }) {
  const found = useConsequences(isPostgres, [{ kind: "delete", table: table.name, where: withKeysOf(table, rows) }]);
  /** @param {AbortSignal} signal */
  const remove = (signal) => deleteRows(isPostgres, table, rows, signal).then(onDeleted);
  return html`
    <${FormDialog} title=${`Delete ${plural(rows.length, "row")} of ${table.name}?`} action="Delete" isDangerous
                   isReady=${found !== null} onSubmit=${remove} onClose=${onClose}>
      <p>The selected rows are deleted in one transaction.</p>
      <${Consequences} lines=${found?.[0]} />
    <//>`;
}

/**
 * @param {{session: Session, table: Table, rows: Row[], order: string | null, canWrite: boolean, onClear: () => void,
 *          onChanged: () => void}} properties
 */
export function Selection({ session, table, rows, order, canWrite, onClear, onChanged }) {
  // The rows as they were when the user chose to delete them.
  const [deleting, setDeleting] = useState(null);
  const [isCopied, setCopied] = useState(false);
  useEffect(() => setCopied(false), [rows.length]);
  const copying = useAction();
  const copy = async () => setCopied(await copying.run(() => copyRows(table, rows)));
  const exporting = useExport(table.name, "the selected rows", () => selectRows(table, withKeysOf(table, rows), order));
  const onDeleted = () => {
    onClear();
    onChanged();
  };
  return html`
    ${rows.length > 0 && html`
      <div class="actions selection" role="group" aria-label="Selected rows">
        <strong>${plural(rows.length, "row")} selected</strong>
        <button type="button" onClick=${copy}>${isCopied ? "Copied" : "Copy"}</button>
        ${exporting.buttons}
        ${canWrite && html`
          <button type="button" class="is-dangerous" onClick=${() => setDeleting(rows)}>Delete…</button>`}
        <button type="button" onClick=${onClear}>Clear</button>
      </div>
      <${ProblemBox} problem=${copying.problem} />
      ${isCopied && html`<div class="message" role="status">${FORMULA_NOTE}</div>`}
      ${exporting.message}`}
    ${deleting && html`
      <${DeleteRows} session=${session} table=${table} rows=${deleting} onDeleted=${onDeleted}
                     onClose=${() => setDeleting(null)} />`}`;
}
