"""Restores whatever the status calls backed up, throughout a run, and compares it with what the clients wrote."""

import contextlib
import dataclasses
import pathlib
import re
import sqlite3
import subprocess
import tempfile
import threading

from tests.harness.waiting import wait_until

from .cluster import Cluster
from .findings import Findings
from .history import FAIL, LIST_APPEND, OK, Operation

PAUSE_S = 5
PATIENCE_S = 180


def backup_flags(folder: pathlib.Path) -> tuple[str, ...]:
    """Snapshots are seldom enough that they do not hide a log that leads nowhere."""
    return "--backup-to", str(folder / "backups"), "--backup-every-ms", "300", "--backup-snapshot-every-ms", "40000"


@dataclasses.dataclass(slots=True)
class RestoredLists:
    """The values in one database at an index. `life` is None for main."""

    index: int
    life: int | None
    values: frozenset[int]
    # Known only if it was restored alone.
    name: str | None


def read_lists(file: pathlib.Path, index: int, name: str | None) -> RestoredLists | None:
    with contextlib.closing(sqlite3.connect(file)) as database:
        columns = [row[1] for row in database.execute("PRAGMA table_info(item)")]
        if not columns:
            return None
        rows = database.execute(f"SELECT {columns[0]}, value FROM item ORDER BY rowid").fetchall()
    life = rows[-1][0] if "life" in columns else None
    return RestoredLists(index, life, frozenset(value for _, value in rows), name)


def check_restored(restored: RestoredLists, operations: list[Operation], findings: Findings) -> None:
    for op in operations:
        if op.kind != LIST_APPEND or op.outcome not in (OK, FAIL) or restored.life not in (None, op.key):
            continue
        if restored.name not in (None, op.arguments.get("name", "main")):
            continue
        is_due = op.outcome == OK and op.index <= restored.index
        if is_due != (op.arguments["value"] in restored.values):
            findings.add("backup", f"index {restored.index} was restored {'without' if is_due else 'with'} this", op)
            return


class BackupProbe(threading.Thread):
    def __init__(self, cluster: Cluster, folder: pathlib.Path) -> None:
        super().__init__(daemon=True)
        self._cluster = cluster
        self._folder = folder
        self._is_over = threading.Event()
        self._problems: list[str] = []
        self._restored: list[RestoredLists] = []

    def run(self) -> None:
        while not self._is_over.wait(PAUSE_S):
            self._probe(self._status())

    def finish(self) -> None:
        """Once all is mended, the backup must have everything."""
        self._is_over.set()
        self.join()

        def complete_status() -> dict | None:
            status = self._status()
            backup = status.get("backup", {})
            return status if backup.get("state") == "up_to_date" and backup["index"] >= status["commit_index"] else None
        if wait_until(complete_status, PATIENCE_S, 0.2):
            self._probe(self._status())
        else:
            self._problems.append(f"the backup did not catch up: {self._status()}")

    def judge(self, of_main: list[Operation], of_databases: list[Operation], findings: Findings) -> None:
        for problem in self._problems:
            findings.add("backup", problem)
        for restored in self._restored:
            check_restored(restored, of_main if restored.life is None else of_databases, findings)
        if not self._restored:
            findings.add("backup", "nothing was restored")
        points = {restored.index for restored in self._restored}
        findings.notes.append(f"backup: {len(self._restored)} databases were restored, at {len(points)} points")

    def _status(self) -> dict:
        answer = self._cluster.ask_any("GET", "/v1/cluster")
        return answer.body if answer is not None and answer.is_ok else {}

    def _probe(self, status: dict) -> None:
        promised = status.get("backup", {}).get("databases")
        if promised is None:
            return
        named = re.search(r"--cluster-id (\S+)\.", " ".join(node.get("detail", "") for node in status["nodes"]))
        timeline = ["--cluster-id", named[1] if named else status["cluster_id"]]
        names = {None}
        if promised["unrestorable"]:
            names = {"main", *(database["name"] for database in self._cluster.databases() or [])}
        for name in names - set(promised["unrestorable"]):
            try:
                self._restore(promised["index"], timeline, name)
            except (RuntimeError, sqlite3.Error, subprocess.TimeoutExpired) as error:
                self._problems.append(f"{status['backup']}, but {name or 'all'} did not restore: {error}")

    def _restore(self, index: int, timeline: list[str], name: str | None) -> None:
        options = [*timeline, "--database", name] if name else timeline
        with tempfile.TemporaryDirectory(dir=self._folder) as directory:
            done = subprocess.run([*self._cluster.command, "restore", "--from", self._folder / "backups", *options,
                                   "--to", str(index), "--db", f"{directory}/r.db"],
                                  capture_output=True, text=True, timeout=PATIENCE_S, check=False)
            # It may have been created since.
            if done.returncode != 0 and "There was no database" not in done.stderr:
                raise RuntimeError(done.stderr)
            found = filter(None, (read_lists(file, index, name) for file in pathlib.Path(directory).rglob("*.db")))
            # A fork that lacks its own first row looks like an earlier state of its source.
            self._restored += {each.life: each for each in sorted(found, key=lambda each: len(each.values))}.values()
