// How the continuous backup and its restore check are doing, from `backup` of GET /v1/cluster.
import { timeText } from "./changes.js";
import { html, plural, State } from "./ui.js";

/**
 * @typedef {{ state: "none" | "passed" | "failed", detail?: string, passed_at?: string }} RestoreCheck
 * @typedef {{ index: number, unrestorable: string[], unrestorable_count: number }} Restorable
 * @typedef {{ state: string, detail?: string, complete_at?: string, restore_check: RestoreCheck,
 *             databases?: Restorable }} Backup
 */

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

/**
 * Only a restore check shows that what was written can be read.
 * @type {(backup: Backup, name: string) => [tone: string, text: string, title?: string]}
 */
function restorabilityOf({ state, detail, databases, restore_check: check }, name) {
  if (!databases || databases.unrestorable.includes(name)) return ["is-bad", "not restorable"];
  if (check.state === "failed") return ["is-bad", "check failed", check.detail];
  if (state === "late") return ["is-busy", "late"];
  // The list of names may be cut.
  if (state !== "up_to_date" || databases.unrestorable_count > databases.unrestorable.length)
    return ["is-busy", "unknown", detail];
  const reach = `Up to index ${databases.index}`;
  return check.state === "passed" ? ["is-good", "restorable", reach] : ["quiet", "written, not checked", reach];
}

/** @param {{ backup: Backup, name: string, isStale: boolean }} props */
export function Restorability({ backup, name, isStale }) {
  const [tone, text, title] = restorabilityOf(backup, name);
  return html`<${State} tone=${tone} title=${title} isStale=${isStale}>${text}<//>`;
}

/** @param {{ backup: Backup, name?: string, isPaused?: boolean, isStale: boolean }} props */
export function BackupState({ backup, name, isPaused, isStale }) {
  const state = isPaused ? "paused" : backup.state.replaceAll("_", " ");
  const check = backup.restore_check;
  const troubles = [
    backup.state === "late" && "The backup is late: it lacks the latest writes.",
    backup.detail && `The backup is not up to date: ${backup.detail}`,
    check.detail && `The backup could not be restored: ${check.detail}`,
    backup.databases && unrestorableText(backup.databases),
  ].filter(Boolean);
  return html`
    <dl class="card facts">
      ${name && html`
        <div><dt>Database ${name}</dt><dd><${Restorability} backup=${backup} name=${name} isStale=${isStale} /></dd></div>`}
      <div><dt>Continuous backup</dt><dd>${isStale ? "unknown" : state}</dd></div>
      ${backup.complete_at && html`<div><dt>Complete up to</dt><dd>${timeText(backup.complete_at)}</dd></div>`}
      <div><dt>Restore check</dt><dd>${checkText(check)}</dd></div>
    </dl>
    ${troubles.map((text) => html`<div class="message is-problem" role="alert">${text}</div>`)}`;
}
