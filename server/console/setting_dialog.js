// Sets or unsets one setting of the cluster.
import { useState } from "./preact_hooks.js";
import { Problem, request } from "./api.js";
import { FormDialog, html } from "./ui.js";

/**
 * @typedef {object} Setting
 * @property {string} name
 * @property {"cluster" | "node"} scope
 * @property {string} group
 * @property {string} description
 * @property {string} value_name
 * @property {boolean} list Its value has one item a line.
 * @property {boolean} file Its value only names a secret.
 * @property {boolean} common
 * @property {string | null} default
 * @property {string | null} value The cluster's.
 * @property {{node: string, value: string, source: string}[]} overrides
 *
 * @typedef {{setting: Setting, onDone: (changed: Setting & {warnings?: string[]}) => void, onClose: () => void}} Properties
 */

const MAX_FILE_BYTES = 1024 * 1024;

/** @type {(setting: Setting) => string} */
const pathOf = ({ name }) => `/v1/settings/${encodeURIComponent(name)}`;

/** @param {{text: string}} properties */
export const WithCode = ({ text }) => text.split("`").map((part, i) => (i % 2 ? html`<code>${part}</code>` : part));

/**
 * File.text() would replace bytes that are not UTF-8, and so store another key than the user keeps.
 * @type {(file: File) => Promise<string>}
 */
async function exactText(file) {
  const refusal = new Problem({ title: "Wrong file", detail: `${file.name} must be UTF-8 text of at most 1 MiB.` });
  if (file.size > MAX_FILE_BYTES) throw refusal;
  const bytes = await file.arrayBuffer();
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw refusal;
  }
}

/** @type {(setting: Setting, given: File | string) => Promise<object>} */
async function bodyOf(setting, given) {
  if (given instanceof File) return { value: given.name, content: await exactText(given) };
  return { value: setting.list ? given.split("\n").map((line) => line.trim()).filter(Boolean) : given.trim() };
}

/** @param {{setting: Setting}} properties */
function ValueField({ setting }) {
  const [isUrl, setUrl] = useState(/^https?:/.test(setting.value ?? ""));
  return html`
    ${setting.file && setting.value_name.includes("URL") && html`
      <fieldset class="choice">
        <legend>Read it from</legend>
        <label><input type="radio" name="source" checked=${!isUrl} onChange=${() => setUrl(false)} /> a file</label>
        <label><input type="radio" name="source" checked=${isUrl} onChange=${() => setUrl(true)} /> a URL</label>
      </fieldset>`}
    <${setting.file && !isUrl ? FileField : TextField} setting=${setting} />`;
}

function FileField() {
  return html`
    <label>File<input type="file" name="value" required /></label>
    <p class="small quiet">Every node gets a copy, but the backup does not. Keep your own.</p>`;
}

/** @param {{setting: Setting}} properties */
function TextField({ setting }) {
  return html`
    <label>Value${" "}
      <span class="quiet">${[setting.value_name, setting.list && "one a line"].filter(Boolean).join(", ")}</span>
      <${setting.list ? "textarea" : "input"} name="value" required defaultValue=${setting.value ?? ""}
          placeholder=${setting.default} autocomplete="off" autocapitalize="none" spellcheck=${false} /></label>`;
}

/** @param {{setting: Setting}} properties */
const Reach = ({ setting: { overrides } }) => (overrides.length === 0
  ? html`<p class="small quiet">The change takes effect on all nodes, without a restart.</p>`
  : html`<div class="message is-warning">These nodes keep their own value: ${overrides.map(({ node }) => node).join(", ")}.</div>`);

/** @param {Properties} properties */
export function SetDialog({ setting, onDone, onClose }) {
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const save = async (signal, fields) => {
    const json = await bodyOf(setting, fields.get("value") ?? "");
    onDone(await request("PUT", pathOf(setting), { json, signal, headers: {} }));
  };
  return html`
    <${FormDialog} title=${`Set ${setting.name}`} action="Save" size="wide" onSubmit=${save} onClose=${onClose}>
      <p><${WithCode} text=${setting.description} /></p>
      <${ValueField} setting=${setting} />
      <${Reach} setting=${setting} />
    <//>`;
}

/** @param {Properties} properties */
export function UnsetDialog({ setting, onDone, onClose }) {
  const unset = async (/** @type {AbortSignal} */ signal) =>
    onDone(await request("DELETE", pathOf(setting), { signal, headers: {} }));
  return html`
    <${FormDialog} title=${`Unset ${setting.name}?`} action="Unset" isDangerous onSubmit=${unset} onClose=${onClose}>
      <p><${WithCode} text=${setting.description} /></p>
      <p>${setting.default ? html`It returns to <code>${setting.default}</code>.` : "It then has no value."}</p>
      <${Reach} setting=${setting} />
    <//>`;
}
