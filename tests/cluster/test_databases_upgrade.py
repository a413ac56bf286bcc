"""The first further database, in a cluster that comes from 0.3, whose binary QUORATE_PREVIOUS names."""

import os
import pathlib

from load import Load
from processes import BINARY, PATIENCE_S, PATIENT, wait_until
from tenants import QUICK_STOP, Tenants

TOO_OLD = "runs an earlier release"


def previous_release():
    return pathlib.Path(os.environ["QUORATE_PREVIOUS"])


def start(cluster, node, binary):
    node.binary = binary
    node.start(node.command(*cluster.members_flag(), *PATIENT, *(QUICK_STOP if binary == BINARY else [])))


def files_of(node):
    """Without those that any start may make anew."""
    return {path: path.read_bytes() for path in node.volume.path.rglob("*")
            if path.is_file() and path.stat().st_size and not path.name.endswith(("-shm", ".reserve", "lock"))}


def check_refuses_its_files(cluster, node):
    before = files_of(node)
    start(cluster, node, previous_release())
    assert node.wait_ended() not in (None, 0), node.log()
    after = files_of(node)
    assert [path for path in before | after if before.get(path) != after.get(path)] == [], node.log()
    start(cluster, node, BINARY)


def test_creation_waits_for_the_last_member_and_there_is_no_way_back(make_cluster):
    cluster = make_cluster(2, start=False)
    witness = cluster.add_witness()
    cluster.initial.append(witness)
    for node in cluster.initial:
        start(cluster, node, previous_release())
    cluster.wait_ready(*cluster.initial)
    with Load(cluster, timeout_ms=30_000) as load:
        for node in (cluster["n2"], cluster["n1"], witness):
            if node is not cluster["n2"]:
                refused = cluster["n2"].request("PUT", "/v1/databases/shop", {})
                assert refused.status_code >= 400, refused.text
                assert node is not witness or "w1" in refused.json()["detail"], refused.text
            assert node.terminate() == 0, node.log_tail()
            start(cluster, node, BINARY)
            cluster.wait_ready(node)
            load.wait_applied(20)
        tenants = Tenants(cluster, "shop")
        load.wait_applied(20)
    load.check()
    tenants.check()
    assert witness.terminate() == 0
    check_refuses_its_files(cluster, witness)
    assert cluster["n2"].terminate() == 0
    check_refuses_its_files(cluster, cluster["n2"])
    tenants.add()
    tenants.check_equal()


def test_an_earlier_release_cannot_join(make_cluster):
    cluster = make_cluster(1, QUICK_STOP)
    [member] = cluster
    tenants = Tenants(cluster, "shop")
    added, joining = cluster.add_stranger("n2"), cluster.add_stranger("n3")
    added.binary = joining.binary = previous_release()
    added.start(added.command())
    response = member.request("POST", "/v1/cluster/nodes", {"node": "n2", "peer": added.peer})
    assert response.status_code == 409 and TOO_OLD in response.json()["detail"], response.text
    added.wait_log("Node n2", TOO_OLD)
    member.wait_log("Node n2", TOO_OLD)
    # The format stays, also without databases and after a restart.
    tenants.delete("shop")
    assert member.terminate() == 0
    cluster.start()
    joining.start(joining.command("--join", member.peer))
    joining.wait_log("Node n3", TOO_OLD)
    member.wait_log("Node n3", TOO_OLD)
    assert [node["id"] for node in member.status()["nodes"]] == ["n1"]
    joining.kill()
    added.kill()
    added.binary = BINARY
    added.start(added.command(*QUICK_STOP))
    assert wait_until(lambda: member.request("POST", "/v1/cluster/nodes", {"node": "n2", "peer": added.peer}).ok,
                      PATIENCE_S)
