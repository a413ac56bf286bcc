"""Ways in which SQLite writes its files that a mount could mistake."""

import os
import subprocess
import sys

import pytest
from mounts import PATIENCE_S, SqliteError, quorate, rows
from sqlite_builds import all_builds

from tests.harness.commands import run

ROWS = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {}) "

# One thread checkpoints while another one writes.
THREADS = """
import sqlite3, sys, threading
def connect():
    return sqlite3.connect(sys.argv[1], isolation_level=None, timeout=60)
def checkpoint():
    database = connect()
    while True:
        database.execute("PRAGMA wal_checkpoint")
writer = connect()
writer.execute("CREATE TABLE t (a)")
threading.Thread(target=checkpoint, daemon=True).start()
for _ in range(150):
    writer.execute("INSERT INTO t VALUES (zeroblob(30000))")
    threading.Event().wait(0.01)
"""


@all_builds
def test_a_commit_after_a_large_rollback_to_reaches_the_cluster(cluster, name, mount, connect, build):
    """Older versions leave wrong checksums in its frames."""
    application = connect(mount() / name, program=build)
    application.run("CREATE TABLE k (v)", "CREATE TABLE big (id INTEGER PRIMARY KEY, b)", "BEGIN",
                    "INSERT INTO k VALUES (1)", "SAVEPOINT a",
                    ROWS.format(2000) + "INSERT INTO big SELECT i, zeroblob(3000) FROM n",
                    "UPDATE big SET b = randomblob(3000) WHERE id > 100", "ROLLBACK TO a", "COMMIT")
    assert rows(cluster, name, "SELECT v FROM k") == [[1]]
    application.run("INSERT INTO k VALUES (2)")
    assert rows(cluster, name, "SELECT v FROM k") == [[1], [2]]


@all_builds
def test_a_frame_that_was_rolled_back_is_no_commit(cluster, name, mount, connect, build):
    """The commit's header lands before an old copy of its own page."""
    application = connect(mount() / name, program=build)
    application.run("CREATE TABLE t (id INTEGER PRIMARY KEY, n, b)",
                    ROWS.format(1000) + "INSERT INTO t SELECT i, 5, zeroblob(3000) FROM n",
                    "UPDATE t SET n = 7 WHERE id = 500", "SAVEPOINT a", "UPDATE t SET n = 6", "ROLLBACK TO a",
                    "UPDATE t SET n = 6 WHERE id = 1", "RELEASE a")
    assert rows(cluster, name, "SELECT id, n FROM t WHERE n <> 5") == [[1, 6], [500, 7]]


@all_builds
def test_a_page_that_was_overwritten_and_rolled_back_is_not_the_commits(cluster, name, mount, connect, build):
    """The last write before the commit's header is then to its page, as if SQLite wrote pages first."""
    connect(mount() / name, program=build).run(
        "CREATE TABLE t (n, b)", ROWS.format(60) + "INSERT INTO t SELECT 5, zeroblob(3000) FROM n",
        "PRAGMA cache_size = 10", "SAVEPOINT a", "UPDATE t SET n = 6", "UPDATE t SET n = 7", "ROLLBACK TO a",
        "UPDATE t SET n = 8 WHERE rowid = 60", "RELEASE a")
    assert rows(cluster, name, "SELECT rowid, n FROM t WHERE n <> 5") == [[60, 8]]


@all_builds
def test_pages_that_spill_and_change_again_are_committed_as_they_end(cluster, name, mount, connect, build):
    connect(mount() / name, program=build).run(
        "CREATE TABLE t (n, b)", "PRAGMA cache_size = 10", "BEGIN",
        ROWS.format(600) + "INSERT INTO t SELECT 1, zeroblob(3000) FROM n", "UPDATE t SET n = 2", "COMMIT")
    assert rows(cluster, name, "SELECT n, count(*) FROM t GROUP BY n") == [[2, 600]]


@pytest.mark.skipif(os.getuid() != 0, reason="it takes root to make a namespace")
def test_a_writer_beside_a_checkpoint_is_no_checkpoint(cluster, name, mount):
    """A mount in another container cannot tell the application's threads apart."""
    host = mount(prefix=["unshare", "--pid", "--fork", "--kill-child"])
    python(THREADS, host / name)
    assert rows(cluster, name, "SELECT count(*) FROM t") == [[150]]


def python(script, *arguments):
    return run(sys.executable, "-c", script, *arguments).stdout.split()


def test_the_wal_does_not_restart_during_a_checkpoint(name, mount, connect):
    """Older versions of SQLite would then hide the new frames from readers."""
    host = mount()
    application = connect(host / name)
    application.run("CREATE TABLE t (a)", "PRAGMA wal_checkpoint")
    checkpoint = "import fcntl, sys; fcntl.lockf(f := open(sys.argv[1], 'r+'), fcntl.LOCK_EX, 1, 121); print(); input()"
    with subprocess.Popen([sys.executable, "-uc", checkpoint, host / f"{name}-shm"], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as checkpointer:
        checkpointer.stdout.readline()
        application.run("INSERT INTO t VALUES (1)")
        checkpointer.communicate(b"\n", timeout=PATIENCE_S)
    assert application.run("PRAGMA wal_checkpoint") == [[0, 3, 3]]
    assert application.run("INSERT INTO t VALUES (2)", "PRAGMA wal_checkpoint") == [[0, 1, 1]]


def test_frames_that_pad_a_commit_are_no_further_commits(cluster, mount, connect, tmp_path):
    connect(tmp_path / "small.db").run("PRAGMA page_size = 512", "CREATE TABLE t (a)")
    quorate(cluster, "db", "create", "small.db", "--file", tmp_path / "small.db")
    padding = """
import sqlite3, sys
database = sqlite3.connect(f"file:{sys.argv[1]}?psow=0", uri=True, isolation_level=None)
database.executescript("PRAGMA synchronous = FULL; INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)")
print(database.execute("PRAGMA wal_checkpoint").fetchone()[1])
"""
    host, before = mount(), cluster.leader().status()["commit_index"]
    [frames] = python(padding, host / "small.db")
    assert int(frames) > 10 and cluster.leader().status()["commit_index"] - before < 8
    assert rows(cluster, "small.db", "SELECT a FROM t") == [[1], [2]]


def test_a_process_that_reads_its_own_files_keeps_its_locks(cluster, name, mount):
    careless = """
import sqlite3, subprocess, sys
database = sqlite3.connect(sys.argv[1], isolation_level=None)
database.executescript("CREATE TABLE t (a); PRAGMA wal_checkpoint(TRUNCATE); BEGIN; INSERT INTO t VALUES ('careless')")
for suffix in ("", "-wal", "-shm"):
    open(sys.argv[1] + suffix, "rb").close()
other = subprocess.run(["sqlite3", sys.argv[1], "INSERT INTO t VALUES ('other')"], capture_output=True, text=True)
print("locked" in other.stderr)
database.execute("COMMIT")
"""
    assert python(careless, mount() / name) == ["True"]
    assert rows(cluster, name, "SELECT a FROM t") == [["careless"]]


def test_a_process_that_has_lost_its_locks_ends_the_open_connections(cluster, name, mount, connect):
    careless = """
import os, pathlib, sqlite3, sys
database = sqlite3.connect(sys.argv[1], isolation_level=None)
database.executescript("CREATE TABLE t (a); BEGIN; INSERT INTO t VALUES ('careless')")
[index] = [link for link in pathlib.Path("/proc/self/fd").iterdir() if os.path.realpath(link).endswith("-shm")]
os.close(os.dup(int(index.name)))
try:
    database.execute("COMMIT")
except sqlite3.OperationalError as error:
    print(error.sqlite_errorname)
"""
    host = mount()
    assert python(careless, host / name) == ["SQLITE_IOERR_WRITE"]
    host.wait_log("open connections fail from now on")
    connect(host / name).run("INSERT INTO t VALUES ('other')")
    assert rows(cluster, name, "SELECT a FROM t") == [["other"]]


def test_connections_that_close_beside_another_are_not_taken_for_a_refused_setting(name, mount):
    host = mount()
    assert python("""
import sqlite3, sys
held = sqlite3.connect(sys.argv[1])
held.execute("CREATE TABLE t (a)")
for _ in range(3):
    brief = sqlite3.connect(sys.argv[1])
    print(*brief.execute("SELECT count(*) FROM t").fetchone())
    brief.close()
""", host / name) == ["0"] * 3
    assert "journal_mode" not in host.log()


def test_a_file_may_grow_in_chunks(name, mount):
    host = mount()
    done = subprocess.run(["sqlite3", host / name, ".filectrl chunk_size 1048576", "CREATE TABLE t (a)",
                           "INSERT INTO t VALUES (zeroblob(100000))", "PRAGMA wal_checkpoint(TRUNCATE)",
                           "PRAGMA integrity_check"], capture_output=True, text=True, timeout=PATIENCE_S)
    assert (done.stdout.split()[-2:], done.stderr) == (["0|0|0", "ok"], "")
    assert "refused" not in host.log()


def test_a_refused_exclusive_lock_keeps_nobody_out(name, mount, connect):
    host = mount()
    with pytest.raises(SqliteError, match="SQLITE_BUSY"):
        connect(host / name, 0).run("CREATE TABLE t (a)", "PRAGMA locking_mode = EXCLUSIVE", "INSERT INTO t VALUES (1)")
    assert connect(host / name, 0).run("SELECT a FROM t") == []


def test_a_stray_write_that_the_kernel_has_cached_ends_the_open_connections(cluster, name, mount, connect):
    host = mount()
    application = connect(host / name, 0)
    application.run("CREATE TABLE t (a)", "PRAGMA wal_checkpoint", "PRAGMA user_version = 1", "BEGIN IMMEDIATE",
                    "INSERT INTO t VALUES (1)")
    stray = "import os, sys; os.pwrite(os.open(sys.argv[1], os.O_RDWR), bytes(4096), 4096)"
    assert subprocess.run([sys.executable, "-c", stray, host / name], timeout=PATIENCE_S).returncode != 0
    with pytest.raises(SqliteError, match="SQLITE_IOERR"):
        application.run("COMMIT")
    assert connect(host / name).run("INSERT INTO t VALUES (2)", "SELECT a FROM t") == [[2]]
    assert rows(cluster, name, "SELECT a FROM t") == [[2]]


def test_a_damaged_wal_index_is_not_rebuilt_under_open_connections(cluster, name, mount, connect):
    """The new index would equal the one at which the idle connection has filled its cache."""
    host = mount()
    idle = connect(host / name, 0)
    assert idle.run("SELECT name FROM sqlite_schema") == []
    connect(host / name).run("CREATE TABLE t (a)", "PRAGMA wal_checkpoint(TRUNCATE)")
    tear = "import mmap, os, sys; mmap.mmap(os.open(sys.argv[1], os.O_RDWR), 4096)[:4] = bytes(4)"
    subprocess.run([sys.executable, "-c", tear, host / f"{name}-shm"], timeout=PATIENCE_S, check=True)
    idle.send("CREATE TABLE other (b)")
    host.wait_log("its index is damaged")
    assert connect(host / name).run("SELECT name FROM sqlite_schema") == [["t"]]
    assert rows(cluster, name, "SELECT name FROM sqlite_schema") == [["t"]]


def test_the_cache_is_private(name, mount, connect):
    host = mount()
    connect(host / name).run("CREATE TABLE t (a)")
    assert [file.stat().st_mode & 0o077 for file in host.cache.glob("*.db")] == [0]
