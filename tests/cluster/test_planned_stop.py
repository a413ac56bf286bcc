"""SIGTERM and leadership transfers fail no request."""

import concurrent.futures
import time

import pytest
import requests

from load import Load
from processes import PATIENCE_S, PATIENT, wait_until
from test_lock_holders import LONG_HOLDS, Connection

# More than a baton carries, so that only the process that has seen them could run them again.
STATEMENTS = 40


def test_a_stopping_node_says_so_and_keeps_serving(make_cluster):
    cluster = make_cluster(flags=PATIENT, start=False)
    for node in cluster:
        cluster.start_node(node, "--shutdown-delay-ms", "5000" if node.name == "n2" else "off")
    cluster.wait_ready()
    leader, leaving = cluster.wait_leader("n1"), cluster["n2"]
    leaving.begin_to_terminate()
    leaving.wait_unready("shutting down")
    response = leaving.write("CREATE TABLE item (value)")
    assert response.status_code == 200 and response.headers["Connection"] == "close"
    assert leaving.status()["health"]["can_read"]["reason"] == "stopping"
    assert wait_until(lambda: not leader.status()["health"]["safe_to_stop"]["ok"], PATIENCE_S)
    refused = leader.request("POST", "/v1/cluster/leader", {"node": "n2"})
    assert refused.status_code == 503 and "shutting down" in refused.json()["detail"]
    assert leaving.wait_ended() == 0


def test_a_node_keeps_serving_for_a_second_by_default(make_cluster):
    node = make_cluster(1).leader()
    assert node.terminate() == 0
    assert "serving for another 1000 ms" in node.log()


def test_a_stopping_leader_transfers_leadership_and_no_write_fails(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    leader = cluster.wait_leader("n1")
    cluster.wait_settled()
    with Load(cluster, nodes=cluster.others(leader) * 2) as load:
        assert leader.terminate() == 0
        load.wait_applied(20)
    assert "transferred leadership" in leader.log()
    assert load.failures() == []
    load.check(*cluster.others(leader))


@pytest.mark.parametrize("event", ["stop", "transfer"])
@pytest.mark.parametrize("route", ["n1", "n2 n3"])
def test_the_open_transaction_commits_before_the_insert_that_waits(make_cluster, event, route):
    cluster = make_cluster(flags=[*PATIENT, *LONG_HOLDS, "--shutdown-delay-ms", "off", "--shutdown-timeout-ms", "60000",
                                  "--hand-back-after-ms", "600000"])
    leader = cluster.wait_leader("n1")
    leader.must_write("CREATE TABLE item (value)")
    cluster.wait_settled()
    nodes = [cluster[name] for name in route.split()]
    holder = Connection(nodes[0])
    holder.run("BEGIN IMMEDIATE")
    holder.run("SELECT count(*) FROM item")
    for number in range(STATEMENTS):
        holder.url = nodes[number % len(nodes)].url + "/v2/pipeline"
        holder.run(f"INSERT INTO item VALUES ({number}) -- {'x' * 1000}")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        insert = pool.submit(cluster["n3"].must_write, "INSERT INTO item VALUES ('last')")
        assert wait_until(lambda: 'queued_writes{node="n1"} 1' in leader.request("GET", "/metrics").text, PATIENCE_S)
        if event == "stop":
            ended = pool.submit(lambda: leader.terminate() == 0)
            leader.wait_unready("shutting down")
        else:
            ended = pool.submit(lambda: requests.post(leader.url + "/v1/cluster/leader", json={"node": "n2"},
                                                      timeout=PATIENCE_S).ok)
        # Long enough for a transfer that does not wait.
        time.sleep(0.5)
        holder.run("UPDATE item SET value = value + 1")
        holder.run("COMMIT")
        insert.result()
        assert ended.result()
    assert cluster.leader() is not leader
    rows = cluster["n2"].rows("SELECT value FROM item ORDER BY rowid")
    assert rows == [*([n + 1] for n in range(STATEMENTS)), ["last"]]
    # A node that has not seen the commit would wait out the long silence.
    for node in nodes:
        node.kill()


def test_a_transaction_that_never_ends_delays_a_transfer_only_for_a_while(make_cluster):
    cluster = make_cluster(flags=[*PATIENT, "--turn-time-ms", "500", "--hand-back-after-ms", "600000"])
    leader = cluster.wait_leader("n1")
    leader.must_write("CREATE TABLE hot AS SELECT 0 AS value")
    cluster.wait_settled()
    holder = Connection(cluster["n3"])
    seen = holder.read_hot()
    assert leader.request("POST", "/v1/cluster/leader", {"node": "n2", "timeout_ms": 60_000}).ok
    holder.add_to(seen)
    assert leader.rows("SELECT value FROM hot") == [[1]]
