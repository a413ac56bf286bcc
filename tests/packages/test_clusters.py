"""The clusters that deploy/*.yaml and docs/operating/deployments.md describe: they form, and survive the loss of the leader."""

import json

import pytest

from containers import image
from deployments import PATIENCE_S, cluster_secret, first_token, follow_docker, stop
from descriptions import compose, kubernetes

from tests.harness.waiting import wait_until

VOTERS = 3


def check_survival(nodes, token, url, **environment):
    """Writes, kills the leader, and writes again. `nodes` are those with data, `url` has the addresses of all."""
    environment |= {"QUORATE_TOKEN": token, "QUORATE_URL": url}
    for node in nodes.values():
        assert wait_until(lambda: node.run(*image()["health"]) is not None, PATIENCE_S), node.log()
    first = next(iter(nodes.values()))
    assert first.run("quorate", "sql", "CREATE TABLE t (id INTEGER)", **environment) is not None, first.log()

    def leader():
        """None until every node votes."""
        cluster = json.loads(first.run("quorate", "status", "--json", **environment) or '{"nodes": []}')
        voters = [node for node in cluster["nodes"] if node["role"] != "learner"]
        return cluster["leader"] if len(voters) == VOTERS else None

    lost = nodes[wait_until(leader, PATIENCE_S)]
    lost.process.kill()
    lost.process.wait()
    assert lost.run(*image()["health"]) is None
    other = next(node for node in nodes.values() if node is not lost)
    assert other.run("quorate", "sql", "INSERT INTO t VALUES (4711)", **environment) is not None, other.log()
    lost.move()
    lost.start()
    assert wait_until(lambda: lost.run(*image()["health"]) is not None, PATIENCE_S), lost.log()
    assert "4711" in lost.run("quorate", "sql", "SELECT id FROM t", **environment)


@pytest.mark.parametrize("name", ["compose.yaml", "compose-witness.yaml"])
def test_docker_compose(start, tmp_path, name):
    described = compose(name, tmp_path)
    containers = start({"certificates": described.pop("certificates"), **described})
    data_nodes = {service: each for service, each in described.items() if service != "witness"}
    check_survival(data_nodes, first_token(described), ",".join(f"http://{each}:8080" for each in data_nodes))
    shown = follow_docker("operating/deployments.md", "docker compose", tmp_path, logs="cat n?.log")
    assert "admin-token.key" in shown
    keys = [path.name for path in (tmp_path / "volumes/n1/certs").iterdir()]
    assert sorted(keys) == ["ca.crt", "node.crt", "node.key"]
    stop(containers)


def test_kubernetes(start, tmp_path):
    secret = cluster_secret(tmp_path)
    (secret.parent / "quorate-backup").rmdir()  # it is optional
    pods = start(kubernetes(tmp_path, secret))
    check_survival(pods, (secret / "admin-token").read_text(encoding="utf-8").strip(),
                   ",".join(f"https://{name}.quorate-nodes:8080" for name in pods), QUORATE_CA="/secret/ca.crt")
    stop(pods)
