"""CSV files into and out of the web console."""

import csv
import shutil

import pytest
from test_console import browser, open_page  # noqa: F401

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


@pytest.fixture
def console(server, open_page):  # noqa: F811
    return lambda path: open_page(server, path)


def test_a_spreadsheets_file_becomes_a_table_after_a_preview(server, console, tmp_path):
    file = tmp_path / "Price List.csv"
    file.write_bytes(
        "Prices 2024\r\ncode;name;amount;shelf\r\n007;Zoë;12,50;1\r\n008;Müller;7,25;2\r\n".encode("cp1252")
    )
    page = console("tables")
    page.press("Import CSV")
    page.choose_file(file)
    page.wait("document.querySelector('[role=alert]').innerText.includes('Windows-1252') && !find('Import', 'button')")
    page.choose("Encoding", "Windows-1252")
    page.wait_text("Zoë", "The file has 2 rows", "line 1")
    page.choose("Type of shelf", "TEXT")
    assert "price_list" not in [table["name"] for table in server.get("/v1/tables").json()["tables"]]
    page.press("Import")
    page.wait_text("Imported 2 rows into price_list")
    page.press("Close")
    page.wait_text("2 rows in all")
    assert server.rows("SELECT * FROM price_list") == [["007", "Zoë", 12.5, "1"], ["008", "Müller", 7.25, "2"]]


@pytest.mark.parametrize(("count", "is_anything_kept"), [(3, False), (45_000, True)])
def test_a_failed_import_is_repeated_without_doubling(server, console, tmp_path, count, is_anything_kept):
    server.must_write("DROP TABLE IF EXISTS stock", "CREATE TABLE stock (item TEXT, n INTEGER CHECK (n >= 0))")
    lines = "Item,N\n" + "".join(f"an item with a long name,{i}\n" for i in range(count))
    (tmp_path / "bad.csv").write_text(lines + "last,-1\n")
    (tmp_path / "good.csv").write_text(lines + f"last,{count}\n")
    page = console("tables/stock")
    page.press("Import rows")
    page.choose_file(tmp_path / "bad.csv")
    page.press("Import")
    page.wait("document.querySelector('[role=alert]')")
    [[kept]] = server.rows("SELECT count(*) FROM stock")
    assert (kept > 0) == is_anything_kept
    page.wait_text(f"Line {count + 2}: CHECK", f"The first {kept:,} rows stay" if kept else "")
    page.choose_file(tmp_path / "good.csv")
    page.press("Import")
    page.wait_text(f"Imported {count + 1:,} rows")
    assert server.rows("SELECT count(*), count(DISTINCT n) FROM stock") == [[count + 1, count + 1]]


def test_a_failure_is_shown_while_much_of_the_file_is_still_to_be_sent(server, console, tmp_path):
    server.must_write("DROP TABLE IF EXISTS stock", "CREATE TABLE stock (item TEXT, n INTEGER CHECK (n >= 0))")
    row = "x" * 500 + ",1\n"
    (tmp_path / "bad.csv").write_text("item,n\n" + row * 12_000 + "bad,-1\n" + row * 120_000)
    page = console("tables/stock")
    page.press("Import rows")
    page.choose_file(tmp_path / "bad.csv")
    page.press("Import")
    page.wait_text("Line 12002: CHECK")


def test_exports_do_not_run_as_formulas(server, console):
    texts = ['=HYPERLINK("http://example.org")', "+1+1", "-1+1", "@SUM(1)"]
    inserts = [("INSERT INTO risky VALUES (?, -5)", [text]) for text in texts]
    server.must_write('CREATE TABLE risky ("=name" TEXT, n INTEGER)', *inserts)
    expected = [["'=name", "n"], *([f"'{text}", "-5"] for text in texts)]
    page = console("tables/risky")
    page.wait_text("4 rows in all")
    page.evaluate("globalThis.saved = []; URL.createObjectURL = (blob) => (saved.push(blob), 'data:,'); 0")
    page.press("Export CSV")
    page.wait("saved.length === 1")
    page.press("SQL")
    page.type_sql("SELECT * FROM risky")
    page.press("Download CSV")
    page.wait("saved.length === 2")
    for text in page.evaluate("Promise.all(saved.map((blob) => blob.text()))"):
        assert list(csv.reader(text.splitlines())) == expected
