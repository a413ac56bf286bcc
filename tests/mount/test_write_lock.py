"""Who gets SQLite's write lock, and what the mount checks before its release returns."""

import itertools
import os
import signal
import subprocess
import sys

import pytest
from mounts import PATIENCE_S, SqliteError, rows

# Publishes one more frame, of which the mount has seen no commit.
UNKNOWN_SQLITE = """
import fcntl, mmap, os, struct, sys
file = os.open(sys.argv[1] + "-shm", os.O_RDWR)
index = mmap.mmap(file, 4096)
fcntl.lockf(file, fcntl.LOCK_EX, 1, 120)
for at in (16, 64):
    struct.pack_into("I", index, at, struct.unpack_from("I", index, at)[0] + 1)
try:
    fcntl.lockf(file, fcntl.LOCK_UN, 1, 120)
finally:
    print("acknowledged", flush=True)
"""

WRITER = """
import sqlite3, sys, time
database = sqlite3.connect(sys.argv[1], isolation_level=None, timeout=60)
print(database.execute("SELECT count(*) FROM t").fetchall(), flush=True)
input()
count = 0
while count < 60:
    database.execute("BEGIN IMMEDIATE")
    count = database.execute("INSERT INTO t VALUES (?)", sys.argv[2:]).lastrowid
    time.sleep(0.05)
    database.execute("COMMIT")
    time.sleep(0.005)
"""


def start(script, *arguments):
    return subprocess.Popen([sys.executable, "-c", script, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                            text=True)


def test_a_writer_that_publishes_what_the_cluster_lacks_is_killed(cluster, name, mount, connect):
    host = mount()
    bystander = connect(host / name)
    bystander.run("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)", "BEGIN", "SELECT * FROM sqlite_schema")
    writer = start(UNKNOWN_SQLITE, host / name)
    assert (writer.communicate(timeout=PATIENCE_S)[0], writer.returncode) == ("", -signal.SIGKILL)
    host.wait_log("published a commit that the cluster does not have")
    with pytest.raises(SqliteError):
        bystander.run("INSERT INTO t VALUES (2)")
    connect(host / name).run("INSERT INTO t VALUES (3)")
    assert rows(cluster, name, "SELECT a FROM t") == [[1], [3]]


@pytest.mark.skipif(os.getuid() != 0, reason="it takes root to make a namespace")
def test_such_a_writer_in_another_container_is_held(name, mount, connect):
    """An exclusive mount must not stop then, because that would let the call return."""
    host = mount("--exclusive", "--database", name, prefix=["unshare", "--pid", "--fork", "--kill-child"])
    connect(host / name).run("CREATE TABLE t (a)")
    writer = start(UNKNOWN_SQLITE, host / name)
    host.wait_log("held in its COMMIT")
    with pytest.raises(subprocess.TimeoutExpired):
        writer.wait(1)
    assert host.is_running
    writer.kill()
    host.close()
    assert writer.communicate(timeout=PATIENCE_S)[0] == ""


def test_the_writers_of_two_hosts_all_get_their_turns(cluster, name, mount, connect):
    hosts = [mount(), mount()]
    connect(hosts[0] / name).run("CREATE TABLE t (writer)")
    writers = [start(WRITER, host / name, label) for host, label in zip(itertools.cycle(hosts), "abcd")]
    assert all(writer.stdout.readline() for writer in writers)
    for writer in writers:
        print(file=writer.stdin, flush=True)
    for writer in writers:
        writer.communicate(timeout=PATIENCE_S)
        assert writer.returncode == 0
    counts = dict(rows(cluster, name, "SELECT writer, count(*) FROM t GROUP BY writer"))
    assert min(counts.values()) >= 6, counts
