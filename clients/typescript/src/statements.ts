import { type Rows, toRows } from './rows.js';
import type { Params, Row } from './values.js';

/** A statement of a transaction. The server's /openapi.yaml explains its fields. */
export interface Statement {
  sql: string;
  params?: Params;
  params_batch?: readonly Params[];
  expect_rows?: number;
  allow_no_rows?: boolean;
}

/** What one statement did. `rows` are those of SELECT and RETURNING. */
export interface Result<T = Row> {
  rows_affected: number;
  last_insert_id: number | bigint;
  rows: Rows<T>;
  /** The transaction's index in the replicated log. */
  log_index: number;
  /** The transaction's id, which `undo` takes. */
  transaction_id: string;
}

/** A result as the server sends it. */
export interface RawStatementResult {
  rows_affected: number;
  last_insert_id: number | bigint;
  columns?: string[];
  rows?: unknown[][];
}

/** The response to a commit. */
export interface Receipt {
  results: RawStatementResult[];
  index: number;
  transaction_id: string;
}

export function toResult<T>(result: RawStatementResult, log_index: number, transaction_id: string): Result<T> {
  const { rows_affected, last_insert_id } = result;
  return { rows_affected, last_insert_id, rows: toRows<T>(result, log_index), log_index, transaction_id };
}
