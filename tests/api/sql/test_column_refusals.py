"""ALTER COLUMN rounds no whole number, and says how to keep a key."""

import pytest
from conftest import Server, assert_problem


def fill(server: Server, column: str, value: str) -> None:
    server.must_write("DROP TABLE IF EXISTS t", f"CREATE TABLE t ({column})", f"INSERT INTO t VALUES (1), ({value})")


@pytest.mark.parametrize(
    ("old", "value", "new"),
    [
        ("TEXT", "'12345678901234567891'", "INTEGER"),
        ("TEXT", "' -09223372036854775809 '", "DECIMAL"),
        ("TEXT", "'9007199254740993.0'", "INTEGER"),
        ("TEXT", "'9007199254740993'", "REAL"),
        ("INTEGER", "9007199254740993", "REAL"),
        ("", "-9007199254740993", "DOUBLE"),
    ],
)
def test_rounding_is_refused(shared_server: Server, old: str, value: str, new: str) -> None:
    fill(shared_server, f"v {old}", value)
    problem = assert_problem(shared_server.write(f"ALTER TABLE t ALTER COLUMN v TO v {new}"), 422, "constraint_failed")
    assert "would round" in problem["detail"] and "with rowid = 2" in problem["detail"]
    assert shared_server.rows("SELECT quote(v) FROM t WHERE rowid = 2") == [[value]]


@pytest.mark.parametrize(
    ("value", "new", "stored"),
    [
        ("'9223372036854775807'", "INTEGER", "integer"),
        ("'9007199254740992'", "REAL", "real"),
        ("'0.12345678901234567891'", "REAL", "real"),
        ("'12345678901234567891 apples'", "INTEGER", "text"),
    ],
)
def test_other_values_are_converted(shared_server: Server, value: str, new: str, stored: str) -> None:
    fill(shared_server, "v TEXT", value)
    shared_server.must_write(f"ALTER TABLE t ALTER COLUMN v TO v {new}")
    assert shared_server.rows("SELECT typeof(v) FROM t WHERE rowid = 2") == [[stored]]


@pytest.mark.parametrize("old", ["TEXT PRIMARY KEY", "TEXT UNIQUE", "INTEGER PRIMARY KEY AUTOINCREMENT"])
def test_a_key_must_be_repeated(shared_server: Server, old: str) -> None:
    fill(shared_server, f"v {old}", "2")
    refused = shared_server.write(f"ALTER TABLE t ALTER COLUMN v TO v {old.split()[0]} NOT NULL")
    assert "repeat the column's PRIMARY KEY, AUTOINCREMENT or UNIQUE" in refused.json()["detail"]
    shared_server.must_write(f"ALTER TABLE t ALTER COLUMN v TO v {old} NOT NULL")
