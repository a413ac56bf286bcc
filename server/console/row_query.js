// The rows that the user has filtered or selected, as SQL. Only a query can stream them from one snapshot.
import { Problem } from "./api.js";
import { isNumeric } from "./field_values.js";
import { visibleColumns } from "./schema.js";
import { keyColumns, quoted, Real } from "./values.js";

/** @import { Query, Row, Table } from "./schema.js" */

/** @type {Record<string, string>} */
const COMPARISONS = { eq: "=", ne: "<>", lt: "<", lte: "<=", gt: ">", gte: ">=", like: "LIKE", in: "IN" };
const CONDITION = /^(?:is\.(null|not_null)|(eq|ne|lte?|gte?|like|in)\.(.*))$/s;
const LIST_VALUE = /,(?:[ \t]*"((?:\\["\\]|""|[^"])*)"[ \t]*(?=,|$)|([^,]*))/gs;

/** @type {(what: string) => Error} */
const refuse = (what) =>
  new Problem({ title: "Nothing was exported", detail: `${what} names no column of the table.` });

/** @type {(table: Table) => {name: string, type: string}[]} With the row id. */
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

/**
 * The rows API converts such a value as 1,50 or 31.01.2024, but SQL would compare it as text.
 * @type {(value: unknown, column: {type: string}) => boolean}
 */
function needsConversion(value, column) {
  if (typeof value !== "string") return false;
  if (/^BOOL/i.test(column.type))
    return /^\s*(true|false|yes|no|[tfyn])\s*$/i.test(value) && !/^(true|false)$/.test(value);
  if (isNumeric(column)) return /\d|^(true|false)$/i.test(value) && Number.isNaN(Number(value));
  return /^(DATE|TIMESTAMP)/i.test(column.type) && /\d/.test(value) &&
    !/^\d{4}(-\d\d){1,2}([ T]\d\d:\d\d[\d:.]*(Z|[-+]\d\d:\d\d)?)?$/.test(value);
}

/** @type {(table: Table, filter: string) => Required<Query>} */
function filterSql(table, filter) {
  /** @type {(name: string) => RegExpExecArray | null} */
  const conditionOn = (name) => (filter.startsWith(`${name}.`) ? CONDITION.exec(filter.slice(name.length + 1)) : null);
  const column = columnsOf(table).find(({ name }) => conditionOn(name));
  if (!column) throw refuse(`The filter ${filter}`);
  const [, nullness, operator, text] = conditionOn(column.name) ?? [];
  const name = quoted(column.name);
  if (nullness) return { sql: `${name} IS ${nullness === "null" ? "" : "NOT "}NULL`, params: [] };
  if (operator === "like")
    return { sql: `${name} LIKE ? ESCAPE '\\'`, params: [text.replace(/[%_\\]/g, "\\$&").replaceAll("*", "%")] };
  const params = operator === "in" ? listValues(text, column.type) : [filterValue(text, column.type)];
  const spelled = params.find((value) => needsConversion(value, column));
  if (spelled !== undefined) {
    const detail = `The filter has ${spelled}. Write it as the column stores it: 1234.5, 2024-01-31 or true.`;
    throw new Problem({ title: "Nothing was exported", detail });
  }
  if (!["eq", "ne", "in"].includes(operator)) return { sql: `${name} ${COMPARISONS[operator]} ?`, params };
  if (/^BOOL/i.test(column.type)) {
    if (params.includes("true")) params.push("1");
    if (params.includes("false")) params.push("0");
  }
  return { sql: `${name} ${operator === "ne" ? "NOT IN" : "IN"} (${params.map(() => "?").join(", ")})`, params };
}

/** @type {(parts: Required<Query>[], operator: string) => Required<Query>} */
const joined = (parts, operator) => ({
  sql: parts.map(({ sql }) => `(${sql})`).join(` ${operator} `) || "1 = 1",
  params: parts.flatMap(({ params }) => params),
});

/** @type {(table: Table, filters: string[]) => Query} */
export const matching = (table, filters) => joined(filters.map((filter) => filterSql(table, filter)), "AND");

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
