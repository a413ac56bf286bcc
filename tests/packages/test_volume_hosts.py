"""The hosts of a volume that deploy/ and docs/operating/volume-containers.md describe, with the release's archive."""

import yaml

from containers import ROOT
from deployments import PATIENCE_S, cluster_secret, create_login, first_token, follow_docker, follow_kubectl, stop
from descriptions import compose, kubernetes, pod_container, pod_volumes

from tests.harness.waiting import wait_until

GUIDE, LOGIN_GUIDE = "operating/volume-containers.md", "operating/volumes.md"


def without_fuse_tools(container, folder):
    """An application's image has no fusermount3 that could run."""
    (folder / "nothing").touch()
    container.mounts["/usr/bin/fusermount3"] = folder / "nothing"
    return container


def check_takeover(first, second, port, probe="/"):
    def fetch(host, path, *options):
        return host.run("curl", "-fs", *options, f"http://{host.name}:{port}{path}")

    first.start()
    assert wait_until(lambda: "listening on" in first.log(), PATIENCE_S), first.log()
    path = fetch(first, "/", "--data", "a picture").strip()
    assert fetch(first, probe)
    second.start()
    assert wait_until(lambda: "Standing by" in second.log(), PATIENCE_S), second.log()
    first.process.kill()
    assert wait_until(lambda: "listening on" in second.log(), PATIENCE_S), second.log()
    assert fetch(second, path) == "a picture"
    stop({second.name: second})


def test_docker_compose(start, installed, tmp_path):
    nodes = compose("compose.yaml", tmp_path)
    described = compose("compose-volume.yaml", tmp_path, {"/opt/quorate": installed.parents[1]})
    hosts = [without_fuse_tools(host, tmp_path) for host in described.values()]
    start({"certificates": nodes.pop("certificates"), **nodes}, later=hosts)
    (tmp_path / "uploads-token").write_text(create_login(LOGIN_GUIDE, nodes["n1"], QUORATE_TOKEN=first_token(nodes)))
    token = follow_docker(GUIDE, "docker compose", tmp_path, logs="printenv UPLOADS_TOKEN").strip()
    for host in hosts:
        assert host.environment["QUORATE_TOKEN"].startswith("${UPLOADS_TOKEN:")
        host.environment["QUORATE_TOKEN"] = token
    check_takeover(*hosts, port=8080)


def test_kubernetes(start, installed, tmp_path):
    described = yaml.safe_load_all((ROOT / "deploy/kubernetes-volume.yaml").read_text())
    objects = {each["kind"]: each["spec"] for each in described}
    service, hosts = objects["Service"], objects["Deployment"]
    pod = hosts["template"]["spec"]
    (copying,), (application,) = pod["initContainers"], pod["containers"]
    (port,), probe = application["ports"], application["readinessProbe"]["httpGet"]
    assert service["selector"] == hosts["template"]["metadata"]["labels"]
    assert service["ports"][0]["targetPort"] == probe["port"] == port["name"]

    secret = cluster_secret(tmp_path)
    nodes = kubernetes(tmp_path, secret)
    # The pods need their places in the network before the cluster can give out the token.
    (tmp_path / "uploads-token").touch()
    (tmp_path / "deploy").symlink_to(ROOT / "deploy")
    sources = follow_kubectl(GUIDE, tmp_path)
    copiers, applications = [], []
    for name in (f"uploads-{number}" for number in range(hosts["replicas"])):
        volumes = pod_volumes(name, pod, tmp_path, sources)
        copiers.append(pod_container(name, copying, volumes, sources))
        copiers[-1].mounts["/archive"] = installed.parents[1]
        applications.append(without_fuse_tools(pod_container(name, application, volumes, sources), tmp_path))
    start(nodes, later=copiers + applications)
    token = create_login(LOGIN_GUIDE, nodes["quorate-0"], QUORATE_TOKEN=(secret / "admin-token").read_text(),
                         QUORATE_URL="https://quorate-0.quorate-nodes:8080", QUORATE_CA="/secret/ca.crt")
    for copier, host in zip(copiers, applications, strict=True):
        copier.start()
        assert copier.process.wait(PATIENCE_S) == 0, copier.log()
        host.environment["QUORATE_TOKEN"] = token
    check_takeover(*applications, port=port["containerPort"], probe=probe["path"])
