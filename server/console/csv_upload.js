// Sends a CSV file to /v1/ingest. Only the server reads it.
import { request } from "./api.js";

/**
 * @typedef {{file: File, encoding: string, options: Record<string, string>}} Upload Empty options are left out.
 * @typedef {{rows: number, ignored?: number, notes?: string[]}} Imported
 */

// The server examines a little less than this.
const PREVIEW_BYTES = 5 * 1024 * 1024;
// Up to this size, the rows of any file fit into one transaction.
const ONE_TRANSACTION_BYTES = 1024 * 1024;

/** @type {(upload: Upload) => string} */
const contentType = ({ encoding }) => (encoding ? `text/csv; charset=${encoding}` : "text/csv");

/** @type {(options: Record<string, string>) => string} */
const ingestPath = (options) =>
  `/v1/ingest?${new URLSearchParams(Object.entries(options).filter(([, value]) => value))}`;

/** @type {(upload: Upload, signal: AbortSignal) => Promise<unknown>} */
export function previewCsv(upload, signal) {
  const body = upload.file.slice(0, PREVIEW_BYTES);
  const options = { headers: { "Content-Type": contentType(upload) }, body, signal };
  return request("POST", ingestPath({ ...upload.options, preview: "true" }), options);
}

/**
 * Returns each text as an import would pass it to the column: converted, or as it is if it does not fit.
 * @type {(table: string, column: string, texts: string[], signal: AbortSignal) => Promise<string[]>}
 */
export async function convertTexts(table, column, texts, signal) {
  const file = new File([[column, ...texts].map((text) => `"${text.replaceAll('"', '""')}"\n`).join("")], "");
  const options = {
    table, conversions: "accept", separator: "comma", header_line: "1", formulas: "keep", empty_rows: "keep",
    repeated_headers: "keep",
  };
  /** @type {(string | null)[][]} A preview has only the first rows. */
  const rows = [];
  while (rows.length < texts.length) {
    const upload = { file, encoding: "utf-8", options: { ...options, skip_rows: String(rows.length) } };
    const preview = /** @type {{rows: (string | null)[][]}} */ (await previewCsv(upload, signal));
    if (preview.rows.length === 0) throw new Error("The preview is incomplete.");
    rows.push(...preview.rows);
  }
  return rows.map(([text], i) => text ?? texts[i]);
}

/**
 * Uploads the file, or throws a Problem. Uploads into an existing table that have the same `key` store each row once.
 * A new table needs none, because it is dropped if its import fails.
 * @type {(upload: Upload, key: string, signal: AbortSignal) => Promise<Imported>}
 */
export function importCsv(upload, key, signal) {
  const { file, options } = upload;
  const rows_per_transaction = file.size <= ONE_TRANSACTION_BYTES ? "all" : "";
  const headers = { "Content-Type": contentType(upload), ...(!options.create && { "Idempotency-Key": key }) };
  const sent = { headers, body: file, signal };
  return request("POST", ingestPath({ ...options, rows_per_transaction, progress: "false" }), sent);
}
