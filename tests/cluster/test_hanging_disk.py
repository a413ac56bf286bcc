"""A node whose disk does not respond, as network storage and dying disks do: it neither fails nor works."""

import time

import pytest
from chaos.shim import ShimControl, compile_shim
from processes import BINARY, Cluster, wait_until

from tests.harness.commands import run

MAX_GAP_S = 30  # it takes about 7; a busy machine may need longer
WRITE = "INSERT INTO item (writer) VALUES ('{}')"


@pytest.fixture
def make_cluster(tmp_path):
    clusters = []

    def make(*flags):
        clusters.append(Cluster(tmp_path, flags=flags))
        library = compile_shim()
        for node in clusters[-1]:
            node.shim = ShimControl(library, tmp_path, node.name, node.volume.path)
        return clusters[-1].start()

    yield make
    for cluster in clusters:
        for node in cluster:
            node.shim.heal_hang()
        cluster.close()


@pytest.mark.parametrize("files", ["data.db-wal", ""])
def test_a_leader_whose_disk_hangs_is_replaced(make_cluster, files):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, writer)")
    for _ in range(20):  # so that it is known to be short, and the thread that reads it may also run it
        leader.must_write(WRITE.format("early"))
    others = cluster.others(leader)
    leader.shim.hang(leader.volume.path / files)
    began = time.monotonic()
    first = leader.write(WRITE.format("hanging"), timeout_ms=2_000)  # the one that meets the disk
    assert first.status_code in (200, 503), first.text
    assert time.monotonic() - began < 10, "every request gets a response soon after its deadline"
    assert first.status_code == 200 or first.json()["outcome"] == "unknown", first.text
    for node in others:
        cluster.wait_writable(node, WRITE.format(node.id))
    assert time.monotonic() - began < MAX_GAP_S
    assert others[0].status()["leader"] != leader.id
    assert wait_until(lambda: not leader.is_ready(), MAX_GAP_S), "it does not say that it is ready"
    leader.shim.heal_hang()
    cluster.wait_ready()
    cluster.check_equal()


def test_the_status_does_not_blame_the_others_for_a_log_that_hangs(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, writer)")
    leader.shim.hang(leader.volume.path / "data.db-log")
    leader.write(WRITE.format("hanging"), timeout_ms=2_000)
    assert wait_until(lambda: leader.status()["leader"] is None, MAX_GAP_S)
    states = {node["id"]: node["state"] for node in leader.status()["nodes"]}
    assert [states[node.id] for node in cluster.others(leader)] == ["unknown"] * 2
    cluster.wait_writable(cluster.others(leader)[0], WRITE.format("other"))
    urls = ",".join(node.url for node in (leader, *cluster.others(leader)))
    shown = run(BINARY, "status", "--url", urls, status=None).stdout
    assert "led by" in shown and f"led by {leader.id}" not in shown, shown


def write_to_shop(node, sql, **fields):
    return node.request("POST", "/db/shop/v1/transactions", {"statements": [{"sql": sql}], **fields})


@pytest.mark.parametrize("files", ["data.db-databases", ""])
def test_a_leader_is_replaced_if_only_another_database_meets_the_disk(make_cluster, files):
    cluster = make_cluster()
    leader = cluster.leader()
    assert leader.request("PUT", "/v1/databases/shop", {}).ok and write_to_shop(leader, "CREATE TABLE item (b)").ok
    other = cluster.others(leader)[0]
    leader.shim.hang(leader.volume.path / files)
    # It is too large for the cache, so it meets the disk before the log does.
    large = "INSERT INTO item VALUES (randomblob(20000000))"
    # If the log has met it first all the same, a new leader may take this write.
    assert not write_to_shop(other, large, timeout_ms=2_000).ok or not files
    assert wait_until(lambda: write_to_shop(other, "INSERT INTO item VALUES (1)", timeout_ms=2_000).ok, MAX_GAP_S)
    assert other.status()["leader"] != leader.id
    leader.wait_unready("Its disk may hang")
    leader.shim.heal_hang()
    cluster.wait_ready()
    assert write_to_shop(leader, "INSERT INTO item VALUES (2)").ok


def test_dual_write_continues_without_a_node_whose_disk_hangs(make_cluster):
    cluster = make_cluster("--mode", "dual_write", "--dual-write-degrade", "true")
    leader = cluster.leader()
    leader.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, writer)")
    hanging, other = cluster.others(leader)
    hanging.shim.hang(hanging.volume.path / "data.db-wal")
    cluster.wait_writable(other, WRITE.format("two"))
    hanging.shim.heal_hang()
    cluster.wait_ready()
    cluster.check_equal()
