// What only the TypeScript client has. It is compiled against the installed package, and prints what it finds.
import { Client, type RowValues } from 'quorate';

interface Visit {
  id: number;
  at: string;
}

const db = new Client();
const visits = db.table<Visit>('visit');
const at = new Date('2030-01-02T03:04:05.678Z');
const nameOf = (error: Error) => error.name;
await db.execute('CREATE TABLE visit (id INTEGER PRIMARY KEY, at TEXT)');

const { row } = await visits.insert({ at });
const [echo] = await db.runTransaction((tx) => tx.query('SELECT ? AS at', [at]), { readOnly: true });
console.log(row.at, echo?.at);

const invalid = new Date(Number.NaN);
console.log(await db.query('SELECT ?', [invalid]).catch(nameOf), await visits.insert({ at: invalid }).catch(nameOf));

// @ts-expect-error: the table has no such column.
export const misspelt: RowValues<Visit> = { when: at };

{
  await using tx = db.begin();
  await tx.execute('DELETE FROM visit');
}
console.log('rows', await visits.count());

const [odd] = await db.query('SELECT NULL AS __proto__');
console.log(Object.keys(odd ?? {}).join(), Object.getPrototypeOf(odd) === Object.prototype);

let waiting: Promise<IteratorResult<unknown>>;
{
  using results = db.live('SELECT * FROM visit');
  await results.next();
  waiting = results.next();
}
console.log('subscription ended', (await waiting).done);
{
  using other = new Client();
  const results = other.live('SELECT * FROM visit');
  await results.next();
  waiting = results.next();
}
console.log('client ended', (await waiting).done);
