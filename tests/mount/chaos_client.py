"""chaos_client.py FILE SEED JOURNAL: an application that uses one database until it is killed.

Each transfer adds a row to the ledger with the balances that it has read, so that a checker can replay it. The journal
gets a line before and after each transfer, and one for each read."""

import random
import sqlite3
import sys
import time
import zlib

from chaos_journal import Journal

ACCOUNTS = 24
ROWS = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {}) "


def fingerprint(balances):
    return zlib.crc32(repr(list(balances)).encode())


def transfer(database, rng, name, journal):
    source, target = rng.sample(range(ACCOUNTS), 2)
    amount = rng.randrange(1, 100)
    database.execute(rng.choice(["BEGIN IMMEDIATE"] * 4 + ["BEGIN"]))
    [(last,)] = database.execute("SELECT coalesce(max(n), 0) FROM ledger").fetchall()
    seen = [database.execute("SELECT balance FROM account WHERE id = ?", (each,)).fetchall()[0][0]
            for each in (source, target)]
    database.execute("UPDATE account SET balance = ? WHERE id = ?", (seen[0] - amount, source))
    if rng.random() < 0.02:
        database.execute(ROWS.format(rng.choice([50, 1500])) + "INSERT INTO bulk SELECT randomblob(900) FROM n")
    if rng.random() < 0.05:
        database.execute("SAVEPOINT inner")
        for _ in range(2):
            database.execute("UPDATE account SET balance = balance + 1")
            database.execute(ROWS.format(30) + "INSERT INTO bulk SELECT randomblob(900) FROM n")
        database.execute("ROLLBACK TO inner")
    database.execute("UPDATE account SET balance = ? WHERE id = ?", (seen[1] + amount, target))
    database.execute("INSERT INTO ledger VALUES (?, ?, ?, ?, ?, ?, ?)", (last + 1, name, source, target, amount, *seen))
    journal("committing", name)
    database.execute("COMMIT")
    journal("acknowledged", name)


def read(database, journal):
    began_ns = time.monotonic_ns()
    database.execute("BEGIN")
    [(last,)] = database.execute("SELECT coalesce(max(n), 0) FROM ledger").fetchall()
    balances = [balance for (balance,) in database.execute("SELECT balance FROM account ORDER BY id").fetchall()]
    database.execute("COMMIT")
    journal("read", last, fingerprint(balances), began_ns)


def disturb(database, rng):
    table = f"t{rng.randrange(3)}"
    end = rng.choice(["COMMIT", "ROLLBACK"])
    database.executescript(rng.choice([
        f"CREATE TABLE IF NOT EXISTS {table} (x); CREATE INDEX IF NOT EXISTS {table}_x ON {table} (x, length(x));"
        + ROWS.format(80) + f"INSERT INTO {table} SELECT hex(randomblob(40)) FROM n",
        f"DROP TABLE IF EXISTS {table}",
        "BEGIN IMMEDIATE;" + ROWS.format(200) + "INSERT INTO bulk SELECT randomblob(700) FROM n;"
        f"UPDATE bulk SET x = randomblob(900) WHERE rowid % 3 = 0; {end}",
        "BEGIN IMMEDIATE; SAVEPOINT a; UPDATE bulk SET x = randomblob(1200); ROLLBACK TO a;"
        f"DELETE FROM bulk WHERE rowid % 2; {end}",
        "DELETE FROM bulk", "VACUUM", "PRAGMA incremental_vacuum", "ANALYZE",
        f"PRAGMA wal_checkpoint({rng.choice(['PASSIVE', 'FULL', 'RESTART', 'TRUNCATE'])})"]))


def connect(path, rng):
    database = sqlite3.connect(f"file:{path}?mode=rw", uri=True, timeout=2, isolation_level=None)
    for setting, values in (("cache_size", [10, 2000]), ("synchronous", ["OFF", "NORMAL", "FULL"]),
                            ("mmap_size", [0, 1 << 27]), ("wal_autocheckpoint", [50, 1000]),
                            ("journal_size_limit", [-1, 0, 100_000]), ("secure_delete", [0, 1])):
        database.execute(f"PRAGMA {setting} = {rng.choice(values)}")
    return database


def main():
    path, seed = sys.argv[1:3]
    rng = random.Random(seed)
    journal = Journal(sys.argv[3]).note
    journal("version", sqlite3.sqlite_version)
    database = None
    for number in range(sys.maxsize):
        try:
            database = database or connect(path, rng)
            roll = rng.random()
            if roll < 0.5:
                transfer(database, rng, f"{seed}-{number}", journal)
            elif roll < 0.95:
                read(database, journal)
            elif roll < 0.98:
                disturb(database, rng)
            else:
                database = database.close()
            time.sleep(rng.choice([0, 0, 0.002, 0.02]))
        except sqlite3.Error as error:
            journal("error", error.sqlite_errorname, error)
            # After any other error, the connection is used again, as most applications would.
            if database and (database.in_transaction or rng.random() < 0.2):
                database = database.close()
            time.sleep(0.02)


if __name__ == "__main__":
    main()
