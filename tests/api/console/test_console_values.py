"""How the console shows values, and hands them out as files."""

import shutil

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


def keep_downloads(page):
    page.evaluate("globalThis.saved = []; URL.createObjectURL = (blob) => (saved.push(blob), 'data:,'); 0")


def download(page, button):
    """Returns the bytes of the file."""
    page.press(button)
    page.wait("saved.length > 0")
    return bytes(page.evaluate("saved.pop().arrayBuffer().then((bytes) => [...new Uint8Array(bytes)])"))


def test_a_document_is_not_taken_for_a_blob_or_a_number(server, open_page):  # noqa: F811
    documents = ['{"real":"estate","price":5}', '{"base64":"aGk=","name":"a"}', '{"real":"estate"}', '{"real":true}',
                 '{"real":"Infinity","a":1}', '{"base64":"no, sir!"}', '{"base64":"aGk=","text":"hi"}']
    server.must_write("CREATE TABLE paper (id INTEGER PRIMARY KEY, body JSON)",
                      *(("INSERT INTO paper (body) VALUES (?)", [each]) for each in documents),
                      "INSERT INTO paper (body) VALUES (x'6869'), (-9e999)")
    page = open_page(server, "tables/paper")
    page.wait("find('Edit row 9')")
    shown = page.evaluate("[...document.querySelectorAll('tbody td:last-child')].map((cell) => cell.innerText.trim())")
    assert shown == [*documents, "BLOB, 2 bytes", "-Infinity"]
    page.press("Edit row 2")
    page.wait(f"find('body').value === '{documents[1]}' && !find('body').readOnly")


def test_a_csv_export_says_that_it_guards_formulas(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE phone (number TEXT)", "INSERT INTO phone VALUES ('+49 30 123')")
    note = "gets a leading apostrophe"
    page = open_page(server, "tables/phone")
    page.wait_text("1 row in all")
    keep_downloads(page)
    assert b"'+49 30 123" in download(page, "Export CSV")
    page.wait_text(note)
    assert b'"+49 30 123"' in download(page, "Export JSON")
    page.wait(f"!document.body.innerText.includes('{note}')")
    page.press("SQL")
    page.type_sql("SELECT * FROM phone")
    assert b"'+49 30 123" in download(page, "Download CSV")
    page.wait_text(note)


def test_a_blob_is_downloaded(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE photo (id INTEGER PRIMARY KEY, image BLOB)",
                      f"INSERT INTO photo VALUES (1, x'{bytes(range(256)).hex()}')")
    page = open_page(server, "tables/photo")
    page.wait_text("1 row in all")
    keep_downloads(page)
    assert download(page, "Download BLOB, 256 bytes") == bytes(range(256))
    page.press("SQL")
    page.type_sql("SELECT CAST(x'ff00fe' AS TEXT)")
    page.press("Run")
    assert download(page, "Download Text that is not UTF-8") == b"\xff\x00\xfe"
