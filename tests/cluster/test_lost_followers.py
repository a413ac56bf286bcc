"""A follower is lost while its clients' transactions have the write lock, or wait for it."""

import concurrent.futures
import contextlib
import re
import time

import pytest
import requests
from processes import PATIENCE_S

from tests.harness.waiting import wait_until

SILENCE_S = 4
WAITING = 6
ADD = "UPDATE hot SET value = value + 1"


def step(node, sql, earlier=None, **fields):
    body = {"statements": [{"sql": sql}], "timeout_ms": 50_000, **fields}
    if earlier:
        body["state"] = earlier["state"]
    response = requests.post(node.url + "/v1/transactions/interactive", json=body, timeout=60)
    assert response.status_code == 200, response.text
    return response.json()


def queued(leader):
    return int(re.search(r"^quorate_node_queued_writes\S* (\d+)", leader.request("GET", "/metrics").text, re.M)[1])


@pytest.mark.parametrize("fault", ["kill", "pause"])
def test_transactions_on_other_nodes_keep_their_time(make_cluster, fault):
    cluster = make_cluster(flags=["--turn-silence-ms", SILENCE_S * 1000, "--turn-time-ms", "60000",
                                  "--election-timeout-ms", "3000"])
    leader, healthy, lost = cluster.wait_leader("n1"), cluster["n2"], cluster["n3"]
    leader.must_write("CREATE TABLE hot AS SELECT 0 AS value")

    def open_in_vain():
        with contextlib.suppress(requests.exceptions.ConnectionError):
            step(lost, ADD)

    with concurrent.futures.ThreadPoolExecutor(WAITING + 1) as pool:
        try:
            step(lost, ADD)
            for _ in range(WAITING):
                pool.submit(open_in_vain)
            assert wait_until(lambda: queued(leader) == WAITING, PATIENCE_S)
            getattr(lost, fault)()
            opened = step(healthy, "SELECT value FROM hot")
            rival = pool.submit(leader.must_write, ADD, timeout_ms=50_000)
            # Longer than the limit, had it been halved.
            time.sleep(0.6 * SILENCE_S)
            step(healthy, ADD, opened, commit=True)
            rival.result()
        finally:
            lost.kill()
    assert leader.rows("SELECT value FROM hot") == [[2]]
