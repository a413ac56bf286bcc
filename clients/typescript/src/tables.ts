import type { Calls } from './calls.js';
import { type ChangeRow, type Filters, type Json, toConditions } from './history.js';
import type { Reply, Request } from './http.js';
import { fromJsonWithRows, type Param, toBase64, toJson, toJsonWithRows, toNamedRow } from './values.js';

const PAGE_ROWS = 1000;
const INSERT = { method: 'POST', status: 201 };
const BATCH = { method: 'POST', status: 200 };
const PATCH = { method: 'PATCH', status: 200 };
const REPLACE = { method: 'PUT', status: 200 };
const DELETE = { method: 'DELETE', status: 204 };

type Names = string | readonly string[];
type KeyPart = Exclude<Param, null>;
type Query = Record<string, string | number | string[] | undefined>;

/** The primary key, as an array if it has several columns, or else the row id. */
export type RowId = KeyPart | readonly KeyPart[];
/** Some columns of a row. Those that are undefined are omitted. */
export type RowValues<T = ChangeRow> = string extends keyof T
  ? { readonly [column: string]: Param | Json | object | undefined }
  : { readonly [Column in keyof T]?: T[Column] | (string extends T[Column] ? Date : never) };

export interface GetOptions {
  /** A time or a `log_index`, if the table has a history. */
  as_of?: string | number | Date;
}

export interface ListOptions extends GetOptions {
  /** Conditions by column: `{ status: 'eq.open', total: ['gte.10', 'lt.100'] }`. */
  filters?: Filters;
  /** Columns, such as 'year.desc'. The primary key is the default, and breaks ties. */
  order?: Names;
  /** Those to return, instead of all. */
  columns?: Names;
  /** Tables whose related rows to include. */
  embed?: Names;
  /** Rows per request: 1,000 unless given. */
  pageSize?: number;
}

export interface WriteOptions {
  /** Makes all calls with this key take effect once together, for as long as the server keeps it. */
  key?: string;
}

export interface ChangeOptions extends WriteOptions {
  /** The `etag` or the `version` that you have read, or '*' for any. Null is refused. */
  if_match: string | number | bigint | null;
}

export interface BatchOptions extends WriteOptions {
  /** Returns only their number. Otherwise the returned rows have at most 1 MiB. */
  omit_rows?: boolean;
}

/** A row as it is stored. */
export interface StoredRow<T = ChangeRow> {
  row: T;
  /** For `if_match`. */
  etag: string | null;
  log_index: number;
}

/** What `insertMany` or `upsert` did. With `omit_rows`, `rows` is empty. */
export interface WrittenRows<T = ChangeRow> {
  rows_affected: number;
  rows: T[];
  log_index: number;
}

/**
 * The rows of one table, from `Client.table`. A row or table that does not exist throws 'not_found'. Each write takes
 * effect once. In a column that is declared as JSON, objects and arrays are parsed.
 */
export class Table<T = ChangeRow> {
  readonly #calls: Calls;
  readonly #path: string;

  constructor(calls: Calls, name: string) {
    if (['', '.', '..'].includes(name)) throw new RangeError(`A URL cannot name the table '${name}'. Use SQL.`);
    this.#calls = calls;
    this.#path = `/v1/tables/${encodeURIComponent(name)}`;
  }

  /** All rows that match, fetched page by page. Each page is read from its own snapshot. */
  async *list<Listed = T>(options: ListOptions = {}): AsyncGenerator<Listed, void> {
    const { filters = {}, pageSize = PAGE_ROWS } = options;
    const [order, columns, embed] = [options.order, options.columns, options.embed].map(joined);
    const embedded = embed?.split(',') ?? [];
    const query = { where: toConditions(filters), order, columns, embed, as_of: pointInTime(options), limit: pageSize };
    let cursor: string | null | undefined;
    while (cursor !== null) {
      type Page = { rows: Record<string, object | null>[]; next_cursor: string | null };
      const page: Page = (await this.#read<Page>('/rows', { ...query, cursor })).body;
      for (const row of page.rows) {
        const related = Object.entries(row).filter(([name]) => embedded.includes(name));
        yield { ...toNamedRow(row), ...Object.fromEntries(related.map(([name, rows]) => [name, toRelated(rows)])) };
      }
      cursor = page.next_cursor;
    }
  }

  /** The number of rows that match. */
  async count(filters: Filters = {}): Promise<number> {
    const query = { where: toConditions(filters), count: 'exact', limit: 1 };
    return (await this.#read<{ total: number }>('/rows', query)).body.total;
  }

  async get(id: RowId, options: GetOptions = {}): Promise<StoredRow<T>> {
    return toStored(await this.#read(rowPath(id), { as_of: pointInTime(options) }));
  }

  /** Omitted columns get their defaults. */
  async insert(row: RowValues<T>, options: WriteOptions = {}): Promise<StoredRow<T>> {
    return toStored(await this.#write(INSERT, '/rows', row, options));
  }

  /** Inserts all rows, or none. */
  insertMany(
    rows: readonly RowValues<T>[], options: BatchOptions & { skip_existing?: boolean } = {},
  ): Promise<WrittenRows<T>> {
    return this.#writeMany(rows, { if_exists: options.skip_existing ? 'skip' : 'fail' }, options);
  }

  /** Like `insertMany`, but updates the rows that exist. `on` names unique columns other than the primary key. */
  upsert(
    rows: RowValues<T> | readonly RowValues<T>[], options: BatchOptions & { on?: Names } = {},
  ): Promise<WrittenRows<T>> {
    const unique = [options.on ?? []].flat();
    return this.#writeMany([rows].flat(), { if_exists: 'update', ...(unique.length > 0 && { key: unique }) }, options);
  }

  /** Changes some columns. Throws 'precondition_failed' if the row has changed. */
  async patch(id: RowId, changes: RowValues<T>, options: ChangeOptions): Promise<StoredRow<T>> {
    return toStored(await this.#write(PATCH, rowPath(id), changes, options, ifMatch(options)));
  }

  /** Like `patch`, but omitted columns get their defaults. */
  async replace(id: RowId, row: RowValues<T>, options: ChangeOptions): Promise<StoredRow<T>> {
    return toStored(await this.#write(REPLACE, rowPath(id), row, options, ifMatch(options)));
  }

  /** Throws 'precondition_failed' if the row has changed. */
  async delete(id: RowId, options: ChangeOptions): Promise<void> {
    await this.#write(DELETE, rowPath(id), undefined, options, ifMatch(options));
  }

  #read<Body>(path: string, query: Query): Promise<Reply<Body>> {
    const search = new URLSearchParams();
    for (const [name, values] of Object.entries({ ...query, ...this.#calls.readOptions() })) {
      for (const value of [values ?? []].flat()) search.append(name, String(value));
    }
    const request = (timeoutMs: number) => ({ path: `${this.#path}${path}?${search}&timeout_ms=${timeoutMs}` });
    return this.#calls.send({ request, parse: fromJsonWithRows });
  }

  #write<Body>(
    change: Request['change'], path: string, fields: object | undefined, { key }: WriteOptions, headers = {},
  ): Promise<Reply<Body>> {
    const body = fields && toJsonWithRows(fields);
    const request = (timeoutMs: number) => ({ path: `${this.#path}${path}?timeout_ms=${timeoutMs}`, body });
    const parse = (text: string) => (change === DELETE ? undefined : fromJsonWithRows(text));
    return this.#calls.writeOnce({ request, parse, change, headers }, key);
  }

  async #writeMany(rows: readonly unknown[], fields: object, options: BatchOptions): Promise<WrittenRows<T>> {
    if (rows.length === 0) return { rows_affected: 0, rows: [], log_index: 0 };
    type Written = { rows_affected: number; rows?: object[]; index: number };
    const { body } = await this.#write<Written>(BATCH, '/batch', { rows, ...fields, omit_rows: options.omit_rows }, options);
    return { rows_affected: body.rows_affected, rows: body.rows?.map(toNamedRow) ?? [], log_index: body.index };
  }
}

function toStored<T>({ body, etag, index }: Reply<object>): StoredRow<T> {
  return { row: toNamedRow(body), etag, log_index: index };
}

function toRelated(rows: object | null): unknown {
  return Array.isArray(rows) ? rows.map(toNamedRow) : rows && toNamedRow(rows);
}

function joined(names: Names = []): string | undefined {
  return [names].flat().join(',') || undefined;
}

function pointInTime({ as_of }: GetOptions): string | number | undefined {
  return as_of instanceof Date ? as_of.toISOString() : as_of;
}

function ifMatch(options: ChangeOptions | undefined): Record<string, string> {
  const tag = options?.if_match;
  if (tag === undefined || tag === null) throw new TypeError("if_match must be an etag, a version, or '*' for any.");
  return { 'If-Match': typeof tag === 'string' ? tag : `"${tag}"` };
}

function rowPath(id: RowId): string {
  return `/rows/${[id].flat().map(toPart).join(',')}`;
}

function toPart(value: unknown): string {
  if (value instanceof Uint8Array) return `base64:${encodeURIComponent(toBase64(value))}`;
  if (typeof value === 'bigint') return String(value);
  const [plain] = JSON.parse(toJson([value]));
  if (typeof plain === 'object') throw new TypeError(`${value} is not the id of a row.`);
  // The prefix keeps '42' a text, and '..' from changing the path.
  return typeof plain === 'string' ? `text:${encodeURIComponent(plain)}` : encodeURIComponent(Number(plain));
}
