import type { Row } from './values.js';

/** Rows by column name, the columns, and the index in the replicated log at which they were read. */
export type Rows<T = Row> = T[] & { readonly columns: string[]; readonly log_index: number };

export function toRows<T>(result: { columns?: string[]; rows?: unknown[][] }, log_index: number): Rows<T> {
  const { rows = [] } = result;
  const columns = uniqueNames(result.columns ?? []);
  // Not enumerable, so that the array still looks and compares like one.
  return Object.defineProperties(rows.map((row) => toRow<T>(columns, row)), {
    columns: { value: columns },
    log_index: { value: log_index },
  }) as Rows<T>;
}

export function toRow<T>(columns: string[], values: unknown[]): T {
  return Object.fromEntries(columns.map((column, i) => [column, values[i]])) as T;
}

/** Of several columns `id`, the last keeps its name, as in an object. The others become `id:1`, `id:2` and so on. */
export function uniqueNames(columns: string[]): string[] {
  const last = new Map(columns.map((name, position) => [name, position]));
  const numbers = new Map<string, number>();
  return columns.map((name, position) => {
    if (last.get(name) === position) return name;
    let number = (numbers.get(name) ?? 0) + 1;
    while (last.has(`${name}:${number}`)) number++;
    numbers.set(name, number);
    return `${name}:${number}`;
  });
}
