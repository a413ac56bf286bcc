// The page that finds a database and switches to it, and on which an admin creates, forks and deletes them.
import { useState } from "./preact_hooks.js";
import { get, pause, request } from "./api.js";
import { Restorability } from "./backup_state.js";
import { Time } from "./changes.js";
import { addressIn, database as chosen, MAIN, NAME_PATTERN } from "./chosen_database.js";
import { useLeaderList } from "./leader_list.js";
import { Owner, OwnerWarning, readOwnership, useOwnerships } from "./owner.js";
import { pointJson, PointPicker, SideOfCommit } from "./point_picker.js";
import { FormDialog, html, Loading, Note, ProblemBox, useLoaded } from "./ui.js";
import { formatBytes } from "./values.js";

/**
 * @import { Backup } from "./backup_state.js"
 * @import { Ownership } from "./owner.js"
 * @import { Session } from "./schema.js"
 * @typedef {{name: string, bytes: number, max_bytes: number | null, created_at: string | null,
 *            disk_bytes?: number, is_volume?: boolean}} Database
 * @typedef {{message: string, name?: string}} Outcome
 * @typedef {{databases: Database[], next: string | null}} DatabasePage
 * @typedef {{kind: "create" | "fork" | "delete", database?: Database}} Change
 */

const PAGE_DATABASES = 50;
// The most that the server sends at once.
const SEARCHED_AT_ONCE = 1_000;
const TYPING_PAUSE_MS = 200;
const MIB = 1024 * 1024;

/** @type {(name: string) => string} */
const pathOf = (name) => `/v1/databases/${encodeURIComponent(name)}`;

/** @type {(limit: number, after: string, signal: AbortSignal) => Promise<DatabasePage>} */
const readPage = (limit, after, signal) =>
  get(`/v1/databases?${new URLSearchParams({ limit: String(limit), disk: "true", ...(after && { after }) })}`, signal);

/**
 * The server only lists by name, so this reads on until it has a page of names that contain the text.
 * @type {(text: string, after: string, signal: AbortSignal) => Promise<DatabasePage>}
 */
async function search(text, after, signal) {
  await pause(TYPING_PAUSE_MS, signal);
  /** @type {Database[]} */
  const found = [];
  /** @type {string | null} */
  let next = after;
  while (next !== null && found.length <= PAGE_DATABASES) {
    const page = await readPage(SEARCHED_AT_ONCE, next, signal);
    found.push(...page.databases.filter(({ name }) => name.toLowerCase().includes(text.toLowerCase())));
    next = page.next;
  }
  const databases = found.slice(0, PAGE_DATABASES);
  return { databases, next: found.length > PAGE_DATABASES ? databases[PAGE_DATABASES - 1].name : null };
}

/**
 * Creates an empty database, or a fork of `source`, as of `point` at first. With `commit`, the user chooses only
 * between the states before and after it.
 * @param {{source?: {name: string, bytes?: number}, point?: string, commit?: number,
 *          onDone: (outcome: Outcome) => void, onClose: () => void}} properties
 */
export function CreateDialog({ source, point = "", commit, onDone, onClose }) {
  const [at, setAt] = useState(point);
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const create = async (signal, fields) => {
    const [name, limit] = ["name", "limit"].map((field) => String(fields.get(field) ?? "").trim());
    const json = {
      from: source?.name,
      at: pointJson(at),
      max_bytes: limit ? Number(limit) * MIB : undefined,
    };
    await request("PUT", pathOf(name), { json, signal, headers: {} });
    onDone({ message: `Created ${name}.`, name });
  };
  return html`
    <${FormDialog} title=${source ? `Fork ${source.name}` : "New database"} action=${source ? "Fork" : "Create"}
                   onSubmit=${create} onClose=${onClose}>
      ${source && html`
        <p>Copies ${source.bytes ? formatBytes(source.bytes) : "that state"} to every node. ${source.name} keeps serving.</p>`}
      <label>Name
        <input name="name" required pattern=${NAME_PATTERN} maxlength="128" autocomplete="off" autocapitalize="none"
               spellcheck=${false} title="Letters, digits, '.', '_' and '-'" /></label>
      ${commit ? html`<${SideOfCommit} commit=${commit} point=${at} onChange=${setAt} />`
               : source && html`<${PointPicker} label="As of (empty: now)" point=${at} onChange=${setAt} />`}
      <label>Size limit in MiB (empty: none)<input name="limit" type="number" min="1" max="1000000000" /></label>
      <p class="small quiet">Only admins can use it, until you give users a role in it.</p>
    <//>`;
}

/** @param {{database: Database, onDone: (outcome: Outcome) => void, onClose: () => void}} properties */
function DeleteDialog({ database, onDone, onClose }) {
  const { name, bytes, is_volume } = database;
  const ownership = useLoaded((/** @type {AbortSignal} */ signal) => readOwnership(database, signal), []).value;
  const remove = async (/** @type {AbortSignal} */ signal) => {
    await request("DELETE", pathOf(name), { signal, headers: {} });
    if (name === chosen) location.assign(addressIn(MAIN, "databases"));
    onDone({ message: `Deleted ${name}.` });
  };
  return html`
    <${FormDialog} title=${`Delete ${name}?`} action="Delete database" isDangerous phrase=${name}
                   isReady=${ownership !== null} onSubmit=${remove} onClose=${onClose}>
      ${ownership ? html`<${OwnerWarning} ownership=${ownership} />` : html`<${Loading} what="its owner" />`}
      <p>This deletes all its ${is_volume ? "files" : "tables"}, ${formatBytes(bytes)}, on every node and in every mount.
        Its backups stay until they expire.</p>
    <//>`;
}

/** @param {Outcome} properties */
export const Done = ({ message, name }) => html`
  <div class="message is-good" role="status">
    ${message} ${name && html`<a href=${addressIn(name, "tables")}>Open it</a>`}
  </div>`;

/**
 * @param {{database: Database, ownership?: Ownership, backup?: Backup, isStale: boolean,
 *          onChange: false | ((change: Change) => void)}} properties
 */
function Line({ database, ownership, backup, isStale, onChange }) {
  const { name, bytes, disk_bytes, max_bytes, created_at } = database;
  const kind = database.is_volume ? "volume" : ownership?.place && "mounted";
  return html`
    <tr>
      <th scope="row">
        <a href=${addressIn(name, "tables")}>${name}</a>${" "}
        ${kind && html`<span class="badge">${kind}</span>${" "}`}
        ${name === chosen && html`<span class="badge">current</span>`}
      </th>
      ${onChange && html`<td><${Owner} ownership=${ownership} /></td>`}
      <td class="is-number">${formatBytes(bytes)}</td>
      <td class="is-number">${max_bytes === null ? "" : formatBytes(max_bytes)}</td>
      <td class="is-number">${disk_bytes ? formatBytes(disk_bytes) : ""}</td>
      ${backup && html`<td><${Restorability} backup=${backup} name=${name} isStale=${isStale} /></td>`}
      <td>${created_at && html`<${Time} time=${created_at} />`}</td>
      ${onChange && html`
        <td class="edit">
          <button type="button" aria-label=${`Fork ${name}`}
                  onClick=${() => onChange({ kind: "fork", database })}>Fork…</button>
          ${name !== MAIN && html`
            <button type="button" aria-label=${`Delete ${name}`}
                    onClick=${() => onChange({ kind: "delete", database })}>Delete…</button>`}
        </td>`}
    </tr>`;
}

/** @param {{session: Session, databases: Database[], onChange: false | ((change: Change) => void)}} properties */
function Listing({ session, databases, onChange }) {
  const ownerships = useOwnerships(session.isAdmin ? databases : null);
  const { list, isStale } = useLeaderList("/v1/cluster");
  const { backup } = list ?? session.cluster;
  return html`
    <div class="scroll databases" role="region" aria-label="Databases" tabindex="0">
      <table>
        <thead>
          <tr>
            <th scope="col">Name</th>${onChange && html`<th scope="col">Owner</th>`}
            ${["Size", "Limit", "On disk"].map((title) => html`<th scope="col" class="is-number">${title}</th>`)}
            ${backup && html`<th scope="col">Backup</th>`}<th scope="col">Created</th>
            ${onChange && html`<th scope="col"><span class="hidden">Actions</span></th>`}
          </tr>
        </thead>
        <tbody>
          ${databases.map((each) => html`
            <${Line} key=${each.name} database=${each} ownership=${ownerships.get(each.name)} backup=${backup}
                     isStale=${isStale} onChange=${onChange} />`)}
        </tbody>
      </table>
    </div>`;
}

/** @param {{session: Session}} properties */
export function Databases({ session }) {
  // `starts` has the name after which each page begins, up to the one that is shown.
  const [{ text, starts }, setView] = useState({ text: "", starts: [""] });
  const [change, setChange] = useState(null);
  const [done, setDone] = useState(null);
  const after = starts.at(-1);
  const { value, problem, isLoading, reload } = useLoaded(
    (/** @type {AbortSignal} */ signal) =>
      text.trim() ? search(text.trim(), after, signal) : readPage(PAGE_DATABASES, after, signal),
    [text, after],
  );
  const onDone = (/** @type {Outcome} */ outcome) => {
    setDone(outcome);
    reload();
  };
  const dialog = { onDone, onClose: () => setChange(null) };
  /** @type {(event: {target: HTMLInputElement}) => void} */
  const onInput = (event) => setView({ text: event.target.value, starts: [""] });
  return html`
    <h1>Databases</h1>
    <div class="actions">
      <input type="search" aria-label="Search by name" placeholder="Search by name" value=${text} autocomplete="off"
             autocapitalize="none" spellcheck=${false} onInput=${onInput} />
      ${session.isAdmin && html`
        <button type="button" class="is-main" onClick=${() => setChange({ kind: "create" })}>New database…</button>`}
      ${isLoading && html`<${Loading} what="the databases" />`}
    </div>
    ${done && html`<${Done} ...${done} />`}
    <${ProblemBox} problem=${problem} onRetry=${reload} />
    ${value?.databases.length === 0 && html`<${Note}>No databases found.<//>`}
    ${value?.databases.length > 0 && html`
      <${Listing} session=${session} databases=${value.databases} onChange=${session.isAdmin && setChange} />`}
    ${(starts.length > 1 || value?.next) && html`
      <div class="actions">
        <button type="button" disabled=${starts.length === 1}
                onClick=${() => setView({ text, starts: starts.slice(0, -1) })}>Previous</button>
        <button type="button" disabled=${!value?.next || isLoading || problem}
                onClick=${() => setView({ text, starts: [...starts, value.next] })}>Next</button>
        <span class="quiet">Page ${starts.length}</span>
      </div>`}
    ${change?.kind === "delete" ? html`<${DeleteDialog} database=${change.database} ...${dialog} />`
                                : change && html`<${CreateDialog} source=${change.database} ...${dialog} />`}`;
}
