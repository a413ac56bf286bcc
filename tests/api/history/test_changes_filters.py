"""A feed's filter picks the rows that the rows API picks, for random values in columns of every kind."""

import contextlib
import random

import pytest
import requests
from event_stream import EventStream
from feeds import changes_of, keep_history

COLUMNS = {
    "whole": "INTEGER",
    "fraction": "REAL",
    "number": "DECIMAL(10, 2)",
    "word": "TEXT",
    "nocase": "VARCHAR(9) COLLATE NOCASE",
    "rtrim": "TEXT COLLATE RTRIM",
    "bytes": "BLOB",
    "untyped": "COLLATE NOCASE",
    "flag": "BOOLEAN",
    "anything": "ANY",
}
STRICT_COLUMNS = {"anything": "ANY", "trimmed": "ANY COLLATE RTRIM"}
NUMBERS = [
    0,
    1,
    -1,
    5,
    10,
    2**53,
    2**53 + 1,
    2**63 - 1,
    -(2**63),
    0.1,
    1.5,
    5.0,
    -0.0,
    1e15,
    1e100,
    2.0**53,
    2.0**63,
    1 / 3,
]
TEXTS = [
    "",
    " ",
    "a",
    "A",
    "a  ",
    "ab",
    "aB",
    "a_",
    "a%b",
    "a\\b",
    "é",
    "É",
    "éa",
    "a\0b",
    "A\0c",
    "z",
    "true",
    "false",
]
TEXTS += ["5", "05", " 5 ", "5.0", "1e1", "1E1", "+1", "0x10", "1.5", ".1", "9007199254740993", "9223372036854775808"]
VALUES = [None, {"base64": "YQ=="}, {"base64": ""}, {"real": "Infinity"}, *NUMBERS, *TEXTS]
CONSTANTS = [*map(str, NUMBERS), *TEXTS, "1e999", "1.0e+100", "0.333333333333333"]
PATTERNS = [
    "*",
    "a*",
    "*B",
    "*a*b*",
    "A",
    "a_",
    "*%*",
    "a\\*",
    "*é*",
    "É*",
    "5*",
    "*.0",
    "*e+*",
    "0.3*3",
    "*f",
    "",
    "a*a",
]


def random_condition(rng, operators):
    operator = rng.choice(operators)
    if operator == "is":
        return rng.choice(["is.null", "is.not_null"])
    if operator == "like":
        return "like." + rng.choice(PATTERNS)
    if operator == "in":
        items = [rng.choice(["{}", '"{}"']).format(each) for each in rng.sample(CONSTANTS, rng.randrange(5))]
        return f"in.({','.join(items)})"
    return f"{operator}.{rng.choice(CONSTANTS)}"


@pytest.mark.parametrize(("columns", "options", "count"), [(COLUMNS, "", 400), (STRICT_COLUMNS, "STRICT", 80)])
def test_filters_agree_with_the_rows_api(server, columns, options, count):
    rng = random.Random(49)
    table = "mixed" + options
    keep_history(server)
    definition = ", ".join(f"{name} {kind}" for name, kind in columns.items())
    start = server.must_write(f"CREATE TABLE {table} (id INTEGER PRIMARY KEY, {definition}) {options}")["index"]
    names = list(columns)
    any_operator = ["eq", "ne", "lt", "lte", "gt", "gte", "like", "like", "in", "is"]
    stored = [{rng.choice(names): random_condition(rng, any_operator)} for _ in range(count)]
    stored += [{name: f"{how}.{word}"} for name in names[-2:] for how in ("eq", "ne") for word in ("true", "false")]
    # The hub finds these subscribers by their values.
    indexed = [{rng.choice(names): random_condition(rng, ["eq", "eq", "in"])} for _ in range(count // 4)]
    with contextlib.ExitStack() as stack:
        session = stack.enter_context(requests.Session())
        url = server.url + "/v1/changes"

        def is_valid(condition):
            """The rows API refuses a value that the column cannot be compared with, and so do feeds."""
            status = session.get(f"{server.url}/v1/tables/{table}/rows", params=condition).status_code
            assert status == 200 or session.get(url, params={"tables": table, **condition}).status_code == 400
            return status == 200

        stored, indexed = list(filter(is_valid, stored)), list(filter(is_valid, indexed))
        assert len(stored) > count * 0.7
        streams = [stack.enter_context(EventStream(url, {"tables": table, **each})) for each in indexed]
        for each in streams:
            each.until("progress")
        for value in VALUES:
            server.must_write((f"INSERT INTO {table} VALUES (NULL{', ?' * len(columns)})", [value] * len(columns)))

        def expected(condition):
            found = session.get(f"{server.url}/v1/tables/{table}/rows", params={**condition, "columns": "id"})
            return [row["id"] for row in found.json()["rows"]]

        for condition in stored:
            events = session.get(url, params={"tables": table, "after": start, **condition}).json()["events"]
            assert [change["key"]["id"] for change in changes_of(events)] == expected(condition), condition
        server.must_write(f"ALTER TABLE {table} ADD last ANY")
        for condition, events in zip(indexed, streams, strict=True):
            seen = changes_of(events.until("definition"))
            assert [change["key"]["id"] for change in seen] == expected(condition), condition
