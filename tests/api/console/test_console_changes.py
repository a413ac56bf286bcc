"""The console stores what was typed, and overwrites nothing that has changed."""

import shutil

import pytest
from tenants import ADMIN, must, serving_tenants
from test_console import browser, open_page  # noqa: F401  (fixtures)
from test_console_unsaved import NO_EDITOR, cell

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


def type_into(page, place, name, text):
    page.double_click(cell(0, place))
    page.fill(f"New value of {name}", text)
    page.key("Enter")


@pytest.mark.parametrize("version", ["'1.2'", "NULL", "1"])
def test_a_change_in_another_tab_is_not_lost(server, open_page, version):  # noqa: F811
    server.must_write("DROP TABLE IF EXISTS app", "CREATE TABLE app (id INTEGER PRIMARY KEY, name TEXT, version)",
                      f"INSERT INTO app VALUES (1, 'first', {version})")
    page = open_page(server, "tables/app")
    page.press("Edit row 1")
    page.fill("name", "mine")
    server.must_write("UPDATE app SET name = 'theirs'")
    page.press("Save")
    page.wait_text("Somebody else has changed this row")
    assert server.rows("SELECT name FROM app") == [["theirs"]]


def test_a_counter_is_marked_and_can_be_corrected(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE product (id INTEGER PRIMARY KEY, version INTEGER)",
                      "INSERT INTO product VALUES (1, 12)")
    page = open_page(server, "tables/product")
    page.wait_text("counts changes")
    type_into(page, 1, "version", "11")
    page.wait(NO_EDITOR)
    assert server.rows("SELECT version FROM product") == [[11]]


def test_a_cell_gets_its_columns_type_or_is_refused(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE stock (id INTEGER PRIMARY KEY, count INTEGER, price REAL)",
                      "INSERT INTO stock VALUES (1, 1, 1)")
    page = open_page(server, "tables/stock")
    for place, name, text, refusal in ((1, "count", "1,5", "is not an integer"),
                                       (2, "price", "9007199254740993", "would become")):
        type_into(page, place, name, text)
        page.wait_text("The value does not fit its column", refusal)
        assert "conversions=" not in page.text()
        page.press("Cancel")
    type_into(page, 2, "price", "1,5")
    page.wait(NO_EDITOR)
    assert server.rows("SELECT count, price FROM stock") == [[1, 1.5]]


def test_words_become_booleans_with_their_column(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE bill (paid TEXT)", "INSERT INTO bill VALUES ('TRUE'), ('FALSE'), (NULL)")
    page = open_page(server, "tables/bill")
    page.press("Columns")
    page.press("Change the column paid")
    page.choose("Type", "INTEGER")
    page.wait_text("not fit 2 values")
    page.choose("Type", "BOOLEAN")
    page.press("Change")
    page.wait("!document.querySelector('dialog')")
    assert server.rows("SELECT paid FROM bill") == [[1], [0], [None]]


def test_a_user_is_neither_replaced_nor_given_more_than_was_chosen(tmp_path, open_page):  # noqa: F811
    with serving_tenants(tmp_path) as server:
        must(server.put("/v1/users/ann", {"role": "write"}))
        page = open_page(server, "users")
        page.fill("Token", ADMIN)
        page.press("Log in")
        page.press("New user")
        page.fill("Name", "ann")
        page.press("Save")
        page.wait_text("There is a user ann already")
        page.fill("Name", "bob")
        page.press("Save")
        page.press("Change ann")
        must(server.put("/v1/users/ann", {"role": "read"}))
        page.press("Save")
        page.wait_text("has changed since you read it")
        assert [user["role"] for user in must(server.get("/v1/users"))["users"]] == ["read", "none"]


def test_a_cell_whose_response_was_lost_is_saved_once(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE visit (id INTEGER PRIMARY KEY, n INTEGER, version INTEGER)",
                      "INSERT INTO visit VALUES (1, 1, 1)")
    page = open_page(server, "tables/visit")
    page.wait_text("Double-click")
    # The first write is applied without a response. The second is refused, and ends the time for retries.
    page.evaluate("""{
      const [send, now] = [fetch, performance.now.bind(performance)];
      let count = 0;
      globalThis.fetch = async (path, options) => {
        if (options.method !== "PATCH" || (count += 1) > 2) return send(path, options);
        if (count === 1) throw await send(path, options).then(() => new TypeError());
        performance.now = () => now() + 15_000;
        return Response.json({ title: "No leader", detail: "", retryable: true, outcome: "not_applied" },
                             { status: 503, headers: { "Content-Type": "application/problem+json" } });
      };
    }""")
    type_into(page, 1, "n", "2")
    page.wait_text("No leader", "It is not known whether the change was made")
    page.press("Save")
    page.wait(NO_EDITOR)
    assert server.rows("SELECT n, version FROM visit") == [[2, 2]]


def test_a_cell_stays_open_while_the_rows_cannot_be_read(server, open_page):  # noqa: F811
    server.must_write("CREATE TABLE memo (id INTEGER PRIMARY KEY, body TEXT)", "INSERT INTO memo VALUES (1, 'old')")
    page = open_page(server, "tables/memo")
    page.wait_text("Double-click")
    page.evaluate("globalThis.send = fetch; globalThis.fetch = () => down; "
                  "globalThis.down = new Promise((_, reject) => { globalThis.fail = reject }); 0")
    page.press("Reload")
    page.wait_text("Loading…")
    page.double_click(cell(0, 1))
    page.fill("New value of body", "new")
    page.evaluate("fail(new TypeError())")
    page.wait_text("No connection")
    assert page.evaluate("find('New value of body')?.value") == "new"
    page.evaluate("globalThis.fetch = send; 0")
    page.press("Save")
    page.wait(NO_EDITOR)
    assert server.rows("SELECT body FROM memo") == [["new"]]
