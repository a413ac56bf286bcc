"""One node after the other gets the next release, as next_release.cpp imagines it, under load, and then this one again."""

import pytest

from load import Load
from processes import BINARY, PATIENCE_S, wait_until

OTHER = BINARY.parent / "quorate-next"


def versions(cluster):
    return {node.get("version") for node in cluster.wait_members(*cluster.nodes)["nodes"]}


@pytest.mark.parametrize("mode", ["quorum", "dual_write"])
def test_a_cluster_changes_its_release_node_by_node(make_cluster, mode):
    cluster = make_cluster(flags=["--mode", mode])
    with Load(cluster, timeout_ms=30_000) as load:
        for release in (OTHER, BINARY):
            for name in ("n3", "n2", "n1"):
                node = cluster[name]
                assert node.terminate() == 0, node.log_tail()
                node.binary = release
                cluster.start_node(node)
                cluster.wait_ready()
                load.wait_applied(50)
                wanted = 1 if name == "n1" else 2
                assert wait_until(lambda: len(versions(cluster)) == wanted, PATIENCE_S), versions(cluster)
    print(f"each node upgraded and downgraded: {load.summary()}")
    load.check()
    cluster.check_equal()
