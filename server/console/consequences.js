// Tells the user what a deletion or a drop takes with it, before they confirm it.
import { get, readQuery } from "./api.js";
import { readDependents } from "./dependents.js";
import { readEffects, readForeignKeys } from "./foreign_keys.js";
import { referencesTo } from "./schema.js";
import { folded } from "./sql_tokens.js";
import { html, Loading, plural, useLoaded } from "./ui.js";
import { quoted } from "./values.js";

/**
 * @import { Effect, Schema } from "./foreign_keys.js"
 * @import { Query, Table } from "./schema.js"
 * @typedef {object} Loss
 * @property {"delete" | "truncate" | "update" | "drop"} kind
 * @property {string} table
 * @property {string} [column] The one that is dropped, instead of the table.
 * @property {Query} [where] The rows that are deleted, instead of all.
 * @property {string[]} [words] Those of an UPDATE, in lower case.
 */

const COUNT_TIME_MS = 10_000;
const ALL_ROWS = { sql: "1 = 1" };

/** @type {(count: number | null) => string} */
const rowsText = (count) => (count === null ? "any rows" : plural(count, "row"));

/** @type {(effect: Effect) => string} */
function effectText({ table, action, columns, count }) {
  const rows = `${rowsText(count)} of ${table}`;
  if (action === "CASCADE") return `Also deletes ${rows}.`;
  if (action === "SET NULL") return `Sets ${columns.join(", ")} to NULL in ${rows}.`;
  if (action === "SET DEFAULT") return `Sets ${columns.join(", ")} to the default in ${rows}.`;
  if (action === "DROP") return `Is referred to by ${columns.join(", ")} in ${rows}.`;
  return `${count === null ? "May be" : "Is"} blocked by the foreign key ${columns.join(", ")} in ${rows}.`;
}

/** @type {(loss: Loss, table: Table, signal: AbortSignal) => Promise<string[]>} */
async function readAmount({ kind, column, where }, table, signal) {
  if (where) return [];
  const sql = `SELECT count(${column ? quoted(column) : "*"}) FROM ${quoted(table.name)}`;
  const count = await readQuery({ sql, timeout_ms: COUNT_TIME_MS }, signal).then(({ rows }) => rows[0][0], () => null);
  if (column) return [`Deletes ${count === null ? "all values" : plural(count, "value")} of ${column}.`];
  const verb = kind === "update" ? "Changes" : "Deletes";
  return [`${verb} ${count === null ? "all rows" : rowsText(count)} of ${table.name}.`];
}

/** @type {(loss: Loss, schema: Schema, signal: AbortSignal) => Promise<string[]>} */
async function readRowEffects({ kind, where, words }, schema, signal) {
  const { table, keys } = schema;
  if (kind === "update") {
    return keys
      .filter(({ parent, targets, onUpdate }) => parent === table.name && /^(CASCADE|SET)/.test(onUpdate) &&
        targets.some((target) => words?.includes(folded(target))))
      .map(({ child, columns, targets }) =>
        `A change of ${targets.join(", ")} also changes ${columns.join(", ")} in ${child}.`);
  }
  if (kind === "truncate") {
    const emptied = new Set([table.name]);
    for (const name of emptied) for (const { parent, child } of keys) if (parent === name) emptied.add(child);
    return [...emptied].slice(1).map((name) => `With CASCADE, also deletes all rows of ${name}.`);
  }
  // A drop does not cascade.
  const acting = kind === "drop" ? keys.map((key) => ({ ...key, onDelete: "DROP" })) : keys;
  const { effects, failure } = await readEffects({ ...schema, keys: acting }, where ?? ALL_ROWS, signal);
  return [...effects.map(effectText), ...(failure ? [`The rows could not be counted: ${failure}`] : [])];
}

/** @type {(loss: Loss, schema: Schema, signal: AbortSignal) => Promise<string[]>} */
async function readObjects({ kind, column }, { isPostgres, table }, signal) {
  const { dropped, users } = await readDependents(isPostgres, table.name, column, signal);
  if (kind !== "drop") {
    const triggers = dropped.filter((name) => name.startsWith("trigger "));
    return triggers.length > 0 ? [`The table has triggers, which may change more: ${triggers.join(", ")}.`] : [];
  }
  return [
    ...(dropped.length > 0 ? [`Also drops: ${dropped.join(", ")}.`] : []),
    ...(users.length > 0 ? [`These use it, and will block the drop or stop working: ${users.join(", ")}.`] : []),
  ];
}

/** @type {(isPostgres: boolean, tables: Table[], loss: Loss, signal: AbortSignal) => Promise<string[]>} */
async function readConsequences(isPostgres, tables, loss, signal) {
  const table = tables.find(({ name }) => name === loss.table) ??
    tables.find(({ name }) => !isPostgres && folded(name) === folded(loss.table));
  if (!table) return [`There is no table ${loss.table} yet, or you may not read it.`];
  const lines = await readAmount(loss, table, signal);
  try {
    const schema = { isPostgres, tables, table, keys: await readForeignKeys(isPostgres, tables, signal) };
    if (!loss.column) lines.push(...await readRowEffects(loss, schema, signal));
    lines.push(...await readObjects(loss, schema, signal));
  } catch (error) {
    signal.throwIfAborted();
    const known = [...new Set(referencesTo(table, tables).map((each) => each.table))];
    lines.push(`What else this affects is not known: ${/** @type {Error} */ (error).message}`);
    if (known.length > 0) lines.push(`Rows of these tables may refer to it: ${known.join(", ")}.`);
  }
  return lines;
}

/**
 * Returns a list of sentences for each loss, or null while they are read. They are read once, and again when `round`
 * changes.
 * @type {(isPostgres: boolean, losses: Loss[], round?: unknown) => string[][] | null}
 */
export function useConsequences(isPostgres, losses, round) {
  const { value, problem, isLoading } = useLoaded(async (/** @type {AbortSignal} */ signal) => {
    const { tables } = await get("/v1/tables", signal);
    const found = [];
    for (const loss of losses) found.push(await readConsequences(isPostgres, tables, loss, signal));
    return found;
  }, [round]);
  if (isLoading) return null;
  return problem ? losses.map(() => [`What this affects is not known: ${problem.message}`]) : value;
}

/** @param {{lines: string[] | undefined}} properties */
export function Consequences({ lines }) {
  if (!lines) return html`<${Loading} what="what this affects" />`;
  return lines.length > 0 && html`
    <ul class="message is-warning consequences" aria-label="Consequences">
      ${lines.map((line) => html`<li>${line}</li>`)}
    </ul>`;
}
