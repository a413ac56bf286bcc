"""Copies of a node's files that can reach the cluster of the original. They must not take its place, and moves must."""

import shutil
import time

from chaos.hosts import wait_until
from processes import PATIENCE_S

TABLE = "CREATE TABLE item (name TEXT PRIMARY KEY)"
ROW = "INSERT OR IGNORE INTO item VALUES ('{}')"
NAMES = "SELECT name FROM item ORDER BY name"
# A node dials each of its two addresses for a peer for a second.
DIALING_S = 2.5


def copy_files(node, copy):
    assert node.terminate() == 0
    shutil.copytree(node.volume.path, copy.volume.path, dirs_exist_ok=True)


def addresses(node):
    return {member["id"]: member.get("peer") for member in (node.status() or {"nodes": []})["nodes"]}


def test_copies_with_their_own_addresses_stay_among_themselves(make_cluster):
    original, staging = make_cluster(), make_cluster(size=2, start=False)
    original["n1"].must_write(TABLE)
    original.wait_settled()
    for node in original:
        if node.id in staging.nodes:
            copy_files(node, staging[node.id])
        else:
            assert node.terminate() == 0
    # The node that was not copied is all alone, and would welcome any n1 and n2.
    alone = original["n3"]
    alone.start()
    staging.start()
    staging["n1"].wait_log("names none of its former peers")
    staging.wait_writable(staging["n1"], ROW.format("staging"))
    erased = {"n1": staging["n1"].peer, "n2": staging["n2"].peer, "n3": None}
    assert wait_until(lambda: all(addresses(node) == erased for node in staging), PATIENCE_S), staging.log_tails()

    # Neither a restart nor a node that has never been a copy finds the way back.
    staging.stop()
    staging.start()
    staging.join(staging.add("n4"), staging["n1"])
    staging.wait_ready()
    time.sleep(DIALING_S)
    assert "connected with node" not in alone.log()
    assert not alone.is_ready()

    original["n1"].start()
    original.wait_writable(alone, ROW.format("original"))
    assert alone.rows(NAMES) == [["original"]]
    assert staging["n4"].rows(NAMES) == [["staging"]]


def test_a_copy_that_has_met_its_original_never_takes_its_place(make_cluster):
    cluster = make_cluster()
    cluster["n1"].must_write(TABLE)
    node, copy = cluster["n3"], cluster.add_stranger("copy", "n3")
    copy_files(node, copy)
    node.start()
    cluster.wait_ready()
    copy.start(copy.command(*cluster.members_flag()))
    copy.wait_log("node n3 stops", "are a copy", node.peer)
    copy.wait_unready("n3")
    assert "are a copy" in next(member for member in copy.status()["nodes"] if member["id"] == "n3")["detail"]

    node.kill()
    time.sleep(DIALING_S)
    assert "connected with node" not in copy.log()
    assert copy.terminate() == 0
    copy.start()
    assert copy.wait_ended() == 2
    copy.wait_log("are a copy")
    assert addresses(cluster["n1"])["n3"] == node.peer

    # As the message says, the node can still be moved.
    shutil.rmtree(copy.volume.path)
    shutil.copytree(node.volume.path, copy.volume.path)
    copy.start()
    cluster.wait_ready(copy)


def test_a_node_moves_although_the_peer_that_it_joined_through_is_gone(make_cluster):
    cluster = make_cluster()
    cluster["n1"].must_write(TABLE)
    node, seed = cluster.add("n4"), cluster["n3"]
    cluster.join(node, seed)
    cluster.wait_members("n1", "n2", "n3", "n4")
    assert cluster["n1"].request("DELETE", "/v1/cluster/nodes/n3").status_code == 200
    cluster.wait_members("n1", "n2", "n4", settled=True)
    assert seed.terminate() == 0
    assert node.terminate() == 0
    node.take_other_ports()
    cluster.join(node, seed)
    cluster.wait_writable(node, ROW.format("moved"))


def test_a_node_that_stayed_behind_is_named_and_rejoins(make_cluster):
    cluster, moved = make_cluster(), make_cluster(size=2, start=False)
    cluster["n1"].must_write(TABLE)
    for node in moved:
        copy_files(cluster[node.id], node)
    moved.start()
    moved.wait_writable(moved["n1"], ROW.format("moved"))
    assert moved["n2"].terminate() == 0
    moved.start_node(moved["n2"], "--join", cluster["n3"].peer)
    cluster.wait_ready(cluster["n3"])
    assert cluster["n3"].rows(NAMES) == [["moved"]]
