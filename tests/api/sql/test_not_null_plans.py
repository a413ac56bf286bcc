"""Finding the NULLs of old files in NOT NULL columns does not cost other databases their query plans."""

import pytest
from conftest import Server

BY_ID = "SCAN u USING INDEX sqlite_autoindex_u_1"
ORDERS = "SEARCH o USING COVERING INDEX by_user (u=?)"
PLANS = {
    "SELECT u.name, o.t FROM u JOIN o ON o.u = u.id ORDER BY u.id, o.t LIMIT 20": [BY_ID, ORDERS],
    "SELECT u.name, o.t FROM u JOIN o ON o.u = u.id ORDER BY u.id NULLS FIRST, o.t LIMIT 20": [BY_ID, ORDERS],
    "SELECT count(o.t) FROM u LEFT JOIN o ON o.u = u.id GROUP BY u.id, u.name LIMIT 20": [BY_ID, ORDERS + " LEFT-JOIN"],
    "SELECT * FROM u ORDER BY id, name": [BY_ID],
    "SELECT DISTINCT name, id FROM u": ["SCAN u"],
    "SELECT * FROM u WHERE id IS NOT NULL": ["SCAN u"],
    "SELECT * FROM pair ORDER BY a, b, note": ["SCAN pair USING INDEX sqlite_autoindex_pair_1"],
    "SELECT o.t FROM pair JOIN o ON o.u = note WHERE a = 1 AND b = 2 ORDER BY o.t": [
        "SEARCH pair USING INDEX sqlite_autoindex_pair_1 (a=? AND b=?)",
        ORDERS,
    ],
}


@pytest.fixture(scope="module")
def sound(shared_server: Server) -> Server:
    shared_server.must_write(
        "CREATE TABLE u (id TEXT NOT NULL PRIMARY KEY, name TEXT)",
        "CREATE TABLE o (id INTEGER PRIMARY KEY, u TEXT NOT NULL, t INT NOT NULL)",
        "CREATE INDEX by_user ON o (u, t)",
        "CREATE TABLE pair (a INT NOT NULL, b INT NOT NULL, note TEXT, PRIMARY KEY (a, b))",
    )
    return shared_server


@pytest.mark.parametrize("sql", PLANS)
def test_unique_columns_need_no_sorting(sound: Server, sql: str) -> None:
    assert [row[3] for row in sound.rows("EXPLAIN QUERY PLAN " + sql)] == PLANS[sql]
