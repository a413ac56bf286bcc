"""Servers of PostgreSQL that follow one another as leader."""

import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile
import time

import pytest

from conftest import POSTGRES, Server, assert_problem

pytestmark = pytest.mark.skipif(POSTGRES is None, reason="QUORATE_TEST_POSTGRES names no server")
# These leaders continue without a standby, which quorum would refuse.
WITHOUT_MODE = ("--engine", "postgres", "--db-servers", "1")


class Machine:
    """A server of PostgreSQL of its own."""

    PROGRAMS = os.environ.get("QUORATE_POSTGRES_PROGRAMS") or max(
        pathlib.Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: int(path.parent.name), default=None)

    def __init__(self, name):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix=f"quorate-{name}-"))
        if os.geteuid() == 0:
            shutil.chown(self.folder, "postgres")
        self.host = str(self.folder).replace("/", "%2F")

    def run(self, program, *arguments):
        owner = ["runuser", "-u", "postgres", "--"] if os.geteuid() == 0 else []
        subprocess.run([*owner, f"{self.PROGRAMS}/{program}", *arguments], check=True, stdout=subprocess.DEVNULL,
                       timeout=60)

    def control(self, action, *arguments):
        self.run("pg_ctl", "-D", self.folder / "data", "-l", self.folder / "log", "-w", action, *arguments)

    def start(self):
        self.control("start", "-o", f"-k {self.folder} -c listen_addresses=")

    def psql(self, *commands):
        arguments = [part for command in commands for part in ("-c", command)]
        return subprocess.run(["psql", "-qAt", "-h", self.folder, "-U", "postgres", *arguments], check=True,
                              capture_output=True, text=True, timeout=60).stdout

    def remove(self):
        with contextlib.suppress(subprocess.CalledProcessError):  # it does not run
            self.control("stop", "-m", "immediate")
        shutil.rmtree(self.folder)


@pytest.fixture
def machines():
    both = Machine("old"), Machine("new")
    yield both
    for machine in both:
        machine.remove()


def test_a_former_leader_that_comes_back_is_refused(machines, tmp_path):
    old, new = machines
    old.run("initdb", "-D", old.folder / "data", "-A", "trust", "-U", "postgres", "--no-sync")
    old.start()
    server = Server(tmp_path, *WITHOUT_MODE, "--db", f"postgresql://postgres@{new.host},{old.host}/postgres").start()
    server.must_write("CREATE TABLE t (a INTEGER)")
    new.run("pg_basebackup", "-h", old.folder, "-U", "postgres", "-D", new.folder / "data", "-R", "-X", "stream", "-c", "fast")
    new.start()
    old.control("stop")
    new.control("promote")
    server.must_write("INSERT INTO t VALUES (1)", timeout_ms=20000)
    old.start()
    new.control("stop")
    # The first one may have been on its way to the server that was stopped.
    assert server.write("INSERT INTO t VALUES (2)", timeout_ms=1000).status_code == 503
    refused = server.write("INSERT INTO t VALUES (2)", timeout_ms=3000)
    assert "was the leader before" in assert_problem(refused, 503, "node_unavailable")["detail"]
    assert server.query("SELECT a FROM t", timeout_ms=3000).status_code == 503
    new.start()
    server.must_write("INSERT INTO t VALUES (3)", timeout_ms=20000)
    assert server.rows("SELECT a FROM t ORDER BY a") == [[1], [3]]
    assert server.stop() == 0


def serve_leader_and_standby(old, new, folder):
    old.run("initdb", "-D", old.folder / "data", "-A", "trust", "-U", "postgres", "--no-sync")
    old.start()
    new.run("pg_basebackup", "-h", old.folder, "-U", "postgres", "-D", new.folder / "data", "-R", "-X", "stream", "-c", "fast")
    new.start()
    return Server(folder, *WITHOUT_MODE, "--db", f"postgresql://postgres@{old.host},{new.host}/postgres").start()


def test_whoever_was_idle_goes_to_the_new_leader(machines, tmp_path):
    """The former one comes first in the URI."""
    old, new = machines
    server = serve_leader_and_standby(old, new, tmp_path)
    server.must_write("CREATE TABLE t (a INTEGER)")
    new.control("promote")  # while the other one goes on
    for _ in range(50):
        time.sleep(0.2)
        server.must_write("INSERT INTO t VALUES (1)", timeout_ms=20000)
        count = subprocess.run(["psql", "-qAt", "-h", new.folder, "-U", "postgres", "-c", "SELECT count(*) FROM t"],
                               capture_output=True, text=True, check=True, timeout=60).stdout
        if count != "0\n":
            break
    assert count != "0\n"
    for consistency in ("local", "linearizable") * 5:
        assert server.rows("SELECT count(*) FROM t", consistency=consistency, timeout_ms=20000) == [[int(count)]], consistency
    assert server.stop() == 0


def signal_all(machine, what):
    """To every process of the server."""
    postmaster = (machine.folder / "data/postmaster.pid").read_text().split()[0]
    children = subprocess.run(["pgrep", "-P", postmaster], capture_output=True, text=True, timeout=60).stdout.split()
    subprocess.run(["kill", f"-{what}", postmaster, *children], check=False, timeout=60)  # some may have ended meanwhile


def test_what_waits_for_a_former_leader_is_asked_again(machines, tmp_path):
    """It was paused while another one took over, and answers later, with what it knew."""
    old, new = machines
    server = serve_leader_and_standby(old, new, tmp_path)
    server.must_write("CREATE TABLE t (a INTEGER, version INTEGER)", "INSERT INTO t VALUES (1, 1)")
    asks = [lambda: server.query("SELECT a FROM t", timeout_ms=20000),
            lambda: server.query("SELECT a FROM t", timeout_ms=20000, consistency="leader"),
            lambda: server.write("UPDATE t SET a = 2 WHERE version = 2", timeout_ms=20000)]
    signal_all(old, "STOP")
    try:
        new.control("promote")
        subprocess.run(["psql", "-q", "-h", new.folder, "-U", "postgres", "-c", "UPDATE t SET a = 2, version = 2"],
                       check=True, timeout=60)
        with concurrent.futures.ThreadPoolExecutor() as clients:
            asked = [clients.submit(ask) for ask in asks]
            time.sleep(6)
            signal_all(old, "CONT")
            answers = [each.result() for each in asked]
    finally:
        signal_all(old, "CONT")
    assert [answer.status_code for answer in answers] == [200] * 3, [answer.text for answer in answers]
    assert [answer.json()["rows"] for answer in answers[:2]] == [[[2]]] * 2
    assert server.stop() == 0


def test_a_commit_counts_once_a_standby_has_it(machines, tmp_path):
    """When somebody cancels PostgreSQL's waiting for a standby, it only warns, and the client would lose the write with
    the server. The missing standby stops every commit of that server, so no other test can share it."""
    machine = machines[0]
    machine.run("initdb", "-D", machine.folder / "data", "-A", "trust", "-U", "postgres", "--no-sync")
    machine.start()
    server = Server(tmp_path, "--engine", "postgres", "--db", f"postgresql://postgres@{machine.host}/postgres").start()
    server.must_write("CREATE TABLE account (owner TEXT)")
    machine.psql("ALTER SYSTEM SET synchronous_standby_names = 'nobody'", "SELECT pg_reload_conf()")
    waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'"

    def cancel_the_wait_of(work):
        """Returns False if the work ends without waiting for a standby."""
        while not work.done():
            if machine.psql("SELECT pg_cancel_backend(pid) " + waiting):
                return True
        return False

    with concurrent.futures.ThreadPoolExecutor() as pool:
        # PostgreSQL takes a moment until it waits for standbys.
        while not cancel_the_wait_of(probe := pool.submit(machine.psql, "DROP TABLE IF EXISTS probe; CREATE TABLE probe ()")):
            probe.result()
        probe.result()
        write = pool.submit(server.write, "INSERT INTO account VALUES ('Eve')", timeout_ms=30000)
        for _ in range(3):
            assert cancel_the_wait_of(write)
        assert not write.done()
        machine.psql("ALTER SYSTEM RESET synchronous_standby_names", "SELECT pg_reload_conf()")
        assert write.result().status_code == 200
    assert server.rows("SELECT owner FROM account") == [["Eve"]]
    assert server.stop() == 0
