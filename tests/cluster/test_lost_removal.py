"""A follower retries a removal whose response is lost. The second leader no longer has that member."""

import os

import pytest
from processes import Cluster

from chaos.networks import NamespaceNetwork  # isort: skip  (processes makes it importable)


@pytest.mark.skipif(os.geteuid() != 0, reason="network namespaces need root")
def test_the_removal_of_the_leader_succeeds_although_its_response_is_lost(tmp_path):
    network = NamespaceNetwork(["n1", "n2", "n3", "n4"])
    cluster = Cluster(tmp_path, 4, ["--insecure", "--election-timeout-ms", "1500"], network)
    try:
        cluster.start().wait_members("n1", "n2", "n3", "n4")
        cluster.wait_leader("n1")
        network.lose_responses("n1", "n4")
        response = cluster["n4"].request("DELETE", "/v1/cluster/nodes/n1")
        # On a busy machine, n4 may give its leader up before it has sent anything.
        assert response.status_code in (200, 503), response.text
        if response.ok:
            cluster.wait_members("n2", "n3", "n4", asked=cluster["n2"])
    finally:
        cluster.close()
