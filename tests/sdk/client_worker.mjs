// Calls the TypeScript client as each line of its input says, and prints the results as JSON. Calls run side by side.
import { createInterface } from 'node:readline';

import { Client } from 'quorate';

const { urls, ...options } = JSON.parse(process.argv[2]);
const db = new Client(urls ?? undefined, options);

let subscription;
const transactions = [];

// What JSON has no form for, as text that tells its type.
function describe(_, value) {
  if (typeof value === 'bigint') return `integer ${value}`;
  if (value instanceof Uint8Array) return `bytes ${Buffer.from(value).toString('hex')}`;
  return value === Infinity ? 'infinity' : value;
}

async function collect(rows) {
  const all = [];
  for await (const row of rows) all.push(row);
  return all;
}

// The reverse of `describe`.
function restore(_, value) {
  const [kind, text] = typeof value === 'string' ? value.split(' ') : [];
  if (kind === 'integer') return BigInt(text);
  return kind === 'bytes' ? Buffer.from(text, 'hex') : value;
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

  async begin(readOnly = false) {
    transactions.push(db.begin({ readOnly }));
  },

  // Calls a method of the latest transaction.
  async tx(call, ...given) {
    return transactions.at(-1)[call](...given);
  },

  async receipt() {
    const { transaction_id = null, log_index = null } = transactions.at(-1);
    return { transaction_id, log_index };
  },

  async runs() {
    return transactions.length;
  },

  // Returns the rows of the last step. Each is SQL, or has `throw`, `ignoring` or, in the first run, `outside`.
  async run(steps, attempts = 10, readOnly = false) {
    return db.runTransaction(async (tx) => {
      transactions.push(tx);
      let rows;
      for (const step of steps) {
        if (typeof step === 'string') rows = await tx.query(step);
        else if (step.throw) throw new Error(step.throw);
        else if (step.ignoring) await tx.execute(step.ignoring).catch(() => {});
        else if (transactions.length === 1) await db.execute(step.outside);
      }
      return rows;
    }, { attempts, readOnly });
  },

  // Writes balances that it has read, so a lost update shows.
  async transfer(source, target, note) {
    await db.runTransaction(async (tx) => {
      for (const [account, amount] of [[source, -1], [target, 1]]) {
        const [{ balance }] = await tx.query('SELECT balance FROM account WHERE id = ?', [account]);
        await tx.execute('UPDATE account SET balance = ? WHERE id = ?', [balance + amount, account]);
      }
      await tx.execute('INSERT INTO transfer VALUES (?, ?, ?)', [source, target, note]);
    }, { attempts: 100 });
  },

  // The sum of the balances, read by calls that overlap.
  async audit(accounts) {
    return db.runTransaction(async (tx) => {
      const read = (_, id) => tx.query('SELECT balance FROM account WHERE id = :id', { id });
      return (await Promise.all(Array.from({ length: accounts }, read))).reduce((sum, [row]) => sum + row.balance, 0);
    }, { readOnly: true, attempts: 100 });
  },

  // Reads a row in a transaction, and passes its values as parameters.
  async echo(sql, readOnly) {
    return db.runTransaction(async (tx) => {
      const [row] = await tx.query(sql);
      return tx.query(`SELECT ${Object.keys(row).map((name) => `? AS ${name}`)}`, Object.values(row));
    }, { readOnly });
  },

  async streamed(sql) {
    return collect(db.stream(sql));
  },

  async columns(sql) {
    return (await db.query(sql)).columns;
  },

  // Calls a method by its name in Python.
  async table(name, call, given, { page_size, ...options }) {
    const values = JSON.parse(JSON.stringify(given), restore);
    if (call === 'list') return collect(db.table(name).list({ ...options, filters: values[0], pageSize: page_size }));
    return db.table(name)[call.replace('_m', 'M')](...values, options);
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
