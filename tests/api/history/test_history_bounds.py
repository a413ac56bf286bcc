"""Work that only makes the history faster comes in bounded steps, and no answer depends on it."""

import contextlib
import pathlib
import sqlite3
from typing import Any

import pytest
from conftest import Server
from feeds import insert_many, keep_history
from read_cost import read_cost

from tests.harness.waiting import eventually

MIB = 1024 * 1024
# As an earlier release leaves the state: without the derived tables, and with pages that have no checksums.
EARLIER_STATE = """
DROP TABLE history_derived;
DROP TABLE history_keys;
CREATE TABLE IF NOT EXISTS unstamped (mark TEXT PRIMARY KEY) WITHOUT ROWID;
INSERT INTO unstamped VALUES ('written without checksums');
"""
UNINDEXED = "SELECT coalesce(sum(length(block)), 0) FROM history, history_derived WHERE place >= unindexed"


def values_of_row_one(server: Server) -> list[int]:
    page = server.get("/v1/tables/t/rows/1/versions").json()
    assert page["next_before"] is None
    return [version["after"]["v"] for version in page["versions"]]


def test_a_missing_index_is_built_in_steps(make_server: Any, tmp_path: pathlib.Path) -> None:
    server = make_server("--db", tmp_path / "data.db")
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 0)")
    keep_history(server)
    for number in range(1, 13):
        server.must_write(f"UPDATE t SET v = {-number} WHERE id = 1", insert_many("t", 200, "NULL, zeroblob(9000)"),
                          f"UPDATE t SET v = {number} WHERE id = 1")
    assert server.stop() == 0
    with contextlib.closing(sqlite3.connect(tmp_path / "data.db-state")) as state:
        state.executescript(EARLIER_STATE)
    server.start(wait_ready=False)

    def unindexed() -> int:
        with contextlib.closing(sqlite3.connect(f"file:{tmp_path}/data.db-state?mode=ro", uri=True)) as state:
            return state.execute(UNINDEXED).fetchone()[0]

    def is_indexed() -> bool:
        assert values_of_row_one(server) == list(range(12, 0, -1))
        return unindexed() < MIB / 4

    assert unindexed() > MIB
    server.wait_ready()
    eventually(is_indexed)
    server.must_write("UPDATE t SET v = 13 WHERE id = 1")
    assert values_of_row_one(server) == list(range(13, 0, -1))


def test_a_single_query_of_the_past_does_not_copy_the_table(make_server: Any, tmp_path: pathlib.Path) -> None:
    server = make_server("--db", tmp_path / "data.db")
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", insert_many("t", 8000, "i, i"),
                      "UPDATE t SET v = zeroblob(1500) WHERE id > 1000")
    index = keep_history(server)["index"]
    server.must_write("UPDATE t SET v = -v WHERE id <= 1000")
    server.restart()
    cost, response = read_cost(server, lambda: server.get("/v1/tables/t/rows", params={"as_of": index, "id": "eq.7"}))
    assert response.json()["rows"] == [{"id": 7, "v": 7}]
    assert cost < 4 * MIB


@pytest.mark.parametrize("obstacle", ["length(hex(zeroblob(5000000 + id)))", "json('{' || id)"], ids=["slow", "fails"])
def test_the_past_is_read_without_a_copy_that_cannot_be_made(make_server: Any, tmp_path: pathlib.Path,
                                                             obstacle: str) -> None:
    server = make_server("--db", tmp_path / "data.db")
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", insert_many("t", 15000, "i, i"),
                      f"ALTER TABLE t ADD COLUMN extra AS (CASE WHEN id > 1100 THEN {obstacle} END)")
    index = keep_history(server)["index"]
    server.must_write("UPDATE t SET v = -v WHERE id <= 1000")
    server.flags += ("--default-timeout-ms", "4000")
    server.restart()
    for key in (1, 1001, 1002, 1003):
        server.must_write(f"UPDATE t SET v = 0 WHERE id = {key}")
        response = server.get("/v1/tables/t/rows", params={"as_of": index, "id": f"eq.{key}"})
        assert response.status_code == 200, response.text
        assert response.json()["rows"] == [{"id": key, "v": key, "extra": None}]
