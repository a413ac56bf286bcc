import { QuorateError, UNTRUSTED } from './errors.js';

export const PAUSE_STEP_MS = 100;
export const LONGEST_PAUSE_MS = 1000;
const OVERLOADED = 429;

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
  readonly #urls: readonly string[];
  readonly #attemptTimeoutMs: number;
  /** The position of the URL that last worked. */
  #preferred: number;

  constructor(urls: readonly string[], attemptTimeoutMs: number) {
    this.#urls = urls;
    this.#attemptTimeoutMs = attemptTimeoutMs;
    this.#preferred = Math.floor(Math.random() * urls.length);
  }

  /** The result of the first attempt that succeeds. The outcome of an error is that of all attempts together. */
  async run<T>(deadline: Deadline, attempt: (url: string, timeoutMs: number) => Promise<T>): Promise<T> {
    const first = this.#preferred;
    let mayBeApplied = false;
    for (let count = 1; ; count++) {
      const position = (first + count - 1) % this.#urls.length;
      try {
        const result = await attempt(this.#urls[position]!, Math.min(this.#attemptTimeoutMs, deadline.remainingMs()));
        this.#preferred = position;
        return result;
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        mayBeApplied ||= error.outcome === 'unknown';
        const pauseMs = this.pauseMs(error, count);
        const isHopeless = error.code === UNTRUSTED && count >= this.#urls.length;
        if (isHopeless || !isRepeated(error) || pauseMs >= deadline.remainingMs()) {
          throw mayBeApplied && error.outcome === 'not_applied' ? error.with({ outcome: 'unknown' }) : error;
        }
        if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    }
  }

  /** Begins with the same node, and moves to others by itself. */
  copy(): Retries {
    const other = new Retries(this.#urls, this.#attemptTimeoutMs);
    other.#preferred = this.#preferred;
    return other;
  }

  /** All URLs, beginning with the one that last worked. */
  urlsInOrder(): string[] {
    return [...this.#urls.slice(this.#preferred), ...this.#urls.slice(0, this.#preferred)];
  }

  /** How long to wait after so many attempts, of which the last one ended with `error`. */
  pauseMs(error: QuorateError, attempts: number): number {
    if (attempts % this.#urls.length !== 0 && error.status !== OVERLOADED) return 0;
    const rounds = Math.floor(attempts / this.#urls.length);
    const leastMs = (error.retry_after_s ?? 0) * 1000;
    // Random, so that clients which failed together do not return together.
    return leastMs + Math.random() * Math.max(leastMs, Math.min(rounds * PAUSE_STEP_MS, LONGEST_PAUSE_MS));
  }
}

export function isRepeated(error: QuorateError): boolean {
  return error.retryable || ((error.status ?? 0) >= 500 && error.outcome === 'unknown');
}
