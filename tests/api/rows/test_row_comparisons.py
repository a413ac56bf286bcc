"""On random tables, filters, keys, embedding, pages and feeds return the rows of the same SQL in Python's sqlite3.

QUORATE_ROWS_SEEDS sets how many pairs of tables there are.
"""

import dataclasses
import json
import math
import os
import random
import re
from typing import Any
from urllib.parse import quote

import pytest
from conftest import Server
from feeds import changes_of, keep_history
from random_tables import COLUMNS, KEYS, NUMBERS, TEXTS, Pair, Table, as_json
from row_client import Rows
from test_row_pages import read_pages

SEEDS = range(int(os.environ.get("QUORATE_ROWS_SEEDS", len(KEYS))))
CASES = 14
OPERATORS = {"eq": "=", "ne": "<>", "lt": "<", "lte": "<=", "gt": ">", "gte": ">="}
# What is written as a number in a URL.
SPELLINGS = {str(number): number for number in NUMBERS} | {"9.990": 9.99, "1e1": 10.0, ".5": 0.5, "-1.": -1.0}
PATTERNS = ["*", "a*", "*B", "A", "5*", "*.99", "* ", ""]
ORDERS = {
    "": "",
    ".asc": " ASC",
    ".desc": " DESC",
    ".nullslast": " NULLS LAST",
    ".desc.nullsfirst": " DESC NULLS FIRST",
    ".desc.nullslast": " DESC NULLS LAST",
}


def value_of(text: str, declared: str) -> Any:
    """The rule of docs/guides/rows.md."""
    return text if "TEXT" in declared or "CHAR" in declared else SPELLINGS.get(text, text)


def random_filter(rng: random.Random, column: str, declared: str) -> tuple[str, str, list[Any]]:
    """As a URL has it, as SQL, and the parameters of that."""
    operator = rng.choice([*OPERATORS, "gt", "lte", "like", "in", "is"])
    texts = rng.sample([*SPELLINGS, *TEXTS], 6)
    if operator in OPERATORS and re.search("INT|REAL|NUM|DEC|DOUB|FLOA|BOOL|DATE", declared):
        texts[0] = rng.choice([*SPELLINGS])  # other values are converted or refused
    if operator == "is":
        return rng.choice([("is.null", f"{column} IS NULL", []), ("is.not_null", f"{column} IS NOT NULL", [])])
    if operator == "like":
        pattern = rng.choice(PATTERNS)
        return f"like.{pattern}", f"{column} LIKE ?", [pattern.replace("*", "%")]
    if operator == "in":
        items = [
            (f'"{text}"', text) if "," in text or rng.random() < 0.3 else (text, value_of(text, declared))
            for text in texts
        ]
        written, values = zip(*items, strict=True)
        return f"in.({','.join(written)})", f"{column} IN (?, ?, ?, ?, ?, ?)", list(values)
    return f"{operator}.{texts[0]}", f"{column} {OPERATORS[operator]} ?", [value_of(texts[0], declared)]


def shown(value: Any) -> str:
    """Tells 1 from 1.0."""
    return json.dumps(value, sort_keys=True)


def as_response(row: Any) -> Any:
    if isinstance(row, list):
        return [as_response(each) for each in row]
    return {name: as_response(value) for name, value in row.items()} if isinstance(row, dict) else as_json(row)


@dataclasses.dataclass
class Case:
    table: Table
    where: list[str]
    options: dict[str, Any]
    rows: list[dict[str, Any]]


def random_case(rng: random.Random, pair: Pair) -> Case:
    table = rng.choice([pair.parent, pair.child])
    ordered = [(name, rng.choice([*ORDERS, ".desc"])) for name in rng.sample([*COLUMNS, "n"], rng.randrange(4))]
    filtered = rng.choices(COLUMNS + [name for name, _ in ordered], k=rng.choice([0, 1, 1, 2]))
    filters = [random_filter(rng, name, table.types[name]) for name in filtered]
    rows = pair.rows(
        table,
        " AND ".join(["1", *(sql for _, sql, _ in filters)]),
        [value for _, _, values in filters for value in values],
        [name + ORDERS[how] for name, how in ordered],
    )
    options: dict[str, Any] = {"limit": rng.choice([2, 3, 7])}
    if ordered:
        options["order"] = ",".join(name + how for name, how in ordered)
    if rng.random() < 0.5 and table is pair.child:
        options["embed"] = pair.parent.name
        rows = [{**row, pair.parent.name: pair.parent_of(row)} for row in rows]
    elif rng.random() < 0.5 and table is pair.parent:
        options["embed"] = pair.child.name
        children = [(child, pair.parent_of(child)) for child in pair.rows(pair.child, "1", [], [])]
        rows = [{**row, pair.child.name: [child for child, parent in children if parent == row]} for row in rows]
    where = [f"{name}.{text}" for name, (text, _, _) in zip(filtered, filters, strict=True)]
    return Case(table, where, options, as_response(rows))


def check_pages(server: Server, case: Case, **moment: Any) -> None:
    rows = Rows(server, case.table.name)
    found, _ = read_pages(rows, where=case.where, **case.options, **moment)
    context = (case.table.definition, case.where, case.options, moment)
    assert [row["n"] for row in found] == [row["n"] for row in case.rows], context
    assert shown(found) == shown(case.rows), context
    total = rows.get(where=case.where, count="exact", limit=1, **moment).json()["total"]
    assert total == len(case.rows), context


def check_feeds(server: Server, case: Case, start: int) -> None:
    session = Rows(server, case.table.name).session
    url, asked = server.url + "/v1/changes", {"tables": case.table.name, "where": case.where}
    expected = sorted(row["n"] for row in case.rows)
    events = session.get(url, params={**asked, "after": start}, timeout=60).json()["events"]
    assert [change["after"]["n"] for change in changes_of(events)] == expected, (case.table.definition, case.where)
    events = session.get(url, params={**asked, "rows": "true"}, timeout=60).json()["events"]
    current = [each["row"]["n"] for event in events if event["type"] == "rows" for each in event["rows"]]
    assert sorted(current) == expected, (case.table.definition, case.where)


def path_part(value: Any) -> str:
    if isinstance(value, bytes):
        return "base64:" + quote(as_json(value)["base64"], safe="")
    return ("text:" if isinstance(value, str) else "") + quote(str(value), safe="")


def check_keys(server: Server, pair: Pair, table: Table, **moment: Any) -> None:
    key = table.key or ["rowid"]
    rows = Rows(server, table.name)
    for row in pair.rows(table, "n % 2 = 0", [], []):
        values = [row[column] for column in key]
        if None in values or math.inf in values:
            continue
        equal = pair.rows(table, " AND ".join(f"{column} = ?" for column in key), values, [])
        found = rows.get(",".join(map(path_part, values)), **moment).json()
        assert shown(found) in map(shown, as_response(equal)), (table.definition, values, moment)


@pytest.mark.parametrize("seed", SEEDS)
def test_rows_are_those_of_plain_sqlite(server: Server, seed: int) -> None:
    rng = random.Random(seed)
    pair = Pair(rng, seed)
    parent, child = pair.parent, pair.child
    keep_history(server)
    start = server.must_write(*parent.definition, *child.definition)["index"]
    filled = server.must_write(*pair.statements)["index"]
    cases = [random_case(rng, pair) for _ in range(CASES)]
    for case in cases:
        check_pages(server, case)
        check_feeds(server, case, start)
    check_keys(server, pair, parent)

    server.must_write(
        f"DELETE FROM {child.name} WHERE n % 3 = 1",
        f"UPDATE {child.name} SET b = a, link = NULL WHERE n % 4 = 2",
        f"UPDATE {parent.name} SET b = 'later' WHERE n % 3 <> 0",
    )
    for case in cases:
        check_pages(server, case, as_of=filled)
    check_keys(server, pair, child, as_of=filled)
