import { post } from './http.js';
import { IDENTITY_PATH, identityIn, PROBE_MS, Pulse, Watch } from './silence.js';

const LEARNING_PAUSE_MS = 10_000;
// While only one node is known, as when the others are about to join.
const LONE_LEARNING_PAUSE_MS = 1_000;
const MAX_LEARNED = 64;

interface Status {
  leader: string | null;
  source: string;
  nodes: { url?: string }[];
}

/** The nodes that a client may use: those that it was given, and those that it has learned. */
export class Members {
  nodes: readonly Pulse[];
  readonly #given: readonly Pulse[];
  readonly #headers: Record<string, string> | undefined;
  #askedAt = -Infinity;

  /** It learns only with `learningHeaders`, which have the login. */
  constructor(urls: readonly string[], learningHeaders?: Record<string, string>) {
    this.#given = urls.map((url) => new Pulse(url));
    this.nodes = this.#given;
    this.#headers = learningHeaders;
  }

  /** For one request to this node. */
  watch(node: Pulse): Watch {
    return new Watch(node, () => this.nodes.filter((each) => each !== node));
  }

  /** Asks a node that has just responded. It never rejects. */
  async learnWhenDue(source: Pulse): Promise<void> {
    const pauseMs = this.nodes.length > 1 ? LEARNING_PAUSE_MS : LONE_LEARNING_PAUSE_MS;
    if (this.#headers === undefined || performance.now() < this.#askedAt + pauseMs) return;
    this.#askedAt = performance.now();
    const at = (path: string) => ({ url: source.url + path, timeoutMs: PROBE_MS, watch: this.watch(source) });
    try {
      const { body: identity } = await post({ ...at(IDENTITY_PATH), headers: {} }, identityIn);
      if (identity === undefined || identity !== (source.identity ?? identity)) return;
      this.#take(identity, (await post<Status>({ ...at('/v1/cluster'), headers: this.#headers }, JSON.parse)).body);
    } catch {
      // The members stay as they are.
    }
  }

  #take(identity: string, { leader, source, nodes }: Status): void {
    const known = new Map(this.nodes.filter((node) => node.identity === identity).map((node) => [node.url, node]));
    const urls = nodes.flatMap(({ url }) => url ?? []);
    // Only a leader's complete list shows that a URL is no member's any more.
    if (source !== leader || urls.length < nodes.length) urls.push(...known.keys());
    const given = this.#given.map(({ url }) => url);
    // A login that TLS has protected stays protected.
    const protocols = given.some((url) => url.startsWith('https:')) ? ['https:'] : ['https:', 'http:'];
    const origins = urls.map((url) => new URL(url)).filter((url) => protocols.includes(url.protocol)).map((url) => url.origin);
    const learned = [...new Set(origins)].filter((url) => !given.includes(url)).slice(0, MAX_LEARNED);
    this.nodes = [...this.#given, ...learned.map((url) => known.get(url) ?? new Pulse(url, identity))];
  }
}
