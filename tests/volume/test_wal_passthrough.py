"""With `--sync response`, no relayed byte tells of a commit that can be lost, whether its WAL bypasses FUSE or not."""

import contextlib
import os
import pathlib
import socket
import sys

import pytest
from ownership import kill_and_release
from test_sqlite_modes import FILL, KEY, PATTERNS, PROGRAMS, SUMMARY, WAL
from unsent import interpreter
from volumes import PATIENCE_S, SqliteError, free_ports, quorate, wait_until

BYPASSES, THROUGH_FUSE = "-wal bypasses FUSE.", " is written through FUSE"
INSIDE = [sys.executable, pathlib.Path(__file__).with_name("inside_command.py")]
CAN_PASS = os.geteuid() == 0 and tuple(map(int, os.uname().release.split(".")[:2])) >= (6, 9)
WAL_PATTERNS = {name: statements for name, statements in PATTERNS.items() if WAL in statements} | {
    "restarts": [WAL, "PRAGMA wal_autocheckpoint = 5", *(f"INSERT INTO t VALUES ({n}, {n})" for n in range(40))],
    "size_limit": [WAL, "PRAGMA journal_size_limit = 0", FILL, "PRAGMA wal_checkpoint", "UPDATE t SET n = rowid < 3"],
    "large": [WAL, "PRAGMA wal_autocheckpoint = 0", "INSERT INTO t VALUES (1, zeroblob(9000000))"],
    "exclusive": ["PRAGMA locking_mode = EXCLUSIVE", WAL, FILL],
    "exclusive_later": [WAL, FILL, "PRAGMA locking_mode = EXCLUSIVE", "UPDATE t SET n = 2", "UPDATE t SET n = 3"],
}


@pytest.fixture
def relayed(cluster, host, connect):
    """Starts a host, and returns it with a function that passes a byte through its relay. Its `connect` opens a
    database from within its command."""
    with contextlib.ExitStack() as stack:
        def make(has_command=True):
            public, private = free_ports(cluster)
            listener = stack.enter_context(socket.create_server(("127.0.0.1", private)))
            command = [*INSIDE, f"quorate-test-{public}"] if has_command else []
            owner = host("--sync", "response", "--port", f"127.0.0.1:{public}:{private}", command=command)
            owner.wait_log("Ready to start" if has_command else "Mounted")
            owner.connect = lambda file, build="debian": connect(
                owner / file, program=[*map(str, [*command, *PROGRAMS[build]])])
            client = stack.enter_context(socket.create_connection(("127.0.0.1", public), PATIENCE_S))
            server = stack.enter_context(listener.accept()[0])

            def respond(wait_s=PATIENCE_S):
                server.send(b"x")
                client.settimeout(wait_s)
                with contextlib.suppress(OSError):
                    return client.recv(1) == b"x"
                return False
            return owner, respond
        yield make


@pytest.mark.parametrize("command", [True, False], ids=["passthrough", "fuse"])
@pytest.mark.parametrize("build", PROGRAMS)
def test_acknowledged_commits_are_kept_and_open_transactions_are_not(cluster, host, relayed, connect, build, command):
    def opened(owner, file):
        connection = first.connect(file, build) if owner is first else connect(owner / file, program=PROGRAMS[build])
        connection.run(f"PRAGMA key = {KEY}", "PRAGMA synchronous = OFF", "PRAGMA cache_size = 10")
        return connection

    names = list(WAL_PATTERNS)
    for files in (names[:6], names[6:]):
        first, respond = relayed(command)
        expected, writers = {}, []
        for file in files:
            writers.append(opened(first, file))
            writers[-1].run("CREATE TABLE t (n, b)", *WAL_PATTERNS[file])
            expected[file] = writers[-1].run(SUMMARY)
        for file, writer in zip(files, writers, strict=True):
            writer.run("INSERT INTO t VALUES (77, 0)")
            expected[file].append([77, 1])
            if file != "after_wal":
                writer.run("BEGIN", FILL, "UPDATE t SET n = 9")
        assert respond()
        kill_and_release(cluster, first)
        assert (BYPASSES if command and CAN_PASS else THROUGH_FUSE) in first.log()
        second = host()
        for file, summary in expected.items():
            reader = opened(second, file)
            assert (reader.run(SUMMARY), reader.value("PRAGMA integrity_check")) == (summary, "ok"), file
        kill_and_release(cluster, second)


def test_a_commit_that_nobody_waits_for_follows(cluster, relayed, name):
    def version():
        return cluster.leader().request("GET", f"/db/{name}/v1/volume").json()["version"]
    first, respond = relayed()
    writer = first.connect("app.db")
    writer.run(WAL, "CREATE TABLE t (n)")
    assert respond()
    before = version()
    writer.run("INSERT INTO t VALUES (1)")
    assert wait_until(lambda: version() > before, PATIENCE_S)


def test_other_programs_see_the_wal_that_sqlite_writes(cluster, host, relayed):
    first, respond = relayed()
    writer = first.connect("app.db")
    writer.run(WAL, "CREATE TABLE t (n, b)", FILL, "BEGIN", "PRAGMA cache_size = 5", FILL)
    sizes = first.shell("cp app.db copy; cp app.db-wal copy-wal; cmp app.db-wal copy-wal; stat -c %s *-wal").split()
    assert sizes[0] == sizes[1] and first.shell("sqlite3 copy 'SELECT count(*) FROM t'") == "60\n"
    first.shell("echo text > berlin; echo first > berlin-wal; echo second 1<> berlin-wal; sqlite3 app.db .tables")
    writer.run("COMMIT")
    assert first.shell("sqlite3 app.db 'INSERT INTO t VALUES (1, 1); SELECT count(*) FROM t'") == "121\n"
    assert respond()
    kill_and_release(cluster, first)
    assert host().shell("cat berlin-wal; sqlite3 app.db 'SELECT count(*) FROM t'") == "second\n121\n"


@pytest.mark.parametrize("locking", ["NORMAL", "EXCLUSIVE"])
def test_a_program_continues_the_wal_of_one_that_has_crashed(cluster, host, relayed, connect, locking):
    first, respond = relayed()
    crashing = first.connect("app.db")
    crashing.run(WAL, "CREATE TABLE t (n, b)", FILL, "PRAGMA cache_size = 5", "BEGIN", FILL)
    # This keeps the WAL on its backing file.
    interpreter(connect, first).run("wal = open('app.db-wal')")
    crashing.process.kill()
    crashing.process.wait()
    first.connect("app.db").run("PRAGMA busy_timeout = 30000", f"PRAGMA locking_mode = {locking}",
                                "INSERT INTO t VALUES (1, 1)")
    assert respond()
    kill_and_release(cluster, first)
    assert host().shell("sqlite3 app.db 'SELECT count(*) FROM t; PRAGMA integrity_check'") == "61\nok\n"


def test_no_response_tells_of_a_commit_beyond_the_size_limit(cluster, relayed, name):
    first, respond = relayed()
    writer = first.connect("app.db")
    writer.run(WAL, "PRAGMA wal_autocheckpoint = 0", "CREATE TABLE t (n, b)")
    quorate(cluster, "db", "limit", name, "1MiB")
    assert wait_until(lambda: respond() and int(first.shell("stat -f -c %b .")) < 1000, PATIENCE_S)
    if not CAN_PASS:
        with pytest.raises(SqliteError, match="full"):
            writer.run("INSERT INTO t VALUES (1, zeroblob(2000000))")
        return
    writer.run("INSERT INTO t VALUES (1, zeroblob(2000000))")
    assert not respond()
    first.wait_log("size limit")
    assert wait_until(lambda: first.log().count("Ready to start") == 2, PATIENCE_S)
    writer = first.connect("app.db")
    with pytest.raises(SqliteError, match="full"):
        writer.run("INSERT INTO t VALUES (1, zeroblob(2000000))")
    assert writer.value("SELECT count(*) FROM t") == 0 and "less than 1 GiB" in first.log()


def test_a_program_outside_the_command_commits_nothing_once_the_host_is_gone(cluster, host, relayed, connect):
    first, respond = relayed()
    inside = first.connect("app.db")
    inside.run(WAL, "PRAGMA wal_autocheckpoint = 7", "CREATE TABLE t (n)")
    outside = connect(first / "app.db")
    outside.run("PRAGMA wal_autocheckpoint = 7")
    for number in range(60):
        (inside if number % 5 < 3 else outside).run(f"INSERT INTO t VALUES ({number})")
    assert respond()
    kill_and_release(cluster, first)
    with pytest.raises(SqliteError):
        outside.run("INSERT INTO t VALUES (60)")
    assert host().shell("sqlite3 app.db 'SELECT count(*) FROM t; PRAGMA integrity_check'") == "60\nok\n"
