// What keeps a page up to date, and tells the user whether it is.
import { useEffect, useRef, useState } from "./preact_hooks.js";
import { html } from "./ui.js";
import { quoted, toJson } from "./values.js";
import { sleep, watch } from "./watch.js";

/**
 * @import { Session, Table } from "./schema.js"
 * @import { Failure, LiveState, Source } from "./watch.js"
 * @typedef {{state: LiveState | null, detail?: string, round: number}} Live
 */

const LEAST_PAUSE_MS = 150;
const RETRY_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 30_000;

/** @type {Record<LiveState, [string, string]>} */
const STATES = {
  connecting: ["is-busy", "Connecting…"],
  live: ["is-good", "Live"],
  polling: ["is-good", "Every 2 s"],
  reconnecting: ["is-busy", "Reconnecting…"],
  unreachable: ["is-bad", "Reconnecting…"],
  refused: ["quiet", "Not live"],
};

/**
 * A live query that reads next to nothing and has a new result after every commit. It needs no history, and fails when
 * the table is gone or may no longer be read.
 * @type {(session: Session, table: Table) => Source | null}
 */
export const changesOfTable = (session, table) => session.isPostgres ? null
  : { path: "/v1/live", json: { sql: `SELECT random(), (SELECT 1 FROM ${quoted(table.name)} LIMIT 1)` } };

/**
 * `round` grows whenever the source may have changed. Without a source, `state` is null.
 * @type {(source: Source | null) => Live}
 */
export function useLive(source) {
  const [status, setStatus] = useState({ state: "connecting" });
  const [round, setRound] = useState(0);
  useEffect(() => {
    if (!source) return;
    setStatus({ state: "connecting" });
    return watch(source, {
      onChange: () => setRound((/** @type {number} */ former) => former + 1),
      onState: (state, detail) => setStatus({ state, detail }),
    });
  }, [toJson(source)]);
  return { ...(source ? status : { state: null }), round };
}

/**
 * Like `useLoaded`, and loads again quietly when `round` changes. A load that may succeed later is repeated while the
 * last value stays, which `isStale` tells.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {unknown[]} dependencies
 * @param {number} round
 * @param {number} rest the pause after a load, as a multiple of its time
 * @returns {{value: T | null, problem: Failure | null, isLoading: boolean, isStale?: boolean}}
 */
export function useRefreshed(load, dependencies, round, rest = 2) {
  const [state, setState] = useState({ value: null, problem: null, isLoading: true });
  const refresh = useRef(() => {});
  useEffect(() => refresh.current(), [round]);
  useEffect(() => {
    const abort = new AbortController();
    const { signal } = abort;
    /** @type {(changes: object) => void} */
    const update = (changes) => signal.aborted || setState((/** @type {object} */ former) => ({ ...former, ...changes }));
    const keepLoading = async () => {
      for (let isFirst = true; !signal.aborted; isFirst = false) {
        const due = new Promise((resolve) => { refresh.current = resolve; });
        const began = performance.now();
        try {
          update({ value: await load(signal), problem: null, isLoading: false, isStale: false });
        } catch (error) {
          const problem = /** @type {Failure} */ (error);
          update({ isStale: true });
          if (isFirst || !problem.retryable) update({ problem, isLoading: false });
          if (problem.retryable) {
            await sleep(RETRY_PAUSE_MS, signal);
            continue;
          }
        }
        await sleep(Math.min(Math.max(rest * (performance.now() - began), LEAST_PAUSE_MS), LONGEST_PAUSE_MS), signal);
        await due;
      }
    };
    update({ isLoading: true });
    keepLoading();
    return () => abort.abort();
  }, dependencies);
  return state;
}

/** @param {{live: Live}} properties */
export function LiveMark({ live: { state, detail } }) {
  if (!state) return null;
  const [look, text] = STATES[state];
  const title = state === "polling" ? "Other tabs use the browser's connections to this node." : detail;
  return html`<span class=${`state live ${look}`} role="status" title=${title}>${text}</span>`;
}

/**
 * The page may talk only to the node that it came from, so it offers the same page on the others.
 * @param {{live: Live, session: Session}} properties
 */
export function Unreachable({ live, session }) {
  if (live.state !== "unreachable") return null;
  const others = session.cluster.nodes.filter(({ url }) => url && /^https?:\/\//.test(url) && url !== location.origin);
  return html`
    <div class="message is-warning" role="alert">
      <strong>This page is not up to date</strong>
      <p>${live.detail ?? "The node that it came from does not respond."} The page keeps trying.</p>
      ${others.length > 0 && html`
        <p class="links">Open it on another node: ${others.map(({ id, url }) => html`
          <a href=${`${url}/console${location.search}${location.hash}`} rel="noreferrer">${id}</a>`)}</p>`}
    </div>`;
}
