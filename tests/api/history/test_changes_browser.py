"""A real EventSource, in a page of another origin, follows a feed through a restart of the server."""

import functools
import http.server
import json
import threading

from browser import Browser
from feeds import keep_history, new_token, require_logins


def test_an_event_source_continues_where_it_was(make_server, tmp_path):
    (tmp_path / "site").mkdir()
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path / "site")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as site, Browser(tmp_path / "browser") as browser:
        threading.Thread(target=site.serve_forever, args=(0.02,), daemon=True).start()
        origin = f"http://127.0.0.1:{site.server_port}"
        server = make_server("--cors-origins", origin)
        server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY)", "INSERT INTO item VALUES (1)")
        keep_history(server)
        require_logins(server)
        url = f"{server.url}/v1/changes?rows=true&access_token={new_token(server, 'admin')['token']}"
        page = browser.open(origin)
        page.wait(f"location.origin === {json.dumps(origin)}")
        page.evaluate(
            f"events = []; new EventSource({json.dumps(url)}).onmessage = (m) => events.push(JSON.parse(m.data))"
        )
        page.wait("events.at(-1).type === 'progress'")
        server.must_write("INSERT INTO item VALUES (2)")
        page.wait("events.at(-1).type === 'transaction'")
        server.flags += ("--listen", f"{server.host}:{server.port}")
        server.restart().must_write("INSERT INTO item VALUES (3)")
        page.wait("events.filter((event) => event.type === 'transaction').length === 2")
        events = [event for event in page.evaluate("events") if event["type"] != "progress"]
        site.shutdown()
    assert [event["type"] for event in events] == ["rows", "transaction", "error", "transaction"]
    assert [event["changes"][0]["key"]["id"] for event in events[1::2]] == [2, 3]
