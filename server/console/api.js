// Sends requests to the server that the page came from, as the user who is logged in, and to the chosen database.
import { inDatabase } from "./chosen_database.js";
import { parseJson, toJson } from "./values.js";

const RETRY_TIME_MS = 15_000;
const RETRY_PAUSE_MS = 500;
const MAX_SQL_TIME_MS = 120_000;

// --- who is logged in ---

const STORED = "quorate-login";
// {user, authorization}; the browser forgets it with the tab.
let login = JSON.parse(sessionStorage.getItem(STORED) ?? "null");
let onRefused = () => {};

export const currentLogin = () => login;

export function setLogin(next) {
  login = next;
  if (next) sessionStorage.setItem(STORED, JSON.stringify(next));
  else sessionStorage.removeItem(STORED);
}

// One character for each byte of UTF-8. A browser refuses to send a header with other characters.
const asBytes = (text) => String.fromCharCode(...new TextEncoder().encode(text));

// What chats and word processors put around a text: spaces, invisible marks and curly quotes.
const WRAPPING = /^[\s\p{Cf}\p{Pi}\p{Pf}„‚]+|[\s\p{Cf}\p{Pi}\p{Pf}]+$/gu;

export const passwordLogin = (user, password) =>
  ({ user, authorization: `Basic ${btoa(asBytes(`${user}:${password}`))}` });

export const tokenLogin = (token) => ({ user: null, authorization: `Bearer ${asBytes(token.replace(WRAPPING, ""))}` });

// Calls `callback(problem)` whenever the server wants a login or no longer accepts this one.
export function whenRefused(callback) {
  onRefused = callback;
}

// --- requests ---

// An error as the server describes it (the schema `Problem`), or one in the same form when there is no answer.
export class Problem extends Error {
  constructor(fields) {
    super(fields.detail);
    Object.assign(this, fields);
  }
}

const noAnswer = (method) =>
  new Problem({
    title: "No connection",
    detail: "The server does not respond. Check that it is running and that you can reach it.",
    code: "no_connection",
    retryable: true,
    outcome: method === "GET" ? "not_applied" : "unknown",
  });

async function problemOf(response) {
  const text = await response.text();
  if (response.headers.get("Content-Type")?.startsWith("application/problem+json"))
    return new Problem(parseJson(text));
  // Such as a proxy's page.
  return new Problem({
    title: `HTTP status ${response.status}`,
    detail: "The response is not from Quorate. Check the proxy in front of it.",
    code: "foreign_response",
    retryable: response.status >= 500,
    outcome: "unknown",
  });
}

// Returns the Response if it has a good status, and throws a Problem otherwise. An aborted request throws an
// AbortError.
export async function send(method, path, { headers = {}, body, signal } = {}) {
  const used = login;
  let response;
  try {
    response = await fetch(inDatabase(path), {
      method,
      body,
      signal,
      headers: { ...headers, ...(used && { Authorization: used.authorization }) },
      // Else the browser would open a login window of its own.
      credentials: "omit",
      cache: "no-store",
    });
  } catch (error) {
    throw error.name === "AbortError" ? error : noAnswer(method);
  }
  if (response.ok) return response;
  const problem = await problemOf(response);
  if (response.status === 401 && used === login) onRefused(problem);
  throw problem;
}

async function readJson(response, method) {
  try {
    const text = await response.text();
    return text === "" ? null : parseJson(text);
  } catch (error) {
    throw error.name === "AbortError" ? error : noAnswer(method);
  }
}

// `json` becomes the body. Returns the parsed response.
export async function request(method, path, { json, headers, ...options } = {}) {
  if (json !== undefined) {
    headers = { "Content-Type": "application/json", ...headers };
    options.body = toJson(json);
  }
  return readJson(await send(method, path, { headers, ...options }), method);
}

export const get = (path, signal) => request("GET", path, { signal });

// --- writes that happen once ---

// The keys of writes whose outcome is unknown. Whoever sends the same again gets the outcome of the first attempt.
const undecided = new Map();

// getRandomValues also works on pages without HTTPS.
export function newKey() {
  const bytes = [...crypto.getRandomValues(new Uint8Array(16))];
  return `console-${bytes.map((byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}

export const pause = (time_ms, signal) =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, time_ms);
    signal?.addEventListener("abort", () => {
      clearTimeout(timer);
      reject(signal.reason);
    });
  });

// For requests that take an Idempotency-Key. Retries until the outcome is known or the time is over. `read` gets the
// Response; by default it returns the parsed body.
export async function write(method, path, { json, headers, signal, ...options }) {
  const identity = toJson([method, path, json ?? options.body ?? null, headers ?? null, login?.authorization ?? null]);
  let isUnknown = undecided.has(identity);
  const key = undecided.get(identity) ?? newKey();
  const deadline = performance.now() + RETRY_TIME_MS;
  undecided.set(identity, key);
  for (;;) {
    try {
      const result = await request(method, path, {
        ...options, json, signal, headers: { ...headers, "Idempotency-Key": key },
      });
      undecided.delete(identity);
      return result;
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      // A temporary refusal says nothing about an earlier attempt.
      isUnknown = error.outcome === "unknown" || (isUnknown && error.retryable && error.outcome !== "applied");
      if (!error.retryable || performance.now() >= deadline) {
        if (isUnknown) error.outcome = "unknown";
        else undecided.delete(identity);
        throw error;
      }
    }
    await pause(RETRY_PAUSE_MS, signal);
  }
}

// Hands a response's body to the browser as a file.
export async function saveAs(response, name) {
  let blob;
  try {
    blob = await response.blob();
  } catch (error) {
    if (error.name === "AbortError") throw error;
    throw new Problem({
      title: "Download cut off",
      detail: "The connection ended before the file was complete. Nothing was saved. Try again.",
      code: "cut_off", retryable: true, outcome: "not_applied",
    });
  }
  saveBlob(blob, name);
}

export function saveBlob(blob, name) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

// --- SQL ---

export const readQuery = (query, signal) =>
  request("POST", "/v1/query", { json: { timeout_ms: MAX_SQL_TIME_MS, ...query }, signal });

// Runs the statements as one transaction.
export const writeScript = (sql, signal) =>
  write("POST", `/v1/scripts?timeout_ms=${MAX_SQL_TIME_MS}`, {
    body: sql, headers: { "Content-Type": "application/sql" }, signal,
  });

export const writeStatements = (statements, signal) =>
  write("POST", "/v1/transactions", { json: { statements, timeout_ms: MAX_SQL_TIME_MS }, signal });

// The file is for a spreadsheet, which must not run a text as a formula.
export async function saveCsv(query, name, signal) {
  const headers = { Accept: "text/csv", "Content-Type": "application/json" };
  await saveAs(await send("POST", "/v1/query?formulas=escape", { headers, body: toJson(query), signal }), name);
}
