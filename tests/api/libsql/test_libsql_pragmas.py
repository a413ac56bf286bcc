"""A libSQL stream keeps its PRAGMAs and its last row id, as a connection to a file does."""

import contextlib
import sqlite3

import pytest
from hrana import connect, execute
from test_libsql import Stream, batch

SCHEMA = [
    "CREATE TABLE p (id INTEGER PRIMARY KEY, name TEXT UNIQUE)",
    "CREATE TABLE c (p REFERENCES p ON DELETE CASCADE)",
    "CREATE TABLE n (i)",
    "CREATE TRIGGER counts AFTER INSERT ON n WHEN new.i % 10 < 3 BEGIN INSERT INTO n VALUES (new.i + 1); END",
    "CREATE VIEW v AS SELECT i FROM n",
    "INSERT INTO p VALUES (1, 'a'), (2, 'b'), (3, 'c')",
    "INSERT INTO c VALUES (1), (2), (3)",
]
NAMES = ["foreign_keys", "recursive_triggers", "legacy_alter_table", "query_only"]
LOOK = ["SELECT * FROM p", "SELECT * FROM c", "SELECT sql FROM sqlite_master WHERE name = 'v'",
        *(f"PRAGMA {name}" for name in NAMES)]
SESSIONS = {
    "foreign keys": """PRAGMA foreign_keys = OFF; DELETE FROM p WHERE id = 1; INSERT INTO c VALUES (9);
        BEGIN; PRAGMA foreign_keys = ON; INSERT INTO c VALUES (8); COMMIT; PRAGMA foreign_key_check;
        PRAGMA foreign_keys = ON; INSERT INTO c VALUES (7); DELETE FROM p WHERE id = 2""",
    "dropped parent": "PRAGMA foreign_keys = 0; DROP TABLE p",
    "triggers": """INSERT INTO n VALUES (0); PRAGMA recursive_triggers=on; INSERT INTO n VALUES (10); VACUUM;
        BEGIN; SELECT count(*) FROM n; INSERT INTO n VALUES (20); PRAGMA recursive_triggers = OFF;
        INSERT INTO n VALUES (30); PRAGMA main."recursive_triggers"(1); COMMIT; INSERT INTO n VALUES (40);
        INSERT INTO p VALUES (1, 'twice'); SELECT * FROM n""",
    "rolled back": """BEGIN; SAVEPOINT s; PRAGMA recursive_triggers = 'yes'; INSERT INTO n VALUES (0); ROLLBACK TO s;
        INSERT INTO n VALUES (10); SELECT * FROM n; ROLLBACK; INSERT INTO n VALUES (20); SELECT * FROM n""",
    "legacy": """PRAGMA legacy_alter_table = ON; ALTER TABLE n RENAME TO m; SELECT * FROM v;
        BEGIN; ALTER TABLE m RENAME TO n; PRAGMA legacy_alter_table = 0; ALTER TABLE n RENAME TO o; COMMIT""",
    "query only": """PRAGMA query_only = 1; INSERT INTO n VALUES (5); CREATE TABLE t (a); PRAGMA user_version = 3;
        WITH w AS (SELECT 1) DELETE FROM c; BEGIN; SELECT * FROM n; DELETE FROM c; COMMIT; PRAGMA query_only;
        PRAGMA query_only = false; INSERT INTO n VALUES (6); SELECT * FROM n; PRAGMA user_version""",
    "values": "".join(f"PRAGMA recursive_triggers = {value}; PRAGMA recursive_triggers;"
                      for value in ("2", "nonsense", "TRUE", "-1", "+1", "'off'")) + "SELECT 1",
}


@pytest.fixture
def stream(server):
    objects = server.rows("SELECT type, name FROM sqlite_master WHERE type IN ('table', 'view') ORDER BY type DESC")
    server.must_write(*(f"DROP {kind} {name}" for kind, name in objects), *SCHEMA, foreign_keys="check_at_end")
    return Stream(server)


def on_a_file(statements):
    """For each statement its rows, as the protocol has them, or None if it fails."""
    results = []
    with contextlib.closing(sqlite3.connect(":memory:", isolation_level=None)) as plain:
        plain.executescript(";".join(["PRAGMA foreign_keys = ON", *SCHEMA]))
        for sql in statements:
            try:
                results.append([[None if value is None else str(value) for value in row] for row in plain.execute(sql)])
            except sqlite3.Error:
                results.append(None)
    return results


@pytest.mark.parametrize("protocol", ["http", "websocket"])
@pytest.mark.parametrize("name", SESSIONS)
def test_a_stream_answers_as_a_connection_does(server, stream, name, protocol):
    statements = [*SESSIONS[name].split(";"), *LOOK]
    with contextlib.nullcontext(stream) if protocol == "http" else connect(server) as client:
        results = [client.run(sql) for sql in statements]
    for sql, result, expected in zip(statements, results, on_a_file(statements), strict=True):
        assert (None if isinstance(result, str) else result) == expected, sql
    assert [Stream(server).run(f"PRAGMA {each}") for each in NAMES] == [[["1"]], [["0"]], [["0"]], [["0"]]]


def test_foreign_keys_go_off_within_a_transaction_until_it_ends(server, stream):
    for sql in ("BEGIN", "DELETE FROM p WHERE id = 1", "PRAGMA foreign_keys = OFF", "DELETE FROM p WHERE id = 2",
                "INSERT INTO c VALUES (9)"):
        assert stream.run(sql) == [], sql
    assert stream.run("PRAGMA foreign_keys") == [["0"]]
    assert stream.run("PRAGMA foreign_keys = ON") == []
    assert stream.run("INSERT INTO c VALUES (8)") == "SQLITE_CONSTRAINT"
    assert stream.run("PRAGMA foreign_keys = OFF") == stream.run("COMMIT") == []
    assert server.rows("SELECT p FROM c") == [[2], [3], [9]]
    assert stream.run("PRAGMA foreign_keys") == [["1"]]
    assert stream.run("INSERT INTO c VALUES (8)") == "SQLITE_CONSTRAINT"


def test_settings_survive_a_lost_write_lock(server, stream):
    for sql in ("PRAGMA recursive_triggers = ON", "BEGIN", "PRAGMA foreign_keys = OFF", "DELETE FROM p WHERE id = 1"):
        assert stream.run(sql) == [], sql
    server.must_write("INSERT INTO p VALUES (4, 'd')")
    assert stream.run("INSERT INTO n VALUES (0)") == stream.run("COMMIT") == []
    assert server.rows("SELECT (SELECT count(*) FROM c), (SELECT count(*) FROM n)") == [[3, 4]]


def run_batch(stream, *statements):
    [answer] = stream.send({"type": "batch", "batch": batch(*statements)})
    return answer["response"]["result"]


def test_batches_have_the_settings_too(server, stream):
    stream.run("PRAGMA recursive_triggers = ON")
    result = run_batch(stream, "INSERT INTO n VALUES (0)", "SELECT count(*) FROM n")
    assert result["step_results"][2]["rows"] == [[{"type": "integer", "value": "4"}]]
    result = run_batch(stream, "INSERT INTO n VALUES (10)", "INSERT INTO p VALUES (1, 'x')")
    assert [error and error["code"] for error in result["step_errors"]] == [None, None, "SQLITE_CONSTRAINT", None, None]
    assert not any(run_batch(stream, "PRAGMA foreign_keys = OFF", "DELETE FROM p", "DELETE FROM n")["step_errors"])
    stream.run("PRAGMA query_only = ON")
    assert run_batch(stream, "DELETE FROM c", "DELETE FROM n")["step_errors"][1]["code"] == "SQLITE_READONLY"
    assert server.rows("SELECT count(*) FROM c") == [[3]]


def test_an_insert_that_adds_no_row_reports_the_last_row_id(server, stream):
    upsert = "INSERT INTO p (name) VALUES ('a') ON CONFLICT (name) DO UPDATE SET name = 'a'"
    ignored = "INSERT OR IGNORE INTO p (name) VALUES ('a')"

    def row_id(sql):
        return stream.send(execute(sql))[0]["response"]["result"]["last_insert_rowid"]
    assert [row_id(sql) for sql in (upsert, "INSERT INTO p VALUES (7, 'g')", upsert, ignored)] == ["0", "7", "7", "7"]
    assert [row_id(sql) for sql in ("BEGIN", upsert, "COMMIT")] == [None, "7", None]
    results = run_batch(stream, upsert, "INSERT INTO p VALUES (8, 'h')", ignored)["step_results"]
    assert [result["last_insert_rowid"] for result in results[1:4]] == ["7", "8", "8"]


def test_a_row_with_the_id_zero_is_not_given_the_id_of_another(stream):
    stream.run("INSERT INTO p VALUES (42, 'first')")
    [inserted] = stream.send(execute("INSERT INTO p VALUES (0, 'do update')"))
    assert inserted["response"]["result"]["last_insert_rowid"] is None
