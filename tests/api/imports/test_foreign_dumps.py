"""Dumps that count on foreign keys being off, or have things in another order than the sqlite3 shell."""

import contextlib
import os
import random
import sqlite3
import subprocess

import pytest
from conftest import BINARY
from test_dumps import dump_of, outcome, tables

SEEDS = int(os.environ.get("QUORATE_DUMP_SEEDS", "3"))
WAYS = pytest.mark.parametrize("way", ["whole", "in parts", "piped", "read"])
BEGIN = "BEGIN TRANSACTION;\n"
# By name, every child comes before its parent.
HARBOUR = """
CREATE TABLE ship (id INTEGER PRIMARY KEY AUTOINCREMENT, code TEXT NOT NULL, master REFERENCES crew, size AS (id * 2));
CREATE UNIQUE INDEX ship_code ON ship (code);
CREATE TABLE crew (id INTEGER PRIMARY KEY, ship REFERENCES ship ON DELETE CASCADE, boss REFERENCES crew);
CREATE TABLE "Berth ""A" (code TEXT PRIMARY KEY REFERENCES ship (code), note, upper AS (upper(note)) STORED)
  WITHOUT ROWID;
CREATE VIEW early AS SELECT * FROM late;
CREATE TRIGGER logs AFTER INSERT ON crew BEGIN INSERT INTO log VALUES (new.id); END;
CREATE TABLE log (id);
CREATE VIEW late AS SELECT code FROM ship;
CREATE TRIGGER adds INSTEAD OF INSERT ON late BEGIN INSERT INTO ship (code) VALUES (new.code); END;
INSERT INTO ship (id, code, master) VALUES (7, 'tern', 2), (9, 'gone', NULL);
DELETE FROM ship WHERE id = 9;
INSERT INTO crew VALUES (1, 7, 2), (2, 7, NULL);
INSERT INTO "Berth ""A" VALUES ('tern', 'it''s;' || char(10) || '.quit -- Zoë');
ANALYZE;
"""
SEARCH = """
CREATE TABLE note (id INTEGER PRIMARY KEY, body TEXT);
CREATE VIRTUAL TABLE words USING fts5(body, content=note, content_rowid=id);
CREATE VIRTUAL TABLE own USING fts5(body);
CREATE VIRTUAL TABLE a_terms USING fts5vocab(own, row);
CREATE VIRTUAL TABLE "Old Words" USING fts4(body);
CREATE VIRTUAL TABLE unused USING fts4(body);
CREATE VIRTUAL TABLE place USING rtree(id, x0, x1);
CREATE TRIGGER noted AFTER INSERT ON note BEGIN INSERT INTO words (rowid, body) VALUES (new.id, new.body); END;
INSERT INTO note VALUES (3, 'quick fox');
INSERT INTO own (rowid, body) VALUES (40, 'red fox');
INSERT INTO "Old Words" (docid, body) VALUES (8, 'lazy dog');
INSERT INTO place VALUES (1, 0, 10), (2, 20, 30);
"""
SEARCHES = [
    "SELECT rowid, body FROM words('fox')",
    "SELECT rowid, body FROM own('fox')",
    "SELECT * FROM a_terms",
    "SELECT docid FROM \"Old Words\" WHERE body MATCH 'dog'",
    "SELECT id FROM place WHERE x0 < 5",
    "SELECT name FROM sqlite_master WHERE name NOT LIKE 'sqlite%' ORDER BY name",
    "PRAGMA integrity_check",
]


def quoted(name):
    return '"' + name.replace('"', '""') + '"'


@contextlib.contextmanager
def database(script, path=":memory:"):
    """Yields plain SQLite after the script, with foreign keys off as they are by default."""
    with contextlib.closing(sqlite3.connect(path)) as connection:
        connection.executescript(script)
        yield connection


def reader(connection):
    return lambda sql: [list(row) for row in connection.execute(sql)]


def iterdump(script):
    with database(script) as source:
        return "\n".join(source.iterdump()) + "\n"


def browser_dump(script, overwrites=False):
    """The order of DB Browser for SQLite: all tables by name, their rows, and then views, indexes and triggers."""
    with database(script) as source:
        objects = source.execute(
            "SELECT type, name, sql FROM sqlite_master WHERE name NOT LIKE 'sqlite%' ORDER BY name"
        ).fetchall()

        def definitions(wanted):
            for kind, name, sql in objects:
                if kind == wanted and overwrites:
                    yield f"DROP {kind.upper()} IF EXISTS {quoted(name)};\n{sql};"
                elif kind == wanted:
                    yield sql.replace(kind.upper(), kind.upper() + " IF NOT EXISTS", 1) + ";"

        lines = [*definitions("table")]
        for table in (quoted(name) for kind, name, _ in objects if kind == "table"):
            columns = [quoted(row[1]) for row in source.execute(f"PRAGMA table_info({table})")]
            rows = source.execute(f"SELECT {','.join(f'quote({column})' for column in columns)} FROM {table}")
            if values := ",\n ".join(f"({','.join(row)})" for row in rows):
                lines.append(f"INSERT INTO {table} ({','.join(columns)}) VALUES {values};")
        lines += [*definitions("view"), *definitions("index"), *definitions("trigger")]
    return BEGIN + "\n".join(lines) + "\nCOMMIT;\n"


def content(rows):
    """Returns the schema and all rows, given a function that runs a query."""
    schema = rows("SELECT type, name, tbl_name, sql FROM sqlite_master WHERE name NOT LIKE 'sqlite%' ORDER BY name")
    names = [name for kind, name, _, _ in schema if kind in ("table", "view")]
    if any("AUTOINCREMENT" in sql for *_, sql in schema):
        names.append("sqlite_sequence")
    return schema, {name: sorted(rows("SELECT * FROM " + quoted(name)), key=repr) for name in names}


def assert_as_in_sqlite(server, dump):
    with database(dump) as loaded:
        assert content(server.rows) == content(reader(loaded))


@pytest.fixture
def load(server, tmp_path):
    """load(dump, way) returns the error message, or None. The database is emptied afterwards."""

    def run(dump, way):
        if way in ("whole", "in parts"):
            problem = outcome(server, dump, **({} if way == "whole" else {"progress": "true"}))
            return problem and problem["detail"]
        (tmp_path / "dump.sql").write_bytes(dump.encode())
        data = b".read dump.sql\n" if way == "read" else dump.encode()
        command = [BINARY, "sql", "--url", server.url]
        done = subprocess.run(command, input=data, cwd=tmp_path, capture_output=True, check=False, timeout=300)
        assert done.stdout == b"" and done.returncode == int(done.stderr != b""), done.stderr
        return done.stderr.decode() or None

    yield run
    clear(server)


def clear(server):
    listed = server.get("/v1/tables").json()["tables"]
    drops = [f"DROP {'VIEW' if each['kind'] == 'view' else 'TABLE'} {quoted(each['name'])}" for each in listed]
    assert outcome(server, "; ".join(["PRAGMA foreign_keys = OFF", *drops])) is None


@WAYS
@pytest.mark.parametrize("write", [iterdump, browser_dump])
def test_children_may_come_first(server, load, write, way):
    dump = write(HARBOUR)
    assert load(dump, way) is None
    assert_as_in_sqlite(server, dump)
    assert server.write("INSERT INTO crew VALUES (3, 8, NULL)").status_code == 422


@WAYS
def test_a_dump_may_replace_its_tables(server, load, way):
    assert load(iterdump(HARBOUR + "INSERT INTO crew VALUES (3, 7, 1);"), way) is None
    dump = browser_dump(HARBOUR, overwrites=True)
    assert load(dump, way) is None
    assert_as_in_sqlite(server, dump)

    server.must_write(
        "CREATE TABLE cargo (ship REFERENCES ship ON DELETE CASCADE)",
        "INSERT INTO late VALUES ('new')",
        "INSERT INTO cargo VALUES (8)",
    )
    for start in ("", "PRAGMA foreign_keys=OFF;\n"):
        assert "a row of cargo refers to a missing one of ship" in load(start + dump, way)
    assert server.rows("SELECT code FROM cargo JOIN ship ON id = ship") == [["new"]]


@WAYS
def test_triggers_and_indexes_may_come_before_their_tables(server, load, way):
    statements = iterdump(HARBOUR).split(";\n")
    early = [each for each in statements if each.startswith(("CREATE TRIGGER", "CREATE UNIQUE INDEX"))]
    assert len(early) == 3
    assert (
        load(";\n".join([statements[0], *early, *(each for each in statements[1:] if each not in early)]), way) is None
    )
    assert_as_in_sqlite(server, iterdump(HARBOUR))


def newer_iterdump(script):
    """Later versions of Python insert the definition of a virtual table, and still list its rows."""
    lines = []
    with database(script) as source:
        for line in source.iterdump():
            found = source.execute(
                "SELECT quote(name), quote(sql) FROM sqlite_master WHERE rootpage = 0 AND "
                "type = 'table' AND sql || ';' = ?",
                [line],
            ).fetchone()
            entry = "INSERT INTO sqlite_master(type,name,tbl_name,rootpage,sql)VALUES('table',{0},{0},0,{1});"
            lines.append(entry.format(*found) if found else line)
    return "\n".join([lines[0], "PRAGMA writable_schema=ON;", *lines[1:-1], "PRAGMA writable_schema=OFF;", lines[-1]])


@pytest.mark.parametrize("way", ["whole", "in parts"])
@pytest.mark.parametrize("write", [iterdump, newer_iterdump, browser_dump, lambda script: browser_dump(script, True)])
def test_virtual_tables_load_from_their_shadow_tables(server, load, write, way):
    """SQLite cannot load these dumps, so they are compared with their source."""
    assert load(write(SEARCH), way) is None
    with database(SEARCH) as source:
        assert [server.rows(sql) for sql in SEARCHES] == [reader(source)(sql) for sql in SEARCHES]


def test_rows_for_a_virtual_table_are_skipped_only_if_they_are_repeated(server, load, tmp_path):
    with database(SEARCH, tmp_path / "app.db"):
        dump = dump_of(tmp_path / "app.db").replace("COMMIT;", "INSERT INTO own VALUES ('grey fox');\nCOMMIT;")
    assert load(dump, "whole") is None
    listing = (
        "CREATE VIRTUAL TABLE f USING fts5(a); CREATE TABLE IF NOT EXISTS f_data (id); INSERT INTO f VALUES ('x');"
    )
    assert load(BEGIN + listing + "COMMIT;", "whole") is None
    assert server.rows("SELECT (SELECT count(*) FROM own('fox')), (SELECT count(*) FROM f('x'))") == [[2, 1]]


@WAYS
def test_what_is_uncertain_is_refused(server, load, way):
    orphans = HARBOUR + "INSERT INTO crew VALUES (3, 404, NULL);"
    in_order = "CREATE TABLE a (id PRIMARY KEY); CREATE TABLE b (a REFERENCES a); INSERT INTO b VALUES (1);"
    assert "COMMIT" in load(iterdump(HARBOUR).removesuffix("COMMIT;\n"), way)
    assert tables(server) == []
    for dump in (iterdump(orphans), browser_dump(orphans), iterdump(in_order)):
        error = load(dump, way)
        assert "FOREIGN KEY constraint failed" in error and "PRAGMA foreign_keys=OFF;" in error
        assert tables(server) == []
        assert load("PRAGMA foreign_keys=OFF;\n" + dump, way) is None
        assert_as_in_sqlite(server, dump)
        clear(server)


@pytest.mark.parametrize("way", ["whole", "in parts", "piped"])
def test_foreign_keys_act_in_other_scripts(server, load, way):
    start = (
        "CREATE TABLE c (p REFERENCES p ON DELETE CASCADE);\nCREATE TABLE p (id INTEGER PRIMARY KEY);\n"
        "INSERT INTO p VALUES (1);\nINSERT INTO c VALUES (1);\n"
    )
    early = "INSERT INTO c VALUES (2);\nINSERT INTO p VALUES (2);\n"
    assert "ine 6: FOREIGN KEY" in load(BEGIN + start + early + "DELETE FROM p;\nCOMMIT;", way)
    assert "ine 6: FOREIGN KEY" in load(BEGIN + start + "INSERT INTO c VALUES (2);\nCOMMIT;", way)
    trigger = "CREATE TRIGGER t AFTER INSERT ON p BEGIN DELETE FROM p WHERE id < new.id; END; INSERT INTO p VALUES (2);"
    for rest in ("DELETE FROM p;", "INSERT OR REPLACE INTO p VALUES (1);", trigger):
        assert load(BEGIN + start + rest + "COMMIT;", way) is None
        assert server.rows("SELECT * FROM c") == []
        clear(server)


@pytest.mark.parametrize(("write", "way"), [(iterdump, "whole"), (iterdump, "piped"), (browser_dump, "read")])
def test_a_dump_of_several_parts(make_server, tmp_path, write, way):
    server = make_server("--max-body-bytes", "100000")
    dump = write(
        HARBOUR
        + """
        CREATE TABLE bill (ship REFERENCES ship, body);
        WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 5000)
        INSERT INTO bill SELECT 7, printf('%0500d;', i) FROM n;"""
    )
    (tmp_path / "dump.sql").write_bytes(dump.encode())
    if way == "whole":
        assert outcome(server, dump) is None
    else:
        command = [BINARY, "sql", "--url", server.url]
        broken = "\n" + dump.replace("COMMIT;", "INSERT INTO log VALUES (1, 2);\nCOMMIT;")
        failed = subprocess.run(command, input=broken, capture_output=True, text=True, check=False)
        assert failed.stderr.startswith(f"quorate: line {len(broken.splitlines()) - 1}: table log has 1 columns")
        assert tables(server) == []
        subprocess.run(command, input=".read dump.sql" if way == "read" else dump, cwd=tmp_path, text=True, check=True)
    assert_as_in_sqlite(server, dump)


def random_schema(rng):
    names = rng.sample(["a", "B", "c d", 'e"f', "select", "t", "zebra", "ü"], rng.randint(2, 6))
    script = ""
    for name in names:
        key, options = rng.choice([("", ""), (" AUTOINCREMENT", ""), ("", " WITHOUT ROWID")])
        action = rng.choice(["", "ON DELETE CASCADE", "ON UPDATE SET NULL", "DEFERRABLE INITIALLY DEFERRED"])
        parent = quoted(rng.choice(names)) + rng.choice(["", " (id)", " (code)"])
        script += f"""
            CREATE TABLE {quoted(name)} (id INTEGER PRIMARY KEY{key}, code INT, next REFERENCES {parent} {action},
              twice AS (id * 2) {rng.choice(["STORED", "VIRTUAL"])}){options};
            CREATE UNIQUE INDEX {quoted(name + " code")} ON {quoted(name)} (code);
            CREATE VIEW {quoted(name + " view")} AS SELECT * FROM {quoted(rng.choice(names))};"""
        rows = ", ".join(f"({i}, {i}, {rng.choice(['NULL', 1, 2, 3])})" for i in (1, 2, 3))
        script += f"INSERT INTO {quoted(name)} VALUES {rows};"
    return script


@pytest.mark.parametrize("seed", range(SEEDS))
def test_random_schemas(server, load, tmp_path, seed):
    rng = random.Random(seed)
    script = random_schema(rng)
    with database(script, tmp_path / "app.db"):
        dumps = [dump_of(tmp_path / "app.db"), iterdump(script), browser_dump(script, rng.random() < 0.5)]
    for dump in dumps:
        assert load(dump, rng.choice(["whole", "in parts", "piped"])) is None
        assert_as_in_sqlite(server, dump)
        clear(server)
