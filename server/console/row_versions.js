// The changes that one row has gone through, newest first.
import { useState } from "./preact_hooks.js";
import { get } from "./api.js";
import { ChangedValue, columnsOf, Operation, Time } from "./changes.js";
import { html, Loading, ProblemBox, useLoaded } from "./ui.js";
import { isSame } from "./values.js";

/** @import { Change } from "./changes.js" */

const MAX_VERSIONS = 20;

/** @param {{path: string}} properties */
function Versions({ path }) {
  const { value, problem, reload } =
    useLoaded((/** @type {AbortSignal} */ signal) => get(`${path}/versions?limit=${MAX_VERSIONS}`, signal), []);
  if (problem) return html`<${ProblemBox} problem=${problem} onRetry=${reload} />`;
  if (!value) return html`<${Loading} what="the versions" />`;
  /** @type {(Change & {time: string, user: string | null})[]} */
  const versions = value.versions;
  const more = value.next_before && html`<p class="quiet">The history may have older ones.</p>`;
  if (versions.length === 0) return more || html`<p class="quiet">The history has no change of this row.</p>`;
  /** @type {(name: string) => number} */
  const wasUpdated = (name) =>
    Number(versions.some(({ before, after }) => before && after && !isSame(before[name], after[name])));
  const names = columnsOf(versions).sort((a, b) => wasUpdated(b) - wasUpdated(a));
  return html`
    <div class="scroll grid changes" role="region" aria-label="Versions of the row" tabindex="0">
      <table>
        <thead><tr>${["When", "Change", ...names].map((name) => html`<th scope="col">${name}</th>`)}</tr></thead>
        <tbody>
          ${versions.map((version) => html`
            <tr>
              <td><${Time} time=${version.time} />${version.user && html`<div class="quiet">${version.user}</div>`}</td>
              <td><${Operation} op=${version.op} /></td>
              ${names.map((name) => html`<td><${ChangedValue} change=${version} name=${name} /></td>`)}
            </tr>`)}
        </tbody>
      </table>
    </div>
    ${more}`;
}

/** @param {{path: string}} properties */
export function RowVersions({ path }) {
  const [isOpen, setOpen] = useState(false);
  return html`
    <p><button type="button" class="is-plain disclosure" aria-expanded=${isOpen}
               onClick=${() => setOpen(!isOpen)}>Versions</button></p>
    ${isOpen && html`<${Versions} path=${path} />`}`;
}
