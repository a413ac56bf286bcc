"""What the web console says about the limits of an undo."""

from collections.abc import Callable

from browser import Page
from conftest import Server
from test_console import browser, open_page  # noqa: F401
from undoing import write


def test_uncertain_rows_come_back_once_the_keys_are_trusted(
        server: Server, open_page: Callable[..., Page]) -> None:  # noqa: F811
    write(server, "CREATE TABLE person (id INTEGER PRIMARY KEY, cards)", "CREATE TABLE card (owner REFERENCES person)",
          "INSERT INTO person VALUES (1, 1)", "INSERT INTO card VALUES (1)")
    assert server.put("/v1/history", {"tables": ["card"]}).ok
    mistake = write(server, "DELETE FROM card")
    write(server, "DELETE FROM person", "INSERT INTO person VALUES (1, 0)",
          "CREATE TRIGGER counted AFTER INSERT ON card BEGIN UPDATE person SET cards = cards + 1; END")
    page = open_page(server, "history?table=card")
    page.press(f"Undo transaction {mistake}")
    page.wait_text("1 row cannot be put back", "It is not known whether", "No key was reused")
    page.evaluate("document.querySelector('dialog input[type=checkbox]').click()")
    page.wait_text("Nothing has been changed yet", "out of date afterwards: person", "these tables: person")
    page.press("Undo")
    page.wait_text("Undone: 1 row put back")
    assert server.rows("SELECT owner FROM card") == [[1]]
