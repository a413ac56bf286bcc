// Browses the files of a volume, from GET /v1/volumes/{name}/files. The address names the directory.
import { useState } from "./preact_hooks.js";
import { get } from "./api.js";
import { Time } from "./changes.js";
import { html, Loading, ProblemBox, useLoaded } from "./ui.js";
import { formatBytes } from "./values.js";

/** @typedef {{name: string, type: string, bytes: number, modified_at: string, target?: string}} ListedFile */

/** @type {(names: string[]) => string} */
const addressOf = (names) => `#/application?${new URLSearchParams({ path: names.join("/") })}`;

/** @param {{file: ListedFile, directory: string[]}} properties */
function Line({ file: { name, type, bytes, modified_at, target }, directory }) {
  return html`
    <tr>
      <th scope="row">
        ${type === "directory" ? html`<a href=${addressOf([...directory, name])}>${name}/</a>` : name}
        ${target && html`<span class="quiet"> → ${target}</span>`}
      </th>
      <td class="is-number">${type === "file" && formatBytes(bytes)}</td>
      <td><${Time} time=${modified_at} /></td>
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
    (/** @type {AbortSignal} */ signal) => get(`/v1/volumes/${name}/files?${new URLSearchParams({ path, after })}`, signal),
    [after, round],
  );
  const directory = path.split("/").filter(Boolean);
  return html`
    <div class="actions">
      <nav class="path" aria-label="Directory">
        ${[name, ...directory].map((part, depth) => html`
          <a href=${addressOf(directory.slice(0, depth))}>${part}</a>${" / "}`)}
      </nav>
      <button type="button" aria-label="Refresh the files" disabled=${isLoading} onClick=${reload}>Refresh</button>
    </div>
    <${ProblemBox} problem=${problem} />
    ${!value && !problem && html`<${Loading} what="the files" />`}
    ${value && !problem && html`
      <div class="scroll mounts files" role="region" aria-label="Files" tabindex="0">
        <table>
          <thead><tr>
            <th scope="col">Name</th><th scope="col" class="is-number">Size</th><th scope="col">Modified</th>
          </tr></thead>
          <tbody>
            ${value.files.map((/** @type {ListedFile} */ file) => html`
              <${Line} key=${file.name} file=${file} directory=${directory} />`)}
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
