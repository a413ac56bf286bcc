"""The web console, used with the keyboard in a real browser. After each test, no page may have logged an error or talked to
another server."""

import shutil
import sqlite3

import pytest

from browser import CONTROL, Browser

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

ADMIN, READER = ("ada", "correct horse battery"), ("grace", "staple battery horse")
LARGE = 2**63 - 1
HOSTILE = "<img src=x onerror=\"globalThis.isHacked=1\">"


@pytest.fixture(scope="module")
def browser(tmp_path_factory):
    with Browser(tmp_path_factory.mktemp("browser")) as process:
        yield process


@pytest.fixture
def open_page(browser):
    """open_page(server, path) opens #/PATH of the console."""
    opened = []

    def open_page(server, path="overview", **options):
        page = browser.open(f"{server.url}/console#/{path}", **options)
        opened.append((page, f"{server.host}:{server.port}"))
        return page

    yield open_page
    for page, host in opened:
        page.evaluate("1")  # takes what has happened up to now
        page.close()
        assert page.errors == [] and page.hosts == {host}


@pytest.fixture
def account(server):
    server.must_write(
        "DROP TABLE IF EXISTS account",
        "CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT, balance INTEGER, photo BLOB, "
        "version INTEGER NOT NULL DEFAULT 1)",
        ("INSERT INTO account VALUES (1, 'Ada', ?, x'00ff', 1), (2, '', NULL, NULL, 1)", [LARGE]))
    return lambda number: server.rows("SELECT owner, balance, version FROM account WHERE id = ?", [number])[0]


def test_the_overview_shows_the_nodes_live(server, open_page):
    page = open_page(server)
    page.wait_text("3 of 3")
    leader = server.get("/v1/cluster").json()["leader"]
    other = next(node for node in server.NODES if node != leader)
    page.press(f"Make {other} the leader")
    page.press("Transfer leadership")
    page.wait(f"document.querySelector('[data-node={other}]').innerText.includes('leader')")


def test_browsing_and_editing_rows(server, open_page, account):
    page = open_page(server, "tables")
    page.press("account")
    page.wait_text("Ada", str(LARGE), "BLOB, 2 bytes", "NULL", "empty text")
    page.choose("Column", "owner")
    page.fill("Value", "Ada")
    page.press("Filter")
    page.wait_text("Page 1, 1 row")
    page.press("Edit row 1")
    page.fill("owner", "no")
    page.press("Cancel")
    page.wait("!document.querySelector('dialog') && document.activeElement === find('Edit row 1')")
    page.press("Edit row 1")
    page.fill("owner", "Grace")
    page.press("Save")
    page.wait("!document.querySelector('dialog') && document.body.innerText.includes('Page 1, 0 rows')")
    assert account(1) == ["Grace", LARGE, 2]

    page.press("Remove the filter")
    page.press("Edit row 2")
    page.fill("balance", str(LARGE - 1))
    page.choose("Kind of owner", "null")
    page.press("Save")
    page.wait_text(str(LARGE - 1))
    assert account(2) == [None, LARGE - 1, 2]

    page.press("Insert a row")
    page.fill("owner", "Edsger")
    page.press("Insert")
    page.wait_text("Edsger")
    page.press("Edit row 3")
    page.press("Delete")
    page.press("Delete")
    page.wait_text("Page 1, 2 rows")


def test_a_version_conflict_shows_both_rows(server, open_page, account):
    page = open_page(server, "tables/account")
    page.press("Edit row 1")
    page.fill("owner", "Mine")
    server.must_write("UPDATE account SET owner = 'Theirs', balance = 5, version = 2 WHERE id = 1")
    page.press("Save")
    page.wait_text("Somebody else has changed this row", "Theirs", "Mine")
    assert account(1) == ["Theirs", 5, 2]
    page.press("Save mine")
    page.wait("!document.querySelector('dialog')")
    assert account(1) == ["Mine", 5, 3]


def test_an_insert_whose_response_is_lost_happens_once(server, open_page, account):
    page = open_page(server, "tables/account")
    page.press("Insert a row")
    page.fill("owner", "Edsger")
    page.lose_next_response("/rows")
    page.press("Insert")
    page.wait_text("Edsger", "Page 1, 3 rows")
    assert page.lost_responses == 1 and server.rows("SELECT count(*) FROM account") == [[3]]


def test_sql_with_results_and_a_plan(server, open_page, account):
    page = open_page(server, "sql")
    page.type_sql("SELECT balance AS much FROM account WHERE id = 1")
    page.key("Enter", CONTROL)
    page.wait_text("much", str(LARGE), "1 row")
    page.type_sql("INSERT INTO account (owner) VALUES ('a;b'); SELECT count(*) AS many FROM account;")
    page.press("Run")
    page.wait_text("1 row changed", "many", "Committed as one transaction")
    page.type_sql("UPDATE account SET owner = 'x' WHERE owner IN (SELECT owner FROM account WHERE id = 1)")
    page.press("Show plan")
    page.wait_text("SCAN account", "reads the whole table", "SEARCH account USING INTEGER PRIMARY KEY")
    assert page.evaluate("document.querySelectorAll('.plan ul').length") > 0
    page.type_sql("SELECT missing FROM account")
    page.press("Run")
    page.wait_text("SQL error", "no such column: missing")


def test_a_long_query_can_be_stopped(server, open_page):
    page = open_page(server, "sql")
    page.type_sql("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n")
    page.press("Run")
    page.press("Stop")
    page.wait_text("Stopped.")


def test_hostile_names_and_values_are_only_text(server, open_page):
    quoted = '"' + HOSTILE.replace('"', '""') + '"'
    server.must_write(
        f"DROP TABLE IF EXISTS {quoted}",
        f"CREATE TABLE {quoted} ({quoted} TEXT PRIMARY KEY, __proto__ TEXT, version INTEGER NOT NULL DEFAULT 1)",
        (f"INSERT INTO {quoted} VALUES (?, ?, 1)", [HOSTILE, "javascript:globalThis.isHacked=1"]))
    page = open_page(server, "tables")
    page.press(HOSTILE)
    page.press(f"Edit row {HOSTILE}")
    page.fill("__proto__", HOSTILE + "2")
    page.press("Save")
    page.wait_text(HOSTILE + "2")
    page.press("Columns")
    page.press("SQL")
    page.type_sql(f"SELECT * FROM {quoted}")
    page.press("Run")
    page.wait_text("1 row")
    page.press("Show plan")
    page.wait_text("Query plan")
    assert page.evaluate("[globalThis.isHacked, document.images.length]") == [None, 0]
    server.must_write(f"DROP TABLE {quoted}")


@pytest.mark.parametrize("path", ["overview", "tables", "tables/account", "sql", "users", "backup"])
def test_a_phone_needs_no_sideways_scrolling(server, open_page, account, path):
    page = open_page(server, path, width=375, height=700)
    page.wait("document.querySelector('h1') && !document.body.innerText.includes('Loading')")
    assert page.evaluate("document.documentElement.scrollWidth") <= 375


def log_in(page, user, password):
    page.fill("Name", user)
    page.fill("Password", password)
    page.press("Log in")


def test_users_log_in_and_see_what_they_may_do(make_server, open_page):
    server = make_server()
    server.must_write("CREATE TABLE book (id INTEGER PRIMARY KEY, title TEXT, version INTEGER NOT NULL DEFAULT 1)",
                      "INSERT INTO book (title) VALUES ('Emma')")
    page = open_page(server, "users")
    for user, password in (ADMIN, READER):  # the first one is logged in by that
        page.press("New user")
        page.fill("Name", user)
        page.fill("Password", password)
        if user == READER[0]:
            page.choose("May, in main", "read")
        page.press("Save")
        page.wait(f"find('Change {user}') && !document.querySelector('dialog')")
    page.press("New token")
    page.press("Create")
    page.wait_text("It is shown only once")
    token = page.evaluate("document.querySelector('.secret').innerText")

    page = open_page(server, "tables/book")
    log_in(page, READER[0], "wrong password")
    page.wait_text("Log in to Quorate", "The user or the password is wrong.")
    log_in(page, *READER)
    page.wait_text("Emma", "You may read this table, but not change it.")
    assert page.evaluate("find('Edit row 1') ?? find('Insert a row') ?? find('Users') ?? null") is None
    page.press("SQL")
    page.type_sql("DELETE FROM book WHERE id = 1")
    page.press("Run")
    page.wait_text("Ask an admin if you need this right.")

    page.press("Log out")
    page.choose("a token", None)
    page.fill("Token", token)
    page.press("Log in")
    page.wait_text("3 of 3", "Log out")


def test_restoring_names_what_is_replaced(make_server, open_page, tmp_path):
    server = make_server()
    server.must_write("CREATE TABLE old (id INTEGER PRIMARY KEY)")
    with sqlite3.connect(tmp_path / "new.db") as database:
        database.execute("CREATE TABLE fresh (id INTEGER PRIMARY KEY)")
    database.close()
    page = open_page(server, "backup")
    page.choose_file(tmp_path / "new.db")
    page.press("Restore")
    page.wait_text("This deletes 1 table with all rows: old.")
    page.fill("Type", "replace")
    page.press("Replace everything")
    page.wait_text("Restored 8.0 KiB")
    assert [table["name"] for table in server.get("/v1/tables").json()["tables"]] == ["fresh"]


def test_the_overview_shows_the_backup_and_its_check(make_server, open_page, tmp_path):
    (tmp_path / "scratch").write_text("")
    server = make_server("--backup-to", tmp_path / "backups", "--backup-every-ms", 50, "--backup-check-every-ms", 200,
                         "--backup-check-dir", tmp_path / "scratch")
    page = open_page(server)
    page.wait_text("The backup could not be restored: Cannot create")
    (tmp_path / "scratch").unlink()
    page.wait_text("passed, ")


@pytest.mark.parametrize("files", ["*.js", "*.css"])
def test_a_page_recovers_from_dropped_requests(server, open_page, files):
    page = open_page(server)
    page.wait_text("3 of 3")
    page.evaluate("globalThis.isFormer = true")
    page.call("Network.setBlockedURLs", urls=[files])
    page.call("Page.reload")
    page.wait("!globalThis.isFormer && document.readyState === 'complete'")
    page.call("Network.setBlockedURLs", urls=[])
    page.wait("document.body.innerText.includes('3 of 3') && "
              "[...document.querySelectorAll('[rel=stylesheet]')].every((link) => link.sheet.cssRules.length > 0)")


def test_the_files_are_cached_and_name_their_licences(server):
    page = server.get("/console")
    assert "default-src 'none'" in page.headers["Content-Security-Policy"]
    assert server.get("/console", headers={"If-None-Match": page.headers["ETag"]}).status_code == 304
    assert "MIT" in server.get("/console/preact.js").text[:100]
    assert "Apache License" in server.get("/console/htm.js").text[:100]
    assert "MIT" in server.get("/console/codemirror_view.js").text[:100]
    assert server.get("/console/nothing").status_code == 404
