"""A running cluster of 1.0 in format 3 or 4 is told both ways to this release, and both work."""

import os
import pathlib

import pytest
from stored import Stored
from test_door import stored_formats, write_more
from test_door_sql import files_of

from tests.harness.paths import BINARY

pytestmark = pytest.mark.parametrize("fixture", ["de06dacc/processes_stopped", "9742d606/joined_from_0_4_killed"])


def stop(node):
    node.begin_to_terminate()
    assert node.wait_ended() == 0, node.log_tail()


@pytest.fixture
def refused(fixture, tmp_path):
    """The cluster runs 1.0, but for n3, which this release has just refused."""
    last_release = pathlib.Path(os.environ["QUORATE_LAST_RELEASE"])
    cluster = Stored(fixture, tmp_path / "data", last_release)
    try:
        cluster.start()
        node = cluster["n3"]
        stop(node)
        before = files_of(node, "n3")
        node.command[0] = str(BINARY)
        node.start()
        assert node.wait_ended() == 1, node.log_tail()
        assert "`quorate cluster upgrade`" in node.log() and "stop all nodes" in node.log()
        assert files_of(node, "n3") == before
        node.command[0] = str(last_release)
        yield cluster
    finally:
        cluster.close()
        print(cluster.logs())


def check_upgraded(cluster):
    cluster.check_all()
    assert all(process.command[0] == str(BINARY) for process in cluster.servers())
    cluster.stop()
    assert stored_formats(cluster) == {5}


def test_the_cluster_is_upgraded_with_1_0_and_then_node_by_node(refused):
    refused.start()
    refused.wait_settled()
    refused.first().call("POST", "/v1/cluster/upgrade", json={})
    write_more(refused, refused.first())
    for node in refused.servers():
        refused.wait_settled()
        stop(node)
        node.command[0] = str(BINARY)
        refused.start()
    check_upgraded(refused)


def test_all_nodes_stop_and_start_with_this_release(refused):
    write_more(refused, refused.first())
    refused.kill()
    for node in refused.servers():
        node.command[0] = str(BINARY)
    refused.start()
    check_upgraded(refused)
