"""Real disks that hang or fail: the cache's, or another that the application uses."""

import contextlib
import os
import signal
import socket
import subprocess
import time

import pytest
from chaos.shim import ShimControl, compile_shim
from hosted import python_command, wait_command, wait_listed, wait_states
from loop_disk import LoopDisk
from volumes import PATIENCE_S, SHORT_LEASE_MS, free_ports, quorate

# Its response has the host store all. After SIGUSR1, it writes only to the WAL, and continues after errors.
WAL_WRITER = """
import contextlib, socket, sqlite3
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
database = sqlite3.connect("app.db", isolation_level=None)
database.executescript("PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0; CREATE TABLE t (n)")
server = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print(f"running as {os.getpid()}.")
server.accept()[0].send(b"x")
signal.sigwait([signal.SIGUSR1])
while True:
    with contextlib.suppress(sqlite3.OperationalError):
        database.execute("INSERT INTO t VALUES (1)")
    time.sleep(0.1)
"""
# It locks a file of the volume. Its health check writes to another disk, and so does a thread at SIGUSR1.
STRAYING = """
import fcntl, http.server
lock = open("lock", "w")
fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
os.write(lock.fileno(), b"written")
def stray(*_):
    open(sys.argv[1], "w").close()
signal.signal(signal.SIGUSR1, lambda *_: threading.Thread(target=stray).start())
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        stray()
        self.send_response(204)
        self.end_headers()
server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[2])), Handler)
print(f"running as {os.getpid()}.")
server.serve_forever()
"""


@pytest.fixture
def make_disk(tmp_path, ending):
    """It names `ending`, so that the disks thaw before the hosts end."""
    with contextlib.ExitStack() as stack:
        yield lambda path=tmp_path / "disk": stack.enter_context(contextlib.closing(LoopDisk(path)))


@pytest.fixture
def start_writer(cluster, host):
    def start(disk):
        public, private = free_ports(cluster)
        owner = host("--sync", "response", "--port", f"127.0.0.1:{public}:{private}", lease_ms=SHORT_LEASE_MS,
                     command=python_command(WAL_WRITER, private), cache=disk.path / "cache")
        command = wait_command(owner)
        with socket.create_connection(("127.0.0.1", public), PATIENCE_S) as client:
            assert client.recv(1) == b"x"
        return owner, command
    return start


@pytest.mark.parametrize("fault", [LoopDisk.freeze, LoopDisk.turn_read_only])
def test_the_status_fails_and_a_ready_standby_takes_over(cluster, name, make_disk, start_writer, standby, fault):
    disk = make_disk()
    _, command = start_writer(disk)
    fault(disk)
    os.kill(command, signal.SIGUSR1)
    wait_listed(cluster, f"{name} is down", f"The disk of the cache {disk.path}")
    assert standby().wait_owner().shell("ls app.db") == "app.db\n"


def test_the_owner_of_a_hanging_device_stays_until_a_standby_has_a_sound_disk(cluster, make_disk, host, standby):
    """The owner's file system accepts writes, but its device completes nothing."""
    outer = make_disk()
    inner = make_disk(outer.path / "inner")
    first = host(cache=inner.path / "cache", lease_ms=SHORT_LEASE_MS)
    second = standby(cache=outer.path / "cache")
    outer.freeze()
    try:
        wait_listed(cluster, f"{inner.path}/cache does not respond",
                    f"is not ready. The disk of the cache {outer.path}")
        wait_listed(cluster, "(owner_stalled)")
        assert "makes no progress" not in first.log()
        assert standby().wait_owner() and second.is_standby()
    finally:
        outer.thaw()


def test_a_busy_disk_causes_no_takeover_and_passes(cluster, name, make_disk, host, standby, tmp_path):
    """Its image is in a volume whose cache crawls. So during a large write, each request waits for seconds."""
    shim = ShimControl(compile_shim(), tmp_path, "slow", tmp_path)
    slow = host("--local", "*.img", volume=f"{name}-slow", **shim.environment())
    disk = make_disk(slow.path / "disk")
    first = host(cache=disk.path / "cache", lease_ms=SHORT_LEASE_MS)
    second = standby()
    shim.crawl(slow.cache)
    with subprocess.Popen(["dd", "if=/dev/zero", f"of={disk.path}/large", "bs=1M", "count=120", "conv=fsync"]) as copy:
        try:
            while copy.poll() is None:
                owner = cluster.leader().request("GET", f"/db/{name}/v1/volume").json()["owner"]
                assert not owner.get("problem")
                time.sleep(0.3)
        finally:
            shim.heal_hang()
    assert copy.returncode == 0 and second.is_standby() and "makes no progress" not in first.log()


def test_an_unhealthy_command_that_cannot_be_killed_is_left_behind(cluster, make_disk, host, standby):
    disk, port = make_disk(), free_ports(cluster)[0]
    first = host("--health", f"http://127.0.0.1:{port}/", "--stop-timeout", "1s",
                 command=python_command(STRAYING, disk.path / "file", port))
    first.wait_log("The application is healthy.")
    second = standby()
    disk.freeze()
    assert second.wait_owner().shell("cat lock") == "written"
    assert "cannot be killed" in first.wait_standby().log()


def test_a_move_does_not_wait_for_what_cannot_be_killed(cluster, name, make_disk, host, standby):
    disk = make_disk()
    first = host("--stop-timeout", "1s", command=python_command(STRAYING, disk.path / "file", 0))
    command = wait_command(first)
    second = standby()
    disk.freeze()
    os.kill(command, signal.SIGUSR1)
    wait_states([command], "D")
    quorate(cluster, "volume", "move", name)
    assert second.wait_owner().shell("cat lock") == "written" and first.wait_standby()


def test_a_single_host_starts_again_beside_what_cannot_be_killed(make_disk, host):
    disk = make_disk()
    application = python_command(STRAYING, disk.path / "file", 0)
    owner = host("--restart", command=["sh", "-c", '"$@" & wait', "sh", *application])
    command = wait_command(owner)
    disk.freeze()
    os.kill(command, signal.SIGUSR1)
    wait_states([command], "D")
    os.killpg(os.getpgid(command), signal.SIGKILL)
    assert wait_command(owner, 2) != command
