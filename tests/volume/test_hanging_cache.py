"""The disk of the owner's cache neither fails nor works, or crawls."""

import os
import signal

import pytest
from chaos.shim import ShimControl, compile_shim
from hosted import python_command, wait_command
from volumes import PATIENCE_S, SHORT_LEASE_MS, is_alive, quorate, wait_until

# It commits a line at each SIGUSR1, and at SIGTERM before it ends.
APPENDER = python_command("""
signals = [signal.SIGUSR1, signal.SIGTERM]
signal.pthread_sigmask(signal.SIG_BLOCK, signals)
print(f"running as {os.getpid()}.")
while True:
    number = signal.sigwait(signals)
    with open("file", "a") as file:
        file.write("line\\n")
    print("committed")
    if number == signal.SIGTERM:
        break
""")
# As a checkpoint of small pages does, it writes without a pause, and waits for no commit.
SMALL_WRITER = python_command("""
import time
print(f"running as {os.getpid()}.")
file = os.open("file", os.O_WRONLY | os.O_CREAT)
while True:
    os.pwrite(file, os.urandom(1024), 0)
    time.sleep(0.001)
""")
# Longer than a host lets a stall last, and than its lease after that.
LONG_STALL_MS = 11_000


@pytest.fixture
def hanging(host, tmp_path):
    """An owner that has committed a line and whose cache hangs from now on, its command, and what heals the cache."""
    shim = ShimControl(compile_shim(), tmp_path, "owner", tmp_path)
    owner = host(command=APPENDER, lease_ms=SHORT_LEASE_MS, **shim.environment())
    command = wait_command(owner)
    os.kill(command, signal.SIGUSR1)
    owner.wait_log("committed")
    shim.hang(owner.cache)
    yield owner, command, shim.heal_hang
    shim.heal_hang()


def test_a_standby_takes_over(hanging, standby):
    first, command, heal = hanging
    second = standby()
    os.kill(command, signal.SIGUSR1)
    assert second.wait_owner().shell("cat file") == "line\n"
    assert "makes no progress" in first.log()
    heal()
    first.wait_standby().wait_for(lambda: not is_alive(command))
    assert first.log().count("committed") == 1


def test_a_move_ends(cluster, name, hanging, standby):
    second = standby()
    quorate(cluster, "volume", "move", name)
    assert second.wait_owner().shell("cat file") == "line\n" and hanging[0].is_running


def test_without_a_standby_the_lag_shows_it_and_the_same_process_continues(cluster, name, hanging):
    owner, command, heal = hanging
    os.kill(command, signal.SIGUSR1)

    def lag_ms():
        return cluster.leader().request("GET", f"/db/{name}/v1/volume").json()["owner"]["lag_ms"]
    assert wait_until(lambda: lag_ms() > LONG_STALL_MS, PATIENCE_S, 0.5)
    stalled = f"{name} is down (owner_stalled)"
    assert wait_until(lambda: stalled in quorate(cluster, "volume", "list").stdout, PATIENCE_S, 0.5)
    heal()
    owner.wait_for(lambda: owner.log().count("committed") == 2 and lag_ms() == 0)
    assert is_alive(command) and "makes no progress" not in owner.log()


def test_the_status_names_a_crawling_cache_and_the_same_process_continues(cluster, name, host, standby, tmp_path):
    shim = ShimControl(compile_shim(), tmp_path, "owner", tmp_path)
    owner = host(command=SMALL_WRITER, **shim.environment())
    command = wait_command(owner)
    standby()

    def is_named():
        return f"{name} is down (owner_stalled)" in quorate(cluster, "volume", "list").stdout
    shim.crawl(owner.cache)
    assert wait_until(is_named, PATIENCE_S, 0.5)
    shim.heal_hang()
    assert wait_until(lambda: not is_named(), PATIENCE_S, 0.5)
    assert is_alive(command) and "makes no progress" not in owner.log()
