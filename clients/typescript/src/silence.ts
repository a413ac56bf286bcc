// Tells a silent node from one that works long on a request, by probes beside that request. A node counts as silent only
// while another one responds: otherwise the fault may be the client's, and there is nowhere to go. A probe has no login.

export const IDENTITY_PATH = '/v1/cluster/identity';
export const PROBE_MS = 2_000;
/** For a request that no other node can take over. A node that has only stalled may still finish it. */
export const FINAL_SILENCE_MS = 30_000;
const CHECK_PAUSE_MS = 100;
// A healthy node responds to a probe within this time.
const PROMPT_MS = 250;
const SILENCE_MS = 1_000;
const SILENCE_MEMORY_MS = 60_000;
// After so long without a response, a learned address may belong to another machine.
const TRUST_MS = 5_000;

/** The cluster's id and branch, from a response to IDENTITY_PATH. */
export function identityIn(text: string): string | undefined {
  try {
    const { cluster_id, branch } = JSON.parse(text);
    return branch === undefined ? undefined : `${cluster_id}/${branch}`;
  } catch {
    return undefined;
  }
}

/** The signs of life at one URL. With an `identity`, only a server that shows it counts. */
export class Pulse {
  readonly url: string;
  readonly identity: string | undefined;
  heardAt = -Infinity;
  silentAt = -Infinity;
  #probe: Promise<void> | undefined;

  constructor(url: string, identity?: string) {
    this.url = url;
    this.identity = identity;
  }

  isSilent(): boolean {
    return this.silentAt > Math.max(this.heardAt, performance.now() - SILENCE_MEMORY_MS);
  }

  /** Starts one, unless one is under way. It never rejects. */
  probe(): Promise<void> {
    const end = () => {
      this.#probe = undefined;
    };
    this.#probe ??= this.#ask().then(end, end);
    return this.#probe;
  }

  async #ask(): Promise<void> {
    const response = await fetch(this.url + IDENTITY_PATH, { redirect: 'manual', signal: AbortSignal.timeout(PROBE_MS) });
    const shown = identityIn(await response.text());
    if (this.identity === undefined || shown === this.identity) this.heardAt = performance.now();
  }
}

/** Watches one request. */
export class Watch {
  readonly own: Pulse;
  limitMs = SILENCE_MS;
  /** Until then, the request has not left this client. */
  isConfirmed = false;
  readonly #others: () => Pulse[];
  #doubtedAt = -Infinity;

  constructor(own: Pulse, others: () => Pulse[]) {
    this.own = own;
    this.#others = others;
  }

  /** Aborts a wait that begins now once the node is silent. Returns the function that ends the watch. */
  during(abort: AbortController): () => void {
    if (this.#others().length === 0) return () => {};
    const since = performance.now();
    const timer = setInterval(() => {
      if (!this.#isSilent(since)) return;
      this.own.silentAt = performance.now();
      abort.abort(new Error('it does not respond'));
    }, CHECK_PAUSE_MS);
    return () => clearInterval(timer);
  }

  /** A learned URL, and the node of a request that is not safe to repeat, must have just responded. */
  async confirm(isSafe: boolean, signal: AbortSignal): Promise<void> {
    const isLearned = this.own.identity !== undefined;
    const since = performance.now() - (isSafe ? TRUST_MS : PROMPT_MS);
    if (this.own.heardAt < since && (isLearned || (!isSafe && this.#others().length > 0))) {
      await Promise.race([this.own.probe(), new Promise((resolve) => signal.addEventListener('abort', resolve))]);
      if (signal.aborted) throw signal.reason;
      if (isLearned && this.own.heardAt < since) throw new Error('it has not shown that it belongs to the cluster');
    }
    this.isConfirmed = true;
    if (!isSafe) this.limitMs = FINAL_SILENCE_MS;
  }

  #isSilent(waitingSince: number): boolean {
    // Another request may have found it out.
    const isLeft = this.own.isSilent() && this.#others().some(({ heardAt }) => heardAt > this.own.silentAt);
    if (isLeft && this.limitMs === SILENCE_MS) return true;
    const now = performance.now();
    const aliveAt = Math.max(waitingSince, this.own.heardAt);
    if (aliveAt >= this.#doubtedAt) {
      // Once the work is known to be long, a probe each second is enough.
      if (now < aliveAt + (this.#doubtedAt === -Infinity ? PROMPT_MS : SILENCE_MS)) return false;
      this.#doubtedAt = now;
    }
    void this.own.probe();
    // With this head start, a node that is only far away responds before the others do.
    if (now < this.#doubtedAt + PROMPT_MS) return false;
    const others = this.#others();
    if (others.some(({ heardAt }) => heardAt >= this.#doubtedAt)) return now >= this.#doubtedAt - PROMPT_MS + this.limitMs;
    for (const other of others) void other.probe();
    return false;
  }
}
