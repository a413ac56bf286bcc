import { QuorateError, UNTRUSTED } from './errors.js';
import type { Members } from './members.js';
import type { Pulse } from './silence.js';

export const PAUSE_STEP_MS = 100;
export const LONGEST_PAUSE_MS = 1000;
const OVERLOADED = 429;
// An attempt that the deadline cuts short would leave the outcome unknown.
const LAST_ATTEMPT_MS = 500;

/** The end of a call. It also draws nearer while the machine sleeps, because idempotency keys expire meanwhile. */
export class Deadline {
  readonly #end: number;
  readonly #endByClock: number;

  constructor(timeoutMs: number) {
    this.#end = performance.now() + timeoutMs;
    this.#endByClock = Date.now() + timeoutMs;
  }

  remainingMs(): number {
    return Math.min(this.#end - performance.now(), this.#endByClock - Date.now());
  }
}

/**
 * Decides when a request is repeated, where, and how soon.
 *
 * It is repeated if no complete response came in time, if the error is retryable, or if the server failed and does not
 * know the outcome. Any other response is final. The next node is tried at once, because a single one may be down. There
 * is a pause after each round through all nodes, and whenever a node is overloaded. Untrusted certificates end the first
 * round.
 *
 * All attempts of a write have the same Idempotency-Key, so that it takes effect once.
 */
export class Retries {
  readonly members: Members;
  readonly #attemptTimeoutMs: number;
  /** The node that last worked. */
  #preferred: Pulse;

  constructor(members: Members, attemptTimeoutMs: number) {
    this.members = members;
    this.#attemptTimeoutMs = attemptTimeoutMs;
    this.#preferred = members.nodes[Math.floor(Math.random() * members.nodes.length)]!;
  }

  /** The result of the first attempt that succeeds. The outcome of an error is that of all attempts together. */
  async run<T>(deadline: Deadline, attempt: (node: Pulse, timeoutMs: number) => Promise<T>): Promise<T> {
    const nodes = this.nodesInTurn();
    let mayBeApplied = false;
    // It says more than a node that cannot be reached.
    let refusal: QuorateError | undefined;
    for (let count = 1; ; count++) {
      const node = nodes.next().value;
      try {
        const result = await attempt(node, Math.min(this.#attemptTimeoutMs, deadline.remainingMs()));
        this.#preferred = node;
        await this.members.learnWhenDue(node);
        return result;
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        mayBeApplied ||= error.outcome === 'unknown';
        if (error.status !== undefined) refusal = error;
        const pauseMs = this.pauseMs(error, count);
        if (refusal && !mayBeApplied && pauseMs + LAST_ATTEMPT_MS >= deadline.remainingMs()) throw refusal;
        const isHopeless = error.code === UNTRUSTED && count >= this.members.nodes.length;
        if (isHopeless || !isRepeated(error) || pauseMs >= deadline.remainingMs()) {
          throw mayBeApplied && error.outcome === 'not_applied' ? error.with({ outcome: 'unknown' }) : error;
        }
        if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    }
  }

  /** Begins with the same node, and moves to others by itself. */
  copy(): Retries {
    const other = new Retries(this.members, this.#attemptTimeoutMs);
    other.#preferred = this.#preferred;
    return other;
  }

  /** Endless rounds, which begin with the node that last worked. Silent nodes are left out until they respond. */
  *nodesInTurn(): Generator<Pulse, never> {
    for (;;) {
      const { nodes } = this.members;
      const first = Math.max(0, nodes.indexOf(this.#preferred));
      const responding = [...nodes.slice(first), ...nodes.slice(0, first)].filter((node) => !node.isSilent());
      yield* responding.length > 0 ? responding : nodes;
      for (const node of nodes) if (node.isSilent()) void node.probe();
    }
  }

  /** How long to wait after so many attempts, of which the last one ended with `error`. */
  pauseMs(error: QuorateError, attempts: number): number {
    if (attempts % this.members.nodes.length !== 0 && error.status !== OVERLOADED) return 0;
    const rounds = Math.floor(attempts / this.members.nodes.length);
    const leastMs = (error.retry_after_s ?? 0) * 1000;
    // Random, so that clients which failed together do not return together.
    return leastMs + Math.random() * Math.max(leastMs, Math.min(rounds * PAUSE_STEP_MS, LONGEST_PAUSE_MS));
  }
}

export function isRepeated(error: QuorateError): boolean {
  return error.retryable || ((error.status ?? 0) >= 500 && error.outcome === 'unknown');
}
