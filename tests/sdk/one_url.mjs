// An application of @libsql/client without a retry loop. Its 16 workers run until the standard input ends. It prints a
// line for each operation: [kind, the marks of the rows that it writes, the error or null, milliseconds].
import process from "node:process";
import { createClient } from "@libsql/client";

const WORKERS = 16;
const ACCOUNTS = 4;
const client = createClient({ url: process.argv[2], authToken: process.env.TOKEN });

// Nothing is unique in this table, so a write that runs twice shows.
const insert = (mark) => ({ sql: "INSERT INTO entry (mark) VALUES (?)", args: [mark] });
const add = (id, amount) => ({ sql: "UPDATE account SET balance = balance + ? WHERE id = ?", args: [amount, id] });
const anyAccount = () => Math.floor(Math.random() * ACCOUNTS);

function expect(holds, what) {
  if (!holds) throw new Error(`wrong result: ${what}`);
}

async function inTransaction(mode, work) {
  const transaction = await client.transaction(mode);
  try {
    await work(transaction);
    await transaction.commit();
  } finally {
    transaction.close();
  }
}

// Each kind has the number of its marks, and its work.
const KINDS = {
  execute: [1, async ([mark]) => {
    const { rowsAffected, lastInsertRowid } = await client.execute(insert(mark));
    const { rows } = await client.execute({ sql: "SELECT mark FROM entry WHERE id = ?", args: [lastInsertRowid] });
    expect(rowsAffected === 1 && rows[0]?.mark === mark, "the row id of an insert");
  }],
  batch: [2, (marks) => client.batch([add(anyAccount(), -1), add(anyAccount(), 1), ...marks.map(insert)], "write")],
  script: [2, (marks) =>
    client.executeMultiple(marks.map((mark) => `INSERT INTO entry (mark) VALUES ('${mark}');`).join(""))],
  transaction: [1, ([mark]) => inTransaction("write", async (transaction) => {
    const id = anyAccount();
    const { rows } = await transaction.execute({ sql: "SELECT balance FROM account WHERE id = ?", args: [id] });
    await transaction.execute({ sql: "UPDATE account SET balance = ? WHERE id = ?", args: [rows[0].balance - 1, id] });
    await transaction.execute(add(anyAccount(), 1));
    await transaction.execute(insert(mark));
  })],
  "long transaction": [20, (marks) => inTransaction("write", async (transaction) => {
    await transaction.batch(marks.slice(0, -2).map(insert));
    for (const mark of marks.slice(-2)) await transaction.execute(insert(mark));
  })],
  "read batch": [0, async () => {
    const parts = await client.batch(["id = 0", "id > 0"].map((it) => `SELECT sum(balance) FROM account WHERE ${it}`), "read");
    expect(parts[0].rows[0][0] + parts[1].rows[0][0] === 0, "the sum of all balances");
  }],
  // Its results do not change. One whose results have changed cannot outlive its node: docs/reference/proxies.md.
  "read transaction": [0, () => inTransaction("read", async (transaction) => {
    for (let i = 0; i < 2; i++) {
      const { rows } = await transaction.execute("SELECT sum(balance) FROM account");
      expect(rows[0][0] === 0, "the sum of all balances");
    }
  })],
};

let isOver = false;
process.stdin.on("end", () => { isOver = true; }).resume();

async function work(worker) {
  const kinds = Object.entries(KINDS);
  for (let round = 0; !isOver; round++) {
    const [kind, [count, run]] = kinds[Math.floor(Math.random() * kinds.length)];
    const marks = Array.from({ length: count }, (_, i) => `${process.pid}-${worker}-${round}-${i}`);
    const began = Date.now();
    const error = await run(marks).then(() => null, (thrown) => `${thrown} ${thrown.cause ?? ""}`);
    console.log(JSON.stringify([kind, marks, error, Date.now() - began]));
  }
}

await Promise.all(Array.from({ length: WORKERS }, (_, worker) => work(worker)));
client.close();
