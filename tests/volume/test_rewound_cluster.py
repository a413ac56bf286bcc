"""The cluster goes back to an earlier state, and the hosts have survived."""

import contextlib
import shutil
import signal

import pytest
from volumes import SHORT_LEASE_MS, Cluster


@pytest.fixture
def cluster(tmp_path):
    with contextlib.closing(Cluster(tmp_path / "cluster", size=1)) as started:
        yield started.start()


def copy_node(cluster, copy):
    cluster.stop()
    shutil.copytree(cluster["n1"].volume.path, copy)
    cluster.start()


def put_back(cluster, copy):
    cluster.stop()
    shutil.rmtree(cluster["n1"].volume.path)
    shutil.copytree(copy, cluster["n1"].volume.path)
    cluster.start()


def test_a_paused_standby_keeps_nothing_that_was_discarded(cluster, host, standby, tmp_path):
    first = host(lease_ms=SHORT_LEASE_MS)
    first.shell("echo copied > file")
    copy_node(cluster, tmp_path / "copy")
    first.shell("echo discarded > file; echo discarded > other")
    paused = standby()
    paused.process.send_signal(signal.SIGSTOP)
    first.close()
    put_back(cluster, tmp_path / "copy")
    second = host()
    # The version passes the standby's only after the change that matters.
    second.shell("echo committed > file; for number in $(seq 20); do echo > $number; done")
    assert second.stop() == 0
    paused.process.send_signal(signal.SIGCONT)
    assert paused.wait_owner().shell("cat file; ls | grep -c other || true") == "committed\n0\n"
