// Which tables have a history, and for how long.
import { useState } from "./preact_hooks.js";
import { get, request } from "./api.js";
import { FormDialog, html, Loading, plural, ProblemBox, useLoaded } from "./ui.js";
import { formatBytes } from "./values.js";

/**
 * @import { Table } from "./schema.js"
 * @typedef {{tables: string[], all_tables: boolean, keep_seconds: number, keep_bytes: number | bigint,
 *            stored_bytes: number}} Settings
 */

const DAY_S = 86_400;
const MIB = 1024 * 1024;
/** @type {[string, number][]} */
const UNITS = [["day", DAY_S], ["hour", 3_600], ["minute", 60]];
const MAX_NAMES = 8;

/** @type {(signal: AbortSignal) => Promise<Settings>} */
export const readSettings = (signal) => get("/v1/history", signal);

/** @type {(json: object, signal: AbortSignal) => Promise<Settings>} */
function saveSettings(json, signal) {
  const options = { json, headers: {}, signal };
  return request("PUT", "/v1/history", options);
}

/** @type {(settings: Settings, table: string) => boolean} */
export const hasHistory = ({ all_tables, tables }, table) =>
  all_tables || tables.some((name) => name.toLowerCase() === table.toLowerCase());

/** @type {(seconds: number) => string} */
function durationText(seconds) {
  const [unit, size] = UNITS.find(([, each]) => seconds % each === 0) ?? ["second", 1];
  return plural(seconds / size, unit);
}

/** @type {(settings: Settings) => string} */
function tablesText({ all_tables, tables }) {
  if (all_tables) return "all";
  return tables.length > MAX_NAMES ? plural(tables.length, "table") : tables.join(", ") || "none";
}

/** @param {{settings: Settings, onChanged: () => void, onClose: () => void}} properties */
function SettingsDialog({ settings: present, onChanged, onClose }) {
  /** @type {[Settings]} */
  const [settings] = useState(present);
  const [isAll, setAll] = useState(settings.all_tables);
  const { value, problem, reload } = useLoaded((/** @type {AbortSignal} */ signal) => get("/v1/tables", signal), []);
  /** @type {string[]} */
  const existing = value?.tables.filter((/** @type {Table} */ { kind }) => kind === "table")
    .map((/** @type {Table} */ { name }) => name) ?? [];
  const missing = settings.tables.filter((name) => !hasHistory({ ...settings, tables: existing }, name));
  const days = String(Number((settings.keep_seconds / DAY_S).toPrecision(6)));
  const mebibytes = String(Number((Number(settings.keep_bytes) / MIB).toPrecision(6)));
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const save = async (signal, fields) => {
    // What is shown is rounded, so it is sent only if the user has changed it.
    /** @type {(name: string, shown: string, unit: number) => number | undefined} */
    const amount = (name, shown, unit) =>
      fields.get(name) === shown ? undefined : Math.round(Number(fields.get(name)) * unit);
    await saveSettings({
      all_tables: isAll, tables: isAll ? [] : fields.getAll("table"),
      keep_seconds: amount("days", days, DAY_S), keep_bytes: amount("mebibytes", mebibytes, MIB),
    }, signal);
    onChanged();
  };
  return html`
    <${FormDialog} title="History settings" action="Save" isReady=${Boolean(value)} onSubmit=${save} onClose=${onClose}>
      <fieldset class="choice">
        <legend>Keep a history of</legend>
        <label><input type="radio" name="scope" checked=${!isAll} onChange=${() => setAll(false)} /> chosen tables</label>
        <label><input type="radio" name="scope" checked=${isAll} onChange=${() => setAll(true)} /> all tables</label>
      </fieldset>
      <${ProblemBox} problem=${problem} onRetry=${reload} />
      ${!isAll && (value ? html`
        <fieldset class="checks" aria-label="Tables">
          ${[...existing, ...missing].map((name) => html`
            <label key=${name}>
              <input type="checkbox" name="table" value=${name} defaultChecked=${hasHistory(settings, name)} /> ${name}
            </label>`)}
        </fieldset>` : html`<${Loading} what="the tables" />`)}
      <label>Keep changes for (days)
        <input name="days" type="number" min="0" step="any" required defaultValue=${days} /></label>
      <label>Keep at most (MiB on each node)
        <input name="mebibytes" type="number" min="0" step="any" required defaultValue=${mebibytes} /></label>
      <p class="small quiet">A table's history begins when you switch it on. Switching it off ends its feeds and
        webhooks. Changes beyond these limits are deleted for good.</p>
    <//>`;
}

/** @param {{settings: Settings, canChange: boolean, onChanged: () => void}} properties */
export function HistorySettings({ settings, canChange, onChanged }) {
  const [isChanging, setChanging] = useState(false);
  return html`
    <section class="card settings" aria-label="Settings">
      <dl class="facts">
        <div><dt>Tables</dt><dd>${tablesText(settings)}</dd></div>
        <div><dt>Kept for</dt><dd>${durationText(settings.keep_seconds)}</dd></div>
        <div>
          <dt>Stored</dt><dd>${formatBytes(settings.stored_bytes)} of ${formatBytes(Number(settings.keep_bytes))}</dd>
        </div>
      </dl>
      ${canChange && html`<button type="button" onClick=${() => setChanging(true)}>Settings…</button>`}
    </section>
    ${isChanging && html`
      <${SettingsDialog} settings=${settings} onChanged=${onChanged} onClose=${() => setChanging(false)} />`}`;
}

/**
 * Leads to the history of a table, or lets an admin switch it on.
 * @param {{table: string, settings: Settings, canChange: boolean, onChanged: () => void}} properties
 */
export function TableHistory({ table, settings, canChange, onChanged }) {
  const [isAsking, setAsking] = useState(false);
  /** @param {AbortSignal} signal */
  const switchOn = async (signal) => {
    const present = await readSettings(signal);
    if (!hasHistory(present, table)) await saveSettings({ tables: [...present.tables, table] }, signal);
    onChanged();
  };
  if (hasHistory(settings, table))
    return html`<a class="button" href=${`#/history?${new URLSearchParams({ table })}`}>Show history</a>`;
  return canChange && html`
    <button type="button" onClick=${() => setAsking(true)}>Keep a history…</button>
    ${isAsking && html`
      <${FormDialog} title=${`Keep a history of ${table}?`} action="Switch on" onSubmit=${switchOn}
                     onClose=${() => setAsking(false)}>
        <p>From now on, every change of its rows is kept for ${durationText(settings.keep_seconds)}, within${" "}
          ${formatBytes(Number(settings.keep_bytes))} for all tables. You can then see who changed what, and undo it.</p>
        <p>Writes to the table become somewhat slower.</p>
      <//>`}`;
}
