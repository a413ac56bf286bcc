"""What a database holds, in a form in which Quorate's file and that of plain SQLite must be equal."""

import contextlib
import pathlib
import re
import sqlite3

from .files import read_content
from .schema import quote

FULL_TEXT = re.compile(r"CREATE VIRTUAL TABLE .*? USING (fts[345])\(")
# How the words of a full-text index are spread over these depends on when it was flushed.
SEGMENT_TABLES = ("data", "idx", "segdir", "segments", "stat")


def read_comparable(path: pathlib.Path) -> dict[str, list[str]]:
    """Returns the schema and the rows by table, and the words of each full-text index in place of
    its segments. May write to the file."""
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        schema = database.execute("SELECT name, sql FROM sqlite_schema WHERE type = 'table'").fetchall()
        database.text_factory = bytes
        content: dict[str, list[str]] = read_content(database)
        for name, sql in schema:
            if found := FULL_TEXT.match(sql):
                content[name] = read_words(database, name, found[1])
                for suffix in SEGMENT_TABLES:
                    content.pop(f"{name}_{suffix}", None)
            elif name == "sqlite_stat1":
                content[name] = sorted(map(repr, database.execute("SELECT * FROM sqlite_stat1")))
    return content


def read_words(database: sqlite3.Connection, name: str, module: str) -> list[str]:
    words = f"fts5vocab(main, {quote(name)}, instance)" if module == "fts5" else f"fts4aux(main, {quote(name)})"
    database.execute("DROP TABLE IF EXISTS temp.words")
    database.execute(f"CREATE VIRTUAL TABLE temp.words USING {words}")
    try:
        return sorted(map(repr, database.execute("SELECT * FROM temp.words")))
    except sqlite3.Error as error:
        return [str(error)]
