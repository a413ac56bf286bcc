"""Users and settings live in the catalog: they do not wait for `main`, and they outlast the loss of either."""

import concurrent.futures
import pathlib
from typing import Any

import pytest
import requests
from processes import BINARY, PATIENCE_S, PATIENT, Node, wait_until
from tenants import QUICK_STOP, Tenants, attempt, catalog_of, remove_log

from tests.harness.commands import quorate

ROOT = ("root", "a long password")
SETTING = "/v1/settings/key-retention-ms"
ENDLESS = "CREATE TABLE never AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"


def change_state(node: Node) -> int:
    """Returns the index of the last change."""
    assert node.request("PUT", SETTING, {"value": "2h"}).ok
    created = node.request("PUT", "/v1/users/root", {"role": "admin", "password": ROOT[1]})
    assert created.ok, created.text
    node.session.auth = ROOT
    return int(created.headers["Quorate-Index"])


def check_state(node: Node) -> None:
    assert requests.post(node.url + "/v1/query", json={"sql": "SELECT 1"}, timeout=60).status_code == 401
    assert node.request("GET", SETTING).json()["value"] == "2h"


def busy_ticks(node: Node) -> int:
    return int(pathlib.Path(f"/proc/{node.process.pid}/stat").read_text().split()[13])


def test_a_change_neither_waits_for_main_nor_depends_on_it(make_cluster: Any, tmp_path: pathlib.Path) -> None:
    backups = tmp_path / "backups"
    cluster = make_cluster(1, [*PATIENT, *QUICK_STOP, "--statement-time-ms", "600000", "--backup-to", backups,
                               "--backup-every-ms", "100"])
    [node] = cluster

    def wait_backed_up(index: int) -> None:
        assert wait_until(lambda: (node.status().get("backup", {}).get("index") or 0) >= index, PATIENCE_S)

    wait_backed_up(node.must_write("CREATE TABLE t (a)")["index"])
    with concurrent.futures.ThreadPoolExecutor() as pool:
        try:
            before = busy_ticks(node)
            running = pool.submit(attempt, node, "POST", "/v1/transactions",
                                  {"statements": [{"sql": ENDLESS}], "timeout_ms": 60_000})
            assert wait_until(lambda: running.done() or busy_ticks(node) > before + 20, PATIENCE_S)
            wait_backed_up(change_state(node))
            assert not running.done()
        finally:
            node.kill()

    # So `main` has no spare copy of either change, neither here nor in the backup.
    quorate("recover", *node.command(*cluster.members_flag())[2:], "--keep", node.id, "--yes", "--only-main")
    cluster.flags = QUICK_STOP
    check_state(cluster.start()["n1"])
    restored = cluster.add_stranger("restored")
    restored.volume.path.mkdir(exist_ok=True)
    quorate("restore", "--from", backups, "--db", restored.database)
    restored.start([BINARY, "serve", "--listen", f"{restored.address}:{restored.http_port}", "--db", restored.database])
    restored.session.auth = ROOT
    cluster.wait_ready(restored)
    check_state(restored)


@pytest.mark.parametrize("databases", [[], ["shop"]])
def test_a_lost_catalog_opens_no_doors_and_is_recovered(make_cluster: Any, databases: list[str]) -> None:
    cluster = make_cluster(1, QUICK_STOP)
    [node] = cluster
    Tenants(cluster, *databases)
    recover = ["recover", *node.command(*cluster.members_flag())[2:], "--keep", node.id, "--yes"]
    change_state(node)
    assert wait_until(lambda: "_cluster_accounts" in node.request("POST", "/v1/cluster/verify", {}).text, PATIENCE_S)
    cluster.stop()
    # The new log cannot take the place of the catalog.
    quorate(*recover)
    catalog_of(node).unlink()
    cluster.start_node(node)
    node.wait_unready("catalog")
    refused = requests.post(node.url + "/v1/query", json={"sql": "SELECT 1", "consistency": "local"}, timeout=60)
    assert refused.status_code == 503, refused.text
    cluster.stop()

    remove_log(node)
    quorate(*recover, "--only-main")
    check_state(cluster.start()["n1"])
