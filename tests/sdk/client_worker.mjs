// Calls the TypeScript client as each line of its input says, and prints the results as JSON. Calls run side by side.
import { createInterface } from 'node:readline';

import { Client } from 'quorate';

const { urls, ...options } = JSON.parse(process.argv[2]);
const db = new Client(urls, options);

let subscription;

// What JSON has no form for, as text that tells its type.
function describe(_, value) {
  if (typeof value === 'bigint') return `integer ${value}`;
  if (value instanceof Uint8Array) return `bytes ${Buffer.from(value).toString('hex')}`;
  return value === Infinity ? 'infinity' : value;
}

const calls = {
  async count(sql) {
    let count = 0;
    for await (const _ of db.stream(sql)) count++;
    return count;
  },

  // Writes the values of a row as they were read.
  async copy(select, insert) {
    const [row] = await db.query(select);
    await db.execute(insert, Object.values(row));
  },

  async insert(sql, rows) {
    await db.execute(sql, undefined, { params_batch: rows });
  },

  async subscribe({ silence_s, ...more }) {
    subscription = db.subscribe({ ...more, silenceMs: silence_s && silence_s * 1000 });
  },

  async live(sql, params) {
    subscription = db.live(sql, params);
  },

  // The next item of the subscription, or null at its end.
  async take() {
    return (await subscription.next()).value ?? null;
  },

  // Calls a method of the client of another database.
  async on(database, call, ...given) {
    return db.forDatabase(database)[call](...given);
  },

  // Calls a method by its name in Python.
  async manage(call, given, options = {}) {
    return (await db[call.replace('_d', 'D')](...given, options)) ?? null;
  },

  async construct(others, more) {
    new Client(others, more);
  },

  async unsubscribe() {
    subscription.close();
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  const call = calls[request.call] ?? db[request.call].bind(db);
  call(...request.arguments)
    .then((result) => ({ result }), (error) => ({ error: { text: error.message, kind: error.name, ...error } }))
    .then((answer) => console.log(JSON.stringify({ id: request.id, ...answer }, describe)));
}
