// SQL values as JavaScript has them, without losing anything:
// NULL is null, TEXT a string, INTEGER a number or, beyond 2^53, a BigInt, REAL a `Real`.
// BLOBs and what JSON has no form for are objects, as openapi.yaml describes them (`Value`).

// Keeps a REAL as the server wrote it, so that 1.0 does not become 1.
export class Real {
  constructor(text) {
    this.text = text;
  }
}

// Browsers that do not show the text of a number to the reviver would damage large integers.
export const isBrowserExact = JSON.parse("1", (_, value, context) => context?.source) === "1";

function reviveNumber(_, value, context) {
  if (typeof value !== "number") return value;
  if (/[.eE]/.test(context.source)) return new Real(context.source);
  return Number.isSafeInteger(value) ? value : BigInt(context.source);
}

export const parseJson = (text) => JSON.parse(text, reviveNumber);

export function toJson(value) {
  if (typeof value === "bigint") return String(value);
  if (value instanceof Real) return value.text;
  if (Array.isArray(value)) return `[${value.map(toJson).join(",")}]`;
  if (value === null || typeof value !== "object") return JSON.stringify(value);
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${toJson(member)}`).join(",")}}`;
}

export const isNumber = (value) =>
  typeof value === "number" || typeof value === "bigint" || value instanceof Real;

// A document in a JSON column may have fields with these names too, so only the exact forms count.
export function isBlob(value) {
  if (typeof value?.base64 !== "string" || Object.keys(value).length !== (value.text === true ? 2 : 1)) return false;
  return value.base64.length % 4 === 0 && !/[^A-Za-z0-9+/=]|=[^=]|===/.test(value.base64);
}

const isNotFinite = (value) => ["Infinity", "-Infinity", "NaN"].includes(value.real) && Object.keys(value).length === 1;

// Of the bytes that base64 text stands for.
const byteCount = (base64) => (base64.length / 4) * 3 - (base64.match(/=*$/)[0].length);

export function formatBytes(count) {
  const units = ["bytes", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  while (count >= 1024 && unit < units.length - 1) {
    count /= 1024;
    unit += 1;
  }
  return `${unit === 0 ? count : count.toFixed(1)} ${count === 1 && unit === 0 ? "byte" : units[unit]}`;
}

// What a person reads. NULL and empty text are told apart by how they are shown (ui.js).
export function valueText(value) {
  if (value === null) return "NULL";
  if (value instanceof Real) return value.text;
  if (isBlob(value)) {
    return `${value.text ? "Text that is not UTF-8" : "BLOB"}, ${formatBytes(byteCount(value.base64))}`;
  }
  if (typeof value === "object") return isNotFinite(value) ? value.real : toJson(value);
  return String(value);
}

export const isSame = (left, right) => toJson(left ?? null) === toJson(right ?? null);

// The name of a table or column in SQL.
export const quoted = (name) => `"${name.replaceAll('"', '""')}"`;

// --- where a row is ---

const encode = (text) =>
  encodeURIComponent(text).replace(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`);

function keyPart(value) {
  if (isBlob(value)) return `base64:${encode(value.base64)}`;
  if (typeof value !== "string") return encode(valueText(value));
  return `text:${encode(value)}`;
}

export const tablePath = (table) => `/v1/tables/${encode(table)}`;

// The columns that identify a row, in the order of the key. A table without a primary key has its row id, under the
// first of its names that no column has taken.
export function keyColumns(table) {
  const key = table.columns.filter((column) => column.primary_key > 0);
  if (key.length > 0) return key.sort((a, b) => a.primary_key - b.primary_key).map((column) => column.name);
  const taken = new Set(table.columns.map((column) => column.name.toLowerCase()));
  return ["rowid", "_rowid_", "oid"].filter((name) => !taken.has(name)).slice(0, 1);
}

// Null if no path can name the row, because its key holds NULL or an infinity.
export function rowPath(table, row) {
  const key = keyColumns(table).map((name) => row[name]);
  if (key.length === 0 || key.some((value) => value == null || isNotFinite(value))) return null;
  return `${tablePath(table.name)}/rows/${key.map(keyPart).join(",")}`;
}
