// Like ../connection.py, with better-sqlite3.
const readline = require("node:readline");
const Database = require("better-sqlite3");

let database;

function run(sql) {
  try {
    database ??= new Database(process.argv[2], { timeout: Number(process.argv[3]) * 1000 });
    const statement = database.prepare(sql);
    if (statement.reader) return statement.raw().all();
    statement.run();
    return [];
  } catch (error) {
    return `${error.code}: ${error.message}`;
  }
}

readline.createInterface({ input: process.stdin }).on("line", (line) => {
  console.log(JSON.stringify(run(JSON.parse(line))));
});
