"""deploy/kubernetes.yaml beyond forming a cluster: its schema, keys, probes, planned stop, and its backup on a real S3
server."""

import asyncio
import contextlib
import json
import os
import re
import subprocess
import sys
import threading
import time

import pytest
import requests

from containers import BINARY, ROOT
from deployments import PATIENCE_S, cluster_secret, commands_in, logs, stop
from descriptions import kubernetes, kubernetes_objects, node_environment

sys.path.append(str(ROOT / "tests/api"))
from s3_server import BUCKET, KEY, SECRET, s3_server

from tests.harness.waiting import wait_until

GUIDE = "operating/kubernetes.md"
OBJECTS = kubernetes_objects()
POD = OBJECTS["StatefulSet", "quorate"]["template"]
(CONTAINER,) = POD["spec"]["containers"]
PORTS = {port["name"]: port["containerPort"] for port in CONTAINER["ports"]}


@pytest.mark.parametrize("version", ["1.29", "1.37"])
def test_kubernetes_knows_every_field(version):
    files = sorted((ROOT / "deploy").glob("kubernetes*.yaml"))
    done = subprocess.run([ROOT / "build/tools/kubernetes_schemas/bin/python", "-m", "kubernetes_validate", "--strict",
                           "--kubernetes-version", version, *files], capture_output=True, text=True, check=False)
    # It only warns of a kind that it does not know.
    objects = sum(len(re.findall("^kind: ", file.read_text(), re.MULTILINE)) for file in files)
    assert done.returncode == 0 and done.stdout.count(" passed for ") == objects, done.stdout + done.stderr


def test_the_budget_and_the_services_select_the_pods():
    budget = OBJECTS["PodDisruptionBudget", "quorate"]
    assert budget["maxUnavailable"] == 1 and budget["selector"]["matchLabels"] == POD["metadata"]["labels"]
    for name in ("quorate", "quorate-nodes"):
        service = OBJECTS["Service", name]
        assert service["selector"] == POD["metadata"]["labels"]
        assert all(PORTS[port["name"]] == port["port"] for port in service["ports"])


def test_a_pod_needs_no_secret_for_a_backup(tmp_path):
    assert "QUORATE_BACKUP_TO" not in node_environment("quorate-0", CONTAINER, tmp_path)


@contextlib.contextmanager
def relay(address, endpoint):
    """Gives a URL at `address` for a server on the loopback address, which the pods cannot reach."""
    async def copy(reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError):
            while data := await reader.read(1 << 16):
                writer.write(data)
                await writer.drain()

    async def connect(reader, writer):
        responses, requests_ = await asyncio.open_connection("127.0.0.1", int(endpoint.rpartition(":")[2]))
        await asyncio.gather(copy(reader, requests_), copy(responses, writer))

    with asyncio.Runner() as runner:
        server = runner.run(asyncio.start_server(connect, address, 0))
        loop = runner.get_loop()
        thread = threading.Thread(target=loop.run_forever)
        thread.start()
        try:
            yield f"http://{address}:{server.sockets[0].getsockname()[1]}"
        finally:
            loop.call_soon_threadsafe(loop.stop)
            thread.join()
            server.close()


def probe(pod, kind):
    """Returns the status that the kubelet gets, which checks no certificate; or None."""
    get = CONTAINER[kind]["httpGet"]
    url = f"{get['scheme'].lower()}://{pod.network.address(pod.name)}:{PORTS[get['port']]}{get['path']}"
    with requests.Session() as session, contextlib.suppress(requests.RequestException):
        session.trust_env = False
        return session.get(url, verify=False, timeout=PATIENCE_S).status_code
    return None


def operate(pod, folder, commands):
    """Runs commands after those of the guide that connect. The pod's network stands in for `kubectl port-forward`."""
    script = f"{{\n{commands_in(GUIDE, 'port-forward')}}} >&2\n{commands}"
    done = subprocess.run([*pod.network.command_prefix(pod.name), "bash", "-euo", "pipefail", "-c", script], cwd=folder,
                          env={"PATH": f"{folder}/tools:{os.environ['PATH']}", "HOME": str(folder)},
                          capture_output=True, text=True, check=False, timeout=2 * PATIENCE_S)
    assert done.returncode == 0, done.stderr + pod.log()
    return done.stdout


@pytest.fixture
def pods(start, tmp_path):
    """The pods, with the guide's variables for a bucket. They are not started."""
    variables = (commands_in(GUIDE, "QUORATE_BACKUP_TO", language="ini").replace("my-backups", BUCKET)
                 .replace("eu-west-1", "us-east-1").replace("_ID=...", f"_ID={KEY}").replace("...", SECRET))
    described = kubernetes(tmp_path, cluster_secret(tmp_path, variables))
    start({}, later=described.values())
    (tmp_path / "s3").mkdir()
    bridge = described["quorate-0"].network.address("quorate-0").rpartition(".")[0] + ".254"
    with s3_server(tmp_path / "s3") as endpoint, relay(bridge, endpoint) as url:
        with (tmp_path / "backup.env").open("a") as file:
            print(f"AWS_ENDPOINT_URL={url}", file=file)
        for pod in described.values():
            pod.environment |= {"AWS_ENDPOINT_URL": url, "QUORATE_BACKUP_EVERY_MS": "500",
                                "QUORATE_BACKUP_CHECK_EVERY_MS": "5000"}
        yield described


def check_keys(pod, folder):
    found = pod.run("sh", "-c", "grep -rl 'PRIVATE KEY' /secret /data; ls /secret").split()
    assert found == ["/secret/node.key", "admin-token", "ca.crt", "node.crt", "node.key"]
    assert set(pod.mounts) == {"/data", *(f"/secret/{name}" for name in found[1:])}
    assert pod.run("cat", "/secret/node.key") == (folder / f"certs/{pod.name}.key").read_text()


def check_grace_period(pod):
    settings = pod.run("quorate", "config", "check")
    delay_ms = int(pod.environment["QUORATE_SHUTDOWN_DELAY_MS"])
    assert re.search(rf'^shutdown-delay-ms = "?{delay_ms}\b', settings, re.MULTILINE)
    help_text = subprocess.run([BINARY, "serve", "--help"], capture_output=True, text=True, check=True).stdout
    timeout_ms = int(re.search(r"--shutdown-timeout-ms .*?Default: (\d+)", help_text, re.DOTALL)[1])
    assert POD["spec"]["terminationGracePeriodSeconds"] * 1000 > delay_ms + 2 * timeout_ms + 2000


@pytest.mark.filterwarnings("ignore:Unverified HTTPS")
def test_the_pods_stop_gracefully_and_their_backup_restores(pods, tmp_path):
    first, second, third = pods.values()
    first.start()
    assert wait_until(lambda: probe(first, "startupProbe") == 200, PATIENCE_S), first.log()
    assert (probe(first, "livenessProbe"), probe(first, "readinessProbe")) == (200, 503)
    second.start()
    third.start()
    for pod in pods.values():
        assert wait_until(lambda pod=pod: probe(pod, "readinessProbe") == 200, PATIENCE_S), pod.log()
        check_keys(pod, tmp_path)
    check_grace_period(first)

    operate(first, tmp_path, "quorate sql 'CREATE TABLE t (id); INSERT INTO t VALUES (1)'")
    is_checked = wait_until(lambda: "check: passed" in operate(first, tmp_path, "quorate status || :"), PATIENCE_S, 1)
    assert is_checked, logs(pods)

    # The leader's pod is deleted. It stays for the delay, and the next leader continues the backup.
    earliest_exit = time.monotonic() + int(first.environment["QUORATE_SHUTDOWN_DELAY_MS"]) / 1000
    first.process.terminate()
    assert first.process.wait(POD["spec"]["terminationGracePeriodSeconds"]) == 0, first.log()
    assert time.monotonic() >= earliest_exit
    client = {"QUORATE_URL": "https://127.0.0.1:8080", "QUORATE_CA": "/secret/ca.crt",
              "QUORATE_TOKEN": (tmp_path / "certs/admin-token").read_text().strip()}

    def status():
        return json.loads(second.run("sh", "-c", "quorate status --json || :", **client))

    for sql in ("INSERT INTO t VALUES (2)", "SELECT id FROM t"):  # after the read, this node has the write
        assert second.run("quorate", "sql", sql, **client) is not None, logs(pods)
    index = status()["commit_index"]
    assert wait_until(lambda: status().get("backup", {}).get("index", 0) >= index, PATIENCE_S, 0.5), status()
    first.start()

    restore = commands_in(GUIDE, "quorate restore").replace("2026-05-01T12:30:00Z", str(index))
    rows = operate(second, tmp_path, f"{{\nquorate sql 'DELETE FROM t'\n{restore}}} >&2\n"
                                     "quorate sql --format csv 'SELECT id FROM t'")
    assert rows.split() == ["id", "1", "2"]
    stop(pods)
