// One transaction of the history, with its rows before and after.
import { useState } from "./preact_hooks.js";
import { get } from "./api.js";
import { Changes, Counts, countRows, Origin, Unrecorded } from "./changes.js";
import { FormDialog, html, Loading, plural, ProblemBox, useLoaded } from "./ui.js";

/**
 * @import { Change, Entry } from "./changes.js"
 * @typedef {{changes: Change[], total: number, definitions: {table: string, sql: string | null}[]}} Content
 */

const MAX_SHOWN_ROWS = 200;
// The feed sends a transaction only as a whole, so the user is asked before a larger one is loaded.
const MAX_UNASKED_ROWS = 5_000;

/**
 * The position just before a transaction. Others may have the same index.
 * @type {(entry: Entry, signal: AbortSignal) => Promise<string>}
 */
async function positionBefore({ position, index }, signal) {
  const query = new URLSearchParams({ before: position, limit: "1" });
  const [former] = (await get(`/v1/history/transactions?${query}`, signal)).transactions;
  return former?.index === index ? former.position : String(index - 1);
}

/** @type {(entry: Entry, signal: AbortSignal) => Promise<Content>} */
async function readContent(entry, signal) {
  /** @type {Content} */
  const content = { changes: [], total: 0, definitions: [] };
  let missing = Math.sign(countRows(entry.tables)) + entry.tables.filter(({ redefined }) => redefined).length;
  let after = await positionBefore(entry, signal);
  while (missing > 0) {
    const page = await get(`/v1/changes?${new URLSearchParams({ after, limit: "1" })}`, signal);
    for (const event of page.events) {
      if (event.index > entry.index) return content;
      if (event.transaction_id !== entry.transaction_id) continue;
      missing -= 1;
      if (event.type === "definition") content.definitions.push(event);
      else Object.assign(content, { changes: event.changes.slice(0, MAX_SHOWN_ROWS), total: event.changes.length });
    }
    if (!page.has_more) break;
    after = page.next;
  }
  return content;
}

/** @param {{entry: Entry}} properties */
function TransactionContent({ entry }) {
  const { value, problem, reload } = useLoaded((/** @type {AbortSignal} */ signal) => readContent(entry, signal), []);
  if (problem) return html`<${ProblemBox} problem=${problem} onRetry=${reload} />`;
  if (!value) return html`<${Loading} what="the rows" />`;
  const { changes, total, definitions } = /** @type {Content} */ (value);
  return html`
    <${Changes} changes=${changes} total=${total} />
    ${definitions.map(({ table, sql }) => sql === null ? html`<p>It dropped or renamed the table ${table}, or ended its history.</p>` : html`
      <h3>The new definition of ${table}</h3>
      <pre>${sql}</pre>`)}`;
}

/**
 * Without `onUndo`, it cannot be undone.
 * @param {{entry: Entry, onUndo?: () => void, onClose: () => void}} properties
 */
export function TransactionDialog({ entry, onUndo, onClose }) {
  const count = countRows(entry.tables);
  const [isWanted, setWanted] = useState(count <= MAX_UNASKED_ROWS);
  return html`
    <${FormDialog} title="Transaction" size="large" onClose=${onClose}
                   others=${onUndo && html`<button type="button" onClick=${onUndo}>Undo…</button>`}>
      <${Origin} entry=${entry} />
      <${Counts} tables=${entry.tables} />
      <${Unrecorded} tables=${entry.unrecorded_tables} />
      ${isWanted ? html`<${TransactionContent} entry=${entry} />` : html`
        <div class="actions">
          <button type="button" onClick=${() => setWanted(true)}>Load ${plural(count, "row")}</button>
          <span class="quiet">This may take a while.</span>
        </div>`}
    <//>`;
}
