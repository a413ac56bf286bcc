"""NDJSON whose lines have different keys, and nested values."""

import pytest
from conftest import assert_problem
from loading import export, upload

ALL_ENGINES = True

NDJSON = "application/x-ndjson"
LINES = '{"id":1,"name":"Ada","settings":{"lang":"en"}}\n{"id":2}\n'


@pytest.fixture(autouse=True)
def empty_table(server):
    server.must_write("DROP TABLE IF EXISTS t",
                      "CREATE TABLE t (id INTEGER DEFAULT 9, name TEXT DEFAULT 'nobody', settings TEXT DEFAULT '{}')")


@pytest.mark.parametrize("target", [
    {"table": "t"}, {"sql": "INSERT INTO t VALUES (:id, :name, :settings)"},
    {"sql": "INSERT INTO t (settings, \"name\", id) -- all\nVALUES (:settings, :name /* , */, :id);"},
], ids=["table", "sql", "sql with columns"])
def test_missing_keys_get_defaults_and_nested_values_are_json(server, target):
    more = '{"settings":[1,{"real":2},12345678901234567890123],"name":null,"id":3}\n{}\n'
    response = upload(server, LINES + more, NDJSON, **target)
    assert response.ok and response.json()["rows"] == 4, response.text
    assert server.rows("SELECT * FROM t ORDER BY id") == [
        [1, "Ada", '{"lang":"en"}'], [2, "nobody", "{}"], [3, None, '[1,{"real":2},12345678901234567890123]'],
        [9, "nobody", "{}"]]


def test_what_has_no_certain_place_is_refused(server):
    for data, target, cause in (
        (LINES + '{"nmae":"x"}\n', {"table": "t"}, 'no column "nmae"'),
        (LINES + '{"id":3,"ID":4}\n', {"table": "t"}, "Two keys"),
        (LINES + "[3]\n", {"table": "t"}, "has 1 values"),
        (LINES + '{"name":{"base64":"?"}}\n', {"table": "t"}, "not valid base64"),
        ('{"id":1}\n\n{}\n', {"sql": "DELETE FROM t WHERE id = :id"}, "use table"),
    ):
        response = upload(server, data, NDJSON, **target)
        assert cause in assert_problem(response, 400, "malformed_request", line=3)["detail"]
    assert_problem(upload(server, LINES, NDJSON, table="absent"), 404, "not_found")
    assert server.rows("SELECT * FROM t") == []


def test_an_export_that_was_cut_off_is_refused(server, tmp_path):
    lines = export("arrays", server, tmp_path, "SELECT 1 AS id").splitlines(True)
    assert "cut off" in assert_problem(upload(server, b"".join(lines[:-1]), NDJSON, table="t"), 400,
                                       "malformed_request")["detail"]
    assert server.rows("SELECT * FROM t") == []


def test_keys_that_keep_changing_make_more_transactions(make_server):
    server = make_server("--max-statements", "4")
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, a, b)")
    data = "".join(f'{{"{"ab"[i % 2]}":{i}}}\n' for i in range(10))
    assert_problem(upload(server, data, NDJSON, table="t", rows_per_transaction="all"), 413, "limit_exceeded", line=5)
    assert upload(server, data, NDJSON, table="t").json()["transactions"] == 3
    assert server.rows("SELECT coalesce(a, b) FROM t ORDER BY id") == [[i] for i in range(10)]
