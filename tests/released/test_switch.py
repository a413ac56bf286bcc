"""The switch from the format of release 0.2 to pages, while something goes wrong."""

import concurrent.futures
import contextlib
import sqlite3
import time

import pytest
from deployment import transaction
from test_stored_data import check_restored


def has_pages(cluster, name):
    return (cluster.directory / name / "data.db-state").exists()


def test_an_absent_member_holds_it_back_until_it_is_removed(unpack):
    cluster = unpack("661975b/processes_stopped")
    present = [cluster["n1"], cluster["n2"]]
    for process in present:
        process.start()
    reason = "Node n3 has not announced its release"
    cluster.wait_until(lambda: any(reason in process.log() for process in present))

    for process in present:
        body = {**transaction("DELETE FROM stock"), "timeout_ms": 1000}
        problem = process.request("POST", "/v1/transactions", json=body).json()
        assert (problem["code"], problem["outcome"]) == ("deadline_exceeded", "not_applied"), problem
        assert reason in problem["detail"]
        assert reason in process.request("GET", "/v1/cluster").text
        assert process.rows("SELECT count(*) > 0 FROM stock") == [[1]]
        assert not has_pages(cluster, process.name)

    leader = cluster[cluster["n1"].call("GET", "/v1/cluster")["leader"]]
    unready = leader.request("GET", "/readyz")
    assert unready.status_code == 503 and reason in unready.json()["detail"]
    [follower] = [process for process in present if process is not leader]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(follower.write, "DELETE FROM stock")
        time.sleep(0.3)
        leader.call("DELETE", "/v1/cluster/nodes/n3")
        assert waiting.result()["index"] > cluster.manifest["index"], "it runs once the switch is done"
    assert cluster["n2"].rows("SELECT count(*) FROM stock") == [[0]]


@pytest.mark.parametrize("fixture", ["661975b/embedded_killed", "661975b/witness_killed"])
def test_it_completes_after_kills_at_any_moment(unpack, fixture):
    cluster = unpack(fixture)
    delay_s = 0.02
    while not (has_pages(cluster, "n1") and has_pages(cluster, "n2")):
        assert delay_s < 30, cluster.logs()
        for process in cluster.processes.values():
            process.start()
        time.sleep(delay_s)
        cluster.kill()
        delay_s *= 1.2
    cluster.start()
    cluster.check_all()


@pytest.mark.parametrize("name", ["n1", "n2"])
def test_the_copy_of_the_majority_is_kept(unpack, name):
    cluster = unpack("661975b/embedded_stopped")
    with contextlib.closing(sqlite3.connect(cluster.directory / name / "data.db")) as database:
        database.executescript("UPDATE stock SET count = -1")
    cluster.start()
    cluster.check_all()


def test_a_backup_restores_a_moment_after_it_from_the_snapshot_before_it(unpack):
    cluster = unpack("661975b/embedded_stopped")
    former = set(cluster.directory.glob("backups/*/snapshot-*"))
    cluster.start("--backup-to", "backups", "--backup-every-ms", "50")
    cluster["all"].write("DELETE FROM stock")
    new = cluster.wait_until(lambda: set(cluster.directory.glob("backups/*/snapshot-*")) - former)
    cluster.stop()
    assert {path.parent for path in new} == {path.parent for path in former}, "the same backup goes on"
    for path in new:
        path.unlink()
    check_restored(cluster, {"SELECT count(*) FROM stock": [[0]]})
