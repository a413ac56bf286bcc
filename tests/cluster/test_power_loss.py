"""All nodes lose power at once, again and again: what was not flushed vanishes or tears, in their real files."""

import contextlib
import os
import random

import pytest
import requests
from chaos.power_cut import PowerSupply, compile_library
from processes import HTTP_TIMEOUT_S, PATIENCE_S, wait_until

CUTS = int(os.environ.get("QUORATE_TEST_POWER_CUTS", "10"))
WRITES = 25
# A start takes about ten flushes and a write one or two, so cuts fall into starts, writes and stops.
MOST_FLUSHES = 60
# The log is cut every few writes, and then only the databases have them.
SHORT_LOG = ["--log-retain-bytes", "20000"]
SIGNS_OF_DAMAGE = ("is quarantined", "cannot be used", "has lost", "not trusted", "is damaged")


@pytest.fixture(scope="module")
def library():
    return compile_library()


@pytest.fixture
def make_powered(make_cluster, library):
    supplies = []

    def make(size):
        cluster = make_cluster(size=size, flags=SHORT_LOG, start=False)
        for node in cluster:
            node.shim = PowerSupply(library, node.volume.path)
            supplies.append(node.shim)
        cluster.start().leader().must_write("CREATE TABLE item (number INTEGER, filling BLOB)")
        assert cluster.leader().request("PUT", "/v1/history", {"tables": ["item"]}).status_code == 200
        return cluster

    yield make
    for supply in supplies:
        supply.close()


def insert(node, number):
    """Returns the index, or None."""
    body = {"statements": [{"sql": "INSERT INTO item VALUES (?, randomblob(3000))", "params": [number]}],
            "timeout_ms": 1000}
    with contextlib.suppress(requests.RequestException):
        response = node.session.post(node.url + "/v1/transactions", json=body, timeout=HTTP_TIMEOUT_S,
                                     headers={"Idempotency-Key": f"key {number}"})
        return response.json()["index"] if response.status_code == 200 else None
    return None


def write_while_all_run(cluster, acknowledged):
    """Each write is repeated with its key, also across a cut, until it is acknowledged."""
    goal = len(acknowledged) + WRITES

    def is_over():
        while len(acknowledged) < goal and (index := insert(cluster["n1"], len(acknowledged))):
            acknowledged.append(index)
        return len(acknowledged) == goal or not all(node.is_running for node in cluster)
    assert wait_until(is_over, PATIENCE_S), cluster.log_tails()


def cut_power(cluster, chance):
    for node in cluster:
        node.kill()
    for node in cluster:
        node.shim.cut(chance)
        node.shim.cut_at = 0


def missing_from(node, acknowledged):
    return set(range(len(acknowledged))) - {number for number, in node.rows("SELECT number FROM item")}


@pytest.mark.parametrize("size", [1, 3])
def test_every_acknowledged_write_is_there_once_and_no_file_counts_as_damaged(make_powered, size):
    chance = random.Random(size)
    cluster = make_powered(size)
    acknowledged = []
    write_while_all_run(cluster, acknowledged)
    for _ in range(CUTS):
        cut_power(cluster, chance)
        last = chance.choice(list(cluster))
        last.shim.cut_at = chance.randint(1, MOST_FLUSHES)
        for node in cluster:
            node.start()
        write_while_all_run(cluster, acknowledged)
        if last.is_running:
            last.terminate()
        assert all(node.exit_code in (None, 0, -9) for node in cluster), cluster.log_tails()
    cut_power(cluster, chance)
    cluster.start()
    write_while_all_run(cluster, acknowledged)
    for number, index in enumerate(acknowledged):
        assert wait_until(lambda number=number: insert(cluster["n1"], number), PATIENCE_S) == index
    for node in cluster:
        assert node.rows("SELECT number FROM item ORDER BY 1") == [[number] for number in range(len(acknowledged))]
        lines = node.log_path.read_text().splitlines()
        assert [line for line in lines if any(sign in line for sign in SIGNS_OF_DAMAGE)] == []
    cluster.check_equal()


class Unlucky(random.Random):
    """Nothing survives that was not flushed."""

    def random(self):
        return 1.0

    def choice(self, _):
        return 0.0


@pytest.mark.parametrize("forgets", ["", ".segment", "data.db-wal", "data.db-state-wal"])
def test_a_missing_flush_is_noticed(make_powered, forgets):
    """The negative control: the same cut does harm exactly if the flushes of one kind of file have no effect."""
    cluster = make_powered(1)
    [node] = cluster
    cluster.stop()
    cut_power(cluster, Unlucky())
    node.shim.forgets = forgets
    cluster.start()
    acknowledged = []
    write_while_all_run(cluster, acknowledged)
    cut_power(cluster, Unlucky())
    node.start()

    def has_noticed():
        return not node.is_running or any(sign in node.log() for sign in (*SIGNS_OF_DAMAGE, "No node has a copy"))
    assert wait_until(lambda: has_noticed() or node.is_ready(), PATIENCE_S), node.log()
    is_harmed = has_noticed() or bool(missing_from(node, acknowledged))
    assert is_harmed == bool(forgets), node.log()
    node.kill()


@pytest.mark.parametrize("forgets", ["", "data.db"])
def test_pages_that_bypass_the_wal_are_flushed(make_powered, forgets):
    """With its negative control."""
    cluster = make_powered(1)
    [node] = cluster
    cluster.stop()
    cut_power(cluster, Unlucky())
    node.shim.forgets = forgets
    cluster.start().leader().must_write("CREATE TABLE large AS SELECT printf('%.2000000c', 'x') AS text")
    write_while_all_run(cluster, [])
    cut_power(cluster, Unlucky())
    node.start()
    if forgets:
        node.wait_log("not trusted")
    else:
        assert cluster.wait_ready().leader().rows("SELECT length(text) FROM large") == [[2_000_000]]
    node.kill()


def test_a_cut_keeps_hard_links(library, tmp_path):
    """While a snapshot is installed, it is the same file as the database, and the next start relies on that."""
    data = tmp_path / "data"
    data.mkdir()
    (data / "snapshot").write_text("pages")
    (data / "database").hardlink_to(data / "snapshot")
    with contextlib.closing(PowerSupply(library, data)) as supply:
        supply.cut(Unlucky())
    assert (data / "database").samefile(data / "snapshot") and (data / "database").read_text() == "pages"
