// The application on the chosen volume: its state, projects, hosts, last exits, files and timeline.
import { useState } from "./preact_hooks.js";
import { BackupTimeline } from "./backup_timeline.js";
import { Time } from "./changes.js";
import { database } from "./chosen_database.js";
import { Done } from "./databases.js";
import { timeText, useLeaderList } from "./leader_list.js";
import { Listing } from "./listing.js";
import { Projects } from "./projects.js";
import { html, Loading, ProblemBox } from "./ui.js";
import { VolumeFiles } from "./volume_files.js";
import { MoveDialog } from "./volume_move.js";
import { RestoreDialog } from "./volume_restore.js";
import { addressOf, canMove, hostName, Remarks, sizeText, VolumeState } from "./volume_state.js";

/**
 * @import { Outcome } from "./databases.js"
 * @import { Session } from "./schema.js"
 * @import { Host, Volume } from "./volume_state.js"
 */

/** @type {(host: Host, isOwner: boolean) => unknown[]} */
function cellsOf({ host, directory, lag_ms, is_silent, problem }, isOwner) {
  const standby = problem ? "standby, not ready" : "standby";
  return [host, isOwner ? "owner" : standby, directory, is_silent ? "silent" : timeText(lag_ms)];
}

/** @param {{volume: Volume, isStale: boolean}} properties */
function Status({ volume, isStale }) {
  const { owner, standbys, exits = [] } = volume;
  const hosts = [...owner ? [cellsOf(owner, true)] : [], ...standbys.map((host) => cellsOf(host, false))];
  const facts = Object.entries({
    State: html`<${VolumeState} volume=${volume} isStale=${isStale} />`,
    Address: addressOf(volume) ?? "none",
    Owner: owner ? hostName(owner, volume) : "none",
    Files: volume.files.toLocaleString("en"),
    Size: sizeText(volume),
  });
  return html`
    <dl class="card facts">${facts.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
    <${Remarks} volume=${volume} />
    <${Projects} volume=${volume} isStale=${isStale} />
    <h2>Hosts</h2>
    ${hosts.length > 0
      ? html`<${Listing} label="Hosts" titles=${["Host", "Role", "Directory", "Lag"]} rows=${hosts} />`
      : html`<p class="quiet">No machine runs it. <code>quorate run ${database} DIR</code> makes one its host.</p>`}
    <h2>Last exits</h2>
    ${exits.length > 0 ? html`
      <${Listing} label="Last exits" titles=${["When", "Host", "Code", "Cause"]} rows=${exits.map((exit) =>
        [html`<${Time} time=${exit.time} />`, hostName(exit, volume), exit.exit_code, exit.cause])} />`
      : html`<p class="quiet">Its hosts have seen none since they started.</p>`}
    <p class="small quiet">A host that is killed or loses power reports no exit, so it is missing here.</p>`;
}

/** @param {{session: Session, address: {options: URLSearchParams}}} properties */
export function Application({ session: { isAdmin }, address }) {
  const { list: volume, isStale, problem } = useLeaderList("/v1/volume");
  const [dialog, setDialog] = useState(null);
  const [done, setDone] = useState(null);
  const [restores, setRestores] = useState(0);
  const path = address.options.get("path") ?? "";
  const onClose = () => setDialog(null);
  const open = (/** @type {object} */ wanted) => {
    setDone(null);
    setDialog(wanted);
  };
  const onRestored = (/** @type {Outcome} */ outcome) => {
    setDone(outcome);
    setRestores(restores + 1);
    scrollTo(0, 0);
  };
  // It was deleted, or the user may no longer see it.
  if (problem && !problem.retryable) return html`<h1>${database}</h1><${ProblemBox} problem=${problem} />`;
  return html`
    <div class="table-head">
      <h1>${database}</h1>
      ${isAdmin ? html`
        <div class="actions">
          <button type="button" disabled=${!volume || !canMove(volume)} onClick=${() => open({})}>Move…</button>
          <button type="button" onClick=${() => open({ at: "" })}>Restore…</button>
        </div>` : html`<p class="quiet">Only an admin of the cluster can move or restore it here.</p>`}
    </div>
    ${done && html`<${Done} ...${done} />`}
    ${isStale && html`<p class="quiet" role="status">The cluster does not respond, so this state is out of date.</p>`}
    ${volume ? html`<${Status} volume=${volume} isStale=${isStale} />` : html`<${Loading} what="its state" />`}
    <h2>Files</h2>
    <${VolumeFiles} key=${path} name=${database} path=${path} round=${restores} />
    <h2>Timeline</h2>
    <${BackupTimeline} key=${restores} isAdmin=${isAdmin}
                       onRestore=${isAdmin && ((/** @type {string} */ at, /** @type {number} */ commit) => open({ at, commit }))} />
    ${dialog && ("at" in dialog
      ? html`<${RestoreDialog} name=${database} point=${dialog.at} commit=${dialog.commit}
                               onDone=${onRestored} onClose=${onClose} />`
      : html`<${MoveDialog} volume=${volume} onDone=${setDone} onClose=${onClose} />`)}`;
}
