"""The log is trimmed although no node runs for long."""

import time

import pytest
from processes import PATIENT
from tenants import QUICK_STOP, Tenants

from tests.harness.waiting import eventually

# A node flushes after 32 MiB.
MIB_OF_A_RUN, RUNS = 20, 5
# After 2 s without a write, it stores its catalog. It does not count those entries again after a restart.
QUIET_S = 2.5
SHORT_LOG_BYTES = 70 * 2**20


def write_a_run(tenants, database):
    for _ in range(MIB_OF_A_RUN // 2):
        tenants.write(database, "UPDATE large SET value = randomblob(2 << 20)")


def await_short_logs(nodes):
    eventually(lambda: all(node.log_bytes() < SHORT_LOG_BYTES for node in nodes),
               lambda: [node.log_bytes() for node in nodes])


@pytest.mark.parametrize("database", ["main", "shop"])
def test_a_follower_that_keeps_restarting_does_not_hold_the_log(make_cluster, database):
    cluster = make_cluster(flags=[*PATIENT, *QUICK_STOP])
    tenants = Tenants(cluster, *{database} - {"main"})
    tenants.write(database, "CREATE TABLE large AS SELECT NULL AS value")
    follower = cluster.others(cluster.leader())[0]
    for _ in range(RUNS):
        write_a_run(tenants, database)
        tenants.check(follower)
        time.sleep(QUIET_S)
        follower.kill()
        cluster.start_node(follower)
    tenants.add()
    tenants.check()
    await_short_logs(cluster.others(follower))
    # The leader names each cut once, so a node that was down just then follows with the next.
    for _ in range(RUNS):
        if follower.log_bytes() >= SHORT_LOG_BYTES:
            write_a_run(tenants, database)
    await_short_logs([follower])
