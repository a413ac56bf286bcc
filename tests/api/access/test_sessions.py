"""What SQLite applications do with their connection: temporary tables, savepoints, PRAGMAs and VACUUM."""

import concurrent.futures
import contextlib
import sqlite3
import subprocess
import threading

import pytest
from conftest import BINARY, assert_problem

FAMILY = """CREATE TABLE p (id INTEGER PRIMARY KEY); INSERT INTO p VALUES (1), (2), (3);
CREATE TABLE c (p REFERENCES p ON DELETE CASCADE); INSERT INTO c VALUES (1), (2), (3);"""
SCRIPTS = {
    "temporary": """CREATE TEMP TABLE old AS SELECT * FROM c; CREATE INDEX temp.i ON old (p); DELETE FROM c;
        CREATE TEMP TRIGGER g AFTER INSERT ON c BEGIN INSERT INTO p VALUES (new.p + 10); END;
        INSERT INTO c SELECT p FROM old WHERE p > 1;""",
    "savepoints": """SAVEPOINT a; DELETE FROM p WHERE id = 1; SAVEPOINT b; DELETE FROM p;
        ROLLBACK TRANSACTION TO SAVEPOINT b; RELEASE a;""",
    "comments": "-- Nothing to do here.\n/* Nor here. */ ;",
    "storage": """PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA busy_timeout = 5000;
        PRAGMA cache_size = -20000; PRAGMA temp_store = MEMORY; DELETE FROM p WHERE id = 2; PRAGMA optimize;""",
    "one setting": "PRAGMA legacy_alter_table = ON",
    "legacy": "PRAGMA foreign_keys = OFF; PRAGMA legacy_alter_table = ON; ALTER TABLE p RENAME TO old;"
              "CREATE TABLE p (id INTEGER PRIMARY KEY); INSERT INTO p SELECT * FROM old; DROP TABLE old;",
    "foreign keys": """DELETE FROM p WHERE id = 1; PRAGMA main.foreign_keys = OFF; DELETE FROM p WHERE id = 2;
        INSERT INTO p VALUES (2); PRAGMA "main".foreign_keys = ON; DELETE FROM p WHERE id = 3;""",
    "deferred": """BEGIN; PRAGMA defer_foreign_keys = ON; INSERT INTO c VALUES (4); INSERT INTO p VALUES (4);
        DELETE FROM p WHERE id = 1; COMMIT;""",
}
FILL = ("INSERT INTO blobs WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 200) "
        "SELECT randomblob(10000) FROM n")


def script(server, text):
    return server.post_raw("/v1/scripts", text.encode(), "application/sql")


@pytest.mark.parametrize("name", SCRIPTS)
def test_a_script_does_what_it_does_in_sqlite(server, name):
    assert script(server, "DROP TABLE IF EXISTS c; DROP TABLE IF EXISTS p;" + FAMILY).status_code == 200
    response = script(server, SCRIPTS[name])
    assert response.status_code == 200, response.text
    with contextlib.closing(sqlite3.connect(":memory:", isolation_level=None)) as plain:
        plain.executescript("PRAGMA foreign_keys = ON;" + FAMILY + SCRIPTS[name])
        for query in ("SELECT * FROM p", "SELECT * FROM c", "SELECT sql FROM sqlite_schema WHERE name IN ('p', 'c')"
                      " ORDER BY name"):
            assert server.rows(query) == [list(row) for row in plain.execute(query)]
    assert server.verify()["equal"]


def test_a_script_has_a_result_for_each_of_its_statements(server):
    assert script(server, "-- nothing").json()["results"] == []
    response = script(server, "SELECT 1; PRAGMA foreign_keys = OFF; SELECT 2; PRAGMA foreign_keys = ON; SELECT 3")
    assert [result["rows"] for result in response.json()["results"]] == [[[1]], [[2]], [[3]]]


def test_a_setting_that_would_be_lost_is_refused(server):
    problem = assert_problem(server.write("PRAGMA foreign_keys = OFF"), 422, "forbidden_sql")
    assert "end of its transaction" in problem["detail"]


def test_clients_do_not_see_each_others_temporary_tables(server, table):
    def write(number):
        return server.must_write(f"CREATE TEMP TABLE mine AS SELECT {number} AS n",
                                 f"INSERT INTO {table} (id) SELECT n FROM mine RETURNING id")["results"][1]["rows"]

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        assert list(pool.map(write, range(200))) == [[[number]] for number in range(200)]


def test_a_restored_full_text_table_may_name_its_content_like_a_shadow_table(make_server, tmp_path):
    path = tmp_path / "docs.db"
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.executescript("CREATE TABLE docs_content (body, _cluster_id);"
                               "CREATE VIRTUAL TABLE docs USING fts5 (body, content = 'docs_content')")
    server = make_server()
    assert server.post_raw("/v1/restore", path.read_bytes(), "application/octet-stream").status_code == 200
    server.must_write("INSERT INTO docs_content VALUES ('a word', 1)", "INSERT INTO docs (docs) VALUES ('rebuild')")
    assert server.rows("SELECT body FROM docs('word')") == [["a word"]]
    server.must_write("CREATE TRIGGER g AFTER INSERT ON docs_content BEGIN "
                      "INSERT INTO docs (rowid, body) VALUES (new.rowid, new.body); END", "VACUUM")
    server.must_write("INSERT INTO docs_content VALUES ('another', 2)")
    assert server.rows("SELECT body FROM docs('another')") == [["another"]]
    assert [table["name"] for table in server.get("/v1/tables").json()["tables"]] == ["docs", "docs_content"]
    for sql in ("DELETE FROM docs_data", "DROP TABLE docs_idx", "ALTER TABLE docs_data RENAME TO other",
                "CREATE TRIGGER h AFTER INSERT ON docs_data BEGIN SELECT 1; END", "UPDATE sqlite_schema SET sql = ''"):
        assert_problem(server.write(sql), 422, "forbidden_sql")
    assert server.verify()["equal"]


def test_vacuum_outlasts_the_time_limits_while_others_read_and_write(make_server):
    server = make_server("--statement-time-ms", "300", "--busy-write-time-ms", "20")
    server.must_write("CREATE TABLE blobs (b)", "CREATE TABLE log (n)")
    for _ in range(30):
        while (filled := server.write(FILL)).status_code != 200:
            assert filled.json()["code"] == "statement_timeout"
    while server.write("DELETE FROM blobs WHERE rowid <= 1000").status_code != 200:
        pass
    is_over = threading.Event()

    def use():
        written = 0
        while not is_over.is_set():
            assert server.rows("SELECT length(b) FROM blobs WHERE rowid = 1") in ([], [[10000]])
            written += server.write("INSERT INTO log VALUES (1)", timeout_ms=60_000).status_code == 200
        return written

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writes = pool.submit(use)
        done = subprocess.run([BINARY, "vacuum", "--url", server.url, "--auto-vacuum", "incremental"],
                              capture_output=True, text=True, timeout=120, check=False)
        is_over.set()
    assert done.returncode == 0 and done.stdout.startswith("Vacuumed from 6"), done
    assert server.rows("SELECT count(*) FROM log") == [[writes.result()]]
    assert server.rows("SELECT * FROM pragma_auto_vacuum, pragma_freelist_count") == [[2, 0]]
    assert len(server.get("/v1/backup").content) < 54_000_000
    assert server.get("/v1/vacuum").json() == {"running": False}
    assert server.verify()["equal"]
    assert_problem(server.post("/v1/vacuum", {"auto_vacuum": "1; DROP TABLE log"}), 400, "malformed_request")
