// The applications on all volumes, from GET /v1/volumes.
import { useState } from "./preact_hooks.js";
import { addressIn } from "./chosen_database.js";
import { Done } from "./databases.js";
import { timeText, useLeaderList } from "./leader_list.js";
import { html } from "./ui.js";
import { MoveDialog } from "./volume_move.js";
import { addressOf, canMove, hostName, Remarks, sizeText, VolumeState } from "./volume_state.js";

/** @import { Host, Volume } from "./volume_state.js" */

/** @param {{ hosts: Host[], volume: Volume }} props */
function Hosts({ hosts, volume }) {
  if (hosts.length === 0) return html`<span class="quiet">none</span>`;
  return hosts.map((host) => html`
    <div key=${host.id} title=${host.directory}>
      ${hostName(host, volume)} <span class="quiet">${host.is_silent ? "silent" : `lag ${timeText(host.lag_ms)}`}</span>
    </div>`);
}

/** @param {{ volume: Volume, isStale: boolean, onMove: () => void }} props */
function VolumeRow({ volume, isStale, onMove }) {
  const name = html`<th scope="row"><a href=${addressIn(volume.name, "application")}>${volume.name}</a></th>`;
  if (volume.error) return html`<tr>${name}<td colspan="7">${volume.error}</td></tr>`;
  return html`
    <tr>
      ${name}
      <td><${VolumeState} volume=${volume} isStale=${isStale} /></td>
      <td><${Hosts} hosts=${volume.owner ? [volume.owner] : []} volume=${volume} /></td>
      <td><${Hosts} hosts=${volume.standbys} volume=${volume} /></td>
      <td class="is-number">${volume.files.toLocaleString("en")}</td>
      <td class="is-number">${sizeText(volume)}</td>
      <td>${addressOf(volume)}</td>
      <td class="edit">
        ${canMove(volume) && html`<button type="button" aria-label=${`Move ${volume.name}`} onClick=${onMove}>Move…</button>`}
      </td>
    </tr>`;
}

/** @type {(volume: Volume) => number} */
const isUnused = ({ error, owner, standbys }) => Number(!error && !owner && standbys.length === 0);

export function Volumes() {
  const { list, isStale } = useLeaderList("/v1/volumes");
  const [movingId, setMovingId] = useState(null);
  const [done, setDone] = useState(null);
  /** @type {Volume[]} */
  const volumes = [...list?.volumes ?? []].sort((left, right) => isUnused(left) - isUnused(right));
  if (volumes.length === 0) return null;
  const moving = volumes.find(({ id, error }) => id === movingId && !error);
  const move = (/** @type {string} */ id) => {
    setDone(null);
    setMovingId(id);
  };
  return html`
    <h2>Applications</h2>
    ${done && html`<${Done} ...${done} />`}
    ${isStale && html`<p class="quiet" role="status">The cluster does not respond, so this list is out of date.</p>`}
    <div class="scroll mounts" role="region" aria-label="Volumes" tabindex="0">
      <table>
        <thead>
          <tr>
            ${["Volume", "State", "Owner", "Standbys"].map((title) => html`<th scope="col">${title}</th>`)}
            ${["Files", "Size"].map((title) => html`<th scope="col" class="is-number">${title}</th>`)}
            <th scope="col">Address</th><th scope="col"><span class="hidden">Actions</span></th>
          </tr>
        </thead>
        <tbody>
          ${volumes.map((volume) => html`
            <${VolumeRow} key=${volume.id} volume=${volume} isStale=${isStale} onMove=${() => move(volume.id)} />`)}
        </tbody>
      </table>
    </div>
    ${volumes.map((volume) => html`<${Remarks} key=${volume.id} volume=${volume} prefix=${`${volume.name}: `} />`)}
    ${list.next && html`
      <p class="quiet">These are the first ${volumes.length}. <code>quorate volume list</code> lists all.</p>`}
    <h2>Cluster</h2>
    ${moving && html`<${MoveDialog} volume=${moving} onDone=${setDone} onClose=${() => setMovingId(null)} />`}`;
}
