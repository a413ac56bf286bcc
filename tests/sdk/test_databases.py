"""The clients in clients/ with several databases."""

import contextlib
import http.client
import http.server
import socket
import subprocess
import threading

import processes
import pytest
from relay import Relay
from workers import Failed

BAD_ARGUMENT = ("ValueError", "RangeError")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    started = processes.Cluster(tmp_path_factory.mktemp("databases"))
    try:
        yield started.start()
    finally:
        started.close()


@pytest.fixture
def urls(cluster):
    """Of a cluster that has the database `shop`, whose table `item` has a history."""
    leader = cluster.leader()
    for database in leader.request("GET", "/v1/databases").json()["databases"]:
        leader.request("DELETE", f"/v1/databases/{database['name']}")
    assert leader.request("PUT", "/v1/databases/shop", {}).status_code == 201
    table = {"sql": "CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT)"}
    assert leader.request("POST", "/db/shop/v1/transactions", {"statements": [table]}).ok
    assert leader.request("PUT", "/db/shop/v1/history", {"tables": ["item"]}).ok
    return [node.url for node in cluster]


def failure(worker, *call):
    with pytest.raises(Failed) as raised:
        worker.call(*call)
    return raised.value


@pytest.mark.parametrize("way", ["option", "url"])
def test_every_call_goes_to_the_chosen_database(cluster, connect, urls, way):
    if way == "option":
        shop = connect(urls, database="shop", consistency="local")
    else:
        shop = connect([f"{url}/db/shop/" for url in urls], consistency="local")
    written = shop.call("execute", "INSERT INTO item VALUES (1, 'tea')")
    assert shop.call("query", "SELECT name FROM item") == [{"name": "tea"}]
    assert shop.call("count", "SELECT * FROM item") == 1
    shop.call("live", "SELECT name FROM item", [])
    assert shop.call("take") == [{"name": "tea"}]
    shop.call("subscribe", {"tables": "item", "rows": True})
    assert shop.call("take")["rows"][0]["row"] == {"id": 1, "name": "tea"}
    assert shop.call("undo", written["transaction_id"], {})["changes_total"] == 1
    assert [each["name"] for each in shop.call("manage", "list_databases", [])] == ["main", "shop"]
    elsewhere = failure(shop, "on", "main", "query", "SELECT * FROM item")
    assert elsewhere.code == ("sql_error" if way == "option" else "not_found")
    assert shop.call("query", "SELECT name FROM item") == []
    assert cluster.leader().request("GET", "/v1/tables").json()["tables"] == []


def test_creating_forking_and_deleting(cluster, connect, urls):
    db = connect(urls)
    created = db.call("manage", "create_database", ["acme"], {"max_bytes": 65536})
    assert (created["name"], created["max_bytes"]) == ("acme", 65536)
    assert db.call("manage", "get_database", ["acme"])["id"] == created["id"]
    full = failure(db, "on", "acme", "execute", "CREATE TABLE t AS SELECT randomblob(200000)")
    assert full.members["reason"] == "database_full"
    db.call("on", "shop", "execute", "INSERT INTO item VALUES (1, 'tea')")
    assert db.call("manage", "fork_database", ["copy", "shop"])["max_bytes"] is None
    assert db.call("on", "copy", "query", "SELECT name FROM item") == [{"name": "tea"}]
    db.call("manage", "delete_database", ["acme"])
    for call, given, reason in (("create_database", ["shop"], "database_exists"),
                                ("fork_database", ["other", "acme"], "unknown_database"),
                                ("get_database", ["acme"], "unknown_database"),
                                ("delete_database", ["acme"], "unknown_database")):
        error = failure(db, "manage", call, given)
        assert (error.members["reason"], error.outcome) == (reason, "not_applied")
    # This cluster keeps no backup.
    failure(db, "manage", "fork_database", ["past", "shop"], {"at": "2026-05-01T12:30:00Z"})
    listed = cluster.leader().request("GET", "/v1/databases").json()["databases"]
    assert db.call("manage", "list_databases", []) == listed


def test_a_lost_response_leaves_no_wrong_outcome(cluster, connect, urls):
    error = failure(connect([Relay(cluster.leader(), 0).url]), "manage", "create_database", ["acme"])
    assert (error.members["reason"], error.outcome) == ("database_exists", "unknown")
    connect([Relay(cluster.leader(), 0).url]).call("manage", "delete_database", ["acme"])
    assert cluster.leader().request("GET", "/v1/databases/acme").status_code == 404


def test_names_that_would_reach_another_database_are_refused(connect):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"http://127.0.0.1:{silent.getsockname()[1]}"
        db = connect([url], timeout_s=1)
        for name in ("", ".", "..", "a/b", "a?b", "shop\n", None):
            assert failure(db, "on", name, "query", "SELECT 1").code in BAD_ARGUMENT
            assert failure(db, "manage", "delete_database", [name]).code in BAD_ARGUMENT
            assert failure(db, "manage", "fork_database", ["copy", name]).code in BAD_ARGUMENT
        assert failure(db, "construct", [url], {"database": ""}).code in BAD_ARGUMENT


class Mount(http.server.BaseHTTPRequestHandler):
    """A reverse proxy that serves a node only under its server's `mounts`, and strips them."""

    def forward(self):
        mount = next((each for each in self.server.mounts if self.path.startswith(each + "/")), None)
        if mount is None:
            self.send_error(404)
            return
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with contextlib.closing(http.client.HTTPConnection(self.server.node, timeout=60)) as node:
            node.request(self.command, self.path.removeprefix(mount), body or None, dict(self.headers))
            response = node.getresponse()
            content = response.read()
        self.send_response(response.status)
        self.send_header("Content-Type", response.getheader("Content-Type", ""))
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = forward

    def log_message(self, *_):
        pass


@pytest.fixture(params=["/db/", "/db/quorate", "/db/n1,/db/n2", "/db/a/b"])
def mounted(request, cluster, urls):
    """The URLs of a proxy before the cluster of `urls`."""
    paths = request.param.split(",")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Mount) as proxy:
        proxy.mounts = [path.rstrip("/") for path in paths]
        proxy.node = cluster.leader().url.removeprefix("http://")
        threading.Thread(target=proxy.serve_forever, args=(0.01,), daemon=True).start()
        yield [f"http://127.0.0.1:{proxy.server_port}{path}" for path in paths]
        proxy.shutdown()


def test_a_client_works_behind_a_proxy_that_strips_its_path(connect, mounted):
    db = connect(mounted)
    db.call("execute", "SELECT 1")
    assert db.call("query", "SELECT name FROM sqlite_schema") == []
    assert [each["name"] for each in db.call("manage", "list_databases", [])] == ["main", "shop"]
    assert db.call("on", "shop", "query", "SELECT * FROM item") == []


def test_the_commands_work_behind_a_proxy_that_strips_its_path(mounted):
    def run(*arguments):
        return subprocess.run([processes.BINARY, *arguments, "--url", ",".join(mounted)], capture_output=True,
                              text=True, timeout=60, check=True).stdout

    assert "shop" in run("db", "list")
    tables = ("sql", "--format", "csv", "SELECT count(*) FROM sqlite_schema WHERE name = 'item'")
    assert (run(*tables).split()[-1], run(*tables, "--database", "shop").split()[-1]) == ("0", "1")
