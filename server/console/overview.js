// The nodes and their health, and what an admin can change about them.
import { useEffect, useState } from "./preact_hooks.js";
import { AddNode } from "./add_node.js";
import { get, request, send } from "./api.js";
import { BackupState } from "./backup_state.js";
import { database } from "./chosen_database.js";
import { Events } from "./events.js";
import { Mounts } from "./mounts.js";
import { SettingFindings } from "./settings.js";
import { Volumes } from "./volumes.js";
import { FormDialog, html, Loading, Note, plural, ProblemBox, State } from "./ui.js";
import { formatBytes } from "./values.js";

const REFRESH_MS = 2_000;
// A server that hangs gives no error.
const OVERDUE_MS = 5_000;
const MODES = {
  quorum: "A write needs a majority of the nodes. The others catch up.",
  dual_write: "A write needs every node. While one is down, writes fail.",
};
const GOOD_STATES = ["running"];
const BUSY_STATES = ["starting", "catching_up", "installing", "repairing", "unknown"];

const words = (name) => name.replaceAll("_", " ");

// Bytes of log by node; only of the nodes in the process that answers.
async function readLogSizes(signal) {
  // A user who has only some databases gets no metrics.
  const text = await send("GET", "/metrics", { signal }).then((response) => response.text(), (problem) => {
    if (problem.code === "not_permitted") return "";
    throw problem;
  });
  const samples = text.matchAll(/^quorate_node_log_bytes\{node="([^"]+)"\} (\d+)/gm);
  return Object.fromEntries([...samples].map(([, node, bytes]) => [node, Number(bytes)]));
}

// The state of the cluster, again and again while somebody looks.
function useCluster(first) {
  const [state, setState] = useState({ cluster: first, logBytes: {}, writes: null, problem: null });
  useEffect(() => {
    const abort = new AbortController();
    let timer;
    let former = null;
    const refresh = async () => {
      if (!document.hidden) {
        const overdue = setTimeout(() => setState((last) => ({ ...last, isStale: true })), OVERDUE_MS);
        try {
          const [cluster, logBytes] = await Promise.all([get("/v1/cluster", abort.signal), readLogSizes(abort.signal)]);
          const now = performance.now();
          const writes = former && (cluster.commit_index - former.commit_index) / ((now - former.now) / 1000);
          former = { commit_index: cluster.commit_index, now };
          setState({ cluster, logBytes, writes, problem: null });
        } catch (problem) {
          if (abort.signal.aborted) return;
          setState((last) => ({ ...last, problem, isStale: true }));
        } finally {
          clearTimeout(overdue);
        }
      }
      if (!abort.signal.aborted) timer = setTimeout(refresh, REFRESH_MS);
    };
    refresh();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, []);
  return state;
}

function health(node) {
  if (GOOD_STATES.includes(node.state)) return "is-good";
  return BUSY_STATES.includes(node.state) ? "is-busy" : "is-bad";
}

const Fact = ({ name, children }) => html`<div><dt>${name}</dt><dd>${children}</dd></div>`;

// PostgreSQL counts bytes of its log, and Quorate entries.
function lagText({ lag, engine }) {
  if (lag === 0) return "none";
  if (engine === "postgres") return formatBytes(lag);
  return `${lag.toLocaleString("en")} log ${lag === 1 ? "entry" : "entries"}`;
}

function NodeCard({ node, logBytes, isStale, canChange, onLead, onRemove }) {
  const { role } = node;
  const canLead = role === "follower" && node.state === "running";
  return html`
    <li class="card node" data-node=${node.id}>
      <h2>${node.id} <span class=${`badge ${role === "leader" ? "is-leader" : ""}`}>${role}</span></h2>
      <p><${State} tone=${health(node)} isStale=${isStale}>
        ${words(node.state)}${node.out_of_dual_write ? ", not waited for" : ""}<//></p>
      ${node.detail && html`<p>${node.detail}</p>`}
      <dl>
        <${Fact} name="Lag">${lagText(node)}<//>
        ${node.last_contact_ms !== undefined && html`
          <${Fact} name="Last contact">
            ${node.last_contact_ms < 1000 ? "now" : `${Math.round(node.last_contact_ms / 1000)} s ago`}<//>`}
        ${node.safe_to_stop && html`
          <${Fact} name="Safe to stop">${node.safe_to_stop.ok ? "yes" : `no. ${node.safe_to_stop.detail}`}<//>`}
        ${node.disk_free_bytes && html`<${Fact} name="Free disk">${formatBytes(node.disk_free_bytes)}<//>`}
        ${logBytes !== undefined && html`<${Fact} name="Log on disk">${formatBytes(logBytes)}<//>`}
        ${node.version && html`<${Fact} name="Quorate">${node.version}<//>`}
        ${node.engine && html`<${Fact} name="Engine">${node.engine} ${node.engine_version}<//>`}
        ${node.preferred_leader && html`<${Fact} name="Preferred leader">yes<//>`}
        ${node.peer && html`<${Fact} name="Peer address">${node.peer}<//>`}
      </dl>
      ${canChange && html`
        <div class="actions">
          ${canLead && html`
            <button type="button" aria-label=${`Make ${node.id} the leader`} onClick=${onLead}>Make leader</button>`}
          <button type="button" aria-label=${`Remove ${node.id}`} onClick=${onRemove}>Remove…</button>
        </div>`}
    </li>`;
}

function VerifyReport({ report }) {
  const tables = Object.keys(report.nodes[0]?.tables ?? {}).length;
  return html`
    <div class=${`message ${report.equal ? "is-good" : "is-problem"}`} role="status">
      <strong>${report.equal ? "All copies are equal" : "The copies differ, or not all could be read"}</strong>
      <p>${plural(report.nodes.length, "node")} with ${plural(tables, "table")}, compared at index ${report.index}.</p>
      ${report.differences.map((difference) => html`<p>${difference}</p>`)}
    </div>`;
}

// The dialog for what the admin has chosen to do.
function ChangeDialog({ change, cluster, onClose, onReport }) {
  const { kind, node } = change;
  if (kind === "lead") return html`
    <${FormDialog} title=${`Make ${node} the leader?`} action="Transfer leadership" onClose=${onClose}
                   onSubmit=${(signal) => request("POST", "/v1/cluster/leader", { json: { node }, signal })}>
      <p>${cluster.leader ?? "The leader"} transfers leadership once ${node} has every write.</p>
      <p>Writes wait for a few milliseconds, and none fails.</p>
      ${cluster.nodes.some((each) => each.preferred_leader) && html`
        <p>The preferred leader takes leadership back after a while.</p>`}
    <//>`;
  if (kind === "remove") return html`
    <${FormDialog} title=${`Remove ${node} from the cluster?`} action="Remove node" isDangerous phrase=${node}
                   onClose=${onClose}
                   onSubmit=${(signal) => request("DELETE", `/v1/cluster/nodes/${node}`, { signal })}>
      <p>${node} no longer gets writes and no longer votes. ${plural(cluster.nodes.length - 1, "node")} will remain.</p>
      <p>To let it join again, stop its process, delete its files, and add it as a new node.</p>
    <//>`;
  if (kind === "mode") {
    const mode = cluster.mode === "quorum" ? "dual_write" : "quorum";
    return html`
      <${FormDialog} title=${`Switch to ${mode}?`} action="Switch mode" onClose=${onClose}
                     onSubmit=${(signal) => request("PUT", "/v1/cluster/mode", { json: { mode }, signal })}>
        <p>${MODES[mode]}</p>
        <p>This holds for all clients, from the next write on.</p>
      <//>`;
  }
  if (kind === "add") return html`<${AddNode} nodes=${cluster.nodes} onClose=${onClose} />`;
  return html`
    <${FormDialog} title="Compare all copies?" action="Compare" onClose=${onClose} onSubmit=${async (signal) => {
      onReport(await request("POST", "/v1/cluster/verify", { json: { timeout_ms: 120_000 }, signal }));
    }}>
      <p>Every node reads all tables of ${database}. Writes continue, but disks are busy meanwhile.</p>
    <//>`;
}

export function Overview({ session }) {
  const { cluster, logBytes, writes, problem, isStale } = useCluster(session.cluster);
  const [change, setChange] = useState(null);
  const [report, setReport] = useState(null);
  const canChange = session.isAdmin && !session.isPostgres;
  const running = cluster.nodes.filter((node) => node.state === "running").length;
  const { can_read, can_commit } = cluster.health;
  const choose = (kind) => () => setChange({ kind });
  return html`
    <h1>Overview</h1>
    <${ProblemBox} problem=${problem}><p>What you see below is from before. The console keeps trying.</p><//>
    ${isStale && !problem && html`<${Note}>The server does not respond. What you see below is from before.<//>`}
    ${!cluster.leader && html`<${Note}>No leader is elected. Writes wait until there is one.<//>`}
    ${cluster.leader && !can_commit.ok && html`<${Note}>The cluster cannot commit. ${can_commit.detail}<//>`}
    ${cluster.leader && !can_read.ok && html`<${Note}>This server is not ready for reads. ${can_read.detail}<//>`}
    ${canChange && html`<${Volumes} />`}
    <dl class="card facts">
      <${Fact} name="Nodes running">${isStale ? "unknown" : `${running} of ${cluster.nodes.length}`}<//>
      <${Fact} name="Leader">${cluster.leader ?? "none"}<//>
      ${!session.isPostgres && html`
        <${Fact} name="Mode">${cluster.mode}<//>
        <${Fact} name="Term">${cluster.term}<//>`}
      <${Fact} name="Index">${cluster.commit_index.toLocaleString("en")}<//>
      ${!session.isPostgres && html`
        <${Fact} name="Log entries per second">
          ${writes === null ? "…" : Math.max(0, Math.round(writes)).toLocaleString("en")}<//>`}
    </dl>
    ${cluster.backup && html`
      <${BackupState} backup=${cluster.backup} isPaused=${cluster.settings?.backups_paused} isStale=${isStale} />`}
    <${SettingFindings} status=${cluster.settings} />
    <ul class="nodes">
      ${cluster.nodes.map((node) => html`
        <${NodeCard} key=${node.id} node=${node} logBytes=${logBytes[node.id]} isStale=${isStale} canChange=${canChange}
                     onLead=${() => setChange({ kind: "lead", node: node.id })}
                     onRemove=${() => setChange({ kind: "remove", node: node.id })} />`)}
    </ul>
    ${canChange && html`
      <div class="actions">
        <button type="button" onClick=${choose("verify")}>Compare copies…</button>
        <button type="button" onClick=${choose("mode")}>Switch mode…</button>
        <button type="button" onClick=${choose("add")}>Add a node…</button>
      </div>`}
    ${session.isPostgres && html`
      <p class="quiet">PostgreSQL replicates itself. Manage its servers, users and backups with its own tools.</p>`}
    ${!session.isAdmin && html`<p class="quiet">You can see the nodes. Only an admin can change them.</p>`}
    ${report && html`<${VerifyReport} report=${report} />`}
    ${canChange && html`<${Events} />`}
    ${canChange && html`<${Mounts} />`}
    ${change && html`
      <${ChangeDialog} change=${change} cluster=${cluster} onReport=${setReport} onClose=${() => setChange(null)} />`}`;
}
