"""Grants that change through one process hold at once through all others."""

import requests
from test_users import create_admin

INSERT = {"statements": [{"sql": "INSERT INTO t DEFAULT VALUES"}]}
FILL = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000) "
        "INSERT INTO filler SELECT 'some text' FROM n")


def test_a_grant_and_its_end_hold_on_nodes_that_lag_behind(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write("CREATE TABLE filler (text)")
    admin = create_admin(leader)
    for node in cluster:
        node.session.auth = None
        node.session.headers.update(admin)
    first, late = cluster.others(leader)
    assert first.request("PUT", "/v1/databases/shop", {}).status_code == 201
    table = {"statements": [{"sql": "CREATE TABLE t (id INTEGER PRIMARY KEY)"}]}
    assert first.request("POST", "/db/shop/v1/transactions", table).status_code == 200
    # Her role in main must not count in the shop, on whichever node it is checked.
    assert first.request("PUT", "/v1/users/eve", {"role": "write"}).status_code == 201
    eve = {"Authorization": "Bearer " + first.request("POST", "/v1/tokens", {"user": "eve"}).json()["token"]}

    def statuses():
        asked = [("transactions", INSERT), ("query", {"sql": "SELECT count(*) FROM t"}), ("cluster/verify", {})]
        return [requests.post(f"{late.url}/db/shop/v1/{path}", json=body, headers=eve, timeout=60).status_code
                for path, body in asked]

    grant = "/v1/users/eve/databases/shop"
    for _ in range(2):
        # The followers are busy with this for a while.
        leader.must_write(FILL)
        assert leader.request("PUT", grant, {"role": "admin"}).status_code == 201
        assert statuses() == [200] * 3
        leader.must_write(FILL)
        assert leader.request("DELETE", grant).status_code == 200
        assert set(statuses()) <= {403, 404}
    rows = first.request("POST", "/db/shop/v1/query", {"sql": "SELECT count(*) FROM t"}).json()["rows"]
    assert rows == [[2]]
