"""An import stores the values of its file, or says what would become of them."""

import json

import pytest
import requests
from conftest import assert_problem
from loading import export, has_table, load_csv, upload

ALL_ENGINES = True

NDJSON = "application/x-ndjson"


@pytest.fixture(autouse=True)
def no_table(server):
    server.must_write("DROP TABLE IF EXISTS t")


@pytest.fixture(params=["shell", "api"])
def load(request, server, tmp_path):
    return lambda data, **options: load_csv(request.param, server, tmp_path, data, **options)


@pytest.mark.sqlite_only
def test_a_json_column_returns_what_a_line_has_sent(server):
    values = ["01067", True, "true", "1.10", "12345678901234567890", "word", '{"a":1}', {"a": 1}, {"integer": "1"},
              [1, "2"], 7, 1.5, None]
    server.must_write("CREATE TABLE t (j JSON)")
    lines = [{"j": value} for value in values] + [[value] for value in values]
    assert upload(server, "\n".join(map(json.dumps, lines)), NDJSON, table="t").ok
    # The session checks rows against a schema that has no nested values.
    rows = requests.get(server.url + "/v1/tables/t/rows", timeout=60).json()["rows"]
    assert repr([row["j"] for row in rows]) == repr(values * 2)


@pytest.mark.sqlite_only
def test_a_value_that_its_column_would_change_is_refused(server, load):
    for kind, text, stored in (
        ("DATE", "01.10", 1.1), ("DATE", "01022024", 1022024), ("STRING", "+4930123", 4930123), ("UUID", "12e3", 12000),
        ("JSON", "2.0", 2), ("POINT", "007", 7), ("INTEGER", "12345678901234567891", 1.2345678901234567e19),
        ("NUMERIC", '"-12,345,678,901,234,567,891"', -1.2345678901234567e19), ("REAL", "9007199254740993", 2.0**53),
    ):
        server.must_write("DROP TABLE IF EXISTS t", f"CREATE TABLE t (n TEXT, v {kind})")
        data = f"n,v\na,0\nb,{text}\n"
        is_done, said = load(data)
        assert not is_done and "Line 3" in said and '"v"' in said and "conversions=accept" in said, (kind, said)
        assert server.rows("SELECT * FROM t") == []
        assert load(data, conversions="accept")[0] and server.rows("SELECT v FROM t") == [[0], [stored]]


@pytest.mark.sqlite_only
def test_a_value_of_json_that_its_column_would_change_is_refused(server):
    for kind, value, stored in (
        ("DATE", "01067", 1067), ("STRING", "+4930123", 4930123), ("UUID", "12e3", 12000), ("DATE", "01.10", 1.1),
        ("INTEGER", "12345678901234567891", 1.2345678901234567e19), ("REAL", -(2**53) - 1, -(2.0**53)),
        ("REAL", {"integer": "9007199254740993"}, 2.0**53),
    ):
        for line in ({"v": value, "n": "b"}, ["b", value]):
            server.must_write("DROP TABLE IF EXISTS t", f"CREATE TABLE t (n TEXT, g AS (1), v {kind})")
            data = '{"g":1,"v":0}\n' + json.dumps(line)
            said = assert_problem(upload(server, data, NDJSON, table="t"), 400, "malformed_request", line=2)["detail"]
            assert said.count("Line") == 1 and '"v"' in said and "conversions=accept" in said, (kind, said)
            assert server.rows("SELECT * FROM t") == []
            assert upload(server, data, NDJSON, table="t", conversions="accept").ok
            assert server.rows("SELECT v FROM t") == [[0], [stored]]


def test_an_integer_of_json_is_not_rounded_to_a_real(server):
    server.must_write("CREATE TABLE t (v DOUBLE PRECISION)")
    assert "would become 9007199254740992" in upload(server, "[9007199254740993]", NDJSON, table="t").json()["detail"]
    assert upload(server, "[9007199254740994]", NDJSON, table="t").ok


@pytest.mark.sqlite_only
@pytest.mark.parametrize("way", ["arrays", "objects"])
def test_an_export_of_json_needs_no_option(server, tmp_path, way):
    values = ["01067", "2024-02-01", "12,345,678,901,234,567,891", "12345678901234567891", 2**63 - 1, 1e22, 0.1, None]
    server.must_write("CREATE TABLE t (d DATE, j JSON, i INTEGER, r REAL, x TEXT)",
                      *(("INSERT INTO t VALUES (?, ?, ?, ?, ?)", [value] * 5) for value in values))
    rows = server.rows("SELECT * FROM t")
    response = upload(server, export(way, server, tmp_path, "SELECT * FROM t"), NDJSON, table="t")
    assert response.ok and repr(server.rows("SELECT * FROM t")) == repr(rows * 2), response.text


@pytest.mark.sqlite_only
def test_values_that_stay_the_same_need_no_option(server, load):
    server.must_write("CREATE TABLE t (d DATE, s STRING, i INTEGER, r REAL)")
    is_done, said = load("d,s,i,r\n2024-02-01,-12,007,1.50\n2460000.5,1.2.3,9223372036854775807,9007199254740994\n")
    assert is_done, said
    assert server.rows("SELECT * FROM t") == [["2024-02-01", -12, 7, 1.5], [2460000.5, "1.2.3", 2**63 - 1, 2.0**53 + 2]]


def test_an_integer_is_not_rounded_to_a_real(server, load):
    server.must_write("CREATE TABLE t (v DOUBLE PRECISION)")
    assert "would become 9007199254740992" in load("v\n9007199254740993\n")[1]
    server.must_write("DROP TABLE t")
    assert not load("v\n9007199254740993\n", types="REAL")[0] and not has_table(server, "t")


@pytest.mark.sqlite_only
def test_a_row_is_not_taken_for_the_header_below_a_title(server, load):
    for data in ("name,city\n\nAda,Rome,1\nBob,Oslo,2\nCy,Bern,3", "People\n\nAda,2024-01-02\nBob,2024-03-04\n",
                 "# name,mail\nAda,ada@x.org,a\nBob,bob@x.org,b\n", "name,city\n\nAda,Rome,red\nBob,Oslo,blue\n"):
        is_done, said = load(data)
        assert not is_done and "header_line=" in said and not has_table(server, "t"), (data, said)
    assert load("Sales\n\ncity,2023\nRome,1\n", header_line=3)[0] and server.rows("SELECT * FROM t") == [["Rome", 1]]


def test_rows_above_a_second_table_are_not_skipped_as_titles(server, load):
    for data in ("id,name\n1,Ada\n2,Bob\n\nisbn,title,year\n123,Emma,1815\n", "name\nAda\n\nEve,new\nJo,new\n"):
        is_done, said = load(data)
        assert not is_done and "header_line=" in said and not has_table(server, "t"), (data, said)


@pytest.mark.sqlite_only
def test_titles_that_resemble_rows_need_both_marks(server, load):
    words, values = "name,city,land\nAda,Rome,IT\nBob,Oslo,NO\n", "name,city,born\nAda,Rome,1815-12-10\nBob,Oslo,7\n"
    for titles, marks_needed in (("# Shop\n# north, south\n", 0), ("People\n", 0), ("People\nby:,Ada\n", 0),
                                 ("People\nby,Ada\n", 2), ("People\n1,Eve\n2,Jo\n", 3)):
        for gap, table in (("", words), ("\n", words), ("", values), ("\n", values)):
            server.must_write("DROP TABLE IF EXISTS t")
            is_done, said = load(titles + gap + table)
            assert is_done == (len(gap) + (table is values) >= marks_needed), (titles, gap, table, said)
            assert server.rows("SELECT name FROM t") == [["Ada"], ["Bob"]] if is_done else "header_line=" in said


def test_a_title_may_stand_directly_above_two_columns(server, load):
    assert '"Sales report"' in load("Sales report\nzip;amount\n01067;1.234,50\n10115;7\n")[1]
    assert server.rows("SELECT zip, amount FROM t") == [["01067", 1234.5], ["10115", 7]]


def test_one_column_with_commas_is_not_taken_for_a_title_and_a_header(server, load):
    is_done, said = load("address\nMain St,Springfield\nHigh St,12\n")
    assert not is_done and "header_line=2" in said and not has_table(server, "t"), said


def test_a_text_with_a_comma_does_not_turn_a_fraction_into_thousands(server, load):
    server.must_write("CREATE TABLE t (id INTEGER, price REAL)")
    is_done, said = load('id,price\n1,1.234\n2,"1,5"\n')
    assert not is_done and "Line 2" in said and "decimal=" in said


def test_an_export_to_which_rows_of_another_form_were_added_is_refused(server, load):
    is_done, said = load('n,text\n"1","\'=a"\n2,\'=b\n')
    assert not is_done and "formulas=keep" in said and not has_table(server, "t")


def test_a_point_in_a_column_of_integers_may_separate_thousands(server, load):
    server.must_write("CREATE TABLE t (n TEXT, qty INTEGER)")
    data = "n,qty\nx,1.250\ny,980\n"
    is_done, said = load(data)
    assert not is_done and "Line 2" in said and "decimal=comma" in said
    assert load(data, decimal="comma")[0] and server.rows("SELECT qty FROM t") == [[1250], [980]]


def test_the_columns_of_a_new_table_are_named(server, load):
    data = "Ada,ada@x.org\nBob,bob@x.org\n"
    said = load(data)[1]
    assert 'are "Ada", "ada@x.org"' in said and "header_line=0" in said
    assert "new table" not in load(data)[1]
    server.must_write("DROP TABLE t")
    assert upload(server, "x,y\n1,2\n", table="t", create="true").json()["columns"] == ["x", "y"]


@pytest.mark.parametrize("rows_per_transaction", [1, 2, 3, "all"])
def test_flat_objects_may_be_followed_by_others(server, rows_per_transaction):
    server.must_write("CREATE TABLE t (a INTEGER, b TEXT DEFAULT 'none')")
    data = '{"a":1,"b":"x"}\n{"b":"y","a":2}\n{"a":3,"b":[1]}\n{"a":4}\n{"a":5,"b":"z"}\n'
    response = upload(server, data, NDJSON, sql="INSERT INTO t VALUES (:a, :b)",
                      rows_per_transaction=rows_per_transaction)
    assert response.ok, response.text
    assert server.rows("SELECT * FROM t ORDER BY a") == [[1, "x"], [2, "y"], [3, "[1]"], [4, "none"], [5, "z"]]
