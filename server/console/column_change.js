// The statements that change a column. SQLite's ALTER COLUMN replaces the column's whole definition, so this edits the
// stored text of the column and repeats every other clause as it stands.
import { Problem, readQuery } from "./api.js";
import { isNumeric } from "./field_values.js";
import { folded, termsOf, unquoted } from "./sql_tokens.js";
import { quoted } from "./values.js";

/**
 * @import { Column, Table } from "./schema.js"
 * @import { Token } from "./sql_tokens.js"
 * @typedef {{name: string, type: string, initial: string, isRequired: boolean}} Wanted `initial` is SQL, or empty.
 * @typedef {{from: number, to: number}} Span
 * @typedef {{text: string, type: Span, notNull: Span[], initial: Span[]}} Clauses
 */

const CONSTRAINT = /^(constraint|primary|not|null|unique|check|default|collate|references|generated|as|deferrable)$/i;
const LITERAL = /^([-+]?\.?\d[\w.]*|x?'.*'|null|true|false|current_(date|time|timestamp))$/is;
// As in docs/reference/values.md.
const TRUTHS = "'true', 'yes', 't', 'y'";
const BOOLEANS = `${TRUTHS}, 'false', 'no', 'f', 'n'`;
const SMALLEST_TIME = 1_000_000;

/** @type {(name: string, words: string) => string} */
const isOneOf = (name, words) => `lower(trim(${name})) IN (${words})`;

/** @type {(detail: string) => Error} */
const refuse = (detail) => new Problem({ title: "The column cannot be changed like this", detail });

/** @type {(tableSql: string, place: number) => string} */
function columnText(tableSql, place) {
  const list = termsOf(tableSql)?.find(({ text }) => text.startsWith("("))?.text.slice(1, -1) ?? "";
  /** @type {Token[][]} */
  const columns = [[]];
  for (const term of termsOf(list) ?? []) {
    if (term.text === ",") columns.push([]);
    else columns[columns.length - 1].push(term);
  }
  const terms = columns[place] ?? [];
  return list.slice(terms[0]?.from ?? 0, terms.at(-1)?.to ?? 0);
}

/**
 * Finds the type, NOT NULL and DEFAULT in the text of a column. Throws unless they are as the server describes them.
 * @type {(tableSql: string, table: Table, column: Column) => Clauses}
 */
function findClauses(tableSql, table, column) {
  const text = columnText(tableSql, table.columns.findIndex(({ name }) => name === column.name));
  const terms = termsOf(text) ?? [];
  const words = terms.map((term) => term.text.toLowerCase());
  const unknown = refuse("The schema has changed, or has a form that the console does not know. Reload, or use SQL.");
  if (terms.length === 0 || unquoted(terms[0].text) !== column.name) throw unknown;
  /** @type {(first: number, last: number) => Span} With the clause's name, and the space in front. */
  const span = (first, last) =>
    ({ from: terms[words[first - 2] === "constraint" ? first - 3 : first - 1].to, to: terms[last].to });
  const typeEnd = [...words, "null"].findIndex((word, i) => i > 0 && CONSTRAINT.test(word));
  /** @type {Clauses} */
  const clauses = { text, type: { from: terms[0].to, to: terms[typeEnd - 1].to }, notNull: [], initial: [] };
  for (let i = typeEnd; i < words.length; i += 1) {
    if (words[i] === "not" && words[i + 1] === "null")
      clauses.notNull.push(span(i, words[i + 2] === "on" ? i + 4 : i + 1));
    if (words[i] === "default" && words[i - 1] !== "set")
      clauses.initial.push(span(i, /^[-+]$/.test(words[i + 1]) ? i + 2 : i + 1));
  }
  const hasDefault = clauses.initial.length > 0;
  if (clauses.notNull.length > 0 !== column.not_null || hasDefault !== (column.default !== null)) throw unknown;
  return clauses;
}

/**
 * Whatever was typed stays one expression, so that it cannot hide the clauses after it.
 * @type {(typed: string) => string}
 */
function expressionSql(typed) {
  const terms = termsOf(typed);
  if (!terms?.length || terms.some(({ text }) => /^[,;'"`]$/.test(text)))
    throw refuse("The default is not one SQL expression. Put text in single quotes, as in 'open'.");
  const text = typed.slice(terms[0].from, terms[terms.length - 1].to);
  const isOne = terms.length === (/^[-+]/.test(text) ? 2 : 1);
  return isOne && (LITERAL.test(text) || text.startsWith("(")) ? text : `(${text})`;
}

/** @type {(column: Column) => Wanted} */
export const presentOf = ({ name, type, default: initial, not_null }) =>
  ({ name, type, initial: initial ?? "", isRequired: not_null });

/** @type {(clauses: Clauses, present: Wanted, wanted: Wanted) => string} */
function editedColumn({ text, type, notNull, initial }, present, wanted) {
  const isNewDefault = wanted.initial !== present.initial;
  const removed = [...(wanted.isRequired ? [] : notNull), ...(isNewDefault ? initial : [])];
  let edited = text;
  for (const { from, to } of removed.sort((a, b) => b.from - a.from))
    edited = edited.slice(0, from) + edited.slice(to).replace(/^(?=\S)/, " ");
  if (wanted.type !== present.type)
    edited = `${edited.slice(0, type.from)} ${wanted.type}${edited.slice(type.to).replace(/^(?=\S)/, " ")}`;
  if (wanted.isRequired && !present.isRequired) edited += " NOT NULL";
  if (isNewDefault && wanted.initial) edited += ` DEFAULT ${expressionSql(wanted.initial)}`;
  return edited;
}

/** @type {(present: Wanted, wanted: Wanted, collation: string | null) => string[]} */
function postgresActions(present, wanted, collation) {
  const name = quoted(present.name);
  const isNewDefault = wanted.initial !== present.initial;
  const collate = collation && wanted.type === "TEXT" ? ` COLLATE ${collation}` : "";
  return [
    isNewDefault && present.initial && "DROP DEFAULT",
    wanted.type !== present.type && `TYPE ${wanted.type}${collate} USING CAST(${name} AS ${wanted.type})`,
    isNewDefault && wanted.initial && `SET DEFAULT ${expressionSql(wanted.initial)}`,
    wanted.isRequired !== present.isRequired && `${wanted.isRequired ? "SET" : "DROP"} NOT NULL`,
  ].flatMap((action) => (action ? [`ALTER COLUMN ${name} ${action}`] : []));
}

/**
 * What a change must repeat: SQLite's CREATE TABLE, or the collation that PostgreSQL would reset with the type.
 * @type {(isPostgres: boolean, table: Table, column: Column, signal: AbortSignal) => Promise<{stored: string | null}>}
 */
export async function readStored(isPostgres, table, column, signal) {
  const query = isPostgres ? {
    sql: `SELECT a.attcollation::regcollation::text FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
          WHERE a.attrelid = to_regclass(quote_ident(?)) AND a.attname = ? AND a.attcollation <> t.typcollation`,
    params: [table.name, column.name],
  } : { sql: "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?", params: [table.name] };
  return { stored: (await readQuery(query, signal)).rows[0]?.[0] ?? null };
}

/**
 * Returns no statements if nothing differs. Throws a Problem if the change is not certain to keep the rest.
 * @type {(isPostgres: boolean, table: Table, column: Column, stored: string | null, wanted: Wanted) => string[]}
 */
export function changeSql(isPostgres, table, column, stored, wanted) {
  const present = presentOf(column);
  const isRedefined =
    wanted.type !== present.type || wanted.initial !== present.initial || wanted.isRequired !== present.isRequired;
  const actions = [];
  const name = quoted(column.name);
  const words = !isPostgres && wanted.type !== present.type && folded(wanted.type) === "boolean"
    ? [`UPDATE ${quoted(table.name)} SET ${name} = ${isOneOf(name, TRUTHS)} WHERE ${isOneOf(name, BOOLEANS)}`] : [];
  if (isPostgres) actions.push(...postgresActions(present, wanted, stored));
  else if (isRedefined) {
    const definition = editedColumn(findClauses(stored ?? "", table, column), present, wanted);
    actions.push(`ALTER COLUMN ${quoted(column.name)} TO ${definition}`);
  }
  if (wanted.name !== present.name) actions.push(`RENAME COLUMN ${quoted(column.name)} TO ${quoted(wanted.name)}`);
  return [...words, ...actions.map((action) => `ALTER TABLE ${quoted(table.name)} ${action}`)];
}

/**
 * A condition for the rows whose value would not be the same after a conversion to `type` and back, such as '007' in an
 * INTEGER column, or would not have that type. Null if that type converts nothing.
 * @type {(isPostgres: boolean, column: Column, type: string) => string | null}
 */
export function alteredValues(isPostgres, column, type) {
  const name = quoted(column.name);
  if (type === column.type) return null;
  if (isPostgres) return `CAST(CAST(${name} AS ${type}) AS ${column.type})::text <> ${name}::text`;
  if (folded(type) === "blob") return null;
  if (folded(type) === "text") return `typeof(${name}) = 'real' AND CAST(CAST(${name} AS TEXT) AS REAL) <> ${name}`;
  if (folded(type) === "boolean") return `NOT ${isOneOf(name, `${BOOLEANS}, '0', '1'`)}`;
  // This comparison converts as a numeric column would, and so holds only for text that is a number.
  const isNumber = `CAST(${name} AS NUMERIC) = ${name}`;
  const changes = `typeof(${name}) = 'text' AND ${isNumber} AND ` +
    `CAST(CAST(${name} AS NUMERIC) AS TEXT) <> ${name} COLLATE BINARY`;
  if (/^(DATE|TIMESTAMP)/i.test(type)) {
    // date() alone also accepts 2024-02-30, 13:05 and the serial number of a spreadsheet.
    const day = `substr(${name}, 1, 10)`;
    const isDate = `date(${name}) NOTNULL AND date(${day}, '+0 days') IS ${day} AND trim(${name}) = ${name}`;
    const isTime = `${isNumber} AND (${name} + 0 = 0 OR abs(${name}) >= ${SMALLEST_TIME})`;
    return `${changes} OR ${name} NOTNULL AND NOT (${isDate} OR ${isTime})`;
  }
  if (/INT/i.test(type)) return `${changes} OR CAST(${name} AS INTEGER) <> ${name}`;
  return isNumeric({ type }) ? `${changes} OR NOT ${isNumber}` : changes;
}
