// Saves the result of a query as a CSV or JSON file. The server streams it from one snapshot.
import { useState } from "./preact_hooks.js";
import { saveAs, saveCsv, send } from "./api.js";
import { html, ProblemBox, useAction } from "./ui.js";
import { toJson } from "./values.js";

/** @import { Query } from "./schema.js" */

export const FORMULA_NOTE =
  "Text that a spreadsheet would run as a formula, such as +49 30 123, gets a leading apostrophe.";

/**
 * Turns NDJSON into an array of its rows, without parsing them. The first line has the columns. The last one says
 * that the result is complete, and the stream fails without it.
 * @type {() => TransformStream<string, string>}
 */
function jsonArray() {
  let rest = "";
  let last = "";
  let count = 0;
  return new TransformStream({
    transform(chunk, output) {
      const lines = chunk.split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      let text = "";
      for (const line of lines.filter(Boolean)) {
        text += count === 0 ? "[" : count === 1 ? "" : `${count === 2 ? "" : ","}\n${last}`;
        last = line;
        count += 1;
      }
      output.enqueue(text);
    },
    flush(output) {
      const { end, rows, truncated } = JSON.parse(last);
      if (end !== true || rows !== count - 2 || truncated) throw new Error("The result is incomplete.");
      output.enqueue("\n]\n");
    },
  });
}

/** @type {(query: Query, name: string, signal: AbortSignal) => Promise<void>} */
async function saveJson(query, name, signal) {
  const headers = { Accept: "application/x-ndjson", "Content-Type": "application/json" };
  const options = { headers, body: toJson({ ...query, shape: "objects" }), signal };
  const { body } = await send("POST", "/v1/query", options);
  const array =
    body?.pipeThrough(new TextDecoderStream()).pipeThrough(jsonArray()).pipeThrough(new TextEncoderStream());
  await saveAs(new Response(array, { headers: { "Content-Type": "application/json" } }), name);
}

/**
 * Returns the buttons, and the message about their outcome. `what` names the rows. `getQuery` may throw a Problem.
 * @type {(name: string, what: string, getQuery: (signal: AbortSignal) => Query | Promise<Query>) =>
 *        {buttons: unknown, message: unknown}}
 */
export function useExport(name, what, getQuery) {
  const { run, problem, isBusy, stop } = useAction();
  const [isEscaped, setEscaped] = useState(false);
  /** @type {(format: string, save: typeof saveJson) => Promise<void>} */
  const start = async (format, save) => {
    const file = `${name}.${format.toLowerCase()}`;
    const isSaved = await run(async (/** @type {AbortSignal} */ signal) => save(await getQuery(signal), file, signal));
    setEscaped(isSaved && save === saveCsv);
  };
  /** @type {(format: string, save: typeof saveJson) => unknown} */
  const button = (format, save) => html`
    <button type="button" title=${what} aria-label=${`Export ${format}: ${what}`} onClick=${() => start(format, save)}>
      Export ${format}</button>`;
  return {
    buttons: isBusy ? html`<button type="button" onClick=${stop}>Stop the export</button>`
                    : [button("CSV", saveCsv), button("JSON", saveJson)],
    message: html`
      <${ProblemBox} problem=${problem} />
      ${isEscaped && html`<div class="message" role="status">${FORMULA_NOTE} Export JSON for the exact values.</div>`}`,
  };
}
