"""A libSQL transaction that reads asks the leader once, with its first read."""

import pytest
from libsql_stream import Connection
from processes import PATIENT
from tenants import Tenants
from test_witness import join_witness

COUNT = "SELECT count(*) FROM item"


def begin_reading(node, name):
    """The first result does not depend on the rows, so it holds on any replica."""
    connection = Connection(node, f"/db/{name}")
    connection.run("BEGIN")
    assert connection.number("SELECT count(*) FROM sqlite_schema WHERE name = 'item'") == 1
    return connection


@pytest.mark.parametrize("name", ["main", "shop"])
def test_later_reads_need_no_other_node(make_cluster, name):
    cluster = make_cluster(flags=PATIENT)
    tenants = Tenants(cluster, "shop")
    follower = cluster.others(cluster.leader())[0]
    tenants.add(name)
    connection = begin_reading(follower, name)
    tenants.add(name)
    for node in cluster.others(follower):
        node.kill()
    assert connection.number(COUNT) == tenants.counts[name] - 1
    connection.run("COMMIT")


def test_a_node_that_is_behind_the_first_read_shows_nothing_older(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    tenants = Tenants(cluster)
    behind, other = cluster.others(cluster.leader())
    tenants.check(behind)
    assert behind.terminate() == 0
    tenants.add("main")
    connection = begin_reading(other, "main")
    for node in cluster.others(behind):
        node.kill()
    cluster.start_node(behind, "--default-timeout-ms", "500")
    old = tenants.send("POST", "/v1/query", {"sql": COUNT, "consistency": "local"}, node=behind)
    assert old.json()["rows"] == [[0]]

    connection.node = behind
    result = connection.execute(COUNT)
    assert result["type"] == "error" and "did not reach" in result["error"]["message"], result


def test_a_witness_has_the_leader_run_all_reads(make_cluster):
    cluster = make_cluster(size=2, flags=PATIENT)
    witness = join_witness(cluster)
    tenants = Tenants(cluster)
    connection = begin_reading(witness, "main")
    assert connection.number(COUNT) == 0
    tenants.add("main")
    assert connection.execute(COUNT)["error"]["code"] == "SQLITE_BUSY"
