// The commits in the continuous backup, as `quorate db log` lists them. Any point can be compared or forked,
// and one of a volume restored.
import { useEffect, useRef, useState } from "./preact_hooks.js";
import { asTableCounts, DiffDialog, FileOperation } from "./backup_diff.js";
import { ReportNotes, ReportProgress, useReport } from "./backup_report.js";
import { Counts, Time } from "./changes.js";
import { database } from "./chosen_database.js";
import { CreateDialog, Done } from "./databases.js";
import { pointAt, PointPicker, pointText } from "./point_picker.js";
import { BACKUP_SETTING } from "./settings.js";
import { html, Note, plural, ProblemBox, Value } from "./ui.js";
import { formatBytes } from "./values.js";

/**
 * @import { DiffCounts } from "./backup_diff.js"
 * @typedef {{index: number, time: string, writers: string[], bytes: number, text: string, tables?: DiffCounts[],
 *            files?: {path: string, change: string}[], is_itemized: boolean}} Commit
 * @typedef {{onCompare: (from: string, to: string) => void, onFork: false | Choose, onRestore?: false | Choose}} Actions
 * @typedef {(at: string, commit?: number) => void} Choose `commit` is given if `at` is the point before it.
 * @typedef {{to: string, table: string, deleted: boolean}} Search
 */

const PAGE_COMMITS = 25;
const MAX_NAMED_FILES = 4;

/** @param {{commit: Commit}} properties */
function Touched({ commit: { text, is_itemized, tables = [], files = [] } }) {
  if (!is_itemized || tables.length + files.length === 0) return html`<${Value} value=${text} />`;
  const others = files.length - MAX_NAMED_FILES;
  return html`
    <${Counts} tables=${tables.map(asTableCounts)} />
    <ul class="counts">
      ${files.slice(0, MAX_NAMED_FILES).map(({ path, change }) => html`
        <li>${path} <${FileOperation} change=${change} /></li>`)}
      ${others > 0 && html`<li class="quiet">and ${plural(others, "more file")}</li>`}
    </ul>`;
}

/** @param {{commit: Commit} & Actions} properties */
function Line({ commit, onCompare, onFork, onRestore }) {
  const at = String(commit.index);
  const before = String(commit.index - 1);
  return html`
    <tr>
      <td>${commit.time && html`<${Time} time=${commit.time} />`}</td>
      <td class="writers">${commit.writers.join("; ")}</td>
      <td class="what"><${Touched} commit=${commit} /></td>
      <td class="is-number">${formatBytes(commit.bytes)}</td>
      <td class="is-number">${at}</td>
      <td class="edit">
        <button type="button" aria-label=${`Show commit ${at}`}
                onClick=${() => onCompare(before, at)}>Show</button>
        <button type="button" aria-label=${`Compare ${at} with now`} title="Compare the state after this commit with now"
                onClick=${() => onCompare(at, "")}>Compare</button>
        ${onFork && html`
          <button type="button" aria-label=${`Fork at ${at}`} title="Fork the state before or after this commit"
                  onClick=${() => onFork(before, commit.index)}>Fork…</button>`}
        ${onRestore && html`
          <button type="button" aria-label=${`Restore to before this commit, ${at}`}
                  onClick=${() => onRestore(before, commit.index)}>Restore to before this…</button>`}
      </td>
    </tr>`;
}

/** @param {{commits: Commit[]} & Actions} properties */
const Commits = ({ commits, ...actions }) => html`
  <div class="scroll grid timeline" role="region" aria-label="Commits">
    <table>
      <thead><tr>
        ${["When", "Who", "Changes"].map((title) => html`<th scope="col">${title}</th>`)}
        ${["Size", "Index"].map((title) => html`<th scope="col" class="is-number">${title}</th>`)}
        <th scope="col"><span class="hidden">Actions</span></th>
      </tr></thead>
      <tbody>${commits.map((commit) => html`<${Line} key=${commit.index} commit=${commit} ...${actions} />`)}</tbody>
    </table>
    ${commits.length === 0 && html`<p class="empty">No commits found</p>`}
  </div>`;

/**
 * Chooses a second between the backup's beginning and now. The right end is an empty point.
 * @param {{begins: string, point: string, onMove: (point: string) => void, onRelease: () => void}} properties
 */
function Slider({ begins, point, onMove, onRelease }) {
  const first_s = Math.floor(Date.parse(begins) / 1000);
  const last_s = Math.max(first_s + 1, Math.floor(Date.now() / 1000));
  const chosen_s = point.includes("T") && Date.parse(point) / 1000;
  /** @type {(event: {target: HTMLInputElement}) => void} */
  const move = ({ target: { valueAsNumber: time_s } }) =>
    onMove(time_s === last_s ? "" : pointAt(new Date(time_s * 1000)));
  return html`
    <input type="range" aria-label="Time" aria-valuetext=${point ? pointText(point) : "now"} min=${first_s} max=${last_s}
           value=${chosen_s || last_s} onInput=${move} onChange=${onRelease} />
    <p class="ends small quiet"><span>The backup begins on <${Time} time=${begins} /></span><span>now</span></p>`;
}

/** @param {{begins?: string, onSearch: (search: Search) => void} & Actions} properties */
function PointForm({ begins, onSearch, onCompare, onFork, onRestore }) {
  const form = useRef(null);
  const [point, setPoint] = useState("");
  const submit = () => form.current.requestSubmit();
  const search = (/** @type {Event} */ event) => {
    event.preventDefault();
    const fields = new FormData(form.current);
    onSearch({ to: point, table: String(fields.get("table")), deleted: fields.has("deleted") });
  };
  return html`
    <form ref=${form} class="card point" onSubmit=${search}>
      ${begins && html`<${Slider} begins=${begins} point=${point} onMove=${setPoint} onRelease=${submit} />`}
      <div class="inline-fields">
        <${PointPicker} label="Point" point=${point} onChange=${setPoint} />
        <button type="button" disabled=${!point} onClick=${() => onCompare(point, "")}>Compare with now</button>
        ${onFork && html`<button type="button" disabled=${!point} onClick=${() => onFork(point)}>Fork…</button>`}
        ${onRestore && html`
          <button type="button" aria-label="Restore to this point" disabled=${!point}
                  onClick=${() => onRestore(point)}>Restore…</button>`}
        <div class="inline-fields commit-search">
          <label>Table<input name="table" placeholder="all" autocomplete="off" autocapitalize="none" /></label>
          <label class="flag"><input type="checkbox" name="deleted" onChange=${submit} /> Only deletions</label>
          <button type="submit" class="is-main">List commits</button>
        </div>
      </div>
    </form>`;
}

/**
 * `onUnreadable` learns whether reading the latest commits has failed.
 * @param {{isAdmin: boolean, onRestore?: false | Choose, onUnreadable?: (hasFailed: boolean) => void}} properties
 */
export function BackupTimeline({ isAdmin, onRestore, onUnreadable }) {
  // The query of each page up to the one that is shown. One commit more than a page tells where the next begins.
  const limit = PAGE_COMMITS + 1;
  const [pages, setPages] = useState([{ limit }]);
  const [dialog, setDialog] = useState(null);
  const [done, setDone] = useState(null);
  const { report, problem, step } = useReport("/v1/log", pages.at(-1));
  useEffect(() => {
    const { to, table } = pages.at(-1);
    if (!to && !table && (report || problem)) onUnreadable?.(Boolean(problem));
  }, [report, problem]);
  const begins = useRef(undefined);
  if (report) begins.current = report.all("range")[0]?.backup_begins.time;
  const commits = report?.all("commit").reverse() ?? [];
  const older = commits[PAGE_COMMITS];
  /** @type {Actions} */
  const actions = {
    onCompare: (from, to) => setDialog({ from, to }),
    onFork: isAdmin && ((at, commit) => setDialog({ at, commit })),
    onRestore,
  };
  const close = () => setDialog(null);
  if (problem?.code === "precondition_failed" && !begins.current) return html`
    <${Note}>This server has no continuous backup, which could show, compare and fork every earlier state.${" "}
      ${isAdmin && html`To start one, <a href=${BACKUP_SETTING}>set backup-to</a>.`}<//>`;
  return html`
    <${PointForm} begins=${begins.current} ...${actions}
                  onSearch=${(/** @type {Search} */ search) => setPages([{ ...search, limit }])} />
    ${done && html`<${Done} ...${done} />`}
    <${ProblemBox} problem=${problem} />
    ${report ? html`
      <${ReportNotes} report=${report} command="quorate db log" />
      <${Commits} commits=${commits.slice(0, PAGE_COMMITS)} ...${actions} />`
    : !problem && html`<${ReportProgress} step=${step} />`}
    <div class="actions pager">
      <span class="quiet hint">Newest first</span>
      <span class="quiet">Page ${pages.length}</span>
      <button type="button" aria-label="Newer commits" disabled=${pages.length === 1}
              onClick=${() => setPages(pages.slice(0, -1))}>←</button>
      <button type="button" aria-label="Older commits" disabled=${!older}
              onClick=${() => setPages([...pages, { ...pages[0], to: older.index }])}>→</button>
    </div>
    ${dialog?.from && html`<${DiffDialog} ...${dialog} onFork=${actions.onFork} onClose=${close} />`}
    ${dialog?.at && html`
      <${CreateDialog} source=${{ name: database }} point=${dialog.at} commit=${dialog.commit} onDone=${setDone}
                       onClose=${close} />`}`;
}
