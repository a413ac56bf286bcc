import { QuorateError, withoutOtherAttempts } from './errors.js';
import { post, type Reply, type Request } from './http.js';
import { Deadline, isRepeated, type Retries } from './retries.js';
import type { Pulse } from './silence.js';
import { fromJson, toJson } from './values.js';

// For programs that are compiled without the library "esnext.disposable".
declare global {
  interface SymbolConstructor {
    readonly dispose: unique symbol;
    readonly asyncDispose: unique symbol;
  }
}

// The server gets a little less time than the client waits, because it can say what was wrong.
const SERVER_SHARE = 0.9;
const MAX_SERVER_MS = 120_000;
// Changes nothing, and takes an idempotency key.
const NOTHING = postOf('/v1/transactions', { statements: [{ sql: 'SELECT 1' }] });

export interface Call<T> {
  /** The path and the body, for a number of milliseconds that the server may take. */
  request(timeoutMs: number): { path: string; body?: string };
  parse(text: string): T;
  /** Without it, the index is in a header, as when the whole body is a row. */
  indexOf?(body: T): number | undefined;
  change?: Request['change'];
  headers?: Record<string, string>;
}

export interface Settings {
  retries: Retries;
  headers: Record<string, string>;
  /** Names the database. */
  prefix: string;
  timeoutMs: number;
  attemptTimeoutMs: number;
  consistency: string;
}

export interface Sending {
  deadline?: Deadline;
  /** The Idempotency-Key of all attempts. */
  key?: string;
  /** No other call has had that key. */
  isKeyNew?: boolean;
  retries?: Retries;
}

/** A POST that has its timeout in the body. */
export function postOf<T extends { index?: number }>(path: string, body: object, parse = fromJson): Call<T> {
  return {
    request: (timeout_ms) => ({ path, body: toJson({ ...body, timeout_ms }) }),
    parse,
    indexOf: ({ index }) => index,
  };
}

/** Unique, but no secret. Node.js 18, and pages without HTTPS, have no randomUUID. */
export function newKey(): string {
  return globalThis.crypto?.randomUUID?.() ?? [Date.now(), Math.random(), Math.random(), Math.random()].join('-');
}

/** Sends calls to one database of a cluster, and remembers the highest log index that it has seen. */
export class Calls {
  readonly settings: Settings;
  #index = 0;

  constructor(settings: Settings) {
    this.settings = settings;
  }

  withPrefix(prefix: string): Calls {
    const other = new Calls({ ...this.settings, prefix });
    other.#index = this.#index;
    return other;
  }

  deadline(): Deadline {
    return new Deadline(this.settings.timeoutMs);
  }

  /** What a read must send to see this client's own writes. */
  readOptions(): { consistency: string; min_index?: number } {
    const { consistency } = this.settings;
    return consistency === 'linearizable' ? { consistency } : { consistency, min_index: this.#index };
  }

  remember(index: number): void {
    this.#index = Math.max(this.#index, index);
  }

  /** One attempt of a call, at this node. */
  request<T>(call: Call<T>, node: Pulse, timeoutMs: number, more: Record<string, string> = {}): Request {
    const { path, body } = call.request(Math.max(1, Math.min(Math.ceil(timeoutMs * SERVER_SHARE), MAX_SERVER_MS)));
    const headers = { ...this.settings.headers, ...call.headers, ...more };
    const watch = this.settings.retries.members.watch(node);
    return { url: node.url + this.settings.prefix + path, headers, body, timeoutMs, watch, change: call.change };
  }

  /** The first successful response. */
  async send<T>(call: Call<T>, sending: Sending = {}): Promise<Reply<T>> {
    const { deadline = this.deadline(), key, retries = this.settings.retries } = sending;
    const more: Record<string, string> = key === undefined ? {} : { 'Idempotency-Key': key };
    const reply = await retries.run(deadline, (node, timeoutMs) =>
      post<T>(this.request(call, node, timeoutMs, more), call.parse).catch((error) => {
        throw sending.isKeyNew ? withoutOtherAttempts(error) : error;
      }));
    const index = call.indexOf ? (call.indexOf(reply.body) ?? 0) : reply.index;
    this.remember(index);
    return { ...reply, index };
  }

  /** Sends a write so that it takes effect once. Without a `key`, it gets a new one. */
  writeOnce<T>(call: Call<T>, key: string | undefined): Promise<Reply<T>> {
    const deadline = this.deadline();
    return key === undefined ? this.#writeWithNewKey(call, deadline) : this.#write(call, key, deadline);
  }

  async #writeWithNewKey<T>(call: Call<T>, deadline: Deadline): Promise<Reply<T>> {
    const key = newKey();
    try {
      return await this.#write(call, key, deadline, true);
    } catch (error) {
      if (!(error instanceof QuorateError) || error.outcome !== 'unknown' || isRepeated(error)) throw error;
      // The last attempt was refused, but an earlier one may still be under way, such as in a node that hangs. Once
      // another transaction has the key, that attempt can no longer take effect.
      const reason = await this.#write(NOTHING, key, deadline).then(() => undefined, (reason) => reason.code);
      if (reason === 'idempotency_key_reused') return this.#write(call, key, deadline);
      throw reason === undefined ? error.with({ outcome: 'not_applied' }) : error;
    }
  }

  async #write<T>(call: Call<T>, key: string, deadline: Deadline, isKeyNew = false): Promise<Reply<T>> {
    try {
      return await this.send(call, { deadline, key, isKeyNew });
    } catch (error) {
      throw error instanceof QuorateError ? error.with({ key }) : error;
    }
  }
}
