"""SQL that would give a wrong result without an error is refused, or gives the right one."""

import contextlib
import sqlite3

import pytest
from conftest import assert_problem
from hrana import counting, execute, values
from loading import run_shell
from test_libsql_protocol import pipeline

OLD_SCHEMA = """
    CREATE TABLE task (state TEXT DEFAULT "open" CHECK (state <> "lost"), note);
    CREATE INDEX open_tasks ON task (note) WHERE state = "open";
    CREATE VIEW open_task AS SELECT note, "new" AS badge FROM task WHERE state = "open";
    CREATE TRIGGER noted AFTER INSERT ON task BEGIN UPDATE task SET note = "none" WHERE note ISNULL; END;"""


@pytest.fixture
def family(server):
    server.must_write("DROP TABLE IF EXISTS parent", "DROP TABLE IF EXISTS child",
                      "CREATE TABLE parent (id INTEGER PRIMARY KEY)", "CREATE TABLE child (parent, changed)",
                      "INSERT INTO parent VALUES (40)")
    return server


@pytest.mark.parametrize("sql", [
    'DELETE FROM parent WHERE "deletedAt" IS NOT NULL',
    'INSERT INTO child SELECT "id", "cur" FROM parent',
    'CREATE VIEW odd AS SELECT "cur" FROM parent',
    'CREATE TRIGGER odd AFTER INSERT ON child BEGIN DELETE FROM parent WHERE "deletedAt" NOTNULL; END',
    'CREATE INDEX odd ON parent ("cur")',
    'CREATE TABLE odd (a CHECK ("cur" <> 1))',
    'ALTER TABLE child ADD odd AS ("cur" || 1)',
    'ALTER TABLE child ADD odd CHECK ("cur" <> 1)',
])
def test_a_name_in_double_quotes_is_no_string(family, sql):
    assert "no such column" in assert_problem(family.write(sql), 422, "sql_error")["detail"]
    assert family.rows("SELECT id, (SELECT count(*) FROM child) FROM parent") == [[40, 0]]
    assert family.query('SELECT "cur" FROM parent').status_code == 422


@pytest.mark.parametrize("steps", [
    ['CREATE VIEW later_view AS SELECT "nmae" FROM later', "CREATE TABLE later (name)"],
    ['CREATE TRIGGER tidy AFTER INSERT ON child BEGIN DELETE FROM later WHERE "nmae" <> 1; END',
     "CREATE TABLE later (name)"],
    ["CREATE TABLE later (a, old)",
     'CREATE TRIGGER tidy AFTER INSERT ON child BEGIN DELETE FROM later WHERE "old"; END',
     "DROP TABLE later", "CREATE TABLE later (a, new)"],
    ["CREATE TABLE later (a, b)", 'CREATE VIEW later_view AS SELECT "b" FROM later', "ALTER TABLE later DROP b"],
])
def test_no_change_of_the_schema_makes_a_string_of_a_name(family, steps):
    family.must_write("DROP VIEW IF EXISTS later_view", "DROP TABLE IF EXISTS later")
    assert_problem(family.write(*steps), 422, "sql_error", statement=len(steps) - 1)
    for step in steps[:-1]:
        family.must_write(step)
    assert "no such column" in assert_problem(family.write(steps[-1]), 422, "sql_error")["detail"]
    family.must_write("DROP VIEW IF EXISTS later_view", "DROP TRIGGER IF EXISTS tidy")


@pytest.mark.parametrize("way", ["file", "dump"])
def test_stored_strings_in_double_quotes_keep_working(make_server, tmp_path, way):
    with contextlib.closing(sqlite3.connect(tmp_path / "old.db")) as old:
        old.executescript(OLD_SCHEMA)
        dump = "\n".join(old.iterdump())
    server = make_server("--db", str(tmp_path / "old.db")) if way == "file" else make_server()
    assert way == "file" or server.post_raw("/v1/scripts", dump, "application/sql").ok
    server.must_write('CREATE VIEW IF NOT EXISTS open_task AS SELECT "new"')
    for change in ("ALTER TABLE task ADD due", "VACUUM", "ALTER TABLE task RENAME due TO until"):
        server.must_write("INSERT INTO task (note) VALUES (NULL)")
        assert server.rows("SELECT DISTINCT * FROM open_task") == [["none", "new"]]
        assert_problem(server.write("UPDATE task SET state = 'lost'"), 422, "constraint_failed")
        server.must_write(change)


STEPS = ["INSERT INTO parent VALUES (NULL), (NULL)", "INSERT INTO child VALUES (last_insert_rowid(), changes())"]


def test_the_shell_keeps_the_last_id(family, tmp_path):
    for script in (STEPS, [STEPS[0], "BEGIN", STEPS[1], "COMMIT"]):
        done = run_shell(family, tmp_path, "; ".join(script))
        assert done.returncode == 0, done.stderr
    assert family.rows("SELECT * FROM child") == [[42, 2], [44, 2]]


def test_a_libsql_stream_keeps_the_last_id(family):
    for script in (STEPS, [STEPS[0], "BEGIN", STEPS[1], "COMMIT"]):
        *_, last = pipeline(family, *map(execute, [*script, "SELECT 1, last_insert_rowid() + 0"]))
    assert family.rows("SELECT * FROM child") == [[42, 2], [44, 2]]
    assert values(last["result"]["rows"]) == [["1", "2"]]
    assert last["result"]["cols"][1]["name"] == "last_insert_rowid() + 0"


def test_without_a_session_there_is_no_last_id(family, tmp_path):
    family.must_write(*STEPS)
    assert b"has no value" in run_shell(family, tmp_path, STEPS[1]).stderr
    assert "has no value" in pipeline(family, execute(STEPS[1]))[0]["message"]
    for call in ("last_insert_rowid()", "changes()"):
        for response in (family.write(f"INSERT INTO child VALUES ({call}, 0)"), family.query(f"SELECT {call}")):
            assert f"{call} has no value" in assert_problem(response, 422, "sql_error")["detail"]
    assert family.rows("SELECT * FROM child") == [[42, 2]]


def test_a_result_is_cut_only_on_request(server):
    assert_problem(server.query(counting(100_005)), 413, "result_too_large")
    assert_problem(server.post("/v1/queries", {"queries": [{"sql": "SELECT 1"}, {"sql": counting(100_005)}]}), 413,
                   "result_too_large")
    cut = server.query(counting(100_005), max_rows=3).json()
    assert (cut["rows"], cut["truncated"]) == ([[1], [2], [3]], True)
