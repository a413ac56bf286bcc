// Converts between SQL values and what a user types. A field's kind says what its text stands for.
import { Problem } from "./api.js";
import { isBlob, isNumber, parseJson, toJson, valueText } from "./values.js";

/**
 * @import { Column } from "./schema.js"
 * @typedef {{kind: string, text: string, file?: File, value?: unknown}} Field `value` was picked from a list.
 */

/** @type {Record<string, string>} `keep` stands for a value that has no form as text. */
export const KINDS = {
  text: "Text", number: "Number", boolean: "Boolean", date: "Date", time: "Time", datetime: "Date, time",
  json: "JSON", null: "NULL", file: "File", default: "Default", keep: "As it is",
};

/** @type {[RegExp, string][]} Times with a zone, and PostgreSQL's arrays and intervals, are text. */
const KINDS_OF_TYPES = [
  [/\[\]$|INTERVAL|POINT|RANGE|TZ$|WITH TIME ZONE/i, "text"], [/JSON/i, "json"], [/BLOB|BYTEA/i, "file"],
  [/^BOOL/i, "boolean"], [/^(DATETIME|TIMESTAMP)/i, "datetime"], [/^DATE$/i, "date"], [/^TIME\b/i, "time"],
  [/INT|REAL|FLOA|DOUB/i, "number"],
];

// In all other columns, the server converts a text to the column's type or refuses it.
const KEEPS_TEXT = /^(ANY)?$|BLOB|BYTEA|JSON|CHAR|CLOB|TEXT/i;

/** @type {Record<string, RegExp>} What the browser's pickers can show without changing it. */
const TIME_FORMS = {
  date: /^\d{4}-\d\d-\d\d$/,
  time: /^\d\d:\d\d(:\d\d)?$/,
  datetime: /^\d{4}-\d\d-\d\d[ T]\d\d:\d\d(:\d\d)?$/,
};

/**
 * What people mean when they type into an empty field of this column. NUMERIC is text, which keeps all its digits.
 * @type {(column: Column) => string}
 */
export const usualKind = (column) => KINDS_OF_TYPES.find(([type]) => type.test(column.type))?.[1] ?? "text";

/** @type {(column: {type: string}) => boolean} */
export const isNumeric = ({ type }) =>
  /INT|REAL|FLOA|DOUB|NUM|DEC|MONEY/i.test(type) && !/\[|INTERVAL|POINT|RANGE|ENUM/i.test(type);

/** @type {(kind: string) => string} */
export const pickerType = (kind) => (kind === "datetime" ? "datetime-local" : kind);

/** @type {(kind: string, text: string) => boolean} */
function fitsPicker(kind, text) {
  // A picker drops what is not on the calendar, such as 0000-00-00.
  const input = Object.assign(document.createElement("input"), { type: pickerType(kind), value: text });
  return TIME_FORMS[kind].test(text) && input.value !== "";
}

/** @type {(column: Column, value: unknown) => Field} */
export function fieldOf(column, value) {
  const usual = usualKind(column);
  if (value === null || value === undefined) return { kind: "null", text: "" };
  if (typeof value === "string")
    return { kind: usual in TIME_FORMS && fitsPicker(usual, value) ? usual : "text", text: value };
  if (usual === "boolean" && (value === 0 || value === 1)) return { kind: "boolean", text: String(value) };
  if (isNumber(value)) return { kind: "number", text: valueText(value) };
  const isInfinite = usual !== "json" && Object.hasOwn(value, "real");
  return isBlob(value) || isInfinite ? { kind: "keep", text: valueText(value) } : { kind: "json", text: toJson(value) };
}

/** @type {(name: string, detail: string) => Error} */
const refuse = (name, detail) => new Problem({ title: `The value for ${name} is not valid`, detail });

/**
 * Throws the error of a write again. A value's refusal loses its JSON pointer, and advice that only suits the API.
 * @type {(error: any) => never}
 */
export function throwForFields(error) {
  const [, detail] = (error.code === "malformed_request" && /^\/.*?: (".*)$/s.exec(error.detail)) || [];
  if (!detail) throw error;
  throw new Problem({
    title: "The value does not fit its column",
    detail: detail.replace(/ To store it anyway, use conversions=accept\.$/, "")
      .replace(/Send it as a JSON number\.$/, "Write it like 1234 or 1234.5."),
  });
}

/** @type {(file: File) => Promise<string>} */
async function base64Of(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  let text = "";
  for (let i = 0; i < bytes.length; i += 0x8000) text += String.fromCharCode(...bytes.subarray(i, i + 0x8000));
  return btoa(text);
}

/** @type {(name: string, text: string) => unknown} */
function readNumber(name, text) {
  const [, sign, whole, fraction, exponent] = /^\+?(-?)(?=\.?\d)0*(\d*)(\.\d+)?(e[-+]?\d+)?$/i.exec(text.trim()) ?? [];
  if (sign === undefined) throw refuse(name, `"${text}" is not a number. Write it like -1234.5.`);
  return parseJson(`${sign}${whole || "0"}${fraction ?? ""}${exponent ?? ""}`);
}

/** @type {(name: string, field: Field, before: unknown) => string} */
function readTime(name, { kind, text }, before) {
  if (!fitsPicker(kind, text)) throw refuse(name, `"${text}" is not a ${kind === "time" ? "time" : "date"}.`);
  if (kind === "date") return text;
  // As SQL's own functions write it, unless the value had a T.
  const whole = /:.*:/.test(text) ? text : `${text}:00`;
  return whole.replace(/[ T]/, typeof before === "string" && before[10] === "T" ? "T" : " ");
}

/**
 * Returns the value that a field stands for, or throws a Problem. `before` is the value that was there.
 * @type {(column: {name: string, type: string}, field: Field, before?: unknown) => Promise<unknown>}
 */
export async function readField({ name, type }, field, before) {
  const { kind, text, file } = field;
  if (kind === "keep") return field.value ?? before;
  if (kind === "file") {
    if (!file) throw refuse(name, "Choose a file.");
    return { base64: await base64Of(file) };
  }
  // Text fields of browsers have no carriage returns.
  if (kind === "text")
    return typeof before === "string" && before.includes("\r\n") ? text.replace(/\r?\n/g, "\r\n") : text;
  if (kind === "null" || text.trim() === "") return null;
  if (kind in TIME_FORMS) return readTime(name, field, before);
  if (kind !== "json") return KEEPS_TEXT.test(type) ? readNumber(name, text) : text;
  try {
    return parseJson(text);
  } catch {
    throw refuse(name, `"${text}" is not JSON.`);
  }
}
