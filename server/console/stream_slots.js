// A browser opens at most six connections to a host, for all its tabs together. So only the few tabs that were shown
// last keep a stream open. They tell each other through a channel, because Web Locks need HTTPS.

const MAX_STREAMS = 3;

/** @typedef {{id: number, since: number}} Claim */

/**
 * Claims a connection until `signal` aborts. Calls `onChange` at once, and whenever the tab gets or loses it.
 * @type {(signal: AbortSignal, onChange: (hasSlot: boolean) => void) => void}
 */
export function claimSlot(signal, onChange) {
  const channel = new BroadcastChannel("quorate-streams");
  /** @type {Claim} */
  const own = { id: Math.random(), since: Date.now() };
  /** @type {Set<number>} */
  const newer = new Set();
  channel.onmessage = (/** @type {MessageEvent<Claim & {isReleased?: boolean}>} */ { data }) => {
    const hadSlot = newer.size < MAX_STREAMS;
    if (data.isReleased) newer.delete(data.id);
    else if ((data.since - own.since || data.id - own.id) > 0) newer.add(data.id);
    if (hadSlot !== newer.size < MAX_STREAMS) onChange(!hadSlot);
  };
  signal.addEventListener("abort", () => {
    channel.postMessage({ ...own, isReleased: true });
    channel.close();
  });
  channel.postMessage(own);
  onChange(true);
}
