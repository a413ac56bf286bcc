// Named SQL texts, which this browser keeps for each login and database.
import { useEffect, useState } from "./preact_hooks.js";
import { Problem } from "./api.js";
import { database } from "./chosen_database.js";
import { loginOwner } from "./login_owner.js";
import { FormDialog, html } from "./ui.js";

/** @typedef {{name: string, sql: string}} Saved */

const MAX_QUERIES = 200;

const storageKey = () => `quorate-saved-queries/${database}/${loginOwner()}`;

/** @type {() => Saved[]} */
const readSaved = () => JSON.parse(localStorage.getItem(storageKey()) ?? "[]");

/**
 * Saves the text under the name, or deletes the name if `sql` is null. Another tab may have saved others meanwhile.
 * @type {(name: string, sql: string | null) => Saved[]}
 */
function store(name, sql) {
  const saved = [...readSaved().filter((each) => each.name !== name), ...(sql === null ? [] : [{ name, sql }])]
    .sort((a, b) => a.name.localeCompare(b.name));
  /** @type {(detail: string) => Error} */
  const refuse = (detail) => new Problem({ title: "The query was not saved", detail });
  if (saved.length > MAX_QUERIES) throw refuse(`You have ${MAX_QUERIES} saved queries. Delete one first.`);
  try {
    localStorage.setItem(storageKey(), JSON.stringify(saved));
  } catch {
    throw refuse("The browser's storage is full. Delete a saved query, or clear the history.");
  }
  return saved;
}

/**
 * @param {{sql: string, saved: Saved[], first: string, onSave: (name: string) => void,
 *          onClose: () => void}} properties
 */
function SaveDialog({ sql, saved, first, onSave, onClose }) {
  const [typed, setTyped] = useState(first);
  const name = typed.trim();
  const isTaken = saved.some((each) => each.name === name);
  return html`
    <${FormDialog} title="Save the query" action=${isTaken ? "Replace" : "Save"} isReady=${name !== ""}
                   onSubmit=${() => onSave(name)} onClose=${onClose}>
      <label>Name
        <input value=${typed} maxlength="100" autocomplete="off"
               onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) => setTyped(target.value)} /></label>
      <pre>${sql}</pre>
      <p class="small quiet">It stays in this browser, also after you log out.</p>
    <//>`;
}

/**
 * `saving` is the text that the user wants to save, or null.
 * @param {{saving: string | null, onSaveClosed: () => void, onChoose: (sql: string) => void}} properties
 */
export function SavedQueries({ saving, onSaveClosed, onChoose }) {
  /** @type {[Saved[], (saved: Saved[]) => void]} */
  const [saved, setSaved] = useState(readSaved);
  const [opened, setOpened] = useState("");
  const [deleting, setDeleting] = useState(null);
  useEffect(() => {
    const follow = () => setSaved(readSaved());
    addEventListener("storage", follow);
    return () => removeEventListener("storage", follow);
  }, []);
  /** @param {Saved} query */
  const open = ({ name, sql }) => {
    setOpened(name);
    onChoose(sql);
  };
  return html`
    ${saved.length > 0 && html`
      <ul class="saved" aria-label="Saved queries">
        ${saved.map((query) => html`
          <li key=${query.name}>
            <button type="button" title=${query.sql} onClick=${() => open(query)}>${query.name}</button>
            <button type="button" aria-label=${`Delete the saved query ${query.name}`}
                    onClick=${() => setDeleting(query)}>✕</button>
          </li>`)}
      </ul>`}
    ${saving && html`
      <${SaveDialog} sql=${saving} saved=${saved} first=${opened} onClose=${onSaveClosed}
                     onSave=${(/** @type {string} */ name) => setSaved(store(name, saving))} />`}
    ${deleting && html`
      <${FormDialog} title=${`Delete the saved query ${deleting.name}?`} action="Delete" isDangerous
                     onSubmit=${() => setSaved(store(deleting.name, null))} onClose=${() => setDeleting(null)}>
        <pre>${deleting.sql}</pre>
      <//>`}`;
}
