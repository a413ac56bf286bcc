"""POST /v1/transactions with a transaction on each line."""

import http.client
import json
import threading
import time

import pytest
import requests
from raw_http import Connection

ALL_ENGINES = True

NDJSON = {"Content-Type": "application/x-ndjson"}


def line(sql, *params, **fields):
    return json.dumps({"statements": [{"sql": sql, **({"params": params} if params else {})}], **fields}) + "\n"


def inserts(table, ids):
    return "".join(line(f"INSERT INTO {table} (id, value) VALUES (?, ?)", i, f"v{i}") for i in ids)


def stream(server, data, key=None):
    headers = {**NDJSON, **({"Idempotency-Key": key} if key else {})}
    response = server.session.post(server.url + "/v1/transactions", data=data, headers=headers, timeout=120)
    assert response.status_code == 200, response.text[:1000]
    return [json.loads(text) for text in response.text.splitlines()]


def count(server, table):
    return server.rows(f"SELECT count(*) FROM {table}")[0][0]


class Client:
    """Sends lines and reads outcomes by turns."""

    def __init__(self, server):
        self.connection = Connection(server, timeout_s=60)
        self.connection.send("POST /v1/transactions HTTP/1.1\r\nHost: x\r\nContent-Type: application/x-ndjson\r\n"
                             "Transfer-Encoding: chunked\r\n\r\n")

    def send(self, text):
        self.connection.send(b"%x\r\n%s\r\n" % (len(text.encode()), text.encode()))

    def outcome(self):
        """The next line; None at the end of the connection."""
        while True:
            before, found, after = self.connection.received.partition(b"\n")
            if found and before.startswith(b"{"):
                self.connection.received = after
                return json.loads(before)
            if found:
                self.connection.received = after
            elif not self.connection.receive():
                return None


def test_each_line_is_a_transaction_with_an_outcome_of_its_own(server, table):
    data = inserts(table, [1, 2, 1]) + "nonsense\n\n" + line("SELECT 7 AS seven") + inserts(table, [3]).rstrip("\n")
    outcomes = stream(server, data)
    assert [outcome.get("error", {}).get("code") for outcome in outcomes] == [
        None, None, "constraint_failed", "malformed_request", None, None, None]
    assert [outcome["error"]["line"] for outcome in outcomes if "error" in outcome] == [3, 4]
    assert (outcomes[4]["results"][0]["columns"], outcomes[4]["results"][0]["rows"]) == (["seven"], [[7]])
    assert outcomes[0]["results"][0]["rows_affected"] == 1 and outcomes[0]["index"] > 0
    assert outcomes[-1] == {"end": True, "applied": 4, "failed": 2}
    assert server.rows(f"SELECT id FROM {table} ORDER BY id") == [[1], [2], [3]]


def test_all_statements_of_a_line_or_none(server, table):
    both = [{"sql": f"INSERT INTO {table} (id) VALUES ({i})"} for i in (1, 1)]
    outcomes = stream(server, json.dumps({"statements": both}) + "\n" + inserts(table, [2]))
    assert outcomes[0]["error"]["outcome"] == "not_applied" and outcomes[0]["error"]["statement"] == 1
    assert server.rows(f"SELECT id FROM {table}") == [[2]]


def test_outcomes_come_in_order_while_the_client_sends(server, table):
    client = Client(server)
    for i in range(20):
        client.send(inserts(table, [i]))
        assert "results" in client.outcome()
    client.send(inserts(table, range(100, 3100)))
    assert all("results" in client.outcome() for _ in range(3000))
    text = inserts(table, [5000])
    client.send(text[:30])
    client.send(text[30:])
    assert client.outcome()["index"] > 0
    client.connection.send("0\r\n\r\n")
    assert client.outcome() == {"end": True, "applied": 3021, "failed": 0}
    assert count(server, table) == 3021


def test_a_client_that_does_not_read_is_not_read_from(server, table):
    """Results wait in the buffers of both sides; then nothing more runs."""
    client = Client(server)
    wide = line("SELECT ? AS wide", "x" * 100_000)
    sent = []

    def send():
        try:
            while True:
                client.send(wide)
                sent.append(1)
        except OSError:
            pass
    sender = threading.Thread(target=send, daemon=True)
    sender.start()
    sender.join(3)
    before = len(sent)
    sender.join(1)
    assert sender.is_alive() and len(sent) == before, "the server takes more than it can answer"
    client.connection.socket.close()
    assert stream(server, inserts(table, [1]))[-1]["applied"] == 1


def test_a_stream_with_a_key_can_be_repeated(server, table):
    data = inserts(table, range(50))
    first = stream(server, data, key=f"{table}-all")
    assert server.are_same(first, stream(server, data, key=f"{table}-all"))
    assert server.get(f"/v1/transactions/{table}-all%2350").json()["state"] == "committed"
    longer = stream(server, data + inserts(table, range(50, 60)), key=f"{table}-all")
    assert longer[-1] == {"end": True, "applied": 60, "failed": 0} and count(server, table) == 60


def test_a_line_can_have_a_key(server, table):
    once = line(f"INSERT INTO {table} (value) VALUES ('a')", idempotency_key=f"{table}-one")
    outcomes = stream(server, once + once)
    assert server.are_same(outcomes[0], outcomes[1]) and count(server, table) == 1
    assert "idempotency_key" in stream(server, line("SELECT 1", idempotency_key=7))[0]["error"]["detail"]
    assert "idempotency_key" in stream(server, line("SELECT 1", key="k"))[0]["error"]["detail"]


def test_a_line_with_a_key_that_may_be_repeated_is_never_called_not_applied(make_server):
    server = make_server()
    endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"
    plain, keyed, _ = stream(server, line(endless, timeout_ms=100) + line(endless, timeout_ms=100, idempotency_key="k"))
    assert (plain["error"]["retryable"], plain["error"]["outcome"]) == (True, "not_applied")
    assert (keyed["error"]["retryable"], keyed["error"]["outcome"]) == (True, "unknown")


def test_a_cut_stream_says_why_and_is_repeated(make_server):
    server = make_server()
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, value TEXT)")
    client = Client(server)
    client.send(inserts("t", [1]))
    assert "results" in client.outcome()
    assert server.stop() == 0
    error = client.outcome()["error"]
    assert (error["code"], error["outcome"], "line" in error) == ("shutting_down", "unknown", False)
    assert client.outcome() is None
    server.start()
    assert server.rows("SELECT id FROM t") == [[1]]


def test_what_was_acknowledged_survives_a_kill(make_server):
    server = make_server()
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, value TEXT)")
    acknowledged = 0
    for _ in range(3):
        client = Client(server)
        client.send(inserts("t", range(acknowledged, acknowledged + 5000)))
        for _ in range(2000):
            assert "results" in client.outcome()
        server.kill()
        last = 2000
        try:
            while (outcome := client.outcome()) is not None and "results" in outcome:
                last += 1
        except requests.exceptions.RequestException:
            pass
        except ConnectionError:
            pass
        server.start()
        stored = [row[0] for row in server.rows("SELECT id FROM t ORDER BY id", max_rows=100_000)]
        assert stored == list(range(len(stored))) and len(stored) >= acknowledged + last
        acknowledged = len(stored)


def test_too_many_streams_are_refused(make_server):
    server = make_server("--max-ingests", "1")
    client = Client(server)
    client.send(line("SELECT 1"))
    assert "results" in client.outcome()
    response = server.post_raw("/v1/transactions", line("SELECT 1"), "application/x-ndjson")
    assert response.status_code == 429 and response.json()["code"] == "overloaded"


def test_everything_may_be_sent_before_anything_is_read(server, table):
    """As http.client, fetch and others do. What waits to be read is more than the connection holds."""
    connection = http.client.HTTPConnection(server.host, server.port, timeout=60)
    data = line(f"SELECT '{'x' * 500}'") * 15_000 + inserts(table, [1])
    for _ in range(2):  # the connection can be used again
        connection.request("POST", "/v1/transactions", data, NDJSON)
        outcomes = connection.getresponse().read().splitlines()
        assert len(outcomes) == 15_002
    assert json.loads(outcomes[-1]) == {"end": True, "applied": 15_000, "failed": 1}
    connection.close()


@pytest.mark.sqlite_only
def test_slow_lines_do_not_use_up_each_others_time(server):
    """Together, they take many times as long as each of them may."""
    slow = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 30000) SELECT count(*) FROM n"
    began = time.monotonic()
    stream(server, line(slow) * 10)
    each_ms = (time.monotonic() - began) * 100
    outcomes = stream(server, line(slow, timeout_ms=int(100 * each_ms)) * 500)
    # All of them, unless the machine suddenly slows down.
    assert outcomes[-1]["applied"] > 350


def test_a_silent_stream_is_told_why_it_ends(make_server):
    client = Client(make_server("--body-timeout-ms", 300))
    client.send("\n")
    assert client.outcome()["error"]["detail"] == "Nothing arrived for 300 ms."
