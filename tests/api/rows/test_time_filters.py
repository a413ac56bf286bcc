"""A filter on times compares instants, in whatever form SQL and the clients have stored them."""

import datetime
import operator
import random

import pytest

START = datetime.datetime(2024, 2, 29, 23, 30, tzinfo=datetime.UTC)
STEPS_US = [0, 1, 500_000, 999_999, 10**6, 1800 * 10**6, 3600 * 10**6, 86_400 * 10**6]
COMPARISONS = [("lt", operator.lt), ("lte", operator.le), ("gt", operator.gt), ("gte", operator.ge)]
ZONES = [datetime.timezone(datetime.timedelta(minutes=minutes)) for minutes in (0, 330, 840, -720)]


def any_time(draw):
    time = START + datetime.timedelta(microseconds=draw.choice([-1, 1]) * draw.choice(STEPS_US))
    digits = "auto" if time.second or time.microsecond else draw.choice(["minutes", "seconds", "milliseconds"])
    text = time.astimezone(draw.choice(ZONES)).isoformat(draw.choice("T "), digits)
    return time, text.replace("+00:00", draw.choice(["", "Z", "+00:00"]))


@pytest.mark.parametrize("seed", range(3))
def test_pages_and_feeds_select_the_same_instants(make_server, seed):
    draw, server = random.Random(seed), make_server()
    stored = [any_time(draw) for _ in range(200)]
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, at DATETIME)", "CREATE INDEX by_time ON t (at)")
    before = server.put("/v1/history", {"tables": ["t"]}).headers["Quorate-Index"]
    rows = [[n, text] for n, (_, text) in enumerate(stored)]
    server.must_write({"sql": "INSERT INTO t VALUES (?, ?)", "params_batch": rows})
    for _ in range(40):
        name, holds = draw.choice(COMPARISONS)
        time, text = any_time(draw)
        wanted, condition = [n for n, each in enumerate(stored) if holds(each[0], time)], {"at": f"{name}.{text}"}
        page = server.get("/v1/tables/t/rows", params={**condition, "limit": 1000}).json()
        assert sorted(row["id"] for row in page["rows"]) == wanted, condition
        feed = server.get("/v1/changes", params={**condition, "tables": "t", "after": before}).json()
        assert [change["key"]["id"] for event in feed["events"] for change in event["changes"]] == wanted, condition


def test_a_time_with_a_zone_equals_what_sqlite_has_written(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, at DATETIME DEFAULT (datetime('2024-01-31 10:00')))")
    rows.must_post({"id": 1})
    for condition, count in (("eq.2024-01-31T12:00:00.000+02:00", 1), ("ne.2024-01-31T10:00Z", 0),
                             ("lte.9999-12-31T23:59:59Z", 1)):
        assert len(rows.get(at=condition).json()["rows"]) == count, condition
