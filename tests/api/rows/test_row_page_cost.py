"""A page costs the same wherever it is. The measure is what the server reads from files after its caches were dropped.

QUORATE_PAGE_ROWS sets the size of the tables. With `pytest -s`, the test prints the costs.
"""

import base64
import json
import os
from typing import Any

import pytest
from conftest import Server
from feeds import insert_many
from read_cost import read_cost
from row_client import Rows

ROWS = int(os.environ.get("QUORATE_PAGE_ROWS", "20000"))
LIMIT = 10
# A table of 20,000 rows has 2.5 MB, and each of its indexes at least 200 KB.
MOST_BYTES = 90_000
# `state` has three values and NULL; `score` has many, and is NULL in half of the rows.
COLUMNS = "state INTEGER, score INTEGER, name TEXT COLLATE NOCASE, code TEXT COLLATE RTRIM, filler TEXT"
VALUES = "nullif(i % 4, 0), iif(i % 2, i, NULL), iif(i % 5, 'n', 'N') || (i % 3), i || ' ', hex(zeroblob(45))"
TABLES = {
    "plain": (f"(id INTEGER PRIMARY KEY, {COLUMNS})", "i", ["state", "score", "name", "code", "name, state"]),
    "texts": (f"(id TEXT PRIMARY KEY, {COLUMNS})", "iif(i % 2, NULL, printf('k%07d', i))", []),
    "pairs": (f"(id TEXT, {COLUMNS}, PRIMARY KEY (name, id)) WITHOUT ROWID", "printf('k%07d', i)", ["state"]),
    "falling": (f"(id INTEGER PRIMARY KEY, {COLUMNS})", "i", ["state DESC"]),
    "analyzed": (f"(id INTEGER PRIMARY KEY, {COLUMNS})", "i", ["name"]),
}
# The table, the order, the same in SQL with the columns that break ties, and a filter.
ORDERS = [
    ("plain", "id.desc", "id DESC", None),
    ("plain", "score.desc", "score DESC, id", None),
    ("plain", "score.nullslast", "score NULLS LAST, id", None),
    ("plain", "state", "state, id", None),
    ("plain", "state.desc", "state DESC, id", None),
    ("plain", "state.desc.nullsfirst", "state DESC NULLS FIRST, id", None),
    ("plain", "name.desc", "name DESC, id", None),
    ("plain", "code.desc", "code DESC, id", None),
    ("plain", "name,state.desc", "name, state DESC, id", None),
    ("plain", "name.desc,state.nullslast", "name DESC, state NULLS LAST, id", None),
    ("plain", "score", "score, id", ("score.gte.0", "score >= 0")),
    ("plain", "score.desc", "score DESC, id", ("score.gte.0", "score >= 0")),
    ("plain", "score.desc", "score DESC, id", ("score.lt.99999999", "score < 99999999")),
    ("texts", "", "id, rowid", None),
    ("texts", "id.desc", "id DESC, rowid", None),
    ("pairs", "", "name, id", None),
    ("pairs", "", "name, id", ("name.eq.n1", "name = 'n1'")),
    ("pairs", "name.desc", "name DESC, id", None),
    ("pairs", "state.desc", "state DESC, name, id", None),
    ("falling", "state", "state, id", None),
    ("analyzed", "name.desc", "name DESC, id", None),
]


@pytest.fixture(scope="module")
def filled(shared_server: Server) -> Server:
    shared_server.must_write("CREATE TABLE beat (n)")
    for name, (definition, key, indexes) in TABLES.items():
        shared_server.must_write(
            f"CREATE TABLE {name} {definition}",
            insert_many(name, ROWS, f"{key}, {VALUES}"),
            *(f"CREATE INDEX {name}_{number} ON {name} ({columns})" for number, columns in enumerate(indexes)),
            timeout_ms=60_000,
        )
    shared_server.must_write("ANALYZE analyzed", timeout_ms=60_000)
    shared_server.wait_caught_up()
    return shared_server


def cost_of(server: Server, rows: Rows, **options: Any) -> tuple[int, list[Any]]:
    """Repeats what costs too much, because the server also reads for reasons of its own."""
    costs: list[int] = []
    while len(costs) < 3 and min(costs, default=MOST_BYTES) >= MOST_BYTES:
        # SQLite drops a connection's cache when another one has written.
        server.must_write("INSERT INTO beat VALUES (1)")
        cost, response = read_cost(server, lambda: rows.get(**options))
        costs.append(cost)
    return min(costs), response.json()["rows"]


def cursor_of(table: str, order: str, values: list[Any]) -> str:
    """As release 0.3 writes it."""
    text = json.dumps([f"{table} by {order}" if order else table, *values], separators=(",", ":"))
    return base64.urlsafe_b64encode(text.encode()).decode().rstrip("=")


@pytest.mark.parametrize(("table", "order", "order_sql", "condition"), ORDERS)
def test_a_page_costs_the_same_everywhere(
    filled: Server, table: str, order: str, order_sql: str, condition: tuple[str, str] | None
) -> None:
    source = f"FROM {table} WHERE {condition[1] if condition else 1}"
    terms = ", ".join(term.split()[0] for term in order_sql.split(","))
    count = filled.rows(f"SELECT count(*) {source}")[0][0]
    options = {"limit": LIMIT, "order": order or None, "where": condition[0] if condition else None}
    # Some pages reach from one value of a column to the next.
    starts = [0, LIMIT, count // 4 - 5, count // 3 - 5, count // 2 - 5, count * 3 // 5, count - 5]
    wanted = " OR ".join(f"place BETWEEN {start} AND {start + LIMIT}" for start in starts)
    numbered = f"SELECT row_number() OVER (ORDER BY {order_sql}) AS place, code, {terms} {source}"
    places = {row[0]: row[1:] for row in filled.rows(f"SELECT * FROM ({numbered}) WHERE {wanted}", timeout_ms=60_000)}
    costs = []
    for start in starts:
        cursor = cursor_of(table, order, places[start][1:]) if start else None
        cost, found = cost_of(filled, Rows(filled, table), cursor=cursor, **options)
        assert [row["code"] for row in found] == [places[at + 1][0] for at in range(start, min(start + LIMIT, count))]
        costs.append(cost)
    print(f"\n{table} by {order_sql} {options['where'] or ''}: {[cost // 1024 for cost in costs]} KiB")
    assert min(costs) > 0, "nothing was measured"
    assert max(costs) < MOST_BYTES, costs
