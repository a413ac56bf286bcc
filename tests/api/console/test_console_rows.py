"""Selecting, exporting and picking rows in the web console, and its saved queries."""

import csv
import io
import json
import urllib.parse

import pytest
from test_console import browser, open_page  # noqa: F401
from test_console_data import NO_DIALOG, NO_EDITOR, cell, shop  # noqa: F401
from test_console_schema import tick

ALL_ENGINES = True

KEEP_FILES = "globalThis.saved = []; URL.createObjectURL = (blob) => (saved.push(blob), 'data:,'); 0"


def exported(page, button):
    page.evaluate(KEEP_FILES)
    page.press(button)
    page.wait("saved.length === 1")
    return page.evaluate("saved[0].text()")


def test_selected_rows_are_copied_exported_and_deleted(server, shop):  # noqa: F811
    server.must_write(("UPDATE sale SET note = ? WHERE id = 3", ['=1\t"a"']))
    page = shop("tables/sale")
    tick(page, "Select row 2")
    page.evaluate("find('Select row 4').dispatchEvent(new MouseEvent('click', { shiftKey: true }))")
    page.wait_text("3 rows selected")
    page.browser.call("Browser.grantPermissions", browserContextId=page.context,
                      permissions=["clipboardReadWrite", "clipboardSanitizedWrite"])
    page.call("Emulation.setFocusEmulationEnabled", enabled=True)
    page.press("Copy")
    page.wait_text("Copied")
    copied = list(csv.reader(io.StringIO(page.evaluate("navigator.clipboard.readText()")), delimiter="\t"))
    assert [(row[0], row[-1]) for row in copied] == [("id", "note"), ("2", ""), ("3", '\'=1\t"a"'), ("4", "")]
    assert [row["id"] for row in json.loads(exported(page, "Export JSON: the selected rows"))] == [2, 3, 4]

    page.press("Delete")
    page.wait_text("Delete 3 rows of sale?")
    server.must_write("UPDATE sale SET note = 'keep me' WHERE id = 4")
    page.press("Delete")
    page.wait_text("Somebody else has changed or deleted row 4")
    assert server.rows("SELECT count(*) FROM sale") == [[120]]
    page.press("Cancel")
    page.press("Reload")
    page.wait_text("keep me")
    page.press("Delete")
    page.press("Delete")
    page.wait(f"{NO_DIALOG} && !document.querySelector('.selection')")
    assert server.rows("SELECT id FROM sale WHERE id < 6 ORDER BY id") == [[1], [5]]


@pytest.mark.sqlite_only
@pytest.mark.parametrize("change", ["doc = '{\"a\":2}'", "bytes = x'02'"], ids=["json", "blob"])
def test_a_selected_row_is_kept_if_only_its_document_or_blob_has_changed(server, shop, change):  # noqa: F811
    server.must_write("DROP TABLE IF EXISTS file", "CREATE TABLE file (id INTEGER PRIMARY KEY, doc JSON, bytes BLOB)",
                      "INSERT INTO file VALUES (1, '{\"a\": 1.50}', x'01'), (2, '{\"a\": 1.50}', x'01')")
    page = shop("tables/file")
    tick(page, "Select row 1")
    page.press("Delete")
    page.press("Delete")
    page.wait(f"{NO_DIALOG} && !document.querySelector('.selection')")
    tick(page, "Select row 2")
    page.press("Delete")
    page.wait_text("Delete 1 row of file?")
    server.must_write(f"UPDATE file SET {change}")
    page.press("Delete")
    page.wait_text("Somebody else has changed or deleted row 2")
    assert server.rows("SELECT id FROM file") == [[2]]


def test_an_export_has_all_matching_rows_in_their_order(server, shop):  # noqa: F811
    server.must_write("WITH RECURSIVE n(i) AS (SELECT 121 UNION ALL SELECT i + 1 FROM n WHERE i < 9000) "
                      "INSERT INTO sale (id, customer_id, note) SELECT i, 1 + i % 2, 'Zoë € ' || i FROM n")
    page = shop("tables/sale?where=customer_id.eq.2&order=id.desc")
    page.wait_text("4,500 matching rows")
    expected = server.rows("SELECT id, note FROM sale WHERE customer_id = 2 ORDER BY id DESC")
    assert [[row["id"], row["note"]] for row in json.loads(exported(page, "Export JSON"))] == expected
    lines = csv.DictReader(io.StringIO(exported(page, "Export CSV")))
    assert [[int(row["id"]), row["note"] or None] for row in lines] == expected
    page.fill("Value", "0")
    page.press("Filter")
    page.wait_text("No rows")
    assert json.loads(exported(page, "Export JSON")) == []


def test_exports_read_filters_as_the_rows_api_does(server, shop):  # noqa: F811
    is_sqlite = server.ENGINE == "sqlite"
    server.must_write(
        "DROP TABLE IF EXISTS mixed",
        f'CREATE TABLE mixed (id INTEGER PRIMARY KEY, "a.b" TEXT, flag BOOLEAN, x {"" if is_sqlite else "TEXT"})',
        *(("INSERT INTO mixed VALUES (?, ?, ?, ?)", [i, text, flag, x if is_sqlite else str(x)])
          for i, (text, flag, x) in enumerate([
              ("007", "1", 9.99), ("7", "0", "9.99"), ('a, "b"', None, 7), ("50%_\\", "1", "007"), ("", "0", 1000),
              (None, "0", 2**63 - 1), ("500", "1", "")])))
    page = shop("tables/mixed")
    page.wait_text("7 rows in all")
    choices = [("where", each) for each in (
        "a.b.eq.007", "a.b.ne.7", "a.b.like.50%*", "a.b.like.*\\", "a.b.is.null", "a.b.is.not_null", "a.b.in.()",
        'a.b.in.("a, \\"b\\"",007)', 'a.b.in. "a, ""b""" ,', "a.b.in.,7", "a.b.eq.", "flag.eq.true", "flag.ne.false",
        "x.eq.9.99", 'x.in.("9.99",7)', "x.eq.007", "x.gte.1e3", f"x.eq.{2**63 - 1}", "id.lt.3",
        "id.in." + ",".join(f"0{number}" for number in range(30, 5, -1)))]
    choices += [("order", each) for each in ("a.b", "a.b.desc", "flag.desc.nullsfirst,x")]
    found = page.evaluate(f"""(async () => {{
      const [{{ get, readQuery }}, {{ matching, selectRows }}] =
        await Promise.all([import('/console/api.js'), import('/console/row_query.js')]);
      const table = await get('/v1/tables/mixed');
      const found = [];
      for (const [name, text] of {json.dumps(choices)}) {{
        const where = await matching({json.dumps(not is_sqlite)}, table, name === 'where' ? [text] : []);
        found.push((await readQuery(selectRows(table, where, name === 'order' ? text : null))).rows.map(([id]) => id));
      }}
      return found;
    }})()""")
    for choice, ids in zip(choices, found, strict=True):
        rows = server.get(f"/v1/tables/mixed/rows?{urllib.parse.urlencode([choice])}").json()["rows"]
        assert ids == [row["id"] for row in rows], choice


def test_a_foreign_keys_row_is_picked_from_a_list(server, shop):  # noqa: F811
    page = shop("tables/sale")
    page.press("Edit row 1")
    page.press("Pick a row for customer_id")
    page.wait_text("Grace · Elm")
    page.fill("Search", "upper")
    page.wait("document.querySelectorAll('.picker li').length === 1")
    page.key("Enter")
    page.wait("!document.querySelector('.picker') && find('customer_id').value === '1'")
    assert server.rows("SELECT customer_id FROM sale WHERE id = 1") == [[2]]
    page.press("Save")
    page.wait(f"{NO_DIALOG} && {cell(0, 1)}.innerText.startsWith('1')")

    page.double_click(cell(1, 1))
    page.press("Pick a row for customer_id")
    page.fill("Search", "%")
    page.wait_text("No rows match")
    page.key("Escape")
    page.wait(NO_DIALOG)
    page.press("Pick a row for customer_id")
    page.press("2 Grace")
    page.wait(NO_EDITOR)
    assert server.rows("SELECT customer_id FROM sale WHERE id < 3 ORDER BY id") == [[1], [2]]


@pytest.mark.sqlite_only
def test_rows_have_one_height_until_a_text_is_unfolded(server, shop):  # noqa: F811
    for number, note in enumerate(["one\ntwo\nthree", "long " * 500, "W" * 40, "", "漢字 😀", {"base64": "AAE="}], 1):
        server.must_write(("UPDATE sale SET note = ? WHERE id = ?", [note, number]))
    page = shop("tables/sale")
    page.wait_text("one ↵ two", "Double-click")
    heights = "new Set([...document.querySelectorAll('tbody td:last-child > div')].map((div) => div.offsetHeight)).size"
    assert page.evaluate(heights) == 1
    page.evaluate("document.querySelector('tbody summary').click()")
    page.wait_text("one\ntwo\nthree")
    assert page.evaluate(heights) == 2


@pytest.mark.sqlite_only
def test_saved_queries_outlast_the_page(shop):  # noqa: F811
    page = shop("sql")
    for sql, action in (("SELECT 1", "Save"), ("SELECT name FROM customer", "Replace")):
        page.type_sql(sql)
        page.press("Save")
        page.fill("Name", "<b>All</b>")
        page.press(action)
        page.wait(NO_DIALOG)
    page.evaluate("globalThis.isOld = true")
    page.call("Page.reload")
    page.wait("!globalThis.isOld")
    page.type_sql("SELECT 2")
    page.press("<b>All</b>")
    page.press("Run")
    page.wait_text("Grace")
    page.press("Delete the saved query")
    page.press("Delete")
    page.wait(f"{NO_DIALOG} && !document.querySelector('.saved')")
