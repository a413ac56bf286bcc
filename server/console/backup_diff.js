// Compares two points of the backup, as `quorate db diff` does.
import { useState } from "./preact_hooks.js";
import { ReportNotes, ReportProgress, useReport } from "./backup_report.js";
import { Changes, Counts, countRows, Operation } from "./changes.js";
import { database } from "./chosen_database.js";
import { PointPicker } from "./point_picker.js";
import { FormDialog, html, Note, ProblemBox } from "./ui.js";
import { formatBytes } from "./values.js";

/**
 * @import { Report } from "./backup_report.js"
 * @import { Change, TableCounts } from "./changes.js"
 * @typedef {{name: string, file?: string, inserted: number, changed: number, deleted: number}} DiffCounts
 * @typedef {{path: string, kind: string, change: string, bytes_before: number | null, bytes_after: number | null,
 *            is_sqlite?: boolean}} FileChange
 */

const ROWS_OF_TABLE = 50;

/** @type {(counts: DiffCounts) => TableCounts} */
export const asTableCounts = ({ name, file, inserted, changed, deleted }) =>
  ({ table: file ? `${file}: ${name}` : name, inserted, updated: changed, deleted });

/** @param {{change: string}} properties */
export const FileOperation = ({ change }) => html`
  <${Operation} op=${{ added: "insert", deleted: "delete" }[change] ?? "update"}>${change}<//>`;

/** @type {(table: {name: string, columns: string[]}, rows: any[]) => Change[]} */
function changesIn({ name, columns }, rows) {
  const named = (/** @type {unknown[] | null} */ values) =>
    values && Object.fromEntries(columns.map((column, i) => [column, values[i]]));
  return rows.filter(({ table }) => table === name).map(({ before, after }) => ({
    table: name, op: before && after ? "update" : after ? "insert" : "delete", key: {},
    before: named(before), after: named(after),
  }));
}

/** @param {{kind: string, name: string, before: string | null, after: string | null}} properties */
const SchemaChange = ({ kind, name, before, after }) => html`
  <h3>${name} <span class="badge">${kind}</span></h3>
  <pre class="schema">${before !== null && html`<del>${before}</del>`}${after !== null && html`<ins>${after}</ins>`}</pre>`;

/** @param {{files: FileChange[], onOpen: (path: string) => void}} properties */
const Files = ({ files, onOpen }) => html`
  <div class="scroll grid files" role="region" aria-label="Changed files" tabindex="0">
    <table>
      <thead><tr>
        <th scope="col" class="edit"><span class="hidden">Change</span></th><th scope="col">Path</th>
        <th scope="col" class="is-number">Before</th><th scope="col" class="is-number">After</th>
      </tr></thead>
      <tbody>
        ${files.map(({ path, kind, change, bytes_before, bytes_after, is_sqlite }) => html`
          <tr>
            <td><${FileOperation} change=${change} /></td>
            <td class="definition">${path}${kind === "directory" && "/"}${is_sqlite && html`
              <button type="button" aria-label=${`Show rows of ${path}`} onClick=${() => onOpen(path)}>Show rows</button>`}
            </td>
            ${[bytes_before, bytes_after].map((bytes) => html`
              <td class="is-number">${kind === "file" && bytes !== null && formatBytes(bytes)}</td>`)}
          </tr>`)}
      </tbody>
    </table>
  </div>`;

/** @param {{report: Report, onOpen: (path: string) => void}} properties */
function Difference({ report, onOpen }) {
  const [schema, tables, rows, files, notes] = ["schema", "table", "row", "file", "note"].map(report.all);
  const isEmpty = [schema, tables, files, notes].every((lines) => lines.length === 0);
  if (isEmpty && report.isComplete) return html`<${Note}>There is no difference.<//>`;
  return html`
    <${Counts} tables=${tables.map(asTableCounts)} />
    <${ReportNotes} report=${report} command="quorate db diff" />
    ${files.length > 0 && html`<${Files} files=${files} onOpen=${onOpen} />`}
    ${schema.map((change) => html`<${SchemaChange} ...${change} />`)}
    ${tables.map((table) => {
      const changes = changesIn(table, rows);
      return changes.length > 0 && html`<${Changes} changes=${changes} total=${countRows([asTableCounts(table)])} />`;
    })}
    ${tables.length > 0 && html`
      <p class="small quiet"><code>quorate db diff --undo-sql</code> prints the SQL that puts these rows back.</p>`}`;
}

/**
 * An empty `to` means now.
 * @param {{from: string, to: string, onFork: false | ((at: string) => void), onClose: () => void}} properties
 */
export function DiffDialog({ from, to, onFork, onClose }) {
  const [query, setQuery] = useState({ from, to, file: "", limit: ROWS_OF_TABLE });
  const { report, problem, step } = useReport("/v1/diff", query);
  const range = report?.all("range")[0];
  const [points, setPoints] = useState({ from, to });
  const compare = () => setQuery({ ...query, ...points });
  const open = (/** @type {string} */ file) => setQuery({ ...query, file });
  const fork = onFork && range && html`
    <button type="button" onClick=${() => onFork(String(range.from))}>Fork the earlier state…</button>`;
  return html`
    <${FormDialog} title=${`Changes in ${query.file || database}`} size="large" staysOpen others=${fork}
                   onSubmit=${compare} onClose=${onClose}>
      <div class="inline-fields">
        <${PointPicker} label="From" point=${points.from} isRequired
                        onChange=${(/** @type {string} */ point) => setPoints({ ...points, from: point })} />
        <${PointPicker} label="To (empty: now)" point=${points.to}
                        onChange=${(/** @type {string} */ point) => setPoints({ ...points, to: point })} />
        <button type="submit">Compare</button>
        ${query.file && html`<button type="button" onClick=${() => open("")}>All files</button>`}
      </div>
      <${ProblemBox} problem=${problem} />
      ${report ? html`<${Difference} report=${report} onOpen=${open} />`
               : !problem && html`<${ReportProgress} step=${step} />`}
    <//>`;
}
