// Moves a volume to another host. The request only asks the owner to leave, so this watches for the outcome.
import { useState } from "./preact_hooks.js";
import { get, pause, Problem, request } from "./api.js";
import { placeOf } from "./owner.js";
import { FormDialog, html } from "./ui.js";
import { hostName } from "./volume_state.js";

/**
 * @import { Outcome } from "./databases.js"
 * @import { Host, Volume } from "./volume_state.js"
 */

const POLL_PAUSE_MS = 300;
// For the owner's command to end, or else the longest lease, and for the start.
const PATIENCE_MS = 180_000;
// A command without a health check counts as running at once, even if it is about to fail.
const SETTLING_MS = 3_000;

/**
 * Returns why the move has failed, or false if it has not so far. `to` is the id of the chosen standby, or empty.
 * @type {(before: Volume, now: Volume, to: string) => string | false}
 */
function failureOf(before, now, to) {
  const { owner } = now;
  const known = new Set(before.exits?.map((exit) => `${placeOf(exit)} ${exit.time}`));
  const former = before.owner && placeOf(before.owner);
  const exit = now.exits?.find((each) => placeOf(each) !== former && !known.has(`${placeOf(each)} ${each.time}`));
  if (exit) return `The application has failed on ${hostName(exit, now)}. ${exit.cause}`;
  if (!owner || owner.is_silent || (owner.id === before.owner?.id && now.is_move_requested)) return false;
  const place = hostName(owner, now);
  // The former owner stands by under a new id.
  if (placeOf(owner) === former && !before.standbys.some(({ id }) => id === owner.id))
    return `It is on ${place} again, because no standby has kept it.`;
  if (to && owner.id !== to) return `It has gone to ${place} instead of the chosen standby.`;
  const isDown = ["exited", "unhealthy"].includes(owner.application?.state ?? "");
  return isDown && `It has moved to ${place}, but does not run there. ${now.health.detail ?? ""}`;
}

/**
 * Returns the volume once its application runs on the new owner, or throws a Problem.
 * @type {(before: Volume, to: string, signal: AbortSignal) => Promise<Volume & {owner: Host}>}
 */
async function awaitMove(before, to, signal) {
  const deadline = performance.now() + PATIENCE_MS;
  let lastDown = performance.now();
  while (performance.now() < deadline) {
    await pause(POLL_PAUSE_MS, signal);
    const now = await get(`/db/${before.name}/v1/volume`, signal).catch((problem) => {
      if (!problem.retryable) throw problem;
    });
    const detail = now && failureOf(before, now, to);
    if (detail) throw new Problem({ title: "The move has failed", detail });
    const owner = now?.owner;
    const runs = owner && owner.id !== before.owner?.id && !owner.is_silent && owner.application?.state !== "starting";
    if (!runs) lastDown = performance.now();
    else if (performance.now() - lastDown >= SETTLING_MS) return now;
  }
  throw new Problem({
    title: "The move has not finished",
    detail: "The application does not run on a new owner yet, and may still move. See the hosts' logs.",
  });
}

/** @param {{volume: Volume, onDone: (outcome: Outcome) => void, onClose: () => void}} properties */
export function MoveDialog({ volume, onDone, onClose }) {
  const { name, owner, standbys } = volume;
  const [isWaiting, setWaiting] = useState(false);
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const move = async (signal, fields) => {
    const to = String(fields.get("to"));
    const before = await get(`/db/${name}/v1/volume`, signal);
    await request("POST", `/v1/volumes/${name}/move`, { json: { to: to || undefined }, signal, headers: {} });
    setWaiting(true);
    const now = await awaitMove(before, to, signal).finally(() => setWaiting(false));
    onDone({ message: `Moved ${name} to ${placeOf(now.owner)}.` });
  };
  return html`
    <${FormDialog} title=${`Move ${name}?`} action="Move" onSubmit=${move} onClose=${onClose}>
      ${isWaiting ? html`<p role="status">Waiting until the application runs on its new owner…</p>` : html`
        <p>The application stops on ${owner ? hostName(owner, volume) : "its owner"}, and starts on the standby. Its
          clients wait meanwhile.</p>
        <label>Standby
          <select name="to">
            <option value="">any</option>
            ${standbys.filter((host) => !host.is_silent).map((host) => html`
              <option key=${host.id} value=${host.id}>${placeOf(host)}</option>`)}
          </select>
        </label>`}
    <//>`;
}
