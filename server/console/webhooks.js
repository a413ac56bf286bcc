// The page on which an admin sees how the database's webhooks are doing, and creates, edits and deletes them.
import { useEffect, useState } from "./preact_hooks.js";
import { get, Problem, request } from "./api.js";
import { timeText } from "./changes.js";
import { hasHistory, readSettings } from "./history_settings.js";
import { useRefreshed } from "./live.js";
import { FormDialog, html, Loading, Note, plural, ProblemBox, State, useLoaded } from "./ui.js";

/**
 * @import { Table } from "./schema.js"
 * @typedef {{name: string, url: string, tables: string[], position: string,
 *            state: "delivering" | "retrying" | "stopped", last_error?: string, failing_since?: string,
 *            attempts?: number, integers?: string, part_bytes?: number, secret?: string}} Webhook
 */

const REFRESH_MS = 2_000;
const NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9_.\\-]{0,63}";
const LOOKS = { delivering: "is-good", retrying: "is-busy", stopped: "is-bad" };

/** @type {(name: string) => string} */
const pathOf = (name) => `/v1/webhooks/${encodeURIComponent(name)}`;

/** @type {(signal: AbortSignal) => Promise<Webhook[]>} */
const readWebhooks = async (signal) => (await get("/v1/webhooks", signal)).webhooks;

/** @type {(signal: AbortSignal) => Promise<string[]>} */
async function readRecordedTables(signal) {
  const settings = await readSettings(signal);
  /** @type {{tables: Table[]}} */
  const { tables } = await get("/v1/tables", signal);
  return tables.filter(({ name, kind }) => kind === "table" && hasHistory(settings, name)).map(({ name }) => name);
}

/** @type {(webhook: Webhook | null, fields: FormData, signal: AbortSignal) => Promise<Webhook>} */
async function saveWebhook(webhook, fields, signal) {
  const [typed, url, secret, after, bytes] =
    ["name", "url", "secret", "after", "bytes"].map((field) => String(fields.get(field) ?? "").trim());
  const tables = fields.getAll("table");
  /** @type {(detail: string) => Error} */
  const refuse = (detail) => new Problem({ title: "The webhook was not saved", detail });
  // To the server, no tables mean all, and a name that exists means a change.
  if (fields.get("scope") === "chosen" && tables.length === 0) throw refuse("Choose at least one table.");
  if (!webhook && (await readWebhooks(signal)).some(({ name }) => name === typed))
    throw refuse(`There is a webhook ${typed} already. Choose another name.`);
  const json = {
    url, tables: tables.length > 0 ? tables : undefined, secret: secret || undefined, after: after || undefined,
    integers: fields.has("strings") ? "string" : "number", part_bytes: bytes ? Number(bytes) : undefined,
  };
  return request("PUT", pathOf(webhook?.name ?? typed), { json, headers: {}, signal });
}

/** @param {{chosen: string[]}} properties */
function TableChoice({ chosen }) {
  const [isAll, setAll] = useState(chosen.length === 0);
  const { value, problem, reload } = useLoaded(readRecordedTables, []);
  return html`
    <fieldset class="choice">
      <legend>Send the changes of</legend>
      <label><input type="radio" name="scope" value="all" checked=${isAll}
                    onChange=${() => setAll(true)} /> all tables with a history</label>
      <label><input type="radio" name="scope" value="chosen" checked=${!isAll}
                    onChange=${() => setAll(false)} /> chosen tables</label>
    </fieldset>
    <${ProblemBox} problem=${problem} onRetry=${reload} />
    ${value?.length === 0 && html`
      <${Note}>No table has a history yet. Switch it on under <a href="#/history">History</a>.<//>`}
    ${!isAll && html`
      <fieldset class="checks" aria-label="Tables">
        ${[...new Set([...chosen, ...value ?? []])].map((name) => html`
          <label key=${name}>
            <input type="checkbox" name="table" value=${name} defaultChecked=${chosen.includes(name)} /> ${name}
          </label>`)}
      </fieldset>`}`;
}

/** @param {{webhook: Webhook | null, onSaved: (saved: Webhook) => void, onClose: () => void}} properties */
function WebhookDialog({ webhook, onSaved, onClose }) {
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const save = (signal, fields) => saveWebhook(webhook, fields, signal).then(onSaved);
  const isStopped = webhook?.state === "stopped";
  return html`
    <${FormDialog} title=${webhook ? `Webhook ${webhook.name}` : "New webhook"} size="wide" onSubmit=${save}
                   action=${!webhook ? "Create" : isStopped ? "Save and resume" : "Save"} onClose=${onClose}>
      ${!webhook && html`
        <label>Name
          <input name="name" required pattern=${NAME_PATTERN} autocomplete="off" autocapitalize="none"
                 title="Up to 64 letters, digits, '.', '_' and '-'" /></label>`}
      <label>URL, on a host that <code>--webhook-hosts</code> allows
        <input name="url" type="url" required defaultValue=${webhook?.url} autocomplete="off" /></label>
      <${TableChoice} chosen=${webhook?.tables ?? []} />
      <details class="more" open=${isStopped}>
        <summary>More options</summary>
        <label>Continue after a position, an index or "now"
          <input name="after" autocomplete="off" placeholder=${webhook ? "where it is" : "now"} /></label>
        <label>Secret
          <input name="secret" autocomplete="off" placeholder=${webhook ? "unchanged" : "a random one"} /></label>
        <label>Largest message, in bytes
          <input name="bytes" type="number" min="1024" max="16777216" defaultValue=${webhook?.part_bytes} /></label>
        <label><input type="checkbox" name="strings"
                      defaultChecked=${webhook?.integers === "string"} /> Send integers as strings</label>
      </details>
    <//>`;
}

/** @param {{webhook: Webhook, isStale?: boolean, onEdit: () => void, onDelete: () => void}} properties */
function WebhookCard({ webhook, isStale, onEdit, onDelete }) {
  const { name, url, tables, position, state, last_error, failing_since, attempts } = webhook;
  const since = failing_since && `Failing since ${timeText(failing_since)}`;
  return html`
    <section class="card webhook" aria-label=${`Webhook ${name}`}>
      <h2>${name} <span class="small"><${State} tone=${LOOKS[state]} isStale=${isStale}>${state}<//></span></h2>
      <dl>
        <div><dt>URL</dt><dd>${url}</dd></div>
        <div><dt>Tables</dt><dd>${tables.join(", ") || "all with a history"}</dd></div>
        <div><dt>Position</dt><dd>${position}</dd></div>
      </dl>
      ${last_error && html`
        <div class="message is-warning">
          <p>${last_error}</p>
          ${since && html`<p class="small">${since}${attempts ? `, ${plural(attempts, "attempt")}` : ""}</p>`}
        </div>`}
      <div class="actions">
        <button type="button" aria-label=${`Edit ${name}`} onClick=${onEdit}>Edit…</button>
        <button type="button" aria-label=${`Delete ${name}`} onClick=${onDelete}>Delete…</button>
      </div>
    </section>`;
}

export function Webhooks() {
  const [round, setRound] = useState(0);
  const reload = () => setRound((/** @type {number} */ former) => former + 1);
  useEffect(() => {
    const timer = setInterval(() => document.hidden || reload(), REFRESH_MS);
    return () => clearInterval(timer);
  }, []);
  const { value, problem, isStale } = useRefreshed(readWebhooks, [], round);
  // {webhook}, which is null for a new one.
  const [editing, setEditing] = useState(null);
  const [deleting, setDeleting] = useState(null);
  const [saved, setSaved] = useState(null);
  /** @param {Webhook} webhook */
  const onSaved = (webhook) => {
    if (webhook.secret) setSaved(webhook);
    reload();
  };
  /** @param {AbortSignal} signal */
  const remove = (signal) => request("DELETE", pathOf(deleting.name), { headers: {}, signal }).then(reload);
  return html`
    <div class="table-head">
      <h1>Webhooks</h1>
      <div class="actions">
        <button type="button" class="is-main" onClick=${() => setEditing({ webhook: null })}>New webhook…</button>
      </div>
    </div>
    <${ProblemBox} problem=${problem} onRetry=${reload} />
    ${saved && html`
      <div class="message is-good" role="status">
        <p>The receiver checks the messages of ${saved.name} with this secret. It is shown only once.</p>
        <p><code class="secret">${saved.secret}</code></p>
        <div class="actions"><button type="button" onClick=${() => setSaved(null)}>Done</button></div>
      </div>`}
    ${!value && !problem && html`<${Loading} what="the webhooks" />`}
    ${value?.length === 0 && html`
      <${Note}>There are no webhooks yet. A webhook posts each transaction that changes its tables to a URL.<//>`}
    ${value?.map((webhook) => html`
      <${WebhookCard} key=${webhook.name} webhook=${webhook} isStale=${isStale} onEdit=${() => setEditing({ webhook })}
                      onDelete=${() => setDeleting(webhook)} />`)}
    ${editing && html`<${WebhookDialog} ...${editing} onSaved=${onSaved} onClose=${() => setEditing(null)} />`}
    ${deleting && html`
      <${FormDialog} title=${`Delete the webhook ${deleting.name}?`} action="Delete" isDangerous onSubmit=${remove}
                     onClose=${() => setDeleting(null)}>
        <p>Its secret and its position are deleted. Changes that it has not delivered yet are never sent.</p>
      <//>`}`;
}
