"""GET /v1/backup and POST /v1/restore: the content as a file, and a file as the content."""

import concurrent.futures
import contextlib
import os
import socket
import sqlite3

import pytest
from conftest import assert_problem

from tests.harness.waiting import eventually

OCTETS = {"Content-Type": "application/octet-stream"}


def backup(server, path):
    response = server.get("/v1/backup")
    assert response.status_code == 200, response.text[:1000]
    path.write_bytes(response.content)
    return int(response.headers["Quorate-Index"])


def restore(server, data, **headers):
    return server.session.post(server.url + "/v1/restore", data=data, headers={**OCTETS, **headers}, timeout=120)


def content_of(path):
    with sqlite3.connect(path) as database:
        names = [name for [name] in database.execute("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name")]
        return {name: database.execute(f'SELECT * FROM "{name}" ORDER BY 1').fetchall() for name in names}


def make_database(path, rows=3):
    with sqlite3.connect(path) as database:
        database.execute("CREATE TABLE brought (id INTEGER PRIMARY KEY, text TEXT, version INTEGER NOT NULL DEFAULT 1)")
        database.execute("CREATE INDEX brought_text ON brought (text)")
        database.executemany("INSERT INTO brought (text) VALUES (?)", [(f"row {i} " + "x" * 1000,) for i in range(rows)])
    database.close()
    return path.read_bytes()


def pieces_left(server):
    return [str(path) for path in server.folder.rglob("*.replacement*")]


@pytest.fixture
def own(make_server):
    """A server of its own: a restore replaces everything."""
    return make_server()


def test_a_backup_is_a_plain_database_with_the_content_of_its_index(own, tmp_path):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 'a'), (2, x'00ff'), (3, NULL)")
    receipt = own.session.post(own.url + "/v1/transactions", json={"statements": [{"sql": "INSERT INTO t VALUES (4, 9)"}]},
                               headers={"Idempotency-Key": "k"}).json()
    index = backup(own, tmp_path / "backup.db")
    assert index >= receipt["index"]
    assert content_of(tmp_path / "backup.db") == {"t": [(1, "a"), (2, b"\x00\xff"), (3, None), (4, 9)]}
    response = own.session.head(own.url + "/v1/backup")
    assert response.status_code == 200 and f'filename="quorate-' in response.headers["Content-Disposition"]
    assert not list(own.folder.rglob("*.backup*")), "it leaves nothing behind"


def test_views_that_cannot_be_compiled_are_backed_up_and_restored(own, tmp_path):
    views = [f"CREATE VIEW v{i} AS SELECT a.x FROM v{i - 1} a, v{i - 1} b" for i in range(1_000, 0, -1)]
    own.must_write(*views, "CREATE VIEW v0 AS SELECT 1 x")
    backup(own, tmp_path / "backup.db")
    response = restore(own, (tmp_path / "backup.db").read_bytes())
    assert response.status_code == 200, response.text
    assert own.rows("SELECT x FROM v2") == [[1]]


def test_a_backup_while_writes_go_on_has_whole_transactions(own, tmp_path):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "CREATE TABLE u (id INTEGER PRIMARY KEY, v)")
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        pair = ("INSERT INTO t (v) VALUES (zeroblob(2000))", "INSERT INTO u (v) VALUES (zeroblob(2000))")
        writes = [pool.submit(own.must_write, *pair) for _ in range(400)]
        for number in range(5):
            backup(own, tmp_path / f"{number}.db")
            content = content_of(tmp_path / f"{number}.db")
            assert [row[0] for row in content["t"]] == [row[0] for row in content["u"]]
        for write in writes:
            write.result()
    assert own.verify()["equal"]


def test_a_restored_backup_is_everything_there_is_on_all_nodes(own, tmp_path):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 'before')")
    backup(own, tmp_path / "backup.db")
    own.must_write("INSERT INTO t VALUES (2, 'after')", "CREATE TABLE later (id INTEGER PRIMARY KEY)")
    response = restore(own, (tmp_path / "backup.db").read_bytes())
    assert response.status_code == 200, response.text
    answer = response.json()
    assert answer["bytes"] == os.path.getsize(tmp_path / "backup.db")
    assert int(response.headers["Quorate-Index"]) == answer["index"]
    own.wait_caught_up()
    for node in ("n1", "n2", "n3"):
        rows = own.rows("SELECT * FROM t", consistency="local", node=node, min_index=answer["index"])
        assert rows == [[1, "before"]]
    assert [table["name"] for table in own.get("/v1/tables").json()["tables"]] == ["t"]
    assert own.verify()["equal"]
    assert own.must_write("INSERT INTO t VALUES (3, 'goes on')")["index"] > answer["index"]
    own.restart()
    assert own.rows("SELECT id FROM t ORDER BY id") == [[1], [3]]
    assert own.verify()["equal"]


def test_all_nodes_serve_again_when_a_restore_is_answered(own, tmp_path):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    backup(own, tmp_path / "backup.db")
    for _ in range(15):
        own.wait_caught_up()
        assert restore(own, (tmp_path / "backup.db").read_bytes()).status_code == 200
        assert own.verify()["differences"] == []


def test_any_sqlite_database_can_be_restored_also_in_many_pieces(own, tmp_path):
    data = make_database(tmp_path / "brought.db", rows=3000)
    assert len(data) > 3_000_000
    pieces = (data[at:at + 65_536] for at in range(0, len(data), 65_536))  # sent in chunks, of unknown length
    response = restore(own, pieces)
    assert response.status_code == 200, response.text
    assert own.rows("SELECT count(*), max(id) FROM brought") == [[3000, 3000]]
    assert own.get("/v1/tables/brought/rows/7").json()["text"].startswith("row 6 ")
    own.wait_caught_up()
    assert own.verify()["equal"]


def test_a_database_of_another_cluster_leaves_its_identity_behind(own, make_server, tmp_path):
    other = make_server(folder="other")
    other.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 'other')")
    other.wait_caught_up()  # n1 may be a follower
    assert other.stop() == 0
    before = own.get("/v1/cluster").json()["cluster_id"]
    response = restore(own, other.database("n1").read_bytes())
    assert response.status_code == 200, response.text
    assert own.rows("SELECT v FROM t") == [["other"]]
    assert own.get("/v1/cluster").json()["cluster_id"] == before
    own.wait_caught_up()
    assert own.verify()["equal"]


@pytest.mark.parametrize("spoil", [
    lambda data: b"x", lambda data: b"no database " * 1000, lambda data: data[:len(data) // 2],
    lambda data: data[:5000] + bytes(range(256)) * 16 + data[9096:],
], ids=["one byte", "text", "half", "damaged"])
def test_what_is_no_sound_database_is_refused_and_nothing_changes(own, tmp_path, spoil):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 'before')")
    data = make_database(tmp_path / "brought.db", rows=100)
    assert_problem(restore(own, spoil(data)), 400, "malformed_request", outcome="not_applied")
    assert own.rows("SELECT * FROM t") == [[1, "before"]]
    own.wait_caught_up()
    assert own.verify()["equal"]
    assert not pieces_left(own)
    assert restore(own, data).status_code == 200
    assert own.rows("SELECT count(*) FROM brought") == [[100]]


def test_an_upload_that_is_broken_off_leaves_nothing_behind(own):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    host, port = own.url.removeprefix("http://").split(":")
    with socket.create_connection((host, int(port))) as client:
        client.sendall(b"POST /v1/restore HTTP/1.1\r\nHost: x\r\nContent-Type: application/octet-stream\r\n"
                       b"Content-Length: 9000000\r\n\r\n" + b"x" * 3_000_000)
        eventually(lambda: pieces_left(own), timeout_s=20)
    eventually(lambda: not pieces_left(own), timeout_s=20)
    assert own.rows("SELECT count(*) FROM t") == [[0]]


def test_names_that_belong_to_the_cluster_are_refused(own, tmp_path):
    with sqlite3.connect(tmp_path / "names.db") as database:
        database.execute("CREATE TABLE _cluster_spies (id INTEGER)")
    database.close()
    problem = assert_problem(restore(own, (tmp_path / "names.db").read_bytes()), 400, "malformed_request")
    assert "_cluster_" in problem["detail"]


@pytest.mark.parametrize("sql, reason", [
    (["CREATE TABLE t (a)", "CREATE INDEX i ON t (a COLLATE LOCALIZED)", "INSERT INTO t VALUES ('x'), ('y')"], "LOCALIZED"),
    (["CREATE VIEW _cluster_meta AS SELECT 1"], "_cluster_"),
    (["CREATE VIEW _cluster_keys AS SELECT 1"], "_cluster_"),
], ids=["collation", "meta", "keys"])
def test_a_sound_database_that_cannot_be_used_is_refused_and_all_nodes_go_on(own, tmp_path, sql, reason):
    own.must_write("CREATE TABLE present (id INTEGER PRIMARY KEY)")
    with sqlite3.connect(tmp_path / "foreign.db", isolation_level=None) as database:
        database.create_collation("LOCALIZED", lambda one, other: (one > other) - (one < other))
        for statement in sql:
            database.execute(statement)
    database.close()
    problem = assert_problem(restore(own, (tmp_path / "foreign.db").read_bytes()), 400, "malformed_request")
    assert reason in problem["detail"]
    own.must_write("INSERT INTO present VALUES (1)")
    own.wait_caught_up()
    assert own.verify()["equal"]


def test_bad_requests_change_nothing(own):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    assert_problem(restore(own, b""), 400, "malformed_request")
    assert_problem(restore(own, b"x", **{"Content-Type": "application/json"}), 415, "unsupported_media_type")
    assert_problem(restore(own, b"x", **{"Content-Encoding": "gzip"}), 415, "unsupported_media_type")
    assert_problem(own.session.post(own.url + "/v1/restore?x=1", data=b"x", headers=OCTETS), 400, "malformed_request")
    assert_problem(own.get("/v1/backup?x=1"), 400, "malformed_request")
    assert own.rows("SELECT count(*) FROM t") == [[0]]


def test_one_that_breaks_off_changes_nothing(own, tmp_path):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    data = make_database(tmp_path / "brought.db", rows=3000)

    def half():
        yield data[:1_000_000]
        raise EOFError

    with pytest.raises(EOFError):
        restore(own, half())
    assert own.rows("SELECT count(*) FROM t") == [[0]]
    # Until the server has seen that nobody is there any more.
    eventually(lambda: restore(own, data).status_code != 429, timeout_s=20)
    assert own.rows("SELECT count(*) FROM brought") == [[3000]]


def test_the_size_is_limited(make_server):
    server = make_server("--max-restore-bytes", "100KiB")
    assert_problem(restore(server, b"x" * 200_000), 413, "limit_exceeded", outcome="not_applied")
    assert_problem(restore(server, iter([b"x" * 60_000] * 3)), 413, "limit_exceeded", outcome="not_applied")


def test_what_was_answered_under_a_key_before_is_not_known_after(own, tmp_path):
    own.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    backup(own, tmp_path / "backup.db")
    body, headers = {"statements": [{"sql": "INSERT INTO t VALUES (1)"}]}, {"Idempotency-Key": "k"}
    assert own.session.post(own.url + "/v1/transactions", json=body, headers=headers).status_code == 200
    assert restore(own, (tmp_path / "backup.db").read_bytes()).status_code == 200
    assert own.rows("SELECT count(*) FROM t") == [[0]]
    assert own.session.post(own.url + "/v1/transactions", json=body, headers=headers).status_code == 200
    assert own.rows("SELECT count(*) FROM t") == [[1]], "its effect is gone with it, so it is run again"


@pytest.mark.parametrize("options, delete", [("WITHOUT ROWID", "DELETE FROM t"), ("", "DELETE FROM t INDEXED BY i")])
def test_an_index_that_needs_another_programs_function_works_as_in_sqlite(make_server, tmp_path, options, delete):
    """A statement that scans the index need not compute it, and no follower does."""
    with contextlib.closing(sqlite3.connect(tmp_path / "app.db")) as database:
        database.create_function("app", 1, lambda value: value, deterministic=True)
        database.executescript(f"CREATE TABLE t (a INTEGER PRIMARY KEY, b) {options}; INSERT INTO t VALUES (1, 1); "
                               "CREATE INDEX i ON t (app(b))")
    server = make_server()
    assert restore(server, (tmp_path / "app.db").read_bytes()).status_code == 200
    assert "app" in assert_problem(server.write("INSERT INTO t VALUES (2, 2)"), 422, "sql_error")["detail"]
    server.must_write(delete)
    assert server.rows("SELECT a FROM t") == []
    server.must_write("DROP INDEX i", "INSERT INTO t VALUES (2, 2)")
    server.wait_caught_up()
    assert server.verify()["equal"]
    assert "quarantined" not in server.log()
