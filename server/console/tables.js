// The list of tables, and the rows of one.
import { useEffect, useState } from "./preact_hooks.js";
import { get, readQuery, request } from "./api.js";
import { CsvImport } from "./csv_import.js";
import { useExport } from "./export.js";
import { Filters } from "./filters.js";
import { hasHistory, readSettings, TableHistory } from "./history_settings.js";
import { changesOfTable, LiveMark, Unreachable, useLive, useRefreshed } from "./live.js";
import { NewTable } from "./new_table.js";
import { readChosenOwnership, ReadOnlyNote, refusesWrites } from "./owner.js";
import { readRow, RowEditor } from "./row_editor.js";
import { RowGrid } from "./row_grid.js";
import { matching, selectRows } from "./row_query.js";
import { addressOf, visibleColumns } from "./schema.js";
import { Sizes } from "./sizes.js";
import { Columns, Indexes } from "./structure.js";
import { html, Loading, plural, ProblemBox, ResultTable, useAction, useLoaded } from "./ui.js";
import { keyColumns, quoted, tablePath } from "./values.js";

const PAGE_ROWS = 50;
const VIEW_ROWS = 200;
// Counting reads the whole table, so on a busy server it gets only a small share of the time.
const COUNT_REST = 8;

const selectAll = (table) => `SELECT * FROM ${quoted(table.name)}`;

// No request tells whether a user may write to a table, but a write that is undone and changes nothing does.
async function readRights(session, table, signal) {
  if (session.isDatabaseAdmin) return { canWrite: true };
  try {
    await request("POST", "/v1/scripts?dry_run=true", {
      body: `DELETE FROM ${quoted(table.name)} WHERE 1 = 0`, headers: { "Content-Type": "application/sql" }, signal,
    });
    return { canWrite: true };
  } catch (problem) {
    if (problem.name === "AbortError") throw problem;
    return { canWrite: problem.code !== "not_permitted" };
  }
}

// --- rows ---

// Counting may take long, so the rows do not wait for it.
function Total({ table, filters, round, live }) {
  const query = new URLSearchParams([["count", "exact"], ["limit", 1], ...filters.map((each) => ["where", each])]);
  const { value, problem, isLoading } = useRefreshed(
    async (signal) => ({ query: String(query), page: await get(`${tablePath(table.name)}/rows?${query}`, signal) }),
    [String(query), round], live.round, COUNT_REST);
  if (problem && !isLoading) return html`<span title=${problem.detail}>The rows could not be counted</span>`;
  if (value?.query !== String(query)) return "Counting…";
  return html`<strong>${plural(value.page.total, filters.length > 0 ? "matching row" : "row")} in all</strong>`;
}

function Rows({ session, table, tables, rights, hasVersions, options, onChange, onRedefined }) {
  const filters = options.getAll("where");
  const order = options.get("order");
  const query = new URLSearchParams([["limit", PAGE_ROWS], ...filters.map((each) => ["where", each])]);
  if (order) query.set("order", order);
  // The cursors of the pages up to this one. They are only valid for one choice of filters and order.
  const choice = String(query);
  const [paging, setPaging] = useState({ choice, cursors: [] });
  const cursors = paging.choice === choice ? paging.cursors : [];
  const setCursors = (next) => setPaging({ choice, cursors: next });
  if (cursors.length > 0) query.set("cursor", cursors.at(-1));
  const [round, setRound] = useState(0);
  const reload = () => setRound((former) => former + 1);
  const live = useLive(changesOfTable(session, table));
  const { value, problem, isLoading } = useRefreshed(
    async (signal) => ({ ...await get(`${tablePath(table.name)}/rows?${query}`, signal), query: String(query) }),
    [String(query), round], live.round);
  // Rows with other columns than the known ones mean that the table has been altered.
  const names = Object.keys(value?.rows[0] ?? {});
  useEffect(() => {
    const known = new Set([...keyColumns(table), ...visibleColumns(table).map(({ name }) => name)]);
    if (names.length > 0 && (names.length !== known.size || names.some((name) => !known.has(name)))) onRedefined();
  }, [JSON.stringify(names)]);
  const [editing, setEditing] = useState(null);
  const opening = useAction();
  const edit = (path, label) =>
    opening.run(async (signal) => setEditing({ path, label, read: await readRow(path, signal) }));
  const canWrite = rights?.canWrite ?? false;
  // A cell that is being edited outlasts a failover.
  const isShown = value && (!problem || (problem.retryable && value.query === String(query)));
  return html`
    <div class="toolbar">
      <${Filters} table=${table} filters=${filters} onChange=${(next) => onChange("where", next)} />
      <div class="actions">
        <${LiveMark} live=${live} />
        <button type="button" onClick=${reload}>Reload</button>
        ${canWrite && html`
          <button type="button" class="is-main" onClick=${() => setEditing({ read: null })}>Insert a row…</button>`}
      </div>
    </div>
    <${Unreachable} live=${live} session=${session} />
    <${ProblemBox} problem=${problem} onRetry=${reload} />
    <${ProblemBox} problem=${opening.problem}><p>Reload to see the present rows.</p><//>
    ${isShown && html`
      <${RowGrid} key=${cursors.length} session=${session} table=${table} rows=${value.rows} query=${value.query}
                  order=${order} canEdit=${canWrite} onEdit=${edit} onChanged=${reload}
                  onOrder=${(next) => onChange("order", next ? [next] : [])} />`}
    <div class="actions pager">
      <span><${Total} table=${table} filters=${filters} round=${round} live=${live} /></span>
      <span class="quiet hint">
        ${rights && (canWrite ? "Double-click a cell to edit it." : "You may read this table, but not change it.")}
      </span>
      <span class="quiet" role="status">
        ${isLoading ? "Loading…" : value && `Page ${cursors.length + 1}, ${plural(value.rows.length, "row")}`}</span>
      <button type="button" aria-label="Previous page" disabled=${cursors.length === 0}
              onClick=${() => setCursors(cursors.slice(0, -1))}>←</button>
      <button type="button" aria-label="Next page" disabled=${!value?.next_cursor}
              onClick=${() => isLoading || setCursors([...cursors, value.next_cursor])}>→</button>
    </div>
    ${editing && html`
      <${RowEditor} session=${session} table=${table} tables=${tables} ...${editing} onChanged=${reload}
                    hasVersions=${hasVersions} onClose=${() => setEditing(null)}
                    onTakeTheirs=${(read) => setEditing({ ...editing, read })} />`}`;
}

// For views and other tables whose rows have no key.
function FirstRows({ session, table }) {
  const [round, setRound] = useState(0);
  const reload = () => setRound((former) => former + 1);
  const live = useLive(changesOfTable(session, table));
  const { value, problem } =
    useRefreshed((signal) => readQuery({ sql: selectAll(table), max_rows: VIEW_ROWS }, signal), [round], live.round);
  if (problem) return html`<${ProblemBox} problem=${problem} onRetry=${reload} />`;
  if (!value) return html`<${Loading} what="the rows" />`;
  return html`
    <${Unreachable} live=${live} session=${session} />
    <${ResultTable} label=${`Rows of ${table.name}`} columns=${value.columns} rows=${value.rows} />
    <p class="quiet">
      ${value.truncated ? "The first " : ""}${plural(value.rows.length, "row")}. They have no key, so use${" "}
      <a href=${`#/sql?${new URLSearchParams({ sql: selectAll(table) })}`}>SQL</a> to filter or change them.
      ${" "}<${LiveMark} live=${live} /></p>`;
}

// --- the page ---

function Table({ session, table, tables, options, isReadOnly, onImport, onRedefined, onAltered }) {
  const view = options.get("view") ?? "rows";
  const granted = useLoaded((signal) => readRights(session, table, signal), []).value;
  const rights = isReadOnly ? { canWrite: false } : granted;
  const canHaveHistory = !session.isPostgres && table.kind === "table";
  const history = useLoaded(async (signal) => (canHaveHistory ? readSettings(signal) : null), []);
  const change = (name, values) => {
    const next = new URLSearchParams(options);
    next.delete(name);
    for (const value of values) next.append(name, value);
    location.hash = addressOf(table.name, next);
  };
  const hasKey = table.kind === "table" && (!session.isPostgres || table.columns.some((each) => each.primary_key > 0));
  const tab = (name, title) => html`
    <button type="button" aria-pressed=${view === name}
            onClick=${() => change("view", name === "rows" ? [] : [name])}>${title}</button>`;
  const filters = hasKey && view === "rows" ? options.getAll("where") : [];
  const exported = async (signal) => hasKey
    ? selectRows(table, await matching(session.isPostgres, table, filters, signal), options.get("order"))
    : { sql: selectAll(table) };
  const exporting = useExport(table.name, filters.length > 0 ? "all rows that match the filters" : "all rows", exported);
  return html`
    <div class="table-head">
      <h1>${table.name}</h1>
      <div class="tabs">
        ${tab("rows", "Rows")}${tab("columns", "Columns")}${table.kind === "table" && tab("indexes", "Indexes")}
      </div>
      <div class="actions">
        ${history.value && !isReadOnly && html`
          <${TableHistory} table=${table.name} settings=${history.value} canChange=${session.isDatabaseAdmin}
                           onChanged=${history.reload} />`}
        ${rights?.canWrite && table.kind === "table" && html`
          <button type="button" onClick=${onImport}>Import rows…</button>`}
        ${exporting.buttons}
      </div>
    </div>
    ${exporting.message}
    ${view === "columns" ? html`
        <${Columns} session=${session} table=${table} tables=${tables} onAltered=${onAltered}
                    canWrite=${rights?.canWrite && table.kind === "table"} />`
      : view === "indexes" ? html`<${Indexes} session=${session} table=${table} canWrite=${rights?.canWrite} />`
      : hasKey ? html`
        <${Rows} session=${session} table=${table} tables=${tables} rights=${rights} options=${options}
                 hasVersions=${history.value && hasHistory(history.value, table.name)} onChange=${change}
                 onRedefined=${onRedefined} />`
      : html`<${FirstRows} session=${session} table=${table} />`}`;
}

export function Tables({ session, address }) {
  const { value, problem, isLoading, reload } = useLoaded((signal) => get("/v1/tables", signal), [address.name]);
  const ownership = useLoaded((signal) => readChosenOwnership(session, signal), [address.name]).value;
  const isReadOnly = refusesWrites(ownership);
  const [dialog, setDialog] = useState(null);
  // Counts what the dialogs have changed, so that the table is read again.
  const [changes, setChanges] = useState(0);
  if (problem) return html`<h1>Tables</h1><${ProblemBox} problem=${problem} onRetry=${reload} />`;
  if (!value) return html`<h1>Tables</h1><${Loading} what="the tables" />`;
  const { tables } = value;
  const table = tables.find(({ name }) => name === address.name);
  const show = (name) => {
    location.hash = addressOf(name);
    setChanges((former) => former + 1);
    reload();
  };
  const showAltered = (name) => {
    location.hash = name === null ? "#/tables" : addressOf(name, new URLSearchParams({ view: "columns" }));
    reload();
  };
  const missing = isLoading ? "Loading…" : `There is no table "${address.name}", or you may not read it.`;
  const advice = tables.length > 0 ? "Choose a table to see its rows." : "There are no tables yet.";
  return html`
    <${ReadOnlyNote} ownership=${ownership} />
    <div class=${`split ${table ? "has-choice" : ""}`}>
      <nav class="list" aria-label="Tables">
        <div class="actions">
          <button type="button" disabled=${isReadOnly} onClick=${() => setDialog({ kind: "new" })}>New table…</button>
          <button type="button" disabled=${isReadOnly} onClick=${() => setDialog({ kind: "import" })}>Import CSV…</button>
        </div>
        <ul>
          ${tables.map(({ name, kind }) => html`
            <li key=${name}>
              <a href=${addressOf(name)} aria-current=${name === address.name ? "page" : undefined}>${name}
                ${kind !== "table" && html` <span class="badge">${kind}</span>`}</a>
            </li>`)}
        </ul>
      </nav>
      <section>
        ${table ? html`
          <a class="back" href="#/tables">← All tables</a>
          <${Table} key=${`${changes} ${table.name}`} session=${session} table=${table} tables=${tables}
                    options=${address.options} isReadOnly=${isReadOnly} onRedefined=${reload} onAltered=${showAltered}
                    onImport=${() => setDialog({ kind: "import", into: table.name })} />`
        : html`
          <h1>Tables</h1>
          <p>${address.name ? missing : advice}</p>
          ${!address.name && tables.length > 0 && html`<${Sizes} session=${session} tables=${tables} />`}`}
      </section>
    </div>
    ${dialog?.kind === "import" && html`
      <${CsvImport} tables=${tables} into=${dialog.into} onChanged=${show} onClose=${() => setDialog(null)} />`}
    ${dialog?.kind === "new" && html`
      <${NewTable} session=${session} tables=${tables} onCreated=${show} onClose=${() => setDialog(null)} />`}`;
}
