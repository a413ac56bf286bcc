// The editor for SQL. CodeMirror is large, so only the page that needs it imports this module.
import {
  acceptCompletion, autocompletion, closeBrackets, closeBracketsKeymap, closeCompletion, completionKeymap, insertBracket,
} from "./codemirror_autocomplete.js";
import { defaultKeymap, history, historyKeymap } from "./codemirror_commands.js";
import { bracketMatching, HighlightStyle, syntaxHighlighting } from "./codemirror_language.js";
import { Compartment } from "./codemirror_state.js";
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from "./codemirror_view.js";
import { tags } from "./lezer_highlight.js";
import { findDestructive } from "./sql_destructive.js";
import { sqlLanguage } from "./sql_language.js";

// The colours are those of console.css.
const THEME = EditorView.theme({
  "&": { maxHeight: "50dvh", fontSize: "14px" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.6", borderRadius: "7px" },
  ".cm-content, .cm-gutter": { minHeight: "200px" },
  ".cm-content": { padding: "10px 4px", caretColor: "var(--text)" },
  ".cm-gutters": { padding: "0 4px", border: "none", background: "var(--page)", color: "var(--quiet)" },
  ".cm-tooltip": {
    overflow: "hidden", border: "1px solid var(--line)", borderRadius: "8px", background: "var(--surface)",
    boxShadow: "0 8px 24px rgb(0 0 0 / 20%)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { maxHeight: "16em", fontFamily: "var(--mono)" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": { padding: "5px 10px" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": { background: "var(--accent-soft)", color: "var(--text)" },
  ".cm-completionMatchedText": { fontWeight: "700", textDecoration: "none" },
  ".cm-completionDetail": { float: "right", marginLeft: "24px", color: "var(--quiet)", fontStyle: "normal" },
});

const COLOURS = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--accent)", fontWeight: "600" },
  { tag: [tags.typeName, tags.standard(tags.name)], color: "var(--accent)" },
  { tag: tags.string, color: "var(--good)" },
  { tag: tags.special(tags.string), color: "var(--text)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--busy)" },
  { tag: tags.comment, color: "var(--quiet)", fontStyle: "italic" },
]);

// Something is offered after nearly every word, so Enter would change the last word of a line instead of ending it.
const COMPLETION_KEYS = completionKeymap.filter((/** @type {{key?: string}} */ { key }) => key !== "Enter");

// When a browser types over highlighted text, it tries to keep the colour with a style attribute, which the content
// security policy forbids.
const TYPING_OVER = EditorView.domEventHandlers({
  /** @type {(event: InputEvent, view: typeof EditorView) => boolean} */
  beforeinput({ inputType, data }, view) {
    const { state } = view;
    if (inputType !== "insertText" || data === null || state.selection.main.empty) return false;
    const typed = state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    view.dispatch(insertBracket(state, data) ?? typed);
    return true;
  },
});

const SET_TEXT = "set";

export class SqlEditor {
  #view;
  #isPostgres;
  #language = new Compartment();

  /**
   * @param {HTMLElement} host
   * @param {{text: string, label: string, isPostgres: boolean, onRun: () => void,
   *          onChange: (draft: import("./sql_texts.js").Draft) => void}} options
   */
  constructor(host, { text, label, isPostgres, onRun, onChange }) {
    this.#isPostgres = isPostgres;
    const run = () => {
      closeCompletion(this.#view);
      onRun();
      return true;
    };
    const keys = [{ key: "Mod-Enter", run }, { key: "Ctrl-Enter", run }, { key: "Tab", run: acceptCompletion }];
    /** @param {any} update */
    const report = ({ docChanged, state, transactions }) =>
      docChanged && onChange({ sql: state.sliceDoc(), isTyped: !transactions[0].isUserEvent(SET_TEXT) });
    // In a shadow root, CodeMirror needs no <style> element, which the content security policy forbids.
    const root = host.attachShadow({ mode: "open" });
    this.#view = new EditorView({
      root,
      parent: root,
      doc: text,
      extensions: [
        keymap.of([...keys, ...COMPLETION_KEYS, ...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap]),
        this.#language.of(sqlLanguage(isPostgres, [])),
        autocompletion({ icons: false, defaultKeymap: false }), bracketMatching(), closeBrackets(), history(), lineNumbers(),
        highlightSpecialChars(), syntaxHighlighting(COLOURS), THEME, TYPING_OVER, EditorView.lineWrapping,
        EditorView.contentAttributes.of({ "aria-label": label }), EditorView.updateListener.of(report),
      ],
    });
  }

  /** Returns what is selected, or else everything, and the number of the line on which that begins. */
  chosen() {
    const { state } = this.#view;
    const { main } = state.selection;
    const { from, to } = state.sliceDoc(main.from, main.to).trim() ? main : { from: 0, to: state.doc.length };
    const text = state.sliceDoc(from, to).trimStart();
    return { sql: text.trimEnd(), firstLine: state.doc.lineAt(to - text.length).number };
  }

  /** @param {string} text */
  setText(text) {
    this.#view.dispatch({ changes: { from: 0, to: this.#view.state.doc.length, insert: text }, userEvent: SET_TEXT });
    this.focus();
  }

  /** @param {import("./schema.js").Table[]} tables The tables whose names are completed. */
  setTables(tables) {
    this.#view.dispatch({ effects: this.#language.reconfigure(sqlLanguage(this.#isPostgres, tables)) });
  }

  /** @param {string} text */
  findDestructive(text) {
    return findDestructive(text, this.#isPostgres);
  }

  focus() {
    this.#view.focus();
  }

  destroy() {
    this.#view.destroy();
  }
}
