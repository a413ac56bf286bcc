// Edits a user's roles in the databases besides `main`.
import { NAME_PATTERN } from "./chosen_database.js";
import { html } from "./ui.js";

/**
 * @typedef {[string, {role: string, tables?: Record<string, string>}]} DatabaseRole
 */

const ROLES = ["none", "read", "write", "admin"];

/** @type {(role: DatabaseRole[1]) => string} */
export const tablesText = ({ tables = {} }) =>
  Object.entries(tables).map(([table, right]) => `${table}: ${right}`).join(", ");

/**
 * Permissions for single tables are shown, and stay as they are.
 * @param {{roles: DatabaseRole[], onChange: (roles: DatabaseRole[]) => void}} properties
 */
export function DatabaseRoles({ roles, onChange }) {
  /** @type {(i: number, next: DatabaseRole) => void} */
  const set = (i, next) => onChange(roles.map((each, j) => (i === j ? next : each)));
  /** @typedef {{target: {value: string}}} Edit */
  return html`
    <fieldset>
      <legend>Roles in other databases</legend>
      ${roles.map(([name, given], i) => html`
        <div class="pair">
          <input aria-label="Database" value=${name} required pattern=${NAME_PATTERN} autocapitalize="none"
                 onInput=${(/** @type {Edit} */ event) => set(i, [event.target.value, given])} />
          <select aria-label=${`Role in ${name}`} value=${given.role}
                  onChange=${(/** @type {Edit} */ event) => set(i, [name, { ...given, role: event.target.value }])}>
            ${ROLES.map((role) => html`<option>${role}</option>`)}
          </select>
          <button type="button" aria-label=${`Drop the role in ${name}`}
                  onClick=${() => onChange(roles.filter((_, j) => i !== j))}>✕</button>
        </div>
        ${tablesText(given) && html`<p class="small quiet">Except for ${tablesText(given)}</p>`}`)}
      <button type="button" onClick=${() => onChange([...roles, ["", { role: "read" }]])}>Add a database</button>
    </fieldset>`;
}
