"""POST /v1/undo"""

from typing import Any

import pytest

from conftest import Server, assert_position_unchanged, assert_problem
from undoing import conflicts_in, contents, drop_all, must_undo, others_writing, record_all, refusal, undo, write

PLAIN = "CREATE TABLE t (id INTEGER PRIMARY KEY, v UNIQUE)"
THREE = "INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c')"
PARENT = "CREATE TABLE p (id INTEGER PRIMARY KEY)"
CHILD = "CREATE TABLE c (id INTEGER PRIMARY KEY, p INTEGER REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE)"


@pytest.fixture
def db(server: Server) -> Server:
    drop_all(server)
    return record_all(server)


def test_a_dry_run_shows_what_the_undo_then_does(db: Server) -> None:
    write(db, PLAIN, THREE)
    before = contents(db, "t")
    done = db.must_write("DELETE FROM t WHERE id = 1", "UPDATE t SET v = 'x' WHERE id = 2",
                         "INSERT INTO t VALUES (4, 1.5)")
    after, position = contents(db, "t"), db.position()
    preview = must_undo(db, done["transaction_id"], dry_run=True, index=done["index"])
    assert contents(db, "t") == after
    assert_position_unchanged(db, position)
    assert preview["transaction_id"] is None and preview["dry_run"] and preview["undone"]["index"] == done["index"]
    assert preview["tables"] == [{"table": "t", "inserted": 1, "updated": 1, "deleted": 1}]
    assert preview["changes"] == [
        {"table": "t", "op": "insert", "key": {"id": 1}, "before": None, "after": {"id": 1, "v": "a"}},
        {"table": "t", "op": "update", "key": {"id": 2}, "before": {"id": 2, "v": "x"}, "after": {"id": 2, "v": "b"}},
        {"table": "t", "op": "delete", "key": {"id": 4}, "before": {"id": 4, "v": 1.5}, "after": None}]
    undone = must_undo(db, done["transaction_id"])
    assert undone["changes"] == preview["changes"] and contents(db, "t") == before
    assert conflicts_in(refusal(db, done["transaction_id"])) == [
        ("t", 1, "key_taken"), ("t", 2, "changed"), ("t", 4, "gone")]
    must_undo(db, undone["transaction_id"])
    assert contents(db, "t") == after


def test_triggers_and_foreign_keys_rest_only_during_the_undo(db: Server) -> None:
    write(db, PARENT, CHILD, "CREATE TABLE log (what)",
          "CREATE TRIGGER noted AFTER INSERT ON c BEGIN INSERT INTO log VALUES (new.id); END",
          "INSERT INTO p VALUES (1)")
    insert = "INSERT INTO c VALUES (?, ?)"
    write(db, (insert, [1, 1]))
    deleted = write(db, "DELETE FROM p")
    for number, (fields, status) in enumerate([({"dry_run": True}, 200), ({}, 200), ({}, 409)], 2):
        assert undo(db, deleted, **fields).status_code == status
        assert_problem(db.write((insert, [9, 9])), 422, "constraint_failed")
        write(db, (insert, [number, None]))
    assert db.rows("SELECT what FROM log") == [[1], [2], [3], [4]]
    assert db.rows("SELECT * FROM c WHERE p") == [[1, 1]]


# The schema, the transaction, what others do since, the conflicts, and a query with its rows once those are skipped.
CONFLICTS: dict[str, tuple[Any, ...]] = {
    "another type": ([PLAIN, THREE], "UPDATE t SET v = id", ["UPDATE t SET v = 1.0 WHERE id = 1"],
                     [("t", 1, "changed")], "SELECT v FROM t ORDER BY id", [[1.0], ["b"], ["c"]]),
    "another case": (["CREATE TABLE t (k TEXT COLLATE NOCASE PRIMARY KEY) WITHOUT ROWID"],
                     "INSERT INTO t VALUES ('a'), ('b')",
                     ["UPDATE t SET k = 'A' WHERE k = 'a'"], [("t", "a", "changed")], "SELECT k FROM t", [["A"]]),
    "a row with a new key is not doubled": (
        [PLAIN, THREE], "UPDATE t SET id = id + 10", ["UPDATE t SET v = 'x' WHERE id = 11"],
        [("t", 11, "changed")], "SELECT id FROM t ORDER BY id", [[2], [3], [11]]),
    "a unique value": (
        ["CREATE TABLE t (id INTEGER PRIMARY KEY ON CONFLICT REPLACE, v UNIQUE ON CONFLICT REPLACE)", THREE],
        "DELETE FROM t",
        ["INSERT INTO t VALUES (9, 'a'), (2, 'x')"], [("t", 1, "unique_taken"), ("t", 2, "key_taken")],
        "SELECT id FROM t ORDER BY id", [[2], [3], [9]]),
    "values that have moved up": (
        [PLAIN, "INSERT INTO t VALUES (1, 3), (2, 2), (3, 1), (4, 7)"], "UPDATE t SET v = v + 1",
        ["INSERT INTO t VALUES (9, 1)"],
        [("t", n, "unique_taken") for n in (1, 2, 3)], "SELECT v FROM t ORDER BY id", [[4], [3], [2], [7], [1]]),
    "a new check": ([PLAIN, THREE], "DELETE FROM t", ["ALTER TABLE t ADD COLUMN w CHECK (v <> 'b')"],
                    [("t", 2, "constraint")], "SELECT id FROM t ORDER BY id", [[1], [3]]),
    "a parent is gone": ([PARENT, CHILD, "INSERT INTO p VALUES (1), (2)", "INSERT INTO c VALUES (1, 1), (2, 2)"],
                         "DELETE FROM c",
                         ["DELETE FROM p WHERE id = 1"], [("c", 1, "parent_missing")], "SELECT * FROM c", [[2, 2]]),
    "a new child": ([PARENT, CHILD], "INSERT INTO p VALUES (1), (2), (3)", ["INSERT INTO c VALUES (1, 2), (2, 3)"],
                    [("p", 2, "referenced"), ("p", 3, "referenced")], "SELECT * FROM p", [[2], [3]]),
    "a new child in an index": (
        [PARENT, CHILD, "CREATE INDEX by_parent ON c (p)"], "INSERT INTO p VALUES (1), (2)",
        ["INSERT INTO c VALUES (1, 2)"],
        [("p", 2, "referenced")], "SELECT * FROM p", [[2]]),
    "a new child of another affinity": (
        [PARENT, "CREATE TABLE c (p REFERENCES p)", "CREATE INDEX by_parent ON c (p)"], "INSERT INTO p VALUES (1), (2)",
        ["INSERT INTO c VALUES ('2')"], [("p", 2, "referenced")], "SELECT * FROM p", [[2]]),
    "a new child by generated columns": (
        ["CREATE TABLE p (id INTEGER PRIMARY KEY, a, k TEXT COLLATE NOCASE AS (a || 'x') UNIQUE)",
         "CREATE TABLE c (a, k AS (a || 'X') REFERENCES p (k))", "INSERT INTO p VALUES (1, 'old')"],
        "UPDATE p SET a = 'new'",
        ["INSERT INTO c VALUES ('NEW')"], [("p", 1, "referenced")], "SELECT a FROM p", [["new"]]),
    "children follow the key that must stay": (
        [PARENT, CHILD, "INSERT INTO p VALUES (1), (2)", "INSERT INTO c VALUES (1, 1), (2, 2)"],
        "UPDATE p SET id = id + 10",
        ["INSERT INTO c VALUES (3, 11)"], [("c", 1, "parent_missing"), ("p", 11, "referenced")],
        "SELECT p FROM c ORDER BY id", [[11], [2], [11]]),
    "an added column was set": (
        [PLAIN], THREE, ["ALTER TABLE t ADD COLUMN w TEXT DEFAULT none", "UPDATE t SET w = 'x' WHERE id = 2"],
        [("t", 2, "changed")], "SELECT * FROM t", [[2, "b", "x"]]),
}


@pytest.mark.parametrize("case", CONFLICTS)
def test_conflicts_are_named_and_can_be_skipped(db: Server, case: str) -> None:
    schema, mistake, since, conflicts, query, rows = CONFLICTS[case]
    write(db, *schema)
    done = write(db, mistake)
    write(db, *since)
    before = db.rows(query)
    assert conflicts_in(refusal(db, done)) == conflicts
    assert conflicts_in(must_undo(db, done, dry_run=True)) == conflicts and db.rows(query) == before
    skipped = must_undo(db, done, skip_conflicts=True)
    assert conflicts_in(skipped) == conflicts and skipped["conflicts_total"] == len(conflicts)
    assert repr(db.rows(query)) == repr(rows) and db.rows("PRAGMA foreign_key_check") == []
    assert (skipped["transaction_id"] is None) == (skipped["changes_total"] == 0)
    if skipped["transaction_id"]:
        assert must_undo(db, skipped["transaction_id"])["changes_total"] == skipped["changes_total"]
        assert db.rows(query) == before


@pytest.mark.parametrize("index", [[], ["CREATE INDEX by_previous ON t (previous)"]])
def test_a_long_chain_of_references_is_followed(db: Server, index: list[str]) -> None:
    write(db, "CREATE TABLE t (id INTEGER PRIMARY KEY, previous INTEGER REFERENCES t ON DELETE CASCADE)", *index)
    inserted = write(db, "WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 500) "
                         "INSERT INTO t SELECT i, nullif(i - 1, 0) FROM n")
    write(db, "INSERT INTO t VALUES (1000, 490)")
    report = must_undo(db, inserted, dry_run=True)
    assert (report["conflicts_total"], len(report["conflicts"]), report["changes_total"]) == (490, 100, 10)
    deleted = write(db, "DELETE FROM t WHERE id = 5")
    write(db, "DELETE FROM t WHERE id = 4")
    assert refusal(db, deleted)["conflicts_total"] == 497


def test_references_that_led_nowhere_before_do_not_count(db: Server) -> None:
    dump = ("PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n" + PARENT + ";\n"
            "CREATE TABLE c (p INTEGER REFERENCES p, v);\nINSERT INTO c VALUES(7,'old');\nCOMMIT;\n")
    assert db.post_raw("/v1/scripts", dump, "application/sql").status_code == 200
    must_undo(db, write(db, "UPDATE c SET v = 'new'", "INSERT INTO p VALUES (1)"))
    assert db.rows("SELECT * FROM c") == [[7, "old"]] and db.rows("SELECT * FROM p") == []


def test_a_hidden_row_id_that_is_no_key_may_be_taken(db: Server) -> None:
    write(db, "CREATE TABLE t (k TEXT PRIMARY KEY)", "INSERT INTO t VALUES ('a'), ('b')")
    deleted = write(db, "DELETE FROM t")
    write(db, "INSERT INTO t VALUES ('x')")
    must_undo(db, deleted)
    assert db.rows("SELECT rowid, k FROM t ORDER BY 1") == [[1, "x"], [2, "b"], [3, "a"]]


def test_autoincrement_does_not_go_back(db: Server) -> None:
    write(db, "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT)")
    assert must_undo(db, write(db, "INSERT INTO t DEFAULT VALUES"))["unrecorded_tables"] == []
    write(db, "INSERT INTO t DEFAULT VALUES")
    assert db.rows("SELECT id FROM t") == [[2]]


def test_added_and_dropped_columns(db: Server) -> None:
    write(db, PLAIN, THREE, "CREATE TABLE u (a, b)", "INSERT INTO u VALUES (1, 2)")
    done = write(db, "DELETE FROM u", "DELETE FROM t WHERE id = 3", "UPDATE t SET v = v || '!'",
                 "UPDATE t SET v = iif(id = 1, 'b', 'a')")
    write(db, "ALTER TABLE t ADD COLUMN w NOT NULL DEFAULT 7", "UPDATE t SET w = id", "ALTER TABLE u DROP COLUMN a")
    must_undo(db, done)
    assert db.rows("SELECT * FROM t ORDER BY id") == [[1, "a", 1], [2, "b", 2], [3, "c", 7]]
    assert db.rows("SELECT * FROM u") == [[2]]


@pytest.mark.parametrize(("since", "words"), [
    (["ALTER TABLE t RENAME COLUMN v TO w"], "the column v is gone, and w is new"),
    (["ALTER TABLE t RENAME TO u"], "dropped or renamed"),
    (["DROP TABLE t", PLAIN], "built anew"),
    (["ALTER TABLE t RENAME TO u", PLAIN], "dropped or renamed"),
    (["ALTER TABLE t ADD w", "ALTER TABLE t DROP w"], "was altered")])
def test_a_table_that_is_too_different_now(db: Server, since: list[str], words: str) -> None:
    write(db, PLAIN, THREE)
    deleted = write(db, "DELETE FROM t")
    write(db, *since)
    for fields in ({}, {"dry_run": True}):
        problem = refusal(db, deleted, **fields)
        assert words in problem["detail"] and problem["conflicts"] == []


def test_rows_that_may_have_other_keys_now_are_left_alone(db: Server) -> None:
    write(db, "CREATE TABLE tags (tag)", "INSERT INTO tags VALUES ('other')", PLAIN)
    inserted = write(db, "INSERT INTO tags VALUES ('x')")
    write(db, "INSERT INTO tags VALUES ('x'), ('x')", "DELETE FROM tags WHERE rowid <= 2")
    write(db, "VACUUM")
    assert "vacuumed" in refusal(db, inserted)["detail"]
    inserted = write(db, THREE)
    db.put("/v1/history", {"tables": ["tags"]})
    record_all(db)
    assert "switched off" in refusal(db, inserted)["detail"]


def test_only_who_could_drop_a_trigger_may_get_past_it(make_server: Any) -> None:
    server = record_all(make_server())
    write(server, PLAIN, "CREATE TRIGGER kept BEFORE DELETE ON T BEGIN SELECT RAISE(ABORT, 'append only'); END")
    inserted = write(server, THREE)
    password = "correct horse battery staple"
    assert server.put("/v1/users/root", {"password": password, "role": "admin"}).ok
    server.session.auth = ("root", password)
    assert server.put("/v1/users/ada", {"password": password, "role": "none", "tables": {"t": "write"}}).ok
    assert_problem(server.post("/v1/undo", {"transaction_id": inserted}, auth=("ada", password)), 403, "not_permitted")
    must_undo(server, inserted)


def test_definitions_and_restores_are_not_undone(db: Server) -> None:
    assert "created, altered" in refusal(db, write(db, PLAIN, THREE))["detail"]
    altered = write(db, "DELETE FROM t", "ALTER TABLE t ADD w", "INSERT INTO t (id) VALUES (1)")
    assert "created, altered" in refusal(db, altered)["detail"]
    deleted = write(db, "DELETE FROM t")
    assert db.post_raw("/v1/restore", db.get("/v1/backup").content, "application/octet-stream").status_code == 200
    db.wait_caught_up()
    assert "restore" in refusal(db, deleted)["detail"]


def test_tables_without_history_are_named_and_text_indexes_rebuilt(db: Server) -> None:
    write(db, PLAIN, "CREATE TABLE log (what)", "CREATE VIEW shown AS SELECT id, v FROM t",
          "CREATE VIRTUAL TABLE words USING fts5 (v, content='t', content_rowid='id')",
          "CREATE VIRTUAL TABLE viewed USING fts5 (v, content=shown, content_rowid=id)",
          "CREATE TRIGGER gone AFTER DELETE ON t BEGIN INSERT INTO log VALUES (old.id); "
          "INSERT INTO words (words, rowid, v) VALUES ('delete', old.id, old.v); "
          "INSERT INTO viewed (viewed, rowid, v) VALUES ('delete', old.id, old.v); END",
          THREE, "INSERT INTO words (words) VALUES ('rebuild')", "INSERT INTO viewed (viewed) VALUES ('rebuild')")
    db.put("/v1/history", {"tables": ["t"]})
    assert must_undo(db, write(db, "DELETE FROM t"), skip_conflicts=True)["unrecorded_tables"] == ["log"]
    for index in ("words", "viewed"):
        assert db.rows(f"SELECT rowid FROM {index}('b')") == [[2]]
        write(db, f"INSERT INTO {index} ({index}, rank) VALUES ('integrity-check', 1)")


def test_an_index_of_only_some_rows_is_not_rebuilt_from_all(db: Server) -> None:
    write(db, PLAIN, "CREATE VIRTUAL TABLE public USING fts5 (v, content='t', content_rowid='id')",
          "CREATE TRIGGER shown AFTER INSERT ON t WHEN new.id <> 2 BEGIN "
          "INSERT INTO public (rowid, v) VALUES (new.id, new.v); END",
          "CREATE TRIGGER hidden AFTER DELETE ON t WHEN old.id <> 2 BEGIN "
          "INSERT INTO public (public, rowid, v) VALUES ('delete', old.id, old.v); END", THREE)
    deleted = write(db, "DELETE FROM t WHERE id = 1")
    assert "public" in assert_problem(undo(db, deleted), 409, "undo_conflict")["detail"]
    assert must_undo(db, deleted, skip_conflicts=True)["stale_tables"] == ["public"]
    assert db.rows("SELECT rowid FROM public('b')") == []


def test_a_retry_gets_the_original_response(db: Server) -> None:
    write(db, PLAIN, THREE)
    deleted, key = write(db, "DELETE FROM t"), {"Idempotency-Key": "undo-once"}
    write(db, "INSERT INTO t VALUES (1, 'x')")
    assert_problem(undo(db, deleted, key), 409, "undo_conflict")
    write(db, "DELETE FROM t")
    assert undo(db, deleted, key, dry_run=True).status_code == 200
    first = undo(db, deleted, key)
    write(db, "DELETE FROM t")
    assert first.status_code == 200 and undo(db, deleted, key).json() == first.json()
    db.put("/v1/history", {"tables": []})
    assert undo(db, deleted, key).json() == first.json() and db.rows("SELECT * FROM t") == []
    assert_problem(undo(db, deleted, key, skip_conflicts=True), 422, "idempotency_key_reused")


def test_bad_requests(db: Server) -> None:
    for body in ({}, {"transaction_id": 7}, {"transaction_id": "a", "force": True},
                 {"transaction_id": "a", "dry_run": 1}):
        assert_problem(db.post("/v1/undo", body), 400, "malformed_request")
    assert_problem(undo(db, "unknown"), 404, "not_found")
    assert_problem(undo(db, "unknown", {"Idempotency-Key": "unknown"}), 404, "not_found")
    assert_problem(undo(db, "unknown", index=1), 410, "history_gone")
    db.put("/v1/history", {"tables": []})
    assert_problem(undo(db, "unknown"), 409, "history_off")


def test_rights(make_server: Any) -> None:
    server = record_all(make_server())
    write(server, PARENT, CHILD.replace(" c ", " secret "), "CREATE TABLE shown (a)", "CREATE TABLE secret_log (a)")
    server.put("/v1/history", {"tables": ["p", "secret", "shown"]})
    own = write(server, "INSERT INTO p VALUES (1), (2)", "INSERT INTO secret_log VALUES (1)")
    hidden = write(server, "INSERT INTO secret VALUES (4711, 1)")
    mixed = write(server, "INSERT INTO p VALUES (3)", "INSERT INTO secret VALUES (4712, 3)", "ALTER TABLE secret ADD b")
    shown = write(server, "INSERT INTO shown VALUES (1)")
    password = "correct horse battery staple"
    assert server.put("/v1/users/root", {"password": password, "role": "admin"}).ok
    server.session.auth = ("root", password)
    rights = {"role": "none", "tables": {"p": "write", "shown": "read"}}
    assert server.put("/v1/users/ada", {"password": password, **rights}).ok
    server.session.auth = ("ada", password)
    for transaction, status in ((hidden, 404), (mixed, 403), (shown, 403), (own, 409)):
        response = undo(server, transaction)
        assert response.status_code == status and "secret" not in response.text, response.text
    assert undo(server, mixed, dry_run=True).status_code == 403
    response = undo(server, own, skip_conflicts=True)
    assert conflicts_in(response.json()) == [("p", 1, "referenced")] and "secret" not in response.text


def test_a_large_cascade_comes_back_while_others_write(db: Server) -> None:
    write(db, "CREATE TABLE p (id INTEGER PRIMARY KEY, name TEXT UNIQUE, loud AS (upper(name)))",
          "CREATE TABLE other (a)",
          "CREATE TABLE c (id INTEGER PRIMARY KEY, p INTEGER REFERENCES p ON DELETE CASCADE, price REAL, "
          "tax AS (price / 5) STORED, label AS ('#' || id))", "CREATE INDEX by_parent ON c (p)",
          "WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 1000) "
          "INSERT INTO p SELECT i, 'p' || i FROM n",
          "INSERT INTO c (p, price) SELECT a.id, a.id * 0.25 + b.id FROM p a, p b WHERE b.id < 200")
    summary = ("SELECT count(*), total(c.id * tax), total(c.id * p), total(length(label || loud)) "
               "FROM c JOIN p ON p.id = c.p")
    before = db.rows(summary)
    deleted = write(db, "DELETE FROM p")
    with others_writing(db) as statuses:
        report = must_undo(db, deleted)
    assert report["changes_total"] == 200_000 and len(report["changes"]) == 100
    assert db.rows(summary) == before and set(statuses) == {200}
    assert db.rows("SELECT count(*) FROM other") == [[len(statuses)]]


def test_an_undo_that_would_leave_other_tables_wrong_is_refused(make_server):
    server = make_server()
    server.must_write("CREATE TABLE buyer (id INTEGER PRIMARY KEY)", "INSERT INTO buyer VALUES (1)",
                      "CREATE TABLE bill (buyer REFERENCES buyer ON DELETE CASCADE)", "INSERT INTO bill VALUES (1)")
    assert server.put("/v1/history", {"tables": ["buyer"]}).ok
    mistake = write(server, "DELETE FROM buyer")
    detail = refusal(server, mistake)["detail"]
    assert "bill" in detail and "--undo-sql" in detail and server.rows("SELECT * FROM buyer") == []
    assert must_undo(server, mistake, skip_conflicts=True)["unrecorded_tables"] == ["bill"]
