"""One seed of the differential test: random work on one database of a volume, by processes that stop after random
system calls. At each stop, the cluster's copy must be in a state of the model. Then the process continues, or it or its
host is killed."""

import collections
import contextlib
import random

import wal_choices as choices
from wal_model import SCHEMA, Model
from wal_processes import SET_KEY, Refusal, Violation

FILE = "app.db"
STEPS, MOST_CONNECTIONS = 150, 3
BUSY, LOCKED = 5, 6


class Killed(Exception):
    pass


class Trial:
    """Without `may_bypass`, no process belongs to the host's command."""

    def __init__(self, stage, build, seed, may_bypass):
        self.stage, self.build, self.rng = stage, build, random.Random(seed)
        self.habits = choices.Habits(self.rng)
        self.inside = self.habits.inside if may_bypass else 0
        self.model, self.counts, self.connections, self.diary = Model(), collections.Counter(), [], []
        self.uri = f"file:{stage.host / FILE}"
        self.reader = None

    def run(self):
        """Returns the counts. Raises a Violation, which ends with the last steps."""
        actions = {self.commit: 70, self.roll_back: 2, self.keep_up: 12, self.read: 4, self.open: self.habits.crowding,
                   self.close: 2, self.kill_all: 1, self.acknowledge: 8}
        try:
            self.create()
            for _ in range(STEPS):
                self.step(self.rng.choices(list(actions), list(actions.values()))[0])
            self.acknowledge()
            self.check_copy()
        except (Violation, ConnectionError) as violation:
            raise Violation("\n".join([str(violation), *self.diary[-25:], self.stage.host.log()[-2000:]])) from None
        self.stage.end_workers()
        self.stage.host.shell(f"rm {FILE}*")
        return self.counts

    def create(self):
        worker = self.stage.start_worker(self.rng.random() < self.inside)
        worker.call("connect", self.uri)
        worker.run(SET_KEY, *self.note(choices.file_settings(self.rng, self.build)), *SCHEMA)
        worker.call("close")
        self.stage.end_worker(worker)
        self.acknowledge()

    def note(self, event):
        self.diary.append(str(event)[:400])
        return event

    def step(self, action):
        if not self.connections:
            action = self.open
        worker = self.start_worker() if action == self.open else self.rng.choice(self.connections)
        stop = self.habits.stop(self.rng) if self.rng.random() < 0.17 else (0, 0)
        self.note(f"{action.__name__} by {worker.process}, stop {stop}")
        with contextlib.suppress(Killed):
            worker.call("arm", *stop)
            try:
                if worker is self.reader:
                    self.reader = None
                    worker.run("COMMIT")
                action(worker)
            except Refusal as refusal:
                # Other connections are in its way. It may have lost its transaction, so it leaves.
                if refusal.code not in (BUSY, LOCKED):
                    raise
                self.note("busy")
                self.close(worker)
            if worker in self.connections:
                worker.call("arm", 0, 0)

    def start_worker(self):
        if len(self.connections) == MOST_CONNECTIONS:
            self.kill(self.connections[0])
        is_inside = self.rng.random() < self.inside
        self.note(f"inside: {is_inside}")
        self.connections.append(self.stage.start_worker(is_inside, self.at_stop))
        return self.connections[-1]

    def open(self, worker):
        """With `psow=0`, SQLite pads its commits. With an exclusive lock from the start, its index is private."""
        worker.call("connect", self.uri + self.rng.choice(["", "", "?psow=0"]))
        was_in_doubt = len(self.model.local) > 1
        locking = ["PRAGMA locking_mode = EXCLUSIVE"] if self.rng.random() < (0.4 if was_in_doubt else 0.1) else []
        worker.run(SET_KEY, *self.note([*locking, *choices.connection_settings(self.rng)]), "PRAGMA journal_mode = WAL")
        self.model.read_head(worker)
        if was_in_doubt:
            self.acknowledge()
            self.check_copy()
        if self.rng.random() < self.habits.sharing:
            self.share_files(worker)
        if locking and self.rng.random() < 0.7:
            self.rng.choice([self.commit, self.keep_up])(worker)
            self.close(worker)

    def close(self, worker):
        worker.call("close")
        self.end(worker)

    def end(self, worker):
        self.connections.remove(worker)
        self.stage.end_worker(worker)

    def change(self, worker):
        worker.run("BEGIN IMMEDIATE")
        base, state = self.model.read_head(worker), next(self.model.numbers)
        statements = choices.transaction(self.rng, state, self.build)
        self.note(f"from {base} to {state}")
        worker.run(*statements)
        return base, state, statements

    def commit(self, worker):
        base, state, statements = self.change(worker)
        self.model.begin_commit(base, state, statements)
        worker.run("COMMIT")
        self.model.end_commit(state)
        self.counts["transactions"] += 1
        if self.stage.sync != "response":
            self.model.acknowledge()

    def roll_back(self, worker):
        self.change(worker)
        worker.run("ROLLBACK")

    def keep_up(self, worker):
        worker.run(self.note(choices.upkeep(self.rng)))

    def read(self, worker):
        """Its snapshot lasts until its next step, and holds checkpoints back."""
        if self.reader in self.connections:
            return
        worker.run("BEGIN")
        self.model.check_rows(worker, self.model.read_head(worker))
        self.reader = worker

    def share_files(self, worker):
        """Another process keeps the WAL open, so that it stays on its backing file."""
        if self.rng.random() < 0.5:
            self.stage.end_children()
        if self.note(self.rng.choice(["a child", "a reader"])) == "a child":
            self.stage.fork(worker)
        elif (self.stage.host / f"{FILE}-wal").exists():
            holder = self.stage.start_worker(False)
            holder.call("hold", str(self.stage.host / f"{FILE}-wal"))
            self.stage.fork(holder)
            self.stage.end_worker(holder)

    def kill(self, worker):
        self.note(f"kill {worker.process}")
        self.end(worker)

    def kill_all(self, _=None):
        while self.connections:
            self.kill(self.connections[-1])

    def acknowledge(self, _=None):
        self.stage.acknowledge()
        self.model.acknowledge()

    def check_copy(self):
        with self.stage.exported(FILE) as copy:
            self.model.check_copy(copy)
        self.counts["copies"] += 1

    def at_stop(self, worker):
        fate = self.note(self.rng.choices(["continues", "dies", "all die", "host dies"], [25, 25, 45, 5])[0])
        if self.rng.random() < 0.7:
            self.note("acknowledged")
            self.acknowledge()
        if fate == "host dies":
            self.connections.clear()
            self.stage.replace_host(keeps_cache=self.rng.random() < 0.7)
            self.model.lose_host()
            self.counts["kills of the host"] += 1
        self.check_copy()
        if fate == "continues":
            return
        self.counts["kills"] += 1
        if fate == "dies":
            self.kill(worker)
        elif fate == "all die":
            self.kill_all()
        raise Killed
