"""Quorate and PostgreSQL with three nodes each. Both acknowledge a write once two nodes have flushed it."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "volume"))

from volumes import (  # noqa: F401  (passed on)
    BINARY,
    LEASH,
    LONG_LEASE_MS,
    PATIENCE_S,
    Cluster,
    Host,
    Mount,
    descendants_of,
    quorate,
    urls_of,
    wait_until,
)

from tests.bench.bank import connect
from tests.chaos.networks import LoopbackNetwork

RELAY = os.environ.get("QUORATE_BENCH_DELAY", BINARY.parent / "tests/bench/quorate-delay")
POSTGRES_SETTINGS = ("listen_addresses=127.0.0.1", "unix_socket_directories=", "shared_buffers=512MB",
                     "max_wal_size=4GB", "synchronous_standby_names=ANY 1 (s1, s2)")


class Site(contextlib.ExitStack):
    """Machines whose links take `delay_ms` in each direction. Leaving it removes their processes and files."""

    def __init__(self, delay_ms: int = 0, flushes: bool = True) -> None:
        super().__init__()
        self.flushes = flushes
        self.network = self.enter_context(contextlib.closing(LoopbackNetwork([])))
        # /tmp may be in memory, where a flush costs nothing.
        scratch = tempfile.TemporaryDirectory(prefix="quorate-bench-", dir=os.environ.get("TMPDIR", "/var/tmp"))
        self.directory = pathlib.Path(self.enter_context(scratch))
        self.directory.chmod(0o711)
        # A file system that discards freed blocks takes milliseconds for each file, unless many go at once.
        self.callback(subprocess.run, "find . -xdev -type f -print0 | xargs -0 -n 100 -P 32 rm -f", shell=True,
                      cwd=self.directory, timeout=4 * PATIENCE_S)
        self.relay = None
        if delay_ms:
            self.relay = self.spawn([RELAY], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            print(delay_ms * 1000, file=self.relay.stdin, flush=True)

    def flush(self) -> None:
        """Writes back the whole file system, so it also waits for the files of other programs."""
        if self.flushes:
            subprocess.run(["sync", "--file-system", self.directory], check=True, timeout=4 * PATIENCE_S)

    def spawn(self, command: list, ending: int = signal.SIGKILL, **options: object) -> subprocess.Popen:
        process = self.enter_context(subprocess.Popen([*LEASH, *command], **options))
        self.callback(process.send_signal, ending)
        return process

    def new_directory(self) -> pathlib.Path:
        return pathlib.Path(tempfile.mkdtemp(dir=self.directory))

    def free_port(self) -> int:
        return self.network.take_ports("")[0]

    def link_to(self, port: int) -> int:
        """Returns the port by which other machines reach this one."""
        if self.relay is None:
            return port
        print(port, file=self.relay.stdin, flush=True)
        return int(self.relay.stdout.readline())


def start_quorate(site: Site, binary: pathlib.Path = BINARY) -> Cluster:
    cluster = site.enter_context(contextlib.closing(Cluster(site.new_directory())))
    members = ",".join(f"{node.id}=127.0.0.1:{site.link_to(node.peer_port)}" for node in cluster)
    for node in cluster:
        node.binary, node.niceness = binary, 0
        node.start(node.command("--cluster", members))
    cluster.wait_ready().leader()
    return cluster


def start_postgres(site: Site) -> str:
    """Returns the URL of the primary."""
    installed = pathlib.Path("/usr/lib/postgresql").glob("*/bin")
    programs, directory = pathlib.Path(os.environ.get("QUORATE_BENCH_POSTGRES") or max(installed)), site.new_directory()
    owner = {"user": "postgres", "group": "postgres"} if os.getuid() == 0 else {}
    if owner:
        shutil.chown(directory, **owner)
    log = directory / "log"
    options = {"cwd": directory, "stdout": site.enter_context(log.open("a")), **owner}

    def run(*command: object, check: bool = True) -> bool:
        return subprocess.run(command, check=check, timeout=4 * PATIENCE_S, **options).returncode == 0

    def start(name: str, *settings: str) -> None:
        flags = [f"--{each}" for each in (*POSTGRES_SETTINGS, *settings)]
        site.spawn([programs / "postgres", "-D", name, *flags], signal.SIGQUIT, stderr=subprocess.STDOUT, **options)

    run(programs / "initdb", "-D", "primary", "-A", "trust", "-U", "postgres", "--no-locale", "--no-sync")
    standbys, port = ("s1", "s2"), site.free_port()
    url = f"postgresql://postgres@127.0.0.1:{site.link_to(port)}/postgres?sslmode=disable&gssencmode=disable"
    for name in standbys:
        run("cp", "-a", "primary", name)
        run("touch", f"{name}/standby.signal")
    start("primary", f"port={port}")
    assert wait_until(lambda: run(programs / "pg_isready", "-d", url, check=False), PATIENCE_S), log.read_text()
    for name in standbys:
        start(name, f"port={site.free_port()}", f"primary_conninfo={url}&application_name={name}")
    with connect(url) as connection:
        synchronous = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"
        assert wait_until(lambda: connection.run(synchronous) == len(standbys), PATIENCE_S), log.read_text()
    return url
