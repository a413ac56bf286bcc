"""Errors say their reason and line in fields, whatever words a user's names put into the message."""

import pytest
from conftest import assert_problem

ALL_ENGINES = True


@pytest.mark.parametrize(("sql", "reason"), [
    ("SELECT FROM WHERE", "syntax"),
    ("SELECT 1; SELECT 2", "several_statements"),
    ("SELECT missing", "unknown_column"),
    ('SELECT * FROM "no such column: a"', None),
    ('SELECT * FROM "near a: syntax error"', None),
])
def test_the_reason_of_an_error_in_sql(server, sql, reason):
    assert_problem(server.post("/v1/query", {"sql": sql}), 422, "sql_error", reason=reason)


def test_a_script_names_the_line_that_failed(server):
    answer = server.post_raw("/v1/scripts", b"SELECT 1;\n\nSELECT missing;\n", "application/sql")
    problem = assert_problem(answer, 422, "sql_error", reason="unknown_column", line=3)
    assert problem["detail"].startswith("Line 3: ")


@pytest.mark.sqlite_only
def test_libsql_does_not_take_a_name_for_a_syntax_error(server):
    def code(sql):
        answer = server.post("/v2/pipeline", {"requests": [{"type": "execute", "stmt": {"sql": sql}}]})
        return answer.json()["results"][0]["error"]["code"]

    assert code("SELECT FROM WHERE") == "SQL_PARSE_ERROR"
    assert code('SELECT * FROM "a: syntax error"') == "SQLITE_ERROR"
