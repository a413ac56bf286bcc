// A plain table of values that scrolls by itself.
import { html } from "./ui.js";

/** @param {{label: string, titles: string[], rows: unknown[][]}} properties */
export const Listing = ({ label, titles, rows }) => html`
  <div class="scroll mounts" role="region" aria-label=${label} tabindex="0">
    <table>
      <thead><tr>${titles.map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
      <tbody>${rows.map((cells) => html`<tr>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`)}</tbody>
    </table>
  </div>`;
