"""A dump sets the AUTOINCREMENT counters of its own tables, and of no others."""

import contextlib
import sqlite3
import subprocess
from collections.abc import Callable

from conftest import BINARY, Server
from test_dumps import outcome

COUNTERS = "SELECT name, seq FROM sqlite_sequence ORDER BY name"


def counted(name: str) -> list[str]:
    return [
        f"CREATE TABLE {name} (id INTEGER PRIMARY KEY AUTOINCREMENT)",
        f"INSERT INTO {name} VALUES (1), (50)",
        f"DELETE FROM {name} WHERE id = 50",
    ]


def dump_of(name: str) -> str:
    with contextlib.closing(sqlite3.connect(":memory:")) as source:
        source.executescript(";".join(counted(name)))
        return "\n".join(source.iterdump()) + "\n"


def test_other_tables_keep_their_counters(make_server: Callable[[], Server]) -> None:
    server = make_server()
    server.must_write(*counted("own"))
    pragma = "PRAGMA foreign_keys=OFF;\n"
    assert outcome(server, dump_of("Api")) is None
    assert outcome(server, dump_of("first") + dump_of("second"), progress="true") is None
    assert outcome(server, pragma + dump_of("more") + "DELETE FROM more;") is None
    for script in (dump_of("shell"), pragma + dump_of("streamed")):
        subprocess.run([BINARY, "sql", "--url", server.url], input=script, text=True, check=True)
    names = ["Api", "first", "more", "own", "second", "shell", "streamed"]
    assert server.rows(COUNTERS) == [[name, 50] for name in names]

    # Without tables, it is somebody's own statement.
    assert outcome(server, pragma + "BEGIN TRANSACTION; DELETE FROM sqlite_sequence; COMMIT;") is None
    assert server.rows(COUNTERS) == []
