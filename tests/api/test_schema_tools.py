"""The SQL with which schema tools list, alter and rebuild tables."""

import contextlib
import sqlite3

import pytest
from conftest import assert_problem

LISTINGS = [
    "SELECT * FROM sqlite_master",
    "SELECT rowid > 0, name FROM SQLITE_SCHEMA ORDER BY rowid",
    "SELECT count(*) FROM main.sqlite_master",
    'SELECT name FROM"main" . /* the */ "sqlite_schema"WHERE type = \'table\'',
    "SELECT m.name FROM [sqlite_master] m",
    "SELECT m.name FROM `sqlite_master` AS m NOT INDEXED",
    "SELECT name FROM 'sqlite_master' 'm'",
    "SELECT sqlite_master.name, main.sqlite_master.type FROM sqlite_master",
    "SELECT m.name, c.name FROM sqlite_master m JOIN pragma_table_info(m.name) c ORDER BY 1, 2",
    "SELECT name FROM (SELECT 1, 2), sqlite_master",
    "SELECT a.name FROM (sqlite_master a LEFT JOIN sqlite_schema USING (name)), (SELECT 1)",
    "SELECT name FROM (SELECT 'x' AS name WHERE 0) NATURAL FULL JOIN sqlite_schema",
    "SELECT (SELECT count(*) FROM Sqlite_Master), EXISTS (SELECT 1 FROM main.[sqlite_schema] s)",
    "WITH t AS (SELECT name FROM sqlite_master) SELECT * FROM t UNION SELECT name FROM sqlite_temp_master",
    "WITH sqlite_master AS (SELECT 7 AS name UNION SELECT name FROM main.sqlite_master) SELECT * FROM sqlite_master",
    "SELECT 'FROM sqlite_master', 1 AS sqlite_master, 1 IS DISTINCT FROM 'sqlite_master', 'sqlite_master'",
    "SELECT name, 'sqlite_schema' FROM sqlite_schema ORDER BY name, 'sqlite_schema'",
    "SELECT * FROM pragma_table_list WHERE schema = 'main' ORDER BY name",
    "SELECT * FROM main.pragma_table_list() WHERE schema = 'main' ORDER BY name",
    "SELECT l.name, l.ncol FROM sqlite_master m, pragma_table_list(m.name) l ORDER BY 1",
    "PRAGMA main.table_list",
    "PRAGMA table_list(item)",
    "PRAGMA table_list(_cluster_meta)",
]
OBJECTS = [
    "CREATE TABLE item (id INTEGER PRIMARY KEY, _cluster_id UNIQUE)",
    "CREATE VIEW names AS SELECT name FROM sqlite_master",
]


def without_pages(columns, rows):
    kept = [i for i, name in enumerate(columns) if name != "rootpage"]
    return columns, sorted(([row[i] for i in kept] for row in rows), key=repr)


@pytest.mark.parametrize("objects", [[], OBJECTS], ids=["empty", "filled"])
def test_tables_are_listed_as_in_plain_sqlite(make_server, objects):
    server = make_server()
    with contextlib.closing(sqlite3.connect(":memory:")) as plain:
        for definition in objects:
            server.must_write(definition)
            plain.execute(definition)
        for sql in LISTINGS:
            rows = plain.execute(sql)
            expected = without_pages([column[0] for column in rows.description], rows)
            for result in (server.query(sql).json(), server.must_write(sql)["results"][0]):
                assert without_pages(result["columns"], result["rows"]) == expected, sql
            streamed = server.post("/v1/query", {"sql": sql}, headers={"Accept": "application/x-ndjson"})
            assert streamed.status_code == 200 and "_cluster_meta" not in streamed.text, sql
    assert server.rows("SELECT count(*) FROM _cluster_meta") == [[1]]


def test_writes_see_the_same_list(make_server):
    server = make_server()
    server.must_write("CREATE TABLE seen AS SELECT name FROM sqlite_master")
    server.must_write("CREATE TABLE later (a)", "INSERT INTO seen SELECT name FROM sqlite_schema")
    assert server.rows("SELECT name FROM seen") == [["seen"], ["later"]]
    server.must_write("CREATE VIEW listed AS SELECT name FROM pragma_table_list WHERE name NOT LIKE 'sqlite%'")
    assert server.rows("SELECT name FROM listed ORDER BY name") == [["later"], ["listed"], ["seen"]]
    assert_problem(server.write("DELETE FROM sqlite_master"), 422, "forbidden_sql")


def test_statistics_are_listed_once_there_are_any(make_server):
    server = make_server()
    server.must_write("ANALYZE")
    assert server.rows("SELECT name FROM sqlite_master") == []
    assert [row[1] for row in server.rows("PRAGMA main.table_list")] == ["sqlite_schema"]
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)", "ANALYZE")
    assert server.rows("SELECT name FROM sqlite_master ORDER BY name") == [["sqlite_stat1"], ["t"]]
