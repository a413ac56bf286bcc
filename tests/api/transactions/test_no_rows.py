"""A statement that matches no row fails, and says how to allow that."""

import pytest
from conftest import ROOT, assert_problem


@pytest.mark.parametrize(
    "sql", ["DELETE FROM lease WHERE expires < ?", "UPDATE lease SET expires = 0 WHERE expires < ?"]
)
def test_the_conflict_names_the_field_that_allows_it(server, sql):
    server.must_write("CREATE TABLE IF NOT EXISTS lease (expires INTEGER)")
    assert "allow_no_rows" in assert_problem(server.write((sql, [5])), 409, "version_conflict")["detail"]
    server.must_write({"sql": sql, "params": [5], "allow_no_rows": True})


@pytest.mark.parametrize("page", ["README.md", "docs/reference/sql.md"])
def test_the_manual_names_it(page):
    assert "allow_no_rows" in (ROOT / page).read_text()
