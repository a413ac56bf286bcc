"""Results that are too long for one response of libSQL's protocol: cursors, and `want_rows: false`."""

import json

import pytest
from hrana import connect, counting, execute, integer, stmt

from tests.harness.waiting import eventually

LONG = 100_001
# Fails at its last row, after more than one response could hold.
FAILS_LATE = f"SELECT CASE i WHEN {LONG} THEN json('{{') ELSE i END FROM ({counting(LONG)})"
ENDLESS = counting(10**15)


def step(sql, condition=None, **more):
    return {"stmt": stmt(sql, **more), "condition": condition}


def open_cursor(server, *steps, baton=None):
    return server.post("/v3/cursor", {"baton": baton, "batch": {"steps": list(steps)}}, stream=True)


def summary(entries):
    """By step: the number of rows, and "end" or the code of the error."""
    steps = {}
    for entry in entries:
        if "step" in entry:
            current = steps.setdefault(entry["step"], [0, None])
        if entry["type"] == "row":
            current[0] += 1
        elif entry["type"] != "step_begin":
            current[1] = entry["error"]["code"] if "error" in entry else "end"
    return steps


def cursor(server, *steps, baton=None):
    """The baton and the entries."""
    with open_cursor(server, *steps, baton=baton) as response:
        head, *entries, last = map(json.loads, response.text.splitlines())
    assert last["type"] == "replication_index"
    return head["baton"], entries


def wait_for_streams(server, count):
    def streams():
        lines = server.get("/metrics").text.splitlines()
        return sum(int(line.split()[1]) for line in lines if line.startswith("quorate_node_streams"))
    eventually(lambda: streams() == count, streams, timeout_s=20)


@pytest.fixture
def memo(make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY)", "memo")


def test_a_long_result_is_whole_and_in_order(server):
    _, [begin, *rows, end] = cursor(server, step(counting(LONG)))
    assert begin == {"type": "step_begin", "step": 0, "cols": [{"name": "i", "decltype": None}]}
    assert [row["row"] for row in rows] == [[integer(i + 1)] for i in range(LONG)]
    assert end == {"type": "step_end", "affected_row_count": 0, "last_insert_rowid": None}


def test_a_result_of_many_bytes(make_server):
    server = make_server("--max-result-bytes", "1000000")
    assert summary(cursor(server, step(f"SELECT zeroblob(100000) FROM ({counting(50)})"))[1]) == {0: [50, "end"]}


def test_rows_come_while_the_query_runs_and_end_with_the_client(server):
    with open_cursor(server, step(ENDLESS)) as response:
        lines = response.iter_lines()
        assert [json.loads(next(lines)) for _ in range(3)][2]["row"] == [integer(1)]
        wait_for_streams(server, 1)
    wait_for_streams(server, 0)


def test_steps_around_a_long_query(server, memo):
    """It sees what came before it, and the baton knows what came after."""
    baton, entries = cursor(server, step(f"INSERT INTO memo {counting(LONG)}"), step("SELECT id FROM memo"),
                            step("DELETE FROM memo WHERE id > 1", {"type": "ok", "step": 0}), step("BEGIN"),
                            step("INSERT INTO memo VALUES (7)", {"type": "ok", "step": 3}),
                            step("SELECT id FROM memo", {"type": "ok", "step": 4}),
                            step("SELECT 1", {"type": "is_autocommit"}))
    assert summary(entries) == {0: [0, "end"], 1: [LONG, "end"], 2: [0, "end"], 3: [0, "end"], 4: [0, "end"],
                                5: [2, "end"]}
    _, entries = cursor(server, step("COMMIT"), step("SELECT last_insert_rowid()"), baton=baton)
    assert entries[3]["row"] == [integer(7)] and server.rows("SELECT id FROM memo") == [[1], [7]]


def test_a_query_that_fails_late(server, memo):
    steps = summary(cursor(server, step(FAILS_LATE), step("SELECT 1"))[1])
    assert steps[0][0] > 90_000 and steps[0][1] == "SQLITE_ERROR" and steps[1] == [1, "end"]
    _, entries = cursor(server, step(FAILS_LATE), step("INSERT INTO memo VALUES (1)", {"type": "ok", "step": 0}),
                        step(counting(20_000), {"type": "error", "step": 0}),
                        step("INSERT INTO memo VALUES (2)", {"type": "ok", "step": 2}))
    assert summary(entries) == {0: [0, "SQLITE_ERROR"], 2: [20_000, "end"], 3: [0, "end"]}
    assert server.rows("SELECT id FROM memo") == [[2]]
    wait_for_streams(server, 0)


def test_no_rows_are_sent_if_none_are_wanted(server, memo):
    steps = [step(sql, want_rows=False) for sql in (
        counting(LONG), FAILS_LATE, "INSERT INTO memo VALUES (NULL) RETURNING id", "BEGIN", "SELECT 1", "COMMIT")]
    codes = [None, "SQLITE_ERROR", None, None, None, None]
    assert summary(cursor(server, *steps)[1]) == {i: [0, code or "end"] for i, code in enumerate(codes)}
    requests = [{"type": "batch", "batch": {"steps": steps}}, execute(counting(LONG), want_rows=False),
                execute(counting(LONG))]
    batch, unwanted, wanted = server.post("/v2/pipeline", {"requests": requests}).json()["results"]
    assert [error and error["code"] for error in batch["response"]["result"]["step_errors"]] == codes
    assert [result["rows"] for result in batch["response"]["result"]["step_results"] if result] == [[]] * 5
    result = unwanted["response"]["result"]
    assert (result["cols"], result["rows"]) == ([{"name": "i", "decltype": None}], [])
    assert wanted["error"]["code"] == "RESPONSE_TOO_LARGE"


def test_a_query_without_rows_has_the_deadline_of_its_request(make_server):
    server = make_server("--default-timeout-ms", "1000")
    [result] = server.post("/v2/pipeline", {"requests": [execute(ENDLESS, want_rows=False)]}).json()["results"]
    assert result["error"]["code"] == "SQLITE_INTERRUPT"
    wait_for_streams(server, 0)


def test_while_all_streams_are_taken(make_server):
    server = make_server("--max-streams", "1")
    with open_cursor(server, step(ENDLESS)):
        _, entries = cursor(server, step("SELECT 1"), step(counting(20_000)), step(counting(LONG)))
        assert summary(entries) == {0: [1, "end"], 1: [20_000, "end"], 2: [0, "SQLITE_BUSY"]}


def test_on_a_web_socket(server):
    with connect(server) as ws:
        ws.ask("open_cursor", stream_id=1, cursor_id=1, batch={"steps": [step(counting(LONG))]})
        entries, is_done = [], False
        while not is_done:
            fetched = ws.ask("fetch_cursor", cursor_id=1, max_count=700)
            assert 0 < len(fetched["entries"]) <= 700
            entries += fetched["entries"]
            is_done = fetched["done"]
        assert summary(entries) == {0: [LONG, "end"]} and entries[-2]["row"] == [integer(LONG)]
        ws.ask("close_cursor", cursor_id=1)
        ws.open(2, 3)
        for stream in (1, 2, 3):
            ws.ask("open_cursor", stream_id=stream, cursor_id=stream, batch={"steps": [step(ENDLESS)]})
        wait_for_streams(server, 3)
        ws.ask("close_cursor", cursor_id=1)
        ws.ask("close_stream", stream_id=2)
        wait_for_streams(server, 1)
    wait_for_streams(server, 0)
