// Shows transactions, and rows before and after them.
import { html, plural, Value } from "./ui.js";
import { isSame, valueText } from "./values.js";

/**
 * @import { Row } from "./schema.js"
 * @typedef {{table: string, op: "insert" | "update" | "delete", key: Row, before: Row | null, after: Row | null}} Change
 * @typedef {{table: string, inserted: number, updated: number, deleted: number, redefined?: boolean}} TableCounts
 * @typedef {{position: string, transaction_id: string, index: number, time: string, user?: string | null,
 *            restore?: boolean, tables: TableCounts[], unrecorded_tables?: string[]}} Entry
 */

const OPERATIONS = { insert: "inserted", update: "updated", delete: "deleted" };
const TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "long" });

/** @type {(time: string) => string} In local time, with its zone. */
export const timeText = (time) => TIME.format(new Date(time));

/** @param {{time: string}} properties */
export const Time = ({ time }) => html`<time datetime=${time} title=${time}>${timeText(time)}</time>`;

/** @type {(key: Row) => string} */
export const keyText = (key) => Object.entries(key).map(([name, value]) => `${name} ${valueText(value)}`).join(", ");

/** @type {(tables: TableCounts[]) => number} */
export const countRows = (tables) => tables.reduce((sum, each) => sum + each.inserted + each.updated + each.deleted, 0);

/** @param {{op: Change["op"], children?: unknown}} properties */
export const Operation = ({ op, children }) => html`<span class=${`badge is-${op}`}>${children ?? OPERATIONS[op]}</span>`;

/** @param {{tables: TableCounts[]}} properties */
export function Counts({ tables }) {
  /** @type {(op: Change["op"], count: number) => unknown} */
  const badge = (op, count) =>
    count > 0 && html` <${Operation} op=${op}>${count.toLocaleString("en")} ${OPERATIONS[op]}<//>`;
  return html`
    <ul class="counts">
      ${tables.map(({ table, inserted, updated, deleted, redefined }) => html`
        <li>${table}${badge("insert", inserted)}${badge("update", updated)}${badge("delete", deleted)}
          ${redefined && html` <span class="badge">definition changed</span>`}</li>`)}
    </ul>`;
}

/** @param {{entry: Entry}} properties */
export const Origin = ({ entry: { time, user, index, transaction_id } }) => html`
  <p class="quiet origin">
    <span><${Time} time=${time} />${user ? `, by ${user}` : ""}, at index ${index}</span>
    <code title="The transaction's id">${transaction_id}</code>
  </p>`;

/**
 * One value; of an update that changed it, the one before and the one after.
 * @param {{change: Change, name: string}} properties
 */
export function ChangedValue({ change: { key, before, after }, name }) {
  const row = after ?? before ?? {};
  if (before && after && !isSame(before[name], after[name])) return html`
    <div><del><${Value} value=${before[name]} /></del> <ins><${Value} value=${after[name]} /></ins></div>`;
  return html`<div><${Value} value=${Object.hasOwn(row, name) ? row[name] : key[name]} /></div>`;
}

/**
 * The names of all columns, after a row id that only the key has.
 * @type {(changes: Change[]) => string[]}
 */
export function columnsOf(changes) {
  const names = new Set(changes.flatMap(({ before, after }) => Object.keys(after ?? before ?? {})));
  return [...Object.keys(changes[0]?.key ?? {}).filter((name) => !names.has(name)), ...names];
}

/** @param {{table: string, changes: Change[]}} properties */
function TableChanges({ table, changes }) {
  const names = columnsOf(changes);
  return html`
    <h3>${table}</h3>
    <div class="scroll grid changes" role="region" aria-label=${`Changes of ${table}`} tabindex="0">
      <table>
        <thead>
          <tr>
            <th scope="col" class="edit"><span class="hidden">Change</span></th>
            ${names.map((name) => html`<th scope="col">${name}</th>`)}
          </tr>
        </thead>
        <tbody>
          ${changes.map((change) => html`
            <tr>
              <td><${Operation} op=${change.op} /></td>
              ${names.map((name) => html`<td><${ChangedValue} change=${change} name=${name} /></td>`)}
            </tr>`)}
        </tbody>
      </table>
    </div>`;
}

/** @param {{changes: Change[], total: number}} properties */
export const Changes = ({ changes, total }) => html`
  ${[...new Set(changes.map(({ table }) => table))].map((table) => html`
    <${TableChanges} key=${table} table=${table} changes=${changes.filter((each) => each.table === table)} />`)}
  ${total > changes.length && html`<p class="quiet">The first ${changes.length} of ${plural(total, "row")}.</p>`}`;

/** @param {{tables?: string[], children: unknown}} properties */
export const Unrecorded = ({ tables = [], children }) => tables.length > 0 && html`
  <div class="message is-warning">It also changed tables without a history: ${tables.join(", ")}. ${children}</div>`;
