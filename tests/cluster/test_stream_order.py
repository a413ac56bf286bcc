"""The lines of a stream of transactions run in their order, whatever happens to the cluster meanwhile."""

import concurrent.futures
import json
import time

import pytest
import requests

TABLE = "CREATE TABLE seen (place INTEGER PRIMARY KEY, line INTEGER)"
QUICK = "INSERT INTO seen (line) VALUES (?)"
SLOW = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 400000) "
        "INSERT INTO seen (line) SELECT ? FROM n WHERE i = 400000")


def line(sql, number):
    return (json.dumps({"statements": [{"sql": sql, "params": [number]}], "timeout_ms": 30000}) + "\n").encode()


def stream(node, body):
    response = requests.post(node.url + "/v1/transactions", data=body, timeout=120,
                             headers={"Content-Type": "application/x-ndjson"})
    return [json.loads(each) for each in response.content.splitlines()]


def lines_seen(node):
    return json.loads(node.rows("SELECT json_group_array(line) FROM (SELECT line FROM seen ORDER BY place)")[0][0])


@pytest.mark.parametrize("through", ["n1", "n2"])
def test_a_slow_line_is_not_overtaken(make_cluster, through):
    cluster = make_cluster(3)
    cluster["n1"].must_write(TABLE)
    outcomes = stream(cluster[through], b"".join(line(SLOW if i % 200 == 50 else QUICK, i) for i in range(1000)))
    assert outcomes[-1] == {"end": True, "applied": 1000, "failed": 0}
    assert lines_seen(cluster[through]) == list(range(1000))


@pytest.mark.parametrize("through", ["n1", "n3"])
def test_lines_keep_their_order_when_the_leader_changes(make_cluster, through):
    cluster = make_cluster(3)
    cluster["n1"].must_write(TABLE)
    most = 40_000

    def change_leaders():
        for name in ("n2", "n1") * 3:
            cluster["n3"].request("POST", "/v1/cluster/leader", {"node": name})
            time.sleep(0.05)

    def body():
        for first in range(0, most, 200):
            yield b"".join(line(QUICK, i) for i in range(first, first + 200))
            time.sleep(0.005)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        changed = pool.submit(change_leaders)
        *outcomes, _ = stream(cluster[through], body())
        changed.result()
    seen = lines_seen(cluster[through])
    assert seen == sorted(set(seen))
    assert {i for i, outcome in enumerate(outcomes) if "results" in outcome} <= set(seen)
    assert len(seen) > most / 2
