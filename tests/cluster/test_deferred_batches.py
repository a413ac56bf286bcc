"""A database that is written often and not read keeps its latest batches in memory. No client may notice."""

import concurrent.futures
import contextlib
import os
import random
import sqlite3

import requests
from chaos.power_cut import PowerSupply, compile_library
from processes import HTTP_TIMEOUT_S, PATIENCE_S, PATIENT, wait_until
from tenants import QUICK_STOP, SIGNS_OF_DAMAGE, Tenants, attempt
from test_databases_recover import keep

POWER_CUTS = int(os.environ.get("QUORATE_TEST_POWER_CUTS", "2"))
# Deferring begins after 32.
BURST = 50
WRITE = "/db/shop/v1/transactions"


def insert(node, number):
    """Returns the index, or None."""
    body = {"statements": [{"sql": f"INSERT INTO item VALUES ('shop', {number}, randomblob(300))"}]}
    with contextlib.suppress(requests.RequestException):
        response = node.session.post(node.url + WRITE, json=body, timeout=HTTP_TIMEOUT_S,
                                     headers={"Idempotency-Key": f"key {number}"})
        return response.json()["index"] if response.status_code == 200 else None
    return None


def must_insert(node, number):
    index = wait_until(lambda: insert(node, number), PATIENCE_S)
    assert index, node.log()
    return index


def burst(tenants, node, count=BURST):
    """Returns the index of each new number."""
    first = tenants.counts["shop"]
    tenants.counts["shop"] += count
    return {number: must_insert(node, number) for number in range(first, first + count)}


def rows_in_file(tenants, node):
    with contextlib.closing(sqlite3.connect(f"file:{tenants.file(node, 'shop')}?mode=ro", uri=True)) as database:
        return database.execute("SELECT count(*) FROM item").fetchone()[0]


def test_retries_reads_forks_and_files_have_every_write(make_cluster):
    cluster = make_cluster(3, [*QUICK_STOP, *PATIENT])
    tenants = Tenants(cluster, "shop")
    leader = cluster.leader()
    number, index = burst(tenants, leader).popitem()
    assert must_insert(leader, number) == index
    tenants.check()

    burst(tenants, leader)
    tenants.create_empty("fork", **{"from": "shop"})
    assert len(tenants.rows("fork")) == tenants.counts["shop"]

    burst(tenants, leader)
    tenants.send("POST", WRITE, {"statements": [{"sql": "UPDATE item SET filling = 1"}], "mode": "dual_write"})
    burst(tenants, leader)
    assert wait_until(lambda: {rows_in_file(tenants, node) for node in cluster} == {tenants.counts["shop"]}, PATIENCE_S)
    tenants.check_equal()

    # Only the present leader is sure to know of the last commit when all stop.
    leader = cluster.leader()
    burst(tenants, leader)
    cluster.stop()
    assert rows_in_file(tenants, leader) == tenants.counts["shop"]


def test_a_read_does_not_wait_for_a_long_write(make_cluster):
    cluster = make_cluster(2, [*QUICK_STOP, *PATIENT, "--statement-time-ms", "60000", "--default-timeout-ms", "60000"])
    tenants = Tenants(cluster, "shop")
    node = cluster.leader()
    endless = "DELETE FROM item WHERE 0 IN (WITH n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT i FROM n)"
    burst(tenants, node)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        writing = pool.submit(attempt, node, "POST", WRITE, {"statements": [{"sql": endless}]})
        concurrent.futures.wait([writing], 0.05)
        assert len(tenants.rows("shop")) == tenants.counts["shop"]
        assert not writing.done()
        node.kill()


def test_the_only_copy_keeps_every_write_if_another_program_changes_it(make_cluster):
    cluster = make_cluster(1, QUICK_STOP)
    [node] = cluster
    tenants = Tenants(cluster, "shop")
    # The retry is answered once the last batch is applied, and is no read.
    must_insert(node, max(burst(tenants, node)))
    with contextlib.closing(sqlite3.connect(tenants.file(node, "shop"), timeout=PATIENCE_S)) as database, database:
        database.execute("UPDATE item SET filling = 1")
    node.wait_log("database shop", "do not match their checksums")
    cluster.stop()
    assert keep(cluster, node).returncode == 0
    cluster.start()
    assert len(tenants.rows("shop")) == tenants.counts["shop"]
    tenants.add("shop")
    tenants.check()


def test_the_size_limit_counts_the_results_of_deferred_batches(make_cluster):
    limit_bytes, result_bytes = 4 * 1024 * 1024, 40_000
    tenants = Tenants(make_cluster(2, [*QUICK_STOP, *PATIENT]))
    tenants.create_empty("shop", max_bytes=limit_bytes)
    tenants.write("shop", "CREATE TABLE counter AS SELECT 0 AS n")
    leader = tenants.cluster.leader()
    body = {"statements": [{"sql": f"UPDATE counter SET n = n + 1 RETURNING printf('%.{result_bytes}c', 'x') AS x"}]}
    for number in range(limit_bytes // result_bytes + 1):
        response = tenants.send("POST", WRITE, body, (200, 413), key=f"key {number}", node=leader)
    assert response.json().get("reason") == "database_full"


def test_power_cuts_keep_rows_and_keys_together(make_cluster, tmp_path, request):
    chance = random.Random(3)
    # The log is cut about every 40 writes.
    cluster = make_cluster(3, [*QUICK_STOP, "--log-retain-bytes", "30000"], start=False)
    library = compile_library()
    for node in cluster:
        node.shim = PowerSupply(library, node.volume.path)
        request.addfinalizer(node.shim.close)
    tenants = Tenants(cluster.start(), "shop")
    for _ in range(POWER_CUTS):
        acknowledged = burst(tenants, cluster.leader(), chance.randint(BURST, 2 * BURST))
        for node in cluster:
            node.kill()
        for node in cluster:
            node.shim.cut(chance)
        leader = cluster.start().leader()
        assert {number: must_insert(leader, number) for number in acknowledged} == acknowledged
    tenants.check_equal()
    for node in cluster:
        assert [sign for sign in SIGNS_OF_DAMAGE if sign in node.log_path.read_text()] == []
