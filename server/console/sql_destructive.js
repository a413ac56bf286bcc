// Finds the statements of a script that destroy data, and the tables that they name.
import { childrenOf, findUnlimited, statementsOf } from "./sql_language.js";
import { folded, tokensOf, unquoted } from "./sql_tokens.js";

/**
 * @import { Loss } from "./consequences.js"
 * @typedef {{text: string, isUnlimited: boolean, losses: Loss[]}} Destructive `losses` are empty if no table is named.
 */

// What may stand between a verb and its table.
const BEFORE_TABLE = /^(from|only|table|if|exists|or|rollback|abort|replace|fail|ignore)$/;
// What ALTER TABLE drops without dropping a column.
const NO_COLUMN = /^(constraint|not|default|identity|expression)$/;

/** @type {(text: string, isPostgres: boolean) => {words: string[], names: string[]}} */
function wordsOf(text, isPostgres) {
  const tokens = tokensOf(text).map((token) => token.text);
  const names = tokens.map((token) => (isPostgres && !token.startsWith('"') ? folded(token) : unquoted(token)));
  return { words: tokens.map(folded), names };
}

/**
 * The tables that follow the verb at `start`, with commas between them.
 * @type {(statement: {words: string[], names: string[]}, start: number) => string[]}
 */
function tablesAfter({ words, names }, start) {
  let i = start + 1;
  while (BEFORE_TABLE.test(words[i])) i += 1;
  const tables = [];
  for (; i < words.length; i += 2) {
    const hasSchema = words[i + 1] === ".";
    const schema = hasSchema && !/^(main|public)$/i.test(names[i]) ? `${names[i]}.` : "";
    if (hasSchema) i += 2;
    tables.push(schema + names[i]);
    if (words[i + 1] !== ",") break;
  }
  return tables;
}

/** @type {(text: string, isPostgres: boolean) => Loss[]} */
function unlimitedLosses(text, isPostgres) {
  const statement = wordsOf(text, isPostgres);
  const words = statement.names.map(folded);
  return statement.words.flatMap((kind, i) => {
    // The others are "FOR UPDATE" and "DO UPDATE".
    if ((kind !== "delete" && kind !== "update") || /^(for|do)$/.test(words[i - 1])) return [];
    return tablesAfter(statement, i).slice(0, 1).map((table) => ({ kind, table, words }));
  });
}

/**
 * Null unless the statement drops or truncates something.
 * @type {(text: string, isPostgres: boolean) => Loss[] | null}
 */
function droppedLosses(text, isPostgres) {
  const statement = wordsOf(text, isPostgres);
  const { words, names } = statement;
  if (words[0] === "truncate") return tablesAfter(statement, 0).map((table) => ({ kind: "truncate", table }));
  if (words[0] === "drop")
    return words[1] === "table" ? tablesAfter(statement, 0).map((table) => ({ kind: "drop", table })) : [];
  if (words[0] !== "alter" || !words.includes("drop")) return null;
  const [table] = tablesAfter(statement, 0);
  return words.flatMap((word, i) => {
    if (word !== "drop" || words[1] !== "table" || NO_COLUMN.test(words[i + 1])) return [];
    const column = names.find((_, j) => j > i && !/^(column|if|exists)$/.test(words[j]));
    return column ? [{ kind: "drop", table, column }] : [];
  });
}

/**
 * Returns each DROP and TRUNCATE, each ALTER that drops something, and each DELETE and UPDATE without WHERE.
 * @type {(script: string, isPostgres: boolean) => Destructive[]}
 */
export const findDestructive = (script, isPostgres) => statementsOf(script, isPostgres).flatMap((node) => {
  const [first] = childrenOf(node);
  const text = script.slice(first?.from ?? node.from, node.to);
  const isUnlimited = findUnlimited(text, isPostgres).length > 0;
  const losses = isUnlimited ? unlimitedLosses(text, isPostgres) : droppedLosses(text, isPostgres);
  return losses ? [{ text, isUnlimited, losses }] : [];
});
