"""One conversion of values: each way in stores the same, or all refuse."""

import csv
import io
import json
import random

import pytest
from conftest import assert_problem
from loading import export, load_csv, upload

NDJSON = "application/x-ndjson"
REFUSED = "refused"
STORED = "SELECT typeof(v), v FROM t ORDER BY id"


def as_csv(values):
    text = io.StringIO()
    csv.writer(text).writerows([("id", "v"), *enumerate(values, 1)])
    return text.getvalue()


def as_rows(values):
    return [{"id": number, "v": value} for number, value in enumerate(values, 1)]


def change(server, method, value):
    server.must_write("INSERT INTO t (id) VALUES (1)")
    return server.session.request(method, server.url + "/v1/tables/t/rows/1", json={"v": value},
                                  headers={"If-Match": "*"}, timeout=60).ok


MANY = {
    "csv": lambda server, folder, values: load_csv("api", server, folder, as_csv(values))[0],
    "shell": lambda server, folder, values: load_csv("shell", server, folder, as_csv(values))[0],
    "ndjson": lambda server, _, values: upload(server, "\n".join(map(json.dumps, as_rows(values))), NDJSON,
                                               table="t").ok,
    "arrays": lambda server, _, values: upload(server, "\n".join(map(json.dumps, enumerate(values, 1))), NDJSON,
                                               table="t").ok,
    "batch": lambda server, _, values: server.post("/v1/tables/t/batch", {"rows": as_rows(values)}).ok,
}
ONE = {
    "post": lambda server, _, values: server.post("/v1/tables/t/rows", as_rows(values)[0]).ok,
    "put": lambda server, _, values: change(server, "PUT", values[0]),
    "patch": lambda server, _, values: change(server, "PATCH", values[0]),
}


@pytest.fixture
def outcomes(server, tmp_path):
    def send(kind, values, ways=None):
        server.must_write("DROP TABLE IF EXISTS t", f"CREATE TABLE t (id INTEGER PRIMARY KEY, v {kind})")
        found = {}
        for name, way in (MANY | ONE if len(values) == 1 else MANY).items():
            if ways is None or name in ways:
                server.must_write({"sql": "DELETE FROM t", "allow_no_rows": True})
                found[name] = server.rows(STORED) if way(server, tmp_path, values) else REFUSED
                assert found[name] != REFUSED or server.rows("SELECT v FROM t WHERE v NOTNULL") == []
        return found
    return send


@pytest.mark.parametrize(("kind", "values", "expected"), [
    ("DATE", ["31.01.2024"], ["2024-01-31"]),
    ("DATE", ["01.02.2024"], ["2024-02-01"]),
    ("DATE", ["2/1/2024", "1/31/2024"], ["2024-02-01", "2024-01-31"]),
    ("DATE", ["2/1/2024", "31/1/2024"], ["2024-01-02", "2024-01-31"]),
    ("DATE", ["Jan 31, 2024", "31-Jan-2024", "2024/1/31"], ["2024-01-31"] * 3),
    ("DATETIME", ["1/31/2024 2:05 PM"], ["2024-01-31 14:05:00"]),
    ("DATETIME", ["2024-01-31T14:05:00.250Z"], ["2024-01-31T14:05:00.250Z"]),
    ("DATE", ["2/1/2024"], REFUSED),
    ("DATE", ["1/31/2024", "31/1/2024"], REFUSED),
    ("DATE", ["30.02.2024"], REFUSED),
    ("DATE", ["31.01.24"], REFUSED),
    ("DATE", ["45322"], REFUSED),
    ("INTEGER", ["N/A"], REFUSED),
    ("INTEGER", ["1,5"], REFUSED),
    ("INTEGER", ["1,234"], REFUSED),
    ("INTEGER", ["12345678901234567891"], REFUSED),
    ("INTEGER", ["1,234,567", "1,234", "2.0"], [1234567, 1234, 2]),
    ("REAL", ["12,50"], [12.5]),
    ("REAL", ["1.234", "1.234,50"], [1234.0, 1234.5]),
    ("REAL", ["1.234", "1,5"], REFUSED),
    ("REAL", ["1,234", "1,5"], [1.234, 1.5]),
    ("REAL", ["$1,200.50"], REFUSED),
    ("REAL", ["9007199254740993"], REFUSED),
    ("BOOLEAN", ["true", "FALSE", "Yes"], [1, 0, 1]),
    ("BOOLEAN", ["maybe"], REFUSED),
    ("UUID", ["12e3"], REFUSED),
    ("TEXT", ["01067"], ["01067"]),
])
def test_a_value_becomes_its_type_or_is_refused(outcomes, kind, values, expected):
    types = {str: "text", int: "integer", float: "real"}
    wanted = expected if expected == REFUSED else [[types[type(value)], value] for value in expected]
    found = outcomes(kind, values)
    assert found == dict.fromkeys(found, wanted)


def spelled(chance):
    day, month, number = chance.randint(1, 31), chance.randint(1, 13), chance.choice([1, 12, 123, 1234, 1234567])
    fraction = str(chance.randint(0, 999)).zfill(chance.randint(1, 3))
    grouped = f"{number:,}"
    return chance.choice([
        f"{day}.{month}.2024", f"{month}/{day}/2024", f"2024-{month:02}-{day:02}", f"{day}/{month}/2024 13:05",
        str(number), f"-{number}.{fraction}", f"{number},{fraction}", grouped, f"{grouped}.{fraction}",
        f"{grouped.replace(',', '.')},{fraction}", f"0{number}", f"+{number}", f"{number}e{day}", f"{number}%",
        str(2**53 + day), str(2**63 + day - 16), "TRUE", "false", "n", "N/A", f" {number} "])


@pytest.mark.parametrize("seed", range(4))
def test_every_way_in_stores_the_same(outcomes, seed):
    chance = random.Random(seed)
    kinds = ["INTEGER", "BIGINT", "REAL", "NUMERIC(10, 2)", "BOOLEAN", "DATE", "TIMESTAMP", "TEXT", "UUID"]
    seen = set()
    for _ in range(40):
        kind, values = chance.choice(kinds), [spelled(chance) for _ in range(chance.choice([1, 1, 2]))]
        found = outcomes(kind, values, ways=(MANY | ONE).keys() - {"shell"})
        assert found == dict.fromkeys(found, found["csv"]), (kind, values)
        seen.add(found["csv"] == REFUSED)
    assert seen == {False, True}


def test_a_refusal_names_the_place_and_an_option_stores_the_value(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, qty INTEGER CHECK (qty >= 0))")
    detail = assert_problem(rows.post({"qty": "N/A"}), 400, "malformed_request")["detail"]
    assert all(part in detail for part in ("/qty", '"N/A"', "INTEGER", "conversions=accept"))
    assert rows.post({"qty": 1.5}).status_code == 400
    assert rows.post({"qty": "N/A"}, conversions="accept").json() == {"id": 1, "qty": "N/A"}


def test_a_filter_reads_its_value_as_a_write_does(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, price REAL, day DATE, paid BOOLEAN)")
    rows.must_post({"price": 1, "day": "2024-01-30", "paid": True})
    rows.must_post({"price": 2, "day": "2024-02-01", "paid": False})
    for condition in ({"price": "lt.1,50"}, {"day": "lte.31.01.2024"}, {"day": "lt.2024-02"}, {"paid": "eq.TRUE"},
                      {"day": "eq.2024-1-30"}, {"day": "lt.2024-2-1"}):
        assert [row["id"] for row in rows.get(**condition).json()["rows"]] == [1], condition
    for condition in ({"price": "lt.cheap"}, {"price": "lt.1,500"}, {"day": "gt.1/2/2024"}, {"day": "lt.2025"},
                      {"day": "lte.2024-01"}, {"id": "gt.1.000"}, {"price": "lt."}):
        assert_problem(rows.get(**condition), 400, "malformed_request")


def test_a_row_needs_its_key(server, tmp_path):
    server.must_write("DROP TABLE IF EXISTS t", "CREATE TABLE t (id TEXT PRIMARY KEY, v)")
    for row in ({"v": 1}, {"id": None, "v": 1}):
        assert_problem(server.post("/v1/tables/t/rows", row), 422, "constraint_failed", columns=["id"])
        assert_problem(server.post("/v1/tables/t/batch", {"rows": [row]}), 422, "constraint_failed")
        assert not upload(server, json.dumps(row), NDJSON, table="t").ok
    for way in ("api", "shell"):
        for data in ("v\n1\n", "id,v\n,1\n"):
            is_done, said = load_csv(way, server, tmp_path, data)
            assert not is_done and "primary key" in said
    assert server.rows("SELECT * FROM t") == []


@pytest.mark.parametrize("way", ["api", "shell"])
def test_a_title_or_rows_of_nulls_give_the_clean_result_or_a_refusal(server, tmp_path, way):
    server.must_write("DROP TABLE IF EXISTS t", "DROP TABLE IF EXISTS u", "CREATE TABLE u (a INTEGER, b TEXT)",
                      "INSERT INTO u VALUES (1, 'x'), (NULL, NULL), (2, 'y')")
    is_done, said = load_csv(way, server, tmp_path, "Sales\nitem;place\ntea;Rome\n")
    assert not is_done and "header_line=2" in said
    exported = export("shell exact" if way == "shell" else "csv", server, tmp_path, "SELECT * FROM u")
    is_done, said = load_csv(way, server, tmp_path, exported)
    assert not is_done and "empty_rows=keep" in said
    assert load_csv(way, server, tmp_path, exported, empty_rows="keep")[0]
    assert server.rows("SELECT * FROM t") == server.rows("SELECT * FROM u")


@pytest.mark.parametrize("way", ["api", "shell"])
def test_a_line_of_blanks_and_separators_is_no_row(server, tmp_path, way):
    server.must_write("DROP TABLE IF EXISTS t")
    assert load_csv(way, server, tmp_path, "a,b,c\n1,x,y\n , , \n2,z,w\n")[0]
    assert server.rows("SELECT * FROM t") == [[1, "x", "y"], [2, "z", "w"]]


@pytest.mark.parametrize("way", ["api", "shell"])
def test_an_import_loses_neither_a_first_row_nor_the_zero_of_a_version(server, tmp_path, way):
    server.must_write("DROP TABLE IF EXISTS t")
    is_done, said = load_csv(way, server, tmp_path, "1,Ada\n2,Bob\n")
    assert not is_done and "header_line=0" in said
    assert load_csv(way, server, tmp_path, "app,App Version,price\na,1.10,1.10\nb,1.9,1.9\n")[0]
    assert server.rows("SELECT * FROM t") == [["a", "1.10", 1.1], ["b", "1.9", 1.9]]


def test_eight_digits_are_no_unix_time(server, tmp_path):
    server.must_write("DROP TABLE IF EXISTS t", "CREATE TABLE t (id INTEGER PRIMARY KEY, day DATE)")
    assert load_csv("api", server, tmp_path, "id,day\n1,20240131\n2,1706659200\n")[0]
    assert server.rows("SELECT date(day, 'auto') FROM t") == [["2024-01-31"]] * 2
    number = server.post("/v1/tables/t/rows", {"day": 20240131})
    assert "2024-01-31" in assert_problem(number, 400, "malformed_request")["detail"]
    assert_problem(server.get("/v1/tables/t/rows?day=gte.20240101"), 400, "malformed_request")
