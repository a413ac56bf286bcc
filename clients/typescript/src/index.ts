export { Client, type Options, type Result, type Statement, type TransactionOptions } from './client.js';
export type { CreateOptions, Database, ForkOptions } from './databases.js';
export { type Problem, QuorateError } from './errors.js';
export type {
  Change, ChangeEvent, ChangeRow, DefinitionEvent, Json, ProgressEvent, RestoreEvent, RowsEvent, SubscribeOptions,
  TransactionEvent, Undo, UndoConflict, UndoOptions,
} from './history.js';
export type { Rows } from './rows.js';
export type { FollowOptions, Subscription } from './subscription.js';
export type { Param, Params, Row, Value } from './values.js';
