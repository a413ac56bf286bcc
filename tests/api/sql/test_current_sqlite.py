"""Quorate brings its own, current SQLite, whichever one the system has."""

import contextlib
import pathlib
import re
import sqlite3
import subprocess
import time

import pytest
from conftest import BINARY, assert_problem

EXPRESSIONS = {
    "unixepoch('2024-02-29 12:00:00.250', 'subsec')": 1709208000.25,
    "typeof(unixepoch('subsec'))": "real",
    "strftime('%F %T', '2024-02-29 12:00')": "2024-02-29 12:00:00",
    "typeof(jsonb('[1]'))": "blob",
    "json(jsonb_set(jsonb('{\"a\": 1}'), '$.b', jsonb_array(2)))": '{"a":1,"b":[2]}',
    "json(jsonb_patch('{\"a\": 1}', '{\"a\": null, \"b\": 2}'))": '{"b":2}',
    "concat('a', NULL, 1) || concat_ws('-', 'b', NULL, 'c')": "a1b-c",
    "unistr('\\u00e4\\+01f600')": "ä😀",
    "hex(unhex('0a-ff', '-'))": "0AFF",
    "(SELECT group_concat(value, '' ORDER BY value DESC) FROM jsonb_each('[1, 3, 2]'))": "321",
    "(SELECT median(value) FROM json_each('[1, 9, 2]'))": 2.0,
    # Options of Debian's build.
    "soundex('Robert')": "R163",
    "pow(2, 10)": 1024.0,
    "x'61' LIKE 'a'": 0,
}
EVENTS = """CREATE TABLE event (
    name TEXT,
    at REAL DEFAULT (unixepoch('subsec')),
    day TEXT DEFAULT (strftime('%F', '2024-02-29 12:00')),
    label TEXT AS (concat(name, unistr('\\u00e4'))),
    body BLOB DEFAULT (jsonb('{"n": 1}')))"""
NAMES = "CREATE VIEW names AS SELECT group_concat(label, ' ' ORDER BY name DESC) FROM event"


def repeated(text, times):
    return f"replace(hex(zeroblob({times})), '00', '{text}')"


def counted(to):
    return f"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {to})"


def check_events(server):
    before = time.time()
    server.must_write("INSERT INTO event (name) VALUES ('a'), ('b')")
    [[at, day, number]] = server.rows("SELECT at, day, body ->> 'n' FROM event WHERE name = 'a'")
    assert before - 1 <= at <= time.time() + 1
    assert (day, number) == ("2024-02-29", 1)
    assert server.rows("SELECT * FROM names") == [["bä aä"]]
    assert server.verify()["equal"]


def test_the_version_names_the_sqlite_that_is_linked_in(server):
    printed = subprocess.run([BINARY, "--version"], text=True, capture_output=True, check=True).stdout
    version = re.fullmatch(r"quorate \d+\.\d+\.\d+ \(SQLite (\S+)\)\n", printed)[1]
    assert tuple(map(int, version.split("."))) >= (3, 53)
    assert server.rows("SELECT sqlite_version()") == [[version]]
    assert "libsqlite3" not in pathlib.Path(f"/proc/{server.process.pid}/maps").read_text()


@pytest.mark.parametrize("expression", EXPRESSIONS)
def test_current_functions_work_in_reads_and_writes(server, table, expression):
    assert server.rows(f"SELECT {expression}") == [[EXPRESSIONS[expression]]]
    written = server.must_write(f"INSERT INTO {table} (value) VALUES ('') RETURNING {expression}")
    assert written["results"][0]["rows"] == [[EXPRESSIONS[expression]]]


def test_delete_takes_a_limit(server, table):
    server.must_write(f"INSERT INTO {table} (id) VALUES (1), (2)", f"DELETE FROM {table} ORDER BY id DESC LIMIT 1")
    assert server.rows(f"SELECT id FROM {table}") == [[1]]


def test_current_functions_work_in_a_schema(make_server):
    server = make_server()
    server.must_write(EVENTS, NAMES)
    check_events(server)


def test_current_functions_work_in_a_restored_schema(make_server, tmp_path):
    path = tmp_path / "newer.db"
    # Python's SQLite may be too old to parse these definitions.
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.executescript("CREATE TABLE event (a); CREATE VIEW names AS SELECT 1; PRAGMA writable_schema = ON")
        database.execute("UPDATE sqlite_schema SET sql = iif(type = 'view', ?, ?)", [NAMES, EVENTS])
    server = make_server()
    response = server.post_raw("/v1/restore", path.read_bytes(), "application/octet-stream")
    assert response.status_code == 200, response.text
    check_events(server)


def test_a_large_id_after_a_real_column_is_returned_exactly(server, make_table):
    rows = make_table("CREATE TABLE {} (lat REAL, id INTEGER PRIMARY KEY, version INTEGER)", "fix")
    key = 1700000000123456789
    created = rows.must_post({"lat": 52.5, "id": key})
    assert created.json()["id"] == key
    found = server.get(created.headers["Location"])
    assert found.json()["id"] == key and found.headers["ETag"] == created.headers["ETag"]
    written = server.must_write(("INSERT INTO fix VALUES (1, ?, 1) RETURNING id", [key + 2]),
                                ("DELETE FROM fix WHERE id = ? AND version = 1 RETURNING id", [key + 2]))
    assert [result["rows"] for result in written["results"]] == [[[key + 2]]] * 2


MEMBERS = f"({counted(200_000)} SELECT json_group_object(i, i) FROM n)"


@pytest.mark.parametrize("sql", [
    f"SELECT json_patch('{{}}', {MEMBERS})",
    f"SELECT jsonb_patch('{{}}', jsonb({MEMBERS}))",
    f"SELECT unhex({repeated('z', 1_000_000)}, {repeated('y', 1_000_000)} || 'z')",
], ids=["json_patch", "jsonb_patch", "unhex"])
def test_a_call_that_would_take_minutes_is_refused(server, sql):
    assert "would take too long" in assert_problem(server.query(sql), 422, "sql_error")["detail"]


@pytest.mark.parametrize("sql", [
    f"SELECT length(concat_ws(hex(zeroblob(5000000)), {', '.join('1' * 900)}))",
    f"SELECT length(json_pretty('[' || {repeated('1,', 100_000)} || '1]', hex(zeroblob(1000000))))",
    "SELECT length(printf('%.*c', 2000000000, 'x'))",
], ids=["concat_ws", "json_pretty", "printf"])
def test_a_result_of_gigabytes_is_refused(server, sql):
    assert server.query(sql).json()["code"] == "limit_exceeded"


def test_a_long_patch_with_few_members_is_applied(server):
    patch = f"json_object('a', {repeated('x:', 1_000_000)})"
    assert server.rows(f"SELECT length(json_patch({patch}, {patch}) ->> 'a')") == [[2_000_000]]


def test_the_median_of_values_that_rise_and_fall_takes_no_minutes(server):
    assert server.rows(f"{counted(3_000_000)} SELECT median(min(i, 3000000 - i)) FROM n") == [[750_000]]


def test_a_full_text_index_that_a_client_has_spoiled_keeps_no_backup_from_being_restored(make_server, tmp_path):
    """SQLite's quick_check looks into FTS5's index, but the file itself is sound."""
    path = tmp_path / "spoiled.db"
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.executescript("CREATE VIRTUAL TABLE f USING fts5 (a); INSERT INTO f VALUES ('word');"
                               "DELETE FROM f_data WHERE id > 10")
    server = make_server()
    for content in (path.read_bytes, lambda: server.get("/v1/backup").content):
        response = server.post_raw("/v1/restore", content(), "application/octet-stream")
        assert response.status_code == 200, response.text
    server.must_write("INSERT INTO f (f) VALUES ('rebuild')")
    assert server.rows("SELECT a FROM f('word')") == [["word"]]
