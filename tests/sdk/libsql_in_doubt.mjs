// Once its standard input ends, sends a batch and a migration that fail, and prints their errors. An unhandled rejection
// would end the process.
import { once } from "node:events";
import process from "node:process";
import { createClient } from "@libsql/client";

const client = createClient({ url: process.argv[2] });
await client.execute("SELECT 1");
console.log("connected");
await once(process.stdin.resume(), "end");
const statements = ["INSERT INTO item VALUES (1)", "INSERT INTO item VALUES (2)"];
const results = await Promise.allSettled([client.batch(statements, "write"), client.migrate(statements)]);
console.log(results.map((result) => result.reason?.code).join(" "));
client.close();
