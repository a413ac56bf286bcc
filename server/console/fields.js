// The inputs for values, which follow the type of their column.
import { KINDS, pickerType, usualKind } from "./field_values.js";
import { RowPicker } from "./row_picker.js";
import { html } from "./ui.js";

/**
 * @import { Column } from "./schema.js"
 * @import { Field } from "./field_values.js"
 * @typedef {{column: Column, field: Field, onChange: (field: Field) => void}} FieldProperties
 */

const MAX_LINES = 8;

/** @param {FieldProperties & {id?: string, "aria-label"?: string}} properties */
export function FieldInput({ column, field, onChange, ...attributes }) {
  const usual = usualKind(column);
  const isEmpty = field.kind === "null" || field.kind === "default";
  const kind = !isEmpty ? field.kind : usual === "file" ? "text" : usual;
  const value = isEmpty ? "" : field.text;
  /** @param {{target: HTMLInputElement}} event */
  const set = ({ target }) => onChange({ kind, text: kind === "file" ? "" : target.value, file: target.files?.[0] });
  const blank = field.kind === "default" ? (column.default ?? "Default")
    : field.kind === "text" ? "empty text" : "NULL";
  if (kind === "file") return html`<input key="file" ...${attributes} type="file" onChange=${set} />`;
  if (kind === "boolean") return html`
    <select ...${attributes} value=${value} onChange=${set}>
      <option value="">${blank}</option><option value="1">true</option><option value="0">false</option>
    </select>`;
  if (kind === "date" || kind === "time" || kind === "datetime") return html`
    <input key=${kind} ...${attributes} type=${pickerType(kind)} step="1" value=${value} onInput=${set} />`;
  // An input of the type `number` may drop a decimal comma as it is typed.
  if (kind === "number") return html`
    <input key=${kind} ...${attributes} autocomplete="off" placeholder=${blank} value=${value} onInput=${set} />`;
  return html`
    <textarea ...${attributes} rows=${Math.min(MAX_LINES, value.split("\n").length)} readonly=${kind === "keep"}
              spellcheck=${false} placeholder=${blank} value=${value} onInput=${set}></textarea>`;
}

/** @param {FieldProperties & {isNew: boolean, isPostgres: boolean}} properties */
function LabelledField({ column, field, isNew, isPostgres, onChange }) {
  const { name, type, not_null, references } = column;
  const id = `field-${name}`;
  const kinds = new Set([usualKind(column), "text", "number", "json", "file", "null", field.kind]);
  if (isNew) kinds.add("default");
  const isRequired = not_null && column.default === null && column.primary_key === 0;
  const notes = [type, isRequired && "required", references && `→ ${references.table}`].filter(Boolean);
  // What describes a BLOB is not its content.
  /** @param {{target: HTMLSelectElement}} event */
  const setKind = ({ target }) => onChange({ kind: target.value, text: field.kind === "keep" ? "" : field.text });
  return html`
    <div class="field">
      <label for=${id}>${name} <span class="quiet small">${notes.join(" · ")}</span></label>
      <div class="pair">
        <${FieldInput} id=${id} column=${column} field=${field} onChange=${onChange} />
        <${RowPicker} column=${column} isPostgres=${isPostgres} onPick=${onChange} />
      </div>
      <select aria-label=${`Kind of ${name}`} value=${field.kind} onChange=${setKind}>
        ${[...kinds].map((kind) => html`<option key=${kind} value=${kind}>${KINDS[kind]}</option>`)}
      </select>
    </div>`;
}

/**
 * @param {{columns: Column[], fields: Record<string, Field>, isNew: boolean, isPostgres: boolean,
 *          onChange: (fields: Record<string, Field>) => void}} properties
 */
export const Fields = ({ columns, fields, isNew, isPostgres, onChange }) => columns.map((column) => html`
  <${LabelledField} key=${column.name} column=${column} field=${fields[column.name]} isNew=${isNew}
                    isPostgres=${isPostgres}
                    onChange=${(/** @type {Field} */ next) => onChange({ ...fields, [column.name]: next })} />`);
