import { type Problem, QuorateError, UNTRUSTED } from './errors.js';
import { toConflict } from './history.js';
import { FINAL_SILENCE_MS, type Watch } from './silence.js';
import { fromJson, fromJsonWithRows } from './values.js';

/** A POST to one node; without a body, a GET. */
export interface Request {
  url: string;
  headers: Record<string, string>;
  body?: string;
  timeoutMs: number;
  watch: Watch;
  /** Of a request that changes something: another method, and the status of its success. */
  change?: { method: string; status: number };
}

/** A successful response. `index` is 0 if it has none. */
export interface Reply<T> {
  body: T;
  index: number;
  etag: string | null;
}

const IS_ABOUT_CERTIFICATE = /CERT|SIGNATURE/;
const DATA = 'data:';
const MOST_SHOWN = 200; // characters of a response that is not Quorate's
const NOT_CONNECTED = ['ECONNREFUSED', 'ENOTFOUND', 'UND_ERR_CONNECT_TIMEOUT'];

/** The JSON of a response with status 200. Any other one, and none, is a QuorateError. */
export function post<T>(request: Request, parse: (text: string) => T): Promise<Reply<T>> {
  const abort = new AbortController();
  return finish(request, request.timeoutMs, abort, async () => {
    const response = await send(request, abort);
    const { headers } = response;
    return { body: parse(await response.text()), index: Number(headers.get('Quorate-Index')), etag: headers.get('ETag') };
  });
}

/**
 * The JSON values of an NDJSON response, as they arrive. The caller stops at the last line: the end of the body is an
 * error. The timeout of the request is that of the first chunk.
 */
export async function* postForLines(request: Request, chunkTimeoutMs: number): AsyncGenerator<any, never> {
  for await (const line of readLines(request, chunkTimeoutMs, new AbortController())) {
    request.watch.limitMs = FINAL_SILENCE_MS;
    yield fromJson(line);
  }
  throw cutOff(request);
}

/**
 * The server-sent events of a response, as `fromJsonWithRows` returns them. An `error` event and the end of the body are
 * errors.
 */
export async function* readEvents(
  request: Request, silenceMs: number, abort: AbortController,
): AsyncGenerator<any, never> {
  let data = '';
  for await (const line of readLines(request, silenceMs, abort)) {
    if (line.startsWith(DATA)) data = line.slice(DATA.length);
    // Only an empty line completes an event.
    if (line !== '' || data === '') continue;
    const event = fromJsonWithRows(data);
    if (event.type === 'error') throw new QuorateError(problemOf(event.status, data));
    data = '';
    yield event;
  }
  throw cutOff(request);
}

async function* readLines(
  request: Request, chunkTimeoutMs: number, abort: AbortController,
): AsyncGenerator<string, void> {
  try {
    let reader: ReadableStreamDefaultReader<Uint8Array>;
    let chunk = await finish(request, request.timeoutMs, abort, async () => {
      reader = (await send(request, abort)).body!.getReader();
      return reader.read();
    });
    const decoder = new TextDecoder();
    let rest = '';
    while (!chunk.done) {
      const text = decoder.decode(chunk.value, { stream: true });
      const lines = text.includes('\n') ? (rest + text).split('\n') : [rest + text];
      rest = lines.pop()!;
      yield* lines;
      chunk = await finish(request, chunkTimeoutMs, abort, () => reader.read());
    }
  } finally {
    abort.abort();
  }
}

async function send({ url, headers, body, change, watch }: Request, { signal }: AbortController): Promise<Response> {
  const method = change?.method ?? (body === undefined ? 'GET' : 'POST');
  await watch.confirm(change === undefined || 'Idempotency-Key' in headers, signal);
  const response = await fetch(url, { method, headers, body, signal });
  watch.own.heardAt = performance.now();
  if (response.status === (change?.status ?? 200)) return response;
  const { status } = response;
  const text = await response.text();
  const retryAfterS = Number(response.headers.get('Retry-After'));
  throw new QuorateError({ ...problemOf(status, text), ...(retryAfterS > 0 && { retry_after_s: retryAfterS }) });
}

function problemOf(status: number, text: string): Problem {
  try {
    const { type, title, ...problem } = fromJsonWithRows(text);
    if (problem.conflicts) problem.conflicts = problem.conflicts.map(toConflict);
    // After a 401, "unknown" is only about earlier attempts, of which this client knows more than the server.
    if (status === 401) problem.outcome = 'not_applied';
    if (typeof problem.code === 'string') return problem;
  } catch {
    // It comes from a proxy.
  }
  return {
    code: 'http_error',
    detail: `A proxy responded with status ${status}: ${text.slice(0, MOST_SHOWN).trim()}`,
    outcome: status >= 500 ? 'unknown' : 'not_applied',
    retryable: [429, 502, 503, 504].includes(status),
    status,
  };
}

function cutOff(request: Request): QuorateError {
  return connectionFailed(request, new Error('the result was cut off'));
}

function connectionFailed({ url, headers, change, watch }: Request, cause: any): QuorateError {
  watch.own.heardAt = -Infinity;
  const reason = cause.cause?.code ?? cause.message;
  if (IS_ABOUT_CERTIFICATE.test(reason)) {
    const detail = `The certificate of ${new URL(url).origin} is not trusted: ${reason}.`;
    return new QuorateError({ code: UNTRUSTED, detail, outcome: 'not_applied', retryable: true }, cause);
  }
  const isSent = watch.isConfirmed && !NOT_CONNECTED.includes(reason);
  return new QuorateError({
    code: 'connection_failed',
    detail: `No complete response from ${new URL(url).origin}: ${reason}.`,
    outcome: isSent && ('Idempotency-Key' in headers || change !== undefined) ? 'unknown' : 'not_applied',
    retryable: true,
  }, cause);
}

async function finish<T>(
  request: Request, timeoutMs: number, abort: AbortController, step: () => Promise<T>,
): Promise<T> {
  const timer = setTimeout(() => abort.abort(new Error('timed out')), timeoutMs);
  const endWatch = request.watch.during(abort);
  try {
    return await step();
  } catch (error) {
    throw error instanceof QuorateError ? error : connectionFailed(request, error);
  } finally {
    clearTimeout(timer);
    endWatch();
  }
}
