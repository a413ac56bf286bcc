// A page of rows. The arrow keys move between its cells, and Enter or a double click edits one.
import { useEffect, useRef, useState } from "./preact_hooks.js";
import { CellEditor } from "./cell_editor.js";
import { fieldOf, usualKind } from "./field_values.js";
import { RowCheck, useSelected } from "./row_checks.js";
import { addressOfRows, isChangeable, isCounter, visibleColumns } from "./schema.js";
import { Selection } from "./selection.js";
import { html, isAboveNumbers, Line, ProblemBox } from "./ui.js";
import { isNumber, isSame, keyColumns, rowPath, valueText } from "./values.js";

/** @import { Column, Row, Session, Table } from "./schema.js" */

/** @type {Record<string, [number, number] | undefined>} */
const MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };
const HIGHLIGHT_MS = 1_500;

/**
 * The visible columns, after the row id if that is the key.
 * @type {(table: Table) => Column[]}
 */
function shownColumns(table) {
  const columns = visibleColumns(table);
  const [name] = keyColumns(table);
  if (columns.some((column) => column.name === name)) return columns;
  const rowId = { name, type: "", not_null: true, default: null, primary_key: 1, generated: false, hidden: false };
  return [rowId, ...columns];
}

/**
 * Each press goes on from no order to an ascending one, a descending one, and back.
 * @param {{table: Table, column: Column, order: string | null, isNumeric: boolean,
 *          onOrder: (order: string | null) => void}} properties
 */
function HeaderCell({ table, column, order, isNumeric, onOrder }) {
  const { name, type, primary_key, references } = column;
  const [direction, arrow, next] = order === name ? ["ascending", " ↑", `${name}.desc`]
    : order === `${name}.desc` ? ["descending", " ↓", null] : [undefined, "", name];
  const notes = [
    references ? `→ ${references.table}` : type.toLowerCase(), primary_key > 0 && "key",
    isCounter(table, name) && "counts changes",
  ].filter(Boolean);
  return html`
    <th scope="col" aria-sort=${direction} class=${isNumeric ? "is-number" : ""}>
      <button type="button" class="is-plain" title="Sort" onClick=${() => onOrder(next)}>${name}${arrow}</button>
      <small>${notes.join(" · ")}</small>
    </th>`;
}

/** @param {{column: Column, value: unknown}} properties */
function CellValue({ column, value }) {
  const { references } = column;
  const address = references && addressOfRows(references.table, references.column, value);
  const isBoolean = usualKind(column) === "boolean" && (value === 0 || value === 1);
  const label = address && `Go to ${references.table} ${valueText(value)}`;
  return html`
    <div class="line">
      <${Line} value=${isBoolean ? String(value === 1) : value} />
      ${address && html`<a class="follow" href=${address} aria-label=${label} title=${label}>→</a>`}
    </div>`;
}

/** @type {(table: Table, rows: Row[]) => Map<string | null, Row>} */
const byPath = (table, rows) => new Map(rows.map((row) => [rowPath(table, row), row]));

/**
 * While a cell is edited, no row comes, goes or moves, and its own row stays as the user saw it.
 * @type {(table: Table, latest: Row[], editing: {path: string, rows: Row[]}) => Row[]}
 */
function heldRows(table, latest, editing) {
  const present = byPath(table, latest);
  return editing.rows.map((row) => {
    const path = rowPath(table, row);
    return path === null || path === editing.path ? row : present.get(path) ?? row;
  });
}

/**
 * Highlights for a moment the rows that are new or have changed, unless the user has asked for others.
 * @type {(body: {current: HTMLTableSectionElement | null}, table: Table, rows: Row[], query: string) => void}
 */
function useHighlights(body, table, rows, query) {
  const former = useRef(null);
  useEffect(() => {
    const seen = former.current?.query === query && former.current.rows;
    former.current = { query, rows: byPath(table, rows) };
    rows.forEach((row, y) => {
      const path = rowPath(table, row);
      if (seen && path !== null && !isSame(seen.get(path), row))
        body.current?.rows[y]?.animate([{ backgroundColor: "var(--busy-soft)", offset: 0 }], HIGHLIGHT_MS);
    });
  }, [rows]);
}

/**
 * `query` tells which rows these are. `onEdit` opens the form for a whole row.
 * @param {{session: Session, table: Table, rows: Row[], query: string, order: string | null, canEdit: boolean,
 *          onOrder: (order: string | null) => void, onEdit: (path: string, label: string) => void,
 *          onChanged: () => void}} properties
 */
export function RowGrid({ session, table, rows: latest, query, order, canEdit, onOrder, onEdit, onChanged }) {
  const body = useRef(null);
  // {path, name} of the cell that is edited, with the `query` and its `rows` at that time.
  const [editing, setEditing] = useState(null);
  /** @type {Row[]} */
  const rows = editing?.query === query ? heldRows(table, latest, editing) : latest;
  useEffect(() => {
    setEditing((/** @type {{query: string} | null} */ now) => (now?.query === query ? now : null));
  }, [query]);
  useHighlights(body, table, rows, query);
  const [problem, setProblem] = useState(null);
  const selected = useSelected(table, rows, query);
  const columns = shownColumns(table);
  /** @type {(y: number, x: number) => void} */
  const focus = (y, x) => body.current?.rows[y]?.querySelectorAll("td[tabindex]")[x]?.focus();

  /** @type {(line: {row: Row, path: string | null, label: string, y: number}, column: Column, x: number) => unknown} */
  const renderCell = ({ row, path, label, y }, column, x) => {
    const value = row[column.name];
    const isEditable = canEdit && path !== null && isChangeable(column);
    const isNumeric = isNumber(value) && usualKind(column) !== "boolean";
    const isEdited = editing?.path === path && editing.name === column.name;
    const edit = () => {
      // What was typed into another cell is not dropped.
      const unsaved = body.current.querySelector(".cell-editor[data-changed=true] > *");
      if (unsaved) unsaved.focus();
      else if (isEditable && fieldOf(column, value).kind === "keep") onEdit(path, label);
      else if (isEditable) setEditing({ path, name: column.name, query, rows });
    };
    /** @param {KeyboardEvent} event */
    const onKeyDown = (event) => {
      const move = MOVES[event.key];
      if (event.target !== event.currentTarget || event.altKey) return;
      if (move) focus(y + move[0], x + move[1]);
      else if (event.key === "Enter" || event.key === "F2") edit();
      else return;
      event.preventDefault();
    };
    const leave = () => setEditing((/** @type {unknown} */ now) => (now === editing ? null : now));
    const close = () => {
      setEditing(null);
      focus(y, x);
    };
    return html`
      <td tabindex=${x + y === 0 ? 0 : -1} onKeyDown=${onKeyDown} onDblClick=${isEdited ? undefined : edit}
          class=${`${isNumeric ? "is-number" : ""} ${isEditable ? "is-editable" : ""}`}>
        <${CellValue} column=${column} value=${value} />
        ${isEdited && html`
          <${CellEditor} table=${table} path=${path} row=${row} column=${column} onClose=${close} onChanged=${onChanged}
                         isPostgres=${session.isPostgres} onLeave=${leave} onProblem=${setProblem} />`}
      </td>`;
  };
  /** @type {(row: Row, y: number) => unknown} */
  const renderRow = (row, y) => {
    const path = rowPath(table, row);
    const label = keyColumns(table).map((/** @type {string} */ name) => valueText(row[name] ?? null)).join(", ");
    return html`
      <tr key=${path ?? y} class=${selected.rows.includes(row) ? "is-selected" : ""}>
        <td class="edit">
          ${path && html`<${RowCheck} label=${`Select row ${label}`} selected=${selected} rows=${[row]} />`}
          ${path && canEdit && html`
            <button type="button" aria-label=${`Edit row ${label}`} onClick=${() => onEdit(path, label)}>Edit</button>`}
        </td>
        ${columns.map((column, x) => renderCell({ row, path, label, y }, column, x))}
      </tr>`;
  };
  return html`
    <${ProblemBox} problem=${problem} />
    <${Selection} session=${session} table=${table} rows=${selected.rows} order=${order} canWrite=${canEdit}
                  onClear=${() => selected.set(rows, false)} onChanged=${onChanged} />
    <div class="scroll grid rows" role="region" aria-label=${`Rows of ${table.name}`}>
      <table>
        <thead>
          <tr>
            <th scope="col" class="edit">
              <${RowCheck} label="Select all rows of the page" selected=${selected} rows=${selected.selectable} />
            </th>
            ${columns.map((column) => html`
              <${HeaderCell} table=${table} column=${column} order=${order} onOrder=${onOrder}
                             isNumeric=${usualKind(column) !== "boolean" && isAboveNumbers(rows, column.name)} />`)}
          </tr>
        </thead>
        <tbody ref=${body}>${rows.map(renderRow)}</tbody>
      </table>
      ${rows.length === 0 && html`<p class="empty">No rows</p>`}
    </div>`;
}
