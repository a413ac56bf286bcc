"""Logging in to the console and out of it, in a real browser with its back/forward cache."""

import shutil

import pytest
from browser import Browser
from test_console import ADMIN, READER, log_in, open_page  # noqa: F401  (fixtures)
from test_console_databases import create
from volume_client import Inode, Name, new_owner

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

# Notes what a page shows at the instant at which it comes back from the cache.
NOTE_RETURNS = """addEventListener("pageshow", ({ persisted }) => {
  if (persisted) localStorage.setItem("returns", `[${document.body.innerText}]`);
})"""


@pytest.fixture(scope="module")
def browser(tmp_path_factory):
    """The headless shell has no such cache."""
    with Browser(tmp_path_factory.mktemp("browser"), "/usr/bin/chromium") as process:
        yield process


@pytest.fixture
def guarded(make_server):
    server = make_server()
    create(server, "shop", "CREATE TABLE item (name TEXT)")
    assert server.put(f"/v1/users/{ADMIN[0]}", {"role": "admin", "password": ADMIN[1]}).ok
    server.session.auth = ADMIN
    return server


def go_back_to(page, ending):
    entries = page.call("Page.getNavigationHistory")["entries"]
    wanted = next(each["id"] for each in entries if each["url"].endswith(ending))
    page.call("Page.navigateToHistoryEntry", entryId=wanted)


def test_back_after_log_out_shows_the_login_form(guarded, open_page):  # noqa: F811
    page = open_page(guarded, "databases")
    log_in(page, *ADMIN)
    page.evaluate(NOTE_RETURNS)
    page.press("shop")
    page.wait("find('Switch database, now shop')")
    page.press("Log out")
    page.wait("find('Log in')")
    go_back_to(page, "/console#/databases")
    page.wait("location.search === '' && localStorage.getItem('returns')")
    assert page.evaluate("localStorage.getItem('returns')") == "[]"
    page.wait("find('Log in') && !find('Log out')")


def test_back_without_log_out_keeps_the_session(guarded, open_page):  # noqa: F811
    page = open_page(guarded, "databases")
    log_in(page, *ADMIN)
    page.press("shop")
    page.wait("find('Switch database, now shop')")
    go_back_to(page, "/console#/databases")
    page.wait("find('Switch database, now main') && find('Fork shop')")


def test_a_token_is_judged_by_the_server_whatever_its_characters(guarded, open_page):  # noqa: F811
    token = guarded.post("/v1/tokens", {"user": ADMIN[0]}).json()["token"]
    page = open_page(guarded)
    page.fill("Token", f"{token[:9]}\u2019{token[9:]}")
    page.press("Log in")
    page.wait("document.querySelector('[role=alert]')")
    assert "unauthenticated" in page.text() and "No connection" not in page.text()
    page.fill("Token", f" \u201c{token}\u201d\u200b")
    page.press("Log in")
    page.wait_text("3 of 3")


def test_log_out_forgets_typed_sql(guarded, open_page):  # noqa: F811
    page = open_page(guarded, "sql")
    log_in(page, *ADMIN)
    page.type_sql("SELECT 'secret'")
    is_stored = "JSON.stringify([sessionStorage, localStorage]).includes('secret')"
    page.wait(is_stored)
    page.press("Log out")
    page.wait(f"find('Log in') && !{is_stored}")


def log_in_with_roles(server, open_page, path, **roles):  # noqa: F811
    databases = {name: {"role": role} for name, role in roles.items()}
    assert server.put(f"/v1/users/{READER[0]}", {"role": "none", "password": READER[1], "databases": databases}).ok
    page = open_page(server, path)
    log_in(page, *READER)
    return page


@pytest.mark.parametrize("path", ["", "tables"])
def test_a_reader_of_one_database_gets_it(guarded, open_page, path):  # noqa: F811
    page = log_in_with_roles(guarded, open_page, path, shop="read")
    page.wait("find('Switch database, now shop') && find('item') && !document.querySelector('[role=alert]')")


def test_a_user_of_several_databases_chooses_and_a_volumes_admin_gets_the_application(guarded, open_page):  # noqa: F811
    new_owner(guarded, "wiki").commit(Inode(2), Name(1, b"notes.txt", 2))
    page = log_in_with_roles(guarded, open_page, "", shop="read", wiki="admin")
    page.wait("find('shop') && !find('Tables') && !document.querySelector('[role=alert]')")
    page.press("wiki")
    page.wait_text("notes.txt", "web1")
    assert "inodes" not in page.text() and page.evaluate("find('Move') ?? find('Restore') ?? null") is None


def test_each_token_has_its_own_saved_queries(guarded, open_page):  # noqa: F811
    def saved_queries_of(token):
        page.fill("Token", token)
        page.press("Log in")
        page.wait("find('Log out')")
        page.evaluate("location.hash = '#/sql'")
        page.type_sql("SELECT 'private'")
        return page.evaluate("[...document.querySelectorAll('.saved [title]')].map((each) => each.innerText)")

    def log_out():
        page.evaluate("globalThis.isOld = true")
        page.press("Log out")
        page.wait("!globalThis.isOld && find('Log in')")

    assert guarded.put("/v1/users/other", {"role": "read"}).ok
    own, other = (guarded.post("/v1/tokens", {"user": name}).json()["token"] for name in (ADMIN[0], "other"))
    page = open_page(guarded)
    assert saved_queries_of(own) == []
    page.press("Save")
    page.fill("Name", "Mine")
    page.press("Save")
    page.wait("document.querySelector('.saved')")
    log_out()
    assert own[-12:] not in page.evaluate("JSON.stringify(localStorage)")
    assert saved_queries_of(other) == []
    log_out()
    assert saved_queries_of(own) == ["Mine"]


def test_a_closed_tab_leaves_its_sql_history_to_no_other_login(guarded, open_page):  # noqa: F811
    def open_editor_as(name):
        page.fill("Token", guarded.post("/v1/tokens", {"user": name}).json()["token"])
        page.press("Log in")
        page.wait("find('Log out')")
        page.evaluate("location.hash = '#/sql'")
        page.type_sql(f"SELECT 'of {name}'")

    assert guarded.put("/v1/users/other", {"role": "read"}).ok
    page = open_page(guarded)
    open_editor_as(ADMIN[0])
    page.press("Run")
    page.wait("document.querySelector('.history')")
    page.evaluate("globalThis.isOld = true; sessionStorage.clear(); location.reload()")
    page.wait("!globalThis.isOld && find('Log in')")
    open_editor_as("other")
    assert page.evaluate("document.querySelector('.history')?.textContent ?? null") is None
