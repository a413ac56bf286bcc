"""The fuzzer's reference has the server's version of SQLite, but none of its patches."""

import sqlite3
import subprocess

from tests.harness.paths import ROOT


def test_its_source_is_unaltered():
    assert sqlite3.sqlite_version == subprocess.getoutput(f"'{ROOT}/tools/sqlite_source.sh' --version")
    [[source]] = sqlite3.connect(":memory:").execute("SELECT sqlite_source_id()")
    assert "alt" not in source


def test_it_mishandles_nulls_in_a_not_null_column():
    """Once this fails, the server no longer needs its patch for them."""
    database = sqlite3.connect(":memory:")
    database.executescript("""
        CREATE TABLE t (id INTEGER PRIMARY KEY, a UNIQUE);
        INSERT INTO t VALUES (1, NULL), (2, NULL), (3, NULL), (4, 7);
        PRAGMA writable_schema = ON;
        UPDATE sqlite_schema SET sql = replace(sql, 'UNIQUE', 'UNIQUE NOT NULL');
        PRAGMA writable_schema = RESET""")
    assert database.execute("SELECT id FROM t WHERE a IS NULL").fetchall() == []
    assert len(database.execute("SELECT id FROM t WHERE a < 0").fetchall()) == 3
    database.execute("DELETE FROM t WHERE id = 1")
    assert database.execute("SELECT id FROM t ORDER BY a").fetchall() == [(1,), (3,), (4,)]
