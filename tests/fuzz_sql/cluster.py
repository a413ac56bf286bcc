"""The cluster under test: its processes, and what must never happen to it."""

import dataclasses
import pathlib
import re
import tempfile

from tests.chaos.cluster import EMBEDDED_NODES
from tests.chaos.cluster import Cluster as ProcessCluster
from tests.harness.waiting import wait_until

MEMORY = pathlib.Path("/dev/shm")  # where a flush costs nothing, and kill -9 loses nothing either
TOPOLOGIES = ("embedded", "processes")
START_TIMEOUT_S = 60
# A statement that runs for long only keeps the others waiting.
FLAGS = ("--statement-time-ms", "2000")
ERROR_LINE = re.compile(r"^\S+ (error|critical) |stays down|Assertion|terminate called|Sanitizer")


@dataclasses.dataclass(frozen=True)
class Finding:
    """`kind`: quarantine, difference (that the nodes find themselves), files (that differ), damage,
    node_down, response, sqlite (differs from plain SQLite). Two findings of one kind count as the
    same."""

    kind: str
    text: str

    def __str__(self):
        return f"{self.kind}: {self.text}"


def new_folder(purpose):
    return pathlib.Path(
        tempfile.mkdtemp(prefix=f"quorate-{purpose}-", dir=MEMORY if MEMORY.is_dir() else None)
    )


class Cluster(ProcessCluster):
    """Three nodes, in one process or in three."""

    def __init__(self, command, folder, topology):
        super().__init__(command, folder, embedded=topology == "embedded")
        self.topology = topology
        self._read = {
            host.name: 0 for host in self.hosts
        }  # how much of each log has been looked at

    def arguments(self, host, join=None):
        return [*super().arguments(host, join), *FLAGS]

    def start_ready(self):
        self.start()
        is_decided = wait_until(
            lambda: self.find_trouble() or all(map(self.is_ready, self.hosts)), START_TIMEOUT_S
        )
        if is_decided is not True:
            raise RuntimeError("the cluster did not start:\n" + self.log_tails())
        return self

    def kill(self, names):
        """Those hosts at once; they are started again and not waited for."""
        hosts = [host for host in self.hosts if host.name in names]
        for host in hosts:
            host.kill()
        for host in hosts:
            host.start()

    def database_files(self):
        """By node."""
        if self.is_embedded:
            return {name: self.hosts[0].volume.path / name / "data.db" for name in EMBEDDED_NODES}
        return {host.name: host.volume.path / "data.db" for host in self.hosts}

    def find_trouble(self):
        """A Finding, if a process has ended by itself or a log has a line that it must not have; or
        None."""
        for host in self.hosts:
            for line in self._new_lines(host):
                if ERROR_LINE.search(line):
                    return Finding(
                        "quarantine" if "quarantine" in line else "node_down",
                        f"{host.name}: {line}",
                    )
            if host.is_wanted and not host.is_running:
                return Finding(
                    "node_down",
                    f"{host.name} has ended with {host.exit_code}: {host.log_tail(500)}",
                )
        return None

    def _new_lines(self, host):
        if not host.log_path.exists():
            return []
        with open(host.log_path, "rb") as log:
            log.seek(self._read[host.name])
            data = log.read()
        whole = data[: data.rfind(b"\n") + 1]
        self._read[host.name] += len(whole)
        return whole.decode(errors="replace").splitlines()
