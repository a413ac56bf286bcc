"""POST /v1/tables/{table}/batch: many rows at once."""

import pytest

from conftest import assert_problem

ALL_ENGINES = True


@pytest.fixture
def batch(server, make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, email VARCHAR(99) UNIQUE, stars INTEGER DEFAULT 3, version INTEGER)")
    path = rows.path.removesuffix("/rows") + "/batch"
    return rows, lambda sent, **fields: server.post(path, {"rows": sent, **fields})


def test_rows_are_inserted_in_order(batch):
    rows, post = batch
    answer = post([{"id": 3, "email": "c"}, {"id": 1, "stars": 1}, {"stars": None, "id": 2}]).json()
    assert answer["rows"] == [{"id": 3, "email": "c", "stars": 3, "version": 1}, {"id": 1, "email": None, "stars": 1, "version": 1},
                              {"id": 2, "email": None, "stars": None, "version": 1}]
    assert answer["rows_affected"] == 3
    many = post([{"id": i, "stars": i} for i in range(100, 1100)], omit_rows=True).json()
    assert many["rows_affected"] == 1000 and "rows" not in many
    assert len(rows.get(limit=1000, id="gte.100").json()["rows"]) == 1000


def test_all_or_none(batch):
    rows, post = batch
    refused = post([{"id": 1}, {"id": 2, "email": "x"}, {"id": 3, "email": "x"}])
    assert_problem(refused, 422, "constraint_failed", constraint="unique", columns=["email"], params_index=2)
    assert rows.get().json()["rows"] == []


def test_rows_that_exist(batch):
    rows, post = batch
    post([{"id": 1, "email": "a"}, {"id": 2, "email": "b"}])
    skipped = post([{"id": 1, "stars": 9}, {"id": 3}], if_exists="skip").json()
    assert [row["id"] for row in skipped["rows"]] == [3] and skipped["rows_affected"] == 1
    updated = post([{"id": 1, "stars": 5}, {"id": 4, "stars": 4}], if_exists="update").json()["rows"]
    assert updated == [{"id": 1, "email": "a", "stars": 5, "version": 2}, {"id": 4, "email": None, "stars": 4, "version": 1}]
    by_email = post([{"email": "b", "stars": 1}], if_exists="update", key=["email"]).json()["rows"]
    assert by_email == [{"id": 2, "email": "b", "stars": 1, "version": 2}]


def test_bad_batches(batch):
    _, post = batch
    for sent, fields in (([], {}), ({}, {}), ([{"x": 1}], {}), ([{"id": 1}], {"if_exists": "x"}), ([{"id": 1}], {"key": ["x"]}),
                         ([{"id": 1}], {"more": 1}), ([1], {})):
        assert_problem(post(sent, **fields), 400, "malformed_request")
