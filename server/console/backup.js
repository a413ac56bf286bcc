// The continuous backup; and the database as a file, and back.
import { useState } from "./preact_hooks.js";
import { get, request, saveAs, send } from "./api.js";
import { BackupState } from "./backup_state.js";
import { BackupTimeline } from "./backup_timeline.js";
import { database, inDatabase, MAIN } from "./chosen_database.js";
import { useLeaderList } from "./leader_list.js";
import { OwnerWarning, readChosenOwnership } from "./owner.js";
import { SettingFindings } from "./settings.js";
import { FormDialog, html, plural, ProblemBox, useAction, useLoaded } from "./ui.js";
import { formatBytes } from "./values.js";

const MAX_NAMES = 10;

function nameTables(tables) {
  if (tables.length === 0) return "There are no tables yet, so nothing is lost.";
  const names = tables.slice(0, MAX_NAMES).map(({ name }) => name).join(", ");
  const rest = tables.length > MAX_NAMES ? ` and ${tables.length - MAX_NAMES} more` : "";
  return `This deletes ${plural(tables.length, "table")} with all rows: ${names}${rest}.`;
}

function Download({ session }) {
  const { run, problem, isBusy, stop } = useAction();
  const download = () => run(async (signal) => {
    const response = await send("GET", "/v1/backup", { signal });
    const name = /filename="([^"]+)"/.exec(response.headers.get("Content-Disposition") ?? "")?.[1];
    await saveAs(response, name ?? "quorate.db");
  });
  return html`
    <section class="card">
      <h2>Back up</h2>
      <p>Saves all tables of ${database} as one SQLite file, from one snapshot. Writes continue meanwhile.</p>
      <div class="actions">
        ${session.login ? html`
          <button type="button" class="is-main" onClick=${download}
                  disabled=${isBusy}>Download a backup</button>` : html`
          <a class="button is-main" href=${inDatabase("/v1/backup")} download>Download a backup</a>`}
        ${isBusy && html`<button type="button" onClick=${stop}>Stop</button><span role="status">Downloading…</span>`}
      </div>
      <${ProblemBox} problem=${problem} />
      <p class="quiet">For a file of an earlier point in the continuous backup, run${" "}
        <code>quorate restore --from … --database ${database} --to TIME --db restored.db</code>.</p>
    </section>`;
}

function Restore({ session }) {
  const [file, setFile] = useState(null);
  const [isAsking, setAsking] = useState(false);
  const [done, setDone] = useState(null);
  const { value, reload } = useLoaded((signal) => get("/v1/tables", signal), []);
  const ownership = useLoaded((signal) => readChosenOwnership(session, signal), [isAsking]).value;
  const restore = async (signal) => {
    const headers = { "Content-Type": "application/octet-stream" };
    setDone(await request("POST", "/v1/restore", { body: file, headers, signal }));
    reload();
  };
  return html`
    <section class="card">
      <h2>Restore</h2>
      <p>Replaces the database ${database} on all nodes with a backup or any other SQLite file.</p>
      <label>File<input type="file" onChange=${(event) => setFile(event.target.files[0] ?? null)} /></label>
      <div class="actions">
        <button type="button" class="is-dangerous" disabled=${!file || !value}
                onClick=${() => setAsking(true)}>Restore…</button>
      </div>
      ${done && html`
        <div class="message is-good" role="status">Restored ${formatBytes(done.bytes)} at index ${done.index}.${" "}
          ${done.fork && `The former data is in the database ${done.fork}.`}</div>`}
    </section>
    ${isAsking && html`
      <${FormDialog} title=${`Replace everything in ${database}?`} action="Replace everything" isDangerous
                     phrase="replace" onSubmit=${restore} onClose=${() => setAsking(false)}>
        <${OwnerWarning} ownership=${ownership} />
        <p>${nameTables(value.tables)}</p>
        <p>They are replaced with ${file.name} (${formatBytes(file.size)}). Users and tokens stay.</p>
        <p>${database === MAIN ? "All nodes stop serving for about a second." : "The other databases keep serving."}</p>
        <p>A fork of the present data is saved first.</p>
      <//>`}`;
}

function Continuous({ session }) {
  const { list, isStale } = useLeaderList("/v1/cluster");
  const { backup, settings } = list ?? session.cluster;
  const [isUnreadable, setUnreadable] = useState(false);
  // A user who has only some databases is not told the state, but may read the commits.
  return html`
    ${isStale && html`<p class="quiet" role="status">The server does not respond, so this state is out of date.</p>`}
    ${settings?.backups_paused && html`<${SettingFindings} status=${settings} />`}
    ${backup && html`
      <${BackupState} backup=${backup} name=${database} isPaused=${settings?.backups_paused}
                      isStale=${isStale || isUnreadable} />`}
    ${session.isDatabaseAdmin && html`<${BackupTimeline} isAdmin=${session.isAdmin} onUnreadable=${setUnreadable} />`}`;
}

export const Backup = ({ session }) => html`
  <h1>Backup</h1>
  <${Continuous} session=${session} />
  <${Download} session=${session} />
  ${session.isApplication && session.isAdmin && html`
    <p>To take the application back to an earlier point, use <a href="#/application">its timeline</a>.</p>`}
  ${session.isDatabaseAdmin ? html`<${Restore} session=${session} />` : html`<p class="quiet">Only an admin can restore.</p>`}`;
