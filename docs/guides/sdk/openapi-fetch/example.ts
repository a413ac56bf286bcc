// Quorate from TypeScript, with openapi-fetch and the types that openapi-typescript makes from openapi.yaml. Its argument
// is the URL of a node.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline/promises';
import { Readable } from 'node:stream';
import type { ReadableStream } from 'node:stream/web';

import createClient from 'openapi-fetch';

import type { components, paths } from './quorate.js';

type Statement = components['schemas']['Statement'];
// Queries can answer with other types, too, which would make `data` a string or an object.
type Json = 'application/json' | 'application/problem+json';
const node = createClient<paths, Json>({ baseUrl: process.argv[2] });

// One transaction. Its key makes it happen once, however often it is sent.
function write(statements: Statement[], key: string = randomUUID()) {
  return node.POST('/v1/transactions', { params: { header: { 'Idempotency-Key': key } }, body: { statements } });
}

// The rows of a result of any size, one by one. Fails if the stream is cut off before it is complete.
async function* stream(sql: string): AsyncGenerator<unknown[]> {
  const { data, error } = await node.POST('/v1/query', {
    body: { sql },
    headers: { Accept: 'application/x-ndjson' },
    parseAs: 'stream',
  });
  if (error) throw new Error(error.detail);
  for await (const text of createInterface({ input: Readable.fromWeb(data as ReadableStream) })) {
    const line = JSON.parse(text);
    if (Array.isArray(line)) yield line;
    else if (line.end) return;
    else if (line.error) throw new Error(line.error.detail);
  }
  throw new Error('the result was cut off');
}

const created = await write([
  { sql: 'CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT, balance INTEGER, version INTEGER)' },
]);
if (created.error) throw new Error(created.error.detail);
console.log('created account');

const key = randomUUID();
const insert: Statement = {
  sql: 'INSERT INTO account VALUES (?, ?, ?, 1), (?, ?, ?, 1)',
  params: [1, 'Ada', 100, 2, 'Grace', 50],
};
const { data: receipt } = await write([insert], key);
console.log('inserted', receipt!.results[0].rows_affected);

// Somebody else has changed the row since this version of it was read.
const { error: problem } = await write([
  { sql: 'UPDATE account SET balance = 0, version = version + 1 WHERE id = ? AND version = ?', params: [1, 7] },
]);
if (problem?.code === 'version_conflict') console.log(`refused: ${problem.code}, ${problem.outcome}`);

const { data: patched } = await node.PATCH('/v1/tables/{table}/rows/{id}', {
  params: { path: { table: 'account', id: '1' }, header: { 'If-Match': '"1"' } },
  body: { balance: 70 },
});
console.log('patched to version', patched!.version);

const { data: answer } = await node.POST('/v1/query', {
  body: { sql: 'SELECT owner, balance FROM account ORDER BY id' },
});
for (const [owner, balance] of answer!.rows as [string, number][]) console.log(owner, balance);

let count = 0;
const numbers = 'WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 200000) SELECT i FROM n';
for await (const _ of stream(numbers)) count++;
console.log('streamed', count, 'rows');

const { data: again } = await write([insert], key);
if (again!.transaction_id === receipt!.transaction_id) console.log('sent again: the same transaction');
