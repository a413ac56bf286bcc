"""What reading the past costs, in bytes that the server reads from its files."""

import pathlib
from typing import Any

import pytest
from conftest import Server
from feeds import insert_many, keep_history
from read_cost import read_cost

MIB = 1024 * 1024


def measured(server: Server, path: str, **params: Any) -> tuple[int, dict[str, Any]]:
    cost, response = read_cost(server, lambda: server.get(path, params=params))
    return cost, response.json()


def test_the_versions_of_a_row_do_not_take_a_scan(make_server: Any, tmp_path: pathlib.Path) -> None:
    server = make_server("--db", tmp_path / "data.db")
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)")
    keep_history(server)
    for number in range(1, 13):
        server.must_write(f"UPDATE t SET v = {-number} WHERE id <= 3", insert_many("t", 1000, "NULL, zeroblob(1000)"),
                          f"UPDATE t SET v = {number} WHERE id <= 3")
    server.restart()
    answers = [measured(server, f"/v1/tables/t/rows/{key}/versions") for key in (4000, 8000, 12000)]
    assert [len(page["versions"]) for _, page in answers] == [1, 1, 1]
    # Nodes also read for other reasons.
    assert min(cost for cost, _ in answers) < MIB
    found, params = [], {"limit": 5}
    while params.get("before", "") is not None:
        page = server.get("/v1/tables/t/rows/2/versions", params=params).json()
        found += [(version["before"]["v"], version["after"]["v"]) for version in page["versions"]]
        params["before"] = page["next_before"]
    assert found == [(number - 1, number) for number in range(12, 0, -1)]


@pytest.mark.parametrize("changed", ["1", "id <= 4000"])
def test_a_page_of_the_past_does_not_read_a_large_update_again(make_server: Any, tmp_path: pathlib.Path,
                                                               changed: str) -> None:
    server = make_server("--db", tmp_path / "data.db")
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, n INT, v)", "CREATE INDEX by_n ON t (n)",
                      insert_many("t", 8000, "i, i * 7 % 8000, printf('%1500d', i)"))
    index = keep_history(server)["index"]
    orders = ("id.asc", "id.desc", "n.asc", "n.desc")
    expected = {order: server.get("/v1/tables/t/rows", params={"order": order, "limit": 40}).json()["rows"]
                for order in orders}
    # The view that the first page makes has to give way later.
    measured(server, "/v1/tables/t/rows", as_of=index, limit=10, order=orders[0])
    server.must_write(f"UPDATE t SET n = -n WHERE {changed}", "DELETE FROM t WHERE id = 3")
    for order in orders:
        costs, rows, more = [], [], {}
        for _ in range(4):
            cost, page = measured(server, "/v1/tables/t/rows", as_of=index, limit=10, order=order, **more)
            costs.append(cost)
            rows += page["rows"]
            more = {"cursor": page["next_cursor"]}
        assert rows == expected[order]
        assert min(costs) < MIB / 4, order
        server.must_write("UPDATE t SET v = v || 'x' WHERE id IN (1, 7999)", "INSERT INTO t (n) VALUES (1)")
