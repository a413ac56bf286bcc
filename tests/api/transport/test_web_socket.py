"""GET /v1/stream: a stream of transactions for pages in a browser."""

import json
import shutil
import threading
import time

import pytest

from browser import Browser
from raw_http import Connection

from tests.harness.events import wait_working

# `messages` are sent at once; resolves with as many answers.
TALK = """new Promise((done, fail) => {
  const [url, protocols, messages] = %s;
  const socket = new WebSocket(url, protocols);
  const answers = [];
  socket.onopen = () => messages.forEach((message) => socket.send(JSON.stringify(message)));
  socket.onmessage = ({ data }) => {
    if (answers.push(JSON.parse(data)) === messages.length) { socket.close(); done(answers); }
  };
  socket.onclose = ({ code }) => fail(new Error(`closed with ${code}`));
})"""
UPGRADE = ("GET /v1/stream HTTP/1.1\r\nHost: {host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
           "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n{more}\r\n")


def transaction(sql):
    return {"statements": [{"sql": sql}]}


@pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")
def test_a_page_sends_transactions(make_server, tmp_path):
    server = make_server()
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, text TEXT)")
    url = server.url.replace("http", "ws") + "/v1/stream"
    long = "x" * 300_000
    messages = [transaction(f"INSERT INTO t VALUES ({i % 400}, 'a')") for i in range(401)] + [
        transaction(f"INSERT INTO t VALUES (1000, '{long}')"), transaction("SELECT text FROM t WHERE id = 1000")]
    with Browser(tmp_path) as browser:
        page = browser.open(server.url + "/console")
        page.wait("document.body")
        answers = page.evaluate(TALK % json.dumps([url, [], messages]))
        assert ["error" in answer for answer in answers] == [False] * 400 + [True, False, False]
        assert answers[-1]["results"][0]["rows"] == [[long]]
        server.put("/v1/users/ada", {"role": "admin", "password": "correct horse battery"})
        token = server.session.post(server.url + "/v1/tokens", json={"user": "ada"}, auth=("ada", "correct horse battery"))
        protocols = ["quorate", "bearer." + token.json()["token"]]
        query = [transaction("SELECT count(*) FROM t")]
        assert page.evaluate(TALK % json.dumps([url, protocols, query]))[0]["results"][0]["rows"] == [[401]]
        with pytest.raises(AssertionError, match="closed with 1006"):
            page.evaluate(TALK % json.dumps([url, ["quorate", "bearer.wrong"], query]))


def upgrade(server, more="", host="x"):
    with Connection(server) as connection:
        connection.send(UPGRADE.format(host=host, more=more))
        return connection.response(head_only=True)


def test_pages_of_others_may_not_connect(make_server):
    server = make_server("--cors-origins", "https://app.example")
    headers = upgrade(server)[1]
    assert headers["sec-websocket-accept"] == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="  # that of RFC 6455
    assert headers["quorate-index"].isdigit() and headers["x-request-id"]
    for origin, status in (("http://x", 101), ("https://app.example", 101), ("http://evil.example", 403), ("null", 403),
                           ("http://evil-x", 403)):
        assert upgrade(server, f"Origin: {origin}\r\n")[0] == status, origin
    assert server.get("/v1/stream").status_code == 400


def test_a_silent_client_stays_connected(make_server):
    server = make_server()
    with Connection(server) as connection:
        connection.send(UPGRADE.format(host="x", more=""))
        connection.response(head_only=True)
        time.sleep(2.5)
        message = json.dumps(transaction("SELECT 4711")).encode()
        for text in (message, b""):  # with a mask of zeros
            connection.send(bytes([0x81, 0x80 | len(text)]) + bytes(4) + text)
        while connection.received.count(b"}") < 2 or b"error" not in connection.received:
            assert connection.receive(), connection.received
        assert b"[[4711]]" in connection.received


def test_the_server_stops_in_spite_of_open_connections(make_server):
    server = make_server()
    with Connection(server) as connection:
        connection.send(UPGRADE.format(host="x", more=""))
        connection.response(head_only=True)
        stopping = threading.Thread(target=server.stop)
        stopping.start()
        stopping.join(5)
        assert not stopping.is_alive()
        assert connection.is_closed()


def test_the_server_stops_although_a_busy_client_does_not_confirm_the_end(make_server):
    server = make_server("--shutdown-timeout-ms", "60000")
    count = "WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c LIMIT 3e6) SELECT max(x) FROM c"
    message = json.dumps(transaction(count)).encode().ljust(200)
    with Connection(server) as connection:
        connection.send(UPGRADE.format(host="x", more=""))
        connection.response(head_only=True)
        connection.send(bytes([0x81, 0x80 | 126]) + len(message).to_bytes(2, "big") + bytes(4) + message)
        wait_working(server)
        stopping = threading.Thread(target=server.stop)
        stopping.start()
        stopping.join(15)
        assert not stopping.is_alive()


def test_idle_streams_take_no_turn_from_uploads(make_server):
    server = make_server("--max-ingests", "1")
    message = json.dumps(transaction("SELECT 1")).encode()
    with Connection(server) as first, Connection(server) as second, Connection(server) as lines:
        for connection in (first, second):
            connection.send(UPGRADE.format(host="x", more=""))
            assert connection.response(head_only=True)[0] == 101
            connection.send((bytes([0x81, 0x80 + len(message), 0, 0, 0, 0]) + message) * 3)
            wait_for_results(connection, 3)
        lines.send(b"POST /v1/transactions HTTP/1.1\r\nHost: x\r\nContent-Type: application/x-ndjson\r\n"
                   b"Content-Length: 999\r\n\r\n" + message + b"\n")
        wait_for_results(lines, 1)
        assert server.post_raw("/v1/ingest?sql=SELECT+?", "[1]", "application/x-ndjson").status_code == 200


def wait_for_results(connection, count):
    received = b""
    while received.count(b'"results"') < count:
        more = connection.socket.recv(65536)
        assert more and b'"error"' not in more
        received += more
