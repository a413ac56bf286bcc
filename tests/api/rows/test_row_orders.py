"""Where NULL stands in the order of pages, on every engine, with and without an index."""

from collections.abc import Callable

import pytest
from conftest import Server
from row_client import Rows
from test_row_pages import read_pages

ALL_ENGINES = True
ORDERS = {
    "a": "a NULLS FIRST",
    "a.desc": "a DESC NULLS LAST",
    "a.nullslast": "a NULLS LAST",
    "a.desc.nullsfirst,b.asc.nullslast": "a DESC NULLS FIRST, b NULLS LAST",
    "a.nullsfirst,b.desc,id.desc": "a NULLS FIRST, b DESC NULLS LAST, id DESC",
}


@pytest.mark.parametrize("has_index", [False, True])
def test_null_stands_where_the_order_says(server: Server, make_table: Callable[..., Rows], has_index: bool) -> None:
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, a INTEGER, b TEXT)", "sorted")
    values = [[number, number % 3 or None, [None, "x", "y", "x"][number % 4]] for number in range(24)]
    server.must_write({"sql": "INSERT INTO sorted VALUES (?, ?, ?)", "params_batch": values})
    if has_index:
        server.must_write("CREATE INDEX sorted_by_both ON sorted (a, b)")
    for order, sql in ORDERS.items():
        expected = server.rows(f"SELECT id FROM sorted ORDER BY {sql}, id")
        assert [[row["id"]] for row in read_pages(rows, order=order, limit=2)[0]] == expected, order


def test_an_order_of_many_columns(server: Server, make_table: Callable[..., Rows]) -> None:
    names = [f"c{number}" for number in range(30)]
    rows = make_table(f"CREATE TABLE {{}} (id INTEGER PRIMARY KEY, {' INTEGER, '.join(names)} INTEGER)", "wide")
    server.must_write("CREATE INDEX wide_by_first ON wide (c0)")
    for number, value in enumerate([1, None, 2]):
        rows.must_post({"id": number, **dict.fromkeys(names, 1), "c20": value})
    for count in (23, 30):
        order = ",".join(name + ".desc" for name in names[:count])
        assert [row["id"] for row in read_pages(rows, order=order, limit=1)[0]] == [2, 0, 1]


@pytest.mark.sqlite_only
def test_long_values_in_an_order_of_mixed_directions(server: Server, make_table: Callable[..., Rows]) -> None:
    others = ", ".join(f"c{number}" for number in range(80))
    rows = make_table(f"CREATE TABLE {{}} (id INTEGER PRIMARY KEY, a, b, note, {others})", "long")
    server.must_write(
        "CREATE INDEX long_by_both ON long (a, b)", "INSERT INTO long (a, note) VALUES (1, hex(zeroblob(2000000)))"
    )
    assert len(rows.get(order="a.desc,b,c1.desc").json()["rows"][0]["note"]) == 4_000_000
