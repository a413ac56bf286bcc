// What applications do with libSQL's published clients, on a WebSocket: node libsql_web_socket.mjs ws://HOST:PORT
import assert from "node:assert/strict";
import { createClient } from "@libsql/client/web";
import { openWs } from "@libsql/hrana-client";

const url = process.argv[2];
const client = createClient({ url });
await client.executeMultiple("CREATE TABLE note (id INTEGER PRIMARY KEY, body UNIQUE); INSERT INTO note VALUES (0, 0)");

const ids = Array.from({ length: 100 }, (_, i) => i + 1);
await Promise.all(ids.map((id) => client.execute({ sql: "INSERT INTO note VALUES (:id, :id)", args: { id } })));

const insert = (body) => ({ sql: "INSERT INTO note (body) VALUES (?)", args: [body] });
await assert.rejects(client.batch([insert("lost"), insert(1)], "write"), { code: "SQLITE_CONSTRAINT" });

for (const end of ["commit", "rollback", "close"]) {
  const transaction = await client.transaction("write");
  await transaction.execute(insert(end));
  assert.equal((await client.execute({ sql: "SELECT * FROM note WHERE body = ?", args: [end] })).rows.length, 0);
  await transaction[end]();
}
const { rows } = await client.execute("SELECT body FROM note WHERE id > 100");
assert.deepEqual(
  rows.map((row) => row.body),
  ["commit"],
);
client.close();

// Cursors came with version 3, which only the client below that one asks for.
const hrana = openWs(url, undefined, 3);
assert.equal(await hrana.getVersion(), 3);
const batch = hrana.openStream().batch(true);
const steps = [batch.step().run([insert().sql, ["last"]]), batch.step().query("SELECT id FROM note")];
await batch.execute();
const [inserted, all] = await Promise.all(steps);
hrana.close();
console.log(`${all.rows.length} notes, the last is ${inserted.lastInsertRowid}`);
