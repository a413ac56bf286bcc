// Splits SQLite's SQL into tokens, to find names and clauses in the statements that define a schema.

/** @typedef {{text: string, from: number, to: number}} Token */

const TOKEN = new RegExp([
  /--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)/,
  /[xX]?'[^']*(?:''[^']*)*'|"[^"]*(?:""[^"]*)*"|`[^`]*(?:``[^`]*)*`|\[[^\]]*\]/,
  /(?:\d[\d_]*\.?[\d_]*|\.\d[\d_]*)(?:[eE][-+]?\d+)?\w*/,
  /[\w$\u0080-\uffff]+|\S/,
].map((part) => part.source).join("|"), "g");

/**
 * Leaves out comments.
 * @type {(sql: string) => Token[]}
 */
export const tokensOf = (sql) => [...sql.matchAll(TOKEN)]
  .filter(([text]) => !text.startsWith("--") && !text.startsWith("/*"))
  .map(({ 0: text, index }) => ({ text, from: index, to: index + text.length }));

/**
 * Like `tokensOf`, but a pair of parentheses is one token with all that it contains. Null if they do not match.
 * @type {(sql: string) => Token[] | null}
 */
export function termsOf(sql) {
  const terms = [];
  let depth = 0;
  let from = 0;
  for (const token of tokensOf(sql)) {
    if (depth === 0) from = token.from;
    if (token.text === "(") depth += 1;
    if (token.text === ")") depth -= 1;
    if (depth < 0) return null;
    if (depth === 0) terms.push({ text: sql.slice(from, token.to), from, to: token.to });
  }
  return depth === 0 ? terms : null;
}

/** @type {(name: string) => string} */
export function unquoted(name) {
  const [quote] = name;
  if (quote === "[") return name.slice(1, -1);
  return "\"'`".includes(quote) ? name.slice(1, -1).replaceAll(quote + quote, quote) : name;
}

/**
 * SQLite ignores the case of ASCII letters in names, and of no others.
 * @type {(name: string) => string}
 */
export const folded = (name) => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
