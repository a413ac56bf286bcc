// How the continuous backup and its restore check are doing, from `backup` of GET /v1/cluster.
import { html, plural } from "./ui.js";

/**
 * @typedef {{ state: "none" | "passed" | "failed", detail?: string, passed_at?: string }} RestoreCheck
 * @typedef {{ index: number, unrestorable: string[], unrestorable_count: number }} Restorable
 * @typedef {{ state: string, detail?: string, complete_at?: string, restore_check: RestoreCheck,
 *             databases?: Restorable }} Backup
 */

/** @param {string} time */
const timeText = (time) => new Date(time).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });

/** @param {RestoreCheck} check */
function checkText(check) {
  if (check.state === "failed") return "failed";
  return check.passed_at ? `passed, ${timeText(check.passed_at)}` : "none yet";
}

/** @param {Restorable} databases */
function unrestorableText({ unrestorable, unrestorable_count }) {
  const others = unrestorable_count - unrestorable.length;
  const names = [...unrestorable, ...others > 0 ? [plural(others, "unlisted database")] : []];
  return names.length > 0 && `The backup cannot restore the latest state of ${names.join(", ")}.`;
}

/** @param {{ backup: Backup, name: string }} props */
export function Restorability({ backup: { databases }, name }) {
  if (!databases || databases.unrestorable.includes(name)) return html`<span class="state is-bad">not restorable</span>`;
  // The list of names may be cut.
  if (databases.unrestorable_count > databases.unrestorable.length) return html`<span class="state is-busy">unknown</span>`;
  return html`<span class="state is-good" title=${`Up to index ${databases.index}`}>restorable</span>`;
}

/** @param {{ backup: Backup, name?: string, isPaused?: boolean }} props */
export function BackupState({ backup, name, isPaused }) {
  const check = backup.restore_check;
  const troubles = [
    backup.state === "late" && "The backup is late: it lacks the latest writes.",
    backup.detail && `The backup is not up to date: ${backup.detail}`,
    check.detail && `The backup could not be restored: ${check.detail}`,
    backup.databases && unrestorableText(backup.databases),
  ].filter(Boolean);
  return html`
    <dl class="card facts">
      ${name && html`<div><dt>Database ${name}</dt><dd><${Restorability} backup=${backup} name=${name} /></dd></div>`}
      <div><dt>Continuous backup</dt><dd>${isPaused ? "paused" : backup.state.replaceAll("_", " ")}</dd></div>
      ${backup.complete_at && html`<div><dt>Complete up to</dt><dd>${timeText(backup.complete_at)}</dd></div>`}
      <div><dt>Restore check</dt><dd>${checkText(check)}</dd></div>
    </dl>
    ${troubles.map((text) => html`<div class="message is-problem" role="alert">${text}</div>`)}`;
}
