// What the editor knows about SQL: the dialects, the names to complete, and statements that change every row.
import { ifNotIn } from "./codemirror_autocomplete.js";
import { PostgreSQL, SQLDialect, SQLite, sql } from "./codemirror_lang_sql.js";
import { syntaxTree } from "./codemirror_language.js";
import { visibleColumns } from "./schema.js";
import { quoted } from "./values.js";

/**
 * @import { Table } from "./schema.js"
 * @typedef {{name: string, from: number, to: number, parent: Node | null, firstChild: Node | null,
 *            nextSibling: Node | null}} Node A node of the syntax tree.
 * @typedef {{state: {sliceDoc: (from: number, to: number) => string}, pos: number, explicit: boolean,
 *            matchBefore: (pattern: RegExp) => {from: number, text: string}}} CompletionContext
 */

const VERB = /^(select|insert|replace|merge|update|delete)$/;

// Without the commands of the sqlite3 shell, which are not SQL.
const SQLITE = SQLDialect.define({
  ...SQLite.spec,
  keywords: `${SQLite.spec.keywords} returning strict nothing over partition window filter generated`,
  builtin: "avg coalesce concat datetime group_concat ifnull iif instr json_extract json_group_array json_object " +
    "length lower max min nullif random round strftime substr sum trim typeof unixepoch upper",
  identifierQuotes: '"`[',
  caseInsensitiveIdentifiers: true,
});

/** @type {(isPostgres: boolean) => typeof SQLITE} */
const dialectOf = (isPostgres) => (isPostgres ? PostgreSQL : SQLITE);

/** @type {(node: Node) => Node[]} */
export function childrenOf(node) {
  const children = [];
  for (let child = node.firstChild; child; child = child.nextSibling) children.push(child);
  return children.filter(({ name }) => !name.endsWith("Comment"));
}

/** @type {(text: string, node: Node) => string[]} */
const wordsOf = (text, node) => childrenOf(node).map(({ from, to }) => text.slice(from, to).toLowerCase());

/**
 * Returns the editor's extensions for highlighting and completion.
 * @type {(isPostgres: boolean, tables: Table[]) => unknown[]}
 */
export function sqlLanguage(isPostgres, tables) {
  const dialect = dialectOf(isPostgres);
  const keywords = new Set(dialect.spec.keywords.split(" "));
  const plain = isPostgres ? /^[a-z_][a-z_\d]*$/ : /^[a-z_]\w*$/i;
  /** @type {(label: string, detail: string, boost: number) => object} */
  const option = (label, detail, boost) => ({
    label, detail, boost, apply: plain.test(label) && !keywords.has(label.toLowerCase()) ? undefined : quoted(label),
  });
  /** @param {Table} table */
  const columnsOf = (table) => visibleColumns(table).map(({ name, type }) => option(name, type.toLowerCase(), 2));
  const schema = Object.fromEntries(tables.map((table) =>
    [table.name.replaceAll(".", "\\."), { self: option(table.name, table.kind, 1), children: columnsOf(table) }]));

  // The library completes columns only after a dot. This offers those of the tables that the statement names.
  /** @param {CompletionContext} context */
  const bareColumns = (context) => {
    const word = context.matchBefore(/\.?[\p{L}\d_]*/u);
    if (word.text.startsWith(".") || (word.text === "" && !context.explicit)) return null;
    /** @type {Node} */
    let statement = syntaxTree(context.state).resolveInner(context.pos, -1);
    while (statement.name !== "Statement" && statement.parent) statement = statement.parent;
    const names = context.state.sliceDoc(statement.from, statement.to).toLowerCase().match(/"[^"]*"|[\p{L}\d_]+/gu);
    const used = new Set(names?.map((name) => name.replaceAll('"', "")));
    const options = tables.filter(({ name }) => used.has(name.toLowerCase())).flatMap(columnsOf);
    return { from: word.from, options, validFor: /^[\p{L}\d_]*$/u };
  };
  const autocomplete = ifNotIn(["QuotedIdentifier", "String", "LineComment", "BlockComment"], bareColumns);
  return [sql({ dialect, schema, upperCaseKeywords: true }), dialect.language.data.of({ autocomplete })];
}

/**
 * The statements of a script, without those in the body of a trigger, which do not run now.
 * @type {(text: string, isPostgres: boolean) => Node[]}
 */
export function statementsOf(text, isPostgres) {
  let isInTrigger = false;
  return childrenOf(dialectOf(isPostgres).language.parser.parse(text).topNode).filter((statement) => {
    const words = wordsOf(text, statement);
    const runs = !isInTrigger;
    isInTrigger = isInTrigger ? words[0] !== "end"
      : words[0] === "create" && words.slice(1, 3).includes("trigger") && words.includes("begin");
    return runs;
  });
}

/**
 * Returns the text of each DELETE and UPDATE that has no WHERE of its own.
 * @type {(text: string, isPostgres: boolean) => string[]}
 */
export function findUnlimited(text, isPostgres) {
  // PostgreSQL also changes rows in the parentheses of a WITH.
  /** @type {(node: Node) => boolean} */
  const isUnlimited = (node) => {
    const words = wordsOf(text, node).filter((word) => word !== "(");
    const verb = words[0] === "with" ? words.find((word) => VERB.test(word)) : words[0];
    if ((verb === "delete" || verb === "update") && !words.includes("where")) return true;
    return words[0] === "with" && childrenOf(node).some((child) => child.name === "Parens" && isUnlimited(child));
  };
  return statementsOf(text, isPostgres).filter(isUnlimited).map(({ from, to }) => text.slice(from, to));
}
