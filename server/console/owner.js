// The host that alone may write to a database: an exclusive mount, or the owner of a volume.
import { useEffect, useState } from "./preact_hooks.js";
import { get } from "./api.js";
import { database as chosen, MAIN } from "./chosen_database.js";
import { html, Note } from "./ui.js";

/**
 * @import { Session } from "./schema.js"
 * @typedef {{name: string, is_volume?: boolean}} Named
 * @typedef {object} Ownership
 * @property {boolean} isVolume
 * @property {string} [place] The owner's host and directory. Absent without an owner.
 * @property {boolean} [isSilent]
 * @property {string} [failure] Why the owner is not known.
 */

/** @type {(host: {host: string, directory?: string}) => string} */
export const placeOf = ({ host, directory }) => `${host || "an unnamed host"}${directory ? `:${directory}` : ""}`;

/**
 * Only an admin of the database learns the owner. Throws only if it is aborted.
 * @type {(database: Named, signal: AbortSignal) => Promise<Ownership>}
 */
export async function readOwnership({ name, is_volume: isVolume = false }, signal) {
  if (name === MAIN) return { isVolume };
  try {
    const found = await get(`/db/${name}/v1/${isVolume ? "volume" : "owner"}`, signal);
    const owner = isVolume ? found.owner : found.is_owned && { ...found, is_silent: !found.has_lease };
    return owner ? { isVolume, place: placeOf(owner), isSilent: owner.is_silent } : { isVolume };
  } catch (error) {
    signal.throwIfAborted();
    return { isVolume, failure: /** @type {Error} */ (error).message };
  }
}

/** @type {(session: Session, signal: AbortSignal) => Promise<Ownership | null>} */
export async function readChosenOwnership(session, signal) {
  if (chosen === MAIN) return null;
  const database = await get(`/v1/databases/${chosen}`, signal);
  return session.isDatabaseAdmin ? readOwnership(database, signal) : { isVolume: Boolean(database.is_volume) };
}

/**
 * Asks for one after the other, because each request opens its database.
 * @type {(databases: Named[] | null) => Map<string, Ownership>}
 */
export function useOwnerships(databases) {
  const [known, setKnown] = useState(new Map());
  useEffect(() => {
    const abort = new AbortController();
    const readAll = async () => {
      const found = new Map();
      for (const database of databases ?? []) {
        found.set(database.name, await readOwnership(database, abort.signal));
        setKnown(new Map(found));
      }
    };
    readAll().catch((error) => abort.signal.aborted || reportError(error));
    return () => abort.abort();
  }, [databases]);
  return known;
}

/** @type {(ownership: Ownership | null) => boolean} */
export const refusesWrites = (ownership) => Boolean(ownership?.isVolume || ownership?.place);

/**
 * The refusal of a mounted database or a volume has the same code as a row that has changed.
 * @type {(problem: any) => boolean}
 */
export const isRowConflict = ({ code, reason }) =>
  code === "precondition_failed" && reason !== "database_owned" && reason !== "database_is_volume";

/** @param {{ownership?: Ownership}} properties */
export function Owner({ ownership }) {
  if (!ownership) return html`<span class="quiet">…</span>`;
  const { isVolume, place, isSilent, failure } = ownership;
  if (failure) return html`<span class="quiet" title=${failure}>unknown</span>`;
  if (!place) return isVolume && html`<span class="quiet">none</span>`;
  return html`${place} ${isSilent && html`<span class="badge is-warning">silent</span>`}`;
}

/** @param {{ownership: Ownership | null}} properties */
export function ReadOnlyNote({ ownership }) {
  if (!ownership || !refusesWrites(ownership)) return null;
  const { isVolume, place, isSilent } = ownership;
  if (isVolume) return html`
    <${Note}>${chosen} is a volume: these tables hold its files. Only <code>quorate run</code> can change
      them${place && `, now on ${place}`}.<//>`;
  return html`
    <${Note}>The exclusive mount on ${place} owns ${chosen}, so only its application can write.${" "}
      ${isSilent && html`That mount is silent. If it is gone, run <code>quorate db release ${chosen}</code>.`}<//>`;
}

/** @param {{ownership: Ownership | null}} properties */
export function OwnerWarning({ ownership }) {
  if (!ownership?.place && !ownership?.failure) return null;
  const { isVolume, place, isSilent, failure } = ownership;
  const use = `${isSilent ? "last used" : "uses"} it ${isVolume ? "as its volume" : "through an exclusive mount"}`;
  return html`
    <div class="message is-warning" role="alert">
      ${failure ? `It is not known whether an application owns it. ${failure}` : `The application on ${place} ${use}.`}
    </div>`;
}
