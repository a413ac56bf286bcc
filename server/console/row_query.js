// The rows that the user has filtered or selected, as SQL. Only a query can stream them from one snapshot.
import { get, Problem } from "./api.js";
import { convertTexts } from "./csv_upload.js";
import { isNumeric } from "./field_values.js";
import { visibleColumns } from "./schema.js";
import { keyColumns, quoted, Real, tablePath } from "./values.js";

/** @import { Query, Row, Table } from "./schema.js" */

/** @type {Record<string, string>} */
const COMPARISONS = { eq: "=", ne: "<>", lt: "<", lte: "<=", gt: ">", gte: ">=", like: "LIKE", in: "IN" };
const CONDITION = /^(?:is\.(null|not_null)|(eq|ne|lte?|gte?|like|in)\.(.*))$/s;
const LIST_VALUE = /,(?:[ \t]*"((?:\\["\\]|""|[^"])*)"[ \t]*(?=,|$)|([^,]*))/gs;
const ISO_TIME = /^\d{4}-\d\d(-\d\d([ T]\d\d:\d\d[\d:.]*(Z|[-+]\d\d:\d\d)?)?)?$/;

/** @type {(what: string) => Error} */
const refuse = (what) =>
  new Problem({ title: "Nothing was exported", detail: `${what} names no column of the table.` });

/** @type {(table: Table) => {name: string, type: string, generated?: boolean}[]} With the row id. */
const columnsOf = (table) =>
  [...visibleColumns(table), ...keyColumns(table).map((/** @type {string} */ name) => ({ name, type: "INTEGER" }))];

/**
 * The value that the rows API reads from this text (docs/reference/rows.md, "Values in URLs").
 * @type {(text: string, type: string) => unknown}
 */
function filterValue(text, type) {
  if (/^(0|-?[1-9]\d*)$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text)) return BigInt(text);
  const converts = /INT|CHAR|CLOB|TEXT/i.test(type) || !/^(ANY)?$|BLOB/i.test(type);
  const isNumber = /^-?(?!0\d)(\d+\.?\d*|\.\d+)(e[-+]?\d+)?$/i.test(text) && Number.isFinite(Number(text));
  return isNumber && !converts ? new Real(Number(text).toExponential()) : text;
}

/** @type {(list: string, type: string) => unknown[]} */
function listValues(list, type) {
  if (list === "()") return [null];
  return [...`,${list.replace(/^\((.*)\)$/s, "$1")}`.matchAll(LIST_VALUE)]
    .map(([, text, bare]) => (text === undefined ? filterValue(bare, type) : text.replace(/\\(["\\])|"(")/g, "$1$2")));
}

/** @type {(text: string) => Error} */
const refuseSpelling = (text) => new Problem({
  title: "Nothing was exported",
  detail: `The filter has ${text}. Write it as the column stores it: 1234.5, 2024-01-31, or 1 for true.`,
});

/**
 * Has the server convert such values as 1,50 or 31.01.2024, which SQL would compare as text.
 * @type {(isPostgres: boolean, table: Table, column: {name: string, type: string, generated?: boolean},
 *         values: unknown[], signal: AbortSignal) => Promise<unknown[]>}
 */
async function converted(isPostgres, table, column, values, signal) {
  const texts = values.filter((value) => typeof value === "string");
  if (texts.length === 0 || !(isNumeric(column) || /^(BOOL|DATE|TIMESTAMP)/i.test(column.type))) return values;
  if (column.generated) {
    // An import leaves out such a column.
    const spelled = texts.find((text) => Number.isNaN(Number(text)) && !ISO_TIME.test(text));
    if (spelled) throw refuseSpelling(spelled);
    return values;
  }
  const results = await convertTexts(table.name, column.name, texts, signal);
  const changed = texts.find((text, i) => text !== results[i] && Number(text) !== Number(results[i]));
  // In a filter, only earlier values decide between two readings. In an import, later ones do too.
  if (changed && texts.length > 1 && !/^BOOL/i.test(column.type)) throw refuseSpelling(changed);
  // SQLite does not always round a text to the nearest double.
  /** @type {(text: string) => unknown} */
  const exact = (text) => (!isPostgres && isNumeric(column) ? filterValue(text, "") : text);
  return [...values.filter((value) => typeof value !== "string"), ...results.map(exact)];
}

/** @type {(isPostgres: boolean, table: Table, filter: string, signal: AbortSignal) => Promise<Required<Query>>} */
async function filterSql(isPostgres, table, filter, signal) {
  /** @type {(name: string) => RegExpExecArray | null} */
  const conditionOn = (name) => (filter.startsWith(`${name}.`) ? CONDITION.exec(filter.slice(name.length + 1)) : null);
  const column = columnsOf(table).find(({ name }) => conditionOn(name));
  if (!column) throw refuse(`The filter ${filter}`);
  const [, nullness, operator, text] = conditionOn(column.name) ?? [];
  const name = quoted(column.name);
  if (nullness) return { sql: `${name} IS ${nullness === "null" ? "" : "NOT "}NULL`, params: [] };
  if (operator === "like")
    return { sql: `${name} LIKE ? ESCAPE '\\'`, params: [text.replace(/[%_\\]/g, "\\$&").replaceAll("*", "%")] };
  const given = operator === "in" ? listValues(text, column.type) : [filterValue(text, column.type)];
  const values = await converted(isPostgres, table, column, given, signal);
  if (!["eq", "ne", "in"].includes(operator)) return { sql: `${name} ${COMPARISONS[operator]} ?`, params: values };
  // SQL may have stored a value in SQLite as it is written.
  const params = isPostgres ? values : [...new Set([...values, ...given])];
  return { sql: `${name} ${operator === "ne" ? "NOT IN" : "IN"} (${params.map(() => "?").join(", ")})`, params };
}

/** @type {(parts: Required<Query>[], operator: string) => Required<Query>} */
const joined = (parts, operator) => ({
  sql: parts.map(({ sql }) => `(${sql})`).join(` ${operator} `) || "1 = 1",
  params: parts.flatMap(({ params }) => params),
});

/**
 * Throws a Problem if the rows API refuses a filter.
 * @type {(isPostgres: boolean, table: Table, filters: string[], signal: AbortSignal) => Promise<Query>}
 */
export async function matching(isPostgres, table, filters, signal) {
  const query = new URLSearchParams([["limit", "1"], ...filters.map((filter) => ["where", filter])]);
  if (filters.length > 0) await get(`${tablePath(table.name)}/rows?${query}`, signal);
  const parts = [];
  for (const filter of filters) parts.push(await filterSql(isPostgres, table, filter, signal));
  return joined(parts, "AND");
}

/** @type {(table: Table, rows: Row[]) => Query} */
export function withKeysOf(table, rows) {
  /** @type {string[]} */
  const names = keyColumns(table);
  const sql = names.map((name) => `${quoted(name)} = ?`).join(" AND ");
  return joined(rows.map((row) => ({ sql, params: names.map((name) => row[name]) })), "OR");
}

/** @type {(table: Table, order: string) => string[]} */
function orderSql(table, order) {
  /** @type {(term: string) => string | undefined} */
  const termSql = (term) => columnsOf(table).flatMap(({ name }) => {
    const [ending, descending, nulls] =
      (term.startsWith(name) && /^(?:(\.desc)|\.asc)?(?:\.nulls(first|last))?$/.exec(term.slice(name.length))) || [];
    if (ending === undefined) return [];
    return `${quoted(name)}${descending ? " DESC" : ""} NULLS ${nulls ?? (descending ? "last" : "first")}`;
  })[0];
  return (termSql(order) ? [order] : order.split(",")).map((term) => {
    const sql = termSql(term);
    if (!sql) throw refuse(`The order ${term}`);
    return sql;
  });
}

/**
 * The rows that meet the condition, in the order of the grid.
 * @type {(table: Table, where: Query, order: string | null) => Query}
 */
export function selectRows(table, where, order) {
  const terms = [...(order ? orderSql(table, order) : []), ...keyColumns(table).map(quoted)];
  const sql = `SELECT * FROM ${quoted(table.name)} WHERE ${where.sql}`;
  return { ...where, sql: terms.length > 0 ? `${sql} ORDER BY ${terms.join(", ")}` : sql };
}
