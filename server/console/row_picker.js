// Lets the user pick the row that a foreign key refers to, from a list that they can search.
import { useLayoutEffect, useRef, useState } from "./preact_hooks.js";
import { get, pause, readQuery } from "./api.js";
import { fieldOf, usualKind } from "./field_values.js";
import { visibleColumns } from "./schema.js";
import { html, ProblemBox, useLoaded } from "./ui.js";
import { quoted, tablePath, valueText } from "./values.js";

/**
 * @import { Field } from "./field_values.js"
 * @import { Column } from "./schema.js"
 * @typedef {{table: string, column: string}} Reference
 */

const MAX_ROWS = 50;
const MAX_COLUMNS = 20;
const MAX_CHARACTERS = 80;
const TYPING_PAUSE_MS = 150;

/**
 * Returns rows of the key and the beginnings of other values, with the key that equals `text` first.
 * @type {(reference: Reference, isPostgres: boolean, text: string, signal: AbortSignal) =>
 *        Promise<{text: string, rows: unknown[][], truncated: boolean}>}
 */
async function search(reference, isPostgres, text, signal) {
  if (text) await pause(TYPING_PAUSE_MS, signal);
  const key = `t.${quoted(reference.column)}`;
  const others = visibleColumns(await get(tablePath(reference.table), signal))
    .filter((column) => column.name !== reference.column && usualKind(column) !== "file")
    .slice(0, MAX_COLUMNS).map(({ name }) => `t.${quoted(name)}`);
  const matches = [key, ...others].map((name) => `CAST(${name} AS TEXT) ${isPostgres ? "ILIKE" : "LIKE"} ? ESCAPE '!'`);
  const values = [key, ...others.map((name) => `substr(CAST(${name} AS TEXT), 1, ${MAX_CHARACTERS})`)];
  const choice = text ? `AND (${matches.join(" OR ")}) ORDER BY CAST(${key} AS TEXT) = ? DESC,` : "ORDER BY";
  const sql = `SELECT ${values.join(", ")} FROM ${quoted(reference.table)} t
               WHERE ${key} IS NOT NULL ${choice} ${key} LIMIT ${MAX_ROWS + 1}`;
  const params = text ? [...matches.map(() => `%${text.replace(/[%_!]/g, "!$&")}%`), text] : [];
  return { ...await readQuery({ sql, params, max_rows: MAX_ROWS }, signal), text };
}

/**
 * It lies within the form of a row or a cell, so it has no form of its own and keeps its keys to itself.
 * @param {{reference: Reference, isPostgres: boolean, onPick: (value: unknown) => void,
 *          onClose: () => void}} properties
 */
function PickerDialog({ reference, isPostgres, onPick, onClose }) {
  const dialog = useRef(null);
  const [text, setText] = useState("");
  const { value, problem, reload } =
    useLoaded((/** @type {AbortSignal} */ signal) => search(reference, isPostgres, text, signal), [text]);
  useLayoutEffect(() => dialog.current.showModal(), []);
  /** @type {unknown[][]} */
  const rows = value?.rows ?? [];
  /** @param {unknown} key */
  const pick = (key) => {
    dialog.current.close();
    onPick(key);
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    event.stopPropagation();
    const stops = [...dialog.current.querySelectorAll("input, li button")];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) stops[stops.indexOf(event.target) + step]?.focus();
    else if (event.key !== "Enter" || event.target !== stops[0] || event.isComposing) return;
    else if (value?.text === text && rows.length > 0) pick(rows[0][0]);
    event.preventDefault();
  };
  const title = `Pick a row of ${reference.table}`;
  return html`
    <dialog ref=${dialog} class="picker is-wide" aria-label=${title} onClose=${onClose} onKeyDown=${onKeyDown}>
      <h2>${title}</h2>
      <input aria-label="Search" placeholder="Search" value=${text} autocomplete="off" spellcheck=${false}
             onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => setText(target.value)} />
      <${ProblemBox} problem=${problem} onRetry=${reload} />
      <ul aria-busy=${value?.text !== text}>
        ${rows.map(([key, ...others]) => html`
          <li><button type="button" class="is-plain" onClick=${() => pick(key)}>
            <strong>${valueText(key)}</strong>${" "}
            ${others.filter((other) => typeof other === "string" && other).join(" · ")}
          </button></li>`)}
      </ul>
      <footer>
        <span class="quiet" role="status">${!value ? "Loading…" : rows.length === 0 ? "No rows match."
          : value.truncated ? `The first ${MAX_ROWS} rows. Search for others.` : ""}</span>
        <button type="button" class="cancel" onClick=${() => dialog.current.close()}>Cancel</button>
      </footer>
    </dialog>`;
}

/**
 * A button, for a column that refers to another table.
 * @param {{column: Column, isPostgres: boolean, onPick: (field: Field) => void}} properties
 */
export function RowPicker({ column, isPostgres, onPick }) {
  const [isOpen, setOpen] = useState(false);
  return column.references && html`
    <button type="button" aria-label=${`Pick a row for ${column.name}`} onClick=${() => setOpen(true)}>Pick…</button>
    ${isOpen && html`
      <${PickerDialog} reference=${column.references} isPostgres=${isPostgres} onClose=${() => setOpen(false)}
                       onPick=${(/** @type {unknown} */ value) => onPick({ ...fieldOf(column, value), value })} />`}`;
}
