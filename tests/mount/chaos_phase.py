"""One phase of the chaos: a new database, two hosts that use it under faults, and the check of all copies."""

import collections
import contextlib
import itertools
import sqlite3
import threading
import time

from chaos_checker import find_violations, origin_of
from chaos_client import ACCOUNTS
from chaos_faults import cause_fault
from chaos_hosts import MountHost
from chaos_journal import Journal
from chaos_sql_client import transfer_by_sql
from mounts import PATIENCE_S, Connection, SqliteError, check_equal, quorate, wait_until

HOSTS = ["host1", "host2"]
LEASES_MS = [2000, 4000]
CONTENT = ["SELECT * FROM ledger ORDER BY n", "SELECT balance FROM account ORDER BY id", "PRAGMA integrity_check"]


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


def count_lines(journals, ledger):
    counts, names = collections.Counter(), {name for _, name, *_ in ledger}
    for journal in journals:
        for line in journal:
            if line.kind != "mount":
                counts[f"{line.kind} {line.words[0]}" if line.kind in ("error", "version") else line.kind] += 1
        if origin_of(journal).mode == "linearizable":
            counts["read, linearizable"] += sum(line.kind == "read" for line in journal)
        for line, following in itertools.pairwise(journal):
            if (line.kind, following.kind) == ("committing", "error"):
                counts["failed commit, " + ("applied" if line.words[0] in names else "not applied")] += 1
    return counts


class Phase:
    """Close it in any case."""

    def __init__(self, cluster, rng, mode, page_size, auto_vacuum):
        self.cluster, self.rng, self.is_exclusive = cluster, rng, mode == "exclusive"
        self.name, self.folder = f"{mode}{page_size}.db", cluster.folder / f"{mode}{page_size}"
        self.folder.mkdir()
        make_file(self.folder / self.name, page_size, auto_vacuum)
        quorate(cluster, "db", "create", self.name, "--file", self.folder / self.name, "--for-mount")
        if self.is_exclusive:
            kinds = [(mode, "--exclusive", "--database", self.name, "--lease-ms", lease) for lease in LEASES_MS]
        else:
            kinds = [(mode, "--stale-reads"), ("linearizable",)]
        self.hosts = [MountHost(cluster, self.folder, name, self.name, *kind)
                      for name, kind in zip(HOSTS, kinds, strict=True)]
        self.sql_journal = Journal(self.folder / "sql.journal")
        self.counts = collections.Counter()

    def wait_serving(self):
        """Returns both shared hosts, or the owner."""
        def serving():
            for host in self.hosts:
                host.keep_mount_running()
            found = [host for host in self.hosts if host.is_serving()]
            return found if len(found) == (1 if self.is_exclusive else len(self.hosts)) else None
        found = wait_until(serving, PATIENCE_S)
        assert found, f"the mounts in {self.folder} do not serve"
        return found

    def count_owners(self):
        journals = (journal.lines() for host in self.hosts for journal in host.journals)
        return len({origin_of(lines) for lines in journals if any(line.kind == "acknowledged" for line in lines)})

    def is_over(self, end):
        """An exclusive phase shows nothing without a takeover, so it goes on for one."""
        now = time.monotonic()
        return now > end and (not self.is_exclusive or self.count_owners() > 1 or now > end + PATIENCE_S)

    def run(self, seconds, links):
        self.wait_serving()
        is_over, end = threading.Event(), time.monotonic() + seconds
        urls = [f"{node.url}/db/{self.name}" for node in self.cluster]
        by_sql = threading.Thread(target=transfer_by_sql, args=(urls, self.sql_journal, is_over))
        by_sql.start()
        try:
            while not self.is_over(end):
                for host in self.hosts:
                    host.supervise()
                time.sleep(self.rng.uniform(0.1, 0.7))
                cut = links.cut_if_due(self.hosts, end - time.monotonic())
                fault = cause_fault(self.cluster, list(filter(links.may_fail, self.hosts)), self.rng)
                self.counts.update(filter(None, [cut, fault]))
        finally:
            is_over.set()
            links.close()
            by_sql.join()
        for host in self.hosts:
            host.end_clients()

    def read_copies(self):
        """Returns the content of the mounts that serve, and last that of the cluster. Returns None if a mount has
        ended meanwhile, as one may that was stopped or has lost its lease during the last faults."""
        hosts = self.wait_serving()
        exported = self.folder / "exported.db"
        exported.unlink(missing_ok=True)
        with contextlib.ExitStack() as stack:
            copies = [stack.enter_context(contextlib.closing(Connection(host.file))) for host in hosts]
            try:
                # A mount that can write has settled its last commit.
                for number, copy in enumerate(copies, 1):
                    copy.run(f"PRAGMA user_version = {number}")
                quorate(self.cluster, "db", "export", self.name, exported)
                assert wait_until(lambda: copies[0].value("PRAGMA user_version") == len(hosts), PATIENCE_S)
                copies.append(stack.enter_context(contextlib.closing(Connection(exported))))
                return [[copy.run(sql) for sql in CONTENT] for copy in copies]
            except SqliteError:
                if not wait_until(lambda: not all(host.is_serving() for host in hosts), PATIENCE_S):
                    raise
        return None

    def check(self):
        """Returns the violations, and counts what the clients saw."""
        self.cluster.wait_ready()
        contents = wait_until(self.read_copies, PATIENCE_S)
        assert contents, f"the mounts in {self.folder} keep ending"
        check_equal(self.cluster, self.name)
        ledger, balances, integrity = contents[-1]
        journals = [Journal(path).lines() for path in self.folder.glob("*.journal")]
        self.counts += count_lines(journals, ledger)
        if self.is_exclusive:
            self.counts["owners that committed"] += self.count_owners()
        violations = find_violations(ledger, [balance for (balance,) in balances], journals)
        if integrity != [["ok"]] or any(content != contents[-1] for content in contents):
            violations.append(f"the copies differ or are damaged: {[content[2] for content in contents]}")
        for host in self.hosts:
            violations += host.violations + host.logged_errors()
        return [f"{self.name}: {violation}" for violation in violations]

    def close(self):
        for host in self.hosts:
            host.close()
