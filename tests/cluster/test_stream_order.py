"""The lines of a stream of transactions run in their order, whatever happens to the cluster meanwhile."""

import concurrent.futures
import itertools
import json
import time

import pytest
import requests
from processes import PATIENT

TABLE = "CREATE TABLE seen (place INTEGER PRIMARY KEY, line INTEGER)"
QUICK = "INSERT INTO seen (line) VALUES (?)"
SLOW = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 400000) "
        "INSERT INTO seen (line) SELECT ? FROM n WHERE i = 400000")


def line(sql, number, **fields):
    return (json.dumps({"statements": [{"sql": sql, "params": [number]}], "timeout_ms": 30000, **fields}) + "\n").encode()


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


@pytest.mark.parametrize("through", ["n1", "n2"])
@pytest.mark.parametrize("kind", ["repeated keys", "slow now and then"])
def test_lines_are_still_committed_together(make_cluster, through, kind):
    cluster = make_cluster(3)
    cluster["n1"].must_write(TABLE)
    counted = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?) "
               "INSERT INTO seen (line) SELECT max(i) FROM n")
    if kind == "repeated keys":
        lines = [line(QUICK, i // 2, idempotency_key=f"k{i // 2}") for i in range(4000)]
    else:
        lines = [line(counted, 200_000 if i % 500 == 100 else 1) for i in range(4000)]
    *outcomes, end = stream(cluster[through], b"".join(lines))
    assert end["applied"] == 4000
    assert len({outcome["index"] for outcome in outcomes}) < 600


def test_lines_that_wait_in_vain_blame_no_leader(make_cluster):
    cluster = make_cluster(3, flags=PATIENT)
    cluster["n1"].must_write(TABLE)
    lines = [line(QUICK, 0)] * 100 + ([line(SLOW, 0)] * 3 + [line(QUICK, 0, timeout_ms=100)] * 20) * 3
    assert "leader changed" not in json.dumps(stream(cluster["n2"], b"".join(lines)))
    assert "leader changed" not in cluster["n1"].log()


@pytest.mark.parametrize("has_keys", [False, True])
def test_a_restore_holds_up_no_line_until_its_deadline(make_cluster, has_keys):
    cluster = make_cluster(3, flags=PATIENT)
    cluster["n1"].must_write(TABLE)
    backup = cluster["n1"].request("GET", "/v1/backup").content

    def body(pool):
        restored, rounds_after = None, 0
        for first in itertools.count(0, 50):
            yield b"".join(line(QUICK, i, **({"idempotency_key": f"k{i}"} if has_keys else {}))
                           for i in range(first, first + 50))
            time.sleep(0.002 if restored is None or not restored.done() else 0.02)
            restored = restored or pool.submit(requests.post, cluster["n1"].url + "/v1/restore", data=backup, timeout=60,
                                               headers={"Content-Type": "application/octet-stream"})
            rounds_after += restored.done()
            if rounds_after == 20:
                restores.append(restored.result())
                return

    restores = []
    with concurrent.futures.ThreadPoolExecutor() as pool:
        *outcomes, _ = stream(cluster["n2"], body(pool))
    assert restores[0].status_code == 200
    assert "deadline" not in json.dumps([outcome for outcome in outcomes if "error" in outcome])
    restored_at = restores[0].json()["index"]
    seen = lines_seen(cluster["n2"])
    assert seen == sorted(set(seen))
    assert {i for i, outcome in enumerate(outcomes) if outcome.get("index", 0) > restored_at} <= set(seen)
