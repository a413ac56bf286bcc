// An ordinary Drizzle application. Only its URL says that it runs on Quorate: node shop.js http://127.0.0.1:8080
import { createClient } from "@libsql/client/web";
import { eq, sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/libsql/web";
import { integer, sqliteTable, text } from "drizzle-orm/sqlite-core";

const account = sqliteTable("account", { id: integer().primaryKey(), owner: text().notNull(), balance: integer().notNull() });
const transfer = sqliteTable("transfer", { id: integer().primaryKey(), amount: integer().notNull(), at: text().notNull() });

const client = createClient({ url: process.argv[2] });
const db = drizzle(client);

await client.migrate([
  "CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT NOT NULL, balance INTEGER NOT NULL CHECK (balance >= 0))",
  "CREATE TABLE transfer (id INTEGER PRIMARY KEY, amount INTEGER NOT NULL, at TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP)",
]);
await db.insert(account).values([{ owner: "Ada", balance: 1000 }, { owner: "Grace", balance: 1000 }]);

// A transaction that reads, decides, and then writes. If somebody else has changed what it has read, it begins again.
async function move(id, amount) {
  for (;;) {
    try {
      return await db.transaction(async (tx) => {
        const [from] = await tx.select().from(account).where(eq(account.id, amount > 0 ? 1 : 2));
        if (from.balance < Math.abs(amount)) return;
        await tx.update(account).set({ balance: sql`${account.balance} - ${amount}` }).where(eq(account.id, 1));
        await tx.update(account).set({ balance: sql`${account.balance} + ${amount}` }).where(eq(account.id, 2));
        await tx.insert(transfer).values({ id, amount, at: sql`datetime('now')` });
      });
    } catch (error) {
      const code = error.code ?? error.cause?.code;
      if (code !== "SQLITE_BUSY") throw error;
      await new Promise((done) => setTimeout(done, 20 * Math.random()));
    }
  }
}

let next = 1;
async function work() {
  while (next <= 300) {
    const id = next++;
    await move(id, (id % 2 ? 1 : -1) * (id % 7 + 1));
    if (id % 100 === 0) console.log(`${id} transfers`);
  }
}
await Promise.all([work(), work(), work()]);

const [{ count, moved }] = await db.select({ count: sql`count(*)`, moved: sql`sum(amount)` }).from(transfer);
const balances = (await db.select().from(account)).map((row) => row.balance);
console.log(`${count} transfers moved ${moved}: ${balances.join(" and ")}`);
