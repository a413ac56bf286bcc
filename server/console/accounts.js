// Users with their rights, and tokens.
import { useState } from "./preact_hooks.js";
import { get, passwordLogin, request } from "./api.js";
import { inMain } from "./chosen_database.js";
import { DatabaseRoles, tablesText } from "./database_roles.js";
import { CopyButton, FormDialog, html, Loading, Note, ProblemBox, useLoaded } from "./ui.js";

const ROLES = {
  none: "no table, except those below",
  read: "read all tables",
  write: "read and change all tables",
  database_admin: "everything in main alone",
  admin: "everything, also users, nodes and all databases",
};
const RIGHTS = ["none", "read", "write"];
const MAX_NAMED_ROLES = 3;
const DAY_S = 86_400;
const LIFETIMES = { "30": "30 days", "90": "90 days", "365": "a year", "": "until it is revoked" };

const formatTime = (time_ms) => new Date(time_ms).toLocaleString("en", { dateStyle: "medium", timeStyle: "short" });

// --- users ---

function TableRights({ rights, tables, onChange }) {
  const set = (i, next) => onChange(rights.map((right, j) => (i === j ? next : right)));
  return html`
    <fieldset>
      <legend>Other permissions for single tables of main</legend>
      ${rights.map(([table, right], i) => html`
        <div class="pair">
          <input aria-label="Table" list="tables" value=${table} required
                 onInput=${(event) => set(i, [event.target.value, right])} />
          <select aria-label=${`Permission for ${table}`} value=${right}
                  onChange=${(event) => set(i, [table, event.target.value])}>
            ${RIGHTS.map((name) => html`<option>${name}</option>`)}
          </select>
          <button type="button" aria-label=${`Remove the permission for ${table}`}
                  onClick=${() => onChange(rights.filter((_, j) => i !== j))}>✕</button>
        </div>`)}
      <datalist id="tables">${tables.map((name) => html`<option value=${name} />`)}</datalist>
      <button type="button" onClick=${() => onChange([...rights, ["", "read"]])}>Add a table</button>
    </fieldset>`;
}

// `user` is null for a new one.
function UserDialog({ user, isFirst, tables, onClose, onDone }) {
  const [name, setName] = useState(user?.name ?? "");
  const [role, setRole] = useState(user?.role ?? (isFirst ? "admin" : "none"));
  const [password, setPassword] = useState("");
  const [rights, setRights] = useState(Object.entries(user?.tables ?? {}));
  const [roles, setRoles] = useState(Object.entries(user?.databases ?? {}));
  const save = async (signal) => {
    const json = {
      role, tables: Object.fromEntries(rights), databases: Object.fromEntries(roles), password: password || undefined,
    };
    const headers = user ? { "If-Match": user.etag } : { "If-None-Match": "*" };
    await request("PUT", `/v1/users/${encodeURIComponent(name)}`, { json, headers, signal });
    await onDone({ name, password });
  };
  const passwordLabel = user?.has_password ? "New password (empty: keep the present one)"
                      : isFirst ? "Password" : "Password (empty: only tokens)";
  return html`
    <${FormDialog} title=${user ? `User ${user.name}` : "New user"} action="Save" onSubmit=${save} onClose=${onClose}>
      ${isFirst && html`<p>The first user must be an admin with a password. From then on, everybody has to log in.</p>`}
      <label>Name
        <input value=${name} readonly=${user !== null} required pattern="[A-Za-z0-9_.@\\-]+" maxlength="64"
               autocomplete="off" autocapitalize="none" onInput=${(event) => setName(event.target.value)} /></label>
      <label>May, in main
        <select value=${role} disabled=${isFirst} onChange=${(event) => setRole(event.target.value)}>
          ${Object.entries(ROLES).map(([each, text]) => html`<option value=${each}>${each}: ${text}</option>`)}
        </select>
      </label>
      <label>${passwordLabel}
        <input type="password" value=${password} minlength="8" required=${isFirst} autocomplete="new-password"
               onInput=${(event) => setPassword(event.target.value)} /></label>
      ${role !== "admin" && html`
        <${TableRights} rights=${rights} tables=${tables} onChange=${setRights} />
        <${DatabaseRoles} roles=${roles} onChange=${setRoles} />`}
    <//>`;
}

const roleText = (given) => [given.role, tablesText(given)].filter(Boolean).join(", ");

function rightsText(user) {
  const roles = Object.entries(user.databases ?? {});
  const named = roles.slice(0, MAX_NAMED_ROLES).map(([name, given]) => `in ${name}: ${roleText(given)}`);
  const rest = roles.length > MAX_NAMED_ROLES ? [`in ${roles.length - MAX_NAMED_ROLES} more`] : [];
  return [roleText(user), ...named, ...rest].join("; ");
}

// --- tokens ---

function TokenDialog({ users, onClose, onDone }) {
  const create = async (signal, fields) => {
    const days = fields.get("days");
    const expires_in_s = days ? Number(days) * DAY_S : undefined;
    const json = { user: fields.get("user"), note: fields.get("note"), expires_in_s };
    onDone(await request("POST", "/v1/tokens", { json, signal }));
  };
  return html`
    <${FormDialog} title="New token" action="Create" onSubmit=${create} onClose=${onClose}>
      <label>Acts for<select name="user">${users.map(({ name }) => html`<option>${name}</option>`)}</select></label>
      <label>What it is for<input name="note" maxlength="200" placeholder="checkout service" /></label>
      <label>Valid for
        <select name="days">
          ${Object.entries(LIFETIMES).map(([days, text]) => html`<option value=${days}>${text}</option>`)}
        </select>
      </label>
    <//>`;
}

function NewToken({ token, onClose }) {
  return html`
    <div class="message is-good" role="status">
      <strong>The token for ${token.user}</strong>
      <p>Copy it now. It is shown only once.</p>
      <p><code class="secret">${token.token}</code></p>
      <div class="actions">
        <${CopyButton} text=${token.token} />
        <button type="button" onClick=${onClose}>Done</button>
      </div>
    </div>`;
}

// --- the page ---

const Listing = ({ label, titles, children }) => html`
  <div class="scroll" role="region" aria-label=${label} tabindex="0">
    <table>
      <thead>
        <tr>
          ${titles.map((title) => html`<th scope="col">${title}</th>`)}
          <th scope="col"><span class="hidden">Actions</span></th>
        </tr>
      </thead>
      <tbody>${children}</tbody>
    </table>
  </div>`;

const JoinTokens = ({ tokens, onRevoke }) => tokens.length > 0 && html`
  <h2>Unused join tokens</h2>
  <${Listing} label="Join tokens" titles=${["Id", "What it is for", "Expires"]}>
    ${tokens.map((token) => html`
      <tr>
        <th scope="row">${token.id}</th><td>${token.replaces ? `replaces ${token.replaces}` : "adds a node"}</td>
        <td>${formatTime(token.expires_ms)}</td>
        <td class="actions">
          <button type="button" aria-label=${`Revoke the join token ${token.id}`}
                  onClick=${() => onRevoke(token)}>Revoke…</button>
        </td>
      </tr>`)}
  <//>`;

async function readAccounts(signal) {
  const [{ users }, { tokens, join_tokens: joinTokens = [] }, { tables }] =
    await Promise.all([get("/v1/users", signal), get("/v1/tokens", signal), get(inMain("/v1/tables"), signal)]);
  return { users, tokens, joinTokens, tables: tables.map(({ name }) => name) };
}

export function Accounts({ session, onLogin }) {
  const { value, problem, reload } = useLoaded(readAccounts, []);
  const [dialog, setDialog] = useState(null);
  const [newToken, setNewToken] = useState(null);
  const close = () => setDialog(null);
  if (problem) return html`<h1>Users</h1><${ProblemBox} problem=${problem} onRetry=${reload} />`;
  if (!value) return html`<h1>Users</h1><${Loading} what="the users" />`;

  const { users, tokens, joinTokens, tables } = value;
  const isFirst = users.length === 0;
  // Without a login, this page could not go on.
  const userDone = async ({ name, password }) => {
    const isOwn = session.login?.user === name && password;
    if (isOwn || (isFirst && !session.login)) await onLogin(passwordLogin(name, password));
    reload();
  };
  const remove = async (path, signal) => {
    await request("DELETE", path, { signal });
    reload();
  };
  return html`
    <h1>Users</h1>
    ${isFirst ? html`<${Note}>There are no users yet.<//>` : html`
      <${Listing} label="Users" titles=${["Name", "Permissions", "Password"]}>
        ${users.map((user) => html`
          <tr>
            <th scope="row">${user.name}</th><td>${rightsText(user)}</td><td>${user.has_password ? "yes" : "none"}</td>
            <td class="actions">
              <button type="button" aria-label=${`Change ${user.name}`}
                      onClick=${() => setDialog({ kind: "user", user })}>Change…</button>
              <button type="button" aria-label=${`Remove ${user.name}`}
                      onClick=${() => setDialog({ kind: "remove", user })}>Remove…</button>
            </td>
          </tr>`)}
      <//>`}
    <div class="actions">
      <button type="button" class="is-main" onClick=${() => setDialog({ kind: "user", user: null })}>New user…</button>
    </div>

    <h2>Tokens</h2>
    ${newToken && html`<${NewToken} token=${newToken} onClose=${() => setNewToken(null)} />`}
    ${tokens.length === 0 ? html`<p class="quiet">There are none. Programs log in with a token.</p>` : html`
      <${Listing} label="Tokens" titles=${["Acts for", "What it is for", "Created", "Expires"]}>
        ${tokens.map((token) => html`
          <tr>
            <th scope="row">${token.user}${token.database && ` (only ${token.database})`}</th>
            <td>${token.note}</td><td>${formatTime(token.created_ms)}</td>
            <td>${token.expires_ms === null ? "never" : formatTime(token.expires_ms)}</td>
            <td class="actions">
              <button type="button" aria-label=${`Revoke the token ${token.note || token.id}`}
                      onClick=${() => setDialog({ kind: "revoke", token })}>Revoke…</button>
            </td>
          </tr>`)}
      <//>`}
    ${!isFirst && html`
      <div class="actions">
        <button type="button" onClick=${() => setDialog({ kind: "token" })}>New token…</button>
      </div>`}
    <${JoinTokens} tokens=${joinTokens} onRevoke=${(token) => setDialog({ kind: "revoke", token })} />

    ${dialog?.kind === "user" && html`
      <${UserDialog} user=${dialog.user} isFirst=${isFirst} tables=${tables} onClose=${close} onDone=${userDone} />`}
    ${dialog?.kind === "token" && html`
      <${TokenDialog} users=${users} onClose=${close} onDone=${(token) => { setNewToken(token); reload(); }} />`}
    ${dialog?.kind === "remove" && html`
      <${FormDialog} title=${`Remove ${dialog.user.name}?`} action="Remove user" isDangerous onClose=${close}
                     onSubmit=${(signal) => remove(`/v1/users/${encodeURIComponent(dialog.user.name)}`, signal)}>
        <p>The user and all of their tokens stop working at once.</p>
      <//>`}
    ${dialog?.kind === "revoke" && html`
      <${FormDialog} title="Revoke this token?" action="Revoke token" isDangerous onClose=${close}
                     onSubmit=${(signal) => remove(`/v1/tokens/${dialog.token.id}`, signal)}>
        ${!dialog.token.user ? html`<p>No machine can join with it afterwards.</p>` : html`
          <p>Whatever uses it is locked out at once.
            It acts for ${dialog.token.user}${dialog.token.note && `, as ${dialog.token.note}`}.</p>`}
      <//>`}`;
}
