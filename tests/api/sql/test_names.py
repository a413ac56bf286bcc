"""Whatever clients call their tables, the server goes on."""

import pytest

NAMES = ("pragma_foreign_key_list", "pragma_table_list", "pragma_table_xinfo", "pragma_index_list", "json_each")


@pytest.mark.parametrize("definition", ["CREATE TABLE {} (a)", "CREATE VIEW {} AS SELECT 1 AS a"], ids=["table", "view"])
def test_no_name_takes_the_leader_down(make_server, definition):
    server = make_server()
    term = server.get("/v1/cluster").json()["term"]
    for name in NAMES:
        server.must_write(definition.format(name))
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, a)", "INSERT INTO t VALUES (1, 2)")
    assert server.get("/v1/tables/t/rows/1").json()["a"] == 2
    assert {table["name"] for table in server.get("/v1/tables").json()["tables"]} == {"t", *NAMES}
    server.wait_caught_up()
    assert server.verify()["equal"]
    assert server.get("/v1/cluster").json()["term"] == term
