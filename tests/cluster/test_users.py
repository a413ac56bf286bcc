"""Who may do what, on nodes that cannot know the users by themselves."""

import concurrent.futures
import time

import requests
from processes import PATIENCE_S, PATIENT, wait_until

TABLE = "CREATE TABLE t (id INTEGER PRIMARY KEY)"


def create_admin(node):
    """From now on everybody has to log in. Returns the headers that do."""
    assert node.request("PUT", "/v1/users/ada", {"role": "admin", "password": "a long password"}).status_code == 201
    node.session.auth = ("ada", "a long password")
    token = node.request("POST", "/v1/tokens", {"user": "ada"}).json()["token"]
    return {"Authorization": f"Bearer {token}"}


def count(node, headers, **fields):
    """The status of a read, with no other login than these headers; None while nobody answers."""
    body = {"sql": "SELECT count(*) FROM t", **fields}
    try:
        return requests.post(node.url + "/v1/query", json=body, headers=headers, timeout=60).status_code
    except requests.ConnectionError:
        return None


def start_alone(cluster, node):
    cluster.start_node(node)
    assert wait_until(lambda: count(node, {}, consistency="local"), PATIENCE_S), node.log_tail()


def test_whoever_is_removed_is_out_on_nodes_that_lag_behind_too(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write(TABLE, "CREATE TABLE filler (id INTEGER PRIMARY KEY, text TEXT)")
    admin = create_admin(leader)
    cluster.wait_settled()
    late = next(node for node in cluster if node != leader)
    for node in cluster:
        node.session.auth = None
        node.session.headers.update(admin)
    for attempt in range(3):
        leader.request("PUT", "/v1/users/eve", {"role": "admin", "password": "a long password"})
        token = leader.request("POST", "/v1/tokens", {"user": "eve"}).json()["token"]
        eve = {"Authorization": f"Bearer {token}"}
        assert count(late, eve) == 200, "whoever is new is known at once"
        # The other nodes are busy with this for a while.
        leader.must_write("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300000) "
                          "INSERT INTO filler (text) SELECT 'some text' FROM n")
        assert leader.request("DELETE", "/v1/users/eve").status_code == 200
        for path, body in (("transactions", {"statements": [{"sql": "INSERT INTO t DEFAULT VALUES"}]}),
                           ("query", {"sql": "SELECT count(*) FROM t"}), ("cluster/leader", {"node": late.id})):
            refused = requests.post(f"{late.url}/v1/{path}", json=body, headers=eve, timeout=60)
            assert refused.status_code in (401, 403), (attempt, path, refused.text)
        assert requests.get(late.url + "/v1/backup", headers=eve, timeout=60).status_code == 401


def test_who_was_removed_cannot_wait_for_a_leader(make_cluster):
    """A node that was down meanwhile does not know of the removal, and the others answer only after it has let them in."""
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write(TABLE)
    admin = create_admin(leader)
    leader.request("PUT", "/v1/users/eve", {"role": "admin", "password": "a long password"})
    token = leader.request("POST", "/v1/tokens", {"user": "eve"}).json()["token"]
    cluster.wait_settled()
    late, *others = sorted(cluster, key=lambda node: node == leader)
    late.kill()
    assert leader.request("DELETE", "/v1/users/eve").status_code == 200
    for node in others:
        node.pause()
    start_alone(cluster, late)
    time.sleep(3.5)  # by then, it goes on with the users that it knows of
    eve = {"Authorization": f"Bearer {token}"}
    requests_of_eve = [("GET", "backup", None), ("GET", "users", None), ("DELETE", f"cluster/nodes/{leader.id}", None),
                       ("PUT", "cluster/mode", {"mode": "dual_write"}), ("POST", "cluster/verify", None),
                       ("POST", "cluster/leader", {"node": late.id})]
    with concurrent.futures.ThreadPoolExecutor(len(requests_of_eve)) as pool:
        answers = [pool.submit(requests.request, method, f"{late.url}/v1/{path}", json=body, headers=eve, timeout=60)
                   for method, path, body in requests_of_eve]
        time.sleep(3.5)
        for node in others:
            node.resume()
        for (method, path, _), answer in zip(requests_of_eve, answers):
            assert answer.result().status_code in (401, 403, 503), (method, path, answer.result().text[:300])
    assert count(late, admin) == 200
    assert len(leader.request("GET", "/v1/cluster").json()["nodes"]) == 3


def test_the_first_user_is_known_to_nodes_that_lag_behind(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write(TABLE, "CREATE TABLE filler (id INTEGER PRIMARY KEY, text TEXT)")
    cluster.wait_settled()
    late = next(node for node in cluster if node != leader)
    leader.must_write("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300000) "
                      "INSERT INTO filler (text) SELECT 'some text' FROM n")
    login = create_admin(leader)
    assert count(late, login) == 200
    assert count(late, {}) in (401, 403)


def test_a_witness_asks_the_leader_who_may_log_in(make_cluster):
    cluster = make_cluster(size=2)
    witness = cluster.add_witness()
    witness.start(witness.command("--join", cluster["n1"].peer, "--join", cluster["n2"].peer))
    cluster.wait_ready(witness)
    cluster["n1"].must_write(TABLE)
    assert count(witness, {}) == 200
    login = create_admin(cluster["n1"])
    assert wait_until(lambda: count(witness, {}) == 401, PATIENCE_S), "there are users now"
    assert count(witness, login) == 200
    assert count(witness, {"Authorization": "Bearer quorate_wrong_token"}) == 401
    # It asks again who the users are if that was long ago, but it knows that there are some.
    time.sleep(4)
    assert requests.get(witness.url + "/v1/cluster", timeout=60).status_code == 401


def test_without_a_leader_nobody_has_to_log_in_until_there_are_users(make_cluster):
    cluster = make_cluster()
    cluster.leader().must_write(TABLE)
    cluster.wait_settled()
    for node in cluster:
        node.kill()
    alone = cluster["n2"]
    start_alone(cluster, alone)
    assert count(alone, {}, consistency="local") == 200, "its own copy can be read"
    assert alone.request("PUT", "/v1/users/eve", {"role": "admin", "password": "a long password"}).status_code == 503
    cluster.start_node(cluster["n1"])
    cluster.wait_ready(cluster["n1"], alone)
    login = create_admin(alone)
    cluster.wait_ready(cluster["n1"], alone)
    for node in (cluster["n1"], alone):
        node.kill()
    start_alone(cluster, alone)
    assert count(alone, {}, consistency="local") == 401
    assert count(alone, login, consistency="local") == 200
    # This one was away when the users were made, so it cannot know of them. The node that it asks does.
    stale = cluster["n3"]
    start_alone(cluster, stale)
    assert wait_until(lambda: count(stale, {}) in (401, 403), PATIENCE_S)


def test_a_new_token_adds_as_little_to_the_log_among_many_as_among_few(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    leader = cluster.leader()
    admin = create_admin(leader)
    for node in cluster:
        node.session.auth = None
        node.session.headers.update(admin)
    follower = cluster.others(leader)[0]

    def add_tokens(node, number):
        before = leader.log_bytes()
        tokens = [node.request("POST", "/v1/tokens", {"user": "ada", "note": "n" * 200}).json() for _ in range(number)]
        return tokens, leader.log_bytes() - before
    first, among_few = add_tokens(follower, 10)
    add_tokens(leader, 200)
    last, among_many = add_tokens(follower, 10)
    assert 10 * 200 < among_many < 2 * among_few

    assert leader.request("DELETE", f"/v1/tokens/{first[0]['id']}").status_code == 200
    listed = leader.request("GET", "/v1/tokens").json()
    assert len(listed["tokens"]) == 220
    cluster.stop()
    cluster.start()
    for node in cluster:
        assert node.request("GET", "/v1/tokens").json() == listed
        for token, status in ((first[0], 401), (last[-1], 200)):
            headers = {"Authorization": f"Bearer {token['token']}"}
            assert requests.get(node.url + "/v1/users", headers=headers, timeout=60).status_code == status


def test_a_node_that_may_be_behind_refuses_nobody_for_good(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write(TABLE)
    admin = create_admin(leader)
    late, other = cluster.others(leader)
    assert wait_until(lambda: count(late, admin, consistency="local") == 200, PATIENCE_S)
    # After a kill, it might not know the first token either.
    assert late.terminate() == 0
    new = {"Authorization": "Bearer " + leader.request("POST", "/v1/tokens", {"user": "ada"}).json()["token"]}
    leader.kill()
    other.kill()
    start_alone(cluster, late)
    assert wait_until(lambda: count(late, admin, consistency="local") == 200, PATIENCE_S)
    assert count(late, new, consistency="local") == 503
    assert count(late, {}, consistency="local") == 401
    cluster.start_node(leader)
    cluster.start_node(other)
    assert wait_until(lambda: count(late, new) == 200, PATIENCE_S)
    assert count(late, {"Authorization": "Bearer wrong"}) == 401
