"""What `quorate status` and the metrics say about a volume that is down."""

import contextlib
import os
import signal

import pytest
from hosted import DIARY, wait_command
from test_run_supervision import CRASHER, start_server
from volumes import PATIENCE_S, SHORT_LEASE_MS, Cluster, urls_of, wait_until

from tests.harness.commands import quorate


@pytest.fixture
def cluster(tmp_path_factory):
    """The status judges all volumes, so each test has a cluster of its own."""
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("cluster"))) as started:
        yield started.start()


def status(cluster, *flags):
    return quorate("status", "--url", urls_of(cluster), *flags, status=None)


def wait_status(cluster, code, text=""):
    def says_so():
        shown = status(cluster)
        return shown.returncode == code and text in shown.stdout
    assert wait_until(says_so, PATIENCE_S, 0.2), status(cluster).stdout


def metrics(cluster):
    return cluster.leader().request("GET", "/metrics").text.splitlines()


def test_an_application_that_crashes_at_each_start(cluster, name, host):
    host("--restart", command=CRASHER)
    wait_status(cluster, 1, "has failed 2 times in a row")
    assert f"Volume {name} is down (application_failing). Its command has exited with 5" in status(cluster).stdout
    assert 'quorate_volumes_down{reason="application_failing"} 1' in metrics(cluster)
    as_json = status(cluster, "--json")
    assert as_json.returncode == 1 and "application_failing" in as_json.stderr
    assert status(cluster, "--wait", "60").returncode == 0


def test_a_host_that_a_service_manager_starts_again_and_again(cluster, name, host):
    looping = host(command=CRASHER, waits=False)
    for _ in range(2):
        assert looping.process.wait(PATIENCE_S) == 5
        looping.start(waits=False)
    assert looping.process.wait(PATIENCE_S) == 5
    wait_status(cluster, 1, "has failed 3 times in a row")
    assert f'quorate_volume_application_failures{{volume="{name}"}} 3' in metrics(cluster)


def test_an_owner_that_cannot_start_its_command(cluster, host):
    taken = f"127.0.0.1:{cluster.leader().http_port}:1"
    assert host("--sync", "response", "--port", taken, command=DIARY, waits=False).process.wait(PATIENCE_S) == 1
    wait_status(cluster, 1, "(application_failing)")


def test_an_application_that_hangs_and_is_restarted(cluster, host):
    _, hanging = start_server(cluster, host, "--stop-timeout", "1s")
    wait_status(cluster, 0, "running")
    os.kill(hanging, signal.SIGSTOP)
    wait_status(cluster, 1, "(application_unhealthy)")
    wait_status(cluster, 0)


def test_an_application_that_has_not_been_healthy_yet(cluster, host):
    wait_command(host("--health", "http://127.0.0.1:1/", command=DIARY))
    wait_status(cluster, 1, "(application_starting)")


def test_a_dead_owner_is_a_fault_but_a_stopped_volume_and_a_fork_are_none(cluster, name, host):
    owner = host(command=DIARY, lease_ms=SHORT_LEASE_MS)
    wait_command(owner)
    wait_status(cluster, 0, f"Volume {name}: It has no standby.")
    quorate("db", "create", "fork", "--from", name, "--url", urls_of(cluster))
    owner.kill()
    wait_status(cluster, 1, f"Volume {name} is down (no_owner)")
    successor = host(command=DIARY)
    wait_command(successor)
    assert successor.stop() != 0
    assert status(cluster).returncode == 0
