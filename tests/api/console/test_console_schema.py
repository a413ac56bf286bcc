"""Altering and dropping tables in the web console, and what it says before it destroys."""

import json

import pytest
from test_console import browser, log_in, open_page  # noqa: F401

ALL_ENGINES = True

NO_DIALOG = "!document.querySelector('dialog')"
TABLES = ("note", "line", "sale", "visit", "customer", "item", "thing")


@pytest.fixture
def console(server, open_page):  # noqa: F811
    server.must_write("DROP VIEW IF EXISTS cheap", *(f"DROP TABLE IF EXISTS {name}" for name in TABLES))
    return lambda path: open_page(server, path)


@pytest.fixture
def shop(server, console):
    """Customer 1 has invited 2, who has invited 3. Lines have a composite key."""
    without_rowid = " WITHOUT ROWID" if server.ENGINE == "sqlite" else ""
    server.must_write(
        "CREATE TABLE customer (id INTEGER PRIMARY KEY, name TEXT, "
        "invited_by INTEGER REFERENCES customer ON DELETE CASCADE)",
        "CREATE TABLE sale (id INTEGER PRIMARY KEY, customer_id INTEGER REFERENCES Customer ON DELETE CASCADE "
        "ON UPDATE CASCADE)",
        "CREATE TABLE line (sale_id INTEGER REFERENCES sale ON DELETE CASCADE, n INTEGER, "
        f"seller INTEGER REFERENCES customer ON DELETE SET NULL, PRIMARY KEY (n, sale_id)){without_rowid}",
        "CREATE TABLE note (n INTEGER, sale_id INTEGER, FOREIGN KEY (n, sale_id) REFERENCES line ON DELETE SET NULL)",
        "CREATE TABLE visit (customer_id INTEGER REFERENCES customer)",
        "INSERT INTO customer VALUES (1, 'Ada', NULL), (2, 'Grace', 1), (3, 'Alan', 2), "
        "(4, 'Edsger', NULL), (5, 'Tony', NULL)",
        "INSERT INTO sale VALUES (1, 1), (2, 3), (3, 3), (4, 4)",
        "INSERT INTO line VALUES (1, 1, 1), (1, 2, 1), (2, 1, 4), (3, 1, NULL), (4, 1, 2)",
        "INSERT INTO note VALUES (2, 1), (1, 2), (1, 4)",
        "INSERT INTO visit VALUES (5)")
    return console


def tick(page, name):
    page.focus(name, "input")
    page.evaluate("document.activeElement.click()")


def consequences(page):
    page.wait("document.querySelector('.consequences')")
    return page.evaluate("[...document.querySelectorAll('.consequences li')].map((line) => line.innerText)")


def columns(server, table):
    return {column["name"]: column for column in server.get(f"/v1/tables/{table}").json()["columns"]}


def test_deleting_a_row_names_what_really_cascades(server, shop):
    page = shop("tables/customer")
    page.press("Edit row 1")
    page.press("Delete")
    assert consequences(page) == [
        "Also deletes 2 rows of customer.", "Also deletes 3 rows of sale.", "Also deletes 4 rows of line.",
        "Sets seller to NULL in 1 row of line.", "Sets n, sale_id to NULL in 2 rows of note."]
    page.press("Delete")
    page.wait_text("2 rows in all")
    assert server.rows("SELECT * FROM line") == [[4, 1, None]]
    assert server.rows("SELECT count(*) FROM note WHERE n IS NULL") == [[2]]

    tick(page, "Select all rows")
    page.press("Delete")
    assert "Is blocked by the foreign key customer_id in 1 row of visit." in consequences(page)
    page.press("Delete")
    page.wait("document.querySelector('dialog [role=alert]')")
    assert server.rows("SELECT count(*) FROM customer") == [[2]]


def test_the_editor_asks_before_it_destroys(server, shop):
    page = shop("sql")
    for sql, expected in (
        ('DELETE FROM "sale"', ["Deletes 4 rows of sale.", "Also deletes 5 rows of line.", "NULL in 3 rows of note."]),
        ("UPDATE customer SET id = id + 10", ["Changes 5 rows of customer.", "also changes customer_id in sale."]),
        ("ALTER TABLE line DROP COLUMN seller", ["Deletes 4 values of seller."]),
        ("SELECT 1; /* tidy */ drop table if exists Note", ["Run destructive statements?", "Deletes 3 rows of note."]),
    ):
        page.type_sql(sql)
        page.press("Run")
        page.wait_text(*expected)
        page.press("Cancel")
        page.wait(NO_DIALOG)
    assert server.rows("SELECT count(*) FROM note") == [[3]]
    page.press("Run")
    page.press("Run anyway")
    page.wait_text("Committed")
    assert server.get("/v1/tables/note").status_code == 404

    scripts = {
        "DROP INDEX i; DROP VIEW v": [[], []],
        'DROP TABLE main."a ""b"': [['a "b']],
        "ALTER TABLE t DROP c": [["t c"]],
        "UPDATE OR IGNORE t SET a = 1": [["t"]],
        "TRUNCATE TABLE a, b CASCADE": [["a", "b"]],
        "CREATE TRIGGER g AFTER DELETE ON t BEGIN DELETE FROM u; END; DROP TABLE t": [["t"]],
        "SELECT 'DROP TABLE t' -- ; DROP TABLE t": [],
        'ALTER TABLE t ADD COLUMN "drop" TEXT': [],
    }
    found = page.evaluate(f"""import('/console/sql_destructive.js').then((module) => {json.dumps(list(scripts))}.map(
        (sql) => module.findDestructive(sql, {json.dumps(server.ENGINE == "postgres")}).map(
          ({{ losses }}) => losses.map(({{ table, column }}) => [table, column].join(" ").trim()))))""")
    assert found == list(scripts.values())


def test_a_table_is_altered_and_dropped(server, console):
    server.must_write(
        "CREATE TABLE item (id INTEGER PRIMARY KEY, code TEXT CHECK (code IS NOT NULL), price REAL, extra TEXT)",
        "INSERT INTO item VALUES (1, '007', NULL, 'x'), (2, '12', 2.5, NULL)",
        "CREATE INDEX by_price ON item (price)")
    page = console("tables/item?view=columns")
    page.press("Add a column")
    page.fill("Name", "the state")
    page.fill("Default", "it's new")
    tick(page, "Required")
    page.wait_text("""ADD COLUMN "the state" TEXT NOT NULL DEFAULT 'it''s new'""")
    page.press("Add")

    page.press("Change the column price")
    page.fill("Name", "cost")
    page.fill("Default", "1 + 1 -- two")
    tick(page, "Required")
    page.wait_text("DEFAULT (1 + 1)", 'RENAME COLUMN "price" TO "cost"')
    page.press("Change")
    page.wait("document.querySelector('dialog [role=alert]')")
    assert "price" in columns(server, "item")
    server.must_write("UPDATE item SET price = 0.5 WHERE id = 1")
    page.press("Change")

    page.press("Change the column code")
    page.choose("Type", "INTEGER" if server.ENGINE == "sqlite" else "BIGINT")
    page.wait_text("would change or not fit 1 value, such as 007.")
    assert page.evaluate("find('Change') ?? null") is None
    tick(page, "Convert anyway")
    page.press("Change")

    page.press("Drop the column extra")
    assert consequences(page) == ["Deletes 1 value of extra."]
    page.press("Drop")
    page.press("Rename the table")
    page.fill("New name", "thing")
    page.press("Rename")
    page.wait(f"{NO_DIALOG} && document.querySelector('h1').innerText === 'thing'")
    assert server.rows("SELECT * FROM thing ORDER BY id") == [[1, 7, 0.5, "it's new"], [2, 12, 2.5, "it's new"]]
    assert columns(server, "thing")["cost"]["not_null"]
    assert not server.write("INSERT INTO thing (id) VALUES (3)").ok

    page.press("Indexes")
    page.wait_text("by_price", "KiB")
    page.press("Tables")
    page.wait("/thing\\s+[\\d.]+ KiB\\s+[\\d.]+ KiB/.test(document.querySelector('.sizes').innerText)")
    page.press("thing")
    page.press("Columns")
    page.press("Drop the table")
    page.wait_text("Deletes 2 rows of thing.", "index by_price", 'DROP TABLE "thing"')
    page.fill("Type", "drop")
    page.press("Drop")
    page.wait(f"{NO_DIALOG} && !find('thing')")
    assert server.get("/v1/tables/thing").status_code == 404


@pytest.mark.sqlite_only
def test_a_changed_column_keeps_its_other_clauses(server, console):
    before = """CREATE TABLE item ( -- a, (b
      id INTEGER PRIMARY KEY, [odd, name] VARCHAR(10, 2) /* NOT NULL, */ CONSTRAINT filled NOT NULL ON CONFLICT FAIL
        DEFAULT -1.5e+3 COLLATE NOCASE CHECK ([odd, name] NOT NULL OR id <> 'DEFAULT )') UNIQUE
        REFERENCES item ([odd, name]) ON DELETE SET DEFAULT NOT DEFERRABLE,
      other, CHECK (other <> 1))"""
    server.must_write(before, "CREATE VIEW cheap AS SELECT other FROM item",
                      "CREATE TRIGGER kept AFTER INSERT ON item BEGIN UPDATE item SET other = 2; END")
    page = console("tables/item?view=columns")
    page.press("Change the column odd, name")
    page.choose("Type", "TEXT")
    page.fill("Default", "1), x (")
    page.wait_text("The default is not one SQL expression")
    page.fill("Default", "'a'")
    tick(page, "Required")
    page.press("Change")
    page.wait(NO_DIALOG)
    after = (before.replace("VARCHAR(10, 2)", "TEXT").replace("DEFERRABLE", "DEFERRABLE DEFAULT 'a'")
             .replace("/* NOT NULL, */ CONSTRAINT filled NOT NULL ON CONFLICT FAIL", "").replace("DEFAULT -1.5e+3", ""))
    [[stored]] = server.rows("SELECT sql FROM sqlite_schema WHERE name = 'item'")
    assert stored.split() == after.split()

    page.press("Change the column other")
    page.fill("Default", "5")
    page.wait_text("TO other DEFAULT 5")
    server.must_write("ALTER TABLE item ALTER COLUMN other TO other CHECK (other < 9)")
    page.press("Change")
    page.wait_text("Somebody else has changed this table")
    assert columns(server, "item")["other"]["default"] is None
    page.press("Cancel")
    page.press("Drop the column other")
    assert consequences(page)[1].endswith("stop working: trigger kept, view cheap.")


@pytest.mark.sqlite_only
def test_a_user_who_cannot_read_the_schema_is_told_that_more_may_go(make_server, open_page):  # noqa: F811
    server = make_server()
    server.must_write("CREATE TABLE a (id INTEGER PRIMARY KEY)", "CREATE TABLE b (a REFERENCES a ON DELETE CASCADE)",
                      "CREATE TABLE secret (a)", "INSERT INTO a VALUES (1)")
    password = "correct horse battery"
    assert server.put("/v1/users/root", {"role": "admin", "password": password}).ok
    limited = {"role": "write", "password": password, "tables": {"secret": "none"}}
    assert server.put("/v1/users/bob", limited, auth=("root", password)).ok
    page = open_page(server, "tables/a")
    log_in(page, "bob", password)
    page.press("Edit row 1")
    page.press("Delete")
    page.wait_text("What else this affects is not known", "Rows of these tables may refer to it: b.")
