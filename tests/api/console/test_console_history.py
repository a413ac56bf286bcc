"""Live rows, the timeline and undo in the web console."""

import json
import sys
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace

import pytest
from browser import Page
from conftest import ROOT, Server
from test_console import ADMIN, HOSTILE, LARGE, READER, browser, log_in, open_page  # noqa: F401
from test_console_data import NO_DIALOG, NO_EDITOR, cell

sys.path.append(str(ROOT / "tests/cluster"))

import processes

ALL_ENGINES = True

Open = Callable[..., Page]
BOOKS = ("DROP TABLE IF EXISTS book", "CREATE TABLE book (id INTEGER PRIMARY KEY, title TEXT, stock INTEGER)",
         "INSERT INTO book VALUES (1, 'Emma', 3), (2, 'Ulysses', 5), (3, 'Walden', 8)")
TITLES = "[...document.querySelector('tbody').rows].map((row) => row.cells[2].firstChild.innerText).join()"


def wait_mark(page: Page, text: str) -> None:
    page.wait(f"document.querySelector('.live').innerText === '{text}'")


def wait_titles(page: Page, titles: str) -> None:
    page.wait(f"{TITLES} === '{titles}'")


def keep_history(server: Server, *tables: str) -> None:
    assert server.put("/v1/history", {"tables": tables}).status_code == 200


@pytest.fixture
def books(server: Server, open_page: Open) -> Open:  # noqa: F811
    """books(path) opens the console on a table without a history."""
    if server.ENGINE == "sqlite":
        keep_history(server)
    server.must_write(*BOOKS)
    return lambda path, **options: open_page(server, path, **options)


def test_live_updates_and_the_history_are_offered_only_where_they_exist(server: Server, books: Open) -> None:
    page = books("tables/book")
    page.wait_text("Emma", "Double-click a cell")
    offers = "[find('History'), find('Keep a history'), document.querySelector('.live')]"
    page.wait(f"{offers}.every((each) => {'each' if server.ENGINE == 'sqlite' else '!each'})")


@pytest.mark.sqlite_only
def test_rows_follow_changes_but_not_under_an_editor(server: Server, books: Open) -> None:
    page = books("tables/book?where=stock.gt.0&order=stock")
    wait_mark(page, "Live")
    server.must_write("UPDATE book SET stock = 0 WHERE id = 1",
                      "INSERT INTO book VALUES (4, 'Beloved', 9), (5, 'Kim', 6)")
    page.wait_text("Beloved", "4 matching rows in all")
    page.wait_text("Double-click a cell")
    page.double_click(cell(0, 1))
    page.fill("New value of title", "Mine")
    server.must_write("UPDATE book SET stock = 7 WHERE id = 2", "DELETE FROM book WHERE id = 5",
                      "UPDATE book SET title = 'Walden II' WHERE id = 3")
    wait_titles(page, "Ulysses,Kim,Walden II,Beloved")
    assert page.evaluate("document.activeElement.value") == "Mine"
    page.key("Enter")
    page.wait_text("Somebody else has changed this row", "stock is now 7")
    page.key("Enter")
    page.wait(NO_EDITOR)
    wait_titles(page, "Mine,Walden II,Beloved")
    server.must_write("ALTER TABLE book ADD COLUMN shelf TEXT DEFAULT 'top'")
    page.wait_text("shelf", "top")
    server.must_write("DROP TABLE book")
    wait_mark(page, "Not live")
    page.wait("document.querySelector('[role=alert]')")


@pytest.mark.sqlite_only
def test_only_three_windows_hold_a_connection_and_the_others_poll(server: Server, books: Open) -> None:
    first = books("tables/book")
    pages = [first]
    for _ in range(3):
        wait_mark(pages[-1], "Live")
        pages.append(first.browser.open(f"{server.url}/console#/tables/book", beside=first))
    wait_mark(first, "Every 2 s")
    server.must_write("UPDATE book SET title = 'Persuasion' WHERE id = 1")
    for page in pages:
        page.wait_text("Persuasion")
    pages[-1].press("Overview")
    wait_mark(first, "Live")


@pytest.mark.sqlite_only
def test_a_delete_without_where_is_undone(server: Server, books: Open) -> None:
    server.must_write(("UPDATE book SET title = ?, stock = ? WHERE id = 3", [HOSTILE, LARGE]))
    before = server.rows("SELECT * FROM book")
    page = books("tables/book")
    page.press("Keep a history")
    page.press("Switch on")
    page.wait("find('Show history')")
    page.press("SQL")
    page.type_sql("DELETE FROM book")
    page.press("Run")
    page.press("Run anyway")
    page.wait_text("3 rows changed")
    page.press("History")
    page.wait_text("3 deleted")
    page.press("Show transaction")
    page.wait_text("Ulysses", HOSTILE, str(LARGE))
    page.press("Undo")
    page.wait_text("Nothing has been changed yet", "3 inserted", HOSTILE)
    assert server.rows("SELECT * FROM book") == []
    assert page.evaluate("[globalThis.isHacked, document.images.length]") == [None, 0]
    page.lose_next_response("/v1/undo")
    page.press("Undo")
    page.wait(NO_DIALOG)
    page.wait_text("Undone: 3 rows put back", "3 inserted")
    assert page.lost_responses == 1 and server.rows("SELECT * FROM book") == before


@pytest.mark.sqlite_only
def test_conflicts_are_named_and_the_other_rows_restored(server: Server, books: Open) -> None:
    keep_history(server, "book")
    page = books("history?table=book", width=375, height=700)
    wait_mark(page, "Live")
    mistake = server.must_write("UPDATE book SET stock = 0")["transaction_id"]
    page.press(f"Undo transaction {mistake}")
    page.wait_text("Nothing has been changed yet")
    server.must_write("UPDATE book SET stock = 77 WHERE id = 2")
    page.press("Undo")
    page.wait_text("Rows have changed since the preview", "1 row cannot be put back", "book, id 2")
    page.press("Restore the other 2 rows")
    page.wait_text("Undone: 2 rows put back, 1 row left out")
    assert server.rows("SELECT stock FROM book") == [[3], [77], [8]]
    assert page.evaluate("document.documentElement.scrollWidth") <= 375
    page.press("Tables")
    page.press("book")
    page.press("Edit row 2")
    page.press("Versions")
    page.wait("[...document.querySelectorAll('del, ins')].map((each) => each.innerText).join() === '0,77,5,0'")


def test_settings_pages_and_transactions_of_one_entry(
        make_server: Callable[..., Server], open_page: Open) -> None:  # noqa: F811
    server = make_server()
    server.must_write(*BOOKS)
    page = open_page(server, "history")
    page.wait_text("No table has a history")
    page.press("Settings")
    page.focus("book", "input")
    page.evaluate("document.activeElement.click()")
    page.fill("Keep changes for", "0.5")
    page.press("Save")
    page.wait_text("12 hours", "No transactions")
    inserts = [{"statements": [{"sql": f"INSERT INTO book (title) VALUES ('No. {n}.')"}]} for n in range(60)]
    lines = "".join(json.dumps(insert) + "\n" for insert in inserts)
    assert server.post_raw("/v1/transactions", lines, "application/x-ndjson").status_code == 200
    server.must_write("ALTER TABLE book ADD COLUMN shelf TEXT")
    page.wait_text("definition changed")
    page.press("Show transaction")
    page.wait_text("The new definition of book", "shelf TEXT")
    page.press("Close")
    page.press("Older transactions")
    page.wait("document.querySelector('tbody').rows.length === 11")
    page.press("Show transaction")
    page.wait_text("No. 10.")


def test_a_reader_follows_the_history_but_cannot_undo(
        make_server: Callable[..., Server], open_page: Open) -> None:  # noqa: F811
    server = make_server()
    server.must_write(*BOOKS)
    keep_history(server, "book")
    for (name, password), role in ((ADMIN, "admin"), (READER, "read")):
        assert server.put(f"/v1/users/{name}", {"password": password, "role": role}).status_code == 201
        server.session.auth = ADMIN
    page = open_page(server, "history")
    log_in(page, *READER)
    wait_mark(page, "Live")
    server.must_write("DELETE FROM book WHERE id = 1")
    page.wait_text("1 deleted", ADMIN[0])
    assert page.evaluate("find('Settings') ?? null") is None
    page.press("Pause")
    server.must_write("DELETE FROM book")
    page.press("Resume")
    page.wait_text("2 deleted")
    page.press("Undo transaction")
    page.wait_text("Ask an admin if you need this right.")


def test_browsers_stay_in_step_when_the_leader_is_killed(tmp_path: Path, open_page: Open) -> None:  # noqa: F811
    cluster = processes.Cluster(tmp_path)
    try:
        cluster.start().wait_writable(cluster.leader(), BOOKS[0])
        leader = cluster.leader()
        leader.must_write(*BOOKS)
        nodes = [*cluster.others(leader), leader]
        one, two, orphan = pages = [
            open_page(SimpleNamespace(url=node.url, host=node.address, port=node.http_port), "tables/book")
            for node in nodes]
        for page in pages:
            wait_mark(page, "Live")
            page.wait_text("Double-click a cell", "Emma")
        one.double_click(cell(0, 1))
        one.fill("New value of title", "Persuasion")
        leader.kill()
        one.key("Enter")
        wait_titles(two, "Persuasion,Ulysses,Walden")
        two.press("Edit row 2")
        two.press("Delete")
        two.press("Delete")
        for page in (one, two):
            wait_titles(page, "Persuasion,Walden")
            wait_mark(page, "Live")
        orphan.wait_text("This page is not up to date", "Emma")
        assert orphan.evaluate(f"find('{nodes[0].id}').href") == f"{nodes[0].url}/console#/tables/book"
        cluster.start_node(leader)
        wait_titles(orphan, "Persuasion,Walden")
        wait_mark(orphan, "Live")
    finally:
        cluster.close()
