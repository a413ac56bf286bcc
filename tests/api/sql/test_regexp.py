"""REGEXP, whose time is bounded."""

import pytest
from conftest import assert_problem


@pytest.mark.parametrize(("text", "pattern", "expected"), [
    ("abc", "b", 1), ("abc", "^b", 0), ("ABC", "abc", 0), ("ABC", "(?i)abc", 1), ("", "", 1), ("a\nb", "^a.b$", 1),
    ("größe", r"^\pL{5}$", 1), (12, r"^\d+$", 1), ("a\0b", "b$", 1), (None, "a", None), ("a", None, None),
])
def test_it_matches_anywhere(server, text, pattern, expected):
    assert server.rows("SELECT ? REGEXP ?", [text, pattern]) == [[expected]]
    assert server.must_write(("SELECT ? REGEXP ?", [text, pattern]))["results"][0]["rows"] == [[expected]]


def test_each_row_may_have_its_own_pattern(server):
    numbers = "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT 200) "
    found = server.rows(numbers + "SELECT i FROM n WHERE regexpi('^a' || (i % 50) || '$', 'A7')")
    assert found == [[7], [57], [107], [157]]


@pytest.mark.parametrize("pattern", ["(", r"(a)\1", "a" * 10_001, r"(\pL{30}){30}"],
                         ids=["open", "back", "long", "large"])
def test_a_bad_pattern_is_an_error(server, pattern):
    assert "REGEXP" in assert_problem(server.query("SELECT 'a' REGEXP ?", [pattern]), 422, "sql_error")["detail"]


def test_no_pattern_takes_exponential_time(server):
    long_text = "replace(hex(zeroblob(500000)), '0', 'a') || '!'"
    assert server.rows(f"SELECT ({long_text}) REGEXP '^(a+)+$'", timeout_ms=10_000) == [[0]]
    refused = server.query(f"SELECT ({long_text}) REGEXP '[ab]*a[ab]{{900}}c'")
    assert "too long" in assert_problem(refused, 422, "sql_error")["detail"]


def test_definitions_may_use_it(make_server):
    server = make_server()
    server.must_write("CREATE TABLE t (mail CHECK (mail REGEXP '@'))",
                      "CREATE INDEX i ON t (mail) WHERE mail REGEXP 'org$'",
                      "INSERT INTO t VALUES ('a@b.org'), ('c@d.com')")
    assert_problem(server.write("INSERT INTO t VALUES ('nobody')"), 422, "constraint_failed")
    server.must_write("VACUUM")
    server.restart()
    assert server.rows("SELECT mail FROM t INDEXED BY i WHERE mail REGEXP 'org$'") == [["a@b.org"]]
    assert server.verify()["equal"]
