"""CSV as spreadsheets save it, through `.import` and through POST /v1/ingest."""

import json
import os
import subprocess

import pytest
from conftest import BINARY, assert_problem
from raw_http import Connection

from tests.harness.commands import quorate
from tests.harness.waiting import eventually

ALL_ENGINES = True

PEOPLE = [[1, "Zoë", "London"], [2, "Grace", "Paris"]]
CLEAN = "id,name,city\n1,Zoë,London\n2,Grace,Paris\n"
# Each with what a note says about it.
FORMS = {
    "semicolons": (CLEAN.replace(",", ";"), "semicolon"),
    "tabs": (CLEAN.replace(",", "\t"), "tab"),
    "pipes": (CLEAN.replace(",", "|"), "pipe"),
    "announced separator": ("sep=;\n" + CLEAN.replace(",", ";"), "semicolon"),
    "spaces and quotes": (CLEAN.replace(",", ", ").replace("Paris", '"Paris"'), "spaces"),
    "CR": (CLEAN.replace("\n", "\r"), ""),
    "CR LF": (CLEAN.replace("\n", "\r\n"), ""),
    "quotes and a mark": ('\ufeff"id","name","city"\n"1","Zoë","London"\n"2","Grace","Paris"', ""),
    "empty rows": (CLEAN + "\n \n\n", "3 empty rows, the first on line 4"),
    "title": ("Sales report\n" + CLEAN, 'title row on line 1: "Sales report"'),
    "titles": ("Sales, by city\nExported:;today\n\n" + CLEAN.replace(",", ";"), "2 title rows"),
    "empty columns": (CLEAN.replace("\n", ",,\n"), ""),
}


def upload(server, data, charset=None, key=None, **parameters):
    headers = {"Content-Type": "text/csv" + (f"; charset={charset}" if charset else "")}
    if key:
        headers["Idempotency-Key"] = key
    body = data.encode() if isinstance(data, str) else data
    return server.session.post(server.url + "/v1/ingest", data=body, headers=headers, params=parameters, timeout=60)


def last_line(server, data, **parameters):
    """Of an upload that may be cut off."""
    headers = {"Content-Type": "text/csv", "Idempotency-Key": parameters.pop("key", None)}
    with server.session.post(server.url + "/v1/ingest", data=data.encode(), headers=headers, params=parameters,
                             timeout=60, stream=True) as response:
        lines = (json.loads(line) for line in response.iter_lines())
        return next(line for line in lines if "index" not in line)


def has_table(server):
    return server.get("/v1/tables/t").status_code == 200


@pytest.fixture(autouse=True)
def no_table(server):
    server.must_write("DROP TABLE IF EXISTS t")


@pytest.fixture
def shell(server, tmp_path):
    def run(data, options=""):
        (tmp_path / "t.csv").write_bytes(data.encode() if isinstance(data, str) else data)
        return quorate("sql", "--url", server.url, f".import {options} {tmp_path}/t.csv t", status=None,
                       env={"XDG_STATE_HOME": str(tmp_path)})

    return run


@pytest.fixture(params=["shell", "api"])
def load(request, server, shell):
    """Imports into t, and returns whether that has succeeded, and the notes or the error."""

    def run(data, **options):
        if request.param == "shell":
            done = shell(data, " ".join(f"--{name.replace('_', '-')} {value}" for name, value in options.items()))
            return done.returncode == 0, done.stderr
        charset = options.pop("encoding", None)
        response = upload(server, data, charset, table="t", create=str(not has_table(server)).lower(), **options)
        last = json.loads(response.text.splitlines()[-1])
        return response.ok, " ".join(last["notes"]) if response.ok else last["detail"]

    return run


@pytest.mark.sqlite_only
@pytest.mark.parametrize("form", FORMS)
def test_each_form_gives_the_clean_rows(server, load, form):
    data, note = FORMS[form]
    # The first time, the table is new.
    for times in (1, 2):
        is_done, said = load(data)
        assert is_done and note in said, said
        assert server.rows("SELECT id, name, city FROM t") == PEOPLE * times
    assert len(server.get("/v1/tables/t").json()["columns"]) == 3


def test_a_new_table_gets_types_that_change_no_value(server, load):
    is_done, said = load("n,x,zip,phone,long,code,spaced,mixed,none\n"
                         "9,1.5,007,+4930,12345678901234567890,12E3,123 456 789,9007199254740993,\n"
                         '-9007199254740993,0.30000000000000004,12,1,1,1,1,0.5,\n"",1e-05,,,,,,,""\n')
    assert is_done and 'The column "zip" is TEXT, to keep "007" on line 2' in said
    assert server.rows("SELECT * FROM t") == [
        [9, 1.5, "007", "+4930", "12345678901234567890", "12E3", "123 456 789", "9007199254740993", None],
        [-9007199254740993, 0.30000000000000004, "12", "1", "1", "1", "1", "0.5", None],
        [None, 1e-05, None, None, None, None, None, None, ""],
    ]


def test_a_zero_that_may_be_part_of_a_version_is_named(server, load):
    said = load("price,build\n1.50,1.9\n2.25,1.10\n")[1]
    assert '"build" is REAL, so "1.10" on line 3' in said and ",TEXT" in said and "price" not in said


@pytest.mark.sqlite_only
def test_text_for_blobs_is_named(server, load):
    server.must_write("CREATE TABLE t (yes BOOLEAN, bytes BLOB, digit BOOLEAN)")
    said = load("yes,bytes,digit\nno,hello,1\n")[1]
    assert 'BLOB, first "hello"' in said and "digit" not in said


def test_a_header_that_is_repeated_may_be_a_row(server, load):
    assert "If line 1 is a row" in load("red,small\nblue,large\nred,small\n")[1]


def test_without_progress_a_late_failure_has_its_status(server):
    server.must_write("CREATE TABLE t (n INTEGER CHECK (n > 0))")
    options = {"table": "t", "rows_per_transaction": 2, "progress": "false"}
    problem = assert_problem(upload(server, "n\n1\n2\n3\n0\n", **options), 422, "constraint_failed")
    assert (problem["line"], problem["rows"]) == (5, 2)
    done = upload(server, "n\n1\n2\n3\n4\n5\n", skip_rows=2, **options).json()
    assert (done["end"], done["transactions"]) == (True, 2)
    assert server.rows("SELECT n FROM t") == [[1], [2], [3], [4], [5]]


@pytest.mark.parametrize("data, rows", [
    ("a;b\n12,50;1.234\n1.007,25;7\n", [[12.5, 1234], [1007.25, 7]]),
    ('a,b\n"1,234.5","1,234"\n2,"12,34,567"\n', [[1234.5, 1234], [2, 1234567]]),
    ("a;b\n1\u202f234,5;1'234\n", [[1234.5, 1234]]),
    ("a,b\n1.234, 5\n", [[1.234, 5]]),
])
def test_numbers_are_read_where_they_are_certain(server, load, data, rows):
    for times in (1, 2):
        assert load(data)[0]
        assert server.rows("SELECT * FROM t") == rows * times


@pytest.mark.sqlite_only
def test_numbers_are_named_where_they_are_not(server, load):
    data = "id;amount\n1;5\n2;1,234\n"
    is_done, said = load(data)
    assert is_done and 'Line 3: "1,234"' in said and server.rows("SELECT amount FROM t") == [["5"], ["1,234"]]
    server.must_write("DROP TABLE t", "CREATE TABLE t (id INTEGER, amount REAL)")
    for refused, cause in ((data, "decimal"), (data.replace(",", "."), "decimal"), (data + "3;1,5\n4;1.5\n", "Line 5")):
        is_done, said = load(refused)
        assert not is_done and cause in said
    assert load(data, decimal="comma")[0] and load(data, decimal="point")[0]
    assert 'Line 2: "n/a" is not a number' in load("amount\nn/a\n")[1]
    assert load("amount\nn/a\n", conversions="accept")[0]
    assert server.rows("SELECT amount FROM t") == [[5], [1.234], [5], [1234], ["n/a"]]


@pytest.mark.sqlite_only
def test_headers_and_options(server, load):
    assert load("x\n007,1\n", header_line=2, types="INTEGER")[0]
    assert [column["name"] for column in server.get("/v1/tables/t").json()["columns"]] == ["007", "1"]
    server.must_write("DROP TABLE t", "CREATE TABLE t (first_name TEXT, über TEXT)")
    assert load(" ÜBER ,First Name\na,b\n")[0] and load("first_name\nc;d\ne;f\n")[0]
    assert load("g;h\ni;j\n", header_line=0, skip_rows=1)[0]
    assert server.rows("SELECT * FROM t") == [["b", "a"], ["c;d", None], ["e;f", None], ["i", "j"]]


@pytest.mark.sqlite_only
def test_a_bad_file_names_its_cause_and_leaves_nothing(server, load):
    for data, cause in ((CLEAN.encode("cp1252"), "windows-1252"), (CLEAN + "3,a,b,c\n", "Line 4 has 4 fields, not 3"),
                        (CLEAN + '3,"a\nb",c\n4\n', "Line 6 has 1 field"), (CLEAN + '3,"a,b\n', "Line 4 has quotes"),
                        (CLEAN.encode("utf-16"), "Line 1 is not UTF-8"), (CLEAN + "3,a\0,b\n", "Line 4 has a NUL")):
        is_done, said = load(data)
        assert not is_done and cause in said and not has_table(server), said
    assert load(CLEAN.encode("cp1252"), encoding="windows-1252")[0] and server.rows("SELECT * FROM t") == PEOPLE


@pytest.mark.sqlite_only
def test_records_may_end_anywhere_in_a_chunk(server, load):
    texts = [f'"é{i}\r\n' + "x" * (i % 50) for i in range(8_000)] + ["y" * 700_000]
    data = "text\r\n" + "".join('"' + text.replace('"', '""') + '"\r\n' for text in texts)
    assert load(data.encode("utf-16"), encoding="utf-16")[0]
    assert server.rows("SELECT text FROM t") == [[text] for text in texts]


def test_a_preview_changes_nothing(server):
    data = "Report\nID;Zip;Amount\n1;007;12,50\n\n".encode("utf-16")
    preview = upload(server, data, "utf-16le", table="t", create="true", preview="true").json()
    assert len(preview.pop("notes")) == 5 and not has_table(server)
    assert preview == {
        "encoding": "UTF-16LE", "separator": "semicolon", "header_line": 2,
        "skipped": [{"line": 1, "reason": "title"}, {"line": 4, "reason": "empty"}],
        "columns": [{"name": name, "header": name, "type": kind}
                    for name, kind in (("ID", "INTEGER"), ("Zip", "TEXT"), ("Amount", "REAL"))],
        "rows": [["1", "007", "12.50"]], "row_count": 1, "complete": True,
    }
    cut = upload(server, ("a,b\n" + f'1,"{"é" * 500}"\n' * 6_000).encode()[:5 * 2**20], preview="true").json()
    assert not cut["complete"] and len(cut["rows"]) == 20


def test_what_an_upload_cannot_be(server):
    assert_problem(upload(server, CLEAN, table="t"), 404, "not_found")
    for parameters in ({}, {"table": "t", "sql": "SELECT 1"}, {"preview": "true", "separator": "x"},
                       {"preview": "true", "types": "DATE"}, {"preview": "true", "charset": "nothing"}):
        assert_problem(upload(server, CLEAN, **parameters), 400, "malformed_request")
    assert upload(server, "a,b\n", table="t", create="true").ok
    assert_problem(upload(server, CLEAN, table="t", create="true"), 422, "sql_error")
    assert upload(server, "x;y\n1,5;b\n", sql="INSERT INTO t VALUES (?, ?)").ok
    assert server.rows("SELECT * FROM t") == [["1,5", "b"]]


@pytest.mark.sqlite_only
def test_a_late_value_that_would_change_drops_the_new_table(server):
    data = "zip,text\n" + f"1,{'x' * 1000}\n" * 6_000 + "007,\n"
    error = last_line(server, data, table="t", create="true")["error"]
    assert error["line"] == 6_002 and error["rows"] == 0 and "types=TEXT" in error["detail"] and not has_table(server)
    assert last_line(server, data, table="t", create="true", types="TEXT")["rows"] == 6_001


@pytest.mark.sqlite_only
def test_an_upload_that_is_broken_off_leaves_no_table(server):
    with Connection(server) as connection:
        connection.send("POST /v1/ingest?table=t&create=true&rows_per_transaction=100 HTTP/1.1\r\nHost: x\r\n"
                        "Content-Type: text/csv\r\nContent-Length: 9999999\r\n\r\ntext\n" + f"{'x' * 1000}\n" * 4_500)
        assert connection.response(head_only=True)[0] == 200
    eventually(lambda: not has_table(server), timeout_s=30)


@pytest.mark.parametrize("again", [{"key": "once"}, {"skip_rows": 2}], ids=["key", "skip_rows"])
def test_a_failed_upload_is_repeated_without_doubling(server, again):
    server.must_write("CREATE TABLE t (n INTEGER CHECK (n > 0))")
    error = last_line(server, "n\n1\n2\n3\n0\n", table="t", rows_per_transaction=2, key=again.get("key"))["error"]
    assert error["line"] == 5 and error["rows"] == 2
    assert "end" in last_line(server, "n\n1\n2\n3\n4\n", table="t", rows_per_transaction=2, **again)
    assert server.rows("SELECT n FROM t") == [[1], [2], [3], [4]]


def test_a_failed_import_is_repeated_without_doubling(server, shell, tmp_path):
    server.must_write("CREATE TABLE t (n INTEGER CHECK (n > 0))")
    good = "n\n" + "".join(f"{i}\n" for i in range(1, 6_001))
    for _ in range(2):
        assert "The 5000 rows before line 5002" in shell(good + "0\n").stderr
    assert "rows of the file have changed" in shell(good.replace("\n2\n", "\n3\n")).stderr
    assert shell(good).stdout == "imported 1000 rows\n"
    assert server.rows("SELECT count(*), count(DISTINCT n) FROM t") == [[6_000, 6_000]]
    assert os.listdir(tmp_path / "quorate") == []
    # What has ended is not remembered, and what the user has deleted is not skipped.
    assert shell(good + "0\n").returncode == 1
    server.must_write("DELETE FROM t WHERE n = 1")
    assert "--skip-rows 5000" in shell(good).stderr
    server.must_write("DELETE FROM t")
    assert shell(good).stdout == "imported 6000 rows\n"


@pytest.mark.sqlite_only
def test_a_failed_import_drops_its_new_table(make_server):
    server = make_server("--max-body-bytes", "100KiB")
    data = "text\n" + "a\n" * 5_000 + "b" * 200_000
    done = subprocess.run([BINARY, "sql", "--url", server.url, ".import /dev/stdin t"], input=data, text=True,
                          capture_output=True, timeout=60, check=False, env={})
    assert "Lines 5002 to 5002" in done.stderr and "nothing was imported" in done.stderr and not has_table(server)


def test_lines_of_json_in_any_encoding(server):
    server.must_write("CREATE TABLE t (a TEXT)")
    path, lines = "/v1/ingest?sql=INSERT INTO t VALUES (?)", '["a"]\r["Zoë"]\r\n'
    refused = server.post_raw(path, lines.encode("cp1252"), "application/x-ndjson")
    assert "charset=windows-1252" in assert_problem(refused, 400, "malformed_request", line=2)["detail"]
    for encoding, parameter in (("cp1252", "; charset=cp1252"), ("utf-16", "; charset=utf-16"), ("utf-8-sig", "")):
        assert server.post_raw(path, lines.encode(encoding), "application/x-ndjson" + parameter).ok
    assert server.rows("SELECT a FROM t") == [["a"], ["Zoë"]] * 3


def test_a_result_keeps_formulas_unless_asked(server):
    def export(**parameters):
        return server.get("/v1/query", params={"sql": "SELECT '=1+1' AS \"@a\", -5 AS b", **parameters},
                          headers={"Accept": "text/csv"})

    assert export().text == "@a,b\r\n=1+1,-5\r\n" and export(formulas="escape").text == '\'@a,b\r\n"\'=1+1","-5"\r\n'
    assert_problem(export(formulas="perhaps"), 400, "malformed_request")
