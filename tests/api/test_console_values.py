"""How the console shows values, and hands them out as files."""

import shutil

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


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
