"""libSQL's vectors. The expected bytes and texts are what libSQL returns."""

import json
import math
import random
import struct

import pytest
from conftest import assert_problem

SHAPES = {"vector32": "F32_BLOB", "vector64": "FLOAT64", "vector16": "F16_BLOB", "vectorb16": "FB16_BLOB",
          "vector8": "f8_blob", "vector1bit": "F1BIT_BLOB"}


@pytest.mark.parametrize(("expression", "expected"), [
    ("hex(vector(' [ 1 , +2 ] '))", "0000803F00000040"),
    ("hex(vector32(vector64('[1]')))", "0000803F"),
    ("hex(vector32('[]'))", ""),
    ("hex(vector64('[1,2]'))", "000000000000F03F000000000000004002"),
    ("hex(vector16('[0.1,0.3,70000,1e-6]'))", "662ECD34007C110005"),
    ("hex(vectorb16('[0.1,0.3]'))", "CC3D993E06"),
    ("hex(vector8('[1,2,3,4,5]'))", "00407FBFFF0000008180803C0000803F000304"),
    ("hex(vector8('[1,1,1,1]'))", "00000000000000000000803F000004"),
    ("hex(vector1bit('[1,-2,3]'))", "050D03"),
    ("hex(vector1bit('[1,-2,3,0,1,1,1,1,1]'))", "F501001703"),
    ("hex(vector1bit('[]'))", "001003"),
    ("vector_extract('[0.1,1e10,1.23456789,123456789,1e-7,-0,100000]')",
     "[0.1,1e+10,1.23457,1.23457e+08,1e-07,0,100000]"),
    ("vector_extract(vector8('[1,2,3,4,5]'))", "[1,2.00392,2.99216,3.99608,5]"),
    ("vector_extract(vector1bit('[1,-2,0]'))", "[1,-1,-1]"),
    ("vector_extract(x'0000803F01')", "[1]"),
    ("vector_distance_cos('[1,2]', vector('[2,1]'))", 0.20000000298023224),
    ("vector_distance_cos('[1,2,3]', '[1,2,3]')", 0),
    ("vector_distance_cos('[0,0]', '[1,1]')", None),
    ("vector_distance_cos(vector1bit('[1,2,3]'), vector1bit('[-1,-1,1]'))", 2),
    ("vector_distance_l2('[1,2]', '[4,6]')", 5),
    ("vector_distance_l2(vector64('[1,2]'), vector64('[2,1]'))", 1.4142135381698608),
])
def test_functions_return_what_libsql_does(server, expression, expected):
    assert server.rows("SELECT " + expression) == [[expected]]


@pytest.mark.parametrize("expression", [
    "vector(NULL)", "vector(1)", "vector('1,2')", "vector('[')", "vector('[1,]')", "vector('[1 2]')", "vector('[nan]')",
    "vector('[1]x')", "vector(x'0000')", "vector(x'0000000009')", "vector(x'03')", "vector(x'00FF03')",
    "vector(x'000003')",
    "vector(x'04')", "vector(x'0000000000000000000104')", "vector(zeroblob(4 * 65537))", "vector_extract(NULL)",
    "vector('[' || replace(hex(zeroblob(65536)), '00', '1,') || '1]')", "vector_distance_cos('[1,2]', '[1]')",
    "vector_distance_cos('[1]', vector64('[1]'))", "vector_distance_l2(vector1bit('[1]'), vector1bit('[1]'))",
    "libsql_vector_idx()",
])
def test_what_is_no_vector_is_an_error(server, expression):
    assert "vector" in assert_problem(server.query("SELECT " + expression), 422, "sql_error")["detail"].lower()


def cosine(left, right):
    return 1 - sum(a * b for a, b in zip(left, right, strict=True)) / math.hypot(*left) / math.hypot(*right)


@pytest.mark.parametrize(("metric", "function", "distance"), [("cosine", "cos", cosine), ("l2", "l2", math.dist)])
def test_the_search_is_exact(server, make_table, metric, function, distance):
    numbers = random.Random(1)
    query, *vectors = ([numbers.uniform(-1, 1) for _ in range(37)] for _ in range(301))
    make_table("CREATE TABLE {} (e F32_BLOB(37))", "point")
    server.must_write(f"CREATE INDEX point_e ON point (libsql_vector_idx(e, 'metric={metric}', 'max_neighbors=8'))",
                      *(f"INSERT INTO point VALUES (x'{struct.pack('<37f', *each).hex()}')" for each in vectors))
    expected = sorted((distance(each, query), i + 1) for i, each in enumerate(vectors))[:20]
    found = server.rows(f"SELECT vector_distance_{function}(e, ?1), id FROM vector_top_k('point_e', ?1, 20) "
                        "JOIN point ON point.rowid = id", [json.dumps(query)])
    assert found == [[pytest.approx(far, abs=1e-5), row] for far, row in expected]


@pytest.mark.parametrize("function", SHAPES)
def test_an_index_takes_only_the_type_of_its_column(server, make_table, function):
    make_table(f"CREATE TABLE {{}} (id TEXT PRIMARY KEY, e {SHAPES[function]}(3)) WITHOUT ROWID", "word")
    server.must_write("CREATE INDEX word_e ON word (libsql_vector_idx(`e`))",
                      f"INSERT INTO word VALUES ('a', {function}('[1,-1,-1]')), ('b', NULL), ('c', '[-1,1,1]')")
    other = "vector64" if function == "vector32" else "vector32"
    for value in (f"{function}('[1,2]')", f"{other}('[1,2,3]')", "'text'", "7"):
        assert_problem(server.write(f"INSERT INTO word VALUES ('d', '[1,2,3]'), ('e', {value})"), 422, "sql_error")
        assert_problem(server.write(f"UPDATE word SET e = {value}"), 422, "sql_error")
    assert server.rows(f"SELECT * FROM vector_top_k('word_e', {function}('[-1,2,1]'), 9)") == [["c"], ["a"]]


@pytest.fixture
def film(server, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, year, e F32_BLOB(2))", "film")
    server.must_write("INSERT INTO film VALUES (1, 1990, vector('[0,0]')), (2, 2020, vector('[1,0]')), "
                      "(3, 2021, vector('[1,1]')), (4, 1991, vector('[0,1]'))",
                      "CREATE INDEX film_e ON film (libsql_vector_idx(e))")


def test_the_search_sees_the_rows_of_its_index_and_transaction(server, film):
    server.must_write("CREATE INDEX recent ON film (libsql_vector_idx(e)) WHERE film.year > 2000; -- new")
    assert server.rows("SELECT id FROM vector_top_k('main.FILM_E', '[0,1]', ?)", [9.0]) == [[4], [3], [2], [1]]
    assert server.rows("SELECT id FROM vector_top_k('recent', '[0,1]', 9)") == [[3], [2]]
    assert server.rows("SELECT id FROM vector_top_k('recent', '[0,1]', 0)") == []
    assert server.rows("SELECT f.id, n.id FROM film f, vector_top_k('recent', f.e, 1) n WHERE f.id > 1") == \
        [[2, 2], [3, 3], [4, 3]]
    nearest = "SELECT id FROM vector_top_k('film_e', '[0,1]', 1)"
    results = server.must_write(f"DELETE FROM film WHERE id IN ({nearest})", "ALTER TABLE film RENAME COLUMN e TO v",
                                nearest)["results"]
    assert results[2]["rows"] == [[3]]


@pytest.mark.parametrize("arguments", [
    "", "'film_e'", "'film_e', '[1,2]'", "NULL, '[1,2]', 1", "'absent', '[1,2]', 1", "'film', '[1,2]', 1",
    "'film_e', '[1]', 1", "'film_e', NULL, 1", "'film_e', '[1,2]', -1", "'film_e', '[1,2]', 1.5",
    "'film_e', '[1,2]', 'x'",
])
def test_a_bad_search_is_an_error(server, film, arguments):
    problem = assert_problem(server.query(f"SELECT * FROM vector_top_k({arguments})"), 422, "sql_error")
    assert "vector" in problem["detail"]


@pytest.mark.parametrize("index", [
    "INDEX i ON film (libsql_vector_idx(year))", "INDEX i ON film (libsql_vector_idx(absent))",
    "INDEX i ON absent (libsql_vector_idx(e))", "INDEX i ON film (libsql_vector_idx(e), year)",
    "INDEX i ON film (year, libsql_vector_idx(e))", "INDEX i ON film (libsql_vector_idx(e, 'metric=dot'))",
    "INDEX i ON film (libsql_vector_idx(e, 1))", "INDEX i ON film (libsql_vector_idx(e",
    "INDEX i ON film (libsql_vector_idx())",
    "UNIQUE INDEX i ON film (libsql_vector_idx(e))", "INDEX i ON pair (libsql_vector_idx(e))",
    "INDEX i ON mixed (libsql_vector_idx(e))",
])
def test_a_bad_index_is_refused(server, film, make_table, index):
    make_table("CREATE TABLE {} (a, b, e F32_BLOB(2), PRIMARY KEY (a, b)) WITHOUT ROWID", "pair")
    make_table("CREATE TABLE {} (e F32_BLOB(2))", "mixed")
    server.must_write("INSERT INTO mixed VALUES (vector('[1,2,3]'))")
    assert_problem(server.write("CREATE " + index), 422, "sql_error")
    assert server.rows("SELECT name FROM sqlite_schema WHERE name = 'i'") == []


def test_an_index_survives_its_definition_a_vacuum_and_a_restore(server, film):
    stored = "SELECT sql FROM sqlite_schema WHERE name = 'film_e'"
    [[definition]] = server.rows(stored)
    server.must_write("DROP INDEX film_e", definition)
    server.must_write("VACUUM")
    backup = server.get("/v1/backup").content
    server.must_write("DROP TABLE film")
    restored = server.post_raw("/v1/restore", backup, "application/octet-stream")
    assert restored.status_code == 200, restored.text
    assert server.rows(stored) == [[definition]]
    assert server.rows("SELECT id FROM vector_top_k('film_e', '[0,1]', 2)") == [[4], [3]]
    assert_problem(server.write("INSERT INTO film (e) VALUES (vector('[1]'))"), 422, "sql_error",
                   detail="vector index: dimensions are different: 1 != 2")
    assert server.rows("PRAGMA integrity_check") == [["ok"]]
    assert server.verify()["equal"]


def test_a_search_takes_the_right_to_read_its_table(make_server):
    server = make_server()
    for name in ("own", "secret"):
        server.must_write(f"CREATE TABLE {name} (e F32_BLOB(1))", f"INSERT INTO {name} VALUES (vector('[1]'))",
                          f"CREATE INDEX {name}_e ON {name} (libsql_vector_idx(e))")
    admin, app = ("admin", "correct horse battery"), ("app", "staple of the horse")
    assert server.put("/v1/users/admin", {"role": "admin", "password": admin[1]}).status_code == 201
    server.session.auth = admin
    assert server.put("/v1/users/app",
                      {"role": "none", "tables": {"own": "write"}, "password": app[1]}).status_code == 201
    search = "SELECT id FROM vector_top_k(?, '[1]', 1)"
    for _ in range(3):
        server.session.auth = admin
        assert server.rows(search, ["secret_e"]) == [[1]]
        server.must_write((search, ["secret_e"]))
        server.session.auth = app
        assert server.rows(search, ["own_e"]) == [[1]]
        assert_problem(server.query(search, ["secret_e"]), 403, "not_permitted")
        assert_problem(server.write((search, ["secret_e"])), 403, "not_permitted")
        streamed = server.post("/v1/query", {"sql": search, "params": ["secret_e"]},
                               headers={"Accept": "application/x-ndjson"})
        assert streamed.json()["code"] == "not_permitted"
