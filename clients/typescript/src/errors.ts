import type { UndoConflict } from './history.js';

export const UNTRUSTED = 'untrusted_certificate';
const EARLIER_ATTEMPT = ' If there was an earlier attempt, it may have been applied.';

/** Why a call has failed. */
export interface Problem {
  /** For programs: 'version_conflict', for example, or 'connection_failed' without a response. */
  code: string;
  /** Tells errors of one code apart: 'unknown_database', for example. */
  reason?: string;
  /** For people. */
  detail: string;
  /** Of a write: 'unknown' if it may have been applied, or still may be. */
  outcome: 'not_applied' | 'applied' | 'unknown';
  /** Whether the same call may succeed later. It has been repeated until its deadline. */
  retryable: boolean;
  /** The HTTP status, if there was a response. */
  status?: number;
  /** How long the server asks to wait. */
  retry_after_s?: number;
  /** The position of the statement that failed, from 0. */
  statement?: number;
  /** The position of its parameters in `params_batch`. */
  params_index?: number;
  /** Of 'constraint_failed': the kind of constraint, such as 'unique', if the database tells it. */
  constraint?: string;
  /** The table that the constraint belongs to, if the database tells it. */
  table?: string;
  /** The columns that the constraint is about, if the database tells them. */
  columns?: string[];
  /** Of 'history_gone': the oldest position that can be used. */
  oldest_index?: number;
  /** Of 'undo_conflict': the first rows that have changed since, and how many there are in all. */
  conflicts?: UndoConflict[];
  conflicts_total?: number;
  /** The request's name in the server's log. */
  request_id?: string;
  /** Of a write: its Idempotency-Key. */
  key?: string;
  /** In an interactive transaction: where it continues, which the client does for you. */
  state?: string;
}

export interface QuorateError extends Readonly<Problem> {}

/** A call has failed. */
export class QuorateError extends Error {
  override readonly name = 'QuorateError';
  readonly #problem: Problem;

  constructor(problem: Problem, cause?: unknown) {
    const { code, detail, outcome, key } = problem;
    const advice = key !== undefined && outcome === 'unknown'
      ? ` The write may have been applied. To find out, repeat it with the key '${key}'.` : '';
    super(`${code}: ${detail}${advice}`, cause === undefined ? undefined : { cause });
    Object.assign(this, problem);
    this.#problem = problem;
  }

  /** The same error, with more known about it. */
  with(more: Partial<Problem>): QuorateError {
    return new QuorateError({ ...this.#problem, ...more }, this.cause);
  }
}

/** For a key that only this client has, and whose attempts it keeps track of. */
export function withoutOtherAttempts(error: unknown): unknown {
  if (!(error instanceof QuorateError) || error.reason !== 'attempt_refused') return error;
  return error.with({ outcome: 'not_applied', reason: undefined, detail: error.detail.replace(EARLIER_ATTEMPT, '') });
}
