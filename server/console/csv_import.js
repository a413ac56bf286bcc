// The dialog that imports a CSV file, after it has shown how the server reads it.
import { useState } from "./preact_hooks.js";
import { newKey } from "./api.js";
import { FormatFields, withOwnAdvice } from "./csv_format.js";
import { importCsv, previewCsv } from "./csv_upload.js";
import { FormDialog, html, plural, ProblemBox, useLoaded, Value } from "./ui.js";

/**
 * @import { Table } from "./schema.js"
 * @import { Format, InputChange } from "./csv_format.js"
 * @import { Imported } from "./csv_upload.js"
 * @typedef {{columns: {name: string, header: string, type: string}[], rows: (string | null)[][], row_count: number,
 *            complete: boolean, notes: string[], encoding: string, separator: string, header_line: number}} Preview
 */

const TYPES = ["INTEGER", "REAL", "TEXT", "BLOB"];

/** @type {(file: File) => string} */
const tableNameOf = (file) => file.name.replace(/\.\w+$/, "").replace(/[^\p{L}\p{M}\d]+/gu, "_").toLowerCase();

/** @type {(error: {detail?: string}) => never} */
function rethrowWithOwnAdvice(error) {
  if (error.detail) error.detail = withOwnAdvice(error.detail);
  throw error;
}

/** @param {{notes: string[]}} properties */
const Notes = ({ notes }) => html`<ul class="notes">${notes.map((note) => html`<li>${withOwnAdvice(note)}</li>`)}</ul>`;

/**
 * Without `onType`, the types are fixed. `types` are those that the user has chosen.
 * @param {{preview: Preview, types: string[], onType?: (position: number, type: string) => void}} properties
 */
function PreviewTable({ preview, types, onType }) {
  const { columns, rows, row_count, complete, notes } = preview;
  return html`
    <div class="scroll grid preview" role="region" aria-label="Preview" tabindex="0">
      <table>
        <thead><tr>${columns.map(({ name, type }, i) => html`
          <th scope="col">${name}${onType ? html`
            <select aria-label=${`Type of ${name}`} value=${types[i] ?? type}
                    onChange=${(/** @type {InputChange} */ { target }) => onType(i, target.value)}>
              ${[...new Set([...TYPES, type])].map((each) => html`<option value=${each}>${each}</option>`)}
            </select>` : html`<small>${type.toLowerCase()}</small>`}
          </th>`)}</tr></thead>
        <tbody>
          ${rows.map((row) => html`
            <tr>${row.map((value) => html`<td><div><${Value} value=${value} /></div></td>`)}</tr>`)}
        </tbody>
      </table>
    </div>
    <${Notes} notes=${[`The file has ${complete ? "" : "more than "}${plural(row_count, "row")}.`, ...notes]} />`;
}

/** @param {{table: string, imported: Imported, onClose: () => void}} properties */
const Done = ({ table, imported: { rows, ignored = 0, notes = [] }, onClose }) => html`
  <${FormDialog} title="Import finished" onClose=${onClose}>
    <p role="status">Imported ${plural(rows - ignored, "row")} into ${table}.</p>
    ${ignored > 0 && html`<p>The table's constraints or triggers left out ${plural(ignored, "row")}.</p>`}
    <${Notes} notes=${notes} />
  <//>`;

/**
 * `into` is the table that is chosen at first; without it, a new one.
 * @param {{tables: Table[], into?: string, onClose: () => void, onChanged: (table: string) => void}} properties
 */
export function CsvImport({ tables, into = "", onClose, onChanged }) {
  const [file, setFile] = useState(null);
  const [existing, setExisting] = useState(into);
  const [name, setName] = useState(null);
  const [format, setFormat] = useState({ encoding: "", separator: "", decimal: "", header_line: "" });
  const [types, setTypes] = useState([]);
  const [key] = useState(newKey);
  const [isSending, setSending] = useState(false);
  const [imported, setImported] = useState(null);
  const table = existing || (name ?? (file ? tableNameOf(file) : "")).trim();
  const { encoding, ...layout } = format;
  const options = { ...layout, table: existing, types: existing ? "" : types.join(",") };
  const inputs = [file, format, existing, types];
  /** @param {AbortSignal} signal */
  const load = async (signal) =>
    file && { inputs, preview: await previewCsv({ file, encoding, options }, signal).catch(rethrowWithOwnAdvice) };
  const { value, problem } = useLoaded(load, inputs);
  const preview = value?.preview;
  // Only what the preview shows is imported.
  const isPreviewed = !problem && inputs.every((input, i) => input === value?.inputs[i]);
  // Chosen types belong to the columns that were shown.
  /** @type {(set: (value: unknown) => void, value: unknown) => void} */
  const change = (set, value) => {
    set(value);
    setTypes([]);
  };
  /** @param {AbortSignal} signal */
  const upload = async (signal) => {
    const whole = { file, encoding, options: { ...options, table, create: existing ? "" : "true" } };
    try {
      setSending(true);
      setImported(await importCsv(whole, key, signal).catch(rethrowWithOwnAdvice));
      onChanged(table);
    } catch (error) {
      const failure = /** @type {{rows?: number, detail: string}} */ (error);
      if (existing && failure.rows) {
        // The server's own advice is for programs.
        const cause = failure.detail.replace(/ The first \d+ rows are committed\..*$/, "");
        failure.detail = `${cause} The first ${plural(failure.rows, "row")} stay in the table. Correct the file and ` +
          "choose it again without closing this dialog, and the import continues after them.";
      }
      if (existing) onChanged(table);
      throw error;
    } finally {
      setSending(false);
    }
  };
  /** @type {(position: number, type: string) => void} */
  const setType = (position, type) => setTypes(Object.assign([...types], { [position]: type }));
  if (imported) return html`<${Done} table=${table} imported=${imported} onClose=${onClose} />`;
  return html`
    <${FormDialog} title="Import a CSV file" action="Import" size="large" staysOpen onSubmit=${upload}
                   onClose=${onClose} isReady=${isPreviewed && table !== ""}>
      <fieldset disabled=${isSending}>
        <div class="columns">
          <label class="double">File
            <input type="file" accept=".csv,.tsv,.txt,text/csv"
                   onClick=${(/** @type {InputChange} */ { target }) => { target.value = ""; setFile(null); }}
                   onChange=${(/** @type {InputChange} */ { target }) => change(setFile, target.files?.[0] ?? null)} />
          </label>
          <label>Into
            <select value=${existing}
                    onChange=${(/** @type {InputChange} */ { target }) => change(setExisting, target.value)}>
              <option value="">A new table</option>
              ${tables.filter(({ kind }) => kind === "table").map((each) => html`
                <option value=${each.name}>${each.name}</option>`)}
            </select>
          </label>
          ${!existing && html`
            <label>Table name
              <input value=${name ?? table} autocomplete="off" spellcheck=${false}
                     onInput=${(/** @type {InputChange} */ { target }) => setName(target.value)} />
            </label>`}
        </div>
        ${file && html`
          <${FormatFields} format=${format} preview=${problem ? null : preview}
                           onChange=${(/** @type {Format} */ next) => change(setFormat, next)} />
          <${ProblemBox} problem=${problem} />
          ${preview && (!problem || types.length > 0) && html`
            <${PreviewTable} preview=${preview} types=${types} onType=${existing ? undefined : setType} />`}`}
      </fieldset>
      ${isSending && html`<progress aria-label="Upload"></progress>`}
    <//>`;
}
