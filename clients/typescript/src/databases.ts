// The server has further rules. These keep a name from changing the path that it is put into.
const NAME = /^(?!\.\.?$)[\w.-]{1,128}$/;

/** One database of a cluster. */
export interface Database {
  name: string;
  /** Differs from that of any earlier database with this name. */
  id: string;
  /** Its size. */
  bytes: number;
  /** The size that writes must not exceed. */
  max_bytes: number | null;
  /** RFC 3339; null for 'main'. */
  created_at: string | null;
}

export interface CreateOptions {
  /** Refuses writes that would make it larger. */
  max_bytes?: number;
}

export interface ForkOptions extends CreateOptions {
  /** A time or a `log_index`, to copy from the server's continuous backup. */
  at?: string | number | Date;
  /** Takes the place of `attemptTimeoutMs`: an hour unless given. */
  copyTimeoutMs?: number;
}

export function checkedName(name: string): string {
  if (typeof name === 'string' && NAME.test(name)) return name;
  throw new RangeError(`'${name}' is not the name of a database: 1 to 128 letters, digits, '.', '_' and '-'`);
}

export function databasePath(name: string): string {
  return `/v1/databases/${checkedName(name)}`;
}

/** What comes before each route of data. */
export function dataPrefix(database: string): string {
  return `/db/${checkedName(database)}`;
}
