// How a volume's application is doing, from GET /v1/volume and /v1/volumes.
import { placeOf } from "./owner.js";
import { html, State } from "./ui.js";
import { formatBytes } from "./values.js";

/**
 * @typedef {{ id: string, host: string, directory: string, lag_ms: number, is_silent: boolean, address?: string,
 *             problem?: string, application?: { state: string }, projects?: Project[] }} Host
 * @typedef {{ name: string, path: string, state: string, failures?: number, problem?: string,
 *             sync?: string, sync_reason?: string, services?: { name: string, state: string }[] }} Project
 * @typedef {{ time: string, host: string, directory: string, exit_code: number, cause: string }} Exit
 * @typedef {{ name: string, id: string, error?: string, files: number, bytes: number, max_bytes: number | null,
 *             is_importing: boolean, is_move_requested: boolean, owner: Host | null, standbys: Host[], exits?: Exit[],
 *             health: { ok: boolean, reason?: string, detail?: string }, warnings: string[] }} Volume
 */

// What `quorate volume restore` and its route report in place of a directory.
const RESTORE = "(restore)";

/** @param {Volume} volume */
function stateOf({ owner, health, is_importing, is_move_requested }) {
  if (owner?.is_silent) return { text: "owner is silent", tone: "is-bad" };
  if (owner?.directory === RESTORE) return { text: "restoring", tone: "is-busy" };
  if (health.reason === "application_starting") return { text: "starting", tone: "is-busy" };
  if (!health.ok) return { text: (health.reason ?? "").replace("_", " "), tone: "is-bad" };
  // It is stopped, or a fork that nobody runs.
  if (!owner) return { text: "no owner", tone: "quiet" };
  if (is_importing) return { text: "importing", tone: "is-busy" };
  return is_move_requested ? { text: "moving", tone: "is-busy" } : { text: "running", tone: "is-good" };
}

/** @param {{ volume: Volume, isStale: boolean }} props */
export function VolumeState({ volume, isStale }) {
  const { text, tone } = stateOf(volume);
  return html`<${State} tone=${tone} isStale=${isStale}>${text}<//>`;
}

/**
 * A host's name, with its directory if the volume has another host of that name.
 * @type {(host: Host | Exit, volume: Volume) => string}
 */
export function hostName(host, { owner, standbys, exits = [] }) {
  const isShared = [...owner ? [owner] : [], ...standbys, ...exits]
    .some((other) => other.host === host.host && other.directory !== host.directory);
  return isShared ? placeOf(host) : host.host;
}

/** @param {Volume} volume */
export const addressOf = ({ owner, standbys }) => owner?.address ?? standbys.find((host) => host.address)?.address;

/** @param {Volume} volume */
export const sizeText = ({ bytes, max_bytes }) =>
  formatBytes(bytes) + (max_bytes === null ? "" : ` of ${formatBytes(max_bytes)}`);

/** @param {Volume} volume */
export const canMove = ({ owner, standbys, is_importing, is_move_requested }) =>
  Boolean(owner) && !is_importing && !is_move_requested && standbys.some((host) => !host.is_silent);

/** @param {{ volume: Volume, prefix?: string }} props */
export function Remarks({ volume: { error, health, warnings }, prefix = "" }) {
  if (error) return null;
  const tone = health.reason === "application_starting" ? "is-warning" : "is-problem";
  return html`
    ${health.detail && html`<div class=${`message ${tone}`}><p>${prefix}${health.detail}</p></div>`}
    ${warnings.map((text) => html`<div class="message is-warning"><p>${prefix}${text}</p></div>`)}`;
}
