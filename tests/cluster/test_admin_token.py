"""A node without the admin token's file is no way around the login of its cluster."""

import requests
from processes import PATIENCE_S, wait_until

ADMIN = "the-token-of-the-tests-admin"
PASSWORD = "a long password"
SQL = {"statements": [{"sql": "INSERT INTO t VALUES (1)"}]}
REQUESTS = [
    ("POST", "/v1/transactions", SQL),
    ("POST", "/v1/query", {"sql": "SELECT * FROM t"}),
    ("POST", "/v1/query", {"sql": "SELECT * FROM t", "consistency": "local"}),
    ("POST", "/v2/pipeline", {"requests": []}),
    ("GET", "/v1/backup", None),
    ("GET", "/v1/cluster", None),
    ("PUT", "/v1/users/eve", {"role": "admin", "password": PASSWORD}),
]


def statuses(node):
    return {node.request(*request).status_code for request in REQUESTS}


def start_with_token(make_cluster, tmp_path):
    (tmp_path / "admin").write_text(ADMIN)
    cluster = make_cluster(size=2, start=False, flags=["--election-timeout-ms=1500"])
    for node in cluster:
        node.session.headers["Authorization"] = f"Bearer {ADMIN}"
        cluster.start_node(node, f"--admin-token-file={tmp_path}/admin")
    cluster.wait_ready().leader().must_write("CREATE TABLE t (a)")
    return cluster


def test_nodes_without_the_file_require_a_login(make_cluster, tmp_path):
    cluster = start_with_token(make_cluster, tmp_path)
    first = cluster["n1"]
    witness, replica = cluster.add_witness(), cluster.add("n3")
    for node in (witness, replica):
        cluster.join(node, first)

        def is_refused(node=node):
            try:
                status = node.request("POST", "/v1/transactions", SQL).status_code
            except requests.exceptions.ConnectionError:
                return False
            assert status in (401, 503), "not even while it joins"
            return status == 401
        assert wait_until(is_refused, PATIENCE_S)
        cluster.wait_ready(node)
        assert wait_until(lambda node=node: statuses(node) == {401}, PATIENCE_S), statuses(node)
        assert "--admin-token-file" in node.query("SELECT 1").json()["detail"]
    assert first.rows("SELECT count(*) FROM t") == [[0]]

    assert first.request("PUT", "/v1/users/bob", {"role": "write", "password": PASSWORD}).status_code == 201
    for node in (witness, replica):
        node.session.auth = ("bob", PASSWORD)
        node.must_write("INSERT INTO t VALUES (1)")


def test_the_login_stays_when_the_nodes_with_the_token_fail(make_cluster, tmp_path):
    cluster = start_with_token(make_cluster, tmp_path)
    holders = list(cluster)
    replica = cluster.add("n3")
    cluster.join(replica, holders[0])
    cluster.wait_ready(replica)
    assert wait_until(lambda: replica.query("SELECT 1").status_code == 401, PATIENCE_S)
    for node in holders:
        node.kill()
    assert wait_until(lambda: not replica.is_ready(), PATIENCE_S)
    assert replica.query("SELECT * FROM t", consistency="local").status_code == 401

    for node in holders:
        del node.session.headers["Authorization"]
        cluster.start_node(node)
    assert wait_until(lambda: replica.query("SELECT * FROM t").status_code == 200, PATIENCE_S)


def test_users_change_their_passwords_through_any_node(make_cluster, tmp_path):
    cluster = start_with_token(make_cluster, tmp_path)
    leader = cluster.leader()
    witness = cluster.add_witness()
    cluster.join(witness, leader)
    cluster.wait_ready(witness)
    assert leader.request("PUT", "/v1/users/bob", {"role": "read", "password": PASSWORD}).status_code == 201
    password = PASSWORD
    for node in (witness, *cluster):
        response = requests.put(node.url + "/v1/users/bob/password", json={"password": password + "!"},
                                auth=("bob", password), timeout=60)
        assert response.status_code == 200, response.text
        password += "!"
    assert requests.get(leader.url + "/v1/tables", auth=("bob", password), timeout=60).status_code == 200
