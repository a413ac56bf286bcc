"""An open libSQL transaction whose requests have keys, as behind a proxy, outlives its node and the leader."""

import uuid

import requests

LONG_HOLDS = ["--turn-silence-ms", "60000", "--turn-time-ms", "60000"]
INSERT = "INSERT INTO item VALUES (1)"


def send(node, baton, *sqls, key=None):
    body = {"baton": baton, "requests": [{"type": "execute", "stmt": {"sql": sql}} for sql in sqls]}
    return requests.post(node.url + "/v2/pipeline", json=body, timeout=90,
                         headers={"Idempotency-Key": key or str(uuid.uuid4())})


def run(node, baton, *sqls, key=None):
    """Returns the next baton."""
    response = send(node, baton, *sqls, key=key)
    assert response.ok and all(result["type"] == "ok" for result in response.json()["results"]), response.text
    return response.json()["baton"]


def test_a_long_transaction_continues_after_its_node_has_died(make_cluster):
    cluster = make_cluster(flags=LONG_HOLDS)
    leader = cluster.leader()
    leader.must_write("CREATE TABLE item (value)")
    baton = run(leader, None, "BEGIN IMMEDIATE", *[INSERT] * 100)
    leader.kill()
    survivor = cluster.others(leader)[0]
    run(survivor, baton, INSERT, "COMMIT")
    assert survivor.rows("SELECT count(*) FROM item") == [[101]]


def test_a_node_without_a_leader_fails_the_whole_request_and_ends_nothing(make_cluster):
    cluster = make_cluster(flags=[*LONG_HOLDS, "--default-timeout-ms", "3000"])
    leader = cluster.leader()
    leader.must_write("CREATE TABLE item (value)")
    baton = run(leader, None, "BEGIN IMMEDIATE", INSERT)
    follower, other = cluster.others(leader)
    leader.pause()
    other.pause()
    try:
        assert send(follower, baton, INSERT, "COMMIT", key="again").status_code == 503
    finally:
        leader.resume()
        other.resume()
    cluster.wait_ready()
    run(other, baton, INSERT, "COMMIT", key="again")
    assert other.rows("SELECT count(*) FROM item") == [[2]]
