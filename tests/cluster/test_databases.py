"""Further databases on real processes: failures, new nodes, and damage to the files of single databases."""

import os
import random
import stat

import pytest
from chaos.power_cut import PowerSupply, compile_library
from processes import BINARY, PATIENCE_S, PATIENT, wait_until
from tenants import FORGETFUL, QUICK_STOP, SIGNS_OF_DAMAGE, Tenants, attempt, catalog_of, directory_of, remove_log

POWER_CUTS = int(os.environ.get("QUORATE_TEST_POWER_CUTS", "2"))
MOST_FLUSHES = 80


def test_nothing_is_on_disk_before_the_first_and_only_its_owner_reads_it(make_cluster):
    cluster = make_cluster(1, QUICK_STOP)
    [node] = cluster
    tenants = Tenants(cluster)
    cluster.stop()
    assert not directory_of(node).exists()
    cluster.start()
    tenants.create("shop")
    tenants.wait_checkpoint(node)
    cluster.stop()
    for path in (catalog_of(node), directory_of(node), *tenants.files(node, "shop")):
        assert path.stat().st_mode & (stat.S_IRWXG | stat.S_IRWXO) == 0, path


@pytest.mark.parametrize("mode", ["quorum", "dual_write"])
def test_they_survive_a_killed_leader_and_restarts(make_cluster, mode):
    degrading = ["--dual-write-degrade", "true", "--degrade-after-ms", "200"]
    cluster = make_cluster(flags=[*FORGETFUL, "--mode", mode, *degrading])
    tenants = Tenants(cluster, "a", "b", "c")
    leader = cluster.leader()
    leader.kill()
    tenants.add()
    tenants.create("d")
    leader.start()
    tenants.check()
    tenants.add()
    for node in cluster:
        node.kill()
    cluster.start()
    tenants.add()
    cluster.stop()
    cluster.start()
    tenants.check_equal()


def test_a_new_node_fetches_all_while_some_come_and_go(make_cluster):
    cluster = make_cluster(2, FORGETFUL)
    tenants = Tenants(cluster, *(f"old{number}" for number in range(6)))
    tenants.create_empty("unused")
    tenants.add(times=3)
    new = cluster.add("n3")
    cluster.join(new, cluster["n1"])
    new.wait_log("belongs to cluster")
    for number in range(3):
        tenants.create(f"new{number}")
        tenants.delete(f"old{number}")
        tenants.add("old5")
    tenants.check_equal()
    cluster.wait_members("n1", "n2", "n3")
    cluster["n1"].kill()
    assert tenants.names() == {*tenants.counts, "unused"} and tenants.rows("unused", "SELECT 1") == [[1]]
    assert wait_until(lambda: not any(tenants.files(new, f"old{number}") for number in range(3)), PATIENCE_S)


def test_bad_files_are_repaired_while_the_other_databases_serve(make_cluster):
    cluster = make_cluster(flags=FORGETFUL)
    tenants = Tenants(cluster, "sound", "damaged", "removed", "older", "foreign", "stateless")
    node = cluster["n3"]
    tenants.check(node)
    assert node.terminate() == 0
    older = tenants.read_files(node, "older")
    node.start()
    tenants.add("older", "sound", times=5)
    tenants.check(node)
    assert node.terminate() == 0
    tenants.damage(node, "damaged")
    tenants.replace_files(node, "removed", {})
    tenants.replace_files(node, "older", older)
    tenants.replace_files(node, "foreign", tenants.read_files(node, "sound"))
    tenants.file(node, "stateless").with_suffix(".db-state").unlink()
    sound = tenants.file(node, "sound").stat().st_ino
    node.start()
    tenants.add("sound", "main")
    tenants.check(node)
    tenants.add()
    tenants.check_equal()
    assert tenants.file(node, "sound").stat().st_ino == sound


def test_a_missing_file_is_noticed_although_its_database_is_not_used(make_cluster):
    cluster = make_cluster(flags=FORGETFUL)
    tenants = Tenants(cluster, "idle")
    tenants.check()
    for node in cluster:
        tenants.wait_checkpoint(node)
    for node in cluster:
        assert node.terminate() == 0
        tenants.replace_files(node, "idle", {})
        node.start()
        node.wait_log("database idle", "has no copy")
        cluster.wait_ready()
        assert wait_until(lambda: states_in(cluster) == {"running"}, PATIENCE_S)
    tenants.check_equal()
    cluster.stop()
    for node in cluster:
        tenants.replace_files(node, "idle", {})
        node.start()
    assert wait_until(lambda: states_in(cluster) == {"repairing"}, PATIENCE_S)
    assert not any(node["safe_to_stop"]["ok"] for node in tenants.send("GET", "/v1/cluster").json()["nodes"])
    tenants.add("main")
    tenants.delete("idle")
    assert wait_until(lambda: states_in(cluster) == {"running"}, PATIENCE_S)


def states_in(cluster):
    response = attempt(cluster.leader(), "GET", "/v1/cluster")
    return {node["state"] for node in response.json()["nodes"]} if response else set()


def test_two_nodes_with_damage_in_different_databases_serve_both(make_cluster):
    cluster = make_cluster(2, FORGETFUL)
    tenants = Tenants(cluster, "a", "b")
    tenants.check()
    cluster.stop()
    tenants.damage(cluster["n1"], "a")
    tenants.replace_files(cluster["n2"], "b", {})
    cluster.start()
    tenants.add()
    tenants.check_equal()


def test_readyz_shows_neither_the_name_of_a_damaged_database_nor_the_cause(make_cluster):
    cluster = make_cluster(2, FORGETFUL)
    tenants = Tenants(cluster, "private")
    tenants.check()
    for node in cluster:
        tenants.wait_checkpoint(node)
    cluster.stop()
    # With both copies damaged, neither is repaired.
    for node in cluster:
        tenants.damage(node, "private")
    cluster.start()
    node = cluster["n1"]
    query = {"sql": "SELECT * FROM item", "consistency": "local", "timeout_ms": 500}
    attempt(node, "POST", "/db/private/v1/query", query)
    cluster["n2"].kill()

    def readyz():
        return node.request("GET", "/readyz").json().get("detail", "")
    assert wait_until(lambda: tenants.ids["private"] in readyz(), PATIENCE_S), readyz()
    detail = readyz()
    assert f"the database with the id {tenants.ids['private']}. The node's log says why." in detail
    assert "private" not in detail and "checksum" not in detail
    node.wait_log("database private", "is quarantined")


def test_a_lost_catalog_or_log_is_replaced(make_cluster):
    cluster = make_cluster(flags=FORGETFUL)
    tenants = Tenants(cluster, "a", "b")
    tenants.add(times=3)
    tenants.check()
    cluster.stop()
    catalog_of(cluster["n1"]).unlink()
    catalog_of(cluster["n2"]).write_bytes(catalog_of(cluster["n2"]).read_bytes()[:-1])
    cluster.start()
    tenants.add()
    tenants.check()
    node = cluster["n3"]
    assert node.terminate() == 0
    remove_log(node)
    node.start()
    tenants.add()
    tenants.check_equal()
    # Nothing shows which timeline the files of a node without a log are from.
    [aside] = directory_of(node).glob("before-*")
    assert {path.name for path in aside.glob("*.db")} == {tenants.file(node, name).name for name in "ab"}


def test_a_witness_keeps_the_entries_that_a_data_node_has_missed(make_cluster):
    cluster = make_cluster(2, QUICK_STOP, start=False)
    witness = cluster.add_witness()
    cluster.initial.append(witness)
    for node in cluster.initial:
        node.start(node.command(*cluster.members_flag(), *QUICK_STOP))
    cluster.wait_ready()
    tenants = Tenants(cluster, "a")
    tenants.check()
    refused = attempt(witness, "PUT", "/v1/databases/fork", {"from": "a"})
    assert refused.status_code == 503 and "is a witness" in refused.text, refused.text
    assert any(f"such as {node.id} at http" in refused.text for node in cluster), refused.text
    cluster["n2"].kill()
    tenants.create("b")
    tenants.add()
    cluster["n1"].kill()
    cluster["n2"].start()
    tenants.add()
    tenants.check(cluster["n2"])
    assert not list(witness.volume.path.rglob("*.db"))


def test_a_deleted_database_leaves_no_files_even_on_a_node_that_was_away(make_cluster):
    cluster = make_cluster(flags=FORGETFUL)
    tenants = Tenants(cluster, "gone", "stays")
    tenants.check()
    away = cluster["n3"]
    assert away.terminate() == 0 and tenants.files(away, "gone")
    tenants.delete("gone")
    tenants.add("stays", times=10)
    away.start()
    tenants.check()
    assert wait_until(lambda: not any(tenants.files(node, "gone") for node in cluster), PATIENCE_S)


def test_one_process_is_split_into_three(make_cluster):
    cluster = make_cluster(flags=QUICK_STOP, start=False)
    first = cluster["n1"]
    first.start([BINARY, "serve", "--listen", f"{first.address}:{first.http_port}",
                 *(flag for node in cluster for flag in ("--db", node.database))])
    cluster.wait_ready(first)
    tenants = Tenants(cluster, "a", "b")
    assert first.terminate() == 0
    cluster.start()
    tenants.add()
    tenants.check_equal()


def test_open_databases_fit_the_limit_on_open_files(make_cluster):
    cluster = make_cluster(1, QUICK_STOP, start=False)
    [node] = cluster
    node.start(["prlimit", "--nofile=300", *node.command(*cluster.members_flag(), *QUICK_STOP)])
    cluster.wait_ready()
    node.wait_log("at most 6 databases are kept open")
    Tenants(cluster, *(f"t{number}" for number in range(30))).check()


def work_until_one_ends(cluster, tenants, chance):
    """Each write is retried with its key, also across a cut, until it is acknowledged."""
    names = [name for name in tenants.counts for _ in range(3)]
    chance.shuffle(names)

    def is_over():
        while names:
            name = names[-1]
            body = {"statements": [{"sql": tenants.next_row(name)}], "timeout_ms": 1000}
            response = attempt(cluster["n1"], "POST", f"/db/{name}/v1/transactions", body, f"{tenants.counts[name]}")
            if response is None or response.status_code != 200:
                break
            tenants.counts[names.pop()] += 1
        return not names or not all(node.is_running for node in cluster)
    assert wait_until(is_over, PATIENCE_S), cluster.log_tails()


@pytest.mark.parametrize("size", [1, 3])
def test_power_cuts_lose_nothing_and_damage_nothing(make_cluster, tmp_path, request, size):
    chance = random.Random(size)
    cluster = make_cluster(size, FORGETFUL, start=False)
    library = compile_library()
    for node in cluster:
        node.shim = PowerSupply(library, node.volume.path)
        request.addfinalizer(node.shim.close)

    def cut_power():
        for node in cluster:
            node.kill()
        for node in cluster:
            node.shim.cut(chance)
            node.shim.cut_at = 0

    tenants = Tenants(cluster.start(), "a", "t0")
    for number in range(1, POWER_CUTS + 1):
        cut_power()
        chance.choice(list(cluster)).shim.cut_at = chance.randint(1, MOST_FLUSHES)
        for node in cluster:
            node.start()
        work_until_one_ends(cluster, tenants, chance)
        cut_power()
        cluster.start()
        work_until_one_ends(cluster, tenants, chance)
        tenants.delete(f"t{number - 1}")
        tenants.create(f"t{number}")
    cut_power()
    cluster.start()
    tenants.check_equal()
    assert tenants.names() == set(tenants.counts)
    for node in cluster:
        lines = node.log_path.read_text().splitlines()
        assert [line for line in lines if any(sign in line for sign in SIGNS_OF_DAMAGE)] == []


def test_a_fork_through_a_follower_has_its_size(make_cluster):
    cluster = make_cluster(3, PATIENT)
    leader = cluster.leader()
    leader.must_write("CREATE TABLE t AS SELECT randomblob(140000) AS b")
    follower = next(node for node in cluster if node is not leader)
    for number in range(12):
        response = follower.request("PUT", f"/v1/databases/fork{number}", {"from": "main"})
        assert response.status_code == 201 and response.json()["bytes"] > 140_000, response.text
