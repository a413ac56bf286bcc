"""A CSV file is read with certainty, or refused with the option that decides."""

import pytest
from conftest import assert_problem
from loading import export, has_table, load_csv, names_of, upload

ALL_ENGINES = True

CLEAN = "id,name,city\n1,Zoë,London\n2,Grace,Paris\n"
PEOPLE = [[1, "Zoë", "London"], [2, "Grace", "Paris"]]


@pytest.fixture(autouse=True)
def no_table(server):
    server.must_write("DROP TABLE IF EXISTS t")


@pytest.fixture(params=["shell", "api"])
def load(request, server, tmp_path):
    return lambda data, **options: load_csv(request.param, server, tmp_path, data, **options)


@pytest.mark.sqlite_only
def test_a_well_formed_file_is_read_as_written(server, load):
    for data, names, rows in (
        ('title,steps\nSoup,"salt;1 tsp\nleek;2\nwater;1 l"\nTea,"leaf;1\nwater;2 dl\nmilk;1 dl"\n', ["title", "steps"],
         [["Soup", "salt;1 tsp\nleek;2\nwater;1 l"], ["Tea", "leaf;1\nwater;2 dl\nmilk;1 dl"]]),
        ("mail,stars,\na,n/a,\nb,n/a,\nc,n/a,bounced\nd,4,\ne,5,\n", ["mail", "stars", "column_3"],
         [["a", "n/a", None], ["b", "n/a", None], ["c", "n/a", "bounced"], ["d", "4", None], ["e", "5", None]]),
        ("id,fee\n1,n/a\n2,5\n3,7\n", ["id", "fee"], [[1, "n/a"], [2, "5"], [3, "7"]]),
        ("id,fee\n1,5\n2,7\n3,n/a\n", ["id", "fee"], [[1, "5"], [2, "7"], [3, "n/a"]]),
        ("a,b\nx,1;2;3\ny,4;5;6\n", ["a", "b"], [["x", "1;2;3"], ["y", "4;5;6"]]),
        ("a,b\n" + "x, y\n" * 12, ["a", "b"], [["x", " y"]] * 12),
        ("a\nx\n\n \n", ["a"], [["x"], [None], [" "]]),
        ('a|b\n""\n', ["a|b"], [[""]]),
        (",a\n0,x\n", ["column_1", "a"], [[0, "x"]]),
        ("a,b\n'=1,'+49 30\n", ["a", "b"], [["'=1", "'+49 30"]]),
    ):
        server.must_write("DROP TABLE IF EXISTS t")
        # The first time, the table is new.
        for times in (1, 2):
            is_done, said = load(data)
            assert is_done and names_of(server, "t") == names, (data, said)
            assert server.rows("SELECT * FROM t") == rows * times


@pytest.mark.sqlite_only
def test_a_file_with_two_readings_is_refused_until_an_option_decides(server, load):
    for data, option, value, rows in (
        ("Sales report,by Ada,\n" + CLEAN, "header_line", 2, PEOPLE),
        ("name\nDoe, John\nRoe, Jane\n", "separator", "semicolon", [["Doe, John"], ["Roe, Jane"]]),
        ("name;price, net\ntea;1,5\n", "separator", "semicolon", [["tea", 1.5]]),
        ("name;price, net\ntea;1,5\n", "separator", "comma", [["tea;1", 5]]),
        ("1,b\n1,b\n", "header_line", 0, [[1, "b"]] * 2),
        ('"a,b","c,d"\n"a,b","c,d"\n', "repeated_headers", "keep", [["a,b", "c,d"]]),
        ("id,fee\n1,5\n2,7\nTotal,12\n", "types", "TEXT", [["1", 5], ["2", 7], ["Total", 12]]),
        ("id,fee\n,EUR\n1,5\n2,7\n", "types", ",TEXT", [[None, "EUR"], [1, "5"], [2, "7"]]),
        ('a\n"\'=SUM(1,2)"\n', "formulas", "unescape", [["=SUM(1,2)"]]),
        ('a\n"\'=SUM(1,2)"\n', "formulas", "keep", [["'=SUM(1,2)"]]),
    ):
        server.must_write("DROP TABLE IF EXISTS t")
        is_done, said = load(data)
        assert not is_done and f"{option}={value}" in said and not has_table(server, "t"), (data, said)
        assert load(data, **{option: value})[0]
        assert server.rows("SELECT * FROM t") == rows


@pytest.mark.sqlite_only
def test_no_row_above_a_header_is_skipped(server, load):
    server.must_write("CREATE TABLE t (id INTEGER, name TEXT, city TEXT)")
    is_done, said = load("3,Ada,\n" + CLEAN)
    assert not is_done and "header_line=2" in said
    server.must_write("DROP TABLE t")
    # The header lacks the name of the first column.
    assert not load("name,city\n1,Zoë,London\n2,Grace,Paris\n")[0] and not has_table(server, "t")


@pytest.mark.sqlite_only
def test_what_is_skipped_is_shown_in_full(server, load):
    title = "# " + "a long remark " * 20 + "ends here"
    is_done, said = load(f"{title}\n# Source: shop, north\n" + CLEAN)
    assert is_done and f'"{title}", "# Source: shop, north"' in said
    assert "empty_rows=keep" in load("id,name,city\n,,\n")[1]
    assert load("id,name,city\n,,\n", empty_rows="keep")[0]
    assert "Skipped the empty row on line 2" in load("id,name,city\n,,\n", empty_rows="skip")[1]
    assert server.rows("SELECT * FROM t") == [*PEOPLE, [None, None, None]]


@pytest.mark.parametrize(("header", "names"), [("name,Why?,Why?", ["name", "Why?_2", "Why?_3"]),
                                               ("a,A,a_2", ["a_01", "A_02", "a_2"])])
def test_repeated_names_are_numbered_as_by_sqlite3(server, load, header, names):
    for times in (1, 2):
        assert load(header + "\nAda,price,speed\n")[0]
        assert server.rows("SELECT * FROM t") == [["Ada", "price", "speed"]] * times
    assert names_of(server, "t") == names


def test_booleans_are_true_and_false(server, load):
    server.must_write("CREATE TABLE t (id INTEGER, paid BOOLEAN, word TEXT)")
    assert load("id,paid,word\n1,TRUE,TRUE\n2,FALSE,\n3,true,x\n4,,\n5,0,\n")[0]
    assert server.rows("SELECT id, word FROM t WHERE paid ORDER BY id") == [[1, "TRUE"], [3, "x"]]
    assert server.rows("SELECT id FROM t WHERE NOT paid ORDER BY id") == [[2], [5]]


def test_blobs_are_decoded_only_if_their_form_is_certain(server, load):
    assert load("b\nx'00ff'\n")[0]
    for data in ("b\n00ff00ff\n", "b\nAP8=\nhello\n"):
        is_done, said = load(data)
        assert not is_done and "blobs=hex" in said
    assert load("b\n00ff\n", blobs="hex")[0] and load("b\nAP8=\n")[0]
    assert server.rows("SELECT b FROM t") == [[{"base64": "AP8="}]] * 3


@pytest.mark.sqlite_only
@pytest.mark.parametrize("way", ["shell", "browser", "api"])
def test_an_export_makes_a_new_table_with_the_same_values(server, load, tmp_path, way):
    sql = "SELECT '+49 30 123' AS \"@id\", '''=1' AS \"a;b\", '''tis' AS \" c\", '' AS d, NULL AS e, -5 AS f"
    assert load(export(way, server, tmp_path, sql))[0]
    assert server.rows("SELECT * FROM t") == [["+49 30 123", "'=1", "'tis", "", None, -5]]
    assert names_of(server, "t") == ["@id", "a;b", " c", "d", "e", "f"]


def test_a_problem_has_its_line_once(server):
    server.must_write("CREATE TABLE t (n INTEGER CHECK (n > 0))")
    for data, media, status, code in (("n\n1\n0\n", "text/csv", 422, "constraint_failed"),
                                      ('{"n":1}\n\n{"n":}\n', "application/x-ndjson", 400, "malformed_request"),
                                      ("\n\n" + "1" * (2**24 + 1), "application/x-ndjson", 413, "limit_exceeded"),
                                      ("n\n1\n2,3\n", "text/csv", 400, "malformed_request"),
                                      ('{"n":1}\n{}\n{"n":0}\n', "application/x-ndjson", 422, "constraint_failed"),
                                      ('{"n":1}\n\n{"m":1}\n', "application/x-ndjson", 400, "malformed_request")):
        response = upload(server, data, media, table="t")
        detail = assert_problem(response, status, code, line=3)["detail"]
        assert response.text.count('"line":') == 1 and detail.startswith("Line 3") and detail.count("Line 3") == 1
        assert "at line" not in detail
    assert server.rows("SELECT * FROM t") == []
    failed = server.post_raw("/v1/transactions", b'\n\n{"n":}\n', "application/x-ndjson").text
    assert '"line":3' in failed and "at column" in failed and "line 1" not in failed
