"""`main` has the spare copy of the users, and records the changes of members. Its troubles must not spread."""

from concurrent.futures import ThreadPoolExecutor

from processes import PATIENCE_S, PATIENT, Node, wait_until
from tenants import QUICK_STOP, Tenants, attempt, catalog_of, remove_log
from test_any_database import MakeCluster, spoil_state
from test_cluster_state import ENDLESS, busy_ticks, change_state, check_state
from test_databases_recover import keep

from tests.harness.commands import quorate


def stop_with_users(tenants: Tenants) -> Node:
    [node] = tenants.cluster
    tenants.add()
    change_state(node)
    assert wait_until(lambda: "_cluster_accounts" in node.request("POST", "/v1/cluster/verify", {}).text, PATIENCE_S)
    assert wait_until(catalog_of(node).exists, PATIENCE_S)
    tenants.cluster.stop()
    return node


def test_the_catalog_replaces_lost_users(make_cluster: MakeCluster) -> None:
    cluster = make_cluster(1, QUICK_STOP)
    node = stop_with_users(Tenants(cluster))
    recover = ["recover", *node.command(*cluster.members_flag())[2:], "--keep", node.id, "--yes"]
    spoil_state(node.database)
    quorate(*recover)
    cluster.start()
    cluster.wait_writable(node, "UPDATE item SET number = 7")
    check_state(node)
    assert node.rows("SELECT number FROM item") == [[7]]
    cluster.stop()

    # Only the new spare copy is left.
    catalog_of(node).unlink()
    remove_log(node)
    quorate(*recover, "--only-main")
    cluster.start()
    assert node.rows("SELECT number FROM item") == [[7]]
    assert attempt(node, "POST", "/v1/query", {"sql": "SELECT 1"}).status_code == 401


def test_nobody_gets_in_without_the_catalog_and_the_spare_copy(make_cluster: MakeCluster) -> None:
    cluster = make_cluster(1, QUICK_STOP)
    node = stop_with_users(Tenants(cluster))
    # The new log cannot take the place of the catalog.
    assert keep(cluster, node).returncode == 0
    catalog_of(node).unlink()
    spoil_state(node.database)
    assert "users and tokens" in keep(cluster, node, "--only-main").stderr
    cluster.start_node(node)
    node.wait_unready("data.db-state")
    query = {"sql": "SELECT 1", "consistency": "local", "timeout_ms": 200}
    assert attempt(node, "POST", "/v1/query", query).status_code == 503


def test_lasting_damage_is_checked_once(make_cluster: MakeCluster) -> None:
    cluster = make_cluster(1, [*QUICK_STOP, "--restart-delay-ms", "30000"])
    tenants, [node] = Tenants(cluster, "shop"), cluster
    [[page]] = tenants.rows("main", "SELECT rootpage FROM sqlite_master WHERE name = 'item'")
    cluster.stop()
    with node.database.open("r+b") as file:
        file.seek((page - 1) * 4096)
        file.write(b"\xff" * 4096)
    node.start()

    def rests() -> bool:
        tenants.add("shop")
        attempt(node, "POST", "/v1/transactions", {"statements": [{"sql": "DELETE FROM item"}], "timeout_ms": 500})
        return "do not match their checksums" in node.request("GET", "/readyz").text
    assert wait_until(rests, PATIENCE_S)
    assert "is used again" not in node.log()


def test_a_schema_change_makes_way_for_a_degrade(make_cluster: MakeCluster) -> None:
    cluster = make_cluster(flags=[*PATIENT, *QUICK_STOP, "--mode", "dual_write", "--dual-write-degrade", "true",
                                  "--degrade-after-ms", "1000"])
    tenants, leader = Tenants(cluster, "shop"), cluster.leader()
    with ThreadPoolExecutor(1) as pool:
        try:
            before = busy_ticks(leader)
            running = pool.submit(attempt, leader, "POST", "/v1/transactions",
                                  {"statements": [{"sql": ENDLESS}], "timeout_ms": 60_000})
            assert wait_until(lambda: running.done() or busy_ticks(leader) > before + 20, PATIENCE_S)
            cluster.others(leader)[0].kill()
            tenants.add("shop")
            assert not running.done()
        finally:
            leader.kill()
