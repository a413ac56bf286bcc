"""The checker of the chaos, on the builds of SQLite that applications bring. With -s, it prints a row for each."""

import concurrent.futures
import contextlib
import itertools
import random
import subprocess
import time
import types

import chaos_client
import pytest
from chaos_checker import find_violations
from chaos_journal import Journal
from chaos_phase import CONTENT, make_file
from mounts import PATIENCE_S, SqliteError, check_equal, quorate, rows
from sqlite_builds import all_builds, python_with

CLIENTS = 3
TRANSFERS = 15
NUMBERS = itertools.count()


class Application:
    """Runs the work of chaos_client through a Connection. Without faults, its only error is a busy lock."""

    def __init__(self, connection, journal):
        self.connection, self.journal = connection, journal

    def execute(self, sql, parameters=()):
        result = self.connection.run(sql.replace("?", "{!r}").format(*parameters))
        return types.SimpleNamespace(fetchall=lambda: result)

    def executescript(self, script):
        self.connection.run(*script.split(";"))

    def run(self, seed):
        rng, done, end = random.Random(seed), 0, time.monotonic() + 2 * PATIENCE_S
        numbers = itertools.count()
        while done < TRANSFERS:
            assert time.monotonic() < end, "it does not get the write lock"
            try:
                self.connection.run("PRAGMA cache_size = 10", "PRAGMA wal_autocheckpoint = 50")
                chaos_client.transfer(self, rng, f"{seed}-{next(numbers)}", self.journal.note)
                done += 1
                chaos_client.read(self, self.journal.note)
                if rng.random() < 0.2:
                    chaos_client.disturb(self, rng)
            except SqliteError as error:
                assert str(error).startswith("SQLITE_BUSY") or "no such table" in str(error)
                with contextlib.suppress(SqliteError):
                    self.connection.run("ROLLBACK")
                time.sleep(0.01)


@pytest.mark.parametrize("timeout_s", [0, 20], ids=["no_timeout", "busy_timeout"])
@pytest.mark.parametrize("mode", ["shared", "exclusive"])
@all_builds
def test_the_cluster_has_all_that_was_acknowledged(request, cluster, mount, connect, tmp_path, build, mode, timeout_s):
    number = next(NUMBERS)
    name = f"bank{number}.db"
    make_file(tmp_path / name, 4096, auto_vacuum=number % 3)
    quorate(cluster, "db", "create", name, "--file", tmp_path / name, "--for-mount")
    hosts = [mount(), mount()] if mode == "shared" else [mount("--exclusive", "--database", name, "--lease-ms", 30_000)]
    applications = []
    for place, host in zip(range(CLIENTS), itertools.cycle(hosts)):
        applications.append(Application(connect(host / name, timeout_s, program=build), Journal(tmp_path / str(place))))
        applications[-1].journal.note("mount", host.path.name, mode)
    version = applications[0].connection.value("SELECT sqlite_version()")
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as threads:
        list(threads.map(Application.run, applications, itertools.count(number * CLIENTS)))
    for host in hosts:
        host.kill()
        assert " error " not in host.log()
    quorate(cluster, "db", "export", name, tmp_path / "exported.db")
    ledger, balances, integrity = map(connect(tmp_path / "exported.db").run, CONTENT)
    journals = [application.journal.lines() for application in applications]
    assert find_violations(ledger, [balance for (balance,) in balances], journals) == []
    assert len(ledger) == CLIENTS * TRANSFERS and integrity == [["ok"]]
    check_equal(cluster, name)
    print(f"| {request.node.callspec.id} | SQLite {version} | {len(ledger)} transfers |")


def test_a_writer_without_a_read_lock_is_not_taken_for_the_checkpoint_of_another_thread(cluster, name, mount):
    script = """
import apsw, fcntl, sys, threading, time
database = apsw.Connection(sys.argv[1])
database.set_busy_timeout(30000)
database.execute("CREATE TABLE t (a)")
index = open(sys.argv[1] + "-shm", "r+")
checkpoint = threading.Thread(target=fcntl.lockf, args=(index, fcntl.LOCK_EX, 1, 121))
checkpoint.start()
checkpoint.join()
time.sleep(0.3)  # the mount gives the cluster's lock back
database.execute("INSERT INTO t VALUES (1)")
"""
    subprocess.run([*python_with("apsw"), "-c", script, mount() / name], check=True, timeout=PATIENCE_S)
    assert rows(cluster, name, "SELECT a FROM t") == [[1]]
