export { Client, type Options, type TransactionOptions } from './client.js';
export type { CreateOptions, Database, ForkOptions } from './databases.js';
export { type Problem, QuorateError } from './errors.js';
export type {
  Change, ChangeEvent, ChangeRow, DefinitionEvent, Filters, FollowOptions, Json, ProgressEvent, RestoreEvent,
  RowsEvent, SubscribeOptions, TransactionEvent, Undo, UndoConflict, UndoOptions,
} from './history.js';
export type { Rows } from './rows.js';
export type { Result, Statement } from './statements.js';
export type { Subscription } from './subscription.js';
export type {
  BatchOptions, ChangeOptions, GetOptions, ListOptions, RowId, RowValues, StoredRow, Table, WriteOptions, WrittenRows,
} from './tables.js';
export type { BeginOptions, RunOptions, Transaction } from './transactions.js';
export type { Param, Params, Row, Value } from './values.js';
