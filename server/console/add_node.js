// Adds a node: with a join token as `quorate cluster token` does, or by its address in a cluster without a CA.
import { useState } from "./preact_hooks.js";
import { get, request } from "./api.js";
import { CopyButton, FormDialog, html, Loading, ProblemBox, useLoaded } from "./ui.js";

/**
 * @typedef {{id: string, role: string, state: string, url?: string}} Member
 * @typedef {{title: string, isWitness: boolean, replaces?: string}} Purpose
 */

const DOWN_STATES = ["unreachable", "unknown", "stopped"];

/** @type {(text: string) => string} */
const shellWord = (text) => (/^[\w:/.,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** @type {(nodes: Member[], token: string, isWitness: boolean) => string} */
function joinCommand(nodes, token, isWitness) {
  const urls = nodes.filter(({ state, url }) => state === "running" && url).map(({ url }) => url).join(",");
  return `quorate cluster join ${shellWord(urls || location.origin)} --token ${token}${isWitness ? " --witness" : ""}`;
}

/** @type {(nodes: Member[]) => Purpose[]} */
const purposesOf = (nodes) => [
  { title: "another data node", isWitness: false },
  { title: "a witness, which votes and has no copy of the data", isWitness: true },
  ...nodes.filter(({ state }) => DOWN_STATES.includes(state)).map(({ id, role }) =>
    ({ title: `the replacement of ${id}, which is down`, isWitness: role === "witness", replaces: id })),
];

/** @param {{nodes: Member[], onClose: () => void}} properties */
function ByToken({ nodes, onClose }) {
  // The choices stay as they are while the nodes' states change.
  const [purposes] = useState(() => purposesOf(nodes));
  const [created, setCreated] = useState(null);
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const create = async (signal, fields) => {
    const { replaces, isWitness } = purposes[Number(fields.get("purpose"))];
    const token = await request("POST", "/v1/cluster/join-tokens", { json: { replaces }, signal, headers: {} });
    setCreated({ command: joinCommand(nodes, token.token, isWitness), expires: new Date(token.expires_ms) });
  };
  return html`
    <${FormDialog} title="Add a node" size="wide" action=${!created && "Create a join token"} staysOpen
                   others=${created && html`<${CopyButton} text=${created.command} />`}
                   onSubmit=${create} onClose=${onClose}>
      ${created ? html`
        <p role="status">Run this on the new machine. The node votes once it has caught up.</p>
        <pre class="secret">${created.command}</pre>
        <p>The token works once, until ${created.expires.toLocaleTimeString()}, and is not shown again. Keep it secret:
          its holder gets all data. You can revoke it under <a href="#/users">Users</a>.</p>` : html`
        <p>You get one command to run on the new machine.</p>
        <label>The machine joins as
          <select name="purpose">
            ${purposes.map((/** @type {Purpose} */ { title }, /** @type {number} */ number) => html`
              <option value=${number}>${title}</option>`)}
          </select></label>`}
    <//>`;
}

/** @param {{onClose: () => void}} properties */
function ByAddress({ onClose }) {
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const add = (signal, fields) => request("POST", "/v1/cluster/nodes", {
    json: { node: fields.get("node"), peer: fields.get("peer") }, signal, headers: {},
  });
  return html`
    <${FormDialog} title="Add a node" size="wide" action="Add node" onSubmit=${add} onClose=${onClose}>
      <p>Start its process first, with <code>--node-id</code> and <code>--peer-listen</code>.</p>
      <p>It votes once it has caught up.</p>
      <label>Node id<input name="node" required placeholder="n4" autocomplete="off" /></label>
      <label>Peer address<input name="peer" required placeholder="10.0.0.4:7001" autocomplete="off" /></label>
      <p class="small quiet">Join tokens require a cluster from <code>quorate cluster init</code>.</p>
    <//>`;
}

/** @type {(signal: AbortSignal) => Promise<boolean>} */
const readHasCa = (signal) => get("/v1/cluster/ca", signal).then(() => true, (problem) => {
  if (problem.code === "not_found") return false;
  throw problem;
});

/** @param {{nodes: Member[], onClose: () => void}} properties */
export function AddNode({ nodes, onClose }) {
  const { value: hasCa, problem, reload } = useLoaded(readHasCa, []);
  if (hasCa !== null) return html`<${hasCa ? ByToken : ByAddress} nodes=${nodes} onClose=${onClose} />`;
  return html`
    <${FormDialog} title="Add a node" size="wide" onClose=${onClose}>
      ${problem ? html`<${ProblemBox} problem=${problem} onRetry=${reload} />` : html`<${Loading} what="the form" />`}
    <//>`;
}
