// Tables as GET /v1/tables describes them, and the console's addresses for them and their rows.
import { isNumber, valueText } from "./values.js";

/**
 * @typedef {object} Column
 * @property {string} name
 * @property {string} type
 * @property {boolean} not_null
 * @property {string | null} default
 * @property {number} primary_key
 * @property {boolean} generated
 * @property {boolean} hidden
 * @property {{table: string, column: string}} [references]
 *
 * @typedef {{name: string, kind: string, versioned: boolean, without_rowid: boolean, columns: Column[]}} Table
 * @typedef {Record<string, unknown>} Row
 * @typedef {{sql: string, params?: unknown[]}} Query A statement or a condition.
 * @typedef {object} Session
 * @property {boolean} isAdmin Of the cluster.
 * @property {boolean} isDatabaseAdmin Of the chosen database.
 * @property {boolean} isPostgres
 * @property {{nodes: {id: string, url?: string}[]}} cluster
 */

/** @type {(name: string, options?: URLSearchParams) => string} */
export const addressOf = (name, options) => `#/tables/${encodeURIComponent(name)}${options?.size ? `?${options}` : ""}`;

/**
 * The address of the rows that have this value in a column. Null if a filter cannot name the value.
 * @type {(table: string, column: string, value: unknown) => string | null}
 */
export function addressOfRows(table, column, value) {
  if (typeof value !== "string" && !isNumber(value)) return null;
  return addressOf(table, new URLSearchParams({ where: `${column}.eq.${valueText(value)}` }));
}

/** @type {(table: Table) => Column[]} */
export const visibleColumns = (table) => table.columns.filter((column) => !column.hidden);

/** @type {(table: Table) => Column[]} */
export const writableColumns = (table) => visibleColumns(table).filter((column) => !column.generated);

/** @type {(column: Column) => boolean} In a row that exists. */
export const isChangeable = (column) => !column.generated && column.primary_key === 0;

/** @type {(table: Table, name: string) => boolean} The rows API increments it, so only SQL can correct it. */
export const isCounter = (table, name) => table.versioned && name.toLowerCase() === "version";

/**
 * The foreign keys that lead to this table.
 * @type {(table: Table, tables: Table[]) => {table: string, column: string, target: string}[]}
 */
export const referencesTo = (table, tables) =>
  tables.flatMap((other) => other.columns.flatMap(({ name, references }) =>
    references?.table === table.name ? [{ table: other.name, column: name, target: references.column }] : []));
