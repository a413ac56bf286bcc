"""What people with few rights, or none, may not do to others."""

import os
import sqlite3
import stat
import time

from conftest import assert_problem
from raw_http import Connection
from test_access import PASSWORD, basic


def test_a_proxy_that_says_nothing_is_noticed_all_the_same(make_server):
    """nginx speaks HTTP/1.0 unless told otherwise, and names the server's own address as the host."""
    server = make_server()
    with Connection(server) as connection:
        connection.send(f"GET /v1/tables HTTP/1.0\r\nHost: {server.host}:{server.port}\r\nConnection: close\r\n\r\n")
        assert connection.response()[0] == 401
    assert server.get("/v1/tables", headers={"CF-Connecting-IP": "1.2.3.4"}).status_code == 401
    assert server.get("/v1/tables").status_code == 200


def test_a_database_that_becomes_content_is_private(make_server, tmp_path):
    files = [tmp_path / f"{name}.db" for name in ("a", "b", "c")]
    with sqlite3.connect(files[0]) as database:
        database.execute("CREATE TABLE t (a)")
    os.chmod(files[0], 0o644)
    server = make_server(*(flag for file in files for flag in ("--db", file)))
    server.must_write("INSERT INTO t VALUES (1)")
    for file in tmp_path.glob("*.db*"):
        assert stat.S_IMODE(file.stat().st_mode) & 0o077 == 0, file


def test_limits_hold_for_several_queries_and_keys_of_readers_are_not_kept(make_server):
    server = make_server()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    server.session.headers.update(basic("ada"))
    server.put("/v1/users/eve", {"role": "none", "password": PASSWORD, "limits": {"statement_time_ms": 300}})
    eve = {"headers": basic("eve")}
    slow = {"sql": "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 500000) SELECT count(*) FROM n"}
    begin = time.monotonic()
    assert_problem(server.post("/v1/queries", {"queries": [slow] * 100}, **eve), 422, "statement_timeout")
    assert time.monotonic() - begin < 10  # all of them would take longer
    body = {"statements": [{"sql": "SELECT hex(randomblob(8))"}]}
    key = {"headers": {**basic("eve"), "Idempotency-Key": "k"}}
    assert server.post("/v1/transactions", body, **key).json()["results"] != server.post("/v1/transactions", body, **key).json()["results"]
    assert server.get("/v1/transactions/k", **eve).status_code == 404
