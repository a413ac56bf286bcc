import { toNamedRow, type Value } from './values.js';

export type Json = null | boolean | string | number | bigint | Json[] | { [name: string]: Json };
/** A row by column name. In a column that is declared as JSON, an object or an array is parsed. */
export type ChangeRow = Record<string, Value | Json>;

/** Conditions by column, as in the rows API. */
export type Filters = Readonly<Record<string, string | readonly string[]>>;

/** What a transaction did to one row. `old_key` is there if an update changed the key. */
export type Change<T = ChangeRow> = { table: string; key: ChangeRow; old_key?: ChangeRow } & (
  | { op: 'insert'; before: null; after: T }
  | { op: 'update'; before: T; after: T }
  | { op: 'delete'; before: T; after: null }
);

interface Positioned {
  /** The same on every node. As `after`, it continues exactly after this event. */
  position: string;
  index: number;
}

interface Committed {
  transaction_id: string;
  index: number;
  /** RFC 3339, by the leader's clock. */
  time: string;
  user: string | null;
}

/** All changes of one transaction that pass the filters. */
export interface TransactionEvent<T = ChangeRow> extends Positioned, Committed {
  type: 'transaction';
  changes: Change<T>[];
}

/** A table was created, altered, or dropped (`sql` is null). Read it again. */
export interface DefinitionEvent extends Positioned, Committed {
  type: 'definition';
  table: string;
  sql: string | null;
}

/** The whole database was replaced. Read everything again. */
export interface RestoreEvent extends Positioned {
  type: 'restore';
  time: string;
}

/** Some current rows. With `first`, forget those that you have of this table: after a failover, they begin again. */
export interface RowsEvent<T = ChangeRow> {
  type: 'rows';
  table: string;
  index: number;
  first: boolean;
  rows: { key: ChangeRow; row: T }[];
}

/** Nothing else has happened up to here. The first one tells that the subscription has caught up. */
export interface ProgressEvent extends Positioned {
  type: 'progress';
}

/** Later releases may add types. Ignore those that you do not know. */
export type ChangeEvent<T = ChangeRow> =
  TransactionEvent<T> | DefinitionEvent | RestoreEvent | RowsEvent<T> | ProgressEvent;

export interface FollowOptions {
  /** A node that sends nothing for so long, not even a progress mark, is left for the next one: 15 s unless given. */
  silenceMs?: number;
}

export interface SubscribeOptions extends FollowOptions {
  /** Unless given, all that have a history and that you may read. */
  tables?: string | readonly string[];
  /** For one table, conditions by column as in the rows API: `{ status: 'eq.open', total: ['gte.10', 'lt.100'] }`. */
  filters?: Filters;
  /** The `position` of an event, or the `log_index` of a read or a write. It wins over `rows`. */
  after?: string | number;
  /** Begins with the current rows. */
  rows?: boolean;
}

export interface UndoOptions {
  /** The transaction's index, so that it is found without a search. */
  index?: number;
  /** Changes nothing, and tells what would happen. */
  dry_run?: boolean;
  /** Leaves the rows that have changed since as they are, and restores the others. */
  skip_conflicts?: boolean;
  /** Where it is uncertain which row a reference meant, takes the row that has the key. */
  trust_keys?: boolean;
  /** Makes all calls with this key take effect once together, for as long as the server keeps it. */
  key?: string;
}

/** A row that cannot be put back. */
export interface UndoConflict {
  table: string;
  key: ChangeRow;
  reason: string;
  detail: string;
}

/** What an undo changed, or would change. `changes` and `conflicts` have only the first rows. */
export interface Undo {
  /** Of the new transaction; null if there is none. */
  transaction_id: string | null;
  index: number;
  dry_run: boolean;
  undone: Committed;
  tables: { table: string; inserted: number; updated: number; deleted: number }[];
  changes: Change[];
  changes_total: number;
  conflicts: UndoConflict[];
  conflicts_total: number;
  /** Tables without a history that the transaction also changed. They stay as they are. */
  unrecorded_tables: string[];
  /** Tables that triggers feed from the changed ones, and that may be out of date now. */
  stale_tables?: string[];
  /** Tables whose rows were told by their keys alone, which may have been reused. */
  unverified_tables?: string[];
}

/** An event as it is parsed, before its rows have their values. */
export interface RawEvent {
  type: string;
  position?: string;
  index?: number;
  changes?: Change[];
  rows?: unknown[];
}

/** The same for a result of a live query. */
export interface RawResult extends RawEvent {
  index: number;
  columns: string[];
  rows: unknown[][];
}

export function changesPath({ tables, filters = {}, rows }: SubscribeOptions, after?: string | number): string {
  const query = new URLSearchParams();
  if (tables !== undefined) query.set('tables', [tables].flat().join(','));
  for (const condition of toConditions(filters)) query.append('where', condition);
  if (after !== undefined) query.set('after', String(after));
  else if (rows) query.set('rows', 'true');
  return String(query) === '' ? '/v1/changes' : `/v1/changes?${query}`;
}

export function toConditions(filters: Filters): string[] {
  return Object.entries(filters).flatMap(([column, conditions]) => [conditions].flat().map((each) => `${column}.${each}`));
}

export function toEvent<T>(event: RawEvent): ChangeEvent<T> {
  if (event.type === 'transaction') return { ...event, changes: event.changes?.map(toChange) } as TransactionEvent<T>;
  if (event.type !== 'rows') return event as ChangeEvent<T>;
  const { rows, first = false } = event as RowsEvent;
  const exact = rows.map(({ key, row }) => ({ key: toNamedRow(key), row: toNamedRow(row) }));
  return { ...event, first, rows: exact } as RowsEvent<T>;
}

export function toUndo(answer: Undo): Undo {
  return { ...answer, changes: answer.changes.map(toChange), conflicts: answer.conflicts.map(toConflict) };
}

export function toConflict(conflict: UndoConflict): UndoConflict {
  return { ...conflict, key: toNamedRow(conflict.key) };
}

function toChange(change: Change): Change {
  const { key, old_key, before, after } = change;
  return {
    ...change,
    key: toNamedRow(key),
    ...(old_key && { old_key: toNamedRow(old_key) }),
    before: before && toNamedRow(before),
    after: after && toNamedRow(after),
  };
}
