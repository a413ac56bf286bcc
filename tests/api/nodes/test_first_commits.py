"""The only node is killed before each write of its databases' first commits. All files must open, whole."""

import contextlib
import itertools
import shutil
import signal
import tarfile
from pathlib import Path

import pytest
import requests
from conftest import Server

from tests.chaos.shim import ShimControl, compile_shim
from tests.harness.waiting import eventually

MAX_WRITES = 2000
TABLE = "CREATE TABLE IF NOT EXISTS t (n INTEGER)"
# What the binary of 9703e153 has left of `prepared` when it was killed before a stamp of the named database. A restart
# with that binary has moved the page from the WAL into the file.
DAMAGED = Path(__file__).with_name("late_stamps.tar.xz")


@contextlib.contextmanager
def node_in(directory, **environment):
    server = Server(directory, "--db", str(directory / "node/data.db"), environment=environment)
    try:
        yield server.start()
    finally:
        server.kill()


def write_row(server, prefix, n):
    body = {"statements": [{"sql": TABLE}, {"sql": f"INSERT INTO t VALUES ({n})"}]}
    return server.post(f"{prefix}/v1/transactions", body, headers={"Idempotency-Key": f"key-{n}"})


def insert(server, prefix, n):
    response = write_row(server, prefix, n)
    assert response.status_code == 200, response.text


def create(server, name):
    response = server.put(f"/v1/databases/{name}", {})
    assert response.status_code in (200, 201, 409), response.text


@pytest.fixture(scope="module")
def prepared(tmp_path_factory):
    """The files of a node that has stopped in order, so that its WALs are gone."""
    directory = tmp_path_factory.mktemp("prepared")
    (directory / "node").mkdir()
    with node_in(directory) as server:
        for name in ("old", "recorded"):
            create(server, name)
        assert server.put("/db/recorded/v1/history", {"all_tables": True}).status_code == 200
        for prefix in ("", "/db/old", "/db/recorded"):
            insert(server, prefix, 0)
        assert server.stop() == 0
    return directory / "node"


def first_commits(server, name):
    if name == "new":
        create(server, name)
    for n in (1, 2):
        insert(server, f"/db/{name}", n)


def check_whole(server, name):
    """The keys must have survived, or else a retry inserts its row again."""
    first_commits(server, name)
    insert(server, f"/db/{name}", 0)
    assert server.post(f"/db/{name}/v1/query", {"sql": "SELECT n FROM t ORDER BY n"}).json()["rows"] == [[0], [1], [2]]
    if name == "recorded":
        assert len(server.get("/db/recorded/v1/history/transactions").json()["transactions"]) >= 3
    assert server.stop() == 0


def is_killed(directory, library, name, write):
    """Also counts the writes of the stop, which commits a checkpoint."""
    shim = ShimControl(library, directory, "node", directory / "node")
    with node_in(directory, **shim.environment()) as server:
        shim.kill_before_write(write)
        with contextlib.suppress(requests.ConnectionError):
            first_commits(server, name)
        status = server.stop()
        assert status in (0, -signal.SIGKILL)
        return status != 0


@pytest.mark.parametrize("name", ["main", "old", "recorded", "new"])
def test_a_kill_before_any_write_leaves_files_that_open(tmp_path, prepared, name):
    library = compile_shim()
    for write in itertools.count(1):
        assert write < MAX_WRITES
        directory = tmp_path / f"before-write-{write}"
        shutil.copytree(prepared, directory / "node")
        if not is_killed(directory, library, name, write):
            break
        with node_in(directory) as server:
            check_whole(server, name)
            assert "checksum" not in server.log()
        shutil.rmtree(directory)
    assert write > 10


@pytest.mark.parametrize("case", ["main-killed", "old-killed", "old-restarted",
                                  "recorded-killed", "recorded-restarted"])
def test_files_open_that_an_earlier_release_has_left_without_a_stamp(tmp_path, case):
    with tarfile.open(DAMAGED) as archive:
        archive.extractall(tmp_path)
    name = case.partition("-")[0]
    with node_in(tmp_path / case) as server:
        # A page is mended only once it is read, and the request that reads it may have to be retried.
        eventually(lambda: write_row(server, f"/db/{name}", 2).status_code == 200, server.log)
        check_whole(server, name)
        assert "without its history" not in server.log()
