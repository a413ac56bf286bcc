"""Feeds never skip rows in silence, and neither slow filters nor slow receivers hold up others without a limit."""

import contextlib
from collections.abc import Callable

import requests
from conftest import Server, assert_problem
from event_stream import EventStream
from feeds import (
    bearer,
    caught_up,
    changes_of,
    insert_many,
    keep_history,
    metric,
    new_token,
    page,
    require_logins,
    set_user,
    stream,
)
from shape_client import Shape
from test_subscriber_load import endless_feed, start, ticks
from webhook_receiver import Receiver

from tests.harness.waiting import eventually

REBUILD = ("CREATE TABLE next (id INTEGER PRIMARY KEY, body TEXT)", "INSERT INTO next SELECT * FROM item",
           "DROP TABLE item", "ALTER TABLE next RENAME TO item")


def login(server: Server, name: str, role: str, **tables: str) -> dict[str, str]:
    set_user(server, name, role=role, tables=tables)
    return bearer(new_token(server, name))


def get(server: Server, headers: dict[str, str], path: str, **params: object) -> requests.Response:
    return requests.get(server.url + path, params, headers=headers, timeout=60)


def test_a_first_stream_takes_blocks_that_a_page_has_loaded(make_server: Callable[..., Server]) -> None:
    server = start(make_server)
    require_logins(server)
    headers = login(server, "app", "none", item="read")
    index = server.must_write("INSERT INTO item VALUES (1, '')")["index"]
    events = get(server, headers, "/v1/changes", after=index - 1).json()["events"]
    with stream(server, headers, after=index - 1) as feed:
        assert feed.until("progress")[:-1] == events != []


def test_a_first_live_shape_does_not_pass_a_gap_that_a_page_has_loaded(make_server: Callable[..., Server]) -> None:
    server = start(make_server, "--feed-progress-ms", 200)
    server.must_write("CREATE TABLE other (id INTEGER PRIMARY KEY)")
    shape = Shape(server, "item").synced()
    after = page(server)["next"]
    keep_history(server, tables=["other"])
    server.must_write("INSERT INTO item VALUES (1, '')")
    keep_history(server)
    assert page(server, after=after, tables="other")["events"] == []
    assert shape.get(live="true").status_code == 409


def test_rows_of_a_table_given_by_name_are_never_left_out_in_silence(make_server: Callable[..., Server]) -> None:
    server = start(make_server)
    require_logins(server)
    named, most = login(server, "named", "none", item="read"), login(server, "most", "read", vault="none")
    with caught_up(server, named, tables="item") as current:
        after = server.must_write("INSERT INTO item VALUES (1, 'old')")["index"] - 1
        assert current.take()["type"] == "transaction"
        rebuilt = server.must_write("UPDATE item SET body = 'tidy'", *REBUILD)["index"]
        server.must_write("INSERT INTO item VALUES (2, 'new')")
        *definitions, last = current.until("transaction")
        assert "definition" in [event["type"] for event in definitions] and last["changes"][0]["key"] == {"id": 2}
    for more in ({}, {"tables": "item"}, {"wait_ms": 1000}):
        refused = get(server, named, "/v1/changes", after=after, **more)
        assert_problem(refused, 410, "history_gone")
        assert "rows=true" in refused.json()["detail"] and refused.json()["oldest_index"] == rebuilt
    with stream(server, named, after=after) as feed:
        assert feed.take()["code"] == "history_gone"
    for headers, position in ((named, rebuilt), (most, after)):
        events = get(server, headers, "/v1/changes", after=position, tables="item").json()["events"]
        assert [change["key"] for change in changes_of(events)] == [{"id": 2}]
    assert len(changes_of(page(server, after=after, tables="item")["events"])) == 3
    for path in ("/v1/tables/item/rows/1/versions", "/v1/history/transactions?table=item"):
        assert server.get(path, headers=named, auth=lambda request: request).json()["withheld_through"] == rebuilt
        assert "withheld_through" not in server.get(path).json()


def test_a_receiver_that_hangs_does_not_hold_up_current_rows(make_server: Callable[..., Server]) -> None:
    server = start(make_server, "--webhook-hosts", "127.0.0.1", "--webhook-timeout-ms", 600_000,
                   "--max-subscriber-memory-bytes", 1 << 20)
    with Receiver() as receiver:
        receiver.respond = lambda _: Receiver.HANG
        assert server.put("/v1/webhooks/hangs", {"url": receiver.url, "part_bytes": 1_000_000}).ok
        server.must_write(insert_many("item", 6, "i, hex(zeroblob(50000))"))
        receiver.wait(lambda: receiver.messages)
        assert len(page(server, tables="item", rows="true", id="eq.1")["events"][0]["rows"]) == 1
        size = len(receiver.messages[0].body)
        eventually(lambda: size <= metric(server, "quorate_subscriber_memory_bytes") < size * 1.1)


def test_only_slow_filters_wait_for_a_slow_filter_and_not_for_ever(make_server: Callable[..., Server]) -> None:
    server = start(make_server, "--statement-time-ms", 600_000, "--default-timeout-ms", 2000)
    with contextlib.ExitStack() as stack:
        stack.enter_context(endless_feed(server))
        after = page(server)["next"]
        server.must_write("INSERT INTO item VALUES (1, hex(zeroblob(500000)) || 'x')")
        eventually(lambda: ticks(server, "changes-heavy") > 0)
        assert len(page(server, after=after, tables="item", body="ne." + "y" * 2000)["events"]) == 1
        params = {"after": after, "tables": "item", "body": "like.*" + "y" * 2000}
        assert_problem(server.get("/v1/changes", params=params), 429, "overloaded")


def test_the_time_limit_also_holds_for_many_short_texts(make_server: Callable[..., Server]) -> None:
    server = start(make_server, "--statement-time-ms", 100)
    filters = [("tables", "item")] + [("body", "like.*" + "0" * 100 + "x")] * 60
    with EventStream(server.url + "/v1/changes", filters) as feed:
        assert next(feed)["type"] == "progress"
        eventually(lambda: server.write(insert_many("item", 70, "i, hex(zeroblob(450)) || 'x'")).ok)
        assert feed.take().get("code") == "statement_timeout"
