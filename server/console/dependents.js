// Finds the indexes, triggers, views and constraints that depend on a table or on one of its columns.
import { readQuery } from "./api.js";
import { folded, tokensOf, unquoted } from "./sql_tokens.js";

/** @typedef {{dropped: string[], users: string[]}} Dependents What goes with it, and what else uses it. */

const POSTGRES_DEPENDENTS = `
  SELECT DISTINCT pg_describe_object(d.classid, d.objid, 0), bool_or(d.deptype = 'a') FROM pg_depend d
  LEFT JOIN pg_attribute a ON a.attrelid = d.refobjid AND a.attnum = d.refobjsubid
  WHERE d.refclassid = 'pg_class'::regclass AND d.refobjid = to_regclass(quote_ident(?)) AND d.deptype IN ('a', 'n')
    AND d.classid <> 'pg_attrdef'::regclass AND ? IN ('', a.attname::text) GROUP BY 1 ORDER BY 1`;

/** @type {(table: string, column: string | undefined, signal: AbortSignal) => Promise<Dependents>} */
async function readSqlite(table, column, signal) {
  const sql = "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY 1, 2";
  /** @type {Dependents} */
  const found = { dropped: [], users: [] };
  for (const [type, name, owner, definition] of (await readQuery({ sql }, signal)).rows) {
    const words = tokensOf(definition).map(({ text }) => folded(unquoted(text)));
    const isOwn = folded(owner) === folded(table);
    if ((isOwn && type !== "index" && type !== "trigger") || (column && !words.includes(folded(column)))) continue;
    // Full-text tables name their content table, and ordinary ones only use it in a foreign key.
    const isOrdinary = type === "table" && words[1] !== "virtual";
    const namesTable =
      words.some((word, i) => word === folded(table) && (!isOrdinary || words[i - 1] === "references"));
    if (isOwn && !column) found.dropped.push(`${type} ${name}`);
    else if (isOwn || (namesTable && type !== "index")) found.users.push(`${type} ${name}`);
  }
  return found;
}

/**
 * SQLite keeps no dependencies, so there `users` are the objects whose SQL has the name.
 * @type {(isPostgres: boolean, table: string, column: string | undefined, signal: AbortSignal) => Promise<Dependents>}
 */
export async function readDependents(isPostgres, table, column, signal) {
  if (!isPostgres) return readSqlite(table, column, signal);
  /** @type {{rows: [string, number][]}} */
  const { rows } = await readQuery({ sql: POSTGRES_DEPENDENTS, params: [table, column ?? ""] }, signal);
  const names = rows.map(([name, isDropped]) => ({ name: name.replace(/^rule _RETURN on /, ""), isDropped }));
  return {
    dropped: names.filter(({ isDropped }) => isDropped).map(({ name }) => name),
    users: names.filter(({ isDropped }) => !isDropped).map(({ name }) => name),
  };
}
