// Tells when something may have changed, from a stream of the server. The page then reads what it shows again, so a lost
// connection loses nothing.
import { Problem, send } from "./api.js";
import { claimSlot } from "./stream_slots.js";
import { toJson } from "./values.js";

// By default, a quiet stream has a progress mark every 10 s.
const SILENCE_MS = 15_000;
const FIRST_PAUSE_MS = 200;
const LONGEST_PAUSE_MS = 3_000;
const POLL_MS = 2_000;
// Of one event. Reconnecting costs less than receiving a large transaction that nobody looks at.
const MAX_EVENT_CHARACTERS = 256_000;
const DATA = "data:";

/**
 * @typedef {{path: string, json?: object}} Source
 * @typedef {"connecting" | "live" | "polling" | "reconnecting" | "unreachable" | "refused"} LiveState
 * @typedef {{onChange: () => void, onState: (state: LiveState, detail?: string) => void}} Watcher
 * @typedef {Error & {code?: string, detail?: string, retryable?: boolean}} Failure
 */

/**
 * Ends early if `signal` aborts.
 * @type {(time_ms: number, signal: AbortSignal) => Promise<void>}
 */
export const sleep = (time_ms, signal) =>
  new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", wake);
      resolve();
    };
    const timer = setTimeout(wake, signal.aborted ? 0 : time_ms);
    signal.addEventListener("abort", wake);
  });

/**
 * Calls `onEvent` with the type of each event. Returns at one that is too large; otherwise it ends only by throwing.
 * @type {(source: Source, signal: AbortSignal, onEvent: (type: string) => void) => Promise<void>}
 */
async function readStream({ path, json }, signal, onEvent) {
  const abort = new AbortController();
  const stop = () => abort.abort();
  signal.addEventListener("abort", stop);
  let timer = setTimeout(stop, SILENCE_MS);
  try {
    const headers = { Accept: "text/event-stream", ...(json && { "Content-Type": "application/json" }) };
    const options = { headers, body: json && toJson(json), signal: abort.signal };
    const response = await send(json ? "POST" : "GET", path, options);
    const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ""; rest.length <= MAX_EVENT_CHARACTERS;) {
      const { value, done } = await reader.read();
      if (done) throw new Error("The stream has ended.");
      clearTimeout(timer);
      timer = setTimeout(stop, SILENCE_MS);
      const lines = (rest + value).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines.filter((each) => each.startsWith(DATA))) {
        const event = JSON.parse(line.slice(DATA.length));
        if (event.type === "error") throw new Problem(event);
        onEvent(event.type);
      }
    }
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", stop);
    stop();
  }
}

/** @type {(source: Source, watcher: Watcher, signal: AbortSignal) => Promise<void>} */
async function stream(source, { onChange, onState }, signal) {
  let failures = 0;
  let wasRefused = false;
  while (!signal.aborted) {
    let isNew = true;
    try {
      await readStream(source, signal, (type) => {
        if (isNew) onState("live");
        if (isNew || type !== "progress") onChange();
        isNew = false;
        failures = 0;
        wasRefused = false;
      });
      onChange();
    } catch (error) {
      if (signal.aborted) return;
      const { retryable, detail } = /** @type {Failure} */ (error);
      const isRefused = retryable === false;
      // Reading again shows why, such as a table that was dropped.
      if (isRefused && !wasRefused) onChange();
      wasRefused = isRefused;
      failures += 1;
      onState(isRefused ? "refused" : failures > 2 ? "unreachable" : "reconnecting", detail);
    }
    await sleep(Math.min(FIRST_PAUSE_MS * 2 ** failures, LONGEST_PAUSE_MS) * (0.5 + Math.random() / 2), signal);
  }
}

/** @type {(watcher: Watcher, signal: AbortSignal) => Promise<void>} */
async function poll({ onChange, onState }, signal) {
  onState("polling");
  while (!signal.aborted) {
    onChange();
    await sleep(POLL_MS, signal);
  }
}

/**
 * Watches while the tab is shown. Returns the function that ends it.
 * @type {(source: Source, watcher: Watcher) => () => void}
 */
export function watch(source, watcher) {
  let shown = new AbortController();
  let running = new AbortController();
  const stop = () => {
    shown.abort();
    running.abort();
  };
  const restart = () => {
    stop();
    if (document.hidden) return;
    shown = new AbortController();
    claimSlot(shown.signal, (hasSlot) => {
      running.abort();
      running = new AbortController();
      if (hasSlot) stream(source, watcher, running.signal);
      else poll(watcher, running.signal);
    });
  };
  document.addEventListener("visibilitychange", restart);
  restart();
  return () => {
    document.removeEventListener("visibilitychange", restart);
    stop();
  };
}
