"""An application for `quorate mount -- COMMAND` that commits all the time, and ends at its first error."""

import sys

from mounts import PATIENCE_S, wait_until

PROGRAM = """
import os, sqlite3, sys, time
database = sqlite3.connect(sys.argv[1], timeout=60, isolation_level=None)
database.execute("CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY)")
with open(sys.argv[2], "a", buffering=1) as journal:
    while True:
        begin = time.monotonic()
        row = database.execute("INSERT INTO t DEFAULT VALUES").lastrowid
        journal.write(f"{row} {os.getpid()} {time.monotonic() - begin}\\n")
        time.sleep(0.05)
"""


class Writer:
    def __init__(self, folder):
        self._journal = folder / "commits"
        self._journal.touch()

    def command(self, database):
        return [sys.executable, "-c", PROGRAM, database, self._journal]

    def _commits(self):
        return [line.split() for line in self._journal.read_text().split("\n")[:-1]]

    def acknowledged(self):
        return [row for row, _, _ in self._commits()]

    def wait_for_commits(self, host, count=3):
        """Returns a line about its progress."""
        wanted = len(self._commits()) + count
        assert wait_until(lambda: len(self._commits()) >= wanted or not host.is_running, PATIENCE_S), host.log()
        assert host.is_running, host.log()
        commits = self._commits()
        slowest = max(float(seconds) for _, _, seconds in commits)
        return f"The writer (pid {commits[-1][1]}) runs: {len(commits)} commits, the slowest took {slowest:.2f} s"
