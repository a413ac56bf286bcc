"""The commands stay in a database that the host name or a proxy chooses."""

import contextlib
import http.client
import http.server
import json
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from backups import run
from conftest import Server
from test_databases import Tenant, create

TABLE = "CREATE TABLE t (id INTEGER PRIMARY KEY, v CHECK (v <> 'bad'))"
# What a proxy adds to the path and to the headers.
WAYS = {
    "host": ("", {"Host": "shop.db.example"}),
    "header": ("", {"x-namespace": "shop"}),
    "prefix": ("/db/shop", {}),
}


@pytest.fixture(scope="module")
def main(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    folder = tmp_path_factory.mktemp("urls")
    server = Server(folder, "--insecure", "--database-domain", "db.example")
    try:
        server.start()
        server.must_write(TABLE)
        create(server, "shop", TABLE)
        yield server
    finally:
        assert server.stop() == 0, server.log()


@pytest.fixture
def shop(main: Server) -> Server:
    for database in (main, Tenant(main, "shop")):
        database.must_write({"sql": "DELETE FROM t", "allow_no_rows": True})
    return Tenant(main, "shop")


@contextlib.contextmanager
def proxy(server: Server, prefix: str, headers: dict[str, str], refused: str = "") -> Iterator[str]:
    """Yields its URL. All nodes advertise the server's own. The first POST to the path `refused` gets 503."""
    refusals = {refused}

    class Relay(http.server.BaseHTTPRequestHandler):
        # Only then does it answer "Expect: 100-continue".
        protocol_version = "HTTP/1.1"

        def body(self) -> bytes:
            if "Transfer-Encoding" not in self.headers:
                return self.rfile.read(int(self.headers.get("Content-Length", 0)))
            body = b""
            while chunk := self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]:
                body += chunk
            return body

        def do_GET(self) -> None:
            self.close_connection = True
            body, status, answer = self.body(), 503, b""
            if self.command == "POST" and self.path in refusals:
                refusals.clear()
            else:
                kept = {name: self.headers[name] for name in ("Content-Type", "x-namespace") if name in self.headers}
                with contextlib.closing(http.client.HTTPConnection(server.host, server.port, timeout=60)) as onward:
                    onward.request(self.command, prefix + self.path, body, kept | headers)
                    response = onward.getresponse()
                    status, answer = response.status, response.read()
            if self.path == "/v1/cluster":
                cluster = json.loads(answer)
                cluster["nodes"] = [node | {"url": server.url} for node in cluster["nodes"]]
                answer = json.dumps(cluster).encode()
            self.wfile.write(b"HTTP/1.0 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(answer), answer))

        def do_POST(self) -> None:
            self.do_GET()

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Relay) as relay:
        threading.Thread(target=relay.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{relay.server_port}"
        finally:
            relay.shutdown()


@pytest.mark.parametrize("way", WAYS)
def test_a_retry_does_not_go_to_main(main: Server, shop: Server, way: str) -> None:
    with proxy(main, *WAYS[way], refused="/v1/transactions") as url:
        done = run("sql", "--url", url, "INSERT INTO t VALUES (1, 'shop')")
    assert (shop.rows("SELECT v FROM t"), main.rows("SELECT v FROM t")) == ([["shop"]], []), done


def test_vacuum_does_not_go_to_main(main: Server, shop: Server) -> None:
    with proxy(main, *WAYS["host"]) as url:
        done = run("vacuum", "--url", url, "--auto-vacuum", "incremental")
    mode = "SELECT * FROM pragma_auto_vacuum"
    assert (shop.rows(mode), main.rows(mode)) == ([[2]], [[0]]), done


def test_an_import_does_not_continue_one_into_main(main: Server, shop: Server, tmp_path: Path) -> None:
    file, environment = tmp_path / "rows.csv", {"XDG_STATE_HOME": str(tmp_path)}
    rows = "v\n" + "good\n" * 5000
    file.write_text(rows + "bad\n")
    run("sql", "--url", main.url, f".import {file} t", environment=environment)
    assert main.rows("SELECT count(*) FROM t") == [[5000]]
    shop.must_write("WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 5000) "
                    "INSERT INTO t SELECT i, 'good' FROM n")
    file.write_text(rows + "better\n")
    with proxy(main, *WAYS["host"]) as url:
        done = run("sql", "--url", url, f".import {file} t", environment=environment)
    assert shop.rows("SELECT count(*) FROM t") == [[10_001]], done
