"""SQL scripts, and `quorate migrate`, which applies a folder of them."""

import concurrent.futures
import sqlite3

import pytest

from conftest import POSTGRES, PostgresServer, assert_problem

from tests.harness.commands import quorate

TABLES = """-- books; and their pages
CREATE TABLE book (id INTEGER PRIMARY KEY, title TEXT);
CREATE TABLE page (id INTEGER PRIMARY KEY, book_id INTEGER REFERENCES book (id) ON DELETE CASCADE);
CREATE TRIGGER starts AFTER INSERT ON book BEGIN INSERT INTO page (book_id) VALUES (new.id); SELECT 1; END;
INSERT INTO book VALUES (1, 'a;b'), (2, 'it''s');
"""
REBUILD = """PRAGMA foreign_keys=OFF;
CREATE TABLE new_book (id INTEGER PRIMARY KEY, title TEXT NOT NULL, year INTEGER);
INSERT INTO new_book (id, title) SELECT id, title FROM book;
DROP TABLE book;
ALTER TABLE new_book RENAME TO book;
PRAGMA foreign_keys=ON;
"""


def post(server, script, **options):
    return server.session.post(server.url + "/v1/scripts", data=script.encode(), params=options,
                               headers={"Content-Type": "application/sql"}, timeout=60)


def tables(server):
    return [table["name"] for table in server.get("/v1/tables").json()["tables"]]


@pytest.fixture
def clean(server):
    yield server
    drops = [f"DROP {table['kind']} {table['name']}" for table in server.get("/v1/tables").json()["tables"]]
    if drops:
        assert post(server, "; ".join(["PRAGMA foreign_keys = OFF", *drops])).status_code == 200


def test_a_dump_of_another_database(clean, tmp_path):
    source = sqlite3.connect(tmp_path / "app.db")
    source.executescript(TABLES + "CREATE VIEW titles AS SELECT title FROM book; PRAGMA user_version = 4;")
    answer = post(clean, "\n".join(source.iterdump()))
    assert answer.status_code == 200, answer.text
    for query in ("SELECT * FROM book", "SELECT * FROM page", "SELECT * FROM titles"):
        assert clean.rows(query) == [list(row) for row in source.execute(query)]
    source.close()


def test_an_error_names_the_line_and_nothing_is_changed(clean):
    problem = assert_problem(post(clean, TABLES + "\n/* here:\n */ INSERT INTO nowhere VALUES (1);"), 422, "sql_error")
    assert problem["detail"].startswith("Line 8: no such table") and tables(clean) == []
    for script in ("", "SELECT ?"):
        assert post(clean, script).status_code in (400, 422)
    assert clean.session.post(clean.url + "/v1/scripts", json={}).status_code == 415
    assert_problem(post(clean, "CREATE TABLE a (b);\0 CREATE TABLE c (d)"), 400, "malformed_request")


def test_scripts_as_tools_write_them(clean):
    mark = "\ufeff"
    assert post(clean, mark + TABLES.replace("\n", "\r\n")).status_code == 200
    for off in ("'OFF'", "(off)", "= 0x0"):
        post(clean, "CREATE TABLE p (a PRIMARY KEY); CREATE TABLE c (a REFERENCES p ON DELETE CASCADE); INSERT INTO p VALUES (1)")
        post(clean, "INSERT INTO c VALUES (1)")
        sign = "" if off[0] in "(=" else "= "
        answer = post(clean, f"PRAGMA foreign_keys {sign}{off}; DELETE FROM p; INSERT INTO p VALUES (1)")
        assert answer.status_code == 200 and clean.rows("SELECT count(*) FROM c") == [[1]], off
        post(clean, "PRAGMA foreign_keys = OFF; DROP TABLE c; DROP TABLE p")
    assert post(clean, mark + "BEGIN; PRAGMA defer_foreign_keys=ON; " + REBUILD + "PRAGMA defer_foreign_keys=OFF; END").status_code == 200
    assert clean.rows("SELECT count(*) FROM page") == [[2]]
    rows = "".join(f"INSERT INTO book (title) VALUES ('{i}');\n" for i in range(20_000))
    assert post(clean, "DROP TRIGGER IF EXISTS starts;" + rows, timeout_ms=60000).status_code == 200
    assert clean.rows("SELECT count(*) FROM book") == [[20_002]]


def test_a_dry_run_changes_nothing(clean):
    tried = post(clean, TABLES + "SELECT count(*) FROM page", dry_run="true").json()
    assert tried["results"][-1]["rows"] == [[2]] and tables(clean) == []
    assert_problem(post(clean, "SELECT 1", dry_run="yes"), 400, "malformed_request")
    post(clean, "CREATE VIRTUAL TABLE words USING fts5(word); INSERT INTO words VALUES ('one')")
    change = "CREATE TABLE a (b); INSERT INTO words VALUES ('two'); SELECT count(*) FROM words"
    assert post(clean, change, dry_run="true").json()["results"][-1]["rows"] == [[2]]
    assert tables(clean) == ["words"] and clean.rows("SELECT word FROM words") == [["one"]]
    post(clean, "DROP TABLE words")


def test_user_version_is_on_all_nodes(make_server):
    server = make_server()
    server.must_write("PRAGMA user_version = 12", "PRAGMA application_id = 7", "CREATE TABLE t (a)")
    assert_problem(server.query("PRAGMA user_version = 13"), 422, "forbidden_sql")
    for node in server.NODES:
        for name, value in (("user_version", 12), ("application_id", 7)):
            assert server.rows(f"PRAGMA {name}", consistency="local", node=node, min_index=2) == [[value]]
    assert server.post("/v1/cluster/verify", {}).json()["equal"]


@pytest.fixture
def migrate(clean, tmp_path):
    folder = tmp_path / "migrations"
    folder.mkdir()
    (folder / "001_tables.sql").write_text(TABLES)
    (folder / "001_tables.down.sql").write_text("DROP TABLE book")
    (folder / "002_rebuild.sql").write_text(REBUILD)

    def run(*flags, status=0):
        done = quorate("migrate", folder, "--url", clean.url, *flags, status=status)
        return done.stdout + done.stderr

    run.folder = folder
    return run


def test_migrations_are_applied_once_and_keep_child_rows(clean, migrate):
    preview = migrate("--dry-run")
    assert "+ CREATE TABLE page" in preview and "year INTEGER" in preview
    assert tables(clean) == []
    assert migrate() == "applied 001_tables.sql\napplied 002_rebuild.sql\n"
    assert clean.rows("SELECT count(*), (SELECT count(*) FROM page) FROM book") == [[2, 2]]
    assert migrate() == "nothing to apply\n"


def test_a_migration_that_fails_leaves_no_trace(clean, migrate):
    (migrate.folder / "003_bad.sql").write_text("CREATE TABLE more (a);\nDROP TABLE book;")
    output = migrate(status=1)
    assert "applied 002" in output and "003_bad.sql: Line 2: FOREIGN KEY" in output
    assert "more" not in tables(clean)
    assert "003_bad.sql: Line 2" in migrate("--dry-run", status=1)
    (migrate.folder / "003_bad.sql").write_text("CREATE TABLE more (a);")
    assert "applied 003" in migrate()
    (migrate.folder / "001_tables.sql").write_text(TABLES + " ")
    assert "001_tables.sql was applied, and has changed since" in migrate(status=1)


def test_several_runners_apply_each_migration_once(clean, migrate):
    for i in range(3, 9):
        (migrate.folder / f"00{i}.sql").write_text(f"CREATE TABLE m{i} (a); INSERT INTO m{i} VALUES (1);")
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        outputs = list(pool.map(lambda _: migrate(), range(4)))
    lines = sorted(line for output in outputs for line in output.splitlines() if line.startswith("applied "))
    assert lines == sorted(f"applied {file.name}" for file in migrate.folder.iterdir() if "down" not in file.name)
    assert clean.rows("SELECT count(*) FROM m8") == [[1]]


def test_scripts_of_postgresql(tmp_path):
    if POSTGRES is None:
        pytest.skip("QUORATE_TEST_POSTGRES names no server")
    server = PostgresServer(tmp_path).start()
    answer = post(server, """
        START TRANSACTION;
        CREATE TABLE w (a INTEGER, t TEXT DEFAULT E'it\\'s; me');
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.a = new.a + 1; RETURN new; END $$;
        CREATE TRIGGER t BEFORE INSERT ON w FOR EACH ROW EXECUTE FUNCTION f(); CREATE INDEX ON w (a);
        CREATE FUNCTION g(i INTEGER) RETURNS INTEGER LANGUAGE sql BEGIN ATOMIC SELECT i + 1; END;
        INSERT INTO w (a) VALUES (g(1));
        COMMIT;""")
    assert answer.status_code == 200, answer.text
    assert server.rows("SELECT * FROM w") == [[3, "it's; me"]]
    # Its comments nest, and brackets are no quotes.
    answer = post(server, "/* not now: /* the old table */ DROP TABLE w; */ SELECT ARRAY['a]'], '; DROP TABLE w; --';"
                          "CREATE RULE r AS ON DELETE TO w DO ALSO (SELECT 1; SELECT 2)")
    assert answer.status_code == 200 and answer.json()["results"][0]["rows"][0][1] == "; DROP TABLE w; --", answer.text
    assert server.rows("SELECT count(*) FROM w") == [[1]]
    # Each line ends as on an old Mac; and a comment without an end is an error.
    assert post(server, "-- first\rINSERT INTO w (a) VALUES (5);\r-- second\rINSERT INTO w (a) VALUES (6);\r").status_code == 200
    assert_problem(post(server, "INSERT INTO w (a) VALUES (7); /* old: /* x */ INSERT INTO w (a) VALUES (8);"), 422, "sql_error")
    assert server.rows("SELECT a FROM w ORDER BY a") == [[3], [6], [7]]
    assert server.stop() == 0
