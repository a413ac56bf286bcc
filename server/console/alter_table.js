// The dialogs that alter or drop a table. Each shows its statements before they run as one transaction.
import { useState } from "./preact_hooks.js";
import { Problem, readQuery, writeStatements } from "./api.js";
import { alteredValues, changeSql, presentOf, readStored } from "./column_change.js";
import { Consequences, useConsequences } from "./consequences.js";
import { readDependents } from "./dependents.js";
import { columnSql, emptyDraft, keyOf, targetsAmong, typesOf } from "./new_table.js";
import { FormDialog, html, plural, ProblemBox, useLoaded, Value } from "./ui.js";
import { quoted } from "./values.js";

/**
 * @import { Column, Session, Table } from "./schema.js"
 * @typedef {{session: Session, table: Table, tables: Table[], onClose: () => void,
 *            onAltered: (name: string | null) => void}} Properties `onAltered` gets the table's name afterwards.
 * @typedef {{target: HTMLInputElement}} InputEvent
 */

/** @param {{statements: string[]}} properties */
const Statements = ({ statements }) => statements.length > 0 && html`<pre>${statements.join(";\n")}</pre>`;

/** @param {{label: string, value: string, placeholder?: string, onChange: (value: string) => void}} properties */
const TextField = ({ label, onChange, ...attributes }) => html`
  <label>${label}<input ...${attributes} autocomplete="off" autocapitalize="none" spellcheck=${false}
                        onInput=${(/** @type {InputEvent} */ { target }) => onChange(target.value)} /></label>`;

/** @param {{label: string, value: string, options: string[], onChange: (value: string) => void}} properties */
const ListField = ({ label, value, options, onChange }) => html`
  <label>${label}
    <select aria-label=${label} value=${value}
            onChange=${(/** @type {InputEvent} */ { target }) => onChange(target.value)}>
      ${[...new Set(options)].map((option) => html`<option value=${option}>${option || "none"}</option>`)}
    </select>
  </label>`;

/** @param {{label: string, checked: boolean, onChange: (checked: boolean) => void}} properties */
const CheckField = ({ label, checked, onChange }) => html`
  <label><input type="checkbox" checked=${checked} onChange=${() => onChange(!checked)} /> ${label}</label>`;

/**
 * SQLite follows a new name in views, triggers and foreign keys, but not in the options of a virtual table.
 * @param {{session: Session, table: Table, tables: Table[], column?: string}} properties
 */
function VirtualUsers({ session, table, tables, column }) {
  const virtual = tables.filter(({ kind }) => kind === "virtual").map(({ name }) => `table ${name}`);
  const { value } = useLoaded(async (/** @type {AbortSignal} */ signal) =>
    virtual.length > 0 ? readDependents(session.isPostgres, table.name, column, signal) : null, []);
  const users = virtual.filter((name) => value?.users.includes(name));
  return users.length > 0 && html`
    <div class="message is-warning">
      These keep the old name, and stop working until you create them again: ${users.join(", ")}.</div>`;
}

/** @param {Properties} properties */
export function RenameTable({ session, table, tables, onClose, onAltered }) {
  const [typed, setTyped] = useState(table.name);
  const name = typed.trim();
  const isReady = name !== "" && typed !== table.name;
  const sql = `ALTER TABLE ${quoted(table.name)} RENAME TO ${quoted(name)}`;
  /** @param {AbortSignal} signal */
  const rename = (signal) => writeStatements([{ sql }], signal).then(() => onAltered(name));
  return html`
    <${FormDialog} title=${`Rename ${table.name}`} action="Rename" isReady=${isReady} onSubmit=${rename}
                   onClose=${onClose}>
      <${TextField} label="New name" value=${typed} onChange=${setTyped} />
      <p>Its indexes, triggers, views, foreign keys, permissions, history and webhooks follow.</p>
      ${!session.isPostgres && html`
        <div class="message is-warning">Programs that read its feed need the new name.</div>`}
      <${VirtualUsers} session=${session} table=${table} tables=${tables} />
      <${Statements} statements=${isReady ? [sql] : []} />
    <//>`;
}

/**
 * Drops the column, or without one, the table.
 * @param {Properties & {column?: Column}} properties
 */
export function Drop({ session, table, column, onClose, onAltered }) {
  const found = useConsequences(session.isPostgres, [{ kind: "drop", table: table.name, column: column?.name }]);
  const sql = column ? `ALTER TABLE ${quoted(table.name)} DROP COLUMN ${quoted(column.name)}`
                     : `DROP TABLE ${quoted(table.name)}`;
  /** @param {AbortSignal} signal */
  const drop = (signal) => writeStatements([{ sql }], signal).then(() => onAltered(column ? table.name : null));
  return html`
    <${FormDialog} title=${column ? `Drop the column ${column.name}?` : `Drop the table ${table.name}?`} action="Drop"
                   isDangerous isReady=${found !== null} phrase=${column ? undefined : "drop"} onSubmit=${drop}
                   onClose=${onClose}>
      <${Consequences} lines=${found?.[0]} />
      <p>Undo cannot bring it back. Only a backup can.</p>
      <${Statements} statements=${[sql]} />
    <//>`;
}

/** @param {Properties} properties */
export function AddColumn({ session, table, tables, onClose, onAltered }) {
  const [draft, setDraft] = useState(emptyDraft(0));
  /** @type {(field: string) => (value: unknown) => void} */
  const set = (field) => (value) => setDraft({ ...draft, [field]: value });
  const targets = targetsAmong(tables);
  /** @param {string} target */
  const refer = (target) => {
    const parent = targets.find(({ name }) => name === target);
    setDraft({ ...draft, target, type: (parent && keyOf(parent)[0].type) || draft.type });
  };
  const isReady = draft.name.trim() !== "";
  const sql = `ALTER TABLE ${quoted(table.name)} ADD COLUMN ${columnSql(draft, false, session.isPostgres)}`;
  /** @param {AbortSignal} signal */
  const add = (signal) => writeStatements([{ sql }], signal).then(() => onAltered(table.name));
  return html`
    <${FormDialog} title=${`New column in ${table.name}`} action="Add" isReady=${isReady} onSubmit=${add}
                   onClose=${onClose}>
      <${TextField} label="Name" value=${draft.name} onChange=${set("name")} />
      <${ListField} label="Type" value=${draft.type} options=${[...typesOf(session), draft.type]}
                    onChange=${set("type")} />
      <${TextField} label="Default, which existing rows get too" value=${draft.initial} placeholder="NULL"
                    onChange=${set("initial")} />
      <${ListField} label="Refers to" value=${draft.target} options=${["", ...targets.map(({ name }) => name)]}
                    onChange=${refer} />
      <${CheckField} label="Required (NOT NULL)" checked=${draft.isRequired} onChange=${set("isRequired")} />
      <${Statements} statements=${isReady ? [sql] : []} />
    <//>`;
}

/**
 * Counts the values that a new type would not keep as they are, and finds an example.
 * @type {(table: Table, column: Column, condition: string | null, signal: AbortSignal) =>
 *        Promise<{condition: string | null, count: number, example?: unknown}>}
 */
async function readAltered(table, column, condition, signal) {
  if (!condition) return { condition, count: 0 };
  const sql = `SELECT count(*), min(CAST(${quoted(column.name)} AS TEXT))
               FROM ${quoted(table.name)} WHERE ${condition}`;
  const [[count, example]] = (await readQuery({ sql }, signal)).rows;
  return { condition, count, example };
}

/**
 * Runs the statements only if the schema, and the number of values that change, are as the user has seen them.
 * @type {(guards: {sql: string, params?: unknown[]}[], statements: string[], signal: AbortSignal) => Promise<void>}
 */
async function writeGuarded(guards, statements, signal) {
  try {
    const checks = guards.map((guard) => ({ ...guard, expect_rows: 1 }));
    await writeStatements([...checks, ...statements.map((sql) => ({ sql, allow_no_rows: true }))], signal);
  } catch (error) {
    if (/** @type {{code?: string}} */ (error).code !== "row_count_mismatch") throw error;
    throw new Problem({
      title: "Somebody else has changed this table", detail: "Nothing was altered. Reload the page, and try again.",
    });
  }
}

/** @param {Properties & {column: Column}} properties */
export function ChangeColumn({ session, table, tables, column, onClose, onAltered }) {
  const { isPostgres } = session;
  const [wanted, setWanted] = useState(presentOf(column));
  /** @type {(field: string) => (value: unknown) => void} */
  const set = (field) => (value) => setWanted({ ...wanted, [field]: value });
  const schema = useLoaded((/** @type {AbortSignal} */ signal) => readStored(isPostgres, table, column, signal), []);
  const condition = alteredValues(isPostgres, column, wanted.type);
  const check =
    useLoaded((/** @type {AbortSignal} */ signal) => readAltered(table, column, condition, signal), [condition]);
  const altered = check.value?.condition === condition ? check.value : null;
  const [acceptedType, setAcceptedType] = useState(null);
  /** @type {string[]} */
  let statements = [];
  let problem = schema.problem ?? check.problem;
  try {
    if (schema.value) statements = changeSql(isPostgres, table, column, schema.value.stored, wanted);
  } catch (error) {
    problem = error;
  }
  /** @param {AbortSignal} signal */
  const change = (signal) => writeGuarded([
    ...(isPostgres ? [] : [{ sql: "SELECT 1 FROM sqlite_schema WHERE sql = ?", params: [schema.value.stored] }]),
    ...(condition ? [{
      sql: `SELECT 1 WHERE (SELECT count(*) FROM ${quoted(table.name)} WHERE ${condition}) <= ${altered.count}`,
    }] : []),
  ], statements, signal).then(() => onAltered(table.name));
  const isReady = !problem && statements.length > 0 && wanted.name.trim() !== "" && altered !== null &&
    (altered.count === 0 || acceptedType === wanted.type);
  return html`
    <${FormDialog} title=${`Change the column ${column.name}`} action="Change" isReady=${isReady} onSubmit=${change}
                   onClose=${onClose}>
      <${TextField} label="Name" value=${wanted.name} onChange=${set("name")} />
      ${column.generated || column.primary_key > 0 ? html`
        <p class="quiet">${column.generated ? "A generated column" : "A key"} can only be renamed here.</p>` : html`
        <${ListField} label="Type" value=${wanted.type} options=${[column.type, ...typesOf(session)]}
                      onChange=${set("type")} />
        <${TextField} label="Default, as SQL" value=${wanted.initial} placeholder="none; or 'open', 0, CURRENT_DATE"
                      onChange=${set("initial")} />
        <${CheckField} label="Required (NOT NULL)" checked=${wanted.isRequired} onChange=${set("isRequired")} />`}
      ${altered?.count > 0 && html`
        <div class="message is-warning">
          <p>${wanted.type} would change or not fit ${plural(altered.count, "value")}, such as${" "}
            <code><${Value} value=${altered.example} /></code>.</p>
          <${CheckField} label="Convert anyway" checked=${acceptedType === wanted.type}
                         onChange=${(/** @type {boolean} */ isOn) => setAcceptedType(isOn ? wanted.type : null)} />
        </div>`}
      ${wanted.name !== column.name && html`
        <${VirtualUsers} session=${session} table=${table} tables=${tables} column=${column.name} />`}
      <${ProblemBox} problem=${problem} />
      <${Statements} statements=${statements} />
    <//>`;
}
