// The volumes with their owners, standbys, lag and size, from GET /v1/volumes.
import { timeText, useLeaderList } from "./leader_list.js";
import { html } from "./ui.js";
import { formatBytes } from "./values.js";

/**
 * @typedef {{ id: string, host: string, directory: string, lag_ms: number, is_silent: boolean }} Host
 * @typedef {{ name: string, id: string, error?: string, files: number, bytes: number, max_bytes: number | null,
 *             is_importing: boolean, is_move_requested: boolean, owner: Host | null, standbys: Host[],
 *             health: { ok: boolean, reason?: string, detail?: string }, warnings: string[] }} Volume
 */

/** @param {{ hosts: Host[] }} props */
function Hosts({ hosts }) {
  if (hosts.length === 0) return html`<span class="quiet">none</span>`;
  return hosts.map((host) => html`
    <div key=${host.id} title=${host.directory}>
      ${host.host} <span class="quiet">${host.is_silent ? "silent" : `lag ${timeText(host.lag_ms)}`}</span>
    </div>`);
}

/** @param {Volume} volume */
function stateOf(volume) {
  if (volume.owner?.is_silent) return { text: "owner is silent", tone: "is-bad" };
  if (!volume.health.ok) return { text: (volume.health.reason ?? "").replace("_", " "), tone: "is-bad" };
  if (!volume.owner) return { text: "no owner", tone: "" };
  if (volume.is_importing) return { text: "importing", tone: "is-good" };
  return { text: volume.is_move_requested ? "moving" : "running", tone: "is-good" };
}

/** @param {{ volume: Volume }} props */
function VolumeRow({ volume }) {
  if (volume.error) return html`<tr><th scope="row">${volume.name}</th><td colspan="5">${volume.error}</td></tr>`;
  const { text, tone } = stateOf(volume);
  const limit = volume.max_bytes === null ? "" : ` of ${formatBytes(volume.max_bytes)}`;
  return html`
    <tr>
      <th scope="row">${volume.name}</th>
      <td class=${`state ${tone}`}>${text}</td>
      <td><${Hosts} hosts=${volume.owner ? [volume.owner] : []} /></td>
      <td><${Hosts} hosts=${volume.standbys} /></td>
      <td class="is-number">${volume.files.toLocaleString("en")}</td>
      <td class="is-number">${formatBytes(volume.bytes)}${limit}</td>
    </tr>`;
}

/** @param {Volume} volume */
function remarksOn({ error, health, warnings }) {
  if (error) return [];
  return health.detail ? [health.detail, ...warnings] : warnings;
}

export function Volumes() {
  const { list, isStale } = useLeaderList("/v1/volumes");
  /** @type {Volume[]} */
  const volumes = list?.volumes ?? [];
  if (volumes.length === 0) return null;
  return html`
    <h2>Volumes</h2>
    ${isStale && html`<p class="quiet" role="status">The leader does not respond, so this list is out of date.</p>`}
    <div class="scroll mounts" role="region" aria-label="Volumes" tabindex="0">
      <table>
        <thead>
          <tr>
            ${["Volume", "State", "Owner", "Standbys"].map((title) => html`<th scope="col">${title}</th>`)}
            ${["Files", "Size"].map((title) => html`<th scope="col" class="is-number">${title}</th>`)}
          </tr>
        </thead>
        <tbody>${volumes.map((volume) => html`<${VolumeRow} key=${volume.id} volume=${volume} />`)}</tbody>
      </table>
    </div>
    ${volumes.flatMap((volume) => remarksOn(volume).map((remark) => html`<p class="quiet">${volume.name}: ${remark}</p>`))}
    ${list.next && html`
      <p class="quiet">These are the first ${volumes.length}. <code>quorate volume list</code> lists all.</p>`}`;
}
