"""What a libSQL client without a retry loop sees when the leader dies, or loses its majority."""

import concurrent.futures
import time

import libsql_stream
import pytest

LONG_HOLDS = ["--turn-silence-ms", "60000", "--turn-time-ms", "60000", "--default-timeout-ms", "60000"]


class Connection(libsql_stream.Connection):
    def read_hot(self):
        self.run("BEGIN IMMEDIATE")
        return self.number("SELECT value FROM hot")

    def add_to(self, value):
        self.run(f"UPDATE hot SET value = {value + 1}")
        self.run("COMMIT")


@pytest.mark.parametrize("early_lock_release", ["off", "on"])
def test_the_holder_goes_first_under_a_new_leader(make_cluster, early_lock_release):
    cluster = make_cluster(flags=[*LONG_HOLDS, "--early-lock-release", early_lock_release])
    leader = cluster.leader()
    leader.must_write("CREATE TABLE hot AS SELECT 0 AS value")
    followers = list(cluster.others(leader))
    holder = Connection(followers[0])
    seen = holder.read_hot()
    for sql in ("SAVEPOINT a", "DELETE FROM hot", "ROLLBACK TO a"):
        holder.run(sql)

    def add(node):
        connection = Connection(node)
        connection.add_to(connection.read_hot())

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        waiting = [pool.submit(add, node) for node in followers * 4]
        time.sleep(0.5)
        leader.kill()
        holder.add_to(seen)
        for each in waiting:
            each.result()
    assert followers[1].rows("SELECT value FROM hot") == [[9]]


def test_a_batch_that_meets_its_deadline_is_neither_skipped_nor_rolled_back(make_cluster):
    cluster = make_cluster(flags=["--default-timeout-ms", "1000", "--election-timeout-ms", "3000"])
    leader = cluster.leader()
    leader.must_write("CREATE TABLE item (value)", timeout_ms=30_000)
    sqls = ["BEGIN IMMEDIATE", "INSERT INTO item VALUES (1)", "INSERT INTO item VALUES (2)", "COMMIT"]
    steps = [{"stmt": {"sql": sql}, "condition": {"type": "ok", "step": i - 1}} for i, sql in enumerate(sqls)]
    del steps[0]["condition"]
    steps.append({"stmt": {"sql": "ROLLBACK"}, "condition": {"type": "not", "cond": {"type": "ok", "step": 3}}})
    for node in cluster.others(leader):
        node.pause()
    try:
        result = Connection(leader).send({"type": "batch", "batch": {"steps": steps}})
    finally:
        for node in cluster.others(leader):
            node.resume()
    assert (result["type"], result["error"]["code"]) == ("error", "SQLITE_INTERRUPT")
    assert leader.rows("SELECT count(*) FROM item", timeout_ms=30_000) in ([[0]], [[2]])
