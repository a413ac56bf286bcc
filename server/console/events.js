// The cluster's latest events, from GET /v1/events.
import { Time } from "./changes.js";
import { useLeaderList } from "./leader_list.js";
import { Listing } from "./listing.js";
import { html, State } from "./ui.js";

/** @typedef {{ time: string, kind: string, message: string, is_pending: boolean }} ClusterEvent */

/** @type {(event: ClusterEvent) => unknown[]} */
function cellsOf({ time, kind, message, is_pending }) {
  const fault = kind === "takeover" ? "is-busy" : "is-bad";
  return [
    html`<${Time} time=${time} />`,
    html`<${State} tone=${kind.endsWith("_back") ? "is-good" : fault}>${kind.replace("_", " ")}<//>`,
    html`<p class="event-message">${message} ${is_pending && html`<span class="badge is-warning">not sent yet</span>`}</p>`,
  ];
}

export function Events() {
  const { list } = useLeaderList("/v1/events");
  if (!list?.events.length) return null;
  return html`
    <h2>Events</h2>
    <${Listing} label="Events" titles=${["When", "Kind", "What"]} rows=${list.events.map(cellsOf)} />`;
}
