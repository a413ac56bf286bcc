"""Kills and pauses the owner, the standby and the nodes of the chaos, and moves the volume."""

import contextlib
import pathlib
import shutil
import subprocess
import time

from chaos_faults import PAUSES_S, choose_host, pause, processes_for
from volumes import BINARY, LEASH, PATIENCE_S, environment, urls_of

# "{}" becomes the owner or the standby.
KINDS = ["kill {}", "kill {} and leader", "kill {} and wipe its cache", "stop {}", "pause {}", "pause machine of {}",
         "move", "kill leader", "pause leader", "pause majority"]
AIMING_S = 1


def is_stopped(pid):
    """The process may have ended."""
    with contextlib.suppress(OSError):
        return any(") T " in path.read_text() for path in pathlib.Path(f"/proc/{pid}/task").glob("*/stat"))
    return False


class Faults:
    """One at a time, of each kind in turn. Close it after each phase."""

    def __init__(self, cluster, rng):
        self.cluster, self.rng = cluster, rng
        self.due, self.moves, self.machine_pauses_ns = [], [], []

    def cause(self, hosts):
        """Returns the fault once it is over."""
        self.due = self.due or self.rng.sample(KINDS, len(KINDS))
        kind, host = self.due.pop(), choose_host(hosts, self.rng)
        leader = self.cluster.leader()
        host.wait_response(AIMING_S)
        role = "owner" if host.is_owner() else "standby"
        if kind.startswith("kill"):
            self.kill(kind, host, leader)
        elif kind.startswith("pause"):
            pause(self.find_processes(kind, host), self.rng.choice(PAUSES_S))
        elif kind == "move":
            self.move(host)
        else:
            host.begin_to_stop()
        return kind.format(role)

    def kill(self, kind, host, leader):
        if kind.endswith("leader"):
            leader.kill()
        if "{}" in kind:
            host.kill()
        if kind.endswith("cache") and host.cache.exists():
            shutil.rmtree(host.cache)
        if kind.endswith("leader"):
            time.sleep(self.rng.choice([0, 2]))
            leader.start()

    def find_processes(self, kind, host):
        if "{}" not in kind:
            return processes_for(kind, self.cluster, host, self.rng)
        if "machine" not in kind:
            return host.processes()[:1]
        self.machine_pauses_ns.append(time.monotonic_ns())
        # A frozen command must stay so.
        return [pid for pid in host.processes() if not is_stopped(pid)]

    def move(self, host):
        """The next faults may hit it."""
        with open(host.log_path.with_name("moves.log"), "ab") as log:
            self.moves.append(subprocess.Popen([*LEASH, BINARY, "volume", "move", host.volume],
                                               stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                               env=environment(QUORATE_URL=urls_of(self.cluster))))

    def close(self):
        """Returns how many moves have succeeded."""
        moves, self.moves = self.moves, []
        for move in moves:
            move.kill()
        return [move.wait(PATIENCE_S) for move in moves].count(0)
