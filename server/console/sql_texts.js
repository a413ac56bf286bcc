// The SQL texts that the browser keeps until the user logs out: the history, and what is in the editor.
import { database } from "./chosen_database.js";
import { loginOwner } from "./login_owner.js";

/** @typedef {{sql: string, isTyped: boolean}} Draft It is not typed if it comes from a list or the address. */

const MAX_HISTORY = 50;
const HISTORY = "quorate-sql-history";
const DRAFTS = "quorate-sql-draft/";

// A tab may be closed without logging out.
const historyKey = () => `${HISTORY}/${loginOwner()}`;

/** @type {() => string[]} */
export const readHistory = () => JSON.parse(localStorage.getItem(historyKey()) ?? "[]");

export const clearHistory = () => localStorage.removeItem(historyKey());

/**
 * Returns the new history.
 * @param {string} sql
 */
export function remember(sql) {
  const history = [sql, ...readHistory().filter((former) => former !== sql)].slice(0, MAX_HISTORY);
  try {
    localStorage.setItem(historyKey(), JSON.stringify(history));
  } catch {
    // It is full of long statements.
    clearHistory();
  }
  return history;
}

const draftKey = () => `${DRAFTS}${database}/${loginOwner()}`;

/** @type {() => Draft | null} */
export const readDraft = () => JSON.parse(sessionStorage.getItem(draftKey()) ?? "null");

/**
 * Keeps the editor's text for this tab. A typed text goes into the history when another one replaces it.
 * @param {Draft} draft
 */
export function keepDraft(draft) {
  const former = readDraft();
  if (!draft.isTyped && former?.isTyped && former.sql.trim()) remember(former.sql.trim());
  try {
    sessionStorage.setItem(draftKey(), JSON.stringify(draft));
  } catch {
    // It is too long, and an earlier text must not come back in its place.
    sessionStorage.removeItem(draftKey());
  }
}

export function forgetSqlTexts() {
  for (const key of Object.keys(localStorage).filter((each) => each.startsWith(HISTORY))) localStorage.removeItem(key);
  for (const key of Object.keys(sessionStorage).filter((each) => each.startsWith(DRAFTS))) sessionStorage.removeItem(key);
}
