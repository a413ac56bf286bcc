"""With certificates from `quorate certs`, too, a removed node comes back only if an admin wants it to."""

import time

import pytest
from test_certificates import create, flags

TOKEN = "an admin's token of enough characters".replace(" ", "-")


@pytest.fixture
def cluster(make_cluster, tmp_path):
    """Its node n3 was removed, and has been started again with an empty disk."""
    (tmp_path / "token").write_text(TOKEN)
    cluster = make_cluster(flags=["--admin-token-file", tmp_path / "token"], start=False)
    cluster.certificates = create(tmp_path / "certs", "n1", "n2", "n3")
    for node in cluster:
        node.session.headers["Authorization"] = f"Bearer {TOKEN}"
        cluster.start_node(node, *flags(cluster.certificates, node.id))
    n1, _, n3 = cluster.wait_ready()
    cluster.wait_members("n1", "n2", "n3")
    n3.kill()
    assert n1.request("DELETE", "/v1/cluster/nodes/n3").status_code == 200
    n3.wipe()
    n3.start()
    n3.wait_log("the node was removed from the cluster")
    assert [node["id"] for node in n1.status()["nodes"]] == ["n1", "n2"]
    return cluster


def test_an_admin_adds_it_again(cluster):
    response = cluster["n1"].request("POST", "/v1/cluster/nodes", {"node": "n3", "peer": cluster["n3"].peer})
    assert response.status_code == 201, response.text
    cluster.wait_members("n1", "n2", "n3")


def test_a_new_certificate_lets_it_in(cluster):
    cluster["n3"].kill()
    for name in ("n3.crt", "n3.key"):
        (cluster.certificates / name).unlink()
    time.sleep(1)  # certificates count whole seconds
    create(cluster.certificates, "n3")
    cluster["n3"].start()
    cluster.wait_members("n1", "n2", "n3")
    assert any('"node_joined"' in node.log() for node in cluster)
