// The Compose projects that a volume's owner runs, each with its services.
import { Listing } from "./listing.js";
import { html, State } from "./ui.js";

/** @import { Project, Volume } from "./volume_state.js" */

/** @type {Record<string, string>} */
const TONES = { running: "is-good", starting: "is-busy", paused: "is-busy", stopped: "quiet", finished: "quiet" };

/** @type {(project: Project, isStale: boolean) => unknown[]} */
function cellsOf({ name, path, state, failures = 0, problem, sync, sync_reason, services = [] }, isStale) {
  /** @type {(state: string, text: string) => unknown} */
  const shown = (state, text) => html`<${State} tone=${TONES[state] ?? "is-bad"} isStale=${isStale}>${text}<//>`;
  return [
    html`<strong>${name}</strong>`,
    path === "." ? "the top" : path,
    html`${shown(state, failures > 1 ? `${state}, ${failures} failures` : state)}
         ${problem && html`<p class="small project-problem">${problem}</p>`}
         ${sync && html`<p class="small quiet">${sync_reason ? `Its calls wait, since ${sync_reason}.` : "Only its packets wait."}</p>`}`,
    services.map((service) => html`
      <div key=${service.name}>${shown(service.state, service.name)} <span class="quiet">${service.state}</span></div>`),
  ];
}

/** @param {{ volume: Volume, isStale: boolean }} properties */
export function Projects({ volume: { owner }, isStale }) {
  if (!owner?.projects?.length) return null;
  return html`
    <h2>Projects</h2>
    <${Listing} label="Projects" titles=${["Project", "Directory", "State", "Services"]}
                rows=${owner.projects.map((project) => cellsOf(project, isStale || owner.is_silent))} />`;
}
