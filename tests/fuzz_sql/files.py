"""The database files of stopped nodes, as SQLite itself reads them: each must be sound, and all
must be equal."""

import contextlib
import re
import shutil
import sqlite3
import zlib

from .cluster import Finding

# Statistics belong to each node; so does what Quorate notes down in _cluster_meta.
OWN_TABLES = ("_cluster_meta", "sqlite_stat1", "sqlite_stat4")
MAX_SHOWN = 3
# What ordinary statements can lead to in a sound file: values that ALTER TABLE or a conflict clause
# let in, and indexes of virtual tables that clients have written to. All copies must agree.
HARMLESS = re.compile(
    rb" value in |CHECK constraint failed in | inverted index for |In RTree |^fts5: "
)


def compare_files(files, folder):
    """`files` are paths by node; copies of them are made in `folder`, for full-text indexes are
    checked by writing to them. Returns a Finding or None; one of damage only if all are equal."""
    contents, damaged = {}, None
    for node, path in files.items():
        copy = folder / f"{node}-copy.db"
        copy_database(path, copy)
        with contextlib.closing(sqlite3.connect(copy, isolation_level=None)) as database:
            database.text_factory = bytes
            pages = read_pages(database)
            if damage := find_damage(database):
                damaged = damaged or Finding("damage", f"{node}: {damage[:MAX_SHOWN]}")
            # The rows of a damaged file may be unreadable.
            contents[node] = pages if damage and pages else read_content(database) | pages
    first, *others = contents
    for other in others:
        if difference := find_difference(contents[first], contents[other]):
            return Finding("files", f"{first} and {other}: {difference}")
    return damaged


def copy_database(path, copy):
    for suffix in ("", "-wal"):
        if path.with_name(path.name + suffix).exists():
            shutil.copyfile(path.with_name(path.name + suffix), f"{copy}{suffix}")


def find_damage(database, table=None):
    """What integrity_check says of all tables or of one. `database` must return text as bytes."""
    return [
        text
        for text, in database.execute(f"PRAGMA integrity_check({table or 1000})")
        if text != b"ok" and not HARMLESS.search(text)
    ]


def read_pages(database):
    """The pages of a node's database, without what each node writes for itself."""
    columns = {row[1] for row in database.execute("PRAGMA table_info(_cluster_meta)")}
    if b"pages_digest" not in columns:
        return {}
    pages = database.execute(
        "SELECT pgno, data FROM sqlite_dbpage WHERE pgno != "
        "(SELECT rootpage FROM sqlite_schema WHERE name = '_cluster_meta')"
    )
    common = ((n, data[:24] + data[28:92] + data[100:] if n == 1 else data) for n, data in pages)
    return {"(pages)": [f"page {n}: {zlib.crc32(data)}" for n, data in common]}


def read_content(database):
    """Rows by table, among them those behind virtual tables; the schema; and what each virtual
    table says of itself."""
    schema = database.execute(
        "SELECT name, type, tbl_name, sql, rootpage FROM sqlite_schema"
    ).fetchall()
    content = {
        "sqlite_schema": sorted(
            repr(row[:4]) for row in schema if row[0].decode() not in OWN_TABLES
        )
    }
    for name, kind, _, sql, page in schema:
        name = name.decode()
        if kind != b"table" or name in OWN_TABLES:
            continue
        quoted = '"' + name.replace('"', '""') + '"'
        if page:
            content[name] = read_rows(database, name, quoted)
        else:
            content[name] = [check_virtual(database, quoted, sql.decode().lower())]
    return content


def read_rows(database, name, quoted):
    columns = {
        row[1].lower() for row in database.execute("SELECT * FROM pragma_table_xinfo(?)", [name])
    }
    [without_row_id] = database.execute(
        "SELECT wr FROM pragma_table_list WHERE schema = 'main' AND name = ?", [name]
    ).fetchone()
    row_id = next(
        (each for each in ("rowid", "_rowid_", "oid") if each.encode() not in columns), None
    )
    # SQLite finds the numbers of AUTOINCREMENT by the table's name.
    has_row_id = row_id and not without_row_id and name != "sqlite_sequence"
    first = f"{row_id}, " if has_row_id else ""
    return sorted(map(repr, database.execute(f"SELECT {first}* FROM {quoted}")))


def check_virtual(database, quoted, sql):
    """What its own check says. An index that a client has misused may say that it is malformed;
    then all must say so."""
    try:
        if "using rtree" in sql:
            return repr(database.execute(f"SELECT rtreecheck({quote_as_text(quoted)})").fetchall())
        if "using fts5vocab" in sql or "using fts4aux" in sql:
            return ""
        database.execute(f"INSERT INTO {quoted} ({quoted}) VALUES ('integrity-check')")
        return "ok"
    except sqlite3.Error as error:
        return str(error)


def quote_as_text(quoted):
    return "'" + quoted[1:-1].replace('""', '"').replace("'", "''") + "'"


def find_difference(left, right):
    """In words, or None."""
    if left.keys() != right.keys():
        return f"only one has the tables {sorted(left.keys() ^ right.keys())}"
    for name, rows in left.items():
        if rows != right[name]:
            only = [
                sorted(set(one) - set(other))[:MAX_SHOWN]
                for one, other in ((rows, right[name]), (right[name], rows))
            ]
            return (
                f"{name} has {len(rows)} and {len(right[name])} rows; "
                f"only the one has {only[0]}, only the other {only[1]}"
            )
    return None
