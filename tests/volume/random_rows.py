"""An application with a random schema, its own collation and function, and random transactions.

As a program, it saves the log index and all rows after each transaction, and a copy of the last state."""

import contextlib
import json
import pathlib
import pickle
import random
import sqlite3
import struct
import sys
import urllib.request

TABLES = ["plain", 'odd "name\'; --', "new", "größe", "s", "p"]
TEXTS = ["", "a", "A", "a ", "7", "'); DROP TABLE plain; --", "\x1b[2J\u202e", "x\0y", "\r\n.quit\n", "😀ä", "😀\t"]
NUMBERS = [0, 1, 1.0, -1, 2**63 - 1, -2**63, 2**40, 19.99, 5e-324, 1.7976931348623157e308, float("-inf")]


def connect(path):
    database = sqlite3.connect(path, isolation_level=None, timeout=60)
    database.create_collation("backwards", lambda a, b: (a[::-1] > b[::-1]) - (a[::-1] < b[::-1]))
    database.create_function("own", 1, lambda value: len(repr(value)), deterministic=True)
    return database


def quoted(name):
    return '"' + name.replace('"', '""') + '"'


def draw_value(chance):
    if chance.random() < 0.02:
        return chance.randbytes(chance.randrange(9_000))
    return chance.choice([None, chance.choice(TEXTS), chance.choice(NUMBERS), chance.randrange(300),
                          f"{chance.choice('kK')}{chance.randrange(300)}", chance.randbytes(chance.randrange(99)),
                          struct.unpack("d", chance.randbytes(8))[0], "long " * chance.randrange(150)])


def draw_table(chance, kind):
    def collation():
        return chance.choice(["", " COLLATE NOCASE", " COLLATE backwards", " COLLATE BINARY"])

    columns = [f"{name} {chance.choice(['', 'TEXT', 'INT', 'REAL', 'NUMERIC'])}{collation()}" for name in "abc"]
    columns += chance.sample(["g AS (own(a)) STORED", "v AS (own(b))", "rowid CHECK (own(c) > 0)"], 2)
    key = ", ".join(name + collation() + chance.choice(["", " DESC"])
                    for name in chance.sample("abc", chance.randint(1, 2)))
    columns += ["id INTEGER PRIMARY KEY"] * (kind == 1)
    chance.shuffle(columns)
    columns += [f"PRIMARY KEY ({key}) ON CONFLICT REPLACE"] * (kind >= 2)
    return f"({', '.join(columns)})" + " WITHOUT ROWID" * (kind == 3)


def exact(columns, values):
    """A row that equals another only if the types do too. A missing column equals NULL."""
    return tuple(sorted((name, repr(value)) for name, value in zip(columns, values, strict=True) if value is not None))


def read_rows(database):
    """Returns each row by its table and identity."""
    rows = {}
    for table, sql in database.execute("SELECT name, sql FROM sqlite_master WHERE type = 'table'").fetchall():
        described = database.execute("SELECT name, pk FROM pragma_table_info(?)", [table]).fetchall()
        if not any(is_key for _, is_key in described):
            described.append(("_rowid_" if ("rowid", 0) in described else "rowid", 1))
        columns = [name for name, _ in described]
        select = f"SELECT {'0' if 'WITHOUT' in sql else 'oid'}, {', '.join(columns)} FROM {quoted(table)} NOT INDEXED"
        for rowid, *values in database.execute(select):
            key = [value for value, (_, is_key) in zip(values, described, strict=True) if is_key]
            rows[table, repr(key), rowid if None in key else None] = exact(columns, values)
    return rows


def change(database, chance, table, inserts):
    some = f"own(c) % {chance.choice([2, 7, 40])} = {chance.randrange(4)}"
    if chance.random() < 0.5:
        database.execute(f"DELETE FROM {table} WHERE {some}")
    elif chance.random() < 0.8:
        database.execute(f"UPDATE OR IGNORE {table} SET {chance.choice('abc')} = ? WHERE {some}", [draw_value(chance)])
    for _ in range(inserts):
        with contextlib.suppress(sqlite3.IntegrityError):
            database.execute(f"INSERT INTO {table} (a, b, c) VALUES (?, ?, ?)", [draw_value(chance) for _ in "abc"])


def main(path, seed, url, folder, pragmas):
    chance, database, states = random.Random(seed), connect(path), []
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def save():
        with opener.open(f"{url}/v1/cluster", timeout=60) as response:
            states.append((json.load(response)["commit_index"], read_rows(database)))

    database.executescript(f"{pragmas}; PRAGMA cache_size = 40; PRAGMA wal_autocheckpoint = 60")
    tables = [quoted(name) for name in chance.sample(TABLES, len(TABLES))]
    for number, table in enumerate(tables):
        database.execute(f"CREATE TABLE {table} {draw_table(chance, 3 - number % 4)}")
    save()
    for step in range(12):
        database.execute("BEGIN")
        for table in tables if step == 0 else chance.sample(tables, 2):
            change(database, chance, table, 120 if step == 0 else chance.choice([0, 1, 30]))
            if step == 1:
                database.execute(f"ALTER TABLE {table} ADD added {chance.choice(['', 'REAL DEFAULT 3', 'DEFAULT x'])}")
        database.execute("ROLLBACK" if step == 5 else "COMMIT")
        save()
        if chance.random() < 0.08:
            database.execute("VACUUM")
            save()
    database.backup(connect(f"{folder}/last.db"))
    pathlib.Path(folder, "states").write_bytes(pickle.dumps(states))


if __name__ == "__main__":
    main(*sys.argv[1:])
