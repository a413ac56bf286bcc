"""Several nodes in one process, of which one has a disk that does not respond."""

import time

import pytest

from conftest import Server

from tests.chaos.shim import ShimControl, compile_shim

WRITE = "INSERT INTO item (id) VALUES (NULL)"


@pytest.fixture
def hanging(tmp_path):
    """A server and what makes its disk hang."""
    shim = ShimControl(compile_shim(), tmp_path, "disk", tmp_path)
    server = Server(tmp_path, environment=shim.environment()).start()
    yield server, shim
    shim.heal_hang()
    assert server.stop() == 0, server.log()


def test_another_node_of_the_process_takes_over(hanging):
    server, shim = hanging
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY)")
    for _ in range(20):  # so that it is known to be short, and the thread that reads it may also run it
        server.must_write(WRITE)
    leader = server.get("/v1/cluster").json()["leader"]
    began = time.monotonic()
    shim.hang(server.folder / leader)
    first = server.write(WRITE, timeout_ms=1_000)
    assert first.status_code == 200 or first.json()["outcome"] == "unknown", first.text
    while server.write(WRITE, timeout_ms=1_000).status_code != 200:
        assert time.monotonic() - began < 30, server.log()
    assert server.get("/v1/cluster").json()["leader"] != leader
    shim.heal_hang()
    server.wait_caught_up()
    assert server.verify()["equal"]
