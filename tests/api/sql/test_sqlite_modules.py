"""Clients get only harmless virtual table modules. The pages of the file hold password hashes."""

import contextlib
import sqlite3

import pytest
from conftest import Server, assert_problem

PASSWORD = "correct horse battery staple"
ADMIN = ("admin", PASSWORD)
READER = ("reader", PASSWORD)
FORBIDDEN_MODULES = ["sqlite_dbpage", "sqlite_dbdata", "sqlite_stmt", "bytecode", "tables_used"]
HARMLESS_MODULES = {"dbstat", "fts3", "fts3tokenize", "fts4", "fts4aux", "fts5", "fts5vocab", "rtree", "rtree_i32",
                    "sqlite_client_schema", "vector_top_k"}


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    server = Server(tmp_path_factory.mktemp("modules")).start()
    server.must_write("CREATE TABLE loot (data)", "CREATE TABLE bell (id)")
    assert server.put("/v1/users/admin", {"role": "admin", "password": PASSWORD}).status_code == 201
    server.session.auth = ADMIN
    assert server.put("/v1/users/reader", {"role": "read", "password": PASSWORD}).status_code == 201
    yield server
    assert server.stop() == 0


@pytest.fixture
def admin(guarded):
    guarded.session.auth = ADMIN
    return guarded


def assert_missing(response, module="sqlite_dbpage"):
    detail = assert_problem(response, 422, "sql_error")["detail"]
    assert "no such table" in detail and module in detail.lower()


def restore(server, path, *definitions):
    """Restores a file whose schema has these (type, name, rootpage, sql) besides the table t."""
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.executescript("CREATE TABLE t (a); CREATE TABLE spare (pgno, data); PRAGMA writable_schema = ON")
        database.execute("DELETE FROM sqlite_schema WHERE rootpage IN (SELECT ?)", [definitions[0][2]])
        database.executemany("INSERT INTO sqlite_schema VALUES (?1, ?2, ?2, ?3, ?4)", definitions)
    return server.post_raw("/v1/restore", path.read_bytes(), "application/octet-stream")


@pytest.mark.parametrize("user", [READER, ADMIN], ids=["read", "admin"])
def test_no_role_reads_pages_or_statements(guarded, user):
    guarded.session.auth = user
    for module in FORBIDDEN_MODULES:
        assert_missing(guarded.query(f"SELECT * FROM {module}"), module)
    for sql in ["SELECT data FROM main.SQLITE_DBPAGE('main')",
                "SELECT data FROM temp.sqlite_dbpage WHERE 'a' LIKE 'a%'",
                "SELECT data FROM (SELECT 0 AS data) FULL JOIN sqlite_dbpage USING (data)"]:
        assert_missing(guarded.query(sql))


def test_no_write_reaches_pages(admin):
    assert_missing(admin.write("INSERT INTO loot SELECT data FROM sqlite_dbpage"))
    assert_missing(admin.write("UPDATE sqlite_dbpage SET data = zeroblob(4096) WHERE pgno = 2"))
    assert_missing(admin.write(
        "CREATE TRIGGER ring AFTER INSERT ON bell BEGIN INSERT INTO loot SELECT data FROM sqlite_dbpage; END",
        "INSERT INTO bell VALUES (1)"))
    assert_problem(admin.write("CREATE VIRTUAL TABLE pages USING sqlite_dbpage"), 422, "forbidden_sql")
    assert admin.rows("SELECT count(*) FROM loot") == [[0]]


def test_no_view_or_full_text_table_reaches_pages(admin):
    admin.must_write("CREATE VIEW window AS SELECT data FROM sqlite_dbpage",
                     "CREATE VIRTUAL TABLE words USING fts5 (data, content = sqlite_dbpage, content_rowid = pgno)")
    admin.session.auth = READER
    assert_missing(admin.query("SELECT * FROM window"))
    assert_missing(admin.query("SELECT * FROM words"))


def test_a_join_does_not_show_the_accounts(guarded):
    """SQLite does not ask the authorizer about a column that a join merges."""
    guarded.session.auth = READER
    for join in ["FULL JOIN _cluster_meta USING (accounts)", "NATURAL FULL JOIN _cluster_meta"]:
        response = guarded.query(f"SELECT length(accounts) FROM (SELECT NULL AS accounts WHERE 0) {join}")
        assert_problem(response, 403, "not_permitted")


def test_harmless_modules_work(guarded):
    guarded.session.auth = READER
    modules = {name for [name] in guarded.rows("PRAGMA module_list") if not name.startswith(("pragma_", "json"))}
    assert modules == HARMLESS_MODULES
    assert guarded.rows("SELECT sum(pgsize) FROM dbstat WHERE name = 'bell'") == [[4096]]
    assert guarded.rows("SELECT token FROM fts3tokenize WHERE input = 'Two words'") == [["two"], ["words"]]
    assert guarded.rows("SELECT value FROM json_each('[7]')") == [[7]]


def test_no_restored_file_reaches_pages(make_server, tmp_path):
    server = make_server()
    virtual = ("table", "pages", 0, "CREATE VIRTUAL TABLE pages USING sqlite_dbpage")
    hiding = ("table", "SQLite_dbpage", 3, "CREATE TABLE SQLite_dbpage (pgno, data)")
    for number, definition in enumerate([virtual, hiding]):
        response = restore(server, tmp_path / f"{number}.db", definition)
        assert 400 <= response.status_code < 500 and "sqlite_dbpage" in response.json()["detail"], response.text
        assert_missing(server.query("SELECT * FROM t"), "t")
    view = ("view", "pages", 0, "CREATE VIEW pages AS SELECT data FROM sqlite_dbpage")
    assert restore(server, tmp_path / "view.db", view).status_code == 200
    assert_missing(server.query("SELECT * FROM pages"))


@pytest.mark.parametrize(("attach", "remove"), [
    ("CREATE TABLE child (x REFERENCES F_DATA ON DELETE CASCADE)", "DROP TABLE child"),
    ("CREATE UNIQUE INDEX i ON f_data (id + 1)", "DROP INDEX i"),
    ("CREATE TRIGGER t AFTER INSERT ON f_idx BEGIN INSERT INTO log VALUES (1); END", "DROP TRIGGER t"),
], ids=["foreign key", "index", "trigger"])
def test_what_is_on_a_shadow_table_crashes_no_node(make_server, tmp_path, attach, remove):
    path = tmp_path / "attached.db"
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.executescript(f"CREATE VIRTUAL TABLE f USING fts5 (a); CREATE TABLE log (a NOT NULL); {attach}")
    server = make_server()
    assert server.post_raw("/v1/restore", path.read_bytes(), "application/octet-stream").ok
    insert = "INSERT INTO f VALUES ('word')"
    assert "can crash SQLite" in assert_problem(server.write(insert), 422, "forbidden_sql")["detail"]
    server.must_write(remove, insert)
    assert_problem(server.write(insert, attach, insert), 422, "forbidden_sql")
    assert server.rows("SELECT a FROM f('word')") == [["word"]]
