// Reads what GET /v1/log and GET /v1/diff stream, and shows their progress meanwhile.
import { useEffect, useState } from "./preact_hooks.js";
import { pause, Problem, send } from "./api.js";
import { html } from "./ui.js";
import { parseJson } from "./values.js";

/**
 * @typedef {{step: string, done: number, total: number}} Step
 * @typedef {object} Report
 * @property {(type: string) => any[]} all Returns the lines of one type.
 * @property {boolean} isComplete False if it has more than a page can hold.
 */

const MAX_LINES = 5_000;
const MAX_CHARACTERS = 32 * 1024 * 1024;
// The server may still be ending the request that this page has just abandoned.
const MAX_BUSY_RETRIES = 10;
const BUSY_PAUSE_MS = 500;

const cutOff = () => new Problem({
  title: "Response cut off", detail: "The connection ended before the response was complete.", code: "cut_off",
});

/** @type {(path: string, signal: AbortSignal) => Promise<ReadableStreamDefaultReader<string>>} */
async function openText(path, signal) {
  for (let retries = 0; ; retries += 1) {
    try {
      const { body } = await send("GET", path, /** @type {object} */ ({ signal }));
      if (!body) throw cutOff();
      return body.pipeThrough(new TextDecoderStream()).getReader();
    } catch (error) {
      if (/** @type {{status?: number}} */ (error).status !== 429 || retries === MAX_BUSY_RETRIES) throw error;
    }
    await pause(BUSY_PAUSE_MS, signal);
  }
}

/** @type {(path: string, signal: AbortSignal, onStep: (step: Step) => void) => Promise<Report>} */
async function readReport(path, signal, onStep) {
  const reader = await openText(path, signal);
  /** @type {any[]} */
  const lines = [];
  const all = (/** @type {string} */ type) => lines.filter((line) => line.type === type);
  let rest = "";
  for (let characters = 0; characters < MAX_CHARACTERS && lines.length < MAX_LINES;) {
    const chunk = await reader.read().catch(() => null);
    if (!chunk || chunk.done) throw cutOff();
    characters += chunk.value.length;
    const texts = (rest + chunk.value).split("\n");
    rest = texts.pop() ?? "";
    for (const line of texts.filter(Boolean).map(parseJson)) {
      if (line.type === "end") return { all, isComplete: true };
      if (line.type === "error") throw new Problem(line.error);
      if (line.type === "progress") onStep(line);
      else lines.push(line);
    }
  }
  await reader.cancel();
  return { all, isComplete: false };
}

/**
 * Reads again for each new `query` object, whose empty values are left out. It never returns an earlier query's report.
 * @type {(route: string, query: object) => {report?: Report, problem?: {code?: string}, step?: Step}}
 */
export function useReport(route, query) {
  const [state, setState] = useState({});
  useEffect(() => {
    const abort = new AbortController();
    const show = (/** @type {object} */ news) => abort.signal.aborted || setState({ query, ...news });
    const given = Object.entries(query).filter(([, value]) => value !== "" && value !== false);
    readReport(`${route}?${new URLSearchParams(given)}`, abort.signal, (step) => show({ step }))
      .then((report) => show({ report }), (problem) => show({ problem }));
    return () => abort.abort();
  }, [route, query]);
  return state.query === query ? state : {};
}

/** @param {{step?: Step}} properties */
export const ReportProgress = ({ step }) => html`
  <div class="working" role="status">
    <span class="quiet">Reading the backup${step && `: ${step.step}`}…</span>
    ${step?.total ? html`<progress key="part" value=${step.done} max=${step.total} />` : html`<progress key="open" />`}
  </div>`;

/** @param {{report: Report, command: string}} properties */
export const ReportNotes = ({ report, command }) => html`
  ${report.all("note").map(({ text }) => html`<div class="message is-warning">${text}</div>`)}
  ${!report.isComplete && html`
    <div class="message is-warning">This is only the beginning. <code>${command}</code> shows all.</div>`}`;
