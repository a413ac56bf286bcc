"""ALTER TABLE checks the rows that exist. Files from libSQL and release 0.3 may have rows that nothing has checked."""

import contextlib
import sqlite3
import subprocess

import pytest
from conftest import BINARY, Server, assert_problem
from test_dumps import outcome

# The constraints, and the text that takes their place while the rows are written.
LATER = {"NOT NULL ON CONFLICT ABORT": "/*1*/", "NOT NULL": "/*2*/", "CHECK (age > 0)": "/*3*/"}
TABLES = """
CREATE TABLE person (id INTEGER PRIMARY KEY, name TEXT /*2*/, mail TEXT UNIQUE /*1*/, age INT /*3*/, kept NOT NULL);
CREATE INDEX by_name ON person (name);
INSERT INTO person VALUES (1, 'Ann', 'a', 30, 0), (2, NULL, NULL, -1, 0), (3, 'Cy', 'c', 40, 0), (4, NULL, NULL, 5, 0);
CREATE TABLE pair (a /*2*/, b /*2*/, note, PRIMARY KEY (a, b));
INSERT INTO pair VALUES (NULL, 1, 'y'), (NULL, 1, 'x'), (1, 1, 'z');
CREATE TABLE tied (id INTEGER PRIMARY KEY, code /*2*/ UNIQUE, a /*2*/, b /*2*/, n, UNIQUE (a, b));
INSERT INTO tied VALUES (1, NULL, 1, NULL, 5), (2, NULL, 1, NULL, 9), (3, NULL, 1, NULL, 2), (4, 'x', 1, 1, 0),
  (5, 'y', 0, 1, 0);
CREATE TABLE sound (a NOT NULL CHECK (a > 0));
INSERT INTO sound VALUES (1);
"""
QUERIES = [
    "SELECT * FROM person",
    "SELECT id FROM person WHERE name IS NULL",
    "SELECT id FROM person WHERE mail IS NULL ORDER BY id",
    "SELECT id FROM person WHERE mail IS (SELECT NULL) ORDER BY id",
    "SELECT id FROM person WHERE name IS NOT NULL ORDER BY id",
    "SELECT id FROM person INDEXED BY by_name WHERE name < 'B'",
    "SELECT count(name), min(name), 'x' NOT IN (SELECT name FROM person) FROM person",
    "SELECT id FROM person ORDER BY mail NULLS FIRST, age DESC",
    "SELECT note FROM pair WHERE a IS NULL AND b = 1 ORDER BY note",
    "SELECT note FROM pair ORDER BY a NULLS FIRST, b, note",
]


def answers(path):
    with contextlib.closing(sqlite3.connect(path)) as connection:
        return [[list(row) for row in connection.execute(sql)] for sql in QUERIES]


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    """A server with such a file. `wanted` has what SQLite answers while it knows nothing of the constraints."""
    folder = tmp_path_factory.mktemp("old")
    with contextlib.closing(sqlite3.connect(folder / "app.db", isolation_level=None)) as source:
        source.executescript(TABLES)
        wanted = answers(folder / "app.db")
        source.execute("PRAGMA writable_schema = ON")
        for constraint, mark in LATER.items():
            source.execute("UPDATE sqlite_master SET sql = replace(sql, ?, ?)", [mark, constraint])
    server = Server(folder).start()
    server.wanted = wanted
    try:
        restored = server.post_raw("/v1/restore", (folder / "app.db").read_bytes(), "application/octet-stream")
        assert restored.ok, restored.text
        yield server
    finally:
        assert server.stop() == 0


def ids(server, **options):
    found = []
    while True:
        page = server.get("/v1/tables/person/rows", params={"limit": 1, **options})
        assert page.ok, page.text
        found += [row["id"] for row in page.json()["rows"]]
        if not page.json().get("next_cursor"):
            return found
        options["cursor"] = page.json()["next_cursor"]


def test_queries_find_the_rows(old):
    assert [old.rows(sql) for sql in QUERIES] == old.wanted
    assert_problem(old.write("INSERT INTO person VALUES (5, NULL, 'e', 1, 0)"), 422, "constraint_failed")


def test_filters_and_pages_find_the_rows(old):
    assert ids(old, name="is.null") == [2, 4]
    for column in ("name", "mail"):
        assert ids(old, order=column) == [2, 4, 1, 3]
        descending = ids(old, order=column + ".desc")
        assert descending[:2] == [3, 1] and sorted(descending[2:]) == [2, 4]


@pytest.mark.parametrize("limit", [1, 2, 9])
@pytest.mark.parametrize("order", ["code,n", "code.desc,n.desc", "code.nullslast,n", "a,b,n", "a.desc,b.desc,n.desc"])
def test_pages_order_the_nulls_of_a_unique_column(old, order, limit):
    found, options = [], {"order": order, "limit": limit}
    while options.get("cursor", True):
        page = old.get("/v1/tables/tied/rows", params=options).json()
        found += [[row["id"]] for row in page["rows"]]
        options["cursor"] = page.get("next_cursor")
    terms = order.replace(".desc", " DESC").replace(".nullslast", " NULLS LAST")
    assert found == old.rows(f"SELECT id FROM tied NOT INDEXED ORDER BY {terms}") and len(found) == 5


def test_their_dump_loads(old, make_server, tmp_path):
    dump = subprocess.run([BINARY, "sql", "--url", old.url, ".dump"], capture_output=True, text=True, check=True).stdout
    assert "kept NOT NULL" in dump and "sound (a NOT NULL CHECK (a > 0));\nINSERT" in dump
    subprocess.run(["sqlite3", "-bail", tmp_path / "copy.db"], input=dump, text=True, check=True)
    assert answers(tmp_path / "copy.db") == old.wanted
    copy = make_server()
    assert outcome(copy, dump, dry_run="true") is None
    assert "CHECK constraint" in outcome(copy, dump.replace('sound" VALUES(1)', 'sound" VALUES(0)'))["detail"]
    subprocess.run([BINARY, "sql", "--url", copy.url], input=dump, text=True, check=True)
    assert [copy.rows(sql) for sql in QUERIES] == old.wanted
    for row in ("5, NULL, 'e', 1, 0", "5, 'Eve', NULL, 1, 0", "5, 'Eve', 'e', 0, 0"):
        assert_problem(copy.write(f"INSERT INTO person VALUES ({row})"), 422, "constraint_failed")
    assert (
        outcome(copy, "PRAGMA ignore_check_constraints = ON; INSERT INTO sound VALUES (0)")["code"] == "forbidden_sql"
    )


def test_the_rows_can_be_mended_and_read_as_they_were(old):
    assert old.put("/v1/history", {"tables": ["person"]}).ok
    before = old.must_write("INSERT INTO sound VALUES (2)")["index"]
    old.must_write("DELETE FROM person WHERE id = 4")
    assert old.rows("SELECT id FROM person INDEXED BY sqlite_autoindex_person_1 WHERE mail IS NULL") == [[2]]
    mended = old.must_write("UPDATE person SET name = 'Bo', mail = 'b', age = 1 WHERE name IS NULL")
    assert mended["results"][0]["rows_affected"] == 1
    assert old.rows("PRAGMA integrity_check(person)") == [["ok"]] and old.verify()["equal"]
    assert ids(old, as_of=before) == [1, 2, 3, 4]
    assert ids(old, as_of=before, name="is.null") == [2, 4]


@pytest.fixture(scope="module")
def shop(shared_server):
    server = shared_server
    server.must_write(
        "CREATE TABLE maker (code TEXT PRIMARY KEY COLLATE NOCASE)",
        "CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT, price INT, maker REFERENCES maker, other, size TEXT, "
        "CHECK (length(item.size) = 3))",
        "CREATE TABLE shelf (aisle TEXT, place INT, label, PRIMARY KEY (place, aisle)) WITHOUT ROWID",
        "CREATE TABLE loose (a)",
        "INSERT INTO maker VALUES ('acme')",
        "INSERT INTO item VALUES (1, 'nut', 5, 'acme', 'acme', '100'), (2, NULL, -1, 'ACME', 'none', '007'), "
        "(3, 'bolt', NULL, NULL, NULL, NULL)",
        "INSERT INTO shelf VALUES ('it''s', 4, NULL)",
        "INSERT INTO loose VALUES (1), (NULL)",
        "ALTER TABLE loose ADD COLUMN newer",
    )
    return server


@pytest.mark.parametrize(
    ("change", "kind", "row"),
    [
        ("item ALTER COLUMN name TO name TEXT NOT NULL", "NOT NULL", "id = 2"),
        ("item ALTER COLUMN name TO name BLOB NOT NULL ON CONFLICT IGNORE DEFAULT 'x'", "NOT NULL", "id = 2"),
        ("main.item ALTER COLUMN name SET NOT NULL", "NOT NULL", "id = 2"),
        ("shelf ALTER COLUMN label TO label NOT NULL", "NOT NULL", "place = 4 and aisle = 'it''s'"),
        ("loose ALTER a SET NOT NULL", "NOT NULL", "rowid = 2"),
        ("loose ALTER COLUMN newer TO newer NOT NULL DEFAULT 1", "NOT NULL", "rowid = 1"),
        ("item ADD CONSTRAINT positive CHECK (price > 0)", "CHECK", "id = 2"),
        ("item ALTER COLUMN size TO size INT", "CHECK", "id = 2"),
        ("maker ALTER COLUMN code TO code TEXT PRIMARY KEY", "FOREIGN KEY", "id = 2"),
    ],
)
def test_a_constraint_that_a_row_does_not_fit_is_refused(shop, change, kind, row):
    state = ("SELECT sql FROM sqlite_schema", "SELECT * FROM item", "SELECT * FROM loose")
    before = [shop.rows(sql) for sql in state]
    detail = assert_problem(shop.write("ALTER TABLE " + change), 422, "constraint_failed")["detail"]
    assert detail.startswith(kind + " constraint failed") and f" with {row}" in detail
    assert [shop.rows(sql) for sql in state] == before


def test_constraints_that_all_rows_fit_are_added(shop):
    shop.must_write(
        "SAVEPOINT trial",
        "ALTER TABLE item ALTER COLUMN price TO price INT CHECK (price <> 0)",
        "UPDATE item SET name = 'washer', other = 'Acme' WHERE name IS NULL",
        "ALTER TABLE item ALTER COLUMN name TO name TEXT NOT NULL",
        "ALTER TABLE item ALTER COLUMN other TO other TEXT REFERENCES maker",
        "ROLLBACK TO trial",
    )


def test_references_that_led_nowhere_before_do_not_count(shop):
    dump = "CREATE TABLE stray (maker REFERENCES maker, note); INSERT INTO stray VALUES ('gone', 1);"
    assert outcome(shop, f"PRAGMA foreign_keys=OFF; BEGIN TRANSACTION; {dump} COMMIT;") is None
    shop.must_write(
        "ALTER TABLE stray ALTER COLUMN note TO note NOT NULL",
        "ALTER TABLE stray ALTER COLUMN maker TO maker TEXT REFERENCES maker ON DELETE CASCADE",
        "DROP TABLE stray",
    )


@pytest.mark.parametrize("definition", [
    "INT CHECK (n > 0)", "REAL CHECK (n > 0)", "INT REFERENCES maker", "TEXT REFERENCES maker",
])
def test_a_new_check_or_reference_holds_only_for_later_writes(shop, definition):
    shop.must_write("DROP TABLE IF EXISTS aged", "CREATE TABLE aged (n INT, m INT)", "INSERT INTO aged VALUES (-1, 1)")
    shop.must_write(f"ALTER TABLE aged ALTER COLUMN n TO n {definition}")
    shop.must_write("ALTER TABLE aged ALTER COLUMN m TO m TEXT")
    assert_problem(shop.write("INSERT INTO aged VALUES (-2, 2)"), 422, "constraint_failed")
    assert shop.rows("SELECT n + 0, m FROM aged") == [[-1, "1"]]
    shop.must_write("DROP TABLE aged")
