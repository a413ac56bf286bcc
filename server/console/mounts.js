// The mounts, their lag and their write locks, from GET /v1/mounts.
import { timeText, useLeaderList } from "./leader_list.js";
import { placeOf } from "./owner.js";
import { html, State } from "./ui.js";

const MOST_ROWS = 200;

/**
 * @typedef {{ id: string, user: string | null, host: string, directory: string, mode: string, databases: number,
 *             lag_ms: number, locks: string[], is_silent: boolean, silent_ms: number }} Mount
 */

/** @param {{ mount: Mount, isStale: boolean }} props */
function MountRow({ mount, isStale }) {
  const isSilent = mount.is_silent;
  return html`
    <tr>
      <th scope="row">${placeOf(mount)}</th>
      <td>${mount.mode.replaceAll("_", "-")}</td>
      <td><${State} tone=${isSilent ? "is-bad" : "is-good"} isStale=${isStale}>
        ${isSilent ? `silent for ${timeText(mount.silent_ms)}` : "running"}<//></td>
      <td>${mount.user}</td>
      <td class="is-number">${mount.databases.toLocaleString("en")}</td>
      <td class="is-number">${isSilent ? "unknown" : mount.lag_ms === 0 ? "none" : timeText(mount.lag_ms)}</td>
      <td>${mount.locks.join(", ") || html`<span class="quiet">none</span>`}</td>
    </tr>`;
}

export function Mounts() {
  const { list, isStale } = useLeaderList("/v1/mounts");
  const mounts = list?.mounts ?? [];
  if (mounts.length === 0) return null;
  /** @type {Mount[]} */
  const sorted = [...mounts].sort((one, other) => placeOf(one).localeCompare(placeOf(other), "en", { numeric: true }));
  return html`
    <h2>Mounts</h2>
    ${isStale && html`<p class="quiet" role="status">The cluster does not respond, so this list is out of date.</p>`}
    <div class="scroll mounts" role="region" aria-label="Mounts" tabindex="0">
      <table>
        <thead>
          <tr>
            ${["Mount", "Mode", "State", "User"].map((title) => html`<th scope="col">${title}</th>`)}
            ${["Databases", "Lag"].map((title) => html`<th scope="col" class="is-number">${title}</th>`)}
            <th scope="col">Write locks</th>
          </tr>
        </thead>
        <tbody>${sorted.slice(0, MOST_ROWS).map((mount) => html`
          <${MountRow} key=${mount.id} mount=${mount} isStale=${isStale} />`)}</tbody>
      </table>
    </div>
    ${mounts.length > MOST_ROWS && html`
      <p class="quiet">These are the first ${MOST_ROWS} of ${mounts.length}. <code>quorate status</code> lists all.</p>`}`;
}
