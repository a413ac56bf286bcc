"""An undo knows which row a reference meant, and names what it leaves out of date."""

from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
import requests

from backups import run
from conftest import Server
from undoing import conflicts_in, drop_all, must_undo, record_all, refusal, undo, write

PERSON = "CREATE TABLE person (id INTEGER PRIMARY KEY, name TEXT)"
PEOPLE = "INSERT INTO person VALUES (1, 'Ann'), (2, 'Bob')"
CARDS = "INSERT INTO card VALUES (10, 1), (20, 2)"
NO_BOB = "DELETE FROM person WHERE id = 2"
NO_CARD = "DELETE FROM card WHERE id = 20"
EVE = "INSERT INTO person (name) VALUES ('Eve')"
BOB_BECOMES_EVE = "REPLACE INTO person VALUES (2, 'Eve')"
EVES_CARD = "INSERT INTO card VALUES (30, 2)"
SWAP = [f"UPDATE person SET id = {new} WHERE id = {old}" for old, new in ((1, 9), (2, 1), (9, 2))]
OWNERS = "SELECT card.id, name FROM card LEFT JOIN person ON person.id = owner ORDER BY 1"
REPLACED = ("card", 20, "parent_replaced")
TAKEN = ("person", 2, "key_taken")


def shop(action: str = "CASCADE") -> list[str]:
    return [PERSON, f"CREATE TABLE card (id INTEGER PRIMARY KEY, owner INTEGER DEFAULT 1 REFERENCES person "
                    f"ON DELETE {action} ON UPDATE {action} DEFERRABLE INITIALLY DEFERRED)", PEOPLE, CARDS]


@pytest.fixture
def db(server: Server) -> Server:
    drop_all(server)
    return record_all(server)


# The key's action, the mistake, what others do since, the conflicts, and the cards' owners once those are skipped.
CASES: dict[str, tuple[Any, ...]] = {
    "cascade": ("CASCADE", [NO_BOB], [EVE], [REPLACED, TAKEN], {10: "Ann"}),
    "set null": ("SET NULL", [NO_BOB], [EVE], [REPLACED, TAKEN], {10: "Ann", 20: None}),
    "set default": ("SET DEFAULT", [NO_BOB], [EVE], [REPLACED, TAKEN], {10: "Ann", 20: "Ann"}),
    "a new key": ("CASCADE", ["UPDATE person SET id = 0 WHERE id = 2"], [EVE], [REPLACED, TAKEN],
                  {10: "Ann", 20: "Bob"}),
    "two transactions": ("CASCADE", ["DELETE FROM card"], [NO_BOB, EVE], [REPLACED], {10: "Ann"}),
    "moved later": ("CASCADE", [NO_CARD], ["UPDATE person SET id = 0 WHERE id = 2", EVE], [REPLACED], {10: "Ann"}),
    "swapped later": ("CASCADE", [NO_CARD], SWAP, [REPLACED], {10: "Ann"}),
    "replaced later": ("CASCADE", [NO_CARD], [BOB_BECOMES_EVE], [REPLACED], {10: "Ann"}),
    "renamed later": ("CASCADE", [NO_CARD], ["UPDATE person SET name = 'Rob' WHERE id = 2"], [],
                      {10: "Ann", 20: "Rob"}),
    "swapped and back": ("CASCADE", [NO_CARD], SWAP + SWAP, [], {10: "Ann", 20: "Bob"}),
    "entered again": ("CASCADE", [NO_BOB], ["INSERT INTO person VALUES (2, 'Bob')"], [TAKEN], {10: "Ann", 20: "Bob"}),
    "replaced": ("CASCADE", [BOB_BECOMES_EVE], [], [], {10: "Ann", 20: "Bob"}),
    "replaced by one who stays": ("CASCADE", [BOB_BECOMES_EVE], ["UPDATE person SET name = 'Eva' WHERE id = 2"],
                                  [REPLACED, ("person", 2, "changed")], {10: "Ann"}),
    "replaced by one with a later child": ("CASCADE", [NO_BOB, EVE], [EVES_CARD],
                                           [REPLACED, ("person", 2, "referenced")], {10: "Ann", 30: "Eve"}),
    "replaced under its child": ("NO ACTION", [BOB_BECOMES_EVE], [], [], {10: "Ann", 20: "Bob"}),
    "swapped under their children": ("NO ACTION", SWAP, [], [], {10: "Ann", 20: "Bob"}),
    "swapped, with a later child": (
        "CASCADE", SWAP, [EVES_CARD],
        [("card", 10, "parent_replaced"), REPLACED, TAKEN, ("person", 2, "referenced")],
        {10: "Ann", 20: "Bob", 30: "Ann"}),
    "an equal child of another parent": ("CASCADE", [EVES_CARD], [NO_BOB, EVE, EVES_CARD], [("card", 30, "changed")],
                                         {10: "Ann", 30: "Eve"}),
    "a child that outlived its parent": ("NO ACTION", ["UPDATE card SET id = 21 WHERE id = 20"], [BOB_BECOMES_EVE], [],
                                         {10: "Ann", 20: "Eve"}),
}


@pytest.mark.parametrize("case", CASES)
def test_no_card_gets_another_owner(db: Server, case: str) -> None:
    action, mistake, since, conflicts, owners = CASES[case]
    write(db, *shop(action))
    done = write(db, *mistake)
    for statement in since:
        write(db, statement)
    if conflicts:
        assert conflicts_in(refusal(db, done, trust_keys=True)) == conflicts
    report = must_undo(db, done, skip_conflicts=True)
    assert dict(db.rows(OWNERS)) == owners
    assert conflicts_in(report) == conflicts and report["unverified_tables"] == []


# The parent's columns, the child's, Bob's values, those of his card, and Eve's, which SQLite takes for Bob's.
KEYS = {
    "unique": ("id INTEGER PRIMARY KEY, k UNIQUE", "k REFERENCES p (k)", "1, 'x'", "'x'", "2, 'x'"),
    "no primary key": ("k UNIQUE", "k REFERENCES p (k)", "1", "1.0", "1.0"),
    "nocase": ("k TEXT COLLATE NOCASE PRIMARY KEY", "k TEXT REFERENCES p", "'bob'", "'Bob'", "'BOB'"),
    "rtrim": ("k TEXT COLLATE RTRIM PRIMARY KEY", "k REFERENCES p", "'b'", "'b '", "'b  '"),
    "text for a number": ("k INTEGER PRIMARY KEY", "k TEXT REFERENCES p", "2", "' 2.0'", "2"),
    "a number for text": ("k TEXT PRIMARY KEY", "k REAL REFERENCES p", "'2.0'", "2", "'2.0'"),
    "composite": ("a, b, PRIMARY KEY (b, a)", "x, y, FOREIGN KEY (y, x) REFERENCES p", "1, 2", "1, 2", "1, 2"),
    "generated": ("a, k AS (lower(a)) UNIQUE", "a, k AS (trim(a)) REFERENCES p (k)", "'B'", "' b'", "'b'"),
}


@pytest.mark.parametrize("case", KEYS)
def test_references_compare_as_in_sqlite(db: Server, case: str) -> None:
    parent, child, bob, card, eve = KEYS[case]
    write(db, f"CREATE TABLE p (name, {parent})", f"CREATE TABLE c ({child})", f"INSERT INTO p VALUES ('Bob', {bob})",
          f"INSERT INTO c VALUES ({card})")
    deleted = write(db, "DELETE FROM c")
    write(db, "UPDATE p SET name = 'Rob'")
    assert must_undo(db, deleted, dry_run=True)["changes_total"] == 1
    write(db, "DELETE FROM p", f"INSERT INTO p VALUES ('Eve', {eve})")
    assert conflicts_in(refusal(db, deleted)) == [("c", 1, "parent_replaced")]


LONG = "printf('%.*c', 8000000 + id, 'a')"
SLOW = {"many steps": " + ".join(["length(hex(zeroblob(30000000 + id)))"] * 900),
        "one pattern": f"{LONG} LIKE '%' || printf('%.*c', 9000, 'a') || 'b'",
        "one function": f"length(ltrim({LONG}, printf('%.*c', 100000, 'b') || 'a'))"}


@pytest.mark.parametrize("case", SLOW)
def test_a_generated_reference_is_computed_within_the_deadline(make_server: Any, case: str) -> None:
    server = record_all(make_server())
    write(server, PERSON, "CREATE TABLE card (id INTEGER PRIMARY KEY)", "INSERT INTO card VALUES (1)")
    deleted = write(server, "DELETE FROM card")
    write(server, f"ALTER TABLE card ADD COLUMN owner AS ({SLOW[case]}) REFERENCES person")
    assert not undo(server, deleted, timeout_ms=300).ok
    write(server, PEOPLE, timeout_ms=10_000)
    assert server.rows("SELECT id FROM card") == []


def test_descendants_stay_out_with_their_ancestor(db: Server) -> None:
    write(db, "CREATE TABLE node (id INTEGER PRIMARY KEY, up INTEGER REFERENCES node ON DELETE CASCADE, name)",
          "INSERT INTO node VALUES (1, NULL, 'root'), (2, 1, 'a'), (3, 2, 'b'), (4, 3, 'c'), (5, 4, 'd'), (6, 1, 'e')")
    deleted = write(db, "DELETE FROM node WHERE up = 1")
    write(db, "INSERT INTO node VALUES (2, 1, 'new'), (4, 1, 'newer')")
    assert conflicts_in(must_undo(db, deleted, skip_conflicts=True)) == [
        ("node", 2, "key_taken"), ("node", 3, "parent_replaced"), ("node", 4, "key_taken"),
        ("node", 5, "parent_replaced")]
    assert db.rows("SELECT name FROM node ORDER BY id") == [["root"], ["new"], ["newer"], ["e"]]


def test_a_parent_that_an_undo_brought_back_is_the_same(db: Server) -> None:
    write(db, *shop())
    card = write(db, NO_CARD)
    write(db, "UPDATE person SET name = 'Rob' WHERE id = 2")
    bob = write(db, "UPDATE person SET name = 'gone' WHERE id = 2", NO_BOB)
    write(db, "ALTER TABLE person ADD COLUMN credit REAL DEFAULT 5")
    must_undo(db, bob)
    write(db, "UPDATE person SET credit = 6")
    must_undo(db, card)
    assert dict(db.rows(OWNERS)) == {10: "Ann", 20: "Rob"}


def test_a_parent_that_an_undo_took_away_is_gone(db: Server) -> None:
    write(db, *shop())
    eve = write(db, BOB_BECOMES_EVE)
    write(db, EVES_CARD)
    card = write(db, "DELETE FROM card WHERE id = 30")
    must_undo(db, eve)
    assert conflicts_in(refusal(db, card)) == [("card", 30, "parent_replaced")]


def test_an_undo_sees_the_writes_that_are_still_in_flight(make_server: Any) -> None:
    server, numbers = record_all(make_server()), range(3, 43)
    write(server, *shop())
    write(server, *(f"INSERT INTO {table} VALUES ({n}00, {n}00)" for n in numbers for table in ("person", "card")))
    deletes = {n: write(server, f"DELETE FROM card WHERE id = {n}00") for n in numbers}
    password = "correct horse battery staple"
    assert server.put("/v1/users/root", {"password": password, "role": "admin"}).ok
    server.session.auth = ("root", password)
    assert server.put("/v1/users/ada", {"password": password, "role": "none", "tables": {"card": "write"}}).ok

    def post(path: str, user: str, body: Any) -> int:
        return requests.post(server.url + path, json=body, auth=(user, password), timeout=60).status_code

    assert post("/v1/undo", "ada", {"transaction_id": deletes[3], "dry_run": True}) == 200
    with ThreadPoolExecutor(8) as pool:
        sent = [pool.submit(post, *request) for n in numbers for request in (
            ("/v1/transactions", "root", {"statements": [{"sql": f"REPLACE INTO person VALUES ({n}00, 'Eve')"}]}),
            ("/v1/undo", "ada", {"transaction_id": deletes[n]}))]
    assert {each.result() for each in sent} <= {200, 409}
    assert dict(server.rows(OWNERS)) == {10: "Ann", 20: "Bob"}


def test_a_parent_without_a_history(db: Server) -> None:
    write(db, *shop())
    db.put("/v1/history", {"tables": ["card"]})
    assert must_undo(db, write(db, NO_CARD))["unverified_tables"] == ["person"]
    assert must_undo(db, write(db, "UPDATE card SET id = id + 1"))["unverified_tables"] == []
    bob = write(db, NO_BOB)
    write(db, EVE)
    assert conflicts_in(refusal(db, bob)) == [("card", 20, "uncertain")]
    card = write(db, "DELETE FROM card")
    write(db, "UPDATE person SET name = 'Anna' WHERE id = 1", EVES_CARD)
    assert "trust_keys" in refusal(db, card)["conflicts"][0]["detail"]
    done = run("undo", card, "--trust-keys", "--url", db.url)
    assert done.returncode == 0 and "between person and the restored rows" in done.stdout, done
    assert dict(db.rows(OWNERS)) == {10: "Anna", 30: "Eve"}


@pytest.mark.parametrize("since", [
    [NO_BOB, EVE], [BOB_BECOMES_EVE], ["UPDATE person SET id = 3 WHERE id = 2", "INSERT INTO person VALUES (2, 'Eve')"],
    ["DROP TABLE person", PERSON, "INSERT INTO person VALUES (2, 'Eve')"]])
def test_a_key_is_reused_by_transactions_that_touch_no_recorded_table(db: Server, since: list[str]) -> None:
    write(db, *shop())
    write(db, "DELETE FROM card WHERE id = 10")
    db.put("/v1/history", {"tables": ["card"]})
    card = write(db, NO_CARD)
    timeline = db.get("/v1/history/transactions").json()["transactions"]
    write(db, "UPDATE person SET name = 'Rob', id = id")
    write(db, "INSERT INTO person VALUES (0, 'Cy')")
    assert must_undo(db, card, dry_run=True)["changes_total"] == 1
    for statement in since:
        write(db, statement)
    assert conflicts_in(refusal(db, card)) == [("card", 20, "uncertain")]
    assert db.get("/v1/history/transactions").json()["transactions"] == timeline
    assert db.get(f"/v1/changes?after={timeline[0]['index']}").json()["events"] == []


def test_a_parent_whose_history_began_later(db: Server) -> None:
    write(db, *shop())
    db.put("/v1/history", {"tables": ["card"]})
    cards = write(db, "DELETE FROM card")
    record_all(db)
    write(db, NO_BOB, EVE)
    report = must_undo(db, cards, skip_conflicts=True)
    assert conflicts_in(report) == [REPLACED] and report["unverified_tables"] == ["person"]


@pytest.mark.parametrize("since", [
    ["CREATE TABLE new (id INTEGER PRIMARY KEY, name)", "INSERT INTO new VALUES (2, 'Eve')", "DROP TABLE person",
     "ALTER TABLE new RENAME TO person"],
    [BOB_BECOMES_EVE, "ALTER TABLE person RENAME TO customer"],
    [BOB_BECOMES_EVE, "ALTER TABLE person RENAME id TO number"]], ids=["rebuilt", "renamed", "its key renamed"])
def test_a_parent_that_cannot_be_followed(db: Server, since: list[str]) -> None:
    write(db, *shop())
    write(db, "DELETE FROM card WHERE id = 10")
    card = write(db, NO_CARD)
    for statement in since:
        write(db, statement)
    assert conflicts_in(refusal(db, card)) == [("card", 20, "uncertain")]


@pytest.mark.parametrize("index", [[], ["CREATE INDEX by_owner ON card (owner)"]])
def test_children_without_a_history(db: Server, index: list[str]) -> None:
    write(db, *shop(), *index)
    db.put("/v1/history", {"tables": ["person"]})
    eve = write(db, BOB_BECOMES_EVE)
    assert must_undo(db, eve, dry_run=True, skip_conflicts=True)["conflicts"] == []
    write(db, EVES_CARD)
    assert conflicts_in(refusal(db, eve)) == [("person", 2, "uncertain")]
    assert must_undo(db, eve, trust_keys=True, skip_conflicts=True)["unverified_tables"] == ["card"]


def test_tables_that_triggers_feed_are_named(db: Server) -> None:
    write(db, PERSON, PEOPLE)
    deleted = write(db, NO_BOB)
    write(db, "CREATE VIRTUAL TABLE own USING fts5 (name)", "CREATE VIRTUAL TABLE bare USING fts5 (name, content='')",
          "CREATE VIRTUAL TABLE outer_words USING fts5 (name, content=person, content_rowid=id)",
          'CREATE TABLE "the count" (n)', "CREATE TABLE renames (name)", "CREATE VIEW door AS SELECT 1 AS name",
          "CREATE TRIGGER through INSTEAD OF INSERT ON door BEGIN REPLACE INTO bare VALUES (new.name); END",
          "CREATE TRIGGER renamed AFTER UPDATE ON person BEGIN INSERT INTO renames VALUES (old.name); END",
          "CREATE TRIGGER added AFTER INSERT ON person BEGIN INSERT INTO OWN VALUES (new.name); "
          "INSERT INTO outer_words (rowid, name) VALUES (new.id, new.name); INSERT INTO door VALUES (new.name); "
          "UPDATE OR IGNORE [the count] SET n = n + 1 WHERE NOT EXISTS (SELECT 1 FROM renames); END")
    assert "Check own: triggers write to it" in run("undo", deleted, "--dry-run", "--url", db.url).stdout
    report = must_undo(db, deleted)
    assert report["stale_tables"] == ["bare", "own", "the count"] and report["unrecorded_tables"] == ["bare", "own"]
    assert db.rows("SELECT rowid FROM outer_words('Bob')") == [[2]]
    assert must_undo(db, write(db, "UPDATE person SET name = 'x'"), skip_conflicts=True)[
        "stale_tables"] == ["bare", "own", "the count"]


@pytest.mark.parametrize("mistake", ["DELETE FROM t", "UPDATE t SET v = 1"])
@pytest.mark.parametrize("refuser", [
    "CREATE INDEX later ON t (v ->> 'a')", "CREATE INDEX later ON t (id) WHERE json_type(v) = 'object'",
    "ALTER TABLE t ADD COLUMN a AS (v ->> 'a')"])
def test_a_row_for_which_an_expression_fails_is_a_conflict(db: Server, mistake: str, refuser: str) -> None:
    write(db, "CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, '{}'), (2, '{'), (3, '[]')")
    done = write(db, mistake)
    write(db, refuser)
    assert conflicts_in(refusal(db, done)) == [("t", 2, "constraint")]
    report = must_undo(db, done, skip_conflicts=True)
    assert report["changes_total"] == 2 and "malformed JSON" in report["conflicts"][0]["detail"]
    assert db.rows("SELECT id FROM t WHERE v <> 1") == [[1], [3]] and db.rows("PRAGMA integrity_check") == [["ok"]]
    assert must_undo(db, report["transaction_id"])["changes_total"] == 2


def test_the_command_prints_no_control_characters(db: Server) -> None:
    table, text = '"t\x1b[2J\nx"', "\x1b[2J\x9b\u202e\x7f"
    write(db, f'CREATE TABLE {table} ("k\x1b[2J" TEXT PRIMARY KEY, "v\x07")',
          (f"INSERT INTO {table} VALUES (?1, ?1), (?1 || 'b', ?1)", [text]))
    changed = write(db, f'UPDATE {table} SET "v\x07" = 1')
    write(db, (f'UPDATE {table} SET "v\x07" = 2 WHERE "k\x1b[2J" = ?', [text]))
    runs = [run("undo", changed, *flags, "--url", db.url) for flags in (["--dry-run"], [], ["--skip-conflicts"])]
    write(db, f"DROP TABLE {table}")
    runs.append(run("undo", changed, "--url", db.url))
    for done in runs:
        printed = done.stdout + done.stderr
        assert "t\ufffd[2J⏎x" in printed and printed.replace("\n", "").isprintable(), done
