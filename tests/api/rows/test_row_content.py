"""Rows of tables without a version column are changed by a tag that is made from their content."""

import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import assert_problem
from row_client import Rows

ALL_ENGINES = True


@pytest.fixture
def plain(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, n INTEGER DEFAULT 7, t TEXT)", name="plain")
    rows.must_post({"id": 1, "n": 0, "t": "a"})
    return rows


def tag_of(rows, row=1):
    return rows.get(row).headers["ETag"]


def test_the_life_of_a_row(plain):
    created = plain.must_post({"id": 2, "t": "b"})
    first = created.headers["ETag"]
    assert re.fullmatch('"[0-9a-f]{32}"', first) and first == tag_of(plain, 2) != tag_of(plain)
    assert plain.get(2, headers={"If-None-Match": first}).status_code == 304

    patched = plain.patch(2, {"n": 1}, match=f"W/{first}")
    assert patched.json() == {"id": 2, "n": 1, "t": "b"} and patched.headers["ETag"] == tag_of(plain, 2) != first
    assert plain.get(2, headers={"If-None-Match": first}).status_code == 200
    replaced = plain.put(2, {"t": "c"}, match=patched.headers["ETag"])
    assert replaced.json() == {"id": 2, "n": 7, "t": "c"}
    assert plain.delete(2, match=replaced.headers["ETag"]).status_code == 204
    assert_problem(plain.patch(2, {"n": 1}, match=first), 404, "not_found")

    assert plain.put(2, {"t": "b"}, none_match="*").headers["ETag"] == first
    assert_problem(plain.put(2, {}, none_match="*"), 412, "precondition_failed")
    assert plain.patch(2, {"n": 3}, match="*").json()["n"] == 3
    assert_problem(plain.delete(2), 428, "precondition_required")


def test_a_change_by_sql_is_noticed(server, plain):
    old = tag_of(plain)
    server.must_write("UPDATE plain SET t = 'A'")
    for tag in (old, '"1"', '""'):
        for refused in (
            plain.patch(1, {"n": 1}, match=tag),
            plain.patch(1, {}, match=tag),
            plain.put(1, {"n": 1}, match=tag),
            plain.delete(1, match=tag),
        ):
            assert_problem(refused, 412, "precondition_failed", current_version=None)
            assert refused.headers["ETag"] == tag_of(plain)
    assert plain.get(1).json() == {"id": 1, "n": 0, "t": "A"}


def compete(server, table, next_value):
    """Eight clients change the row from the value that they read. Returns the values that were replaced."""

    def client(number):
        rows, replaced = Rows(server, table), []
        for turn in range(10):
            read = rows.get(1)
            value = next_value(read.json()["v"], number * 10 + turn)
            response = (rows.patch if number % 2 else rows.put)(1, {"v": value}, match=read.headers["ETag"])
            assert response.status_code in (200, 412), response.text
            replaced += [read.json()["v"]] * (response.status_code == 200)
        return replaced

    with ThreadPoolExecutor(8) as pool:
        return [value for values in pool.map(client, range(8)) for value in values]


def test_no_update_is_lost(server, make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, v INTEGER)", name="counter")
    rows.must_post({"id": 1, "v": 0})
    replaced = compete(server, "counter", lambda value, _: value + 1)
    assert len(replaced) >= 10 and sorted(replaced) == list(range(rows.get(1).json()["v"]))


@pytest.mark.sqlite_only
def test_a_collation_hides_no_change(server, make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, v TEXT COLLATE RTRIM)", name="blanks")
    rows.must_post({"id": 1, "v": "a"})
    replaced = compete(server, "blanks", lambda _, number: "a" + " " * (number + 1))
    assert len(set(replaced)) == len(replaced) >= 10


def test_a_retry_with_its_key_gets_the_first_response(plain):
    def send(method, tag, body=None):
        headers = {"If-Match": tag, "Idempotency-Key": f"content {method}"}
        return plain.session.request(method, plain.url(1), json=body, headers=headers, timeout=30)

    for method, body, status in (("PATCH", {"n": 1}, 200), ("PUT", {"n": 2}, 200), ("DELETE", None, 204)):
        tag = tag_of(plain)
        first, again = send(method, tag, body), send(method, tag, body)
        assert (first.status_code, again.status_code) == (status, status) and first.content == again.content
        assert_problem(send(method, '"other"', body), 422, "idempotency_key_reused")


@pytest.mark.sqlite_only
def test_every_value_has_its_own_tag_and_can_be_replaced(make_table):
    values = [None, 1, 1.0, "1", {"base64": "MQ=="}, "", {"base64": ""}, "a\0b", "a\0c", 0.1 + 0.2, 2**63 - 1]
    values += [{"real": "Infinity"}, {"base64": "/w==", "text": True}, "x" * 500_000]
    rows = make_table("CREATE TABLE {} (v, r REAL DEFAULT 2, n NUMERIC DEFAULT '3.0', g AS (r * 2))")
    tags = [rows.must_post({"v": "first"}).headers["ETag"]]
    for i, value in enumerate(values):
        changed = (rows.patch if i % 2 else rows.put)(1, {"v": value}, match=tags[-1])
        assert changed.status_code == 200, (value, changed.text)
        tags.append(changed.headers["ETag"])
    assert len(set(tags)) == len(tags) and rows.delete(1, match=tags[-1]).status_code == 204


def test_types_that_have_no_equality_in_postgres(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, j JSON, p POINT, b BOOLEAN, c CHAR(4), f REAL, n INT)")
    tag = rows.must_post({"id": 1, "j": {"a": [1]}, "p": "(1,2)", "b": True, "c": "x", "f": 0.1}).headers["ETag"]
    assert rows.patch(1, {"n": 1}, match=tag).json()["n"] == 1


def test_a_wide_table(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY" + "".join(f", c{i} INT" for i in range(1500)) + ")")
    tag = rows.must_post({"id": 1}).headers["ETag"]
    assert rows.patch(1, {"c1499": 1}, match=tag).json()["c1499"] == 1


@pytest.mark.parametrize(
    ("columns", "key"), [("a INT, version INT, PRIMARY KEY (a, version)", "1,2"), ("a INT PRIMARY KEY", "1")]
)
def test_a_table_that_is_all_key(make_table, columns, key):
    rows = make_table(f"CREATE TABLE {{}} ({columns})")
    created = rows.put(key, {}, none_match="*")
    for change in (rows.patch, rows.put):
        kept = change(key, created.json(), match=created.headers["ETag"])
        assert (kept.json(), kept.headers["ETag"]) == (created.json(), created.headers["ETag"])
    assert rows.delete(key, match=created.headers["ETag"]).status_code == 204


@pytest.mark.sqlite_only
@pytest.mark.parametrize(
    ("declared", "data"), [("TEXT", "1.2.3"), ("TEXT", "1.0"), ("DATE", "2024-05-01"), ("REAL", 1.5)]
)
def test_a_version_that_is_data_is_not_counted_up(server, make_table, declared, data):
    rows = make_table(f"CREATE TABLE {{}} (id INTEGER PRIMARY KEY, t, version {declared} DEFAULT '{data}')", name="pkg")
    assert rows.must_post({"id": 1}).json()["version"] == data
    assert rows.patch(1, {"t": "a"}, match="*").json() == {"id": 1, "t": "a", "version": data}
    assert rows.put(1, {"t": "b"}, match="*").json() == {"id": 1, "t": "b", "version": data}
    assert rows.patch(1, {"version": "v2"}, match="*", conversions="accept").json()["version"] == "v2"
    assert rows.put(1, {"version": "v3"}, match="*", conversions="accept").json()["version"] == "v3"
    for row, stored in (({"id": 1, "t": "c"}, "v3"), ({"id": 1, "version": "v4"}, "v4")):
        done = server.post(rows.path.removesuffix("rows") + "batch?conversions=accept",
                           {"if_exists": "update", "rows": [row]})
        assert done.json()["rows"][0]["version"] == stored
    assert rows.post({"id": 2, "version": 7}, conversions="accept").ok
    assert float(rows.patch(2, {"t": "a"}, match="*").json()["version"]) == 8
