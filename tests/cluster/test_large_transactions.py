"""A transaction that changes hundreds of megabytes goes into the log part by part: no node has much of it in memory."""

import threading

import pytest
from processes import PATIENCE_S, PATIENT, wait_until

from tests.harness.events import memory_bytes

ROWS = 150_000
ROW_BYTES = 1_000
# What a statement changes may have to be undone if it fails: the columns have constraints.
TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, n INTEGER NOT NULL CHECK (n >= 0), text TEXT NOT NULL)"
FILL = (f"INSERT INTO item WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r LIMIT {ROWS}) "
        f"SELECT n, 0, printf('%0{ROW_BYTES}d', n) FROM r")
# Changes most bytes of each row, because the log carries only those that change.
UPDATE = f"UPDATE item SET n = n + 1, text = printf('%.{ROW_BYTES}c', 'x')"
TIMEOUT_S = 110
FLAGS = [*PATIENT, "--statement-time-ms", "100000"]
# A leader has the caches of its draft and of its copy.
MOST_MEBIBYTES = 360


def write(leader, sql, mode):
    return leader.request("POST", "/v1/transactions", {"statements": [{"sql": sql}], "mode": mode,
                                                       "timeout_ms": TIMEOUT_S * 1000}, timeout_s=TIMEOUT_S + 10)


def most_memory(node):
    """The most that the process has ever had, in MiB."""
    return memory_bytes(node, "VmHWM") // 2**20


def check_memory(cluster):
    used = {node.id: most_memory(node) for node in cluster}
    print(f"MiB of memory at most: {used}")
    assert max(used.values()) < MOST_MEBIBYTES, used


@pytest.mark.parametrize("mode", ["quorum", "dual_write"])
def test_a_large_transaction_needs_little_memory(make_cluster, mode):
    cluster = make_cluster(flags=FLAGS)
    leader = cluster.leader()
    leader.must_write(TABLE)
    assert write(leader, FILL, mode).status_code == 200
    away = cluster.others(leader)[0]
    before = leader.status()["commit_index"]
    answers = []
    writer = threading.Thread(target=lambda: answers.append(write(leader, UPDATE, mode)))
    writer.start()
    # Some parts are in the log, and many are to come.
    assert wait_until(lambda: leader.status()["commit_index"] >= before + 5, PATIENCE_S, 0.01)
    away.kill()
    writer.join()
    cluster.start_node(away)
    cluster.wait_ready()
    if mode == "quorum":
        assert answers[0].status_code == 200, answers[0].text
    else:
        assert answers[0].json()["outcome"] == "not_applied", answers[0].text
        assert write(leader, UPDATE, mode).status_code == 200
    cluster.check_equal()
    for node in cluster:
        assert node.rows("SELECT count(*), sum(n) FROM item", consistency="local") == [[ROWS, ROWS]]
    check_memory(cluster)


def test_a_long_transaction_gives_way_to_what_other_processes_send(shared_cluster):
    leader = shared_cluster.leader()
    follower = shared_cluster.others(leader)[0]
    leader.must_write("CREATE TABLE IF NOT EXISTS queue (a)")
    over = threading.Event()

    def write():
        while not over.is_set():
            follower.write("INSERT INTO queue VALUES (1)")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"
        answer = leader.write("INSERT INTO queue VALUES (0)", endless).json()
    finally:
        over.set()
        writer.join()
    assert answer["code"] == "statement_timeout" and "while others waited" in answer["detail"], answer
