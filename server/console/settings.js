// The settings of the cluster and of its nodes, as `quorate config` shows and changes them.
import { useState } from "./preact_hooks.js";
import { get } from "./api.js";
import { SetDialog, UnsetDialog, WithCode } from "./setting_dialog.js";
import { html, Loading, Note, ProblemBox, useLoaded } from "./ui.js";

/**
 * @import { Setting } from "./setting_dialog.js"
 * @typedef {{name: string, node: string, detail: string}} Finding
 * @typedef {(dialog: {form: typeof SetDialog, setting: Setting}) => void} Open
 */

/** @type {Record<string, (setting: Setting) => boolean>} */
const VIEWS = {
  Common: ({ scope, common, value, overrides }) => scope === "cluster" && (common || value !== null || overrides.length > 0),
  Cluster: ({ scope }) => scope === "cluster",
  Nodes: ({ scope }) => scope === "node",
};

export const BACKUP_SETTING = "#/settings/backup-to";

/**
 * What GET /v1/cluster says about the settings.
 * @param {{status?: {backups_paused: boolean, differences: Finding[], problems: Finding[]}}} properties
 */
export const SettingFindings = ({ status }) => status && html`
  ${status.backups_paused && html`
    <div class="message is-problem" role="alert">Backups are paused, because this cluster was restored. To resume them,
      ${" "}<a href=${BACKUP_SETTING}>set backup-to</a> again.</div>`}
  ${status.problems.map(({ detail }) => html`<div class="message is-problem" role="alert">${detail}</div>`)}
  ${status.differences.length > 0 && html`
    <div class="message is-warning">${status.differences.map(({ detail }) => html`<p>${detail}</p>`)}</div>`}`;

/** @param {{setting: Setting, onOpen: Open}} properties */
function Line({ setting, onOpen }) {
  const { name, scope, value, overrides } = setting;
  return html`
    <li data-setting=${name}>
      <div><strong>${name}</strong><p class="small quiet"><${WithCode} text=${setting.description} /></p></div>
      <div>
        ${value !== null ? html`<code class="is-set">${value}</code>` : html`
          <span class="quiet">${setting.default ? html`<code>${setting.default}</code> by default` : "not set"}</span>`}
        ${overrides.map((own) => html`
          <p class="small"><span class=${`badge ${scope === "cluster" ? "is-warning" : ""}`}>${own.node}</span>${" "}
            <code>${own.value}</code> <span class="quiet">from ${own.source}</span></p>`)}
      </div>
      <div class="definition">
        ${scope === "cluster" && html`
          <button type="button" aria-label=${`Set ${name}`}
                  onClick=${() => onOpen({ form: SetDialog, setting })}>Set…</button>`}
        ${value !== null && html`
          <button type="button" aria-label=${`Unset ${name}`}
                  onClick=${() => onOpen({ form: UnsetDialog, setting })}>Unset…</button>`}
        ${scope === "node" && html`<span class="small quiet">set on each node</span>`}
      </div>
    </li>`;
}

/** @param {{settings: Setting[], onOpen: Open}} properties */
const Groups = ({ settings, onOpen }) => [...new Set(settings.map(({ group }) => group))].map((group) => html`
  <section key=${group} class="card setting-group">
    <h2>${group}</h2>
    <ul>
      ${settings.filter((each) => each.group === group).map((each) => html`
        <${Line} key=${each.name} setting=${each} onOpen=${onOpen} />`)}
    </ul>
  </section>`);

/** @param {AbortSignal} signal */
async function readAll(signal) {
  const [{ settings }, cluster] = await Promise.all([get("/v1/settings", signal), get("/v1/cluster", signal)]);
  // Each line shows its own differences.
  return { settings, status: cluster.settings && { ...cluster.settings, differences: [] } };
}

/** @param {{address: {name?: string}}} properties */
export function Settings({ address }) {
  const { value, problem, reload } = useLoaded(readAll, []);
  const [{ view, text }, setChoice] = useState({ view: "Common", text: address.name ?? "" });
  const [dialog, setDialog] = useState(null);
  const [done, setDone] = useState(null);
  const wanted = text.trim().toLowerCase();
  const matches = (/** @type {Setting} */ each) => `${each.name} ${each.description}`.toLowerCase().includes(wanted);
  const shown = value?.settings.filter(wanted ? matches : VIEWS[view]);
  const onDone = (/** @type {Setting} */ changed) => {
    setDone(changed);
    reload();
  };
  return html`
    <div class="table-head">
      <h1>Settings</h1>
      <div class="tabs">
        ${Object.keys(VIEWS).map((name) => html`
          <button type="button" aria-pressed=${!wanted && view === name}
                  onClick=${() => setChoice({ view: name, text: "" })}>${name}</button>`)}
      </div>
      <div class="actions">
        <input type="search" aria-label="Search all settings" placeholder="Search all settings" value=${text}
               autocomplete="off" autocapitalize="none" spellcheck=${false}
               onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => setChoice({ view, text: target.value })} />
      </div>
    </div>
    <p class="quiet">The cluster's settings hold for all nodes and databases. A node's own flag or file overrides them.</p>
    ${done && html`
      <div class=${`message is-pinned ${done.warnings?.length > 0 ? "is-warning" : "is-good"}`} role="status">
        <p>${done.name} is ${done.value === null ? "unset" : "set"}.</p>
        ${done.warnings?.map((/** @type {string} */ warning) => html`<p><${WithCode} text=${warning} /></p>`)}
      </div>`}
    <${ProblemBox} problem=${problem} onRetry=${reload} />
    <${SettingFindings} status=${value?.status} />
    ${shown ? html`<${Groups} settings=${shown} onOpen=${setDialog} />` : !problem && html`<${Loading} what="the settings" />`}
    ${shown?.length === 0 && html`<${Note}>No settings found.<//>`}
    ${dialog && html`<${dialog.form} setting=${dialog.setting} onDone=${onDone} onClose=${() => setDialog(null)} />`}`;
}
