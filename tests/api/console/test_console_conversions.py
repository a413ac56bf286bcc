"""The console converts a value as the server does: each of its ways in stores the same, or all refuse."""

import json
import random
import shutil

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)
from test_console_data import NO_DIALOG, NO_EDITOR, cell
from test_console_rows import KEEP_FILES
from test_values import REFUSED, STORED, outcomes, spelled  # noqa: F401  (a fixture)

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

PROBLEM = "document.querySelector('.is-problem')"
FILTER_PROBLEM = "document.querySelector('.toolbar ~ .is-problem')"
# For each type, a value of the column that the console edits as text, and not with a list or a calendar.
TYPES = {"INTEGER": -1, "REAL": -1, "NUMERIC(10, 2)": -1, "BOOLEAN": -1, "DATE": 0, "DATETIME": "never", "TEXT": "",
         "UUID": -1}
NEW_TYPES = ["INTEGER", "REAL", "BOOLEAN", "DATE", "DATETIME"]


def cases(seed, kinds, count):
    chance = random.Random(seed)
    return [(chance.choice(kinds), spelled(chance)) for _ in range(count)]


@pytest.fixture
def show(server, open_page):  # noqa: F811
    """show(address) returns the page, which has read the schema again."""
    page = open_page(server, "tables")

    def show(address):
        page.evaluate("location.hash = '#/webhooks'")
        page.wait("document.querySelector('h1').innerText === 'Webhooks'")
        page.evaluate(f"location.hash = '#/tables/{address}'")
        return page
    return show


def is_saved(page, closed):
    page.wait(f"{closed} || {PROBLEM}")
    if page.evaluate(closed):
        return True
    page.press("Cancel")
    page.wait(closed)
    return False


def in_cell(page, text):
    page.double_click(cell(0, 1))
    page.fill("New value of v", text)
    page.key("Enter")
    return is_saved(page, NO_EDITOR)


def in_form(page, text):
    page.press("Edit row 2")
    page.fill("v ", text)
    page.press("Save")
    return is_saved(page, NO_DIALOG)


def in_new_row(page, text):
    page.press("Insert a row")
    if page.evaluate("find('v ')?.matches('select, [type^=date]')"):
        page.choose("Kind of v", "text")
    page.fill("v ", text)
    page.press("Insert")
    return is_saved(page, NO_DIALOG)


def test_cells_and_forms_store_what_an_import_stores(server, show, outcomes):  # noqa: F811
    seen = set()
    chosen = [("UUID", "007"), ("BOOLEAN", "yes"), ("DATE", "31.01.2024"), ("INTEGER", "1.000")]
    for kind, text in chosen + cases(1, list(TYPES), 10):
        expected = outcomes(kind, [text], ways=["csv"])["csv"]
        server.must_write(("INSERT OR REPLACE INTO t VALUES (1, ?1), (2, ?1)", [TYPES[kind]]))
        before = server.rows(STORED)
        page = show("t")
        page.wait("find('Edit row 2')")
        saved = [way(page, text) for way in (in_cell, in_form, in_new_row)]
        wanted = ([False] * 3, before) if expected == REFUSED else ([True] * 3, expected * 3)
        assert (saved, server.rows(STORED)) == wanted, (kind, text)
        seen.add(expected == REFUSED)
    assert seen == {False, True}


def test_a_new_type_stores_what_an_import_stores_or_asks(server, show, outcomes):  # noqa: F811
    seen = set()
    chosen = [("BOOLEAN", word) for word in ("Yes", " f")]
    chosen += [("DATE", text) for text in ("2024-01-31", "2024-02-30", "45322", "13:05", "1706659200")]
    for kind, text in chosen + cases(2, NEW_TYPES, 10):
        expected = outcomes(kind, [text], ways=["csv"])["csv"]
        server.must_write("DROP TABLE t", "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)",
                          ("INSERT INTO t VALUES (1, ?)", [text]))
        page = show("t?view=columns")
        page.press("Change the column v")
        page.choose("Type", kind)
        page.wait("find('Change') || find('Convert anyway')")
        is_asked = page.evaluate("Boolean(find('Convert anyway'))")
        page.press("Cancel" if is_asked else "Change")
        if is_saved(page, NO_DIALOG) and not is_asked:
            assert server.rows(STORED) == expected, (kind, text)
            seen.add(kind)
        else:
            assert server.rows(STORED) == [["text", text]]
            seen.add(REFUSED)
    assert seen >= {REFUSED, "BOOLEAN", "DATE"}


def test_a_filter_shows_and_exports_the_rows_that_the_api_returns(server, show):
    chance = random.Random(3)
    kinds = dict(zip("abcdefgh", TYPES, strict=True))
    texts = ["1,50", "TRUE", "31.01.2024", "1.000", *(spelled(chance) for _ in range(16))]
    columns = ", ".join(f"{name} {kind}" for name, kind in kinds.items())
    server.must_write(f"CREATE TABLE sample (id INTEGER PRIMARY KEY, {columns}, twice REAL AS (2 * b))")
    for text in texts:
        assert server.post("/v1/tables/sample/rows?conversions=accept", dict.fromkeys(kinds, text)).ok
    chosen = [("b", "lt", "1,60"), ("a", "gt", "1,2"), ("d", "eq", "yes"), ("e", "lte", "31.01.2024"),
              ("a", "gt", "1.000"), ("b", "lt", "cheap"), ("d", "in", "t,n"), ("twice", "gt", "2.5")]
    chosen += [(chance.choice(list(kinds)), chance.choice(["eq", "ne", "lt", "gte"]), chance.choice(texts))
               for _ in range(16)]
    seen = set()
    page = show("sample")
    for name, condition, text in chosen:
        response = server.get("/v1/tables/sample/rows", params={name: f"{condition}.{text}"})
        expected = [row["id"] for row in response.json()["rows"]] if response.ok else REFUSED
        page.evaluate("location.hash = '#/tables/sample'")
        page.wait_text(f"{len(texts)} rows in all", "Page 1")
        page.choose("Column", name)
        page.choose("Condition", condition)
        page.fill("Value", text)
        page.press("Filter")
        page.wait(f"{FILTER_PROBLEM} || /matching.*Page 1/s.test(document.body.innerText)")
        shown = page.evaluate(f"{FILTER_PROBLEM} ? '{REFUSED}' : "
                              "[...document.querySelector('tbody').rows].map((row) => +row.cells[1].innerText)")
        page.evaluate(KEEP_FILES)
        page.press("Export JSON")
        page.wait("saved.length === 1 || document.querySelector('.table-head + .is-problem')")
        file = page.evaluate("saved[0]?.text()")
        exported = [row["id"] for row in json.loads(file)] if file else REFUSED
        assert (shown, exported) == (expected, expected), (name, condition, text)
        seen.add(expected == REFUSED)
    assert seen == {False, True}

    # The server cannot preview a generated column, and reads a list from left to right.
    for where in ("twice.lt.1,5", "e.in.2/1/2024,31/1/2024"):
        page = show(f"sample?where={where}")
        page.press("Export JSON")
        page.wait_text("Nothing was exported", "Write it as the column stores it")
