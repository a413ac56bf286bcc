"""GET /v1/changes: pages, long polls and streams have every transaction once, whole and in order."""

import concurrent.futures
import contextlib
import json
import threading

import pytest
import requests
from conftest import assert_problem
from event_stream import EventStream
from feeds import caught_up, changes_of, insert_many, keep_history, metric, page, stream

from tests.harness.waiting import eventually


@pytest.fixture(scope="module", autouse=True)
def history(shared_server):
    keep_history(shared_server)


def now(server):
    return page(server)["next"]


def ids_of(events):
    return [change["key"]["id"] for change in changes_of(events)]


def test_a_page_has_the_rows_before_and_after(server, table):
    start = now(server)
    first = server.must_write(f"INSERT INTO {table} (id, value) VALUES (1, 'a'), (2, 'b')")
    server.must_write(f"UPDATE {table} SET id = 3 WHERE id = 1", f"DELETE FROM {table} WHERE id = 2")
    found = page(server, after=start, tables=table)
    one, two = found["events"]
    assert (one["transaction_id"], one["index"], one["user"]) == (first["transaction_id"], first["index"], None)
    assert [change["op"] for change in one["changes"]] == ["insert", "insert"]
    a, b = {"id": 1, "value": "a", "version": 1}, {"id": 2, "value": "b", "version": 1}
    assert two["changes"] == [
        {"table": table, "op": "update", "key": {"id": 3}, "old_key": {"id": 1}, "before": a, "after": {**a, "id": 3}},
        {"table": table, "op": "delete", "key": {"id": 2}, "before": b, "after": None},
    ]
    assert (found["next"], found["has_more"]) == (two["position"], False)
    assert page(server, after=first["index"], tables=table)["events"] == [two]
    assert page(server, after=found["next"])["events"] == page(server)["events"] == []
    assert changes_of(page(server, after=start, integers="string")["events"])[0]["key"] == {"id": "1"}


def test_every_position_continues_after_its_event(server, table):
    """The lines of a stream share entries, and one transaction here has three events."""
    start = now(server)
    lines = [[f"INSERT INTO {table} (id) VALUES ({i})"] for i in range(40)]
    lines[20] += [f"CREATE TABLE {table}_a (x)", f"CREATE TABLE {table}_b (x)"]
    body = "".join(json.dumps({"statements": [{"sql": sql} for sql in line]}) + "\n" for line in lines)
    assert server.post_raw("/v1/transactions", body, "application/x-ndjson").status_code == 200
    events = page(server, after=start)["events"]
    assert ids_of(events) == list(range(40))
    assert [event["table"] for event in events[21:23]] == [f"{table}_a", f"{table}_b"]
    assert len({event["index"] for event in events}) < 40
    position = start
    for number, event in enumerate(events):
        found = requests.get(server.url + "/v1/changes", {"after": position, "limit": 1}, timeout=60).json()
        assert found["events"] == [event]
        assert found["has_more"] == (number + 1 < len(events))
        assert found["next"] == event["position"]
        position = found["next"]
    for number in (3, 20, 21):
        with stream(server, {"Last-Event-ID": events[number]["position"]}, after=start) as resumed:
            assert resumed.until("progress")[:-1] == events[number + 1 :]
    assert page(server, after=start, tables=f"{table}_b")["events"] == [events[22]]


def test_a_long_poll_waits_for_a_change_that_concerns_it(server, table):
    start = now(server)
    assert page(server, after=start, tables=table, wait_ms=30)["events"] == []
    with concurrent.futures.ThreadPoolExecutor() as pool:
        params = {"after": start, "tables": table, "value": "eq.mine", "wait_ms": 60_000}
        poll = pool.submit(requests.get, server.url + "/v1/changes", params, timeout=90)
        eventually(lambda: metric(server, "quorate_subscribers") == 1)
        server.must_write(f"INSERT INTO {table} (id, value) VALUES (1, 'other')")
        server.must_write(f"INSERT INTO {table} (id, value) VALUES (2, 'mine')")
        assert ids_of(poll.result().json()["events"]) == [2]


def test_a_stream_has_what_a_page_has(server, table):
    start = now(server)
    server.must_write(f"INSERT INTO {table} (id) VALUES (1)")
    with stream(server, after=start, tables=table) as events:
        assert events.response.headers["X-Accel-Buffering"] == "no"
        assert "no-store" in events.response.headers["Cache-Control"]
        *seen, progress = events.until("progress")
        assert progress["position"] == events.last_id == seen[0]["position"]
        server.must_write(f"INSERT INTO {table} (id) VALUES (2)", f"ALTER TABLE {table} ADD more")
        seen += [events.take(), events.take()]
        assert events.last_id == seen[-1]["position"]
    assert [event["type"] for event in seen] == ["transaction", "transaction", "definition"]
    assert "more" in seen[2]["sql"]
    server.must_write(f"DROP TABLE {table}")
    *before, dropped = page(server, after=start, tables=table)["events"]
    assert before == seen
    assert (dropped["type"], dropped["sql"]) == ("definition", None)


def test_a_row_that_crosses_a_filter_is_an_insert_or_a_delete(server, table):
    with caught_up(server, tables=table, value="eq.open") as events:
        server.must_write(f"INSERT INTO {table} (id, value) VALUES (1, 'new')")
        for change in ("value = 'open'", "version = 2", "value = 'done'", "version = 3", "value = 'open'"):
            server.must_write(f"UPDATE {table} SET {change}")
        changes = changes_of([events.take() for _ in range(4)])
    assert [change["op"] for change in changes] == ["insert", "update", "delete", "insert"]
    assert (changes[0]["before"], changes[2]["after"], changes[2]["before"]["value"]) == (None, None, "open")


def test_those_who_want_one_row_of_a_large_transaction_get_the_same_events(server, table):
    start = now(server)
    filters = [{"tables": table, "id": f"eq.{number}"} for number in (1, 5000, 10_001, 15_000, 20_000)]
    with contextlib.ExitStack() as stack:
        streams = [stack.enter_context(caught_up(server, **each)) for each in filters]
        server.must_write(
            insert_many(table, 10_000, "i, hex(zeroblob(20)), 1"),
            f"CREATE TABLE {table}_other (x)",
            insert_many(table, 10_000, "10000 + i, hex(zeroblob(20)), 1"),
            f"ALTER TABLE {table} ADD more",
        )
        for each, events in zip(filters, streams, strict=True):
            seen = events.until("definition")
            assert [f"eq.{number}" for number in ids_of(seen)] == [each["id"]]
            assert seen == page(server, after=start, **each)["events"]


def test_rows_are_those_of_one_moment_and_the_feed_continues_from_it(server, table):
    other, empty = f"{table}_other", f"{table}_empty"
    server.must_write(
        f"CREATE TABLE {other} (n, twice AS (n * 2), kept AS (n + 1) STORED, doc JSON)",
        f"CREATE TABLE {empty} (k TEXT PRIMARY KEY) WITHOUT ROWID",
        insert_many(table, 5000, "i, 'row', 1"),
        f"""INSERT INTO {other} (n, doc) VALUES (5000, '{{"a":\n1}}')""",
    )
    done = threading.Event()

    def write():
        statements = [
            {"sql": f"INSERT INTO {table} (value) VALUES ('later')"},
            {"sql": f"UPDATE {other} SET n = n + 1"},
        ]
        while not done.wait(0.002):
            requests.post(server.url + "/v1/transactions", json={"statements": statements}, timeout=60)

    writer = threading.Thread(target=write)
    writer.start()
    try:
        with EventStream(server.url + "/v1/changes", {"tables": f"{table},{empty},{other}", "rows": "true"}) as events:
            *parts, progress = events.until("progress")
            following = events.take()
    finally:
        done.set()
        writer.join()
    assert {part["index"] for part in parts} == {progress["index"]}
    assert [part["table"] for part in parts if part["first"]] == [table, empty, other]
    ids = [row["key"]["id"] for part in parts if part["table"] == table for row in part["rows"]]
    assert ids == list(range(1, len(ids) + 1))
    row = {"n": len(ids), "kept": len(ids) + 1, "doc": {"a": 1}}
    assert parts[-1]["rows"] == [{"key": {"rowid": 1}, "row": row}]
    assert following["changes"][0]["key"] == {"id": len(ids) + 1}
    assert following["changes"][1]["before"] == row


def test_a_page_of_rows_names_their_position(server, table):
    written = server.must_write(insert_many(table, 3000, "i, iif(i % 1000 = 0, 'round', 'odd'), 1"))
    found = page(server, tables=table, rows="true", value="eq.round")
    assert [row["key"]["id"] for row in found["events"][0]["rows"]] == [1000, 2000, 3000]
    assert found["next"].startswith(f"{written['index']}_")
    whole = requests.get(server.url + "/v1/changes", {"tables": table, "rows": "true", "limit": 1}, timeout=60).json()
    assert sum(len(event["rows"]) for event in whole["events"]) == 3000
    with stream(server, {"Last-Event-ID": found["next"]}, tables=table, rows="true") as resumed:
        assert next(resumed)["type"] == "progress"


def test_a_restore_is_an_event(server, table):
    backup = server.get("/v1/backup").content
    with caught_up(server, tables=table, id="eq.1") as events:
        server.must_write(f"INSERT INTO {table} (id) VALUES (1)")
        response = server.post_raw("/v1/restore", backup, "application/octet-stream")
        assert response.status_code == 200, response.text
        server.wait_ready()
        server.must_write(f"INSERT INTO {table} (id) VALUES (1)")
        assert [events.take()["type"] for _ in range(3)] == ["transaction", "restore", "transaction"]


@pytest.mark.parametrize(
    ("query", "detail"),
    [
        ("after=yesterday", "after must be"),
        ("after=5-", "after must be"),
        ("after=-1", "after must be"),
        ("after=99999999999999999999", "after must be"),
        ("after=9223372036854775807", "in the future"),
        ("after=1&after=2", "twice"),
        ("after=1&rows=true", "cannot be used with after"),
        ("rows=yes", "true or false"),
        ("limit=0", "limit must be"),
        ("wait_ms=999999999", "wait_ms must be"),
        ("tables=", "names"),
        ("table={}", 'no query parameter "table"'),
        ("tables={},b&id=eq.1", "exactly one"),
        ("tables={}&colour=eq.red", 'no column "colour"'),
        ("tables={}&id=1", "must begin with"),
        ("tables={}&twice=eq.2", "VIRTUAL"),
    ],
)
def test_a_bad_request_says_what_is_wrong(server, query, detail):
    server.must_write("CREATE TABLE IF NOT EXISTS computed (id INTEGER PRIMARY KEY, twice AS (id * 2))")
    problem = assert_problem(server.get("/v1/changes?" + query.format("computed")), 400, "malformed_request")
    assert detail in problem["detail"]


def test_other_refusals(server):
    server.must_write("CREATE VIEW seen AS SELECT 1")
    assert_problem(server.get("/v1/changes?tables=nowhere"), 404, "not_found")
    assert server.get("/v1/changes?tables=seen").json()["code"] == "not_a_table"
    assert_problem(server.get("/v1/changes", headers={"Accept": "text/csv"}), 406, "not_acceptable")
    assert_problem(server.get("/v1/changes", headers={"Last-Event-ID": "x"}), 400, "malformed_request")


def test_a_feed_ends_when_its_filtered_column_is_dropped(server, table):
    with caught_up(server, tables=table, value="eq.a") as events:
        server.must_write(f"ALTER TABLE {table} DROP COLUMN value")
        definition, error = events.take(), events.take()
        assert definition["type"] == "definition"
        assert (error["type"], error["code"], error["retryable"]) == ("error", "malformed_request", False)
        assert '"value"' in error["detail"]
        assert list(events) == []
        assert events.is_complete


def test_a_feed_of_all_tables_tells_when_the_history_of_one_ends(make_server):
    server = make_server()
    server.must_write("CREATE TABLE kept (id INTEGER PRIMARY KEY)", "CREATE TABLE ended (id INTEGER PRIMARY KEY)")
    keep_history(server)
    start = now(server)
    with caught_up(server) as events, caught_up(server, tables="ended") as named:
        keep_history(server, all_tables=False, tables=["kept"])
        server.must_write("INSERT INTO ended VALUES (1)", "INSERT INTO kept VALUES (2)")
        told = page(server, after=start)["events"]
        assert [(each["type"], each.get("table"), each.get("sql")) for each in told] == [
            ("definition", "ended", None), ("transaction", None, None)]
        assert [next(events), next(events)] == told
        assert next(named)["code"] == "history_off"
