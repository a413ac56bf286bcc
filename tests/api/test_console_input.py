"""Unusual input in the console, and what its messages say about it."""

import shutil

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


def test_an_address_may_have_a_lone_percent_sign(server, open_page):  # noqa: F811
    server.must_write('CREATE TABLE "50%" (x)')
    page = open_page(server, "settings/100%")
    page.wait("find('Search all settings').value === '100%'")
    page.evaluate("location.hash = '#/tables/50%'")
    page.wait_text("0 rows in all")
