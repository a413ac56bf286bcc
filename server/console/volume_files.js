// Browses the files of a volume, and downloads them. The address names the directory.
import { useState } from "./preact_hooks.js";
import { get, saveAs, send } from "./api.js";
import { Time } from "./changes.js";
import { html, Loading, ProblemBox, useAction, useLoaded } from "./ui.js";
import { formatBytes } from "./values.js";

/** @typedef {{name: string, type: string, bytes: number, modified_at: string, target?: string}} ListedFile */

/** @type {(names: string[]) => string} */
const addressOf = (names) => `#/application?${new URLSearchParams({ path: names.join("/") })}`;

/** @type {(names: string[], signal: AbortSignal) => Promise<void>} */
async function saveFile(names, signal) {
  const query = new URLSearchParams({ path: names.join("/") });
  await saveAs(await send("GET", `/v1/volume/file?${query}`, /** @type {object} */ ({ signal })), names.at(-1));
}

/**
 * `onDownload` is null during a download.
 * @param {{file: ListedFile, directory: string[], onDownload: null | ((name: string) => void)}} properties
 */
function Line({ file: { name, type, bytes, modified_at, target }, directory, onDownload }) {
  return html`
    <tr>
      <th scope="row">
        ${type === "directory" ? html`<a href=${addressOf([...directory, name])}>${name}/</a>` : name}
        ${target && html`<span class="quiet"> → ${target}</span>`}
      </th>
      <td class="is-number">${type === "file" && formatBytes(bytes)}</td>
      <td><${Time} time=${modified_at} /></td>
      <td class="edit">${type === "file" && html`
        <button type="button" aria-label=${`Download ${name}`} disabled=${!onDownload}
                onClick=${() => onDownload?.(name)}>Download</button>`}</td>
    </tr>`;
}

/**
 * Give it the path as its key. It reads again when `round` changes.
 * @param {{name: string, path: string, round: number}} properties
 */
export function VolumeFiles({ name, path, round }) {
  // The name after which each page begins, up to the one that is shown.
  const [starts, setStarts] = useState([""]);
  const after = starts.at(-1);
  const { value, problem, isLoading, reload } = useLoaded(
    (/** @type {AbortSignal} */ signal) => get(`/v1/volume/files?${new URLSearchParams({ path, after })}`, signal),
    [after, round],
  );
  const directory = path.split("/").filter(Boolean);
  const saving = useAction();
  const [saved, setSaved] = useState(null);
  const download = async (/** @type {string} */ file) => {
    setSaved(null);
    if (await saving.run((/** @type {AbortSignal} */ signal) => saveFile([...directory, file], signal))) setSaved(file);
  };
  const hasWal = saved !== null && value?.files.some((/** @type {ListedFile} */ file) => file.name === `${saved}-wal`);
  const advice = html`<p><code>quorate volume export ${name} DIR</code> copies files as of one instant.</p>`;
  return html`
    <div class="actions">
      <nav class="path" aria-label="Directory">
        ${[name, ...directory].map((part, depth) => html`
          <a href=${addressOf(directory.slice(0, depth))}>${part}</a>${" / "}`)}
      </nav>
      ${saving.isBusy && html`<button type="button" onClick=${saving.stop}>Stop the download</button>`}
      <button type="button" aria-label="Refresh the files" disabled=${isLoading} onClick=${reload}>Refresh</button>
    </div>
    <${ProblemBox} problem=${problem} />
    <${ProblemBox} problem=${saving.problem}>
      ${saving.problem?.code === "cut_off" && html`<p>A download also ends when its file changes.</p>${advice}`}
    <//>
    ${hasWal && html`
      <div class="message is-warning" role="status">
        <p>The saved ${saved} lacks the commits that are still in ${saved}-wal.</p>${advice}
      </div>`}
    ${!value && !problem && html`<${Loading} what="the files" />`}
    ${value && !problem && html`
      <div class="scroll mounts files" role="region" aria-label="Files" tabindex="0">
        <table>
          <thead><tr>
            <th scope="col">Name</th><th scope="col" class="is-number">Size</th><th scope="col">Modified</th>
            <th scope="col"><span class="hidden">Actions</span></th>
          </tr></thead>
          <tbody>
            ${value.files.map((/** @type {ListedFile} */ file) => html`
              <${Line} key=${file.name} file=${file} directory=${directory} onDownload=${saving.isBusy ? null : download} />`)}
          </tbody>
        </table>
        ${value.files.length === 0 && html`<p class="empty">No files</p>`}
      </div>`}
    ${(starts.length > 1 || value?.next) && html`
      <div class="actions pager">
        <span class="quiet">Page ${starts.length}</span>
        <button type="button" aria-label="Previous files" disabled=${starts.length === 1}
                onClick=${() => setStarts(starts.slice(0, -1))}>←</button>
        <button type="button" aria-label="Next files" disabled=${!value?.next || isLoading}
                onClick=${() => setStarts([...starts, value.next])}>→</button>
      </div>`}`;
}
