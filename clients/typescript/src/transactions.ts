import { type Call, type Calls, newKey, postOf } from './calls.js';
import { QuorateError } from './errors.js';
import type { Reply } from './http.js';
import { Deadline, isRepeated, LONGEST_PAUSE_MS, PAUSE_STEP_MS, type Retries } from './retries.js';
import type { Rows } from './rows.js';
import * as snapshots from './snapshots.js';
import { type RawStatementResult, type Receipt, type Result, type Statement, toResult } from './statements.js';
import type { Params, Row } from './values.js';

const PATH = '/v1/transactions/interactive';
const ATTEMPTS = 10;
const STAGES = {
  open: { text: 'is open', outcome: 'not_applied' },
  inDoubt: { text: 'has sent its commit', outcome: 'unknown' },
  committed: { text: 'is committed', outcome: 'applied' },
  rolledBack: { text: 'is rolled back', outcome: 'not_applied' },
} as const;

type Stage = keyof typeof STAGES;

export interface BeginOptions {
  /** Reads a snapshot, so that nobody waits, and refuses writes. */
  readOnly?: boolean;
  foreign_keys?: 'enforce' | 'check_at_end';
}

export interface RunOptions extends BeginOptions {
  /** How often the function may be called in all: 10 unless given. */
  attempts?: number;
}

/**
 * An interactive transaction. Its calls run one at a time, in their order.
 *
 * A statement that fails changes nothing, and the transaction can continue. After an error with the reason
 * 'serialization_conflict', it cannot.
 */
export class Transaction {
  /** After the commit, the id that `undo` accepts. Undefined if it is read-only or has no statement. */
  transaction_id?: string;
  /** Likewise, its index in the replicated log. */
  log_index?: number;
  readonly #calls: Calls;
  readonly #options: BeginOptions;
  #queue: Promise<unknown> = Promise.resolve();
  #stage: Stage = 'open';
  #state: string | undefined;
  #conflict: QuorateError | undefined;
  #retries: Retries | undefined;

  constructor(calls: Calls, options: BeginOptions) {
    this.#calls = calls;
    this.#options = options;
  }

  /** See `Client.runTransaction`. */
  static async run<T>(calls: Calls, work: (tx: Transaction) => T | Promise<T>, options: RunOptions): Promise<T> {
    const { attempts = ATTEMPTS } = options;
    if (!(attempts >= 1)) throw new RangeError('attempts must be at least 1');
    for (let count = 1; ; count++) {
      const tx = new Transaction(calls, options);
      try {
        const result = await work(tx);
        await tx.#inOrder(async () => {
          if (tx.#stage !== 'rolledBack' || tx.#conflict) await tx.#commit();
        });
        return result;
      } catch (error) {
        await tx[Symbol.asyncDispose]();
        // The conflict of another transaction says nothing about this one.
        if (!tx.#conflict || error !== tx.#conflict || count >= attempts) throw error;
      }
      const pauseMs = Math.random() * Math.min(count * PAUSE_STEP_MS, LONGEST_PAUSE_MS);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }

  /** The rows of a SELECT, which sees the earlier statements. */
  async query<T = Row>(sql: string, params?: Params): Promise<Rows<T>> {
    return (await this.execute<T>(sql, params)).rows;
  }

  /** Runs one statement. */
  execute<T = Row>(sql: string, params?: Params, options: Omit<Statement, 'sql' | 'params'> = {}): Promise<Result<T>> {
    return this.#inOrder(async () => {
      this.#check('open');
      try {
        if (!this.#options.readOnly) return await this.#run<T>({ sql, params, ...options });
        const names = Object.keys(options);
        if (names.length > 0) throw new TypeError(`A read-only transaction does not accept ${names.join(', ')}.`);
        return await this.#read<T>(sql, params);
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        this.#state = error.state ?? this.#state;
        throw await this.#refusal(error);
      }
    });
  }

  /**
   * Applies all statements, once. An error with the outcome 'not_applied' means that it is rolled back. After the
   * outcome 'unknown', call `commit` again, or `rollback`, within ten minutes of the first statement.
   */
  commit(): Promise<void> {
    return this.#inOrder(() => this.#commit());
  }

  /** Discards all statements. It can fail only after a commit: with the outcome 'applied' if that succeeded. */
  rollback(): Promise<void> {
    return this.#inOrder(async () => {
      if (this.#stage === 'open') await this.#release('rolledBack');
      else if (this.#stage === 'inDoubt') await this.#forestallCommit();
      this.#check('rolledBack');
    });
  }

  /** For `await using`: rolls it back, unless `commit` was called. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.#inOrder(async () => {
      if (this.#stage === 'open') await this.#release('rolledBack');
    });
  }

  /** Is async, so that a failure which nobody awaits is still reported as unhandled. */
  async #inOrder<T>(step: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(step);
    this.#queue = done.catch(() => {});
    return await done;
  }

  #check(...allowed: Stage[]): void {
    if (allowed.includes(this.#stage)) return;
    const { text, outcome } = STAGES[this.#stage];
    throw this.#conflict
      ?? new QuorateError({ code: 'transaction_ended', detail: `The transaction ${text}.`, outcome, retryable: false });
  }

  async #run<T>(statement: Statement): Promise<Result<T>> {
    const place = this.#state === undefined ? { foreign_keys: this.#options.foreign_keys } : { state: this.#state };
    type Step = { state: string; results: [RawStatementResult]; index?: number };
    const { body } = await this.#send(postOf<Step>(PATH, { ...place, statements: [statement] }));
    this.#state = body.state;
    return toResult(body.results[0], 0, '');
  }

  async #read<T>(sql: string, params: Params | undefined): Promise<Result<T>> {
    const reply = await this.#send(snapshots.reading(this.#state, sql, params ?? []));
    this.#state = snapshots.nextBaton(reply);
    return snapshots.resultOf(reply);
  }

  async #send<T>(call: Call<T>, deadline?: Deadline): Promise<Reply<T>> {
    // With a key, the state carries enough statements to continue on another node.
    const reply = await this.#calls.send(call, { deadline, key: newKey(), isKeyNew: true, retries: this.#retries });
    // It stays with this node, whichever other calls move to: PostgreSQL's transactions cannot follow.
    this.#retries ??= this.#calls.settings.retries.copy();
    return reply;
  }

  async #commit(): Promise<void> {
    if (this.#stage === 'committed') return;
    this.#check('open', 'inDoubt');
    if (this.#state === undefined || this.#options.readOnly) return this.#release('committed');
    const wasInDoubt = this.#stage === 'inDoubt';
    this.#stage = 'inDoubt';
    try {
      await this.#sendCommit();
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      await this.#settle(error, wasInDoubt);
    }
  }

  async #sendCommit(): Promise<void> {
    const { body } = await this.#send(postOf<Receipt>(PATH, { state: this.#state, commit: true }));
    this.transaction_id = body.transaction_id;
    this.log_index = body.index;
    this.#stage = 'committed';
  }

  /** After a commit has failed: returns if it is committed after all, and otherwise throws what is known. */
  async #settle(error: QuorateError, wasInDoubt: boolean): Promise<void> {
    if (error.outcome === 'not_applied' && error.code !== 'idempotency_key_reused' && !wasInDoubt) {
      await this.#release('rolledBack');
    } else if (!isRepeated(error)) {
      // This attempt was refused, but an earlier one may have succeeded, or still be under way.
      await this.#forestallCommit().catch(() => {});
    }
    if (this.#stage !== 'committed') throw this.#stage === 'inDoubt' ? inDoubt(error) : await this.#refusal(error);
  }

  /** A rollback takes the commit's idempotency key, so exactly one of the two succeeds. */
  async #forestallCommit(): Promise<void> {
    try {
      await this.#send(postOf(PATH, { state: this.#state, rollback: true }));
      this.#stage = 'rolledBack';
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      if (error.code !== 'idempotency_key_reused') throw inDoubt(error);
      this.#stage = 'committed';
      // Only for its id and index.
      await this.#sendCommit().catch(() => {});
    }
  }

  /** The error for the caller, if nothing is committed. A conflict ends the transaction. */
  async #refusal(error: QuorateError): Promise<QuorateError> {
    const refusal = error.with({ outcome: 'not_applied', state: undefined });
    // With a `statement`, the same code means that an UPDATE or DELETE matched no row.
    if (error.code !== 'version_conflict' || error.statement !== undefined) return refusal;
    if (this.#stage === 'open') await this.#release('rolledBack');
    this.#conflict = refusal.with({ reason: 'serialization_conflict' });
    return this.#conflict;
  }

  /** Ends a transaction that has nothing to commit. If the server does not hear of it, it drops it by itself. */
  async #release(stage: Stage): Promise<void> {
    this.#stage = stage;
    const state = this.#state;
    if (state === undefined) return;
    const { timeoutMs, attemptTimeoutMs } = this.#calls.settings;
    const call: Call<unknown> = this.#options.readOnly ? snapshots.ending(state) : postOf(PATH, { state, rollback: true });
    await this.#send(call, new Deadline(Math.min(timeoutMs, attemptTimeoutMs))).catch(() => {});
  }
}

function inDoubt(error: QuorateError): QuorateError {
  const detail = `${error.detail} The transaction may have been committed. To find out, call its commit() again.`;
  return error.with({ outcome: 'unknown', detail, state: undefined });
}
