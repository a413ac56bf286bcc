"""Many databases in one cluster: /v1/databases, and the routes of data under /db/NAME/."""

import concurrent.futures
import contextlib
import json
import re
import sqlite3
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import hrana
import pytest
import requests
from conftest import POSTGRES, PostgresServer, Server, assert_problem
from event_stream import EventStream

from tests.harness.waiting import eventually

FILE = {"Content-Type": "application/octet-stream"}
INTERACTIVE = "/v1/transactions/interactive"
PATIENCE_S = 30
TABLE = "CREATE TABLE t (id INTEGER PRIMARY KEY, value TEXT)"
MakeServer = Callable[..., Server]


class Tenant(Server):
    """A client whose base URL ends with the prefix of a database."""

    def __init__(self, server: Server, name: str) -> None:
        self.__dict__.update(server.__dict__)
        self.name = name
        self.prefix = f"/db/{name}"
        self.url = server.url + self.prefix


def create(server: Server, name: str, *statements: str, **fields: Any) -> Tenant:
    response = server.put(f"/v1/databases/{name}", fields)
    assert response.status_code == 201, response.text
    tenant = Tenant(server, name)
    if statements:
        tenant.must_write(*statements)
    return tenant


def send(server: Server, method: str, path: str, **options: Any) -> requests.Response:
    return server.session.request(method, server.url + path, timeout=60, **options)


def delete(server: Server, name: str) -> None:
    response = send(server, "DELETE", f"/v1/databases/{name}")
    assert response.status_code == 204, response.text


def assert_unknown(response: requests.Response) -> None:
    assert_problem(response, 404, "not_found", reason="unknown_database")


def assert_taken(response: requests.Response) -> None:
    assert_problem(response, 409, "precondition_failed", reason="database_exists")


def assert_full(response: requests.Response) -> None:
    assert_problem(response, 413, "limit_exceeded", reason="database_full")


def wait_for(condition: Callable[[], object]) -> None:
    eventually(condition, timeout_s=PATIENCE_S)


def metric(server: Server, name: str) -> float:
    return max(map(float, re.findall(rf"^{name}\b\S* (\S+)$", server.get("/metrics").text, re.MULTILINE)))


def step(client: Server, sql: str, **fields: Any) -> requests.Response:
    return client.post(INTERACTIVE, {"statements": [{"sql": sql}], **fields})


def pipeline(client: Server, *texts: str, baton: str | None = None, **options: Any) -> requests.Response:
    return client.post("/v3/pipeline", {"baton": baton, "requests": [hrana.execute(sql) for sql in texts]}, **options)


def first_rows(response: requests.Response) -> list[list[Any]]:
    assert response.status_code == 200, response.text
    return hrana.values(response.json()["results"][0]["response"]["result"]["rows"])


def sqlite_file(path: Path, rows: int) -> bytes:
    with contextlib.closing(sqlite3.connect(path)) as connection, connection:
        connection.execute(TABLE)
        connection.executemany("INSERT INTO t (value) VALUES (?)", [("x" * 100,)] * rows)
    return path.read_bytes()


def test_a_database_is_created_described_and_deleted(server: Server) -> None:
    created = server.put("/v1/databases/Life_1.x-y", {})
    assert created.status_code == 201, created.text
    assert server.get(created.headers["Location"]).json() == created.json()
    tenant = Tenant(server, "Life_1.x-y")
    tenant.must_write(TABLE, "INSERT INTO t VALUES (1, 'a')")
    # The leader may respond before it applies the write.
    wait_for(lambda: server.get("/v1/databases/Life_1.x-y").json()["bytes"] >= 8192)
    assert_taken(server.put("/v1/databases/Life_1.x-y", {}))
    assert_unknown(Tenant(server, "life_1.x-y").query("SELECT 1"))
    delete(server, tenant.name)
    for response in (
        tenant.query("SELECT 1"),
        tenant.write(TABLE),
        pipeline(tenant, "SELECT 1"),
        tenant.post_raw("/v1/ingest?table=t", "{}\n", "application/x-ndjson"),
        server.get("/v1/databases/Life_1.x-y"),
        send(server, "DELETE", "/v1/databases/Life_1.x-y"),
    ):
        assert_unknown(response)
    assert send(server, "PUT", "/v1/databases/Life_1.x-y").json()["id"] != created.json()["id"]
    assert tenant.rows("SELECT name FROM sqlite_schema") == []


def test_main_is_a_database_that_stays(server: Server, table: str) -> None:
    Tenant(server, "main").must_write(f"INSERT INTO {table} (value) VALUES ('a')")
    assert server.rows(f"SELECT value FROM {table}") == [["a"]]
    main = server.get("/v1/databases/main").json()
    assert (main["id"], main["created_at"], main["max_bytes"]) == ("0" * 16, None, None) and main["bytes"] > 0
    assert_taken(server.put("/v1/databases/main", {}))
    assert_taken(server.put("/v1/databases/main", {"from": "main"}))
    assert_problem(send(server, "DELETE", "/v1/databases/main"), 400, "malformed_request")
    assert_problem(send(server, "PATCH", "/v1/databases/main", json={"max_bytes": 1}), 400, "malformed_request")


def test_bad_requests_create_nothing(server: Server) -> None:
    before = server.get("/v1/databases?limit=1000").json()
    for name in ("a%20b", "a%2Fb", "x" * 129, "a-wal", "a-shm", "a-journal", "%C3%A4"):
        assert_problem(server.put(f"/v1/databases/{name}", {}), 400, "malformed_request")
        assert_problem(Tenant(server, name).query("SELECT 1"), 400, "malformed_request")
    for body in ([], {"form": "main"}, {"from": ""}, {"from": 1}, {"max_bytes": 0}, {"max_bytes": "1"}):
        assert_problem(server.put("/v1/databases/bad", body), 400, "malformed_request")
    for query in ("limit=0", "limit=1001", "limit=x", "before=a"):
        assert_problem(server.get(f"/v1/databases?{query}"), 400, "malformed_request")
    assert_unknown(server.put("/v1/databases/bad", {"from": "absent"}))
    for data in (b"", b"no database" * 1000):
        assert_problem(send(server, "PUT", "/v1/databases/bad", data=data, headers=FILE), 400, "malformed_request")
    assert_problem(
        send(server, "PUT", "/v1/databases/bad", data="{}", headers={"Content-Type": "text/csv"}),
        415,
        "unsupported_media_type",
    )
    assert server.get("/v1/databases?limit=1000").json() == before
    for reason in ("unknown_database", "database_exists", "database_full", "database_owned", "database_replaced",
                   "pages_stale", "not_a_volume", "database_is_volume"):
        assert server.get(f"/problems/{reason}").text.startswith(reason + " (HTTP status 4")


def test_pages_list_each_database_once(server: Server) -> None:
    for name in ("mail", "main2", "Z", "x" * 128):
        create(server, name)
    whole = server.get("/v1/databases?limit=1000").json()
    names = [each["name"] for each in whole["databases"]]
    assert names == sorted(names) and {"mail", "main", "main2"} <= set(names) and whole["next"] is None
    for limit in (1, 2, 3, len(names) - 1, len(names)):
        seen, after = [], ""
        while after is not None:
            page = server.get("/v1/databases", params={"limit": limit, "after": after}).json()
            assert 1 <= len(page["databases"]) <= limit
            seen += [each["name"] for each in page["databases"]]
            after = page["next"]
        assert seen == names


def write_in_every_way(tenant: Tenant) -> None:
    """Inserts the rows 1 to 9."""

    def insert(number: int) -> str:
        return f"INSERT INTO t VALUES ({number}, 'v')"

    tenant.must_write(insert(1))
    state = step(tenant, insert(2)).json()["state"]
    assert tenant.post(INTERACTIVE, {"state": state, "commit": True}).status_code == 200
    line = json.dumps({"statements": [{"sql": insert(3)}]})
    assert '"applied":1' in tenant.post_raw("/v1/transactions", line + "\n", "application/x-ndjson").text
    assert tenant.post_raw("/v1/scripts", insert(4) + ";", "application/sql").status_code == 200
    assert '"end":true' in tenant.post_raw("/v1/ingest?table=t", "id,value\n5,v\n", "text/csv").text
    location = tenant.post("/v1/tables/t/rows", {"id": 6, "value": "v"}).headers["Location"]
    assert location == tenant.prefix + "/v1/tables/t/rows/6"
    assert first_rows(pipeline(tenant, insert(7) + " RETURNING id")) == [["7"]]
    with hrana.connect(tenant, path=tenant.prefix) as socket:
        assert socket.run(insert(8)) == []
    with hrana.WebSocket(tenant, protocols=None, path=tenant.prefix + "/v1/stream") as socket:
        socket.send({"statements": [{"sql": insert(9)}]})
        assert "error" not in socket.receive()


def test_every_kind_of_route_stays_in_its_database(server: Server, tmp_path: Path) -> None:
    server.must_write(TABLE, "INSERT INTO t VALUES (100, 'main')")
    tenant = create(server, "routes", TABLE)
    assert tenant.put("/v1/history", {"all_tables": True}).status_code == 200
    write_in_every_way(tenant)
    numbers = [[number] for number in range(1, 10)]
    assert tenant.rows("SELECT id FROM t") == numbers
    assert tenant.get("/v1/query?sql=SELECT+count(*)+n+FROM+t", headers={"Accept": "text/csv"}).text == "n\r\n9\r\n"
    assert [each["name"] for each in tenant.get("/v1/tables").json()["tables"]] == ["t"]
    assert len(tenant.get("/v1/tables/t/rows").json()["rows"]) == 9
    assert len(tenant.get("/v1/history/transactions").json()["transactions"]) == 9
    with EventStream(tenant.url + "/v1/changes") as events:
        assert next(events)["type"] == "progress"
        receipt = tenant.must_write("DELETE FROM t")
        assert len(events.take()["changes"]) == 9
    assert tenant.post("/v1/undo", {"transaction_id": receipt["transaction_id"]}).status_code == 200
    assert tenant.post("/v1/vacuum", {}).status_code == 200
    assert tenant.verify()["equal"] is True
    exported = tenant.get("/v1/backup").content
    (tmp_path / "routes.db").write_bytes(exported)
    with contextlib.closing(sqlite3.connect(tmp_path / "routes.db")) as connection:
        assert connection.execute("SELECT count(*) FROM t").fetchall() == [(9,)]
    tenant.must_write("DROP TABLE t")
    assert send(tenant, "POST", "/v1/restore", data=exported, headers=FILE).status_code == 200
    assert tenant.rows("SELECT id FROM t") == numbers
    assert server.rows("SELECT * FROM t") == [[100, "main"]]
    assert server.get("/v1/history").json()["all_tables"] is False


def test_routes_of_the_cluster_ignore_a_prefix(server: Server) -> None:
    for prefix in ("/db/main", "/db/absent"):
        for path in ("/v1/users", "/v1/databases", "/v1/cluster", "/metrics", "/readyz"):
            assert server.get(prefix + path).status_code == server.get(path).status_code, path
        for path, detail in (("/console", "?db=NAME"), ("/db/main/v1/tables", "two databases")):
            assert detail in assert_problem(server.get(prefix + path), 404, "not_found")["detail"]


def test_a_client_that_drops_the_name_is_told_so(server: Server) -> None:
    response = requests.post(server.url + "/db/v2/pipeline", json={"requests": []}, timeout=60)
    assert (response.status_code, response.headers["Content-Type"]) == (404, "application/json")
    assert "final slash" in response.json()["message"]


def test_a_header_or_the_host_names_the_database(make_server: MakeServer) -> None:
    server = make_server("--insecure", "--database-domain", "DB.example")
    create(server, "shop", TABLE, "INSERT INTO t VALUES (1, 'shop')")
    server.must_write(TABLE, "INSERT INTO t VALUES (1, 'main')")
    for headers, expected in (
        ({"x-namespace": "shop"}, "shop"),
        ({"Host": "Shop.db.example:8080"}, "shop"),
        ({"x-namespace": "main"}, "main"),
        ({"Host": "db.example"}, "main"),
        ({"Host": "shopdb.example"}, "main"),
    ):
        assert first_rows(pipeline(server, "SELECT value FROM t", headers=headers)) == [[expected]]
    with hrana.connect(server, headers=["x-namespace: shop"]) as socket:
        assert socket.run("SELECT value FROM t") == [["shop"]]
    created = server.post("/v1/tables/t/rows", {"id": 2}, headers={"x-namespace": "shop"})
    assert created.headers["Location"] == "/db/shop/v1/tables/t/rows/2"
    assert_unknown(pipeline(server, "SELECT 1", headers={"Host": "absent.db.example"}))
    for headers in ({"x-namespace": "shop"}, {"Host": "shop.db.example"}):
        assert_problem(pipeline(Tenant(server, "main"), "SELECT 1", headers=headers), 400, "malformed_request")
        assert server.get("/readyz", headers=headers).status_code == 200


def test_the_namespace_default_is_main_unless_a_database_has_that_name(server: Server) -> None:
    header, sql = {"x-namespace": "default"}, "SELECT value FROM whose"

    def fill(client: Server, value: str) -> None:
        client.must_write(TABLE.replace(" t ", " whose "), f"INSERT INTO whose VALUES (1, '{value}')")

    def check(expected: str, prefix: str) -> None:
        assert first_rows(pipeline(server, sql, headers=header)) == [[expected]]
        with hrana.connect(server, headers=["x-namespace: default"]) as socket:
            assert socket.run(sql) == [[expected]]
        created = server.post("/v1/tables/whose/rows", {"id": 2}, headers=header)
        assert created.headers["Location"] == prefix + "/v1/tables/whose/rows/2"
        assert send(server, "DELETE", "/v1/tables/whose/rows/2", headers={**header, "If-Match": "*"}).ok
        for name in ("main", "named"):
            assert first_rows(pipeline(Tenant(server, name), sql, headers=header)) == [[name]]

    fill(server, "main")
    fill(create(server, "named"), "named")
    check("main", "")
    assert_unknown(pipeline(Tenant(server, "default"), sql, headers=header))
    fill(create(server, "default"), "default")
    check("default", "/db/default")
    delete(server, "default")
    check("main", "")


def test_a_cache_keeps_the_rows_of_two_namespaces_apart(server: Server) -> None:
    statements = "CREATE TABLE cached (id INTEGER PRIMARY KEY, version INTEGER)", "INSERT INTO cached VALUES (1, 1)"
    server.must_write(*statements)
    create(server, "cached", *statements)
    for headers in ({}, {"x-namespace": "cached"}):
        row = server.get("/v1/tables/cached/rows/1", headers=headers)
        again = server.get("/v1/tables/cached/rows/1", headers={**headers, "If-None-Match": row.headers["ETag"]})
        assert (row.status_code, again.status_code) == (200, 304)
        assert row.headers["Vary"] == again.headers["Vary"] == "x-namespace"


def test_what_a_client_sends_back_holds_only_in_its_database(server: Server) -> None:
    rows = "INSERT INTO bound (value) VALUES ('a'), ('b')"
    definition = TABLE.replace(" t ", " bound ")
    server.must_write(definition, rows)
    first, second = create(server, "bound1", definition, rows), create(server, "bound2", definition, rows)
    state = step(first, "SELECT 1", concurrent=True).json()["state"]
    baton = pipeline(first, "SELECT 1").json()["baton"]
    cursor = first.get("/v1/tables/bound/rows?limit=1").json()["next_cursor"]

    def statuses(client: Server) -> list[int]:
        return [
            step(client, "SELECT 1", state=state).status_code,
            pipeline(client, "SELECT 1", baton=baton).status_code,
            client.get(f"/v1/tables/bound/rows?cursor={cursor}").status_code,
        ]

    assert statuses(first) == [200] * 3
    assert statuses(second) == statuses(server) == [400] * 3
    body, key = {"statements": [{"sql": rows}]}, {"Idempotency-Key": "same"}
    for client in (first, second, server):
        assert client.get("/v1/transactions/same").status_code == 404
        assert (
            client.post("/v1/transactions", body, headers=key).json()
            == client.post("/v1/transactions", body, headers=key).json()
        )
        assert client.rows("SELECT count(*) FROM bound") == [[4]]
    delete(server, "bound1")
    create(server, "bound1", definition, rows)
    assert statuses(first) == [400] * 3
    assert first.get("/v1/transactions/same").status_code == 404


def test_forks_have_the_data_and_go_their_own_way(server: Server) -> None:
    source = create(server, "source", TABLE, "INSERT INTO t VALUES (1, 'a')")

    def fork(number: int) -> requests.Response:
        return requests.put(f"{server.url}/v1/databases/fork{number}", json={"from": "source"}, timeout=60)

    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        responses = list(pool.map(fork, [0, 0, 1, 2, 3, 4]))
    assert sorted(response.status_code for response in responses) == [201] * 5 + [409], [r.text for r in responses]
    forked = Tenant(server, "fork0")
    forked.must_write("UPDATE t SET value = 'b'")
    assert source.rows("SELECT value FROM t") == Tenant(server, "fork4").rows("SELECT value FROM t") == [["a"]]
    assert forked.verify()["equal"] is True
    server.must_write("CREATE TABLE forked_from_main (a)")
    names = create(server, "of-main", **{"from": "main"}).rows("SELECT name FROM sqlite_schema")
    assert ["forked_from_main"] in names and ["_cluster_meta"] not in names
    # The loser of the race for a name has left no database without one.
    wait_for(
        lambda: metric(server, "quorate_node_databases") == len(server.get("/v1/databases").json()["databases"]) - 1
    )


def test_a_file_becomes_a_database(server: Server, tmp_path: Path) -> None:
    data = sqlite_file(tmp_path / "file.db", 10_000)
    assert_full(send(server, "PUT", "/v1/databases/file?max_bytes=100000", data=data, headers=FILE))
    created = send(server, "PUT", "/v1/databases/file?max_bytes=9000000", data=data, headers=FILE)
    assert created.status_code == 201, created.text
    assert created.json()["max_bytes"] == 9_000_000 and created.json()["bytes"] > 1_000_000
    assert Tenant(server, "file").rows("SELECT count(*) FROM t") == [[10_000]]
    assert_taken(send(server, "PUT", "/v1/databases/file", data=b"never read", headers=FILE))
    assert_full(server.put("/v1/databases/small", {"from": "file", "max_bytes": 100_000}))
    small = create(server, "small", TABLE, max_bytes=100_000)
    assert_full(send(small, "POST", "/v1/restore", data=data, headers=FILE))
    assert small.rows("SELECT count(*) FROM t") == [[0]]


def test_a_size_limit_refuses_writes_until_it_is_raised(server: Server) -> None:
    tenant = create(server, "limited", TABLE, max_bytes=100_000)
    large = "INSERT INTO t (value) VALUES (hex(randomblob(100000)))"
    assert_full(tenant.write(large))
    assert pipeline(tenant, large).json()["results"][0]["error"]["code"] == "SQLITE_FULL"
    assert send(server, "PATCH", "/v1/databases/limited", json={}).json()["max_bytes"] == 100_000
    assert send(server, "PATCH", "/v1/databases/limited", json={"max_bytes": None}).json()["max_bytes"] is None
    tenant.must_write(large)


@pytest.mark.parametrize("kind", ["empty", "fork", "file"])
def test_a_retry_with_the_same_key_succeeds_once(server: Server, tmp_path: Path, kind: str) -> None:
    body = {
        "empty": {"json": {}},
        "fork": {"json": {"from": "main"}},
        "file": {"data": sqlite_file(tmp_path / "file.db", 1)},
    }[kind]

    def put(key: str, query: str = "") -> requests.Response:
        headers = {"Idempotency-Key": key, **(FILE if kind == "file" else {})}
        return send(server, "PUT", f"/v1/databases/retry-{kind}{query}", headers=headers, **body)

    first = put("k")
    tenant = Tenant(server, f"retry-{kind}")
    tenant.must_write("CREATE TABLE later (a)")
    again = put("k")
    assert (first.status_code, again.status_code) == (201, 201) and first.json()["id"] == again.json()["id"]
    assert tenant.rows("SELECT * FROM later") == []
    assert_taken(put("other"))
    assert_taken(put("k", "?max_bytes=1000000000"))


def test_deleting_ends_streams_and_open_transactions(server: Server) -> None:
    tenant = create(server, "doomed", TABLE)
    assert tenant.put("/v1/history", {"all_tables": True}).status_code == 200
    with (
        hrana.connect(server, path="/db/doomed/") as libsql,
        hrana.WebSocket(server, protocols=None, path="/db/doomed/v1/stream") as stream,
        EventStream(tenant.url + "/v1/changes", timeout=PATIENCE_S) as events,
    ):
        state = step(tenant, "INSERT INTO t VALUES (1, 'a')").json()["state"]
        delete(server, "doomed")
        assert "deleted" in libsql.closed().reason
        stream.closed()
        assert all(event["type"] != "transaction" for event in events)
    assert_unknown(tenant.post(INTERACTIVE, {"state": state, "commit": True}))
    with hrana.WebSocket(server, path="/db/doomed") as libsql:
        assert "no database doomed" in libsql.hello()["error"]["message"]


def test_a_planned_stop_waits_for_a_transaction_in_any_database(make_server: MakeServer) -> None:
    server = make_server("--turn-silence-ms", "20000")
    tenant = create(server, "shop", TABLE)
    state = step(tenant, "INSERT INTO t VALUES (1, 'a')").json()["state"]
    # An open transaction needs nothing else of its database here.
    wait_for(lambda: metric(server, "quorate_served_databases") == 0)
    server.terminate()
    wait_for(lambda: server.get("/readyz").status_code == 503)
    time.sleep(0.2)
    assert tenant.post(INTERACTIVE, {"state": state, "commit": True}).status_code == 200
    assert server.wait() == 0
    assert Tenant(server.start(), "shop").rows("SELECT id FROM t") == [[1]]


def test_logs_name_the_database_and_metrics_do_not(make_server: MakeServer, tmp_path: Path) -> None:
    audit = tmp_path / "audit.log"
    server = make_server("--log-requests", "true", "--log-slow-ms", "1", "--audit-log", audit)
    tenant = create(server, "acme", "CREATE TABLE secrets (a)")
    tenant.rows(f"SELECT count(*) FROM ({hrana.counting(100_000)}) LEFT JOIN secrets")
    assert server.post("/v1/vacuum", {}, headers={"x-namespace": "acme"}).status_code == 200
    wait_for(
        lambda: "database acme: slow statement" in server.log() and "/v1/vacuum 200, database acme" in server.log()
    )
    assert "POST /db/acme/v1/vacuum" in audit.read_text()
    text = server.get("/metrics").text
    assert "acme" not in text and "secrets" not in text and 'route="/v1/query"' in text
    assert metric(server, "quorate_node_databases") == 1


@pytest.mark.skipif(POSTGRES is None, reason="there is no PostgreSQL")
def test_postgresql_has_only_main(tmp_path: Path) -> None:
    server = PostgresServer(tmp_path).start()
    try:
        assert Tenant(server, "main").rows("SELECT 1") == [[1]]
        assert server.post("/v1/query", {"sql": "SELECT 1"}, headers={"x-namespace": "default"}).status_code == 200
        for response in (
            server.get("/v1/databases"),
            server.get("/v1/databases/main"),
            server.put("/v1/databases/a", {}),
            send(server, "PATCH", "/v1/databases/a", json={}),
            send(server, "DELETE", "/v1/databases/a"),
            Tenant(server, "a").query("SELECT 1"),
        ):
            assert_problem(response, 501, "not_supported")
    finally:
        assert server.stop() == 0, server.log()
