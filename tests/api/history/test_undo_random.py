"""Random transactions on awkward tables, undone. QUORATE_UNDO_SEEDS sets how many series of them run."""

import os
import random

import pytest

from conftest import Server
from undoing import drop_all, must_undo, record_all, undo, write

SEEDS = range(int(os.environ.get("QUORATE_UNDO_SEEDS", "2")))
ROUNDS = 30
# Each has the columns a, b and c.
TABLES = {
    "numbered": "(a INTEGER PRIMARY KEY AUTOINCREMENT, g AS (b || c), b UNIQUE, s AS (a * 2) STORED, c REAL)",
    "keyless": "(a, b UNIQUE ON CONFLICT IGNORE, c NOT NULL ON CONFLICT REPLACE DEFAULT 0)",
    "nullable": "(a TEXT COLLATE NOCASE, b, c UNIQUE ON CONFLICT REPLACE, PRIMARY KEY (b, a))",
    "clustered": "(c UNIQUE, g AS (typeof(c)), b, a TEXT, PRIMARY KEY (a COLLATE NOCASE DESC, b)) WITHOUT ROWID",
    "typed": "(a ANY PRIMARY KEY ON CONFLICT REPLACE, b ANY, c ANY, rowid INT DEFAULT 5) STRICT",
    "child": "(a INT PRIMARY KEY, b INTEGER REFERENCES numbered ON DELETE CASCADE ON UPDATE CASCADE, "
             "c REFERENCES typed ON DELETE SET NULL ON UPDATE CASCADE)",
    "tree": "(a INTEGER PRIMARY KEY, b INT REFERENCES tree ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED, c)",
}
SCHEMA = [f"CREATE TABLE {name} {columns}" for name, columns in TABLES.items()] + [
    "CREATE INDEX branches ON tree (b)",
    "CREATE UNIQUE INDEX lowered ON typed (lower(b)) WHERE c > 2",
    "CREATE TRIGGER noted AFTER DELETE ON clustered BEGIN INSERT INTO keyless (a, c) VALUES (old.a, old.b); END",
    "CREATE TRIGGER counted AFTER INSERT ON nullable BEGIN UPDATE tree SET c = ifnull(c, 0) + 1; END"]
VALUES = [*"123456" * 3, "NULL", "NULL", "2.0", "-0.0", "1e100",
          "'a'", "'A'", "'1'", "''", "x''", "x'00ff'"]


def random_statements(chance: random.Random) -> list[str]:
    table, (one, other) = chance.choice(list(TABLES)), chance.sample("abc", 2)
    action = chance.choice(["IGNORE", "REPLACE"])
    where = f"WHERE {chance.choice('abc')} {chance.choice(['IS', '>', '<', 'IS NOT'])} {chance.choice(VALUES)}"
    rows = ", ".join(f"({chance.choice(VALUES[:20])}, {chance.choice(VALUES)}, {chance.choice(VALUES)})"
                     for _ in range(3))
    parent = "(SELECT {}(a) FROM {})".format(chance.choice(["min", "max"]), "tree" if table == "tree" else "numbered")
    if table in ("child", "tree"):
        rows = f"({chance.randint(1, 9)}, {parent}, (SELECT max(a) FROM typed))"
    insert = [f"INSERT OR {action} INTO {table} (a, b, c) VALUES {rows}"]
    first, second = chance.sample(range(1, 7), 2)
    swap = [f"UPDATE OR IGNORE {table} SET {one} = {new} WHERE {one} = {old}"
            for old, new in ((first, 99), (second, first), (99, second))]
    return chance.choice([
        insert, insert, insert, insert, swap, swap,
        [f"UPDATE OR {action} {table} SET {one} = {one} + {chance.choice([1, -1])}"],
        [f"UPDATE OR {action} {table} SET {one} = {other} {where}"],
        [f"UPDATE OR {action} keyless SET rowid = rowid + 1 {where}"],
        [f"UPDATE OR {action} nullable SET rowid = rowid - 1 {where}"],
        [f"DELETE FROM {table} {where}"]])


def random_transaction(server: Server, chance: random.Random) -> str | None:
    """Returns its id, or None if it has failed."""
    statements = [sql for _ in range(chance.randint(1, 6)) for sql in random_statements(chance)]
    response = server.write(*({"sql": sql, "allow_no_rows": True} for sql in statements))
    assert response.status_code < 500, response.text
    return response.json()["transaction_id"] if response.ok else None


def state(server: Server) -> list[str]:
    """All rows with their types and row ids, in one request."""
    selects = (f"SELECT '{name}', {0 if 'WITHOUT' in columns else '_rowid_'}, +a, +b, +c" +
               (", g || s" if name == "numbered" else ", 0") + f" FROM {name}" for name, columns in TABLES.items())
    return sorted(map(repr, server.rows(" UNION ALL ".join(selects))))


@pytest.fixture
def db(server: Server) -> Server:
    drop_all(server)
    write(server, *SCHEMA)
    return record_all(server)


@pytest.mark.parametrize("seed", SEEDS)
def test_undoing_all_in_turn_passes_through_every_earlier_state(db: Server, seed: int) -> None:
    chance = random.Random(seed)
    steps, before = [], state(db)
    for _ in range(ROUNDS):
        if (transaction := random_transaction(db, chance)) and (after := state(db)) != before:
            steps.append((transaction, before))
            before = after
    assert len(steps) > ROUNDS / 4
    for transaction, earlier in reversed(steps):
        must_undo(db, transaction)
        assert state(db) == earlier


@pytest.mark.parametrize("seed", SEEDS)
def test_skipping_conflicts_keeps_the_database_sound(db: Server, seed: int) -> None:
    chance = random.Random(-seed - 1)
    transactions = [each for _ in range(ROUNDS) if (each := random_transaction(db, chance))]
    for transaction in chance.sample(transactions, len(transactions) // 2):
        preview = undo(db, transaction, dry_run=True)
        if preview.status_code == 404:
            continue
        before = state(db)
        report = must_undo(db, transaction, skip_conflicts=True)
        assert (report["changes"], report["conflicts"]) == (preview.json()["changes"], preview.json()["conflicts"])
        assert db.rows("PRAGMA foreign_key_check") == []
        if report["transaction_id"] and chance.random() < 0.5:
            must_undo(db, report["transaction_id"])
            assert state(db) == before
    assert db.rows("PRAGMA integrity_check") == [["ok"]]
