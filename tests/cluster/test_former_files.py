"""Nodes that come back with files of an earlier life: their disk was not mounted for a while, or an old copy was put back."""

import shutil
import subprocess
import time

import pytest

from processes import PATIENCE_S

from tests.harness.waiting import wait_until

CREATE = "CREATE TABLE t (id INTEGER PRIMARY KEY)"


def insert(number):
    return f"INSERT INTO t VALUES ({number})"


def set_aside(node):
    aside = node.volume.path.with_name(node.name + ".aside")
    node.volume.path.rename(aside)
    node.volume.path.mkdir()
    return aside


def put_back(node, aside):
    shutil.rmtree(node.volume.path)
    aside.rename(node.volume.path)


def stop(node):
    node.begin_to_terminate()
    assert node.wait_ended() == 0, node.log()


@pytest.mark.parametrize("name", ["n1", "n3"])
def test_a_node_whose_disk_was_missing_at_one_start(make_cluster, name):
    cluster = make_cluster()
    node = cluster[name]
    cluster.leader().must_write(CREATE, insert(1))
    cluster.wait_settled()
    first = cluster.instance(name)
    stop(node)
    aside = set_aside(node)
    cluster.start_node(node)  # joins as another instance
    assert wait_until(lambda: cluster.instance(name) != first, PATIENCE_S)
    cluster.wait_settled()
    cluster.leader().must_write(insert(2))
    stop(node)
    put_back(node, aside)
    cluster.start_node(node)
    assert wait_until(lambda: cluster.instance(name) == first, PATIENCE_S), node.log()
    cluster.wait_settled()
    assert node.rows("SELECT id FROM t", consistency="local") == [[1], [2]]
    cluster.others(node)[0].kill()  # it counts again
    cluster.wait_writable(node, insert(3))


def test_a_witness_whose_disk_was_missing_at_one_start(make_cluster):
    cluster = make_cluster(2, start=False)
    witness = cluster.add_witness()
    cluster.start()
    cluster.join(witness, *cluster)

    def is_back():
        nodes = {node["id"]: node for node in cluster.leader().status()["nodes"]}
        found = nodes.get(witness.id)
        return found and found["role"] == "witness" and found["state"] == "running" and found["instance"]
    first = wait_until(is_back, PATIENCE_S)
    assert first, witness.log()
    cluster.leader().must_write(CREATE)
    stop(witness)
    aside = set_aside(witness)
    cluster.join(witness, *cluster)
    assert wait_until(lambda: is_back() not in (first, None, False), PATIENCE_S), witness.log()
    stop(witness)
    put_back(witness, aside)
    cluster.join(witness, *cluster)
    assert wait_until(lambda: is_back() == first, PATIENCE_S), witness.log()
    cluster["n1"].kill()
    cluster.wait_writable(cluster["n2"], insert(1))


def test_after_an_old_copy_was_put_back_the_others_still_agree(make_cluster):
    """A write that only the lost files and one other node had is lost. That node must not keep it alone."""
    cluster = make_cluster()
    n1, n2, n3 = cluster
    cluster.wait_leader("n1").must_write(CREATE, insert(1))
    cluster.wait_settled()
    stop(n3)
    stop(n2)
    shutil.copytree(n2.volume.path, n2.volume.path.with_name("n2.old"))
    cluster.start_node(n2)
    cluster.wait_ready(n2)
    n1.must_write(insert(2))
    assert wait_until(lambda: n2.rows("SELECT count(*) FROM t", consistency="local") == [[2]], PATIENCE_S)
    n1.kill()
    n2.kill()
    shutil.rmtree(n2.volume.path)
    n2.volume.path.with_name("n2.old").rename(n2.volume.path)
    cluster.start_node(n2)
    cluster.start_node(n3)
    cluster.wait_writable(n3, insert(3))
    cluster.start_node(n1)

    def agree():
        if not all(node.is_ready() for node in cluster):
            return False
        rows = [node.query("SELECT id FROM t", consistency="local").json().get("rows") for node in cluster]
        return rows[0] == rows[1] == rows[2] and len(rows[0]) >= 2
    assert wait_until(agree, PATIENCE_S), cluster.log_tails()
    cluster.check_equal()


def test_nodes_that_are_named_in_another_order_on_each(make_cluster):
    cluster = make_cluster(start=False)
    nodes = list(cluster)

    def start():
        for first in nodes:
            others = [node for node in nodes if node is not first]
            names = ",".join(f"{node.id}={node.peer}" for node in [first, *others])
            first.start(first.command("--cluster", names))
        cluster.wait_ready()
    start()
    cluster.leader().must_write(CREATE, insert(1))
    assert len({node.status()["cluster_id"] for node in cluster}) == 1
    cluster.stop()
    start()
    assert cluster["n2"].rows("SELECT id FROM t") == [[1]]


def test_a_removed_node_that_still_runs_keeps_nobody_out(make_cluster):
    cluster = make_cluster(4)
    cluster.leader().must_write(CREATE)
    response = cluster["n4"].request("DELETE", "/v1/cluster/nodes/n1")
    assert response.status_code == 200, response.text
    del cluster.nodes["n1"]
    cluster.strangers.append(cluster.initial[0])
    cluster.wait_members("n2", "n3", "n4")
    lost, former = cluster["n4"], cluster.instance("n4")
    lost.kill()
    shutil.rmtree(lost.volume.path)
    cluster.start_node(lost)
    assert wait_until(lambda: cluster.instance("n4") != former, PATIENCE_S), lost.log()
    cluster.wait_members("n2", "n3", "n4")


def test_a_removed_node_with_its_files_is_not_added(make_cluster):
    cluster = make_cluster()
    cluster.leader().must_write(CREATE)
    assert cluster["n1"].request("DELETE", "/v1/cluster/nodes/n3").status_code == 200
    n3 = cluster["n3"]
    n3.wait_unready("has been removed")
    refusal = cluster["n1"].request("POST", "/v1/cluster/nodes", {"node": "n3", "peer": n3.peer})
    assert refusal.status_code == 409 and "move its database and log away" in refusal.json()["detail"], refusal.text


def test_writes_get_their_answers_while_their_node_takes_a_snapshot(make_cluster):
    """What a node has sent to the leader is asked for again when the node was closed in between."""
    cluster = make_cluster()
    cluster.wait_leader("n1").must_write(CREATE, insert(1))
    backup = cluster["n1"].request("GET", "/v1/backup").content
    number = 10
    slowest = 0
    for _ in range(3):
        response = cluster["n1"].session.post(cluster["n1"].url + "/v1/restore", data=backup, timeout=60,
                                              headers={"Content-Type": "application/octet-stream"})
        assert response.status_code == 200, response.text
        end = time.monotonic() + 2
        while time.monotonic() < end:
            number += 1
            begin = time.monotonic()
            answer = cluster["n3"].write(insert(number), timeout_ms=30_000)
            slowest = max(slowest, time.monotonic() - begin)
            assert answer.status_code == 200 or answer.json()["outcome"] == "unknown", answer.text
    assert slowest < 25, "an answer came only at the deadline"


@pytest.mark.parametrize("role", ["leader", "follower"])
def test_a_running_node_whose_files_are_deleted_gets_them_back(make_cluster, role):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write(CREATE, insert(1))
    node = leader if role == "leader" else cluster.others(leader)[0]
    other = cluster.others(node)[0]
    for path in node.volume.path.iterdir():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    for number in range(2, 30):
        cluster.wait_writable(other, f"INSERT OR IGNORE INTO t VALUES ({number})")
        seen = node.query("SELECT count(*) FROM t", timeout_ms=100)
        assert seen.status_code in (200, 500, 503, 504), f"an empty database took the place of the deleted one: {seen.text}"
        assert seen.status_code != 200 or seen.json()["rows"][0][0] >= number
    node.wait_unready("Without its log, the node stays down")
    stop(node)
    node.start()
    cluster.wait_ready()
    cluster.check_equal()


def test_a_database_that_was_copied_before_its_log_is_replaced(make_cluster):
    """As `cp -r` does with the files of a running node: the write-ahead log has been restarted in the meantime."""
    cluster = make_cluster()
    node, other = cluster["n3"], cluster["n1"]
    other.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 0)", "CREATE TABLE large (v)")
    cluster.wait_settled()
    checkpoint(node)
    copy = node.database.with_name("copy.db")
    shutil.copy(node.database, copy)
    other.must_write("UPDATE t SET v = 1")
    cluster.wait_settled()
    checkpoint(node)
    for _ in range(3):
        other.must_write("INSERT INTO large VALUES (randomblob(100000))")
    cluster.wait_settled()
    node.kill()
    copy.rename(node.database)
    node.start()
    node.wait_log("is not trusted")
    cluster.wait_ready()
    cluster.check_equal()
    assert node.rows("SELECT v FROM t", consistency="local") == [[1]]


def checkpoint(node):
    subprocess.run(["sqlite3", node.database, "PRAGMA wal_checkpoint(TRUNCATE)"], check=True, capture_output=True)
