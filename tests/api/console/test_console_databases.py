"""The console with several databases, in a real browser."""

import shutil

import pytest

from test_console import ADMIN, READER, browser, log_in, open_page  # noqa: F401  (fixtures)

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

NAMES = "[...document.querySelectorAll('tbody th a')].map((link) => link.innerText)"


def create(server, name, *statements):
    assert server.put(f"/v1/databases/{name}", {}).status_code == 201
    for sql in statements:
        assert server.post(f"/db/{name}/v1/transactions", {"statements": [{"sql": sql}]}).status_code == 200


def tables(server, name):
    return [table["name"] for table in server.get(f"/db/{name}/v1/tables").json()["tables"]]


def test_searching_and_paging(make_server, open_page):  # noqa: F811
    server = make_server()
    for number in range(55):
        create(server, f"tenant-{number:02}")
    page = open_page(server, "databases", width=375)
    page.wait(f"{NAMES}.length === 50 && {NAMES}[0] === 'main'")
    assert page.evaluate("document.documentElement.scrollWidth") <= 375
    page.press("Next")
    page.wait(f"{NAMES}.length === 6 && {NAMES}[0] === 'tenant-49' && !find('Next')")
    page.fill("Search", "ANT-")
    page.wait(f"{NAMES}.length === 50 && {NAMES}[0] === 'tenant-00'")
    page.press("Next")
    page.wait(f"{NAMES}.length === 5")
    page.fill("Search", "-53")
    page.wait(f"{NAMES}.join() === 'tenant-53'")
    page.fill("Search", "nobody")
    page.wait_text("No databases found.")


def test_creating_switching_forking_and_deleting(server, open_page):  # noqa: F811
    page = open_page(server)
    page.press("Switch database, now main")
    page.press("New database")
    page.fill("Name", "shop")
    page.fill("Size limit", "2")
    page.press("Create")
    page.wait_text("Created shop.", "2.0 MiB")
    page.press("Open it")
    page.wait("find('Switch database, now shop')")
    page.press("SQL")
    page.type_sql("CREATE TABLE item AS SELECT 'tea' AS name")
    page.press("Run")
    page.wait("document.querySelector('.outcome')")
    assert (tables(server, "shop"), tables(server, "main")) == (["item"], [])
    page.press("Tables")
    page.press("item")
    page.wait_text("tea", "Live")
    assert page.evaluate("location.search + location.hash") == "?db=shop#/tables/item"
    server.post("/db/shop/v1/transactions", {"statements": [{"sql": "INSERT INTO item VALUES ('rum')"}]})
    page.wait_text("rum")
    page.press("Backup")
    page.wait("find('Download a backup').pathname === '/db/shop/v1/backup'")
    page.wait_text("quorate restore --from … --database shop --to TIME")

    page.press("Switch database")
    page.press("Fork shop")
    page.fill("Name", "copy")
    page.press("Fork")
    page.wait_text("Created copy.")
    assert tables(server, "copy") == ["item"]
    page.press("Delete shop")
    page.fill("Type", "shop")
    page.press("Delete database")
    page.wait(f"find('Switch database, now main') && {NAMES}.join() === 'copy,main' && !find('Delete main')")


@pytest.mark.parametrize("name", ["gone", "..", "a/b"])
def test_an_address_with_a_wrong_name_shows_no_other_database(server, open_page, name):  # noqa: F811
    page = open_page(server)
    page.wait_text("3 of 3")
    page.call("Page.navigate", url=f"{server.url}/console?db={name}#/tables")
    page.press("Choose a database")
    page.wait(f"{NAMES}.includes('main')")


def test_editing_a_user_keeps_the_roles_in_databases(make_server, open_page):  # noqa: F811
    server = make_server()
    create(server, "shop", "CREATE TABLE item (name TEXT)", "CREATE TABLE secret (x)")
    create(server, "acme")
    create(server, "hidden")
    assert server.put(f"/v1/users/{ADMIN[0]}", {"role": "admin", "password": ADMIN[1]}).ok
    server.session.auth = ADMIN
    shop = {"role": "read", "tables": {"secret": "none"}}
    path = f"/v1/users/{READER[0]}"
    assert server.put(path, {"role": "none", "password": READER[1], "databases": {"shop": shop}}).ok
    page = open_page(server, "users")
    log_in(page, *ADMIN)
    page.press(f"Change {READER[0]}")
    page.press("Add a database")
    page.wait("[...document.querySelectorAll('[aria-label=Database]')][1].focus() ?? true")
    page.call("Input.insertText", text="acme")
    page.choose("Role in acme", "admin")
    page.press("Save")
    page.wait_text("in acme: admin", "in shop: read, secret: none")
    assert server.get(path).json()["databases"] == {"shop": shop, "acme": {"role": "admin", "tables": {}}}

    page = open_page(server, "databases")
    log_in(page, *READER)
    page.wait(f"{NAMES}.includes('shop') && !{NAMES}.includes('hidden')")
    assert page.evaluate("find('New database') ?? find('Fork shop') ?? null") is None
    page.press("acme")
    page.wait("find('Switch database, now acme')")
    page.press("Backup")
    page.wait_text("Replaces the database acme")
    page.press("Overview")
    page.wait("/per second\\s+\\d/.test(document.body.innerText) && !document.querySelector('[role=alert]')")


def test_a_host_that_names_a_database_is_not_shown_as_main(make_server, browser):  # noqa: F811
    server = make_server("--database-domain", "db.localhost", "--insecure")
    create(server, "shop", "CREATE TABLE item (name TEXT)")
    page = browser.open(f"http://shop.db.localhost:{server.port}/console#/tables")
    page.wait("find('Switch database, now shop') && find('item')")
    page.close()
