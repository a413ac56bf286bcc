"""A firewall lets the followers reach only the leader."""

import contextlib
import os

import pytest
from processes import PATIENCE_S, PATIENT, Cluster, wait_until

from tests.harness.commands import quorate

from chaos.networks import NamespaceNetwork  # isort: skip  (processes makes it importable)


@pytest.mark.skipif(os.geteuid() != 0, reason="network namespaces need root")
@pytest.mark.parametrize("cut", [NamespaceNetwork.cut, NamespaceNetwork.cut_one_way])
def test_the_status_names_the_link_and_the_leader_is_not_safe_to_stop(tmp_path, cut):
    network = NamespaceNetwork(["n1", "n2", "n3"])
    with contextlib.closing(Cluster(tmp_path, 3, ["--insecure", *PATIENT], network)) as cluster:
        leader = cluster.start().wait_leader("n1")

        def links():
            nodes = cluster["n2"].status()["nodes"]
            return {node["id"]: node["missing_links"] for node in nodes if "missing_links" in node}
        cut(network, "n2", "n3")
        assert wait_until(lambda: links() == {"n2": ["n3"], "n3": ["n2"]}, PATIENCE_S, 0.2)
        verdicts = [node["safe_to_stop"].get("reason") for node in leader.status()["nodes"]]
        assert verdicts == ["missing_link", None, None]
        assert 'quorate_cluster_node_missing_links{node="n2"} 1\n' in leader.request("GET", "/metrics").text
        assert "n3 cannot reach n2" in quorate("status", "--url", leader.url, status=1).stdout
        quorate("status", "--url", leader.url, "--wait", "60")

        network.mend()
        assert wait_until(lambda: not links(), PATIENCE_S, 0.2)
        quorate("status", "--url", leader.url)
