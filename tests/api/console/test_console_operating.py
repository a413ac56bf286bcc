"""Owners, settings and the backup's timeline in the console, in a real browser."""

import contextlib
import json
import shutil
import sqlite3
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from backups import wait_for_backup
from conftest import Server
from test_console import ADMIN, HOSTILE, LARGE, READER, browser, log_in  # noqa: F401  (a fixture)
from test_console_databases import create
from volume_client import Block, Inode, Name, new_owner

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

NO_DIALOG = "!document.querySelector('dialog')"
COMMITS = "document.querySelectorAll('[aria-label=Commits] tbody tr').length"


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    folder = tmp_path_factory.mktemp("operating")
    running = Server(folder, "--backup-to", folder / "backups", "--backup-every-ms", 100).start()
    wait_for_backup(running)
    yield running
    assert running.stop() == 0


@pytest.fixture
def open_in(server: Server, browser: Any) -> Iterator[Any]:  # noqa: F811
    """open_in(database, path) opens a page on a phone. In the end, it must fit, and no value may have become markup."""
    pages = []

    def open_in(database: str, path: str) -> Any:
        pages.append(browser.open(f"{server.url}/console?db={database}#/{path}", width=375))
        return pages[-1]

    yield open_in
    for page in pages:
        width, images = page.evaluate("[document.documentElement.scrollWidth, document.images.length]")
        page.close()
        assert width <= 375 and images == 0 and page.errors == [] and page.hosts == {f"{server.host}:{server.port}"}


def write(server: Server, name: str, sql: str, *params: Any) -> int:
    return server.post(f"/db/{name}/v1/transactions", {"statements": [{"sql": sql, "params": params}]}).json()["index"]


def wait_in(page: Any, selector: str, *texts: str) -> None:
    """Until one element has all the texts."""
    page.wait(f"[...document.querySelectorAll({json.dumps(selector)})]"
              f".some((element) => {json.dumps(texts)}.every((text) => element.innerText.includes(text)))")


def test_a_mounted_database_names_its_application(server: Server, open_in: Any) -> None:
    create(server, "blog", "CREATE TABLE post (id INTEGER PRIMARY KEY, title TEXT)",
           "INSERT INTO post VALUES (1, 'Hi')")
    assert server.get("/db/blog/v1/owner").json() == {"is_owned": False}
    page = open_in("blog", "tables/post")
    page.press("Edit row 1")
    page.fill("title", "Mine")
    mount = f"{7:016x}"
    assert server.put(f"/v1/mounts/{mount}", {"host": HOSTILE, "directory": "/mnt/db", "mode": "exclusive"}).ok
    assert server.put("/db/blog/v1/owner", {"mount": mount, "host": HOSTILE, "lease_ms": 60_000}).ok
    assert server.get("/db/blog/v1/owner").json()["host"] == HOSTILE
    page.press("Save")
    wait_in(page, "dialog", f"An exclusive mount on {HOSTILE} owns the database")
    assert "Somebody else" not in page.text()
    page.press("Cancel")

    page.press("Switch database")
    wait_in(page, "tr", "blog", "mounted", HOSTILE)
    wait_in(page, "tr", "blog", "written, not checked")
    page.wait("/[KM]iB/.test(find('blog').closest('tr').cells[4].innerText)")
    page.press("Delete blog")
    wait_in(page, "dialog", f"The application on {HOSTILE}", "through an exclusive mount")
    page.press("Cancel")
    page.press("blog")
    page.press("post")
    page.wait_text("Hi", "so only its application can write")
    page.wait("!find('Edit row 1') && !find('Insert a row')")


def test_lost_rows_are_found_compared_and_forked(server: Server, open_in: Any) -> None:
    create(server, "shop", "CREATE TABLE item (id INTEGER PRIMARY KEY, __proto__ TEXT)")
    write(server, "shop", "INSERT INTO item VALUES (1, 'tea'), (?, ?)", LARGE, HOSTILE)
    page = open_in("shop", "backup")
    page.wait_text("The backup begins on ")
    mistake = write(server, "shop", "DELETE FROM item WHERE id > 1")
    for number in range(25):
        last = write(server, "shop", "UPDATE item SET __proto__ = ?", f"rum {number}")
    page.press("List commits")
    page.wait(f"{COMMITS} === 25 && find('Show commit {last}')")
    page.press("Older commits")
    wait_in(page, "tbody tr:first-child", "item", "1 deleted")
    page.evaluate("find('Only deletions').click()")
    page.wait(f"{COMMITS} === 1 && !find('Newer commits')")

    page.press(f"Show commit {mistake}")
    wait_in(page, "dialog tr", "deleted", str(LARGE), HOSTILE)
    page.fill("To (empty: now): index", "1")
    page.press("Compare")
    page.wait("document.querySelector('dialog [role=alert]') && !document.querySelector('dialog table')")
    page.fill("To (empty: now): index", str(last))
    page.press("Compare")
    wait_in(page, "dialog tr", "updated", "tea", "rum 24")
    page.press("Fork the earlier state")
    page.fill("Name", "before")
    page.press("Fork")
    page.wait_text("Created before.")
    rows = server.post("/db/before/v1/query", {"sql": "SELECT * FROM item"}).json()["rows"]
    assert rows == [[1, "tea"], [LARGE, HOSTILE]]
    page.press(f"Compare {mistake} with now")
    wait_in(page, "dialog", "1 updated", "rum 24")


def test_a_tenant_sees_a_dropped_table_beside_changed_rows(make_server: Any, browser: Any) -> None:  # noqa: F811
    server = make_server("--backup-to", "backups", "--backup-every-ms", 100)
    wait_for_backup(server)
    create(server, "acme", "CREATE TABLE kept (x)", "CREATE TABLE lost (x)")
    assert server.put(f"/v1/users/{ADMIN[0]}", {"role": "admin", "password": ADMIN[1]}).ok
    server.session.auth = ADMIN
    tenant = {"role": "none", "password": READER[1], "databases": {"acme": {"role": "admin"}}}
    assert server.put(f"/v1/users/{READER[0]}", tenant).ok
    assert server.post_raw("/db/acme/v1/scripts", "INSERT INTO kept VALUES (1); DROP TABLE lost", "application/sql").ok
    page = browser.open(f"{server.url}/console?db=acme#/backup")
    log_in(page, *READER)
    wait_in(page, "tr", "DROP TABLE lost", "1 inserted")
    assert page.evaluate("find('Fork at') ?? find('Config') ?? null") is None and page.errors == []
    page.close()


def test_a_volume_shows_its_owner_its_files_and_their_rows(server: Server, open_in: Any, tmp_path: Path) -> None:
    def file_after(sql: str) -> Block:
        with contextlib.closing(sqlite3.connect(tmp_path / "app.db")) as database:
            database.executescript(sql)
        return Block(2, 0, (tmp_path / "app.db").read_bytes())

    owner = new_owner(server, "wiki")
    first = file_after("CREATE TABLE page (title); INSERT INTO page VALUES ('Home')")
    owner.commit(first, Inode(2, len(first.data)), Name(1, b"app.db", 2))
    page = open_in("wiki", "databases")
    wait_in(page, "tr", "wiki", "volume", "web1", "written, not checked")
    owner.commit(file_after("DELETE FROM page"), Inode(2, len(first.data)), Inode(3), Name(1, HOSTILE.encode(), 3))
    page.press("Backup")
    page.wait_text(HOSTILE)
    page.press("Show commit")
    wait_in(page, "dialog tr", "added", HOSTILE)
    page.press("Show rows of app.db")
    wait_in(page, "dialog tr", "deleted", "Home")


def test_a_setting_is_refused_set_and_unset(server: Server, open_in: Any) -> None:
    create(server, "other")
    page = open_in("other", "settings")
    wait_in(page, "[data-setting=backup-to]", "backups", "from --backup-to")
    name = "max-result-rows"
    page.fill("Search", "result-rows")
    page.press(f"Set {name}")
    page.fill("Value", HOSTILE)
    page.press("Save")
    wait_in(page, "dialog [role=alert]", server.put(f"/v1/settings/{name}", {"value": HOSTILE}).json()["detail"])
    page.fill("Value", "4321")
    page.press("Save")
    wait_in(page, f"[data-setting={name}]", "4321")
    assert server.get(f"/v1/settings/{name}").json()["value"] == "4321"
    page.press(f"Unset {name}")
    page.wait_text("It returns to ")
    page.press("Unset")
    page.wait_text(f"{name} is unset.")
    assert server.get(f"/v1/settings/{name}").json()["value"] is None


def test_a_list_and_a_file_are_settings_too(make_server: Any, browser: Any, tmp_path: Path) -> None:  # noqa: F811
    server = make_server()
    page = browser.open(f"{server.url}/console#/settings")
    origins = "https://a.example\nhttps://b.example"
    page.press("Set cors-origins")
    page.fill("Value", origins + "\n")
    page.press("Save")
    wait_in(page, "[data-setting=cors-origins]", origins)
    page.press("Set jwt-keys")
    page.choose("a URL", None)
    page.wait("find('Value') && !find('File')")
    page.press("Cancel")
    page.press("Cluster")
    page.press("Set backup-key-file")
    for name, key, outcome in (("binary", b"\xff" * 32, "must be UTF-8"), ("text", b"0123abcd" * 8, "secret:")):
        (tmp_path / name).write_bytes(key)
        page.choose_file(tmp_path / name)
        page.press("Save")
        page.wait_text(outcome)
    assert "0123abcd" not in page.text() and page.errors == []
    page.close()


def test_a_script_that_does_not_arrive_leaves_no_blank_page(open_in: Any) -> None:
    page = open_in("main", "overview")
    page.press("Add a node")
    page.wait("find('Peer address')")
    page.lose_next_response("/values.js")
    page.call("Page.reload", ignoreCache=True)
    page.wait(f"{NO_DIALOG} && find('Add a node')")
    assert page.lost_responses == 1
