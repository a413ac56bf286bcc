// Which rows of a page are selected, and the checkboxes that select them.
import { useEffect, useRef, useState } from "./preact_hooks.js";
import { html } from "./ui.js";
import { rowPath } from "./values.js";

/**
 * @import { Row, Table } from "./schema.js"
 * @typedef {object} Selected
 * @property {Row[]} rows
 * @property {Row[]} selectable Those that have a key.
 * @property {(rows: Row[], isOn: boolean, isRange?: boolean) => void} set A range begins at the row that was set last.
 */

/**
 * Only rows that the user sees are selected: one that leaves the page leaves the selection.
 * @type {(table: Table, shown: Row[], query: string) => Selected}
 */
export function useSelected(table, shown, query) {
  /** @type {[string[], (update: (former: string[]) => string[]) => void]} */
  const [paths, setPaths] = useState([]);
  const last = useRef(null);
  /** @type {(row: Row) => string} */
  const pathOf = (row) => rowPath(table, row) ?? "";
  const selectable = shown.filter(pathOf);
  const present = selectable.map(pathOf);
  useEffect(() => setPaths(() => []), [query]);
  useEffect(() => setPaths((former) => former.filter((path) => present.includes(path))), [present.join()]);
  /** @type {Selected["set"]} */
  const set = (rows, isOn, isRange) => {
    const ends = [present.indexOf(last.current), present.indexOf(rows.map(pathOf)[0])];
    const changed = isRange && !ends.includes(-1) && rows.length === 1
      ? present.slice(Math.min(...ends), Math.max(...ends) + 1) : rows.map(pathOf);
    last.current = rows.map(pathOf)[0];
    setPaths((former) => [...former.filter((path) => !changed.includes(path)), ...(isOn ? changed : [])]);
  };
  return { rows: selectable.filter((row) => paths.includes(pathOf(row))), selectable, set };
}

/** @param {{label: string, selected: Selected, rows: Row[]}} properties */
export function RowCheck({ label, selected, rows }) {
  const count = rows.filter((row) => selected.rows.includes(row)).length;
  const isOn = count > 0 && count === rows.length;
  return html`
    <input type="checkbox" aria-label=${label} checked=${isOn} indeterminate=${count > 0 && !isOn}
           disabled=${rows.length === 0}
           onClick=${(/** @type {MouseEvent} */ { shiftKey }) => selected.set(rows, !isOn, shiftKey)} />`;
}
