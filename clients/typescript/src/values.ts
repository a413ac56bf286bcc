/** What SQL returns. An integer beyond ±2^53 is a bigint, any other number a number. */
export type Value = null | string | number | bigint | Uint8Array;
export type Row = Record<string, Value>;
/** What SQL takes. A Date becomes text in UTC, as SQLite writes it: 2026-05-01 14:00:00. */
export type Param = Value | boolean | Date;
/** An array for `?`, an object for `:name`, `@name` and `$name`. */
export type Params = readonly Param[] | { readonly [name: string]: Param };

const BYTES_AT_ONCE = 0x8000;
const LONG_NUMBER = /\d{16}/;
const TOKENS = /\\.|"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;
const LONG_INTEGER = /^-?\d{16,}$/;
const VALUE_OBJECT = /\{"(?:base64|integer|real)":/;
const DOCUMENT_OBJECTS = /^\{"integer":"-?\d{16,}"\}$/;
const COLUMN_OBJECTS = /^\{(?:"base64":"[\w+/]*=*"(?:,"text":true)?|"integer":"-?\d{16,}"|"real":"-?Infinity")\}$/;

/** Like JSON.stringify, but bytes, bigints and infinities are what Quorate takes for them. */
export function toJson(request: unknown): string {
  return JSON.stringify(request, function (this: any, name, json) {
    const value = this[name];
    if (value instanceof Uint8Array) return { base64: toBase64(value) };
    if (typeof value === 'bigint') return { integer: String(value) };
    if (value === Infinity || value === -Infinity) return { real: String(value) };
    // JSON would make null of an invalid Date.
    if (Number.isNaN(value instanceof Date ? value.getTime() : value) || (value === undefined && Array.isArray(this))) {
      throw new TypeError(`${value} is not an SQL value. Use null for NULL.`);
    }
    return value instanceof Date ? json.replace('T', ' ').replace(/(\.000)?Z$/, '') : json;
  });
}

/** Like `toJson`, but a bigint is a number with all its digits, because a JSON column would store the object. */
export function toJsonWithRows(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return `[${Array.from(value, toJsonWithRows).join(',')}]`;
  const isPlain = typeof value === 'object' && value !== null && !(value instanceof Uint8Array)
    && typeof (value as { toJSON?: unknown }).toJSON !== 'function';
  // In an array, undefined is refused.
  if (!isPlain) return toJson([value]).slice(1, -1);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${toJsonWithRows(field)}`).join(',')}}`;
}

/** Like JSON.parse, but keeps all digits of integers, and returns bytes and infinities. */
export function fromJson(text: string): any {
  const exact = LONG_NUMBER.test(text) ? keepDigits(text) : text;
  return VALUE_OBJECT.test(exact) ? JSON.parse(exact, (_, value) => fromObject(value)) : JSON.parse(exact);
}

/**
 * Like `fromJson`, for a response whose rows are objects: call `toNamedRow` on each. A row with a column `base64` or
 * `real` would otherwise be taken for a value.
 */
export function fromJsonWithRows(text: string): any {
  return JSON.parse(LONG_NUMBER.test(text) ? keepDigits(text) : text);
}

export function toNamedRow(row: object): any {
  return Object.fromEntries(Object.entries(row).map(([column, value]) => [column, fromColumn(value)]));
}

/** In a column that is declared as JSON, an object or an array can be a document. */
function fromColumn(value: any, names = COLUMN_OBJECTS): any {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((item) => fromColumn(item, DOCUMENT_OBJECTS));
  if (names.test(JSON.stringify(value))) return fromObject(value);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, fromColumn(item, DOCUMENT_OBJECTS)]));
}

function keepDigits(text: string): string {
  let isInString = false;
  return text.replace(TOKENS, (token) => {
    if (token === '"') isInString = !isInString;
    const isExact = isInString || !LONG_INTEGER.test(token) || Number.isSafeInteger(Number(token));
    return isExact ? token : `{"integer":"${token}"}`;
  });
}

export function fromObject(value: any): any {
  if (typeof value?.base64 === 'string') return Uint8Array.from(atob(value.base64), (byte) => byte.charCodeAt(0));
  if (typeof value?.integer === 'string') return BigInt(value.integer);
  if (typeof value?.real === 'string') return Number(value.real);
  return value;
}

export function toBase64(bytes: Uint8Array): string {
  let binary = '';
  for (let i = 0; i < bytes.length; i += BYTES_AT_ONCE) {
    binary += String.fromCharCode(...bytes.subarray(i, i + BYTES_AT_ONCE));
  }
  return btoa(binary);
}
