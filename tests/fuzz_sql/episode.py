"""One cluster's life under random SQL: clients, kills, and what may never happen."""

import collections
import shutil
import time

from .clients import Client
from .cluster import START_TIMEOUT_S, Cluster, Finding, new_folder
from .draw import Draw
from .history import History, Kill, Request
from .schema import Schema
from .verdict import judge, restore_own_backup, verify

MAX_STEPS = 50_000  # more take too long to do again
LOOK_EVERY_S = 0.2
STOP_TIMEOUT_S = 30
DISTURB_EVERY_S = (2, 9)
VERIFY_EVERY_S = 4


class Episode:
    """`run(seconds)` returns a Finding or None; `steps()` then tells what led there. `totals` are
    for the summary of a run."""

    client_class = Client
    disturb_every_s = DISTURB_EVERY_S
    stop_timeout_s = STOP_TIMEOUT_S

    def __init__(self, command, seed, topology, features, clients):
        self.folder = new_folder("fuzz-sql")
        self.cluster = Cluster(command, self.folder, topology)
        self.history = History()
        self.draw = Draw(f"{seed} disturbances", features)
        self.totals = collections.Counter()
        self.kills = []  # when, and the step
        schema = Schema()
        self.clients = [
            self.client_class(number, seed, features, self.cluster, schema, self.history)
            for number in range(clients)
        ]

    def run(self, seconds):
        try:
            self.cluster.start_ready()
            self.prepare()
            for client in self.clients:
                client.start()
            finding = self.watch(time.monotonic() + seconds)
            of_clients = self.stop_clients()
            finding = finding or of_clients or judge(self.cluster, self.folder)
            if finding is None or finding.kind == "damage":
                finding = self.compare() or finding
            return finding or restore_own_backup(self.cluster)
        finally:
            self.cluster.close()

    def prepare(self):
        """Called before the clients start."""

    def compare(self):
        """Called when the nodes have stopped and are equal. A Finding or None."""
        return None

    def watch(self, end):
        next_verify = time.monotonic() + VERIFY_EVERY_S
        next_disturbance = time.monotonic() + self.draw.number(*self.disturb_every_s)
        while (now := time.monotonic()) < end and len(self.history) < MAX_STEPS:
            finding = self.cluster.find_trouble() or next(
                (client.finding for client in self.clients if client.finding), None
            )
            if finding is None and now > next_verify:
                finding = verify(self.cluster)
                next_verify = time.monotonic() + VERIFY_EVERY_S
            if finding is None and now > next_disturbance:
                finding = self.disturb()
                next_disturbance = time.monotonic() + self.draw.number(*self.disturb_every_s)
            if finding:
                return finding
            time.sleep(LOOK_EVERY_S)
        return None

    def disturb(self):
        """kill -9 of one, some or all, or another leader."""
        names = [host.name for host in self.cluster.hosts]
        if self.draw.one_in(3):
            body = {"node": self.draw.pick("n1", "n2", "n3")}
            self.cluster.ask_any("POST", "/v1/cluster/leader", body, timeout_s=10)
            self.history.add(Request("/v1/cluster/leader", body), time.monotonic())
            return None
        killed = tuple(
            self.draw.some(names) if self.draw.one_in(2) else self.draw.some(names, 1, 1)
        )
        self.history.add(Kill(killed), time.monotonic())
        self.kills.append((time.monotonic(), Kill(killed)))
        self.totals["kills"] += 1
        self.cluster.kill(killed)
        if self.cluster.wait_ready(START_TIMEOUT_S):
            return None
        return self.cluster.find_trouble() or Finding(
            "node_down", f"not ready after kill -9 of {killed}"
        )

    def stop_clients(self):
        for client in self.clients:
            client.must_stop.set()
        deadline = time.monotonic() + self.stop_timeout_s
        for client in self.clients:
            client.join(max(0, deadline - time.monotonic()))
        return next((client.finding for client in self.clients if client.finding), None)

    def steps(self):
        return self.history.in_order()

    def counts(self):
        """How many answers of each kind the clients have got."""
        return sum(
            (collections.Counter(client.counts) for client in self.clients), collections.Counter()
        )

    def clean(self, keep_in=None):
        """Removes the files, or moves them."""
        if keep_in is None:
            shutil.rmtree(self.folder)
        else:
            shutil.rmtree(keep_in, ignore_errors=True)
            shutil.move(self.folder, keep_in)
