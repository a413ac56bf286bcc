"""The applications on mounts that deploy/*-mount.yaml and docs/operating/mount-deploy.md describe."""

import contextlib
import json
import os
import pathlib
import re
import signal

import pytest

from containers import ROOT, run
from deployments import PATIENCE_S, cluster_secret, create_login, first_token, follow_docker, follow_kubectl, stop
from descriptions import compose, kubernetes, mount_pods

from tests.harness.waiting import wait_until

GUIDE = "operating/mount-deploy.md"


def commits(application):
    return [int(number) for number in re.findall(r"^committed (\d+)\n", application.log(), re.MULTILINE)]


def wait_for_commits(application):
    count = len(commits(application))
    assert wait_until(lambda: len(commits(application)) > count + 2, PATIENCE_S), application.log()


def check_nothing_is_lost(node, applications, **environment):
    acknowledged = [number for application in applications for number in commits(application)]
    assert len(set(acknowledged)) == len(acknowledged)
    stored = node.run("quorate", "sql", "--database", "app.db", "--format", "json", "SELECT number FROM counter",
                      **environment)
    assert set(acknowledged) <= {row["number"] for row in json.loads(stored)}


def kill_whole(container):
    """As an engine does. Without its fusermount3, nothing unmounts the directory."""
    for children in pathlib.Path(f"/proc/{container.process.pid}/task").glob("*/children"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # that thread has ended
            for child in children.read_text().split():
                with contextlib.suppress(ProcessLookupError):  # it has ended with another child
                    os.kill(int(child), signal.SIGKILL)
    container.process.kill()
    container.process.wait(PATIENCE_S)


def test_docker_compose(start, tmp_path):
    nodes = compose("compose.yaml", tmp_path)
    applications = list(compose("compose-mount.yaml", tmp_path).values())
    start({"certificates": nodes.pop("certificates"), **nodes}, later=applications)
    (tmp_path / "app-token").write_text(create_login(GUIDE, nodes["n1"], QUORATE_TOKEN=first_token(nodes)))
    token = follow_docker(GUIDE, "docker compose", tmp_path, logs="printenv APP_TOKEN").strip()
    for application in applications:
        assert application.environment["QUORATE_TOKEN"].startswith("${APP_TOKEN:")
        application.environment["QUORATE_TOKEN"] = token
        application.start()
    assert wait_until(lambda: any(map(commits, applications)), PATIENCE_S), applications[0].log()
    standby, owner = sorted(applications, key=commits)
    wait_for_commits(owner)
    assert wait_until(lambda: "Standing by" in standby.log(), PATIENCE_S) and not commits(standby)

    owner.process.kill()
    owner.process.wait(PATIENCE_S)
    wait_for_commits(standby)
    owner.start()
    stop({standby.name: standby})
    wait_for_commits(owner)
    stop({owner.name: owner})
    check_nothing_is_lost(nodes["n1"], applications, QUORATE_TOKEN=token)


@pytest.fixture
def shared_volumes(tmp_path):
    """As on a node of Kubernetes, mounts below this directory propagate."""
    volumes = tmp_path / "volumes"
    volumes.mkdir()
    run("mount", "--bind", "--make-private", volumes, volumes)
    run("mount", "--make-shared", volumes)
    yield
    run("umount", "--lazy", volumes)


@pytest.mark.usefixtures("shared_volumes")
def test_kubernetes(start, tmp_path):
    secret = cluster_secret(tmp_path)
    nodes = kubernetes(tmp_path, secret)
    # The pods need their places in the network before the cluster can give out the token.
    (tmp_path / "app-token").touch()
    (tmp_path / "deploy").symlink_to(ROOT / "deploy")
    pods = mount_pods(tmp_path, follow_kubectl(GUIDE, tmp_path))
    start(nodes, later=[each for sidecar, _, application in pods for each in (sidecar, application)])
    node = nodes["quorate-0"]
    client = {"QUORATE_URL": "https://quorate-0.quorate-nodes:8080", "QUORATE_CA": "/secret/ca.crt"}
    token = create_login(GUIDE, node, QUORATE_TOKEN=(secret / "admin-token").read_text(encoding="utf-8"), **client)

    def start_pod(sidecar, probe, application):
        assert sidecar.run(*probe) is None
        sidecar.environment["QUORATE_TOKEN"] = token
        sidecar.start()
        assert wait_until(lambda: sidecar.run(*probe) is not None, PATIENCE_S), sidecar.log()
        application.start()
        wait_for_commits(application)

    for pod in pods:
        start_pod(*pod)
    sidecar, probe, application = pods[0]
    kill_whole(sidecar)
    assert application.process.wait(PATIENCE_S) != 0
    wait_for_commits(pods[1][2])
    start_pod(sidecar, probe, application)

    for sidecar, _, application in pods:
        stop({application.name: application})
        stop({sidecar.name: sidecar})
    assert str(tmp_path / "volumes/app-") not in pathlib.Path("/proc/self/mountinfo").read_text()
    check_nothing_is_lost(node, [application for _, _, application in pods], QUORATE_TOKEN=token, **client)
