"""Exports and restores of several databases that take long."""

import contextlib
import sqlite3
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests
from conftest import Server, assert_problem
from raw_http import Connection
from test_databases import FILE, TABLE, Tenant, create, delete, metric, send, sqlite_file, wait_for

# More than the buffers of a connection hold.
LARGE_BYTES = 8_000_000


@pytest.fixture(scope="module")
def main(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    folder = tmp_path_factory.mktemp("transfers")
    server = Server(folder, "--db", folder / "data.db", "--database-idle-ms", 100).start()
    yield server
    assert server.stop() == 0, server.log()


def create_large(server: Server, name: str) -> Tenant:
    return create(server, name, f"CREATE TABLE t AS SELECT zeroblob({LARGE_BYTES}) AS data")


def begin_export(database: Server) -> requests.Response:
    """Its body is not read yet."""
    response = requests.get(database.url + "/v1/backup", stream=True, timeout=60)
    assert response.status_code == 200, response.text
    return response


@contextlib.contextmanager
def stalled_restore(server: Server, name: str, data: bytes) -> Iterator[None]:
    """Sends the file only at the end of the block."""
    with Connection(server, timeout_s=60) as connection:
        connection.send(f"POST /db/{name}/v1/restore HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n"
                        f"Content-Type: application/octet-stream\r\nContent-Length: {len(data)}\r\n\r\n")
        assert connection.response()[0] == 100
        yield
        connection.send(data)
        assert connection.response()[0] == 200


def test_slow_restores_leave_room_for_others(main: Server, tmp_path: Path) -> None:
    data = sqlite_file(tmp_path / "file.db", 3)
    databases = {name: create(main, name, TABLE) for name in "abcd"}

    def restore(database: Server, body: bytes = data) -> requests.Response:
        return send(database, "POST", "/v1/restore", data=body, headers=FILE)

    with stalled_restore(main, "a", data):
        assert_problem(restore(databases["a"]), 429, "overloaded")
        assert restore(databases["b"]).status_code == 200
        with stalled_restore(main, "b", data), stalled_restore(main, "c", data):
            assert_problem(restore(databases["d"]), 429, "overloaded")
            # It gets as far as the check of the file.
            assert_problem(restore(main, b"no database" * 1000), 400, "malformed_request")
            create(main, "fork", **{"from": "d"})
    assert [each.rows("SELECT count(*) FROM t") for each in databases.values()] == [[[3]], [[3]], [[3]], [[0]]]


def test_slow_exports_leave_room_for_main(main: Server) -> None:
    other = create(main, "other", TABLE)
    with contextlib.ExitStack() as exports:
        for number in range(8):
            exports.enter_context(begin_export(create_large(main, f"large{number}")))
        assert_problem(other.get("/v1/backup"), 429, "overloaded")
        assert main.get("/v1/backup").status_code == 200
    wait_for(lambda: other.get("/v1/backup").status_code == 200)


@pytest.mark.parametrize("event", ["closed", "deleted"])
def test_an_export_outlives_its_database(main: Server, tmp_path: Path, event: str) -> None:
    database = create_large(main, event)
    with begin_export(database) as export:
        if event == "closed":
            wait_for(lambda: metric(main, "quorate_node_open_databases") == 0)
            database.must_write("DELETE FROM t")
            assert_problem(database.get("/v1/backup"), 429, "overloaded")
        else:
            delete(main, event)
            assert create(main, event, TABLE).get("/v1/backup").status_code == 200
        (tmp_path / "export.db").write_bytes(export.content)
    with contextlib.closing(sqlite3.connect(tmp_path / "export.db")) as file:
        assert file.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert file.execute("SELECT length(data) FROM t").fetchall() == [(LARGE_BYTES,)]
    wait_for(lambda: database.get("/v1/backup").status_code == 200)
    assert not list(main.folder.glob("*.export-*"))
