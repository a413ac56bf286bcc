"""Working with data in the web console: cells, typed inputs, indexes, new tables, and the SQL editor."""

import json
import time
import shutil

import pytest
from browser import CONTROL, EDITOR
from test_console import browser, open_page  # noqa: F401

ALL_ENGINES = True

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

NO_EDITOR = "!document.querySelector('.cell-editor')"
NO_DIALOG = "!document.querySelector('dialog')"


@pytest.fixture
def shop(server, open_page):  # noqa: F811
    """shop(path) opens the console on two tables without versions."""
    server.must_write(
        *(f"DROP TABLE IF EXISTS {name}" for name in ("review", "sale", "customer")),
        'CREATE TABLE customer (id INTEGER PRIMARY KEY, name TEXT NOT NULL, "home town" TEXT)',
        "CREATE TABLE sale (id INTEGER PRIMARY KEY, customer_id INTEGER REFERENCES customer, price REAL, paid BOOLEAN, "
        "due DATE, sent TIMESTAMP, note TEXT)",
        "INSERT INTO customer VALUES (1, 'Ada', 'Ash, Upper'), (2, 'Grace', 'Elm')",
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 120) INSERT INTO sale "
        "SELECT i, 1 + i % 2, 1.5, false, '2024-02-29', '2024-03-01 08:30:00', NULL FROM n",
    )
    return lambda path: open_page(server, path)


def cell(row, column):
    return f"document.querySelector('tbody').rows[{row}].querySelectorAll('td[tabindex]')[{column}]"


def set_picker(page, name, kind, value):
    page.focus(name, f"input[type={kind}]")
    page.evaluate(f"document.activeElement.value = '{value}'; document.activeElement.dispatchEvent(new Event('input'))")


@pytest.mark.sqlite_only
def test_cells_are_edited_with_the_mouse_and_the_keyboard(server, shop):
    page = shop("tables/customer")
    page.wait_text("Double-click a cell")
    page.double_click(cell(0, 1))
    page.fill("New value of name", "Ada L.")
    page.key("Enter")
    page.wait_text("Ada L.")
    page.wait(f"{NO_EDITOR} && document.activeElement === {cell(0, 1)}")
    for key in ("ArrowDown", "ArrowRight", "Enter"):
        page.key(key)
    page.fill("New value of home town", "dropped")
    page.press("Cancel")
    page.wait(NO_EDITOR)
    assert server.rows("SELECT * FROM customer ORDER BY id") == [[1, "Ada L.", "Ash, Upper"], [2, "Grace", "Elm"]]
    page.key("Enter")
    page.press("Set to NULL")
    page.wait(f"{NO_EDITOR} && {cell(1, 2)}.innerText === 'NULL'")


@pytest.mark.sqlite_only
def test_a_cell_does_not_overwrite_what_the_user_has_not_seen(server, shop):
    page = shop("tables/customer")
    page.wait_text("Double-click a cell", "Ada")
    page.double_click(cell(0, 1))
    page.fill("New value of name", "Mine")
    server.must_write("UPDATE customer SET name = 'Theirs' WHERE id = 1")
    page.key("Enter")
    page.wait_text("Somebody else has changed this row", "name is now Theirs")
    assert server.rows("SELECT name FROM customer WHERE id = 1") == [["Theirs"]]
    page.key("Enter")
    page.wait(f"{NO_EDITOR} && {cell(0, 1)}.innerText === 'Mine' && !document.querySelector('[role=alert]')")


def test_inputs_follow_the_type_and_leave_other_values_alone(server, shop):
    server.must_write(("UPDATE sale SET note = ? WHERE id = 1", ["a\rb\r\nc\n"]))
    page = shop("tables/sale")
    page.press("Edit row 1")
    page.choose("paid", "1")
    set_picker(page, "due", "date", "2025-01-31")
    set_picker(page, "sent", "datetime-local", "2025-02-01T09:15")
    page.fill("price", "1,2,5")
    page.press("Save")
    page.wait_text('"1,2,5" is not a number')
    page.fill("price", ".25")
    page.press("Save")
    page.wait(NO_DIALOG)
    changed = [1, 2, 0.25, 1, "2025-01-31", "2025-02-01 09:15:00", "a\rb\r\nc\n"]
    assert server.rows("SELECT * FROM sale WHERE id = 1") == [changed]


@pytest.mark.sqlite_only
def test_totals_and_foreign_keys_in_both_directions(shop):
    page = shop("tables/sale")
    page.wait_text("120 rows in all")
    page.press("Next page")
    page.wait_text("Page 2, 50 rows")
    page.wait("find('Edit row 51')")
    page.press("Go to customer 2")
    page.wait_text("Grace", "1 matching row in all")
    page.press("Edit row 2")
    page.press("sale (customer_id)")
    page.wait_text("60 matching rows in all", "Page 1, 50 rows", "customer_id = 2")


def test_a_new_table_and_its_indexes(server, shop):
    page = shop("tables")
    page.press("New table")
    page.fill("Table name", "review")
    page.fill("Name of column 2", "the text")
    page.fill("Default of column 2", "it's fine")
    page.press("Add a column")
    page.fill("Name of column 3", "sale")
    page.choose("Reference of column 3", "sale")
    page.focus("Unique: column 3", "input")
    page.evaluate("document.activeElement.click()")
    page.wait_text('UNIQUE REFERENCES "sale"')
    page.press("Create")
    page.press("Insert a row")
    page.fill("sale", "7")
    page.press("Insert")
    page.wait("find('Go to sale 7')")
    assert server.rows("SELECT * FROM review") == [[1, "it's fine", 7]]

    page.press("Indexes")
    page.wait_text("Part of the table's constraints")
    page.press("New index")
    page.focus("the text", "input")
    page.evaluate("document.activeElement.click()")
    page.press("Create")
    page.press("Drop review_by_the text")
    page.wait_text("Drop the index")
    page.press("Drop")
    page.wait(f"{NO_DIALOG} && !document.body.innerText.includes('review_by')")


@pytest.mark.sqlite_only
def test_the_editor_completes_tables_and_columns(shop):
    page = shop("sql")
    content = f"{EDITOR}.querySelector('.cm-content').textContent"
    for typed, offered, completed in (
        ("SELECT * FROM cust", "customer", "SELECT * FROM customer"),
        ("SELECT * FROM sale s WHERE s.pri", "price", "SELECT * FROM sale s WHERE s.price"),
        ("SELECT * FROM customer ORDER BY hom", "home town", 'SELECT * FROM customer ORDER BY "home town"'),
    ):
        # CodeMirror stops parsing after 20 ms, and then misses the alias. A busy machine pauses for longer.
        page.wait(EDITOR)
        page.evaluate("{ const now = Date.now(); globalThis.clock = Date.now; Date.now = () => now }")
        page.type_sql(typed)
        page.evaluate("Date.now = clock")
        page.wait(f"{EDITOR}.querySelector('[aria-selected] .cm-completionLabel').textContent === '{offered}'")
        page.evaluate(f"""{EDITOR}.querySelector('[aria-selected]').dispatchEvent(
            new MouseEvent('mousedown', {{ bubbles: true }}))""")
        page.wait(f"{content} === {json.dumps(completed)}")
    page.key("Enter", CONTROL)
    page.wait_text("Ash, Upper", "2 rows")


def test_enter_ends_a_line_although_something_is_offered(shop):
    page = shop("sql")
    page.type_sql("SELECT * FROM customer c")
    page.wait(f"{EDITOR}.querySelector('[aria-selected]')")
    time.sleep(0.2)  # CodeMirror ignores keys for offers that are younger
    page.key("Enter")
    page.wait(f"{EDITOR}.querySelectorAll('.cm-line').length === 2")
    assert page.evaluate(f"{EDITOR}.querySelector('.cm-line').textContent") == "SELECT * FROM customer c"


def test_a_delete_without_where_is_asked_about(server, shop):
    page = shop("sql")
    page.type_sql("DELETE FROM sale -- WHERE id = 1")
    page.press("Run")
    page.wait_text("Change every row?")
    page.press("Cancel")
    page.wait(NO_DIALOG)
    assert server.rows("SELECT count(*) FROM sale") == [[120]]
    page.press("Run")
    page.press("Run anyway")
    page.wait_text("120 rows changed")

    unlimited = [
        "/* where */ delete from t",
        "SELECT 1; DELETE FROM \"where\" RETURNING 'where'",
        "UPDATE t SET a = (SELECT b FROM u WHERE c)",
        "WITH x AS (SELECT 1 WHERE 1) DELETE FROM t",
        "WITH x AS (DELETE FROM t RETURNING a) SELECT * FROM x WHERE a",
        "CREATE TRIGGER g AFTER DELETE ON t BEGIN SELECT 1; END; DELETE FROM t",
        "SELECT '\\'; DELETE FROM t",
    ]
    limited = [
        "DELETE FROM t\nWHERE a = ';'",
        "SELECT 'DELETE FROM t' -- ; DELETE FROM t",
        "INSERT INTO t VALUES (1) ON CONFLICT (a) DO UPDATE SET a = 2",
        "CREATE TABLE t (a REFERENCES u ON DELETE CASCADE)",
        "CREATE TRIGGER g AFTER DELETE ON t BEGIN SELECT 1; DELETE FROM u; END",
    ]
    scripts, is_postgres = json.dumps(unlimited + limited), json.dumps(server.ENGINE == "postgres")
    count = f"(module) => {scripts}.map((sql) => module.findUnlimited(sql, {is_postgres}).length)"
    counts = page.evaluate(f"import('/console/sql_language.js').then({count})")
    assert counts == [1] * len(unlimited) + [0] * len(limited)


@pytest.mark.sqlite_only
def test_a_view_shows_its_rows(server, shop):
    server.must_write("CREATE VIEW answer AS SELECT 40 + 2 AS it")
    shop("tables/answer").wait_text("42", "1 row. They have no key")
