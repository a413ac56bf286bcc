"""A host without a command gives up the volume, while programs have its files open."""

import signal
import sys

import pytest
from volumes import SHORT_LEASE_MS, SqliteError, quorate

# Speaks as a Connection does, and reads the start of a file for each statement.
READER = """
import json, os, sys
file = os.open(sys.argv[1], os.O_RDONLY)
for line in sys.stdin:
    try:
        print(json.dumps([[os.pread(file, 3, 0).decode()]]), flush=True)
    except OSError as error:
        print(json.dumps(error.strerror), flush=True)
"""
SETTINGS = {"journal": ["PRAGMA journal_mode = DELETE"], "wal": ["PRAGMA journal_mode = WAL"],
            "mapped": ["PRAGMA mmap_size = 1000000"],
            "mapped_wal": ["PRAGMA journal_mode = WAL", "PRAGMA mmap_size = 1000000"]}


@pytest.mark.parametrize("end", ["pause", "move", "stop"])
def test_they_get_errors_instead_of_old_content(cluster, name, host, standby, connect, end):
    owner = host(**{"lease_ms": SHORT_LEASE_MS} if end == "pause" else {})
    owner.shell("echo old > file")
    readers = [connect(owner.path / "file", program=[sys.executable, "-c", READER])]
    for database, settings in SETTINGS.items():
        readers.append(connect(owner.path / database))
        readers[-1].run(*settings, "CREATE TABLE t AS SELECT 'old'")
    readers[-1].run("PRAGMA wal_checkpoint(TRUNCATE)")
    assert {each.value("SELECT * FROM t") for each in readers} == {"old"}
    successor = standby()
    if end == "pause":
        owner.process.send_signal(signal.SIGSTOP)
        successor.wait_owner()
        owner.process.send_signal(signal.SIGCONT)
    elif end == "move":
        quorate(cluster, "volume", "move", name)
    assert owner.stop() == 0 if end == "stop" else owner.wait_standby()
    for each in readers * 2:
        with pytest.raises(SqliteError, match="I/O error|not connected|locking protocol"):
            each.run("SELECT * FROM t")
    successor.wait_owner()
    for database in SETTINGS:
        assert connect(successor.path / database).value("SELECT * FROM t") == "old"
