"""Work that must not be quadratic. At these sizes, it would exceed the default limit of a statement several times."""

import sqlite3
import subprocess

from conftest import BINARY
from test_dumps import outcome

TABLES = 6000


def test_thousands_of_tables(make_server):
    server = make_server()
    script = "".join(
        f"CREATE TABLE t{i} (id INTEGER PRIMARY KEY, up REFERENCES T{i // 2}, twice AS (id * 2) VIRTUAL);"
        f"CREATE INDEX i{i} ON t{i} (up);"
        for i in range(TABLES)
    )
    trigger = "CREATE TRIGGER noted AFTER INSERT ON T7 BEGIN SELECT 1; END"
    assert outcome(server, script + trigger, timeout_ms=60_000) is None
    listed = server.get("/v1/tables")
    assert listed.ok, listed.text
    tables = {table["name"]: table for table in listed.json()["tables"]}
    assert len(tables) == TABLES and tables["t7"] == server.get("/v1/tables/T7").json()
    assert tables["t7"]["columns"][1]["references"] == {"table": "t3", "column": "id"}
    dump = subprocess.run([BINARY, "sql", "--url", server.url, ".dump t7"], capture_output=True, text=True, check=False)
    assert trigger in dump.stdout, dump.stderr

    assert server.put("/v1/history", {"tables": list(tables)}).ok
    restored = server.post_raw("/v1/restore", server.get("/v1/backup").content, "application/octet-stream")
    assert restored.ok, restored.text


def test_a_new_definition_is_found_among_those_of_its_name(server):
    """SQLite reads only the newest rows of its schema after CREATE."""
    script = [
        "CREATE TABLE first (a)",
        "CREATE TRIGGER twin AFTER INSERT ON first BEGIN INSERT INTO twin (a, b) VALUES (new.a, new.a); END",
        "CREATE TABLE twin (id INTEGER PRIMARY KEY AUTOINCREMENT, a UNIQUE, b UNIQUE)",
        'CREATE TRIGGER "it\'s" AFTER INSERT ON twin BEGIN SELECT 1; END',
        'CREATE INDEX "it\'s" ON twin (a, b)',
        "CREATE TEMP TABLE scratch (a UNIQUE)",
        "CREATE INDEX temp.scratched ON scratch (a)",
        "INSERT INTO first VALUES (1)",
    ]
    lists = [
        "SELECT name FROM pragma_index_list('twin') ORDER BY 1",
        "SELECT * FROM twin",
        "SELECT name FROM pragma_index_list('scratch') ORDER BY 1",
    ]
    plain = sqlite3.connect(":memory:")
    plain.executescript(";".join(script))
    results = server.must_write(*script, *lists)["results"][len(script) :]
    assert [result["rows"] for result in results] == [[list(row) for row in plain.execute(sql)] for sql in lists]
    plain.close()


def test_a_compiled_cascade_is_forgotten_when_the_schema_changes(server):
    results = server.must_write(
        "CREATE TABLE owner (id PRIMARY KEY)",
        "CREATE TABLE pet (owner REFERENCES owner ON DELETE CASCADE)",
        "INSERT INTO owner VALUES (1), (2)",
        "INSERT INTO pet VALUES (1), (2)",
        "DELETE FROM owner WHERE id = 1",
        "CREATE INDEX by_owner ON pet (owner)",
        "DELETE FROM owner WHERE id = 2",
        "SELECT count(*) FROM pet INDEXED BY by_owner WHERE owner > 0",
    )["results"]
    assert results[-1]["rows"] == [[0]]


def test_many_small_definitions_still_meet_the_limit_of_the_schema(make_server):
    server = make_server("--max-result-memory-bytes", "128MiB", "--max-result-bytes", "16MiB")
    columns = ", ".join(f"c{i} DEFAULT (1+1+1+1)" for i in range(10))
    script = [f"CREATE TABLE t{i} ({columns});\n" for i in range(1000)]
    problem = outcome(server, "".join(script))
    assert problem["code"] == "limit_exceeded" and "more memory" in problem["detail"]
    fitting = problem["line"] - 10
    assert outcome(server, "".join(script[:fitting])) is None
    assert 413 in [server.write(sql).status_code for sql in script[fitting : fitting + 20]]
    server.must_write("DROP TABLE t0")


def test_nearest_vectors_are_searched_once_for_a_join(server):
    server.must_write(
        "CREATE TABLE point (id INTEGER PRIMARY KEY, at F32_BLOB(2))",
        "CREATE INDEX near ON point (libsql_vector_idx(at, 'metric=l2'))",
        "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 40000) "
        "INSERT INTO point SELECT i, vector32(json_array(i, 0)) FROM n",
    )
    search = "vector_top_k('near', vector32(?), 3) AS v"
    joined = f"SELECT count(*), sum(v.id) FROM point LEFT JOIN {search} ON v.id = point.id"
    assert server.rows(joined, ["[10, 0]"]) == [[40000, 30]]
    assert server.rows(joined, ["[20, 0]"]) == [[40000, 60]]
    nested = f"SELECT sum((SELECT v.id FROM {search} WHERE v.id = point.id)) FROM point"
    assert server.rows(nested, ["[10, 0]"]) == [[30]]

    # Other arguments, or another run, search again.
    each = "SELECT v.id FROM point p LEFT JOIN vector_top_k('near', p.at, p.id / 2) AS v WHERE p.id < 4"
    assert server.rows(each) == [[None], [2], [3]]
    nearest = "SELECT id FROM vector_top_k('near', '[0, 0]', 1)"
    results = server.must_write(nearest, "DELETE FROM point WHERE id = 1", nearest)["results"]
    assert (results[0]["rows"], results[2]["rows"]) == ([[1]], [[2]])
