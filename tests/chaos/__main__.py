"""Breaks a cluster on purpose while clients use it, and checks all they saw. `python3 -m tests.chaos --help`."""

import argparse
import os
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import time

from tests.harness.paths import BINARY

from . import file_faults, import_faults  # noqa: F401  (they add to FAULTS)
from .backup_check import BackupProbe, backup_flags
from .checker import check, print_findings
from .cluster import Cluster
from .database_check import check_databases
from .database_load import DatabaseLoad
from .faults import FAULTS
from .history import HistoryWriter, read_history
from .load import Load
from .nemesis import Nemesis
from .report import print_faults, print_operations, longest_write_gap
from .shim import compile_shim
from .sweep import sweep

START_TIMEOUT_S = 60
SETTLE_S = 4  # longer than any request may wait: nothing is under way any more
NETWORK_FAULTS = {"partition", "one_way", "slow_link"}
SHIM_FAULTS = {"fsync", "hang", "clock", "power_cut"}
# Databases close and reopen all the time, and a node that was away for long finds the log cut.
DATABASE_FLAGS = ("--open-databases", "2", "--database-idle-ms", "200", "--log-retain-bytes", "500000")


def parse_options(arguments=None):
    parser = argparse.ArgumentParser(prog="tests.chaos", description=__doc__)
    parser.add_argument("--minutes", type=float, default=10, help="how long faults go on")
    parser.add_argument("--seed", type=int, default=None, help="chooses faults and requests; random if not given")
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--witness", action="store_true", help="a voter without data besides the nodes")
    parser.add_argument("--faults", default=",".join(FAULTS), help="some of these; by default all: %(default)s")
    parser.add_argument("--binary", default=str(BINARY),
                        help="the server; a name that ends with .py is run by this Python")
    parser.add_argument("--mode", default="quorum", choices=("quorum", "dual_write"))
    parser.add_argument("--embedded", action="store_true", help="one process with three nodes inside")
    parser.add_argument("--databases", type=int, default=0,
                        help="so many besides main, at least 2, which are created, forked and deleted all the time")
    parser.add_argument("--no-backup", action="store_true", help="keep no backup, and restore none")
    parser.add_argument("--clients", type=int, default=12)
    parser.add_argument("--rate", type=float, default=250, help="operations a second, of all clients together")
    parser.add_argument("--folder", default=tempfile.gettempdir(), help="where the folder of the run is made")
    parser.add_argument("--keep", action="store_true", help="keep that folder also if all is well")
    options = parser.parse_args(arguments)
    options.faults = [name.strip() for name in options.faults.split(",") if name.strip()]
    unknown = set(options.faults) - set(FAULTS)
    if unknown:
        parser.error(f"unknown faults: {', '.join(sorted(unknown))}")
    if options.databases < 0 or options.databases == 1:
        parser.error("--databases must be 0, or at least 2")
    options.has_backup = not options.no_backup and not options.binary.endswith(".py")
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1 << 32)
    return options


def command_of(binary):
    path = os.path.abspath(binary)
    return [sys.executable, path] if path.endswith(".py") else [path]


class Run:
    """One run in a folder of its own."""

    def __init__(self, options):
        self.options = options
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix=f"quorate-chaos-{os.getpid()}-", dir=options.folder))
        self.started = time.monotonic()
        self.events = open(self.folder / "events.log", "w", encoding="utf-8", buffering=1)
        self.history_path = self.folder / "history.jsonl"
        self.databases_path = self.folder / "databases.jsonl"
        self.nemesis = None
        self.backup = None

    def log(self, text):
        line = f"{time.monotonic() - self.started:8.2f} s  {text}"
        print(line, flush=True)
        self.events.write(line + "\n")

    def build_cluster(self):
        options, faults = self.options, set(self.options.faults)
        library = compile_shim() if faults & SHIM_FAULTS else None
        count = 1 if options.embedded else options.nodes
        is_root = os.geteuid() == 0
        small = {random.Random(options.seed).randrange(count)} if "disk_full" in faults and is_root else set()
        namespaces = bool(faults & NETWORK_FAULTS) and is_root and not options.embedded
        capabilities = {name for name, present in (
            ("shim", library), ("small_disk", small), ("namespaces", namespaces),
            ("processes", not options.embedded), ("databases", options.databases), ("copies", count > 1),
            ("one_copy", options.nodes == 1 and not options.embedded), ("backup", options.has_backup)) if present}
        flags = [*(DATABASE_FLAGS if options.databases else ()), *(backup_flags(self.folder) if options.has_backup else ())]
        cluster = Cluster(command_of(options.binary), self.folder, options.nodes, options.embedded, namespaces,
                          options.mode, library, small, witness=options.witness, flags=flags)
        return cluster, capabilities

    def build_loads(self, cluster, writers):
        """That of main, and that of the further databases, which gets half of the clients and of the rate."""
        options = self.options
        clients, rate = max(1, options.clients // len(writers)), options.rate / len(writers)
        loads = [Load(cluster, writers[0], options.seed, clients, rate, options.minutes * 60)]
        if options.databases:
            loads.append(DatabaseLoad(cluster, writers[1], options.seed, clients, rate, options.databases))
        return loads

    def execute(self):
        """Returns the findings, with what the nemesis has seen among the violations."""
        cluster, capabilities = self.build_cluster()
        writers = [HistoryWriter(self.history_path)]
        if self.options.databases:
            writers.append(HistoryWriter(self.databases_path))
        try:
            cluster.start()
            if not cluster.wait_started(START_TIMEOUT_S):
                raise RuntimeError("the cluster did not start:\n" + cluster.log_tails())
            cluster.start_monitor()
            seconds = self.options.minutes * 60
            loads = self.build_loads(cluster, writers)
            for load in loads:
                load.setup()
            rng = random.Random(f"{self.options.seed} nemesis")
            self.nemesis = Nemesis(cluster, rng, self.options.faults, self.log, capabilities)
            for load in loads:
                load.start()
            if self.options.has_backup:
                self.backup = BackupProbe(cluster, self.folder)
                self.backup.start()
            self.nemesis.run(seconds)
            self.finish(loads)
            leaders = cluster.leaders_seen
            self.log(f"leaders seen: {len(leaders)}, the last (term, node): {max(leaders, default=None)}")
        finally:
            for writer in writers:
                writer.close()
            cluster.close()
        return self.judge()

    def finish(self, loads):
        """Ends the load and reads the final state. What goes wrong here is a finding too."""
        try:
            for load in loads:
                load.stop()
            time.sleep(SETTLE_S)
            if self.nemesis.converge():
                for load in loads:
                    load.read_final_state()
                if self.backup:
                    self.backup.finish()
        except RuntimeError as error:
            self.nemesis.problems.append(str(error))

    def judge(self):
        operations = read_history(self.history_path)
        self.log("checking")
        findings = check(operations)
        for problem in self.nemesis.problems:
            findings.add("cluster", problem)
        print()
        print_operations(operations)
        print()
        of_databases = read_history(self.databases_path) if self.options.databases else []
        if self.backup:
            self.backup.judge(operations, of_databases, findings)
        if self.options.databases:
            check_databases(of_databases, findings)
            print("in further databases:")
            print_operations(of_databases)
            print()
        print_faults(self.nemesis)
        gap_s, at_s = longest_write_gap(operations)
        print(f"\nlongest time without an acknowledged write: {gap_s:.2f} s, from {at_s:.1f} s on")
        print(f"processes that ended by themselves and were started again: {self.nemesis.restarts}")
        print_findings(findings)
        return findings


def main(arguments=None):
    options = parse_options(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by SIGTERM"))  # so that all is taken down
    for removed in sweep(options.folder):
        print("swept from an earlier run:", removed)
    run = Run(options)
    run.log(f"seed {options.seed}, folder {run.folder}")
    passed = False
    try:
        findings = run.execute()
        passed = findings.passed
    finally:
        run.events.close()
        if passed and not options.keep:
            shutil.rmtree(run.folder)
        else:
            print(f"kept: {run.folder}   (seed {options.seed})")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
