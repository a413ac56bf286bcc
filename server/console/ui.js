// Parts that all pages are made of.
import { h } from "./preact.js";
import { useCallback, useEffect, useId, useLayoutEffect, useRef, useState } from "./preact_hooks.js";
import htm from "./htm.js";
import { saveBlob } from "./api.js";
import { useUnsavedWork } from "./unsaved_work.js";
import { isBlob, isNumber, valueText } from "./values.js";

export const html = htm.bind(h);

// --- doing things ---

// Returns {value, problem, isLoading, reload}. Loads again when a dependency changes, and then drops what
// is on its way.
export function useLoaded(load, dependencies) {
  const [state, setState] = useState({ value: null, problem: null, isLoading: true });
  const [round, setRound] = useState(0);
  useEffect(() => {
    const abort = new AbortController();
    setState((former) => ({ ...former, isLoading: true }));
    load(abort.signal).then(
      (value) => setState({ value, problem: null, isLoading: false }),
      (problem) => {
        if (problem.name !== "AbortError") setState((former) => ({ ...former, problem, isLoading: false }));
      },
    );
    return () => abort.abort();
  }, [...dependencies, round]);
  return { ...state, reload: useCallback(() => setRound((former) => former + 1), []) };
}

// Returns {run, problem, isBusy, isStopped, stop}. run(action) calls action(signal) unless one is running already, and
// resolves to whether it succeeded.
export function useAction() {
  const [state, setState] = useState({ problem: null, isBusy: false, isStopped: false });
  const abort = useRef(null);
  const run = async (action) => {
    if (abort.current) return false;
    abort.current = new AbortController();
    setState({ problem: null, isBusy: true, isStopped: false });
    let problem = null;
    try {
      await action(abort.current.signal);
    } catch (error) {
      problem = error;
    }
    abort.current = null;
    const isStopped = problem?.name === "AbortError";
    setState({ problem: isStopped ? null : problem, isBusy: false, isStopped });
    return problem === null;
  };
  return { ...state, run, stop: () => abort.current?.abort() };
}

// --- problems and messages ---

const OUTCOME = {
  unknown: "It is not known whether the change was made. Check before you repeat it.",
  applied: "The change was made nevertheless.",
};

export function ProblemBox({ problem, onRetry, children }) {
  if (!problem) return null;
  return html`
    <div class="message is-problem" role="alert">
      <strong>${problem.title ?? "Unexpected error"}</strong>
      <p>${problem.detail ?? String(problem)}</p>
      ${problem.code === "not_permitted" && html`<p>Ask an admin if you need this right.</p>`}
      ${problem.reason === "unknown_database" && html`<p><a href="#/databases">Choose a database</a></p>`}
      ${OUTCOME[problem.outcome] && html`<p>${OUTCOME[problem.outcome]}</p>`}
      ${children}
      ${problem.type && html`
        <p class="small">
          <a href=${problem.type} target="_blank" rel="noreferrer">${problem.code}</a>${" "}
          <span class="quiet">request ${problem.request_id}</span>
        </p>`}
      ${onRetry && html`<button type="button" onClick=${onRetry}>Try again</button>`}
    </div>`;
}

export const Note = ({ children }) => html`<div class="message">${children}</div>`;

// `isStale` says that the server no longer confirms the state.
export const State = ({ tone, isStale, title, children }) =>
  html`<span class=${`state ${isStale ? "quiet" : tone}`} title=${title}>${isStale ? "unknown" : children}</span>`;

export const Loading = ({ what }) => html`<p class="quiet" role="status">Loading ${what}…</p>`;

// Pages without HTTPS have no clipboard.
export function CopyButton({ text }) {
  const [copied, setCopied] = useState(null);
  const copy = () => navigator.clipboard.writeText(text).then(() => setCopied(text));
  return navigator.clipboard && html`<button type="button" onClick=${copy}>${copied === text ? "Copied" : "Copy"}</button>`;
}

// --- dialogs ---

// As a `ref`, it scrolls to a message when that appears.
export const reveal = (element) => element?.scrollIntoView({ block: "nearest" });

// A form in a dialog. `onSubmit(signal, fields)` does the work, with the fields as FormData. If it throws a problem,
// the dialog shows it and stays open. `phrase`, if given, has to be typed first. `others` are further buttons. Without
// an `action`, the dialog can only be closed. `size` is "wide" or "large". Once the user has changed a field, only Cancel
// discards the form. `isChanged` replaces the dialog's own notion of that.
export function FormDialog({
  title, action, isDangerous, isReady = true, isChanged, staysOpen, size, phrase, others, onSubmit, onClose, children,
}) {
  const dialog = useRef(null);
  const id = useId();
  const { run, problem, isBusy, isStopped, stop } = useAction();
  const [typed, setTyped] = useState("");
  const [isTouched, setTouched] = useState(false);
  const [isWarned, setWarned] = useState(false);
  const isUnsaved = (isChanged ?? (isTouched && Boolean(action))) && !isBusy;
  useUnsavedWork(dialog, isUnsaved, () => setWarned(true));
  useLayoutEffect(() => {
    const element = dialog.current;
    // The browser keeps the focus inside, closes it with Escape, and gives the focus back at the end.
    element.showModal();
    return () => element.close();
  }, []);
  const submit = async (event) => {
    event.preventDefault();
    const fields = new FormData(event.target);
    setWarned(false);
    if (await run((signal) => onSubmit(signal, fields)) && !staysOpen) onClose();
  };
  // A change that is under way is stopped first, and the user told what that means.
  const cancel = (event) => {
    if (event.target.type === "file") return;
    if (!isBusy) return event.type === "click" && onClose();
    event.preventDefault();
    return stop();
  };
  // The key itself is caught, because a browser lets a page refuse the event `cancel` only once in a row.
  useLayoutEffect(() => {
    const keep = (event) => {
      if (event.key !== "Escape" || dialog.current.querySelector("dialog[open]")) return;
      event.preventDefault();
      setWarned(true);
    };
    if (isUnsaved) addEventListener("keydown", keep);
    return () => removeEventListener("keydown", keep);
  }, [isUnsaved]);
  const touch = ({ target }) => target.matches(".phrase, .picker *") || setTouched(true);
  return html`
    <dialog ref=${dialog} class=${size ? `is-${size}` : ""} aria-labelledby=${id} onCancel=${cancel}
            onClose=${() => dialog.current && onClose()}>
      <form onSubmit=${submit} onInput=${touch}>
        <h2 id=${id}>${title}</h2>
        ${children}
        ${phrase && html`
          <label>Type <code>${phrase}</code> to confirm
            <input class="phrase" value=${typed} autocomplete="off" spellcheck=${false}
                   onInput=${(event) => setTyped(event.target.value)} />
          </label>`}
        ${problem && html`<div ref=${reveal}><${ProblemBox} problem=${problem} /></div>`}
        ${isStopped && html`<${Note}>Stopped. The change may have been made nevertheless.<//>`}
        ${isWarned && isUnsaved && html`
          <div class="message is-warning" role="status" ref=${reveal}>
            Your changes are not saved. To discard them, choose ${action ? "Cancel" : "Close"}.</div>`}
        <footer>
          ${others}
          <button type="button" class="cancel" onClick=${cancel}>${action ? "Cancel" : "Close"}</button>
          ${action && html`
            <button type="submit" class=${isDangerous ? "is-dangerous" : "is-main"}
                    disabled=${isBusy || !isReady || (phrase && typed !== phrase)}>
              ${isBusy ? "Working…" : action}</button>`}
        </footer>
      </form>
    </dialog>`;
}

// --- values and tables ---

const MAX_CELL_CHARACTERS = 200;

function BlobValue({ value }) {
  const text = valueText(value);
  const save = () => {
    const bytes = Uint8Array.from(atob(value.base64), (character) => character.charCodeAt(0));
    saveBlob(new Blob([bytes], { type: "application/octet-stream" }), "value.bin");
  };
  return html`
    <span class="is-null">${text}</span>
    <button type="button" class="download" aria-label=${`Download ${text}`} title="Download" onClick=${save}
            onDblClick=${(event) => event.stopPropagation()}></button>`;
}

export function Value({ value }) {
  if (value === null || value === undefined) return html`<span class="is-null">NULL</span>`;
  if (value === "") return html`<span class="is-null">empty text</span>`;
  const text = valueText(value);
  if (isBlob(value)) return html`<${BlobValue} value=${value} />`;
  if (text.length <= MAX_CELL_CHARACTERS) return text;
  return html`
    <details>
      <summary>${text.slice(0, MAX_CELL_CHARACTERS)}<span class="is-null">… ${text.length} characters</span></summary>
      ${text}
    </details>`;
}

const MAX_LINE_CHARACTERS = 40;

// A value on one line, so that all rows have one height. A click unfolds a text that may not fit.
export function Line({ value }) {
  const text = value === undefined || isBlob(value) ? "" : valueText(value);
  const start = text.slice(0, MAX_CELL_CHARACTERS).replace(/\r\n|[\r\n]/g, " ↵ ");
  if (start === text && text.length <= MAX_LINE_CHARACTERS)
    return html`<span title=${text.length > MAX_LINE_CHARACTERS / 2 ? text : undefined}><${Value} value=${value} /></span>`;
  return html`<details><summary>${start}</summary>${text}</details>`;
}

export const Cell = ({ value }) => html`
  <td class=${isNumber(value) ? "is-number" : ""}><div class="line"><${Line} value=${value} /></div></td>`;

// Whether a column's title stands above numbers, which are aligned to the right.
export const isAboveNumbers = (rows, name) => isNumber(rows.find((row) => row[name] !== null)?.[name]);

// Rows as arrays.
export const ResultTable = ({ label, columns, rows }) => html`
  <div class="scroll grid result" role="region" aria-label=${label} tabindex="0">
    <table>
      <thead><tr>${columns.map((name, i) => html`
        <th scope="col" class=${isAboveNumbers(rows, i) ? "is-number" : ""}>${name}</th>`)}</tr></thead>
      <tbody>
        ${rows.map((row) => html`<tr>${row.map((value) => html`<${Cell} value=${value} />`)}</tr>`)}
      </tbody>
    </table>
  </div>`;

export const plural = (count, word) => `${count.toLocaleString("en")} ${word}${count === 1 ? "" : "s"}`;
