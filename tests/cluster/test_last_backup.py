"""What the backup has after the processes of a cluster have been stopped."""

import contextlib
import sqlite3
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
import requests

from processes import BINARY, PATIENCE_S, PATIENT, wait_until


def write_until_stopped(node):
    acknowledged = set()
    with contextlib.suppress(requests.RequestException):
        while (response := node.write("INSERT INTO t DEFAULT VALUES", timeout_ms=2_000)).status_code == 200:
            acknowledged.add(response.json()["results"][0]["last_insert_id"])
    return acknowledged


@pytest.mark.parametrize("leader_stays", [False, True], ids=["all at once", "followers first"])
def test_the_backup_has_every_acknowledged_write(make_cluster, tmp_path, leader_stays):
    target = tmp_path / "backups"
    cluster = make_cluster(flags=[*PATIENT, "--backup-to", str(target), "--backup-every-ms", "600000"])
    leader = cluster.wait_leader("n1")
    assert wait_until(lambda: list(target.rglob("manifest-*")), PATIENCE_S)
    leader.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    with ThreadPoolExecutor(3) as clients:
        written = clients.map(write_until_stopped, cluster)
        leader.wait_for(lambda: leader.rows("SELECT count(*) FROM t")[0][0] >= 100)
        for node in cluster.others(leader):
            node.process.terminate()
        if leader_stays:
            assert wait_until(lambda: "no leader is known" in leader.log(), PATIENCE_S)
        leader.process.terminate()
        acknowledged = set().union(*written)
    for node in cluster:
        assert node.process.wait(PATIENCE_S) == 0
    subprocess.run([BINARY, "restore", "--from", target, "--db", tmp_path / "r.db"], check=True, timeout=PATIENCE_S)
    with contextlib.closing(sqlite3.connect(tmp_path / "r.db")) as restored:
        assert acknowledged and not acknowledged - {row for row, in restored.execute("SELECT id FROM t")}


def test_every_node_shows_the_leaders_backup_and_its_check(make_cluster, tmp_path):
    cluster = make_cluster(flags=["--backup-to", str(tmp_path / "backups"), "--backup-every-ms", "50",
                                  "--backup-check-every-ms", "200"])

    def has_passed(node):
        view = node.request("GET", "/v1/cluster").json()
        return view.get("backup", {}).get("restore_check", {}).get("state") == "passed"

    assert wait_until(lambda: all(map(has_passed, cluster)), PATIENCE_S), cluster.log_tails()
