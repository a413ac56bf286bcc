// Undoes a transaction, after showing what that would do.
import { useState } from "./preact_hooks.js";
import { Problem, request, write } from "./api.js";
import { Changes, Counts, keyText, Origin, Unrecorded } from "./changes.js";
import { FormDialog, html, Loading, plural, ProblemBox, useLoaded } from "./ui.js";

/**
 * @import { Change, Entry, TableCounts } from "./changes.js"
 * @import { Row } from "./schema.js"
 * @typedef {{tables: TableCounts[], changes: Change[], changes_total: number, unrecorded_tables: string[],
 *            stale_tables?: string[], unverified_tables?: string[],
 *            conflicts: {table: string, key: Row, reason: string, detail: string}[], conflicts_total: number}} Undo
 */

const MAX_UNDO_TIME_MS = 120_000;

/** @param {{undo: Undo}} properties */
const Conflicts = ({ undo: { conflicts, conflicts_total } }) => conflicts_total > 0 && html`
  <div class="message is-warning">
    <strong>${plural(conflicts_total, "row")} cannot be put back</strong>
    <ul class="conflicts" aria-label="Conflicts" tabindex="0">
      ${conflicts.map(({ table, key, detail }) => html`<li><code>${table}, ${keyText(key)}</code>: ${detail}</li>`)}
      ${conflicts_total > conflicts.length && html`
        <li>and ${(conflicts_total - conflicts.length).toLocaleString("en")} more</li>`}
    </ul>
  </div>`;

/** @param {{undo: Undo}} properties */
const Warnings = ({ undo: { stale_tables = [], unverified_tables = [] } }) => html`
  ${stale_tables.length > 0 && html`<div class="message is-warning">
    An undo fires no triggers, so these tables may be out of date afterwards: ${stale_tables.join(", ")}.</div>`}
  ${unverified_tables.length > 0 && html`<div class="message is-warning">
    It is not known whether a key has passed to another row. Check the references between the restored rows and
    these tables: ${unverified_tables.join(", ")}.</div>`}`;

/** @param {{undo: Undo}} properties */
const Preview = ({ undo }) => html`
  <${Conflicts} undo=${undo} />
  <${Unrecorded} tables=${undo.unrecorded_tables}>They stay as they are.<//>
  <${Warnings} undo=${undo} />
  ${undo.changes_total === 0 ? html`<p>Nothing is left to restore.</p>` : html`
    <p>Nothing has been changed yet. The undo is a new transaction, with these changes:</p>
    <${Counts} tables=${undo.tables} />
    <${Changes} changes=${undo.changes} total=${undo.changes_total} />`}`;

/** @param {{entry: Entry, onUndone: (undo: Undo) => void, onClose: () => void}} properties */
export function UndoDialog({ entry, onUndone, onClose }) {
  const [trustsKeys, setTrustsKeys] = useState(false);
  const target = {
    transaction_id: entry.transaction_id, index: entry.index, timeout_ms: MAX_UNDO_TIME_MS,
    ...(trustsKeys && { trust_keys: true }),
  };
  const { value, problem, isLoading, reload } = useLoaded((/** @type {AbortSignal} */ signal) => {
    const options = { json: { ...target, dry_run: true, skip_conflicts: true }, headers: {}, signal };
    return request("POST", "/v1/undo", options);
  }, [trustsKeys]);
  const isUncertain = value?.conflicts.some((/** @type {{reason: string}} */ { reason }) => reason === "uncertain");
  const hasConflicts = value?.conflicts_total > 0;
  /** @param {AbortSignal} signal */
  const undo = async (signal) => {
    try {
      const json = { ...target, skip_conflicts: hasConflicts };
      onUndone(await write("POST", "/v1/undo", { json, headers: {}, signal }));
    } catch (error) {
      if (!(/** @type {{conflicts_total?: number}} */ (error).conflicts_total)) throw error;
      reload();
      throw new Problem({
        title: "Rows have changed since the preview", detail: "Nothing was undone. Check the new preview.",
      });
    }
  };
  const isPossible = !problem && value?.changes_total !== 0;
  const action = hasConflicts ? `Restore the other ${plural(value.changes_total, "row")}` : "Undo";
  return html`
    <${FormDialog} title="Undo this transaction?" size="large" action=${isPossible ? action : null}
                   isReady=${!isLoading} onSubmit=${undo} onClose=${onClose}>
      <${Origin} entry=${entry} />
      ${problem ? html`<${ProblemBox} problem=${problem} onRetry=${problem.retryable ? reload : null} />`
        : value ? html`<${Preview} undo=${value} />` : html`<${Loading} what="the preview" />`}
      ${(isUncertain || trustsKeys) && html`
        <fieldset class="checks" aria-label="References">
          <label>
            <input type="checkbox" checked=${trustsKeys} onChange=${() => setTrustsKeys(!trustsKeys)} /> No key was reused
          </label>
        </fieldset>`}
    <//>`;
}
