import { Calls, postOf } from './calls.js';
import { checkedName, type CreateOptions, type Database, databasePath, dataPrefix, type ForkOptions } from './databases.js';
import { QuorateError } from './errors.js';
import {
  type ChangeEvent, type ChangeRow, changesPath, type FollowOptions, type RawResult, type SubscribeOptions, toEvent,
  toUndo, type Undo, type UndoOptions,
} from './history.js';
import { post, postForLines, type Request } from './http.js';
import { Members } from './members.js';
import { Retries } from './retries.js';
import { type Rows, toRow, toRows, uniqueNames } from './rows.js';
import { type Receipt, type Result, type Statement, toResult } from './statements.js';
import { type Feed, Subscription } from './subscription.js';
import { Table } from './tables.js';
import { type BeginOptions, type RunOptions, Transaction } from './transactions.js';
import { splitUrls, variable } from './urls.js';
import { fromJsonWithRows, fromObject, type Params, type Row, toBase64 } from './values.js';

// Servers keep idempotency keys for a day unless told otherwise. After that, a repeated write would be a new one.
const MAX_TIMEOUT_MS = 3_600_000;
const EVENTS = { Accept: 'text/event-stream' };
const PUT = { method: 'PUT', status: 201 };
const DELETE = { method: 'DELETE', status: 204 };
const PAGE_DATABASES = 1000;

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
  /** Also uses the nodes that the cluster names. Then only `database` chooses the database, not a URL. */
  learnMembers?: boolean;
}

export interface TransactionOptions {
  /** Makes all calls with this key take effect once together, for as long as the server keeps it. */
  key?: string;
  mode?: 'quorum' | 'dual_write';
  foreign_keys?: 'enforce' | 'check_at_end';
}

/** Reads and writes on whichever node can serve it. One is enough for a program. */
export class Client {
  #calls: Calls;
  readonly #subscriptions = new Set<{ close(): void }>();

  /**
   * @param urls those of all nodes, as an array or with commas between them. Without them, the client reads QUORATE_URL,
   * and then QUORATE_TOKEN and QUORATE_DATABASE for omitted options.
   */
  constructor(urls?: string | readonly string[], options: Options = {}) {
    const inherited = (name: string) => (urls === undefined ? variable(name) : undefined);
    const { user, password = '', timeoutMs = 30_000, attemptTimeoutMs = 10_000 } = options;
    const { token = user === undefined ? inherited('QUORATE_TOKEN') : undefined } = options;
    const { database = inherited('QUORATE_DATABASE') ?? (options.learnMembers ? 'main' : undefined) } = options;
    if (!(timeoutMs > 0 && timeoutMs <= MAX_TIMEOUT_MS)) {
      throw new RangeError(`timeoutMs must be above 0 and at most ${MAX_TIMEOUT_MS}`);
    }
    const headers: Record<string, string> = { 'Content-Type': 'application/json' };
    if (token !== undefined) headers.Authorization = `Bearer ${token}`;
    else if (user !== undefined) {
      headers.Authorization = `Basic ${toBase64(new TextEncoder().encode(`${user}:${password}`))}`;
    }
    const given = splitUrls(urls ?? inherited('QUORATE_URL') ?? []);
    const retries = new Retries(new Members(given, options.learnMembers ? headers : undefined), attemptTimeoutMs);
    const prefix = database === undefined ? '' : dataPrefix(database);
    const consistency = options.consistency ?? 'linearizable';
    this.#calls = new Calls({ retries, headers, prefix, timeoutMs, attemptTimeoutMs, consistency });
  }

  /** The rows of a SELECT, at most 100,000. `stream` has no limit. */
  async query<T = Row>(sql: string, params?: Params): Promise<Rows<T>> {
    const { body } = await this.#calls.send(postOf<any>('/v1/query', this.#reading(sql, params)));
    return toRows(body, body.index);
  }

  /** The rows of a SELECT of any size, as they arrive. Throws a QuorateError if the result is cut off. */
  async *stream<T = Row>(sql: string, params?: Params): AsyncGenerator<T, void> {
    const call = postOf('/v1/query', this.#reading(sql, params));
    const { retries, attemptTimeoutMs } = this.#calls.settings;
    const { head, lines } = await retries.run(this.#calls.deadline(), async (node, timeoutMs) => {
      const accept = { Accept: 'application/x-ndjson' };
      const lines = postForLines(this.#calls.request(call, node, timeoutMs, accept), attemptTimeoutMs);
      return { head: (await lines.next()).value, lines };
    });
    this.#calls.remember(head.index);
    try {
      const columns = uniqueNames(head.columns);
      let count = 0;
      for await (const line of lines) {
        if (Array.isArray(line)) {
          count++;
          yield toRow<T>(columns, line);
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
    const { body } = await this.#calls.writeOnce(postOf<Receipt>('/v1/transactions', { statements, ...more }), key);
    return body.results.map((result) => toResult(result, body.index, body.transaction_id));
  }

  /** An interactive transaction, for `await using`. From its first statement to its end, other writes wait. */
  begin(options: BeginOptions = {}): Transaction {
    return new Transaction(this.#calls, options);
  }

  /**
   * Calls `work` in an interactive transaction, commits, and returns its result. If `work` throws, it rolls back.
   *
   * After a serialization conflict, and no other error, it calls `work` again in a new transaction. So `work` must have
   * no other effects that cannot be repeated.
   */
  runTransaction<T>(work: (tx: Transaction) => T | Promise<T>, options: RunOptions = {}): Promise<T> {
    return Transaction.run(this.#calls, work, options);
  }

  /** The rows of a table, without SQL. It sends no request. */
  table<T = ChangeRow>(name: string): Table<T> {
    return new Table(this.#calls, name);
  }

  /**
   * The changes of tables that have a history: every transaction once, whole and in order, whichever nodes fail. Without
   * `after` and `rows`, it begins when you ask for the first event.
   */
  subscribe<T = ChangeRow>(options: SubscribeOptions = {}): Subscription<ChangeEvent<T>> {
    let after = options.after;
    const { prefix, headers, retries } = this.#calls.settings;
    return this.#follow(options, {
      request: (node, timeoutMs) => ({
        url: node.url + prefix + changesPath(options, after),
        headers: { ...headers, ...EVENTS },
        timeoutMs,
        watch: retries.members.watch(node),
      }),
      take: (event) => {
        after = event.position ?? after;
        this.#calls.remember(event.index ?? 0);
        return toEvent<T>(event);
      },
    });
  }

  /** The rows of a SELECT, and again whenever they have changed. Results in between may be left out. */
  live<T = Row>(sql: string, params?: Params, options: FollowOptions = {}): Subscription<Rows<T>> {
    let last: string | undefined;
    return this.#follow(options, {
      request: (node, timeoutMs) =>
        this.#calls.request(postOf('/v1/live', this.#reading(sql, params)), node, timeoutMs, EVENTS),
      take: (event) => {
        if (event.type !== 'result') return undefined;
        const { index, columns, rows } = event as RawResult;
        this.#calls.remember(index);
        // Each new connection begins with the result, changed or not.
        const text = JSON.stringify([columns, rows]);
        if (text === last) return undefined;
        last = text;
        return toRows<T>({ ...event, rows: rows.map((row) => row.map(fromObject)) }, index);
      },
    });
  }

  /**
   * Puts the rows that a transaction changed back as they were, in a new transaction, which takes effect once. Throws
   * 'undo_conflict' if some of them have changed again.
   */
  async undo(transactionId: string, options: UndoOptions = {}): Promise<Undo> {
    const { key, ...more } = options;
    const call = postOf<Undo>('/v1/undo', { transaction_id: transactionId, ...more }, fromJsonWithRows);
    return toUndo((await (more.dry_run ? this.#calls.send(call) : this.#calls.writeOnce(call, key))).body);
  }

  /** A client of another database, with the nodes and options of this one. It sends no request. */
  forDatabase(name: string): Client {
    const other = new Client(this.#calls.settings.retries.members.nodes.map(({ url }) => url));
    other.#calls = this.#calls.withPrefix(dataPrefix(name));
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

  /** Ends its running subscriptions, which would keep the program alive. The runtime closes idle connections. */
  close(): void {
    for (const subscription of this.#subscriptions) subscription.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #manage(path: string, request: Partial<Request> = {}, parse: (text: string) => any = JSON.parse): Promise<any> {
    const { retries, headers } = this.#calls.settings;
    const { body } = await retries.run(this.#calls.deadline(), (node, timeoutMs) =>
      post({ url: node.url + path, headers, timeoutMs, watch: retries.members.watch(node), ...request }, parse));
    return body;
  }

  #follow<T>({ silenceMs }: FollowOptions, feed: Feed<T>): Subscription<T> {
    return new Subscription(feed, this.#calls.settings, this.#subscriptions, silenceMs);
  }

  #reading(sql: string, params?: Params): object {
    return { sql, params, ...this.#calls.readOptions() };
  }
}
