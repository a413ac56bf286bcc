"""POST /v1/restore saves a fork of the present data first, or restores nothing."""

import contextlib
import socket
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import requests
from backups import run, wait_for_backup
from conftest import Server, assert_problem
from one_node import NAMES, OneNode
from test_databases import Tenant
from volume_client import DONE, Block, Host

MakeServer = Callable[..., Server]


def restore(database: Server, file: bytes) -> requests.Response:
    return database.post_raw("/v1/restore", file, "application/octet-stream")


def names_of(server: Server) -> set[str]:
    return {database["name"] for database in server.get("/v1/databases").json()["databases"]}


@pytest.mark.parametrize("name", NAMES)
def test_the_fork_has_what_the_restore_discards(make_server: MakeServer, tmp_path: Path, name: str) -> None:
    node = OneNode(make_server, tmp_path)
    file = node[name].get("/v1/backup").content
    if name == "wiki":
        owner = Host(node.server, name)
        assert owner.take() == DONE
        owner.commit(Block(2, 0, b"balance 2000"))
    else:
        node[name].must_write("UPDATE account SET text = 'balance 2000'")
    fork = restore(node[name], file).json()["fork"]
    assert fork.startswith(f"{name}.before-restore-") and names_of(node.server) == {*NAMES, fork}
    node.check()
    sql = "SELECT CAST(bytes AS TEXT) FROM contents" if name == "wiki" else "SELECT text FROM account"
    assert Tenant(node.server, fork).rows(sql) == [["balance 2000"]]
    assert restore(node[name], Tenant(node.server, fork).get("/v1/backup").content).ok
    assert node.read(name).json()["rows"] == [["balance 2000"]]


def test_a_refused_file_leaves_no_fork(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path)
    assert_problem(restore(node["shop"], b"no database"), 400, "malformed_request")
    assert names_of(node.server) == set(NAMES)


def test_without_a_fork_nothing_is_restored(make_server: MakeServer, tmp_path: Path) -> None:
    node = OneNode(make_server, tmp_path, "--default-timeout-ms", 2000)
    file = node.server.get("/v1/backup").content
    node.check()
    with contextlib.ExitStack() as imports:
        # A process forks or imports four databases at a time.
        for number in range(4):
            connection = imports.enter_context(socket.create_connection((node.server.host, node.server.port)))
            connection.sendall(b"PUT /v1/databases/stalled%d HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4096\r\n"
                               b"Content-Type: application/octet-stream\r\n\r\nS" % number)
        node.server.wait_for(lambda: len(list(node.directory.glob("*.replacement-upload-*"))) == 4)
        refused = assert_problem(restore(node.server, file), 429, "overloaded", outcome="not_applied")
    assert "no fork of the present data could be saved" in refused["detail"]
    node.check()


@pytest.mark.parametrize("attempt", range(4))
def test_the_snapshot_after_a_restore_has_the_restored_data(make_server: MakeServer, tmp_path: Path,
                                                            attempt: int) -> None:
    """With writes under way, the node copies the former data before it applies the restore."""
    node = OneNode(make_server, tmp_path, backs_up=True)
    file = node.server.get("/v1/backup").content
    node.server.must_write("CREATE TABLE filling (a)", *["INSERT INTO filling VALUES (zeroblob(4e6))"] * (3 + attempt))
    wait_for_backup(node.server)
    with ThreadPoolExecutor(1) as pool:
        restored = pool.submit(requests.post, node.server.url + "/v1/restore", file, timeout=120,
                               headers={"Content-Type": "application/octet-stream"})
        while not restored.done():
            node.server.write("INSERT INTO visit VALUES (0)")
    assert restored.result().ok
    wait_for_backup(node.server)
    verified = run("backup", "verify", "--from", node.place)
    assert verified.returncode == 0, verified.stderr
