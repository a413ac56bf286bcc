"""The upgrade from release 0.2, whose binary QUORATE_PREVIOUS names: `./dev upgrades 661975b`."""

import os
import pathlib
import sqlite3
import subprocess
import time

import pytest

from load import Load
from processes import BINARY, PATIENCE_S, wait_until

PREVIOUS = pathlib.Path(os.environ["QUORATE_PREVIOUS"]).absolute()
FILL = ("CREATE TABLE item (id INTEGER PRIMARY KEY, body BLOB)",
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) "
        "INSERT INTO item SELECT i, randomblob(1000) FROM n")
KEYED = {"json": {"statements": [{"sql": "INSERT INTO item (body) VALUES ('once')"}]},
         "headers": {"Idempotency-Key": "once"}}


@pytest.fixture
def make_old(make_cluster):
    def make(size=3, flags=(), has_witness=False):
        cluster = make_cluster(size, flags, start=False)
        if has_witness:
            cluster.initial.append(cluster.add_witness())
        for node in cluster.initial:
            node.binary = PREVIOUS
            start(cluster, node)
        return cluster.wait_ready()
    return make


def start(cluster, node):
    node.start(node.command(*cluster.members_flag(), *(cluster.flags if node.name in cluster.nodes else ())))


def restart(cluster, node, binary):
    assert node.terminate() == 0, node.log_tail()
    node.binary = binary
    start(cluster, node)
    cluster.wait_ready(node)


def has_pages(node):
    """Only the new format has a state database."""
    return node.database.with_name("data.db-state").exists()


def wait_switched(cluster):
    assert wait_until(lambda: all(has_pages(node) for node in cluster), PATIENCE_S), cluster.log_tails()
    cluster.wait_ready()


def send_keyed(node):
    response = node.session.post(node.url + "/v1/transactions", timeout=60, **KEYED)
    assert response.status_code == 200, response.text
    return response.json()["index"]


@pytest.mark.parametrize("mode", ["quorum", "dual_write"])
@pytest.mark.parametrize("order", ["n3 n2 n1", "n1 n2 n3"])
def test_node_by_node_under_load(make_old, mode, order):
    cluster = make_old(flags=["--mode", mode])
    cluster.leader().must_write(*FILL)
    first = send_keyed(cluster["n2"])
    with Load(cluster, timeout_ms=30_000) as load:
        for name in order.split():
            assert not any(has_pages(node) for node in cluster)
            restart(cluster, cluster[name], BINARY)
            load.wait_applied(50)
        wait_switched(cluster)
        load.wait_applied(50)
    print(f"{mode}, {order}: {load.summary()}")
    load.check()
    cluster.check_equal()
    assert send_keyed(cluster["n3"]) == first
    assert cluster["n1"].rows("SELECT count(*) FROM item") == [[5001]]
    assert not any("quarantined" in node.log() for node in cluster), cluster.log_tails()


def test_going_back_before_the_switch(make_old):
    cluster = make_old()
    with Load(cluster, timeout_ms=30_000) as load:
        for binary in (BINARY, PREVIOUS):
            for name in ("n1", "n2"):
                restart(cluster, cluster[name], binary)
                load.wait_applied(50)
    load.check()
    cluster.check_equal()
    assert not any(has_pages(node) for node in cluster)


def test_the_preferred_leader_does_not_get_leadership_back_while_it_cannot_write(make_old):
    cluster = make_old(flags=["--hand-back-after-ms", "200", "--election-timeout-ms", "1500"])
    cluster.leader().must_write(*FILL)
    restart(cluster, cluster["n1"], BINARY)
    cluster.wait_writable(cluster["n1"], "DELETE FROM item")
    term = cluster.find_leader()[0]
    time.sleep(2)
    assert cluster.find_leader()[0] == term


def test_writes_wait_for_the_last_old_node_and_go_on_when_it_returns(make_old):
    cluster = make_old()
    cluster.leader().must_write(*FILL)
    for name in ("n1", "n2"):
        restart(cluster, cluster[name], BINARY)
    cluster["n3"].kill()
    assert wait_until(lambda: cluster.find_leader(), PATIENCE_S)
    for name in ("n1", "n2"):
        problem = cluster[name].write("DELETE FROM item", timeout_ms=1500).json()
        assert problem["outcome"] == "not_applied" and "Node n3" in problem["detail"], problem
        assert cluster[name].rows("SELECT count(*) FROM item") == [[5000]]
    start(cluster, cluster["n3"])
    cluster.wait_writable(cluster["n1"], "DELETE FROM item")
    assert cluster.leader().name == "n3" and not any(has_pages(node) for node in cluster)


def test_the_switch_waits_for_the_witness(make_old):
    cluster = make_old(2, has_witness=True)
    [witness] = cluster.strangers
    cluster.leader().must_write(*FILL)
    restart(cluster, cluster["n2"], BINARY)
    assert cluster["n1"].terminate() == 0
    cluster["n1"].binary = BINARY
    start(cluster, cluster["n1"])
    assert wait_until(lambda: any("Node w1 has announced release 0.2" in node.log() for node in cluster), PATIENCE_S)
    assert not any(has_pages(node) for node in cluster)
    restart(cluster, witness, BINARY)
    wait_switched(cluster)
    cluster.wait_writable(cluster["n2"], "DELETE FROM item WHERE id > 10")
    assert cluster["n1"].rows("SELECT count(*) FROM item") == [[10]]


def test_an_empty_new_node_joins_an_old_cluster_and_takes_part_in_a_restore(make_old):
    cluster = make_old()
    cluster.leader().must_write(*FILL)
    backup = cluster["n1"].request("GET", "/v1/backup").content
    new = cluster.add("n4")
    cluster.join(new, cluster["n1"])
    cluster.check_equal()
    cluster.wait_writable(new, "DELETE FROM item")
    # The new node would save a fork first, which this cluster cannot have.
    for through, rows in ((new, 0), (cluster["n2"], 5000)):
        response = through.session.post(through.url + "/v1/restore", data=backup, timeout=120,
                                        headers={"Content-Type": "application/octet-stream"})
        assert response.ok == (rows != 0), response.text
        cluster.check_equal()
        assert new.rows("SELECT count(*) FROM item", consistency="local") == [[rows]]
    assert not has_pages(new)


@pytest.mark.parametrize("victims", ["leader", "follower", "all"])
def test_kills_during_the_switch_lose_nothing(make_old, victims):
    """Each attempt gets a little longer than the one before, until one succeeds."""
    cluster = make_old()
    cluster.leader().must_write(*FILL)
    with Load(cluster, timeout_ms=30_000) as load:
        for name in ("n3", "n2"):
            restart(cluster, cluster[name], BINARY)
        assert cluster["n1"].terminate() == 0
        cluster["n1"].binary = BINARY
        start(cluster, cluster["n1"])
        kills = 0
        while not all(has_pages(node) for node in cluster):
            assert wait_until(lambda: all(node.status() for node in cluster), PATIENCE_S, 0.005)
            leader = cluster.leader()
            time.sleep(0.03 * kills)
            killed = {"leader": [leader], "follower": cluster.others(leader)[:1], "all": list(cluster)}[victims]
            for node in killed:
                node.kill()
            for node in killed:
                start(cluster, node)
            kills += 1
        cluster.wait_ready()
        load.wait_applied(50)
    print(f"{victims}: {kills} kills, {load.summary()}")
    load.check()
    cluster.check_equal()
    assert cluster["n1"].rows("SELECT count(*) FROM item") == [[5000]]


def test_a_backup_restores_moments_on_both_sides_of_the_switch(make_old, tmp_path):
    backups = tmp_path / "backups"
    cluster = make_old(flags=["--backup-to", backups, "--backup-every-ms", "100"])
    cluster.leader().must_write(*FILL)
    # The backup reaches back only to its first snapshot.
    assert wait_until(lambda: list(backups.glob("*/snapshot-*")), PATIENCE_S), cluster.log_tails()
    moments = {}
    for rows, name in ((40, "n3"), (30, "n2"), (20, "n1"), (10, None)):
        moments[rows] = cluster.wait_writable(cluster["n2"], f"DELETE FROM item WHERE id > {rows}")["index"]
        if name:
            restart(cluster, cluster[name], BINARY)
    assert wait_until(lambda: len(list(backups.glob("*/snapshot-*"))) == 2, PATIENCE_S), cluster.log_tails()
    cluster.stop()
    assert sum(each.is_dir() for each in backups.iterdir()) == 1
    for rows, index in moments.items():
        database = tmp_path / f"{rows}.db"
        subprocess.run([BINARY, "restore", "--from", backups, "--to", str(index), "--db", database], check=True)
        assert sqlite3.connect(database).execute("SELECT count(*) FROM item").fetchone() == (rows,)
