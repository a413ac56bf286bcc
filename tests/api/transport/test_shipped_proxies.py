"""What passes through deploy/haproxy.cfg and deploy/nginx.conf, and what they retry."""

import contextlib
import json
import selectors
import socket
import socketserver
import threading

import hrana
import proxies
import pytest
import requests
from conftest import Server

NDJSON = {"Content-Type": "application/x-ndjson"}
INSERT = "INSERT INTO item (name) VALUES ('x')"
UNAVAILABLE = b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n"


class Relay(socketserver.BaseRequestHandler):
    """Stands for a node, and passes everything on to the one server. Each entry of `failures` replaces the response to
    one POST."""

    def handle(self):
        failures, is_post = self.server.failures, False
        with (contextlib.suppress(ConnectionError), socket.create_connection(self.server.target) as target,
              selectors.DefaultSelector() as sockets):
            sockets.register(self.request, selectors.EVENT_READ, target)
            sockets.register(target, selectors.EVENT_READ, self.request)
            while True:
                for key, _ in sockets.select():
                    data = key.fileobj.recv(1 << 16)
                    is_post |= data.startswith(b"POST ")
                    if key.fileobj is target and is_post and failures:
                        return self.request.sendall(failures.pop())
                    if not data:
                        return None
                    key.data.sendall(data)


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    server = Server(tmp_path_factory.mktemp("node"), "--insecure", "--max-body-bytes", "2000000").start()
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT)")
    yield server
    assert server.stop() == 0


@pytest.fixture(params=proxies.PROGRAMS)
def proxy(request, node, tmp_path):
    node.must_write({"sql": "DELETE FROM item", "allow_no_rows": True})
    with proxies.Proxy(request.param, tmp_path, [f"{node.host}:{node.port}"] * 3) as started:
        yield started


@pytest.fixture(params=proxies.PROGRAMS)
def failing(request, node, tmp_path):
    """A proxy in front of three relays."""
    node.must_write({"sql": "DELETE FROM item", "allow_no_rows": True})
    failures, addresses = [], []
    with contextlib.ExitStack() as stack:
        for _ in range(3):
            relay = stack.enter_context(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay))
            relay.target, relay.failures = (node.host, node.port), failures
            threading.Thread(target=relay.serve_forever, args=[0.02]).start()
            stack.callback(relay.shutdown)
            addresses.append(f"127.0.0.1:{relay.server_address[1]}")
        started = stack.enter_context(proxies.Proxy(request.param, tmp_path, addresses))
        started.failures = failures
        yield started


def post(proxy, path, **arguments):
    return requests.post(proxy.url + path, timeout=120, **arguments)


def count(node):
    return node.rows("SELECT count(*) FROM item")[0][0]


WRITES = {
    "/v1/transactions": {"json": {"statements": [{"sql": INSERT}]}},
    "/v1/transactions/interactive": {"json": {"statements": [{"sql": INSERT}], "commit": True}},
    "/v1/tables/item/rows": {"json": {"name": "x" * 200_000}},
    "/v1/scripts": {"data": INSERT, "headers": {"Content-Type": "application/sql"}},
    "/v1/execute": {"json": {"stmt": {"sql": INSERT}}},
    "/v2/pipeline": {"json": {"requests": [hrana.execute(INSERT)]}},
    "/v3/cursor": {"json": {"batch": {"steps": [{"stmt": {"sql": INSERT}}]}}},
}


@pytest.mark.parametrize("failure", [b"", UNAVAILABLE], ids=["closed", "503"])
def test_a_write_whose_response_is_lost_is_retried_and_runs_once(node, failing, failure):
    for done, (path, arguments) in enumerate(WRITES.items(), start=1):
        failing.failures.append(failure)
        response = post(failing, path, **arguments)
        assert response.ok and "error" not in response.text, (path, response.text)
        assert (failing.failures, count(node)) == ([], done), path


def test_a_write_to_another_database_is_retried_too(node: Server, failing: proxies.Proxy) -> None:
    node.put("/v1/databases/shop", {})
    node.session.post(node.url + "/db/shop/v1/scripts", headers={"Content-Type": "application/sql"},
                      data="DROP TABLE IF EXISTS item; CREATE TABLE item (name TEXT);")
    failing.failures.append(UNAVAILABLE)
    assert post(failing, "/db/shop/v1/transactions", json={"statements": [{"sql": INSERT}]}).status_code == 200
    assert node.post("/db/shop/v1/query", {"sql": "SELECT count(*) FROM item"}).json()["rows"] == [[1]]


def test_a_retry_has_the_same_key_after_all_nodes_have_failed(node, failing):
    failing.failures += [b""] * 3
    assert post(failing, "/v2/pipeline", **WRITES["/v2/pipeline"]).ok
    assert (failing.failures, count(node)) == ([], 1)


def test_what_would_run_twice_is_not_retried(node, failing):
    for path, arguments in (("/v1/vacuum", {"json": {}}),
                            ("/v1/ingest?sql=INSERT INTO item (name) VALUES (?)", {"data": '["x"]', "headers": NDJSON}),
                            ("/v1/transactions", {"json": {"statements": [{"sql": INSERT}]}, "headers": NDJSON})):
        failing.failures.append(b"")
        assert post(failing, path, **arguments).status_code == 502, path
    assert count(node) == 2


def test_the_key_of_a_client_is_kept(node, proxy):
    for _ in range(2):
        assert post(proxy, "/v1/transactions", **WRITES["/v1/transactions"], headers={"Idempotency-Key": proxy.name}).ok
    assert count(node) == 1
    assert requests.get(f"{proxy.url}/v1/transactions/{proxy.name}", timeout=60).json()["state"] == "committed"


@pytest.mark.parametrize("form", ["with a length", "in chunks", "csv"])
def test_a_large_upload(node, proxy, form):
    rows = [f"{i:0100}" for i in range(200_000)]
    if form == "csv":
        response = post(proxy, "/v1/ingest?table=item", data="\n".join(["name", *rows]),
                        headers={"Content-Type": "text/csv"})
    else:
        lines = "".join(f'["{row}"]\n' for row in rows).encode()
        response = post(proxy, "/v1/ingest?sql=INSERT INTO item (name) VALUES (?)", headers=NDJSON,
                        data=iter([lines]) if form == "in chunks" else lines)
    last = json.loads(response.text.splitlines()[-1])
    assert (last["end"], last["rows"], count(node)) == (True, 200_000, 200_000)


def test_a_long_script(node, proxy):
    script = f"INSERT INTO item (name) VALUES ('{'x' * 10_000}');\n" * 300
    response = post(proxy, "/v1/scripts?progress=true", data=script, headers={"Content-Type": "application/sql"})
    assert response.ok and count(node) == 300, response.text


def stream_of(sql, lines):
    return (json.dumps({"statements": [{"sql": sql}]}) + " " * 5_000 + "\n") * lines


def test_a_stream_of_transactions(node, proxy):
    response = post(proxy, "/v1/transactions", data=stream_of(INSERT, 3_000), headers=NDJSON)
    assert json.loads(response.text.splitlines()[-1]) == {"end": True, "applied": 3_000, "failed": 0}
    assert count(node) == 3_000


def test_a_response_that_is_too_large_to_wait_ends_with_an_error(node, tmp_path):
    received = b""
    with proxies.Proxy("nginx", tmp_path, [f"{node.host}:{node.port}"] * 3) as proxy:
        response = post(proxy, "/v1/transactions", data=stream_of("SELECT hex(zeroblob(20000))", 200), headers=NDJSON,
                        stream=True)
        with pytest.raises(requests.exceptions.ChunkedEncodingError):
            for chunk in response.iter_content(None):
                received += chunk
    *outcomes, last = map(json.loads, received.splitlines())
    assert outcomes and all("results" in outcome for outcome in outcomes)
    assert last["error"]["code"] == "limit_exceeded" and "Quorate-Duplex" in last["error"]["detail"]


def test_a_streamed_result(proxy):
    response = post(proxy, "/v1/query", json={"sql": hrana.counting(150_000)}, headers={"Accept": "text/csv"})
    assert len(response.text.splitlines()) == 150_001


def test_a_feed_passes_each_change_at_once(node, proxy):
    assert requests.put(proxy.url + "/v1/history", json={"tables": ["item"]}, timeout=60).ok
    with requests.get(proxy.url + "/v1/changes", headers={"Accept": "text/event-stream"}, stream=True,
                      timeout=60) as feed:
        lines = feed.iter_lines(chunk_size=None)
        next(lines)
        for name in ("first", "second"):
            node.must_write(("INSERT INTO item (name) VALUES (?)", [name]))
            assert any(name.encode() in line for line in lines)
    assert requests.put(proxy.url + "/v1/history", json={"tables": []}, timeout=60).ok


def test_the_web_socket_of_libsql(node, proxy):
    with hrana.connect(proxy, headers=[f"Origin: {proxy.url}", "Idempotency-Key: of the handshake"]) as client:
        assert [client.run(INSERT), client.run(INSERT), client.run("SELECT count(*) FROM item")] == [[], [], [["2"]]]


def test_the_web_socket_of_transactions(node, proxy):
    with hrana.WebSocket(proxy, protocols="quorate", path="/v1/stream") as client:
        for row in (1, 2):
            client.send({"statements": [{"sql": INSERT}]})
            assert client.receive()["results"][0]["last_insert_id"] == row
