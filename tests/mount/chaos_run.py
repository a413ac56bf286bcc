"""Runs applications on two mounts and SQL clients on three nodes, while all of them are killed and paused, and checks
all that the clients saw. See `./dev chaos-mount --help`."""

import argparse
import collections
import contextlib
import itertools
import os
import pathlib
import random
import signal
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time

import requests
from chaos_checker import find_violations
from chaos_client import ACCOUNTS
from mounts import (
    LEASH,
    PATIENCE_S,
    WITH_OWN_SQLITE,
    Cluster,
    Connection,
    Mount,
    check_equal,
    quorate,
    urls_of,
    wait_until,
)

CLIENT = pathlib.Path(__file__).with_name("chaos_client.py")
PAGE_SIZES = [4096, 512, 65536, 1024, 2048, 8192, 16384, 32768]
CLIENTS_ON_EACH_MOUNT = 2
LEDGER = "SELECT * FROM ledger ORDER BY n"
BALANCES = "SELECT balance FROM account ORDER BY id"


def make_file(path, page_size, auto_vacuum):
    """Each account has a page of its own, so that a lost page is not hidden by the next transfer."""
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.executescript(f"""
            PRAGMA page_size = {page_size}; PRAGMA auto_vacuum = {auto_vacuum}; BEGIN;
            CREATE TABLE account (id INTEGER PRIMARY KEY, balance, filler);
            CREATE TABLE ledger (n INTEGER PRIMARY KEY, name, source, target, amount, seen_source, seen_target);
            CREATE TABLE bulk (x)""")
        database.executemany("INSERT INTO account VALUES (?, 0, zeroblob(?))",
                             [(account, page_size * 2 // 3) for account in range(ACCOUNTS)])
        database.execute("COMMIT")


def send_signal(pid, number):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, number)


class Chaos:
    def __init__(self, cluster, folder, seed, page_sizes):
        self.cluster, self.folder, self.rng = cluster, folder, random.Random(seed)
        self.names = [f"pages{size}.db" for size in page_sizes]
        for number, (name, size) in enumerate(zip(self.names, page_sizes, strict=True)):
            make_file(folder / name, size, number % 3)
            quorate(cluster, "db", "create", name, "--file", folder / name, "--for-mount")
        self.mounts = [Mount(urls_of(cluster), folder, f"host{number}") for number in (1, 2)]
        self.clients = {}
        self.numbers = itertools.count()
        self.faults = collections.Counter()

    def new_journal(self, name):
        number = next(self.numbers)
        return number, self.folder / f"{name}.{number}.journal"

    def start_clients(self, name):
        for place in itertools.product(self.mounts, range(CLIENTS_ON_EACH_MOUNT)):
            if place not in self.clients or self.clients[place].poll() is not None:
                number, journal = self.new_journal(name)
                version = WITH_OWN_SQLITE if number % 2 else []
                self.clients[place] = subprocess.Popen(
                    [*version, *LEASH, sys.executable, CLIENT, place[0] / name, f"c{number}", journal])

    def end_clients(self, *mounts):
        for place in [place for place in self.clients if place[0] in mounts]:
            self.clients[place].kill()
            self.clients.pop(place).wait(PATIENCE_S)

    def transfer_by_sql(self, name, is_over):
        number, path = self.new_journal(name)
        rng = random.Random(number)
        with open(path, "w", buffering=1) as journal:
            for count in itertools.takewhile(lambda _: not is_over.wait(0.05), itertools.count()):
                source, target = rng.sample(range(ACCOUNTS), 2)
                balance = "(SELECT balance FROM account WHERE id = {})".format
                statements = [f"INSERT INTO ledger VALUES (NULL, 's{number}-{count}', {source}, {target}, 7, "
                              f"{balance(source)}, {balance(target)})",
                              f"UPDATE account SET balance = balance + iif(id = {source}, -7, 7) "
                              f"WHERE id IN ({source}, {target})"]
                print("committing", f"s{number}-{count}", file=journal)
                with contextlib.suppress(requests.RequestException):
                    url = f"{rng.choice(list(self.cluster)).url}/db/{name}/v1/transactions"
                    if requests.post(url, json={"statements": [{"sql": sql} for sql in statements]}, timeout=3).ok:
                        print("acknowledged", f"s{number}-{count}", file=journal)

    def pause(self, pids):
        for pid in pids:
            send_signal(pid, signal.SIGSTOP)
        time.sleep(self.rng.choice([0.2, 1, 4]))
        for pid in pids:
            send_signal(pid, signal.SIGCONT)

    def cause_fault(self):
        mount, leader = self.rng.choice(self.mounts), self.cluster.leader()
        client = self.rng.choice(list(self.clients.values()))
        [fault] = self.rng.choices(
            ["kill client", "kill helper", "pause client", "pause helper", "pause mount", "kill mount", "kill leader",
             "pause leader", "pause majority"], [24, 8, 1, 1, 1, 2, 2, 1, 1])
        self.faults[fault] += 1
        if fault == "kill client":
            client.kill()
        elif fault == "kill helper":
            for pid in mount.helpers():
                send_signal(pid, signal.SIGKILL)
        elif fault == "kill mount":
            mount.kill()
            self.end_clients(mount)
            mount.start()
        elif fault == "kill leader":
            leader.kill()
            time.sleep(self.rng.choice([0, 2]))
            leader.start()
        else:
            self.pause({"pause client": [client.pid], "pause helper": mount.helpers(),
                        "pause mount": [mount.process.pid], "pause leader": [leader.process.pid],
                        "pause majority": [node.process.pid for node in self.cluster.others(leader)]}[fault])

    def run_on(self, name, seconds):
        is_over, end = threading.Event(), time.monotonic() + seconds
        by_sql = threading.Thread(target=self.transfer_by_sql, args=(name, is_over))
        by_sql.start()
        try:
            while time.monotonic() < end:
                self.start_clients(name)
                time.sleep(self.rng.uniform(0.1, 0.7))
                self.cause_fault()
        finally:
            is_over.set()
            by_sql.join()
            self.end_clients(*self.mounts)

    def check(self, name):
        """Returns the journals' lines and the violations."""
        self.cluster.wait_ready()
        with contextlib.ExitStack() as stack:
            copies = [stack.enter_context(contextlib.closing(Connection(mount / name))) for mount in self.mounts]
            # A mount that can write has settled its last commit.
            for number, copy in enumerate(copies):
                copy.run(f"PRAGMA user_version = {number + 1}")
            exported = self.folder / f"{name}.exported"
            quorate(self.cluster, "db", "export", name, exported)
            copies.append(stack.enter_context(contextlib.closing(Connection(exported))))
            assert wait_until(lambda: copies[0].value("PRAGMA user_version") == len(self.mounts), PATIENCE_S)
            contents = [(copy.run(LEDGER), copy.run(BALANCES), copy.run("PRAGMA integrity_check")) for copy in copies]
        check_equal(self.cluster, name)
        ledger, balances, integrity = contents[-1]
        journals = [[line.split() for line in path.read_text().splitlines()]
                    for path in self.folder.glob(f"{name}.*.journal")]
        violations = find_violations(ledger, [balance for (balance,) in balances], journals)
        if integrity != [["ok"]] or any(content != contents[-1] for content in contents):
            violations.append(f"the copies differ or are damaged: {[content[2] for content in contents]}")
        return [words for journal in journals for words in journal], violations


def run(folder, seconds, seed, page_sizes=PAGE_SIZES):
    """Returns what happened, by kind, and the violations."""
    counts, violations = collections.Counter(), []
    with contextlib.closing(Cluster(folder)) as cluster, contextlib.ExitStack() as stack:
        chaos = Chaos(cluster.start(), folder, seed, page_sizes)
        for mount in chaos.mounts:
            stack.enter_context(contextlib.closing(mount)).start()
        for name in chaos.names:
            chaos.run_on(name, seconds / len(chaos.names))
            lines, found = chaos.check(name)
            counts.update(" ".join(words[:2]) if words[0] in ("error", "version") else words[0] for words in lines)
            violations += [f"{name}: {violation}" for violation in found]
        for mount in chaos.mounts:
            violations += [line for line in mount.log().splitlines() if " error " in line]
    return counts + chaos.faults, violations


def main():
    parser = argparse.ArgumentParser(prog="./dev chaos-mount", description=__doc__.split(" See")[0])
    parser.add_argument("--minutes", type=float, default=5, help="shared by one database of each page size")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="chooses the faults")
    options = parser.parse_args()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-chaos-mount-"))
    print(f"seed {options.seed}; the logs are in {folder}", flush=True)
    counts, violations = run(folder, options.minutes * 60, options.seed)
    for kind, count in sorted(counts.items()):
        print(f"{count:9} {kind}")
    print("\n".join(violations[:50]) or "no violation")
    return bool(violations)


if __name__ == "__main__":
    sys.exit(main())
