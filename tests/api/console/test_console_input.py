"""Unusual input in the console, and what its messages say about it."""

import shutil

import pytest
from browser import CONTROL, SHIFT
from test_console import browser, open_page  # noqa: F401  (fixtures)

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


def test_an_address_may_have_a_lone_percent_sign(server, open_page):  # noqa: F811
    server.must_write('CREATE TABLE "50%" (x)')
    page = open_page(server, "settings/100%")
    page.wait("find('Search all settings').value === '100%'")
    page.evaluate("location.hash = '#/tables/50%'")
    page.wait_text("0 rows in all")


def test_a_new_index_gets_a_name_that_is_free(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE pet (kind TEXT)", "CREATE INDEX pet_by_kind ON pet (kind)",
                      "CREATE TABLE PET_BY_KIND_2 (x)")
    page = open_page(server, "tables/pet?view=indexes")
    page.press("New index")
    page.wait("find('kind').click() ?? true")
    page.evaluate("find('Unique').click()")
    page.press("Create")
    page.wait("find('Drop pet_by_kind_3')")
    assert server.rows('SELECT name FROM pragma_index_list(?) WHERE "unique"', ["pet"]) == [["pet_by_kind_3"]]


def test_an_sql_error_names_the_line_of_the_editor(server, open_page):  # noqa: F811
    page = open_page(server, "sql")
    page.type_sql("\n\nSELECT 1;\nSELECT 2;\nSELECT 3;\nSELECT missing;")
    page.key("Enter", CONTROL)
    page.wait_text("Line 6: no such column: missing")
    page.type_sql("SELECT 1;\nSELECT 2;\nSELECT 3;\nSELECT 4;\nSELECT absent;")
    for _ in "SELECT 4;\nSELECT absent;":
        page.key("ArrowLeft", SHIFT)
    page.key("Enter", CONTROL)
    page.wait_text("no such column: absent")
    assert "Line 5: " in page.text()


@pytest.mark.parametrize(("content", "into", "advice"), [
    ("name,town\nZoë,Köln\nMüller,Zürich\n".encode("cp1252"), "", "under “Encoding”, such as Windows-1252"),
    (b"Ada,1\nGrace,2\n", "person", "use “Header line: 0”."),
    (b"name;age\nAda;1,234\n", "person", "“Decimal mark: point” or “Decimal mark: comma”"),
    (b"name,age\nAda,1\nname,age\nGrace,2\n", "", "“Header line: 0”"),
    (b"name,build\nAda,1.10\nGrace,1.2\n", "", "the type TEXT above column 2"),
], ids=["encoding", "header", "decimal", "repeated", "type"])
def test_an_import_advises_its_own_controls(server, open_page, tmp_path, content, into, advice):  # noqa: F811
    server.must_write("CREATE TABLE IF NOT EXISTS person (name TEXT, age REAL)")
    (tmp_path / "file.csv").write_bytes(content)
    page = open_page(server, "tables")
    page.press("Import CSV")
    page.choose("Into", into)
    page.choose_file(tmp_path / "file.csv")
    page.wait("document.querySelector('dialog :is([role=alert], .notes)')")
    text = page.evaluate("document.querySelector('dialog').innerText")
    assert advice in text and "=" not in text and "Content-Type" not in text


def test_a_type_that_the_import_refuses_can_be_changed_again(server, open_page, tmp_path):  # noqa: F811
    (tmp_path / "towns.csv").write_text("name;size\nElm;1\n1,234;2\n")
    page = open_page(server, "tables")
    page.press("Import CSV")
    page.choose_file(tmp_path / "towns.csv")
    page.choose("Type of name", "REAL")
    page.wait("document.querySelector('dialog [role=alert]')")
    page.choose("Type of name", "TEXT")
    page.press("Import")
    page.wait_text("Imported 2 rows into towns")
