"""Long runs of lines with the same SQL travel together. Nothing but the speed may tell."""

import json
import random

import pytest
from test_transaction_stream import line, stream
from undoing import must_undo, record_all

ALL_LINES = 3000
SCHEMA = ("CREATE TABLE {t} (id INTEGER PRIMARY KEY, name TEXT UNIQUE, seen INTEGER, "
          "parent TEXT REFERENCES {t} (name) DEFERRABLE INITIALLY DEFERRED)")


def outcomes_of(server, table, sql, rows, together):
    """A line with a short timeout always goes by itself."""
    server.must_write(SCHEMA.format(t=table))
    fields = {} if together else {"timeout_ms": 9999}
    sql = sql.format(t=table)
    data = "".join(json.dumps({"statements": [{"sql": sql, "params": row}], **fields}) + "\n" for row in rows)
    *outcomes, end = stream(server, data)
    told = [each.get("results") or (each["error"]["code"], each["error"]["line"]) for each in outcomes]
    return told, end, server.rows(f"SELECT * FROM {table}", max_rows=ALL_LINES)


def names(repeats):
    rng = random.Random(5)
    return [f"n{rng.randrange(i + 1) if rng.random() < repeats else i}" for i in range(ALL_LINES)]


ODD_ROWS = [["few"], ["large", 2**63], [{"base64": "AA=="}, 1.5], [{"base64": "A"}, 1], ["nested", [1]], {"name": "x"},
            None, ["many", 1, 2], ['"]}]}', True]]
CASES = {
    "upserts": ("INSERT INTO {t} (name, seen) VALUES (?, last_insert_rowid() + total_changes()) "
                "ON CONFLICT (name) DO UPDATE SET seen = seen + 1", [[name] for name in names(0.3)]),
    "rare_failures": ("INSERT INTO {t} (name) VALUES (:name)", [{"name": name} for name in names(0.001)]),
    "odd_values": ("INSERT INTO {t} (name, seen) VALUES (?, ?)",
                   [ODD_ROWS[i // 300 % len(ODD_ROWS)] if i % 300 == 299 else [f"n{i}", i] for i in range(ALL_LINES)]),
    "rollbacks": ("INSERT OR ROLLBACK INTO {t} (name) VALUES (?)", [[name] for name in names(0.001)]),
    "parent_comes_later": ("INSERT INTO {t} (name, parent) VALUES (?, ?)",
                           [[f"n{i}", f"n{i + 1}" if i == ALL_LINES - 500 else None] for i in range(ALL_LINES)]),
}


@pytest.mark.parametrize("case", CASES)
def test_lines_have_the_outcomes_that_they_have_alone(server, case):
    sql, rows = CASES[case]
    together = outcomes_of(server, f"{case}_series", sql, rows, True)
    assert together == outcomes_of(server, f"{case}_alone", sql, rows, False)


def test_the_lines_before_a_slow_one_do_not_fail_with_it(make_server):
    server = make_server("--default-timeout-ms", "3000")
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, steps INTEGER)")
    sql = ("INSERT INTO item SELECT ?, (WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c WHERE x < ?) "
           "SELECT count(*) FROM c)")
    outcomes = stream(server, "".join(line(sql, i, 1) for i in range(700)) + line(sql, 700, 10**10))
    assert outcomes[-1] == {"end": True, "applied": 700, "failed": 1}


def test_each_line_is_counted_recorded_and_undone_by_itself(make_server):
    server = record_all(make_server())
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY)")
    applied = 'quorate_transactions_total{result="applied"} '

    def counted():
        return next(int(each.removeprefix(applied)) for each in server.get("/metrics").text.splitlines()
                    if each.startswith(applied))

    # On a busy machine, a series may take too long, and its lines then go one by one.
    for rows in range(600, 30_000, 600):
        before = counted()
        stream(server, "".join(line("INSERT INTO item VALUES (?)", i) for i in range(rows - 600, rows)))
        assert counted() - before == 600
        recorded = server.get("/v1/history/transactions?limit=600").json()["transactions"]
        ids = {each["transaction_id"] for each in recorded}
        assert len(ids) == 600
        if in_series := [each for each in ids if each.endswith(".7")]:
            break
    must_undo(server, in_series[0])
    assert server.rows("SELECT count(*) FROM item") == [[rows - 1]]
