"""The history has the values that SQLite has, compares keys as SQLite does, and forgets what is erased or undone."""

import pathlib
import sqlite3
from typing import Any

import pytest
from backups import EVERY, run, wait_for_backup
from conftest import Server
from feeds import changes_of, insert_many, keep_history, page

from tests.harness.waiting import eventually

Json = dict[str, Any]
ADDED = ("TEXT DEFAULT 'EUR'", "DEFAULT EUR", 'DEFAULT "E UR"', "TEXT DEFAULT 5", "TEXT DEFAULT 1.50",
         "INT DEFAULT '7'", "REAL DEFAULT 3", "REAL DEFAULT '3'", "NUMERIC DEFAULT 2.0", "DEFAULT 2.0", "DEFAULT (-4)",
         "DEFAULT -0.5", "DEFAULT TRUE", "DEFAULT x'00ff'", "DEFAULT NULL", "", "DEFAULT (CAST('8' AS INTEGER))",
         "INT NOT NULL DEFAULT 0")


def typed(rows: list[Json]) -> list[str]:
    return sorted(map(repr, rows))


@pytest.mark.parametrize("options", ["", "WITHOUT ROWID"])
def test_rows_that_are_older_than_a_column_are_recorded_with_its_default(server: Server, options: str) -> None:
    keep_history(server)
    added = [f"c{number} {column}" for number, column in enumerate(ADDED)]
    server.must_write("DROP TABLE IF EXISTS bill", "DROP TABLE IF EXISTS archive",
                      f"CREATE TABLE bill (id INTEGER PRIMARY KEY, sum REAL) {options}",
                      "INSERT INTO bill VALUES (1, 10), (2, 2.5)", *(f"ALTER TABLE bill ADD {each}" for each in added),
                      "INSERT INTO bill (id, c0) VALUES (3, NULL)",
                      f"CREATE TABLE archive (id INTEGER PRIMARY KEY, sum REAL, {', '.join(added)}) {options}")

    def rows(table: str) -> list[str]:
        return typed(server.get(f"/v1/tables/{table}/rows").json()["rows"])

    for table, sql in (("archive", "INSERT INTO archive SELECT * FROM bill"), ("bill", "UPDATE bill SET sum = id + 20"),
                       ("archive", "DELETE FROM archive")):
        before = rows(table)
        changes = changes_of(page(server, after=server.must_write(sql)["index"] - 1)["events"])
        assert typed([change["before"] for change in changes if change["before"]]) == before
        assert typed([change["after"] for change in changes if change["after"]]) == rows(table)


@pytest.mark.parametrize("column", ["", "INT", "REAL", "NUMERIC", "TEXT", "TEXT COLLATE NOCASE", "COLLATE RTRIM"])
def test_versions_are_of_the_row_that_sqlite_finds(server: Server, column: str) -> None:
    keep_history(server)
    definition = (f"CREATE TABLE keyed (k {column} PRIMARY KEY, n)",
                  "INSERT OR IGNORE INTO keyed VALUES (5, 1), ('5', 2), ('05', 3), (6.0, 4), ('6.0', 5), ('ab', 6), "
                  "('AB', 7), ('ab ', 8), (x'6162', 9), (1000, 10), ('1e3', 11), (9007199254740993, 12)")
    oracle = sqlite3.connect(":memory:")
    oracle.executescript(";".join(definition))
    first = server.must_write("DROP TABLE IF EXISTS keyed", *definition)["index"]
    keys = {"5": 5, "text:5": "5", "text:05": "05", "6": 6, "text:6.0": "6.0", "ab": "ab", "Ab": "Ab",
            "ab%20%20": "ab  ", "base64:YWI%3D": b"ab", "text:1E3": "1E3", "text:%205": " 5",
            "9007199254740993": 9007199254740993, "9007199254740992": 9007199254740992}
    for is_indexed in (False, True):
        if is_indexed:
            server.must_write("INSERT INTO keyed VALUES ('filler', zeroblob(300000))")
        for path, key in keys.items():
            versions = server.get(f"/v1/tables/keyed/rows/{path}/versions").json()["versions"]
            found = [(version["after"]["n"],) for version in versions if version["index"] == first]
            assert found == oracle.execute("SELECT n FROM keyed WHERE k = ?", [key]).fetchall(), path


def test_a_fraction_names_the_text_only_if_no_row_had_that_number(server: Server) -> None:
    keep_history(server)
    server.must_write("CREATE TABLE price (k PRIMARY KEY)", "INSERT INTO price VALUES (9.99), ('9.99'), ('1.5')")
    server.must_write("DELETE FROM price")
    for path, key in (("9.99", 9.99), ("text:9.99", "9.99"), ("1.5", "1.5")):
        versions = server.get(f"/v1/tables/price/rows/{path}/versions").json()["versions"]
        assert [version["key"]["k"] for version in versions] == [key, key]


def test_the_past_has_a_null_that_its_column_forbids(make_server: Any, tmp_path: pathlib.Path) -> None:
    file = sqlite3.connect(tmp_path / "old.db")
    file.executescript("""
        CREATE TABLE t (id INTEGER PRIMARY KEY, v, CHECK (id IS NOT NULL)); INSERT INTO t VALUES (1, NULL), (2, 'x');
        PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, ' v,', ' v CONSTRAINT c NOT NULL,')""")
    file.close()
    server = make_server("--db", tmp_path / "old.db")
    index = keep_history(server)["index"]
    server.must_write("UPDATE t SET v = 'y'")
    assert server.get(f"/v1/tables/t/rows?as_of={index}&v=is.null").json()["rows"] == [{"id": 1, "v": None}]


def test_erased_history_is_in_no_file_of_the_state(make_server: Any) -> None:
    server = make_server()
    server.must_write("CREATE TABLE t (v)")
    keep_history(server)
    server.must_write(insert_many("t", 500, "printf('private %1000s', i)"))
    server.must_write("DELETE FROM t")
    server.wait_caught_up()

    def holders() -> set[str]:
        return {file.parent.name for file in server.folder.glob("*/data.db-state*") if b"private" in file.read_bytes()}

    assert holders() == set(server.NODES)
    keep_history(server, keep_seconds=1)
    # Writes make it expire sooner than waiting does.
    eventually(lambda: server.must_write("CREATE VIEW v AS SELECT 1", "DROP VIEW v")
               and server.get("/v1/history").json()["stored_bytes"] == 0)
    eventually(lambda: not holders())


def test_the_log_of_a_backup_leaves_out_what_was_rolled_back(make_server: Any, tmp_path: pathlib.Path) -> None:
    server = make_server("--backup-to", tmp_path / "backups", *EVERY)
    server.must_write("CREATE TABLE t (v)", "CREATE TABLE other (v)")
    wait_for_backup(server)
    server.must_write("INSERT INTO t VALUES (1)", "SAVEPOINT a", "INSERT INTO t VALUES (2)", "SAVEPOINT b",
                      "DELETE FROM t", "INSERT INTO other VALUES (1)", "ROLLBACK TO b", "DROP TABLE other",
                      "UPDATE t SET v = 0", "ROLLBACK TO b", "RELEASE a")
    wait_for_backup(server)
    lines = run("backup", "log", "--from", tmp_path / "backups").stdout.splitlines()
    assert lines[-1].endswith(" t: 2 inserted"), lines
    assert "other" not in lines[-1]
