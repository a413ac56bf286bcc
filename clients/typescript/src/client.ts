import { checkedName, type CreateOptions, type Database, databasePath, dataPrefix, type ForkOptions } from './databases.js';
import { QuorateError } from './errors.js';
import {
  type ChangeEvent, type ChangeRow, changesPath, type RawResult, type SubscribeOptions, toEvent, toUndo, type Undo,
  type UndoOptions,
} from './history.js';
import { post, postForLines, type Request } from './http.js';
import { Deadline, isRepeated, Retries } from './retries.js';
import { checkColumns, type Rows, toRow, toRows } from './rows.js';
import { type Feed, type FollowOptions, Subscription } from './subscription.js';
import { fromJson, fromJsonWithRows, fromObject, type Params, type Row, toBase64, toJson } from './values.js';

// Servers keep idempotency keys for a day unless told otherwise. After that, a repeated write would be a new one.
const MAX_TIMEOUT_MS = 3_600_000;
// The server gets a little less time than the client waits, because it can say what was wrong.
const SERVER_SHARE = 0.9;
const MAX_SERVER_MS = 120_000;
// Changes nothing, and takes an idempotency key.
const NOTHING = { path: '/v1/transactions', body: { statements: [{ sql: 'SELECT 1' }] } };
const EVENTS = { Accept: 'text/event-stream' };
const PUT = { method: 'PUT', status: 201 };
const DELETE = { method: 'DELETE', status: 204 };
const PAGE_DATABASES = 1000;

interface Call {
  path: string;
  body: object;
  parse?: typeof fromJson;
}

export interface Options {
  /** The one to read and write, instead of 'main'. It adds /db/NAME to the URLs. */
  database?: string;
  /** To log in, or else `user` and `password`. */
  token?: string;
  user?: string;
  password?: string;
  /** For a call with all its attempts: 30 s unless given; at most an hour, and less than --key-retention-ms. */
  timeoutMs?: number;
  /** For one attempt, and for the next rows of a stream: 10 s unless given. */
  attemptTimeoutMs?: number;
  /**
   * What reads must see: 'linearizable' unless given. Every node can serve 'local' by itself. With all of them, you see
   * your own writes, and never go back in time.
   */
  consistency?: 'linearizable' | 'leader' | 'local';
}

/** A statement of a transaction. The server's /openapi.yaml explains its members. */
export interface Statement {
  sql: string;
  params?: Params;
  params_batch?: readonly Params[];
  expect_rows?: number;
  allow_no_rows?: boolean;
}

export interface TransactionOptions {
  /** Makes all calls with this key take effect once together, for as long as the server keeps it. */
  key?: string;
  mode?: 'quorum' | 'dual_write';
  foreign_keys?: 'enforce' | 'check_at_end';
}

/** What one statement did. `rows` are those of SELECT and RETURNING. */
export interface Result<T = Row> {
  rows_affected: number;
  last_insert_id: number | bigint;
  rows: Rows<T>;
  /** The transaction's index in the replicated log. */
  log_index: number;
  /** The transaction's id, which `undo` takes. */
  transaction_id: string;
}

/** Reads and writes on whichever node can serve it. One is enough for a program. */
export class Client {
  readonly #options: Options;
  #retries: Retries;
  #prefix: string;
  readonly #headers: Record<string, string> = { 'Content-Type': 'application/json' };
  readonly #timeoutMs: number;
  readonly #attemptTimeoutMs: number;
  readonly #consistency: string;
  #index = 0;

  /** @param urls those of all nodes */
  constructor(urls: string | readonly string[], options: Options = {}) {
    const { token, user, password = '', timeoutMs = 30_000, attemptTimeoutMs = 10_000 } = options;
    if (!(timeoutMs > 0 && timeoutMs <= MAX_TIMEOUT_MS)) {
      throw new RangeError(`timeoutMs must be above 0 and at most ${MAX_TIMEOUT_MS}`);
    }
    const origins = [urls].flat().map((url) => new URL(url).href.replace(/\/$/, ''));
    if (origins.length === 0) throw new RangeError('urls must name at least one node');
    this.#options = { ...options, database: undefined };
    this.#prefix = options.database === undefined ? '' : dataPrefix(options.database);
    this.#retries = new Retries(origins, attemptTimeoutMs);
    this.#timeoutMs = timeoutMs;
    this.#attemptTimeoutMs = attemptTimeoutMs;
    this.#consistency = options.consistency ?? 'linearizable';
    if (token !== undefined) this.#headers.Authorization = `Bearer ${token}`;
    else if (user !== undefined) {
      this.#headers.Authorization = `Basic ${toBase64(new TextEncoder().encode(`${user}:${password}`))}`;
    }
  }

  /** The rows of a SELECT, at most 100,000. `stream` has no limit. */
  async query<T = Row>(sql: string, params?: Params): Promise<Rows<T>> {
    const request = { path: '/v1/query', body: this.#reading(sql, params) };
    return wholeRows(await this.#call(request, new Deadline(this.#timeoutMs)), 'Use stream().');
  }

  /** The rows of a SELECT of any size, as they arrive. Throws a QuorateError if the result is cut off. */
  async *stream<T = Row>(sql: string, params?: Params): AsyncGenerator<T, void> {
    const request = this.#reading(sql, params);
    const { head, lines } = await this.#retries.run(new Deadline(this.#timeoutMs), async (url, timeoutMs) => {
      const accept = { Accept: 'application/x-ndjson' };
      const lines = postForLines(this.#request(url, '/v1/query', request, timeoutMs, accept), this.#attemptTimeoutMs);
      return { head: (await lines.next()).value, lines };
    });
    this.#remember(head.index);
    try {
      checkColumns(head.columns);
      let count = 0;
      for await (const line of lines) {
        if (Array.isArray(line)) {
          count++;
          yield toRow<T>(head.columns, line);
        } else if (line.error) {
          throw new QuorateError(line.error);
        } else if (line.rows === count) {
          return;
        }
      }
    } finally {
      await lines.return(undefined as never);
    }
  }

  /** Runs one statement as a transaction. */
  async execute<T = Row>(
    sql: string, params?: Params, options: Omit<Statement, 'sql' | 'params'> & { key?: string } = {},
  ): Promise<Result<T>> {
    const { key, ...more } = options;
    const [result] = await this.transaction([{ sql, params, ...more }], { key });
    return result as Result<T>;
  }

  /**
   * Applies all statements, or none. Returns a result for each.
   *
   * However often it has to be sent, a transaction takes effect once.
   */
  async transaction(statements: readonly Statement[], options: TransactionOptions = {}): Promise<Result[]> {
    const { key, ...more } = options;
    const request = { path: '/v1/transactions', body: { statements, ...more } };
    const { results, index, transaction_id } = await this.#writeOnce(request, key);
    return results.map((result: any) => ({
      rows_affected: result.rows_affected,
      last_insert_id: result.last_insert_id,
      rows: toRows(result, index),
      log_index: index,
      transaction_id,
    }));
  }

  /**
   * The changes of tables that have a history: every transaction once, whole and in order, whichever nodes fail. Without
   * `after` and `rows`, it begins when you ask for the first event.
   */
  subscribe<T = ChangeRow>(options: SubscribeOptions = {}): Subscription<ChangeEvent<T>> {
    let after = options.after;
    return this.#follow(options, {
      request: (url, timeoutMs) =>
        ({ url: url + this.#prefix + changesPath(options, after), headers: { ...this.#headers, ...EVENTS }, timeoutMs }),
      take: (event) => {
        after = event.position ?? after;
        this.#remember(event.index ?? 0);
        return toEvent<T>(event);
      },
    });
  }

  /** The rows of a SELECT, and again whenever they have changed. Results in between may be left out. */
  live<T = Row>(sql: string, params?: Params, options: FollowOptions = {}): Subscription<Rows<T>> {
    let last: string | undefined;
    return this.#follow(options, {
      request: (url, timeoutMs) => this.#request(url, '/v1/live', this.#reading(sql, params), timeoutMs, EVENTS),
      take: (event) => {
        if (event.type !== 'result') return undefined;
        const { index, columns, rows } = event as RawResult;
        this.#remember(index);
        // Each new connection begins with the result, changed or not.
        const text = JSON.stringify([columns, rows]);
        if (text === last) return undefined;
        last = text;
        return wholeRows<T>({ ...event, rows: rows.map((row) => row.map(fromObject)) }, 'Add a LIMIT.');
      },
    });
  }

  /**
   * Puts the rows that a transaction changed back as they were, in a new transaction, which takes effect once. Throws
   * 'undo_conflict' if some of them have changed again.
   */
  async undo(transactionId: string, options: UndoOptions = {}): Promise<Undo> {
    const { key, ...more } = options;
    const request = { path: '/v1/undo', body: { transaction_id: transactionId, ...more }, parse: fromJsonWithRows };
    if (more.dry_run) return toUndo(await this.#call(request, new Deadline(this.#timeoutMs)));
    return toUndo(await this.#writeOnce(request, key));
  }

  /** A client of another database, with the nodes and options of this one. It sends no request. */
  forDatabase(name: string): Client {
    const other = new Client(this.#retries.urlsInOrder(), this.#options);
    other.#prefix = dataPrefix(name);
    other.#retries = this.#retries;
    other.#index = this.#index;
    return other;
  }

  /** All databases that you may see, by name. */
  async listDatabases(): Promise<Database[]> {
    const path = `/v1/databases?limit=${PAGE_DATABASES}`;
    const all: Database[] = [];
    for (let page = await this.#manage(path); ; page = await this.#manage(`${path}&after=${page.next}`)) {
      all.push(...page.databases);
      if (page.next === null) return all;
    }
  }

  /** Throws an error with the reason 'unknown_database' if there is none that you may see. */
  async getDatabase(name: string): Promise<Database> {
    return this.#manage(databasePath(name));
  }

  /**
   * Creates an empty database. Throws an error with the reason 'database_exists' if the name is taken. If its outcome is
   * 'unknown', an earlier attempt of this call may have created it.
   */
  async createDatabase(name: string, options: CreateOptions = {}): Promise<Database> {
    return this.#manage(databasePath(name), { change: PUT, body: JSON.stringify(options) });
  }

  /** Creates a database as a copy of `source`, and otherwise works like `createDatabase`. */
  async forkDatabase(name: string, source: string, options: ForkOptions = {}): Promise<Database> {
    const { copyTimeoutMs = MAX_TIMEOUT_MS, ...more } = options;
    // JSON would make null of an invalid Date.
    if (more.at !== undefined && Number.isNaN(more.at.valueOf())) throw new RangeError('at is not a valid time');
    const body = JSON.stringify({ from: checkedName(source), ...more });
    return this.#manage(databasePath(name), { change: PUT, body, timeoutMs: copyTimeoutMs });
  }

  /** Deletes it on all nodes. Throws an error with the reason 'unknown_database' if there is none. */
  async deleteDatabase(name: string): Promise<void> {
    try {
      await this.#manage(databasePath(name), { change: DELETE }, () => undefined);
    } catch (error) {
      // Then an earlier attempt has probably deleted it, and it is gone in any case.
      const isGone = error instanceof QuorateError && error.reason === 'unknown_database' && error.outcome === 'unknown';
      if (!isGone) throw error;
    }
  }

  #manage(path: string, request: Partial<Request> = {}, parse: typeof fromJson = JSON.parse): Promise<any> {
    return this.#retries.run(new Deadline(this.#timeoutMs), (url, timeoutMs) =>
      post({ url: url + path, headers: this.#headers, timeoutMs, ...request }, parse));
  }

  #follow<T>({ silenceMs }: FollowOptions, feed: Feed<T>): Subscription<T> {
    return new Subscription(feed, this.#retries, this.#timeoutMs, this.#attemptTimeoutMs, silenceMs);
  }

  #writeOnce(request: Call, key: string | undefined): Promise<any> {
    const deadline = new Deadline(this.#timeoutMs);
    return key === undefined ? this.#writeWithNewKey(request, deadline) : this.#write(request, key, deadline);
  }

  async #writeWithNewKey(request: Call, deadline: Deadline): Promise<any> {
    const key = newKey();
    try {
      return await this.#write(request, key, deadline);
    } catch (error) {
      if (!(error instanceof QuorateError) || error.outcome !== 'unknown' || isRepeated(error)) throw error;
      // The last attempt was refused, but an earlier one may still be under way, such as in a node that hangs. Once
      // another transaction has the key, that attempt can no longer take effect.
      const reason = await this.#write(NOTHING, key, deadline).then(() => undefined, (reason) => reason.code);
      if (reason === 'idempotency_key_reused') return this.#write(request, key, deadline);
      throw reason === undefined ? error.with({ outcome: 'not_applied' }) : error;
    }
  }

  async #write(request: Call, key: string, deadline: Deadline): Promise<any> {
    try {
      return await this.#call(request, deadline, { 'Idempotency-Key': key });
    } catch (error) {
      throw error instanceof QuorateError ? error.with({ key }) : error;
    }
  }

  #reading(sql: string, params?: Params): object {
    const ownWrites = this.#consistency === 'linearizable' ? {} : { min_index: this.#index };
    return { sql, params, consistency: this.#consistency, ...ownWrites };
  }

  async #call({ path, body, parse }: Call, deadline: Deadline, headers: Record<string, string> = {}): Promise<any> {
    const answer = await this.#retries.run(deadline, (url, timeoutMs) =>
      post(this.#request(url, path, body, timeoutMs, headers), parse));
    this.#remember(answer.index);
    return answer;
  }

  #request(url: string, path: string, request: object, timeoutMs: number, headers: Record<string, string>): Request {
    const timeout_ms = Math.min(Math.ceil(timeoutMs * SERVER_SHARE), MAX_SERVER_MS);
    const body = toJson({ ...request, timeout_ms });
    return { url: url + this.#prefix + path, headers: { ...this.#headers, ...headers }, body, timeoutMs };
  }

  #remember(index: number): void {
    this.#index = Math.max(this.#index, index);
  }
}

function wholeRows<T>(answer: any, advice: string): Rows<T> {
  if (answer.truncated) {
    const detail = `The result has more than 100,000 rows. ${advice}`;
    throw new QuorateError({ code: 'result_too_large', detail, outcome: 'not_applied', retryable: false });
  }
  checkColumns(answer.columns);
  return toRows(answer, answer.index);
}

/** Unique, but no secret. Node.js 18, and pages without HTTPS, have no randomUUID. */
function newKey(): string {
  return globalThis.crypto?.randomUUID?.() ?? [Date.now(), Math.random(), Math.random(), Math.random()].join('-');
}
