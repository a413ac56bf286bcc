// The controls that say how a CSV file is read, and the server's advice in their terms.
import { html } from "./ui.js";

/**
 * @typedef {{encoding: string, separator: string, decimal: string, header_line: string, spaces?: string,
 *            empty_rows?: string, repeated_headers?: string, formulas?: string, blobs?: string,
 *            conversions?: string}} Format
 *          Empty: UTF-8 for the encoding, and otherwise detected.
 * @typedef {{target: HTMLInputElement}} InputChange
 */

const ENCODINGS = ["Windows-1252", "Windows-1250", "Windows-1251", "Windows-1253", "Windows-1254", "Windows-1255",
                   "Windows-1256", "Windows-1257", "ISO-8859-2", "ISO-8859-15", "Macintosh", "KOI8-R", "Shift_JIS",
                   "EUC-JP", "EUC-KR", "GBK", "Big5", "CP850", "CP852", "CP866", "UTF-16", "UTF-16LE", "UTF-16BE"];
const CHOICES = /** @type {const} */ ([
  ["encoding", "Encoding", ENCODINGS],
  ["separator", "Separator", ["comma", "semicolon", "tab", "pipe"]],
  ["decimal", "Decimal mark", ["point", "comma"]],
]);
const RARE_CHOICES = /** @type {const} */ ([
  ["spaces", "Spaces after separators", ["keep", "skip"]],
  ["empty_rows", "Empty rows", ["keep", "skip"]],
  ["repeated_headers", "Repeated headers", ["keep", "skip"]],
  ["formulas", "Formulas", ["keep", "unescape"]],
  ["blobs", "BLOBs", ["base64", "hex", "text"]],
  ["conversions", "Values that their column changes", ["refuse", "accept"]],
]);

/** @param {{format: Format, preview: object | null, onChange: (format: Format) => void}} properties */
export function FormatFields({ format, preview, onChange }) {
  /** @type {(name: keyof Format) => (event: InputChange) => void} */
  const set = (name) => ({ target }) => onChange({ ...format, [name]: target.value });
  const found = /** @type {Record<string, unknown> | null} */ (preview);
  /** @type {(name: keyof Format) => string} */
  const detected = (name) => (found?.[name] !== undefined && !format[name] ? `Detected: ${found[name]}` : "Detect");
  /** @type {(choice: readonly [keyof Format, string, readonly string[]]) => unknown} */
  const field = ([name, title, values]) => html`
    <label>${title}
      <select value=${format[name] ?? ""} onChange=${set(name)}>
        <option value="">${name === "encoding" ? "UTF-8" : detected(name)}</option>
        ${values.map((value) => html`<option value=${value}>${value}</option>`)}
      </select>
    </label>`;
  return html`
    <div class="columns">
      ${CHOICES.map(field)}
      <label>Header line <span class="quiet small">0 for none</span>
        <input type="number" min="0" placeholder=${detected("header_line")} value=${format.header_line}
               onInput=${set("header_line")} />
      </label>
    </div>
    <details>
      <summary>More options</summary>
      <div class="columns">${RARE_CHOICES.map(field)}</div>
    </details>`;
}

/** @type {(name: string, value: string) => string | undefined} */
function controlFor(name, value) {
  const choice = value === "NAME" || value === "N" ? "" : `: ${value}`;
  if (name === "header_line") return `“Header line${choice}”`;
  if (name === "types") return `the type ${value.replaceAll(",", "")} above column ${value.split(",").length}`;
  const [usual, rare] = [CHOICES, RARE_CHOICES].map((choices) => [...choices].find(([each]) => each === name)?.[1]);
  return usual ? `“${usual}${choice}”` : rare && `“${rare}${choice}” under More options`;
}

/**
 * The server's messages name query parameters and headers, which the dialog's user cannot set.
 * @type {(message: string) => string}
 */
export const withOwnAdvice = (message) => message
  .replace(/in Content-Type, as in .*, or send UTF-8/,
           "under “Encoding”, such as Windows-1252 or UTF-16, or save the file as UTF-8")
  .replace(/(?<=(?:\b(?:use|with|or)|[:,]) )([a-z_]+)=(,*\w+)(?=[., ]|$)/g, (all, name, value) => controlFor(name, value) ?? all)
  .replace(" With create=true, it is created.", "");
