"""SQLite's own tables tell about all others, so reading them requires the permission for all, in whatever way."""

import pytest
from conftest import Server, assert_problem

ADMIN = "an-admin-token-that-tests-use"
USERS = {
    "nobody": {"role": "none"},
    "app": {"role": "none", "tables": {"own": "write", "log": "write", "copy": "write", "fed": "write"}},
    "almost": {"role": "write", "tables": {"secret": "none"}},
    "reader": {"role": "read"},
}
READS = [
    "SELECT name, seq FROM (SELECT 0 AS name, 0 AS seq) NATURAL FULL JOIN sqlite_sequence",
    "SELECT name FROM (SELECT 0 AS name) RIGHT JOIN main.SQLITE_SEQUENCE USING (name)",
    "SELECT 1 FROM (SELECT 'secret' AS name) NATURAL JOIN sqlite_sequence",
    "SELECT (SELECT max(name) FROM (SELECT 0 AS name) FULL JOIN sqlite_sequence USING (name))",
    "SELECT tbl, stat FROM (SELECT 0 AS tbl, 0 AS stat) NATURAL FULL JOIN sqlite_stat1",
    "SELECT 1 FROM (SELECT 'secret' AS tbl) JOIN sqlite_stat1 USING (tbl)",
    "SELECT * FROM counters",
    "SELECT name FROM (SELECT 0 AS name) NATURAL FULL JOIN dbstat",
    "SELECT name FROM (SELECT 0 AS name) NATURAL FULL JOIN pragma_table_list",
]
WRITES = [
    "INSERT INTO copy SELECT * FROM sqlite_sequence",
    "INSERT INTO own (word) SELECT name FROM (SELECT 0 AS name) NATURAL FULL JOIN sqlite_sequence",
    "INSERT INTO own (word) VALUES (1) RETURNING (SELECT max(name) FROM counters)",
    "INSERT INTO fed VALUES (1)",
]


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    folder = tmp_path_factory.mktemp("sqlite_tables")
    (folder / "admin").write_text(ADMIN)
    server = Server(folder, "--admin-token-file", folder / "admin").start()
    server.session.headers["Authorization"] = f"Bearer {ADMIN}"
    server.must_write(
        *(f"CREATE TABLE {name} (id INTEGER PRIMARY KEY AUTOINCREMENT, word)" for name in ("secret", "own", "log")),
        "CREATE TABLE copy (name, seq)", "CREATE TABLE fed (a)", "INSERT INTO secret (word) VALUES ('x')", "ANALYZE",
        "CREATE VIEW counters AS SELECT name FROM (SELECT 0 AS name) NATURAL FULL JOIN sqlite_sequence",
        "CREATE TRIGGER logs AFTER INSERT ON own BEGIN INSERT INTO log (word) VALUES (new.word); END",
        "CREATE TRIGGER feeds AFTER INSERT ON fed BEGIN INSERT INTO log (word) SELECT name FROM counters; END")
    server.logins = {}
    for name, user in USERS.items():
        assert server.put(f"/v1/users/{name}", user).ok
        server.logins[name] = {"Authorization": "Bearer " + server.post("/v1/tokens", {"user": name}).json()["token"]}
    yield server
    assert server.stop() == 0


def write(server, name, sql):
    return server.post("/v1/transactions", {"statements": [{"sql": sql}]}, headers=server.logins[name])


@pytest.mark.parametrize("sql", READS)
def test_a_join_does_not_show_them(guarded, sql):
    assert guarded.post("/v1/query", {"sql": sql}, headers=guarded.logins["reader"]).json()["rows"]
    for name in ("nobody", "app", "almost"):
        assert_problem(guarded.post("/v1/query", {"sql": sql}, headers=guarded.logins[name]), 403, "not_permitted")
        assert_problem(write(guarded, name, sql), 403, "not_permitted")


@pytest.mark.parametrize("sql", WRITES)
def test_a_write_does_not_copy_them(guarded, sql):
    for name in ("app", "almost"):
        assert_problem(write(guarded, name, sql), 403, "not_permitted")
    guarded.must_write(sql)


@pytest.mark.parametrize("sql", [
    "INSERT INTO own (word) VALUES ('a')",
    "INSERT INTO own (word) SELECT word FROM own LIMIT 2",
    "INSERT INTO log SELECT * FROM own WHERE 0",
    "REPLACE INTO own VALUES (1, 'b') RETURNING id",
])
def test_autoincrement_needs_no_further_permission(guarded, sql):
    response = write(guarded, "app", sql)
    assert response.status_code == 200, response.text
