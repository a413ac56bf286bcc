// The requests of a read-only transaction. They use libSQL's protocol, because only there does a node keep a snapshot
// between requests, and refuse writes.
import type { Call } from './calls.js';
import { QuorateError } from './errors.js';
import type { Reply } from './http.js';
import { type Result, toResult } from './statements.js';
import { fromObject, type Params, toBase64, toJson } from './values.js';

const PATH = '/v2/pipeline';
// The others are 'sql_error'.
const CODES: Record<string, string> = {
  SQLITE_BUSY: 'version_conflict', SQLITE_READONLY: 'forbidden_sql', SQLITE_AUTH: 'not_permitted',
  SQLITE_INTERRUPT: 'statement_timeout', SQLITE_TOOBIG: 'limit_exceeded', ARGS_INVALID: 'parameter_mismatch',
  RESPONSE_TOO_LARGE: 'result_too_large',
};

type TypedValue =
  | { type: 'null' }
  | { type: 'integer' | 'text'; value: string }
  | { type: 'float'; value: number }
  | { type: 'blob'; base64: string };

interface Pipeline {
  baton: string;
  results: (
    | { type: 'ok'; response: { result?: { cols: { name: string }[]; rows: TypedValue[][] }; is_autocommit?: boolean } }
    | { type: 'error'; error: { code: string; message: string } }
  )[];
}

/** Without a baton, it begins the transaction. */
export function reading(baton: string | undefined, sql: string, params: Params): Call<Pipeline> {
  const named = (entries: [string, unknown][]) =>
    entries.filter(([, value]) => value !== undefined).map(([name, value]) => ({ name, value: encode(value) }));
  const values = Array.isArray(params)
    ? { args: Array.from(params, encode) } : { named_args: named(Object.entries(params)) };
  const begin = baton === undefined ? [execute('BEGIN TRANSACTION READONLY')] : [];
  return pipeline(baton, [...begin, execute(sql, values), { type: 'get_autocommit' }]);
}

export function ending(baton: string): Call<Pipeline> {
  return pipeline(baton, [execute('ROLLBACK'), { type: 'close' }]);
}

/** Throws if the statement has ended the transaction: with that baton, later ones could write. */
export function nextBaton({ body }: Reply<Pipeline>): string {
  if (!body.results.some((each) => each.type === 'ok' && each.response.is_autocommit)) return body.baton;
  const detail = 'SQL cannot end this transaction. Call commit() or rollback().';
  throw new QuorateError({ code: 'forbidden_sql', detail, outcome: 'not_applied', retryable: false });
}

/** Throws the error that the response contains. */
export function resultOf<T>({ body, index }: Reply<Pipeline>): Result<T> {
  const result = body.results.map((each) => {
    if (each.type === 'ok') return each.response.result;
    const { code, message } = each.error;
    throw new QuorateError({
      code: CODES[code] ?? 'sql_error', detail: message, outcome: 'not_applied', retryable: false,
      ...(code === 'SQLITE_READONLY' && { reason: 'read_only' }),
    });
  }).at(-2);
  const columns = result?.cols.map(({ name }) => name);
  const rows = result?.rows.map((row) => row.map(decode));
  return toResult({ rows_affected: 0, last_insert_id: 0, columns, rows }, index, '');
}

function execute(sql: string, values: object = {}): object {
  return { type: 'execute', stmt: { sql, ...values } };
}

function pipeline(baton: string | undefined, requests: object[]): Call<Pipeline> {
  const body = JSON.stringify({ baton, requests });
  return { request: () => ({ path: PATH, body }), parse: JSON.parse };
}

function encode(value: unknown): TypedValue {
  if (value instanceof Uint8Array) return { type: 'blob', base64: toBase64(value) };
  if (typeof value === 'bigint') return { type: 'integer', value: String(value) };
  // It converts and refuses what other statements do.
  const [plain] = JSON.parse(toJson([value]));
  if (plain === null) return { type: 'null' };
  if (typeof plain === 'string') return { type: 'text', value: plain };
  if (typeof plain === 'object') throw new TypeError(`A read-only transaction does not accept ${value} as a parameter.`);
  const number = Number(plain);
  return Number.isSafeInteger(number) ? { type: 'integer', value: String(number) } : { type: 'float', value: number };
}

function decode(value: TypedValue): unknown {
  if (value.type === 'null') return null;
  if (value.type === 'blob') return fromObject(value);
  if (value.type !== 'integer') return value.value;
  return Number.isSafeInteger(Number(value.value)) ? Number(value.value) : BigInt(value.value);
}
