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
