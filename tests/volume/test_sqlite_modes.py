"""No acknowledged commit is lost, however SQLite is built and set up."""

import itertools

import pytest
from ownership import kill_and_release
from unsent import Unsent

# isort: split
from mounts import PYTHON_CONNECTION
from sqlite_builds import BUILDS, SOURCES, python_with

# SQLCipher computes a frame's checksum after encrypting its page, and SQLite3 Multiple Ciphers before.
CIPHERS = {
    "sqlcipher": [*python_with("sqlite_ciphers"), "-c",
                  PYTHON_CONNECTION[-1].replace("import sqlite3", "import sqlcipher3 as sqlite3")],
    "multiple-ciphers": [*python_with("sqlite_ciphers"), SOURCES / "apsw_connection.py"],
}
PROGRAMS = BUILDS | CIPHERS
# A raw key spares the key derivation.
KEY = f"\"x'{'5a' * 32}'\""
MODES = list(itertools.product(["delete", "truncate", "persist", "memory", "off", "wal"], ["normal", "exclusive"],
                               ["off", "normal", "full", "extra"]))
ROWS = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {}) "
FILL = ROWS.format(60) + "INSERT INTO t SELECT 5, zeroblob(3000) FROM n"
WAL = "PRAGMA journal_mode = WAL"
BLANKING = [WAL, "BEGIN", "INSERT INTO t VALUES (1, 1)", "SAVEPOINT a", FILL,
            "UPDATE t SET b = randomblob(3000) WHERE rowid > 20", "ROLLBACK TO a", "COMMIT"]
# Each ends with a commit.
PATTERNS = {
    "blank_checksums": BLANKING,
    "after_blank_checksums": [*BLANKING, "INSERT INTO t VALUES (2, 2)", FILL],
    "restart_after_blank_checksums": [*BLANKING, "PRAGMA wal_checkpoint", "INSERT INTO t VALUES (2, 2)"],
    "rewritten_frames": [WAL, "BEGIN", FILL, "UPDATE t SET n = 2", "COMMIT"],
    "over_rolled_back_frames": [WAL, FILL, "SAVEPOINT a", "UPDATE t SET n = 6", "UPDATE t SET n = 7", "ROLLBACK TO a",
                                "UPDATE t SET n = 8 WHERE rowid = 60", "RELEASE a"],
    "mapped_wal": ["PRAGMA mmap_size = 9999999", WAL, FILL, "PRAGMA wal_checkpoint(TRUNCATE)", "UPDATE t SET n = 2"],
    "mapped_without_journal": ["PRAGMA mmap_size = 9999999", "PRAGMA journal_mode = OFF",
                               "INSERT INTO t VALUES (1, zeroblob(9000))", "UPDATE t SET n = 2"],
    "stale_journal": ["PRAGMA locking_mode = EXCLUSIVE", "PRAGMA journal_mode = PERSIST", "INSERT INTO t VALUES (1, 1)",
                      "PRAGMA journal_mode = MEMORY", "UPDATE t SET n = 2"],
    "after_wal": [WAL, "INSERT INTO t VALUES (1, 1)", "PRAGMA journal_mode = OFF",
                  "INSERT INTO t VALUES (2, zeroblob(9000))"],
}
SUMMARY = "SELECT n, count(*) FROM t GROUP BY n"


def attach(path, schema, build):
    key = KEY.replace("'", "''").replace('"', "'")
    return f"ATTACH '{path}' AS {schema}" + (f" KEY {key}" if build in CIPHERS else "")


def flags_of(build):
    """An encrypted database's WAL index is replicated, whenever the kernel writes it back. It would count as unsent."""
    return ["--local", "*-shm"] if build in CIPHERS else []


def modes_of(build):
    """An encrypted database without a journal cannot be recognised, and relies on fsync."""
    return [mode for mode in MODES if not (build in CIPHERS and mode[0] in ("memory", "off") and mode[2] == "off")]


@pytest.mark.parametrize("sync", ["commit", "fsync"])
@pytest.mark.parametrize("build", PROGRAMS)
def test_every_mode_keeps_its_commits(cluster, host, connect, tmp_path, build, sync):
    first = host("--sync", sync, *flags_of(build))
    unsent = Unsent(cluster, first, connect)
    writer = connect(tmp_path / "main.db", program=PROGRAMS[build])
    for journal, locking, synchronous in modes_of(build):
        file = f"{journal}_{locking}_{synchronous}"
        writer.run(attach(first / file, file, build), f"PRAGMA {file}.synchronous = OFF")
        assert writer.value(f"PRAGMA {file}.locking_mode = {locking}") == locking
        # better-sqlite3 is defensive, and keeps its journal.
        assert writer.value(f"PRAGMA {file}.journal_mode = {journal}") == journal or (
            build, journal) == ("better-sqlite3", "off")
        writer.run(f"CREATE TABLE {file}.t (a)", f"PRAGMA {file}.synchronous = {synchronous}",
                   f"INSERT INTO {file}.t VALUES (7)")
        assert unsent.count() == 0, file
        # The WALs come last, and stay open for the next host to recover.
        if journal != "wal":
            writer.run(f"DETACH {file}")
    kill_and_release(cluster, first)
    second = host()
    assert second.shell("head -c 6 delete_normal_full").startswith("SQLite") == (build in BUILDS)
    reader = connect(tmp_path / "other.db", program=PROGRAMS[build])
    for file in map("_".join, modes_of(build)):
        assert reader.run(attach(second / file, "d", build), "SELECT a FROM d.t") == [[7]], file
        reader.run("DETACH d")


@pytest.mark.parametrize("build", ["debian", "apsw-3.55", "multiple-ciphers"])
def test_unusual_commits_are_kept_and_open_transactions_are_not(cluster, host, connect, build):
    def opened(owner, file):
        connection = connect(owner / file, program=PROGRAMS[build])
        connection.run(f"PRAGMA key = {KEY}", "PRAGMA synchronous = OFF", "PRAGMA cache_size = 10")
        return connection

    first = host(*flags_of(build))
    unsent, expected = Unsent(cluster, first, connect), {}
    for file, statements in PATTERNS.items():
        has_wal = WAL in statements and file != "after_wal"
        if build in CIPHERS and not has_wal:
            continue
        writer = opened(first, file)
        writer.run("CREATE TABLE t (n, b)", *statements)
        assert unsent.count() == 0, file
        expected[file] = writer.run(SUMMARY)
        if has_wal:
            writer.run("BEGIN", FILL, "UPDATE t SET n = 9")
    copy = first.shell("cp blank_checksums copy; cp blank_checksums-wal copy-wal; cksum copy-wal")
    kill_and_release(cluster, first)
    second = host()
    assert second.shell("cksum copy-wal") == copy
    for file, summary in expected.items():
        reader = opened(second, file)
        assert (reader.run(SUMMARY), reader.value("PRAGMA integrity_check")) == (summary, "ok"), file
