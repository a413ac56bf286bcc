// How the continuous backup and its restore check are doing, from `backup` of GET /v1/cluster.
import { html } from "./ui.js";

/**
 * @typedef {{ state: "none" | "passed" | "failed", detail?: string, passed_at?: string }} RestoreCheck
 * @typedef {{ state: string, detail?: string, complete_at?: string, restore_check: RestoreCheck }} Backup
 */

/** @param {string} time */
const timeText = (time) => new Date(time).toLocaleString();

/** @param {RestoreCheck} check */
function checkText(check) {
  if (check.state === "failed") return "failed";
  return check.passed_at ? `passed, ${timeText(check.passed_at)}` : "none yet";
}

/** @param {{ backup: Backup }} props */
export function BackupState({ backup }) {
  const check = backup.restore_check;
  const troubles = [
    backup.state === "late" && "The backup is late: it lacks the latest writes.",
    backup.detail && `The backup is not up to date: ${backup.detail}`,
    check.detail && `The backup could not be restored: ${check.detail}`,
  ].filter(Boolean);
  return html`
    <dl class="card facts">
      <div><dt>Continuous backup</dt><dd>${backup.state.replaceAll("_", " ")}</dd></div>
      ${backup.complete_at && html`<div><dt>Complete up to</dt><dd>${timeText(backup.complete_at)}</dd></div>`}
      <div><dt>Restore check</dt><dd>${checkText(check)}</dd></div>
    </dl>
    ${troubles.map((text) => html`<div class="message is-problem" role="alert">${text}</div>`)}`;
}
