// Chooses a point of the backup: a time in the browser's zone, or an index. A point is a text as the API accepts it,
// which is empty for none.
import { useState } from "./preact_hooks.js";
import { timeText } from "./changes.js";
import { html } from "./ui.js";

const MINUTE_MS = 60_000;
const OFFSET = new Intl.DateTimeFormat("en", { timeZoneName: "longOffset" });

/** @type {(point: string) => boolean} */
const isIndex = (point) => /^\d+$/.test(point);

/** @type {(time: Date) => string} Without a fraction, it includes all of its second. */
export const pointAt = (time) => time.toISOString().replace(/\.\d+/, "");

/** @type {(point: string) => number | string | undefined} */
export const pointJson = (point) => (isIndex(point) ? Number(point) : point || undefined);

/** @type {(point: string) => string} */
export const pointText = (point) => (isIndex(point) ? `index ${point}` : timeText(point));

/** @type {(time: Date) => string} */
const localText = (time) => new Date(time.getTime() - time.getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 19);

/** @type {(time: Date) => string} */
function zoneText(time) {
  const offset = OFFSET.formatToParts(time).find(({ type }) => type === "timeZoneName")?.value.replace("GMT", "UTC");
  const { timeZone } = OFFSET.resolvedOptions();
  return timeZone === "UTC" ? timeZone : `${timeZone}, ${offset}`;
}

/** @param {{label: string, point: string, isRequired?: boolean, onChange: (point: string) => void}} properties */
export function PointPicker({ label, point, isRequired, onChange }) {
  // The input keeps its own text, which may name an hour that daylight saving time skips.
  const [typed, setTyped] = useState({ point: "", text: "" });
  const time = point && !isIndex(point) ? new Date(point) : null;
  /** @param {{target: HTMLInputElement}} event */
  const setTime = ({ target: { value: text } }) => {
    const chosen = text && pointAt(new Date(text));
    setTyped({ point: chosen, text });
    onChange(chosen);
  };
  return html`
    <fieldset class="point-picker">
      <legend>${label} <span class="quiet small">${zoneText(time ?? new Date())}</span></legend>
      <input type="datetime-local" aria-label=${`${label}: time`} step="1" max="9999-12-30T23:59:59"
             required=${isRequired && !point} value=${!time ? "" : typed.point === point ? typed.text : localText(time)}
             onInput=${setTime} />
      <input aria-label=${`${label}: index`} type="number" min="0" placeholder="or an index" value=${time ? "" : point}
             onInput=${(/** @type {{target: HTMLInputElement}} */ { target }) =>
               onChange(isIndex(target.value) ? target.value : "")} />
    </fieldset>`;
}

/**
 * Chooses between the states on both sides of a commit.
 * @param {{commit: number, point: string, onChange: (point: string) => void}} properties
 */
export const SideOfCommit = ({ commit, point, onChange }) => html`
  <fieldset>
    <legend>The state</legend>
    ${[["before", commit - 1, "without"], ["after", commit, "with"]].map(([side, index, word]) => html`
      <label><input type="radio" name="side" checked=${point === String(index)} onChange=${() => onChange(String(index))} />
        ${` ${side} commit ${commit}, ${word} its changes`}</label>`)}
  </fieldset>`;
