"""What a user has typed into the console stays until they save or discard it."""

import json
import shutil

import pytest
from browser import EDITOR
from test_console import browser, open_page  # noqa: F401  (fixtures)
from test_console_data import NO_DIALOG, NO_EDITOR, cell

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

# Gives a closing dialog or a new page the time to appear.
NEXT_FRAMES = "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done, 100))))"


@pytest.fixture
def page(server, open_page):  # noqa: F811
    server.must_write("DROP TABLE IF EXISTS line", "DROP TABLE IF EXISTS note",
                      "CREATE TABLE note (id INTEGER PRIMARY KEY, body TEXT)", "INSERT INTO note VALUES (1, 'old')",
                      "CREATE TABLE line (note INTEGER REFERENCES note)")
    opened = open_page(server, "tables")
    opened.press("note")
    opened.wait_text("Double-click a cell", "old")
    return opened


def assert_field(page, name, value):
    page.evaluate(NEXT_FRAMES)
    assert page.evaluate(f"find({json.dumps(name)}, 'input, textarea')?.value") == value


def test_a_changed_cell_outlasts_escape_clicks_and_back(server, page):
    page.double_click(cell(0, 1))
    page.fill("New value of body", "mine")
    page.key("Escape")
    assert_field(page, "New value of body", "mine")
    assert "Not saved yet" in page.text()
    for leave in ("find('body', 'button').click()", "find('Columns').click()", "find('SQL').click()", "history.back()"):
        page.evaluate(leave)
        assert_field(page, "New value of body", "mine")
    assert page.evaluate("location.hash") == "#/tables/note"
    assert page.evaluate("dispatchEvent(new Event('beforeunload', { cancelable: true }))") is False
    page.key("Enter")
    page.wait(NO_EDITOR)
    assert server.rows("SELECT body FROM note") == [["mine"]]
    page.key("Enter")
    page.wait("find('New value of body')")
    page.key("Escape")
    page.wait(NO_EDITOR)
    page.evaluate("history.back()")
    page.wait_text("Choose a table")


@pytest.mark.parametrize(("button", "field"),
                         [("Edit row 1", "body"), ("Insert a row", "body"), ("New table", "Table name")])
def test_escape_closes_only_a_form_without_changes(page, button, field):
    page.press(button)
    page.focus(field, "input, textarea")
    page.key("Escape")
    page.wait(NO_DIALOG)
    page.press(button)
    page.fill(field, "mine")
    for _ in range(3):
        page.key("Escape")
        assert_field(page, field, "mine")
    assert "Your changes are not saved" in page.text()
    page.press("Cancel")
    page.wait(NO_DIALOG)


def test_a_form_outlasts_its_links_and_a_cancelled_deletion(page):
    page.press("Edit row 1")
    page.fill("body", "mine")
    page.press("line (note)")
    assert_field(page, "body", "mine")
    page.press("Delete")
    page.wait_text("Delete row 1?")
    page.press("Cancel")
    assert_field(page, "body", "mine")


@pytest.mark.parametrize(("sql", "verb"),
                         [("UPDATE note SET body = 'theirs'", "changed"), ("DELETE FROM note", "deleted")])
def test_a_conflict_leaves_the_fields(server, page, sql, verb):
    page.press("Edit row 1")
    page.fill("body", "mine")
    server.must_write(sql)
    page.press("Save")
    page.wait_text(f"Somebody else has {verb} this row")
    assert_field(page, "body", "mine")


def wait_sql(page, sql):
    page.wait(f"{EDITOR}.querySelector('.cm-content').textContent === {json.dumps(sql)}")


def test_typed_sql_outlasts_other_pages_a_reload_and_other_texts(page):
    page.press("SQL")
    page.type_sql("SELECT 'run'")
    page.press("Run")
    page.wait_text("1 row")
    page.type_sql("SELECT 'typed'")
    page.press("Tables")
    page.wait_text("Choose a table")
    page.press("SQL")
    wait_sql(page, "SELECT 'typed'")
    page.evaluate("globalThis.isFormer = true; location.reload()")
    page.wait("!globalThis.isFormer")
    wait_sql(page, "SELECT 'typed'")
    page.evaluate("document.querySelector('.history').open = true")
    page.press("SELECT 'run'")
    wait_sql(page, "SELECT 'run'")
    page.press("SELECT 'typed'")
    wait_sql(page, "SELECT 'typed'")
    page.type_sql("SELECT 'more'")
    page.evaluate("location.hash = '#/sql?sql=SELECT+7'")
    wait_sql(page, "SELECT 7")
    page.wait("find(`SELECT 'more'`)")
