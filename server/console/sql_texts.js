// The SQL texts that the browser keeps until the user logs out: the history, and what is in the editor.
import { currentLogin } from "./api.js";
import { database } from "./chosen_database.js";

/** @typedef {{sql: string, isTyped: boolean}} Draft It is not typed if it comes from a list or the address. */

const MAX_HISTORY = 50;
const HISTORY = "quorate-sql-history";
const DRAFTS = "quorate-sql-draft/";

/** @type {() => string[]} */
export const readHistory = () => JSON.parse(localStorage.getItem(HISTORY) ?? "[]");

export const clearHistory = () => localStorage.removeItem(HISTORY);

/**
 * Returns the new history.
 * @param {string} sql
 */
export function remember(sql) {
  const history = [sql, ...readHistory().filter((former) => former !== sql)].slice(0, MAX_HISTORY);
  try {
    localStorage.setItem(HISTORY, JSON.stringify(history));
  } catch {
    // It is full of long statements.
    clearHistory();
  }
  return history;
}

const draftKey = () => `${DRAFTS}${database}/${currentLogin()?.user ?? ""}`;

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
  clearHistory();
  for (const key of Object.keys(sessionStorage).filter((each) => each.startsWith(DRAFTS))) sessionStorage.removeItem(key);
}
