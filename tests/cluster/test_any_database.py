"""`main` and a further database meet the same faults, and neither holds the other up.

QUORATE_TEST_ALL_FAULTS=1 tries each fault on the leader and on a follower, after a stop and after a kill.
"""

import contextlib
import os
import sqlite3
import threading
from collections.abc import Callable
from pathlib import Path

import pytest
import requests
from processes import HTTP_TIMEOUT_S, PATIENCE_S, PATIENT, Cluster, Node, wait_until
from tenants import FORGETFUL, QUICK_STOP, Tenants, attempt, directory_of
from test_databases_recover import keep

MakeCluster = Callable[..., Cluster]
IS_THOROUGH = os.environ.get("QUORATE_TEST_ALL_FAULTS") == "1"
STOPS = ["kill", "terminate"]
OTHER = {"main": "shop", "shop": "main"}
ENDLESS = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) "
           "INSERT INTO item SELECT 'x', i, 0 FROM n WHERE i < 0")
both = pytest.mark.parametrize("name", OTHER)


def file_of(tenants: Tenants, node: Node, name: str) -> Path:
    return node.database if name == "main" else tenants.file(node, name)


def remove(file: Path, suffix: str = "") -> None:
    for ending in ("", "-wal", "-shm"):
        Path(f"{file}{suffix}{ending}").unlink(missing_ok=True)


def lose_state(file: Path) -> None:
    remove(file, "-state")


def spoil_state(file: Path) -> None:
    lose_state(file)
    Path(f"{file}-state").write_bytes(b"no database " * 1000)


def spoil(file: Path) -> None:
    remove(file)
    file.write_bytes(b"no database " * 1000)


def edit(file: Path) -> None:
    with contextlib.closing(sqlite3.connect(file, timeout=PATIENCE_S)) as database, database:
        database.execute("UPDATE item SET filling = randomblob(10)")


def vacuum(file: Path) -> None:
    edit(file)
    with contextlib.closing(sqlite3.connect(file, timeout=PATIENCE_S)) as database:
        database.execute("VACUUM")


def with_cut_log(cluster: Cluster) -> Tenants:
    """The log alone can rebuild neither database."""
    tenants = Tenants(cluster, "shop")
    tenants.add(times=8)
    tenants.check()
    return tenants


@both
@pytest.mark.parametrize("stop", STOPS if IS_THOROUGH else STOPS[1:])
@pytest.mark.parametrize("victim", ["n1", "n2"] if IS_THOROUGH else ["n2"])
def test_bad_files_are_replaced(make_cluster: MakeCluster, name: str, victim: str, stop: str) -> None:
    cluster = make_cluster(flags=FORGETFUL)
    tenants, node = with_cut_log(cluster), cluster[victim]
    for fault in (lose_state, spoil, edit, vacuum, *((remove, spoil_state) if IS_THOROUGH else ())):
        getattr(node, stop)()
        fault(file_of(tenants, node, name))
        node.start()
        tenants.add()
        assert wait_until(lambda: tenants.compare_copies(name)["equal"], PATIENCE_S), fault
        tenants.check()


def test_the_only_copy_continues_after_a_vacuum(make_cluster: MakeCluster) -> None:
    cluster = make_cluster(1, FORGETFUL)
    tenants, [node] = with_cut_log(cluster), cluster
    node.terminate()
    # Only in a further database does a VACUUM leave a sign that tells it from damage.
    vacuum(tenants.file(node, "shop"))
    node.start()
    tenants.add()
    tenants.check()
    assert wait_until(lambda: tenants.compare_copies("shop")["equal"], PATIENCE_S)
    assert not list(node.volume.path.rglob("*.damaged*"))


def test_the_only_copy_is_rebuilt_if_it_was_vacuumed_after_a_kill(make_cluster: MakeCluster) -> None:
    cluster = make_cluster(1, QUICK_STOP)
    tenants, [node] = Tenants(cluster, "shop"), cluster
    node.terminate()
    node.start()
    tenants.add()
    node.kill()
    vacuum(tenants.file(node, "shop"))
    node.start()
    tenants.add()
    tenants.check()


@both
def test_a_repair_and_a_restore_leave_the_node_running(make_cluster: MakeCluster, name: str) -> None:
    cluster = make_cluster(flags=[*PATIENT, *QUICK_STOP])
    tenants = with_cut_log(cluster)
    for node in cluster:
        edit(file_of(tenants, node, name))
        tenants.add()
        node.wait_log(f"database {name}", "installs a snapshot")
        tenants.check()
    export, count = tenants.send("GET", f"/db/{name}/v1/backup").content, tenants.counts[name]
    tenants.add()
    restored = requests.post(f"{cluster.leader().url}/db/{name}/v1/restore", data=export, timeout=HTTP_TIMEOUT_S,
                             headers={"Content-Type": "application/octet-stream"})
    assert restored.status_code == 200, restored.text
    tenants.counts[name] = count
    tenants.add()
    tenants.check_equal()
    assert [node.name for node in cluster if "is up again" in node.log()] == []


def check_the_rest_works(tenants: Tenants, name: str) -> None:
    """Ends with the first user, after whom requests require a login."""
    tenants.add(OTHER[name])
    assert len(tenants.rows(OTHER[name])) == tenants.counts[OTHER[name]]
    tenants.create("new")
    tenants.send("GET", "/db/new/v1/backup")
    tenants.send("PUT", "/v1/users/ada", {"role": "admin", "password": "a long password"}, (201,))
    tenants.send("POST", "/db/new/v1/query", {"sql": "SELECT 1"}, (401,), node=tenants.cluster["n1"])


@both
@pytest.mark.parametrize("size", [1, 3] if IS_THOROUGH else [1])
def test_one_without_any_copy_holds_up_nothing_else(make_cluster: MakeCluster, name: str, size: int) -> None:
    cluster = make_cluster(size, FORGETFUL)
    tenants = with_cut_log(cluster)
    for node in cluster:
        tenants.wait_checkpoint(node)
    cluster.stop()
    for node in cluster:
        spoil(file_of(tenants, node, name))
        node.start()
    tenants.send("POST", f"/db/{name}/v1/query", {"sql": "SELECT 1", "timeout_ms": 200}, (503,))
    check_the_rest_works(tenants, name)


@both
def test_an_endless_statement_holds_up_nothing_else(make_cluster: MakeCluster, tmp_path: Path, name: str) -> None:
    limits = ["--statement-time-ms", "600000", "--max-timeout-ms", "600000"]
    cluster = make_cluster(1, [*QUICK_STOP, *limits, "--backup-to", str(tmp_path / "backups")])
    tenants, [node] = Tenants(cluster, "shop"), cluster
    # The node notes in `main` that it has backup-to. If that write had to wait, it would end the statement.
    assert wait_until(lambda: "_cluster_history" in node.request("POST", "/v1/cluster/verify", {}).text, PATIENCE_S)

    def run() -> None:
        with contextlib.suppress(requests.ConnectionError):
            requests.post(f"{node.url}/db/{name}/v1/transactions", timeout=600,
                          json={"statements": [{"sql": ENDLESS}], "timeout_ms": 600_000})
    endless = threading.Thread(target=run)
    endless.start()
    try:
        tenants.add(OTHER[name], times=3)
        written = node.status()["commit_index"]
        assert wait_until(lambda: node.status().get("backup", {}).get("index", 0) >= written, PATIENCE_S)
        check_the_rest_works(tenants, name)
        assert node.is_ready() and endless.is_alive()
    finally:
        node.kill()
        endless.join()


@both
def test_a_changed_copy_is_recovered(make_cluster: MakeCluster, name: str) -> None:
    cluster = make_cluster(1, FORGETFUL)
    tenants, [node] = with_cut_log(cluster), cluster
    node.kill()
    edit(file_of(tenants, node, name))
    kept = keep(cluster, node)
    assert kept.returncode == 0, kept
    node.start()
    tenants.add()
    tenants.check_equal()


def test_the_files_of_a_killed_fork_go(make_cluster: MakeCluster) -> None:
    cluster = make_cluster(1, QUICK_STOP)
    tenants, [node] = Tenants(cluster), cluster
    tenants.write("main", "CREATE TABLE large AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 "
                  "FROM n WHERE i < 20) SELECT zeroblob(900000) FROM n")

    def kill_a_fork() -> bool:
        fork = threading.Thread(target=attempt, args=(node, "PUT", "/v1/databases/fork", {"from": "main"}))
        fork.start()
        wait_until(lambda: list(directory_of(node).glob("*.replacement")) or not fork.is_alive(), PATIENCE_S, 0.002)
        node.kill()
        fork.join()
        cluster.start()
        is_unfinished = "fork" not in tenants.names()
        tenants.send("DELETE", "/v1/databases/fork", statuses=(204, 404))
        return is_unfinished
    assert wait_until(kill_a_fork, PATIENCE_S)
    assert wait_until(lambda: not list(directory_of(node).iterdir()), PATIENCE_S, 0.2)
