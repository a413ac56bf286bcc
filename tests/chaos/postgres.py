"""Kills the leader of a PostgreSQL cluster again and again while clients write to it through Quorate, and checks all they
saw. `python3 -m tests.chaos.postgres --kills 50`. Needs Debian's packages `postgresql`, `patroni`
and `python3-etcd`, and the program `etcd`, or its path in QUORATE_ETCD."""

import argparse
import contextlib
import os
import pathlib
import random
import shutil
import sys
import tempfile
import time

from tests.harness.paths import BINARY
from tests.harness.waiting import wait_until

from . import shards
from .__main__ import START_TIMEOUT_S, command_of
from .checker import check, print_findings
from .cluster import Cluster
from .history import OK, WRITES, HistoryWriter, read_history
from .load import Load
from .patroni import TTL_S, PatroniCluster
from .report import longest_write_gap, print_operations, print_table
from .standby_probe import StandbyProbe
from .sweep import sweep

PROCESSES = 2
SECONDS_PER_KILL = 10
TIMEOUTS_MS = (8000,)  # so that no client needs to notice that a server was killed
WHOLE_TIMEOUT_S = 120
POWER_SHARE = 0.2  # of the kills end a whole machine, which takes Patroni TTL_S to notice


class SharedProcesses(Cluster):
    """Processes that serve one database."""

    def __init__(self, command, folder, mode):
        super().__init__(command, folder, PROCESSES)
        self._mode_flags = ["--mode", mode] if mode else []
        self._uri = None

    def serve(self, uri):
        self._uri = uri
        self.start()
        if not self.wait_started(START_TIMEOUT_S):
            raise RuntimeError("the processes did not start:\n" + self.log_tails())

    def arguments(self, host, join=None):
        return [*self.command, "serve", "--listen", f"{host.address}:{host.http_port}", "--engine", "postgres", "--db",
                self._uri, *self._mode_flags]


@contextlib.contextmanager
def served_cluster(binary, folder, mode=None):
    """Yields PostgreSQL's servers and the processes in front of them."""
    folder.chmod(0o755)  # for the user that PostgreSQL runs as
    processes = SharedProcesses(command_of(binary), folder, mode)
    database = PatroniCluster(folder / "postgres", lambda: processes.network.take_ports("")[0])
    try:
        database.start(START_TIMEOUT_S)
        processes.serve(database.uri)
        yield database, processes
    finally:
        processes.close()
        database.close()


def kill_leaders(database, kills, rng, log):
    """Returns (what was killed, seconds until there was another leader) for each kill."""
    kinds = []
    for number in range(1, kills + 1):
        if not wait_until(database.is_whole, WHOLE_TIMEOUT_S, 0.2):
            raise RuntimeError(f"PostgreSQL did not become whole again after {number - 1} kills")
        time.sleep(rng.uniform(0.2, 2))
        leader, is_power = database.leader(), rng.random() < POWER_SHARE
        begin = time.monotonic()
        leader.kill() if is_power else leader.kill_postgres()
        following = wait_until(lambda old=leader: (found := database.leader()) and found is not old and found,
                               3 * TTL_S, 0.05)
        took_s = time.monotonic() - begin
        kind = "machine" if is_power else "server"
        log(f"kill {number}: {kind} {leader.name}; {following.name if following else 'nobody'} leads after {took_s:.1f} s")
        kinds.append((kind, took_s))
        if is_power:
            leader.start()
    return kinds


def without_index(operation):
    """PostgreSQL's positions tell only that a write is not later than there, so they say nothing about the order."""
    operation.index = None
    operation.arguments.pop("min_index", None)
    return operation


def main(arguments=None):
    parser = argparse.ArgumentParser(prog="tests.chaos.postgres", description=__doc__)
    parser.add_argument("--kills", type=int, default=50)
    parser.add_argument("--mode", choices=("quorum", "dual_write"), help="by default, quorum")
    parser.add_argument("--shards", choices=("citus", "postgres_fdw"),
                        help="kill a coordinator and two workers instead, of the PostgreSQL in QUORATE_POSTGRES_PROGRAMS")
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1 << 32))
    parser.add_argument("--clients", type=int, default=12)
    parser.add_argument("--rate", type=float, default=150, help="operations a second, of all clients together")
    parser.add_argument("--binary", default=str(BINARY))
    options = parser.parse_args(arguments)
    if options.shards:
        if options.mode:
            parser.error("--mode needs standbys, which --shards does not start")
        return shards.run(options, SharedProcesses)
    sweep(tempfile.gettempdir())
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"quorate-chaos-{os.getpid()}-"))
    began = time.monotonic()

    def log(text):
        print(f"{time.monotonic() - began:7.1f} s  {text}", flush=True)

    log(f"seed {options.seed}, folder {folder}")
    writer = HistoryWriter(folder / "history.jsonl")
    passed = False
    with served_cluster(options.binary, folder, options.mode) as (database, processes):
        load = Load(processes, writer, options.seed, options.clients, options.rate, options.kills * SECONDS_PER_KILL,
                    dialect="postgres", timeouts_ms=TIMEOUTS_MS)
        load.setup()
        load.start()
        probe = None
        if options.mode == "dual_write":
            probe = StandbyProbe(processes.hosts[0], database.servers, TIMEOUTS_MS[0])
            probe.start()
        kills = kill_leaders(database, options.kills, random.Random(options.seed), log)
        wait_until(database.is_whole, WHOLE_TIMEOUT_S, 0.2)
        load.stop()
        if probe:
            probe.stop()
        time.sleep(TIMEOUTS_MS[0] / 1000)
        load.read_final_state()
        writer.close()
        passed = report(read_history(folder / "history.jsonl"), kills)
        passed = (probe is None or probe.report()) and passed
    if passed:
        shutil.rmtree(folder)
    else:
        print(f"kept: {folder}")
    return 0 if passed else 1


def report(operations, kills):
    findings = check([without_index(operation) for operation in operations])
    print()
    print_operations(operations)
    print()
    rows = []
    for kind in sorted({kind for kind, _ in kills}):
        times = sorted(took_s for one, took_s in kills if one == kind)
        rows.append((f"{kind} killed", len(times), f"{times[len(times) // 2]:.1f} s", f"{times[-1]:.1f} s"))
    print_table(("until there is another leader", "times", "median", "longest"), rows)
    gap_s, at_s = longest_write_gap(operations)
    written = sum(operation.outcome == OK and operation.kind in WRITES for operation in operations)
    print(f"\n{written} writes acknowledged; the longest time without one: {gap_s:.1f} s, from {at_s:.1f} s on")
    print_findings(findings)
    return findings.passed


if __name__ == "__main__":
    sys.exit(main())
