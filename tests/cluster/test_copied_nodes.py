"""Copies of a node's files that can reach the cluster of the original. They must not take its place, and moves must."""

import shutil

import pytest

TABLE = "CREATE TABLE item (name TEXT PRIMARY KEY)"
ROW = "INSERT OR IGNORE INTO item VALUES ('{}')"
NAMES = "SELECT name FROM item ORDER BY name"
OTHER_BRANCH = "has run in a copy of the cluster"


def copy_files(node, copy):
    assert node.terminate() == 0
    shutil.copytree(node.volume.path, copy.volume.path, dirs_exist_ok=True)


def start_staging(make_cluster):
    """Returns a cluster of which only n3 runs, and one of copies of its n1 and n2."""
    original, staging = make_cluster(), make_cluster(size=2, start=False)
    original["n1"].must_write(TABLE)
    original.wait_settled()
    for copy in staging:
        copy_files(original[copy.id], copy)
    staging.start()
    staging.wait_writable(staging["n1"], ROW.format("staging"))
    return original, staging


def test_copies_with_their_own_addresses_stay_among_themselves(make_cluster):
    original, staging = start_staging(make_cluster)
    alone = original["n3"]
    staging["n1"].wait_log("names no address that it knows")
    for copy in staging:
        copy.wait_log("node n3 at", OTHER_BRANCH)
    # It logs only the first of the refusals that come together from one host.
    alone.wait_log("is refused as a peer", OTHER_BRANCH)

    # That lasts through restarts, and holds for a node that has never been a copy.
    staging.stop()
    assert alone.terminate() == 0
    alone.start()
    staging.start()
    staging.join(staging.add("n4"), staging["n1"])
    staging.wait_ready()
    staging["n4"].wait_log("node n3 at", OTHER_BRANCH)
    assert "connected with node" not in alone.log()

    original["n1"].start()
    original.wait_writable(alone, ROW.format("original"))
    assert alone.rows(NAMES) == [["original"]]
    assert staging["n4"].rows(NAMES) == [["staging"]]


def test_a_used_copy_is_refused_when_it_is_pointed_at_the_original_cluster(make_cluster):
    original, staging = start_staging(make_cluster)
    staging.stop()
    original["n1"].start()
    original.wait_writable(original["n1"], ROW.format("original"))
    copy = staging["n2"]
    copy.start(copy.command(*original.members_flag()))
    for name in ("n1", "n3"):
        copy.wait_log(f"node {name} at", OTHER_BRANCH)
    assert not copy.is_ready()
    assert original["n3"].rows(NAMES) == [["original"]]

    # As the message says:
    assert copy.terminate() == 0
    copy.wipe()
    copy.start()
    original.wait_ready(copy)
    assert copy.rows(NAMES) == [["original"]]


def grow_from_one_node(make_cluster):
    cluster = make_cluster(size=1)
    for name in ("n2", "n3"):
        cluster.join(cluster.add(name), cluster["n1"])
    cluster.wait_members("n1", "n2", "n3", settled=True)
    return cluster


@pytest.mark.parametrize("others_start_later", [False, True])
def test_the_first_node_of_a_grown_cluster_moves_and_names_only_itself(make_cluster, others_start_later):
    cluster = grow_from_one_node(make_cluster)
    first = cluster["n1"]
    first.must_write(TABLE)
    stopped = cluster.others(first) if others_start_later else []
    for node in (first, *stopped):
        assert node.terminate() == 0
    first.take_other_ports()
    cluster.start_node(first)
    first.wait_log("names no address that it knows")
    for node in stopped:
        node.start()
    cluster.wait_writable(first, ROW.format("moved"))
    cluster.wait_members("n1", "n2", "n3", settled=True)


def test_copies_of_a_cluster_that_has_grown_from_one_node(make_cluster):
    original, staging = grow_from_one_node(make_cluster), make_cluster(size=1, start=False)
    for copy in (staging["n1"], staging.add("n2")):
        copy_files(original[copy.id], copy)
    staging.start_node(staging["n1"])
    staging["n1"].wait_log("names no address that it knows")
    staging.join(staging["n2"], staging["n1"])
    staging.wait_writable(staging["n1"], "CREATE TABLE IF NOT EXISTS staged (a)")
    staging["n1"].wait_log("node n3 at", OTHER_BRANCH)
    original["n3"].wait_log("is refused as a peer", OTHER_BRANCH)


@pytest.mark.parametrize("advertises_the_original", [False, True])
def test_a_copy_that_has_met_its_original_never_takes_its_place(make_cluster, advertises_the_original):
    cluster = make_cluster()
    node, copy = cluster["n3"], cluster.add_stranger("copy", "n3")
    copy_files(node, copy)
    node.start()
    cluster.wait_ready()
    advertised = ["--peer-advertise", node.peer] if advertises_the_original else []
    copy.start(copy.command(*cluster.members_flag(), *advertised))
    assert copy.wait_ended() == 2
    copy.wait_log("its files are a copy", node.peer)
    node.kill()
    copy.start()
    assert copy.wait_ended() == 2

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
    node.wait_log("connected with node")
    assert node.terminate() == 0
    node.take_other_ports()
    cluster.join(node, seed)
    cluster.wait_writable(node, ROW.format("moved"))


def test_a_node_moves_although_its_command_line_has_other_names_for_its_peers(make_cluster):
    cluster = make_cluster()
    cluster["n1"].must_write(TABLE)
    node = cluster["n3"]
    assert node.terminate() == 0
    node.take_other_ports()
    node.start(node.command(*(word.replace("127.0.0.1", "localhost") for word in cluster.members_flag())))
    node.wait_log("names no address that it knows")
    cluster.wait_writable(node, ROW.format("moved"))


def test_all_nodes_move_at_once_and_one_takes_the_port_of_another(make_cluster):
    cluster = make_cluster()
    cluster["n1"].must_write(TABLE)
    cluster.stop()
    former_port = cluster["n2"].peer_port
    for node in cluster:
        node.take_other_ports()
    cluster["n1"].peer_port = former_port
    cluster.start()
    cluster.wait_writable(cluster["n3"], ROW.format("moved"))
    cluster.check_equal()


def test_a_node_that_has_lost_its_record_takes_the_branch_of_its_peers(make_cluster):
    _, staging = start_staging(make_cluster)
    node = staging["n2"]
    assert node.terminate() == 0
    record = node.volume.path / "data.db-log/peers"
    record.write_text(record.read_text().replace("member\n1\n", "member\n0\n"))
    node.start()
    staging.wait_writable(node, ROW.format("again"))
