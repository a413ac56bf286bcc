"""The web console's page for webhooks."""

from test_console import browser, open_page  # noqa: F401
from test_console_schema import NO_DIALOG, tick
from webhook_receiver import Receiver


def test_a_webhook_is_created_stopped_resumed_and_deleted(make_server, open_page):  # noqa: F811
    server = make_server("--webhook-hosts", "127.0.0.1")
    server.must_write("CREATE TABLE sale (id INTEGER PRIMARY KEY)", "CREATE TABLE other (id INTEGER PRIMARY KEY)")
    assert server.put("/v1/history", {"all_tables": True}).ok
    with Receiver() as receiver:
        receiver.respond = lambda _: 410
        page = open_page(server, "webhooks")
        page.press("New webhook")
        page.fill("Name", "billing")
        page.fill("URL", receiver.url)
        page.choose("chosen tables", None)
        page.press("Create")
        page.wait_text("Choose at least one table")
        tick(page, "sale")
        page.press("Create")
        page.wait_text("It is shown only once", "delivering")
        secret = page.evaluate("document.querySelector('.secret').innerText")

        server.must_write("INSERT INTO sale VALUES (1)")
        page.wait_text("stopped", "410")
        receiver.respond = lambda _: 200
        page.press("Edit billing")
        page.fill("URL", receiver.url + "/new")
        page.press("Save and resume")
        page.wait_text("delivering")
        [message] = receiver.wait_accepted(1)
        assert (message.path, message.keys) == ("/new", [1]) and message.is_signed_by(secret)
        assert server.get("/v1/webhooks/billing").json()["tables"] == ["sale"]

        page.press("New webhook")
        page.fill("Name", "billing")
        page.fill("URL", receiver.url)
        page.press("Create")
        page.wait_text("There is a webhook billing already")
        page.press("Cancel")
        page.press("Delete billing")
        page.press("Delete")
        page.wait(NO_DIALOG)
        page.wait_text("There are no webhooks yet")
