// Finds out, only by reading, what foreign keys do to other rows when some are deleted.
import { readQuery } from "./api.js";
import { folded } from "./sql_tokens.js";
import { keyColumns, quoted } from "./values.js";

/**
 * @import { Query, Table } from "./schema.js"
 * @typedef {{child: string, childSql: string, parent: string, columns: string[], targets: string[], onDelete: string,
 *            onUpdate: string}} ForeignKey
 * @typedef {{table: string, action: string, columns: string[], count: number | null}} Effect
 * @typedef {{isPostgres: boolean, tables: Table[], table: Table, keys: ForeignKey[]}} Schema
 */

const COUNT_TIME_MS = 10_000;

// Both return a row for each column of each key, in the key's order.
const SQLITE_KEYS = `
  SELECT t.name, NULL, k.id, k."table", k."from", k."to", k.on_delete, k.on_update
  FROM sqlite_schema t, pragma_foreign_key_list(t.name) k WHERE t.type = 'table' ORDER BY t.name, k.id, k.seq`;
/** @type {(oid: string) => string} */
const postgresName = (oid) => `CASE WHEN pg_table_is_visible(${oid})
  THEN (SELECT relname::text FROM pg_class WHERE oid = ${oid}) ELSE ${oid}::regclass::text END`;
/** @type {(letter: string) => string} */
const postgresAction = (letter) => `CASE ${letter} WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL'
  WHEN 'd' THEN 'SET DEFAULT' ELSE 'NO ACTION' END`;
const POSTGRES_KEYS = `
  SELECT ${postgresName("k.conrelid")}, k.conrelid::regclass::text, k.oid::bigint, ${postgresName("k.confrelid")},
         c.attname::text, p.attname::text, ${postgresAction("k.confdeltype")}, ${postgresAction("k.confupdtype")}
  FROM pg_constraint k CROSS JOIN unnest(k.conkey, k.confkey) WITH ORDINALITY AS part(own, target, place)
  JOIN pg_attribute c ON c.attrelid = k.conrelid AND c.attnum = part.own
  JOIN pg_attribute p ON p.attrelid = k.confrelid AND p.attnum = part.target
  WHERE k.contype = 'f' AND k.conparentid = 0 ORDER BY 1, 3, part.place`;

/**
 * All foreign keys of the database. On SQLite, this requires the permission to read all tables.
 * @type {(isPostgres: boolean, tables: Table[], signal: AbortSignal) => Promise<ForeignKey[]>}
 */
export async function readForeignKeys(isPostgres, tables, signal) {
  const { rows } = await readQuery({ sql: isPostgres ? POSTGRES_KEYS : SQLITE_KEYS }, signal);
  const byName = new Map(tables.map((table) => [folded(table.name), table]));
  /** @type {Map<string, ForeignKey>} */
  const keys = new Map();
  for (const [child, childSql, id, named, column, target, onDelete, onUpdate] of rows) {
    const parent = isPostgres ? undefined : byName.get(folded(named));
    /** @type {ForeignKey} */
    const key = keys.get(`${id} ${child}`) ?? {
      child, childSql: childSql ?? quoted(child), parent: parent?.name ?? named, columns: [], targets: [], onDelete,
      onUpdate,
    };
    key.targets.push(target ?? (parent ? keyColumns(parent)[key.columns.length] : ""));
    key.columns.push(column);
    keys.set(`${id} ${child}`, key);
  }
  return [...keys.values()];
}

/**
 * The tables that may lose rows, beginning with `table`, each with its name in SQL.
 * @type {(schema: Schema) => Map<string, string>}
 */
function cascadingTables({ table, keys }) {
  const found = new Map([[table.name, quoted(table.name)]]);
  for (const [parent] of found) {
    for (const key of keys) if (key.parent === parent && key.onDelete === "CASCADE") found.set(key.child, key.childSql);
  }
  return found;
}

/**
 * The columns that tell the rows of a table apart.
 * @type {(schema: Schema, name: string) => string[]}
 */
function identityOf({ isPostgres, tables }, name) {
  if (isPostgres) return ["tableoid", "ctid"];
  const table = tables.find((each) => each.name === name);
  if (table?.without_rowid) return keyColumns(table).map(quoted);
  // A primary key may hold NULL, so this asks for the row id.
  return keyColumns({ columns: table?.columns.map((column) => ({ ...column, primary_key: 0 })) ?? [] });
}

/**
 * A query that follows the cascades from the rows that meet `where`, through any cycles. It returns the number of those
 * rows, of the deleted rows of each of `deleting`, and of the remaining rows that each of `others` leads from.
 * @type {(schema: Schema, deleting: Map<string, string>, others: ForeignKey[], where: string) => string}
 */
function countingSql(schema, deleting, others, where) {
  const names = [...deleting.keys()];
  const slots = Array.from({ length: Math.max(...names.map((name) => identityOf(schema, name).length)) },
                           (_, i) => `k${i}`);
  /** @type {(name: string, alias: string) => string[]} */
  const identity = (name, alias) => identityOf(schema, name).map((column) => `${alias}.${column}`);
  // The keys of all tables share the slots, so none may give them its affinity or collation.
  /** @type {(column?: string) => string} */
  const slot = (column = "NULL") => (schema.isPostgres ? column : `+${column} COLLATE BINARY`);
  /** @type {(name: string) => string} */
  const entry = (name) => [names.indexOf(name), ...slots.map((_, i) => slot(identity(name, "c")[i]))].join(", ");
  /** @type {(key: ForeignKey) => string} */
  const children = ({ parent, childSql, columns, targets }) => `${deleting.get(parent)} p CROSS JOIN ${childSql} c
    WHERE ${[
      `d.t = ${names.indexOf(parent)}`, ...identity(parent, "p").map((column, i) => `${column} = d.k${i}`),
      ...columns.map((column, i) => `p.${quoted(targets[i])} = c.${quoted(column)}`),
    ].join(" AND ")}`;
  const cascades = schema.keys.filter((key) => deleting.has(key.parent) && key.onDelete === "CASCADE");
  // PostgreSQL allows only one step that reads the recursive table.
  const steps = !schema.isPostgres
    ? cascades.map((key) => `SELECT ${entry(key.child)} FROM quorate_deleted d CROSS JOIN ${children(key)}`)
    : cascades.slice(0, 1).map(() => `SELECT n.* FROM quorate_deleted d, LATERAL (${
      cascades.map((key) => `SELECT ${entry(key.child)} FROM ${children(key)}`).join(" UNION ALL ")}) n`);
  /** @type {(name: string) => string} */
  const remains = (name) => !deleting.has(name) ? "" : ` AND (${identity(name, "c").join(", ")}) NOT IN (
    SELECT ${identity(name, "c").map((_, i) => slots[i]).join(", ")} FROM quorate_deleted
    WHERE t = ${names.indexOf(name)})`;
  const counts = [
    "quorate_chosen", ...names.map((_, i) => `quorate_deleted WHERE t = ${i}`),
    ...others.map((key) => `quorate_deleted d CROSS JOIN ${children(key)}${remains(key.child)}`),
  ];
  return `WITH RECURSIVE
    quorate_chosen AS (SELECT ${entry(names[0])} FROM ${deleting.get(names[0])} c WHERE ${where}),
    quorate_deleted(t, ${slots.join(", ")}) AS (${["SELECT * FROM quorate_chosen", ...steps].join(" UNION ")})
    SELECT ${counts.map((from) => `(SELECT count(*) FROM ${from})`).join(", ")}`;
}

/**
 * Returns what happens to other rows if those that meet `where` are deleted.
 * If counting fails, all effects that are possible have the count null, and `failure` says why.
 * @type {(schema: Schema, where: Query, signal: AbortSignal) =>
 *        Promise<{effects: Effect[], failure: string | null}>}
 */
export async function readEffects(schema, where, signal) {
  const deleting = cascadingTables(schema);
  const reached = schema.keys.filter((key) => deleting.has(key.parent));
  if (reached.length === 0) return { effects: [], failure: null };
  const others = reached.filter((key) => key.onDelete !== "CASCADE");
  /** @type {Effect[]} */
  const possible = [
    ...[...deleting.keys()].map((table) => ({ table, action: "CASCADE", columns: [], count: null })),
    ...others.map(({ child, onDelete, columns }) => ({ table: child, action: onDelete, columns, count: null })),
  ];
  try {
    const sql = countingSql(schema, deleting, others, where.sql);
    const [[chosen, ...counts]] = (await readQuery({ ...where, sql, timeout_ms: COUNT_TIME_MS }, signal)).rows;
    counts[0] -= chosen;
    const effects = possible.map((effect, i) => ({ ...effect, count: counts[i] })).filter(({ count }) => count > 0);
    return { effects, failure: null };
  } catch (error) {
    signal.throwIfAborted();
    const isCyclic = reached.some((key) => key.child === schema.table.name && key.onDelete === "CASCADE");
    return { effects: possible.slice(isCyclic ? 0 : 1), failure: /** @type {Error} */ (error).message };
  }
}
