// How much space the database, its tables and their indexes take on each node.
import { useState } from "./preact_hooks.js";
import { readQuery } from "./api.js";
import { addressOf } from "./schema.js";
import { html, Loading, useLoaded } from "./ui.js";
import { formatBytes } from "./values.js";

/**
 * @import { Session, Table } from "./schema.js"
 * @typedef {{name: string, data: number, indexes: number}} Size
 */

// SQLite reads every page to measure it, so the user decides about a larger database.
const MAX_UNASKED_BYTES = 256 * 1024 * 1024;

const SQLITE_FILE = `SELECT page_count * page_size, freelist_count * page_size
                     FROM pragma_page_count, pragma_page_size, pragma_freelist_count`;
const POSTGRES_FILE = "SELECT pg_database_size(current_database()), NULL";
// Both return a table's name, and bytes of its rows and of its indexes.
const SQLITE_TABLES = `
  WITH sizes AS MATERIALIZED (SELECT name, pgsize FROM dbstat WHERE aggregate = TRUE)
  SELECT s.tbl_name, iif(s.type = 'table', pgsize, 0), iif(s.type = 'index', pgsize, 0)
  FROM sizes JOIN sqlite_schema s USING (name) WHERE s.type IN ('table', 'index')`;
const POSTGRES_TABLES = `
  SELECT relname::text, pg_table_size(oid), pg_indexes_size(oid) FROM pg_class
  WHERE relkind IN ('r', 'p', 'm') AND pg_table_is_visible(oid)`;
const SQLITE_INDEXES = `
  SELECT l.name, (SELECT pgsize FROM dbstat WHERE name = l.name AND aggregate = TRUE) FROM pragma_index_list(?) l`;
const POSTGRES_INDEXES = `
  SELECT c.relname::text, pg_relation_size(c.oid) FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid
  WHERE i.indrelid = to_regclass(quote_ident(?))`;

/**
 * The bytes of each index of a table, by name.
 * @type {(session: Session, table: Table, signal: AbortSignal) => Promise<Map<string, number | null>>}
 */
export async function readIndexSizes({ isPostgres }, table, signal) {
  const sql = isPostgres ? POSTGRES_INDEXES : SQLITE_INDEXES;
  return new Map((await readQuery({ sql, params: [table.name] }, signal)).rows);
}

/** @type {(session: Session, tables: Table[], signal: AbortSignal) => Promise<Size[]>} */
async function readTableSizes({ isPostgres }, tables, signal) {
  const { rows } = await readQuery({ sql: isPostgres ? POSTGRES_TABLES : SQLITE_TABLES }, signal);
  const sizes =
    new Map(tables.filter(({ kind }) => kind !== "view").map(({ name }) => [name, { name, data: 0, indexes: 0 }]));
  const virtual = new Set(tables.filter(({ kind }) => kind === "virtual").map(({ name }) => name));
  for (const [name, data, indexes] of rows) {
    // A virtual table keeps its rows in tables such as NAME_data.
    const owner = name.replace(/_[a-z]+$/, "");
    const size = sizes.get(name) ?? (virtual.has(owner) ? sizes.get(owner) : undefined);
    if (size) Object.assign(size, { data: size.data + data, indexes: size.indexes + indexes });
  }
  return [...sizes.values()].sort((a, b) => b.data + b.indexes - a.data - a.indexes);
}

/** @param {{session: Session, tables: Table[]}} properties */
function TableSizes({ session, tables }) {
  const { value, problem } =
    useLoaded((/** @type {AbortSignal} */ signal) => readTableSizes(session, tables, signal), [tables]);
  if (problem) return html`<p class="quiet">The tables could not be measured: ${problem.message}</p>`;
  if (!value) return html`<${Loading} what="the sizes" />`;
  /** @type {Size[]} */
  const sizes = value;
  return html`
    <div class="scroll sizes" role="region" aria-label="Sizes of the tables" tabindex="0">
      <table>
        <thead><tr>
          <th scope="col">Table</th>
          ${["Data", "Indexes", "Total"].map((title) => html`<th scope="col" class="is-number">${title}</th>`)}
        </tr></thead>
        <tbody>
          ${sizes.map(({ name, data, indexes }) => html`
            <tr key=${name}>
              <th scope="row"><a href=${addressOf(name)}>${name}</a></th>
              ${[data, indexes, data + indexes].map((bytes) => html`
                <td class="is-number">${bytes === 0 ? "–" : formatBytes(bytes)}</td>`)}
            </tr>`)}
        </tbody>
      </table>
    </div>`;
}

/** @param {{session: Session, tables: Table[]}} properties */
export function Sizes({ session, tables }) {
  const sql = session.isPostgres ? POSTGRES_FILE : SQLITE_FILE;
  const { value, problem } = useLoaded((/** @type {AbortSignal} */ signal) => readQuery({ sql }, signal), [tables]);
  const [isWanted, setWanted] = useState(session.isPostgres);
  if (problem) return html`<p class="quiet">Sizes are not shown: ${problem.message}</p>`;
  if (!value) return html`<${Loading} what="the sizes" />`;
  const [[bytes, free]] = value.rows;
  return html`
    <dl class="facts">
      <div><dt>Database</dt><dd>${formatBytes(bytes)}</dd></div>
      ${free !== null && html`<div><dt>Free pages</dt><dd>${formatBytes(free)}</dd></div>`}
    </dl>
    ${isWanted || bytes <= MAX_UNASKED_BYTES ? html`<${TableSizes} session=${session} tables=${tables} />` : html`
      <div class="actions">
        <button type="button" onClick=${() => setWanted(true)}>Measure the tables</button>
        <span class="quiet">This reads the whole database.</span>
      </div>`}`;
}
