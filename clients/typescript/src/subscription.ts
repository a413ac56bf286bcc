import type { Settings } from './calls.js';
import { QuorateError, UNTRUSTED } from './errors.js';
import type { RawEvent } from './history.js';
import { type Request, readEvents } from './http.js';
import { Deadline, isRepeated } from './retries.js';
import type { Pulse } from './silence.js';

const SILENCE_MS = 15_000;
// A stream that ends sooner counts as a failed attempt, so that a node which drops every stream is not flooded.
const STEADY_MS = 5_000;

/** What a subscription follows. */
export interface Feed<T> {
  /** The request that continues after the last event taken. */
  request(node: Pulse, timeoutMs: number): Request;
  /** What the caller gets for an event, if anything. */
  take(event: RawEvent): T | undefined;
}

/**
 * An endless stream from whichever node can serve it, for `for await`. Leaving the loop closes it.
 *
 * Until its first event, it fails as any call does. From then on, it tries the nodes in turn for as long as it takes, and
 * throws only what no retry can change.
 */
export class Subscription<T> implements AsyncIterableIterator<T> {
  readonly #items: AsyncGenerator<T, void>;
  #isClosed = false;
  /** Ends the request or the pause that is under way. */
  #interrupt = () => {};

  /** It is in `running` from the first request for an item until it ends. */
  constructor(feed: Feed<T>, settings: Settings, running: Set<{ close(): void }>, silenceMs = SILENCE_MS) {
    if (!(silenceMs > 0)) throw new RangeError('silenceMs must be above 0');
    this.#items = this.#register(running, this.#follow(feed, settings, silenceMs));
  }

  /** Closes the connection. A loop that waits for the next item ends. */
  close(): void {
    this.#isClosed = true;
    this.#interrupt();
  }

  next(): Promise<IteratorResult<T, void>> {
    return this.#items.next();
  }

  return(): Promise<IteratorResult<T, void>> {
    this.close();
    return this.#items.return();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async *#register(running: Set<{ close(): void }>, items: AsyncGenerator<T, void>): AsyncGenerator<T, void> {
    running.add(this);
    try {
      yield* items;
    } finally {
      running.delete(this);
    }
  }

  async *#follow(
    feed: Feed<T>, { retries, timeoutMs, attemptTimeoutMs }: Settings, silenceMs: number,
  ): AsyncGenerator<T, void> {
    const nodes = retries.nodesInTurn();
    let deadline: Deadline | undefined = new Deadline(timeoutMs);
    let failures = 0;
    while (!this.#isClosed) {
      const node = nodes.next().value;
      const abort = new AbortController();
      this.#interrupt = () => abort.abort();
      const steady = new Deadline(STEADY_MS);
      const firstMs = Math.min(attemptTimeoutMs, deadline?.remainingMs() ?? Infinity);
      const request = feed.request(node, firstMs);
      try {
        for await (const event of readEvents(request, silenceMs, abort)) {
          await retries.members.learnWhenDue(node);
          if (this.#isClosed) return;
          deadline = undefined;
          if (steady.remainingMs() < 0) failures = 0;
          const item = feed.take(event);
          if (item !== undefined) yield item;
        }
      } catch (error) {
        if (this.#isClosed) return;
        if (!(error instanceof QuorateError) || !isRepeated(error)) throw error;
        const pauseMs = retries.pauseMs(error, ++failures);
        const isHopeless = error.code === UNTRUSTED && failures >= retries.members.nodes.length;
        if (deadline && (isHopeless || pauseMs >= deadline.remainingMs())) throw error;
        await this.#pause(pauseMs);
      }
    }
  }

  #pause(pauseMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, pauseMs);
      this.#interrupt = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
