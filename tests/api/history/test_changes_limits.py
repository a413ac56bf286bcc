"""Feeds at their limits: large transactions, expired positions, and subscribers that are many, deaf or gone."""

import contextlib

import pytest
import requests
from conftest import assert_problem
from event_stream import EventStream, Refused
from feeds import (
    caught_up,
    changes_of,
    deaf_subscriber,
    insert_many,
    keep_history,
    live,
    metric,
    page,
    stream,
)

from tests.harness.waiting import eventually

TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, body)"
MIB = 1 << 20


def start(make_server, *flags, **settings):
    server = make_server(*flags)
    server.must_write(TABLE)
    keep_history(server, **settings)
    return server


def test_a_large_transaction_arrives_whole_through_little_memory(make_server):
    rows = 200_000
    server = start(make_server, "--max-subscriber-memory-bytes", 8 * MIB)
    url = server.url + "/v1/changes"
    with EventStream(url) as events, caught_up(server, tables="item", id=f"in.(1,{rows})") as few:
        before = next(events)["position"]
        server.must_write(insert_many("item", rows, "i, i"))
        assert [change["key"]["id"] for change in few.take()["changes"]] == [1, rows]
        # The other one is held up in the middle of the transaction.
        assert metric(server, "quorate_subscriber_memory_bytes") < 8 * MIB
    with EventStream(url, {"after": before}) as events:
        event = events.take()
    assert [change["after"]["id"] for change in event["changes"]] == list(range(1, rows + 1))
    assert requests.get(url, {"after": before}, timeout=60).json()["events"] == [event]


def test_subscribers_that_do_not_read_are_cut_off_and_delay_nobody(make_server):
    server = start(make_server, "--max-subscriber-memory-bytes", MIB, "--stream-write-timeout-ms", 600_000)
    with contextlib.ExitStack() as stack:
        for _ in range(8):
            stack.enter_context(deaf_subscriber(server, "/v1/changes"))
        events = stack.enter_context(caught_up(server, tables="item", body="eq.small"))
        eventually(lambda: metric(server, "quorate_subscribers") == 9)
        for _ in range(8):
            server.must_write(insert_many("item", 20, "NULL, hex(randomblob(25000))"))
            server.must_write("INSERT INTO item (body) VALUES ('small')")
            assert len(events.take()["changes"]) == 1
            assert metric(server, "quorate_subscriber_memory_bytes") < 2 * MIB
        eventually(lambda: metric(server, "quorate_subscribers") < 9)


def test_subscribers_are_counted_and_limited_and_do_not_delay_a_stop(make_server):
    flags = ["--max-subscribers", 3, "--stream-write-timeout-ms", 600_000, "--shutdown-timeout-ms", 600_000]
    server = start(make_server, *flags)
    with caught_up(server, tables="item", id="eq.0") as feed, live(server, "SELECT 1") as query:
        with caught_up(server):
            assert metric(server, "quorate_subscribers") == 3
            problem = assert_problem(server.get("/v1/changes?wait_ms=10"), 429, "overloaded")
            assert "--max-subscribers" in problem["detail"]
            assert page(server)["events"] == []
        eventually(lambda: metric(server, "quorate_subscribers") == 2)
        with pytest.raises(requests.Timeout):
            requests.get(server.url + "/v1/changes?wait_ms=120000", timeout=(60, 0.1))
        eventually(lambda: metric(server, "quorate_subscribers") == 2)
        with deaf_subscriber(server, "/v1/changes"):
            eventually(lambda: metric(server, "quorate_subscribers") == 3)
            server.must_write(insert_many("item", 80, "i, hex(randomblob(50000))"))
            assert server.stop() == 0
        for events in (feed, query):
            error = events.until("error")[-1]
            assert (error["code"], error["retryable"]) == ("shutting_down", True)


def test_a_position_that_has_expired_names_the_oldest(make_server):
    server = start(make_server, "--feed-progress-ms", 50, tables=["item"], keep_bytes=4096)
    first = page(server)["next"]
    with caught_up(server, tables="item", id="eq.0") as idle:
        for _ in range(12):
            last = server.must_write("INSERT INTO item (body) VALUES (randomblob(1000))")
            while next(idle)["index"] < last["index"]:
                pass
    oldest = assert_problem(server.get(f"/v1/changes?after={first}"), 410, "history_gone")["oldest_index"]
    assert_problem(server.get(f"/v1/changes?after={oldest - 1}"), 410, "history_gone", oldest_index=oldest)
    kept = page(server, after=oldest)["events"]
    assert [event["index"] for event in kept] == list(range(oldest + 1, last["index"] + 1))
    with pytest.raises(Refused, match="410"):
        stream(server, {"Last-Event-ID": first})


def test_a_feed_that_falls_out_of_the_history_says_so(make_server):
    server = start(make_server, "--stream-write-timeout-ms", 600_000)
    first = page(server)["next"]
    for _ in range(10):
        server.must_write(*[insert_many("item", 1, "NULL, hex(randomblob(700000))")])
    with EventStream(server.url + "/v1/changes", {"after": first}) as events:
        seen = [events.take()]
        keep_history(server, keep_bytes=1024)
        while server.get("/v1/history").json()["stored_bytes"] > 1024:
            server.must_write("INSERT INTO item (body) VALUES (0)")
        *more, error = events.until("error")
    ids = [change["key"]["id"] for change in changes_of(seen + more)]
    assert ids == list(range(1, len(ids) + 1))
    assert (error["code"], error["retryable"]) == ("history_gone", False)
    assert error["oldest_index"] > int(events.last_id.split("_")[0])


def test_a_table_needs_a_history_for_all_of_the_feed(make_server):
    server = make_server()
    before = server.must_write(TABLE, "CREATE TABLE other (id INTEGER PRIMARY KEY)")["index"]
    assert_problem(server.get("/v1/changes"), 409, "history_off")
    since = keep_history(server, tables=["item"])["index"]
    assert "other" in assert_problem(server.get("/v1/changes?tables=item,other"), 409, "history_off")["detail"]
    assert_problem(server.get(f"/v1/changes?tables=item&after={before}"), 410, "history_gone", oldest_index=since)
    assert [event["table"] for event in page(server, rows="true")["events"]] == ["item"]
    with caught_up(server, tables="item") as named, caught_up(server) as everything:
        keep_history(server, tables=["other"])
        assert named.take()["code"] == "history_off"
        server.must_write("INSERT INTO item VALUES (1, 1)", "INSERT INTO other VALUES (1)")
        left, joined = everything.take(), everything.take()
        assert (left["type"], left["table"], left["sql"]) == ("definition", "item", None)
        assert (joined["type"], joined["table"]) == ("definition", "other")
        assert [change["table"] for change in everything.take()["changes"]] == ["other"]
