// Changes one value in its cell. The change is only made to the row as the user has seen it.
import { useLayoutEffect, useRef, useState } from "./preact_hooks.js";
import { Problem, write, writeStatements } from "./api.js";
import { fieldOf, readField, throwForFields } from "./field_values.js";
import { FieldInput } from "./fields.js";
import { isRowConflict } from "./owner.js";
import { readRowIfThere } from "./row_editor.js";
import { RowPicker } from "./row_picker.js";
import { withKeysOf } from "./row_query.js";
import { isCounter } from "./schema.js";
import { html, reveal, useAction } from "./ui.js";
import { useUnsavedWork } from "./unsaved_work.js";
import { isSame, quoted, valueText } from "./values.js";

/**
 * @import { Column, Row, Table } from "./schema.js"
 * @import { Field } from "./field_values.js"
 */

const MAX_QUOTED_CHARACTERS = 60;

/** @type {(seen: Row, now: Row | undefined) => Error} */
function conflict(seen, now) {
  if (!now) return new Problem({ title: "Somebody else has deleted this row", detail: "Your value was not saved." });
  const changes = Object.keys(now).filter((name) => !isSame(seen[name], now[name]))
    .map((name) => `${name} is now ${valueText(now[name]).slice(0, MAX_QUOTED_CHARACTERS)}. `);
  return new Problem({
    title: "Somebody else has changed this row",
    detail: `${changes.join("")}Press Enter to save your value anyway, or choose ✕ to keep theirs.`,
  });
}

/** @type {(table: Table, row: Row, name: string, value: unknown, signal: AbortSignal) => Promise<unknown>} */
function correctCounter(table, row, name, value, signal) {
  if (!Number.isInteger(value))
    throw new Problem({ title: `The value for ${name} is not valid`, detail: "A counter is a whole number." });
  const where = withKeysOf(table, [row]);
  const sql = `UPDATE ${quoted(table.name)} SET ${quoted(name)} = ?
               WHERE ${where.sql} AND ${quoted(name)} IS NOT DISTINCT FROM ?`;
  return writeStatements([{ sql, params: [value, ...(where.params ?? []), row[name]] }], signal);
}

/**
 * `onClose` returns the focus to the cell; after `onLeave`, it is elsewhere already.
 * @param {{table: Table, path: string, row: Row, column: Column, isPostgres: boolean, onClose: () => void,
 *          onLeave: () => void, onChanged: () => void, onProblem: (problem: unknown) => void}} properties
 */
export function CellEditor({ table, path, row, column, isPostgres, onClose, onLeave, onChanged, onProblem }) {
  const { name } = column;
  const form = useRef(null);
  // The row that the last conflict has told the user about.
  const theirs = useRef(null);
  // The row with its ETag. A write whose outcome is unknown is repeated with that, or it would conflict with itself.
  const tagged = useRef(null);
  const [before] = useState(() => row[name]);
  const [first] = useState(() => fieldOf(column, before));
  const [field, setField] = useState(first);
  const { run, problem, isBusy } = useAction();
  useLayoutEffect(() => {
    form.current.elements[0].focus();
    form.current.elements[0].select?.();
    form.current.scrollIntoView({ block: "nearest", inline: "nearest" });
    return () => onProblem(null);
  }, []);
  useLayoutEffect(() => onProblem(problem), [problem]);
  const [isWarned, setWarned] = useState(false);
  const warn = () => {
    setWarned(true);
    form.current.elements[0].focus();
  };
  useUnsavedWork(form, field !== first, warn);

  /** @type {(value: unknown, signal: AbortSignal) => Promise<void>} */
  const change = async (value, signal) => {
    // The row may have been reloaded meanwhile, but the editor hides this cell.
    const seen = theirs.current ?? { ...row, [name]: before };
    // Pages of rows have no tags.
    let read = tagged.current ?? await readRowIfThere(path, signal);
    if (read && isSame(read.row, seen)) {
      tagged.current = read;
      try {
        if (isCounter(table, name) && typeof value !== "string") await correctCounter(table, seen, name, value, signal);
        else await write("PATCH", path, { json: { [name]: value }, headers: { "If-Match": read.version }, signal });
        return;
      } catch (error) {
        if (!isRowConflict(error) && /** @type {{code?: string}} */ (error).code !== "version_conflict") throw error;
        read = await readRowIfThere(path, signal);
      }
    }
    tagged.current = null;
    theirs.current = read?.row;
    throw conflict(seen, read?.row);
  };
  /** @param {Field} chosen */
  const save = async (chosen) => {
    const isSaved = chosen === first || await run(async (/** @type {AbortSignal} */ signal) => {
      // SQL corrects a counter, and converts nothing.
      const target = isCounter(table, name) ? { name, type: "" } : column;
      await change(await readField(target, chosen, before), signal).catch(throwForFields);
      onChanged();
    });
    if (isSaved) onClose();
  };
  /** @param {Field} picked */
  const pick = (picked) => {
    setField(picked);
    save(picked);
  };
  const cancel = () => {
    if (isBusy) return;
    if (problem) onChanged();
    onClose();
  };
  /** @param {FocusEvent} event */
  const onFocusOut = ({ relatedTarget }) => {
    const isElsewhere = document.hasFocus() && !form.current?.parentElement?.contains(relatedTarget);
    if (isElsewhere && field === first && !isBusy && !problem) onLeave();
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    event.stopPropagation();
    if (event.isComposing) return;
    if (event.key === "Escape") {
      if (field === first) cancel();
      else warn();
    } else if (event.key === "Enter" && !event.shiftKey && !(event.target instanceof HTMLButtonElement)) {
      event.preventDefault();
      form.current.requestSubmit();
    }
  };
  /** @param {SubmitEvent} event */
  const onSubmit = (event) => {
    event.preventDefault();
    save(field);
  };
  return html`
    <form class="cell-editor" ref=${form} aria-busy=${isBusy} data-changed=${field !== first} onSubmit=${onSubmit}
          onKeyDown=${onKeyDown} onFocusOut=${onFocusOut}>
      <${FieldInput} aria-label=${`New value of ${name}`} column=${column} field=${field} onChange=${setField} />
      <${RowPicker} column=${column} isPostgres=${isPostgres} onPick=${pick} />
      ${!column.not_null && html`
        <button type="button" aria-label="Set to NULL" onClick=${() => save({ kind: "null", text: "" })}>NULL</button>`}
      <button class="is-main" aria-label="Save" title="Save (Enter)">✓</button>
      <button type="button" aria-label="Cancel" title="Cancel" onClick=${cancel}>✕</button>
      ${isWarned && html`<p class="unsaved" role="status" ref=${reveal}>Not saved yet. Choose ✓ or ✕.</p>`}
    </form>`;
}
