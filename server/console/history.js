// The timeline of transactions, newest first.
import { useState } from "./preact_hooks.js";
import { get } from "./api.js";
import { Counts, countRows, Time } from "./changes.js";
import { HistorySettings, readSettings } from "./history_settings.js";
import { LiveMark, Unreachable, useLive, useRefreshed } from "./live.js";
import { TransactionDialog } from "./transaction.js";
import { html, Loading, Note, plural, ProblemBox } from "./ui.js";
import { UndoDialog } from "./undo.js";

/**
 * @import { Entry } from "./changes.js"
 * @import { Live } from "./live.js"
 * @import { Session } from "./schema.js"
 * @import { Undo } from "./undo.js"
 */

const PAGE_TRANSACTIONS = 50;

/** @type {(entry: Entry) => boolean} */
const isUndoable = ({ tables }) => countRows(tables) > 0 && !tables.some(({ redefined }) => redefined);

/** @param {{entry: Entry, onShow: () => void, onUndo: () => void}} properties */
function Line({ entry, onShow, onUndo }) {
  const id = entry.transaction_id;
  return html`
    <tr>
      <td><${Time} time=${entry.time} /></td>
      <td>${entry.user ?? html`<span class="is-null">no login</span>`}</td>
      <td class="what">
        ${entry.restore ? "The whole database was restored." : html`<${Counts} tables=${entry.tables} />`}
      </td>
      <td class="is-number">${entry.index}</td>
      <td class="edit">
        ${!entry.restore && html`
          <button type="button" aria-label=${`Show transaction ${id}`} onClick=${onShow}>Show</button>`}
        ${isUndoable(entry) && html`
          <button type="button" aria-label=${`Undo transaction ${id}`} onClick=${onUndo}>Undo…</button>`}
      </td>
    </tr>`;
}

/** @param {{undo: Undo}} properties */
function Undone({ undo: { changes_total, conflicts_total } }) {
  const others = conflicts_total > 0 && `, ${plural(conflicts_total, "row")} left out`;
  return html`
    <div class="message is-good" role="status">Undone: ${plural(changes_total, "row")} put back${others}.</div>`;
}

/** @param {{table: string | null, live: Live, round: number, onChanged: () => void}} properties */
function Timeline({ table, live, round, onChanged }) {
  // The value of `before` for each page up to this one.
  const [cursors, setCursors] = useState([]);
  const [open, setOpen] = useState(null);
  const [undone, setUndone] = useState(null);
  const query = new URLSearchParams({ limit: String(PAGE_TRANSACTIONS) });
  if (table !== null) query.set("table", table);
  if (cursors.length > 0) query.set("before", cursors.at(-1));
  const { value, problem, isLoading } = useRefreshed(
    (signal) => get(`/v1/history/transactions?${query}`, signal), [String(query), round],
    cursors.length > 0 ? 0 : live.round);
  /** @type {Entry[]} */
  const entries = value?.transactions ?? [];
  /** @param {Undo} undo */
  const onUndone = (undo) => {
    setUndone(undo);
    setCursors([]);
    onChanged();
  };
  const close = () => setOpen(null);
  return html`
    ${undone && html`<${Undone} undo=${undone} />`}
    <${ProblemBox} problem=${problem} onRetry=${onChanged} />
    ${!problem && (value ? html`
      <div class="scroll grid timeline" role="region" aria-label="Transactions">
        <table>
          <thead><tr>
            <th scope="col">When</th><th scope="col">Who</th><th scope="col">Changes</th>
            <th scope="col" class="is-number">Index</th><th scope="col"><span class="hidden">Actions</span></th>
          </tr></thead>
          <tbody>
            ${entries.map((entry) => html`
              <${Line} key=${entry.position} entry=${entry} onShow=${() => setOpen({ entry })}
                       onUndo=${() => setOpen({ entry, isUndo: true })} />`)}
          </tbody>
        </table>
        ${entries.length === 0 && html`<p class="empty">No transactions</p>`}
      </div>` : html`<${Loading} what="the transactions" />`)}
    <div class="actions pager">
      <span class="quiet hint">Newest first</span>
      <span class="quiet">Page ${cursors.length + 1}</span>
      <button type="button" aria-label="Newer transactions" disabled=${cursors.length === 0}
              onClick=${() => setCursors(cursors.slice(0, -1))}>←</button>
      <button type="button" aria-label="Older transactions" disabled=${!value?.next_before}
              onClick=${() => isLoading || setCursors([...cursors, value.next_before])}>→</button>
    </div>
    ${open && (open.isUndo ? html`<${UndoDialog} entry=${open.entry} onUndone=${onUndone} onClose=${close} />` : html`
      <${TransactionDialog} entry=${open.entry} onClose=${close}
                            onUndo=${isUndoable(open.entry) && (() => setOpen({ ...open, isUndo: true }))} />`)}`;
}

/** @param {{session: Session, address: {options: URLSearchParams}}} properties */
export function History({ session, address }) {
  const table = address.options.get("table");
  // Counts the user's own changes, which are shown at once.
  const [round, setRound] = useState(0);
  const reload = () => setRound((/** @type {number} */ former) => former + 1);
  // On a busy server, the lines move too fast to choose one.
  const [isPaused, setPaused] = useState(false);
  const live = useLive(isPaused ? null : { path: "/v1/changes" });
  const { value: settings, problem } = useRefreshed(readSettings, [round], live.round);
  const isOn = settings && (settings.all_tables || settings.tables.length > 0);
  return html`
    <div class="table-head">
      <h1>History</h1>
      ${isOn && html`
        <${LiveMark} live=${live} />
        <div class="actions">
          <button type="button" onClick=${() => setPaused(!isPaused)}>${isPaused ? "Resume" : "Pause"}</button>
        </div>`}
    </div>
    <${Unreachable} live=${live} session=${session} />
    <${ProblemBox} problem=${problem} onRetry=${reload} />
    ${!settings && !problem && html`<${Loading} what="the history" />`}
    ${settings && html`
      <${HistorySettings} settings=${settings} canChange=${session.isDatabaseAdmin} onChanged=${reload} />`}
    ${settings && !isOn && html`
      <${Note}>${session.isDatabaseAdmin ? "No table has a history. Switch it on in the settings,"
                                 : "No table that you may read has a history. An admin can switch it on,"}
        ${" "}to see who changed which rows and to undo mistakes.<//>`}
    ${isOn && table !== null && html`
      <ul class="chips" aria-label="Active filters">
        <li><button type="button" aria-label="Show all tables" onClick=${() => { location.hash = "#/history"; }}>
          table = ${table} ✕</button></li>
      </ul>`}
    ${isOn && html`<${Timeline} key=${table} table=${table} live=${live} round=${round} onChanged=${reload} />`}`;
}
