"""The states that a database has had, computed by another SQLite in memory, and which of them a copy may be in."""

import hashlib
import itertools
import sqlite3

from wal_processes import Violation

SCHEMA = ["CREATE TABLE head (state)", "INSERT INTO head VALUES (0)",
          "CREATE TABLE t (id INTEGER PRIMARY KEY, n, body)", "CREATE INDEX t_n ON t (n)"]
HEAD, ROWS = "SELECT state FROM head", "SELECT * FROM t ORDER BY id"


class Model:
    """Each transaction stores its number in `head`, which names the state."""

    def __init__(self):
        self.database = sqlite3.connect(":memory:", isolation_level=None)
        self.numbers, self.states = itertools.count(1), {}
        self.keep(0, SCHEMA)
        # The application's files may be in any of the first. The cluster's copy may lag, back to the acknowledgement.
        self.local, self.copied = {0}, {0}

    def keep(self, state, statements):
        for sql in statements:
            self.database.execute(sql)
        rows = self.database.execute(ROWS).fetchall()
        self.states[state] = (self.database.serialize(), hashlib.sha256(repr(rows).encode()).hexdigest())

    def begin_commit(self, base, state, statements):
        """From now on, the transaction may have happened."""
        self.database.deserialize(self.states[base][0])
        self.keep(state, statements)
        self.local.add(state)
        self.copied.add(state)

    def end_commit(self, state):
        self.local = {state}

    def acknowledge(self):
        self.copied = set(self.local)
        self.states = {state: self.states[state] for state in self.copied}

    def lose_host(self):
        self.local = set(self.copied)

    def read_head(self, worker):
        """A later recovery may still find the commit of a killed process, but must keep what was seen."""
        state = worker.run(HEAD)[0][0]
        if state not in self.local:
            raise Violation(f"The application reads the state {state}, but may only read {sorted(self.local)}.")
        self.local = {each for each in self.local if each >= state}
        return state

    def check_rows(self, worker, state):
        if worker.call("digest", ROWS) != self.states[state][1]:
            raise Violation(f"The rows are not those of the state {state}.")

    def check_copy(self, worker):
        state = worker.run(HEAD)[0][0]
        if state not in self.copied:
            raise Violation(f"The cluster has the state {state}, but may only have {sorted(self.copied)}.")
        if (damage := worker.run("PRAGMA integrity_check")) != [["ok"]]:
            raise Violation(f"The cluster's copy is damaged: {damage[0]}")
        self.check_rows(worker, state)
