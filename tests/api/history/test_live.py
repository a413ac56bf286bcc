"""GET and POST /v1/live: a query's result, and each later one that differs. No table here has a history."""

import contextlib

import pytest
from conftest import assert_problem
from event_stream import EventStream
from feeds import insert_many, live, metric

from tests.harness.waiting import eventually

RUNS = "quorate_live_query_runs_total"


def test_a_result_is_sent_when_it_differs(server, table):
    server.must_write(f"INSERT INTO {table} (id, value) VALUES (1, 'a')")
    sql = f"SELECT count(*) AS n FROM {table} WHERE value = ?"
    with live(server, sql, params=["a"], shape="objects") as events:
        expected = server.query(sql, ["a"], shape="objects").json()
        assert events.take() == {"type": "result", **expected}
        runs = metric(server, RUNS)
        server.must_write(f"INSERT INTO {table} (id, value) VALUES (2, 'b')")
        eventually(lambda: metric(server, RUNS) > runs)
        written = server.must_write(f"INSERT INTO {table} (id, value) VALUES (3, 'a')")
        result = events.take()
        assert (result["rows"], result["index"]) == ([{"n": 2}], written["index"])


def test_the_query_may_be_in_the_url_or_be_a_list(server, table):
    params = {"sql": f"SELECT count(*) + ? FROM {table}", "params": "[10]", "integers": "string"}
    body = {"queries": [{"sql": "SELECT 1"}, {"sql": f"SELECT id FROM {table}"}]}
    url = server.url + "/v1/live"
    with EventStream(url, params) as one, EventStream(url, body=body) as several:
        assert (one.take()["rows"], several.take()["results"][1]["rows"]) == ([["10"]], [])
        server.must_write(f"INSERT INTO {table} (id) VALUES (7)")
        assert (one.take()["rows"], several.take()["results"][1]["rows"]) == ([["11"]], [[7]])


def test_equal_queries_share_their_runs_and_all_get_the_last_state(server, table):
    writes = 50
    eventually(lambda: metric(server, "quorate_live_queries") == 0)
    runs = metric(server, RUNS)
    with contextlib.ExitStack() as stack:
        streams = [stack.enter_context(live(server, f"SELECT count(*) FROM {table}")) for _ in range(20)]
        assert (metric(server, "quorate_live_queries"), metric(server, RUNS)) == (1, runs + 1)
        for _ in range(writes):
            server.must_write(f"INSERT INTO {table} DEFAULT VALUES")
        for events in streams:
            counts = [events.take()["rows"][0][0]]
            while counts[-1] != writes:
                counts.append(events.take()["rows"][0][0])
            assert counts == sorted(set(counts))
        assert metric(server, RUNS) <= runs + 1 + writes
    eventually(lambda: metric(server, "quorate_live_queries") == 0)


def test_a_query_that_has_become_slow_does_not_hold_up_others(server, table):
    endless = f"WITH RECURSIVE n(i) AS (SELECT 1 FROM {table} UNION ALL SELECT i FROM n) SELECT count(*) FROM n"
    with live(server, endless, timeout_ms=60_000) as slow, live(server, f"SELECT count(*) FROM {table}") as quick:
        assert slow.take()["rows"] == quick.take()["rows"] == [[0]]
        runs = metric(server, RUNS)
        for count in range(1, 6):
            server.must_write(f"INSERT INTO {table} DEFAULT VALUES")
            assert quick.take()["rows"] == [[count]]
        assert metric(server, RUNS) == runs + 6


def test_a_large_result_arrives_whole(server, table):
    with EventStream(server.url + "/v1/live", {"sql": f"SELECT id, value FROM {table}"}) as events:
        events.take()
        server.must_write(insert_many(table, 5000, "i, hex(zeroblob(50)), 1"))
        assert events.take()["rows"] == [[i, "0" * 100] for i in range(1, 5001)]


def test_a_query_that_fails_later_ends_its_stream(server, table):
    with live(server, f"SELECT * FROM {table}") as events:
        events.take()
        server.must_write(f"DROP TABLE {table}")
        error = events.take()
        assert (error["type"], error["code"], error["retryable"]) == ("error", "sql_error", False)
        assert list(events) == []


@pytest.mark.parametrize(
    ("body", "code"),
    [
        ({"sql": "SELECT * FROM nowhere"}, "sql_error"),
        ({"sql": "CREATE TABLE written (x)"}, "forbidden_sql"),
        ({"sql": "SELECT ?"}, "parameter_mismatch"),
        ({"sql": "SELECT 1", "every": 5}, "malformed_request"),
        ({"sql": "SELECT 1 AS a, 2 AS a", "shape": "objects"}, "malformed_request"),
        ({"sql": "SELECT 1", "node": "n9", "consistency": "local"}, "not_found"),
        ({"sql": "SELECT hex(zeroblob(5000000))"}, "result_too_large"),
    ],
)
def test_a_bad_query_is_refused(server, body, code):
    assert server.post("/v1/live", body).json()["code"] == code


def test_it_is_only_a_stream(server):
    assert_problem(server.get("/v1/live?sql=SELECT 1", headers={"Accept": "application/json"}), 406, "not_acceptable")


def test_it_answers_curl_with_a_json_body(server):
    with live(server, "SELECT 1", {"Accept": "application/json"}) as events:
        assert events.take()["rows"] == [[1]]


def test_a_quiet_query_reports_progress(make_server):
    server = make_server("--feed-progress-ms", 20)
    with live(server, "SELECT 1") as events:
        events.take()
        index = server.must_write("CREATE TABLE other (x)")["index"]
        while (event := next(events))["index"] < index:
            assert event["type"] == "progress"
