"""The upgrade from 2aa78ee, whose log holds SQL: members that are away, and files it refuses."""

import os
import pathlib
import shutil
import sqlite3

import pytest
import requests

from tests.harness.commands import quorate


def check_reads(cluster, server):
    def is_reading():
        try:
            return server.request("POST", "/v1/query", json={"sql": "SELECT 1"}).ok
        except requests.ConnectionError:
            return False
    cluster.wait_until(is_reading)
    assert {sql: server.rows(sql) for sql in cluster.manifest["rows"]} == cluster.manifest["rows"]


@pytest.mark.parametrize("late", ["n1", "n2", "n3"])
def test_a_majority_is_enough_and_the_last_node_follows_later(unpack, late):
    cluster = unpack("2aa78ee/processes_killed")
    early = [process for process in cluster.servers() if process.name != late]
    for process in early:
        process.start()
    check_reads(cluster, early[0])
    cluster.start()
    cluster.check_all()


def test_a_node_that_lags_gets_the_sql_from_the_witness(unpack):
    cluster = unpack("2aa78ee/witness_killed")
    for name in ("n2", "w1"):
        cluster[name].start()
    check_reads(cluster, cluster["n2"])
    cluster.start()
    cluster.check_all()


def files_of(cluster, below="."):
    """Without those that hold no data: locks, and the index that SQLite keeps of its write-ahead log."""
    paths = [path for path in (cluster.directory / below).rglob("*") if path.is_file()]
    return {path: path.read_bytes() for path in paths if path.name not in ("lock", "data.db-shm")}


def test_a_node_that_is_alone_waits_and_changes_nothing(unpack):
    cluster = unpack("2aa78ee/processes_killed")
    before = files_of(cluster)
    cluster["n3"].start()
    cluster.wait_until(lambda: "needs a majority of the nodes" in cluster["n3"].log())
    cluster.stop()
    assert files_of(cluster) == before


@pytest.mark.parametrize("lost", ["data.db*", "*"])
@pytest.mark.parametrize(("fixture", "node"), [("embedded_killed", "n2"), ("processes_killed", "n1")])
def test_a_node_that_has_lost_files_gets_them_from_the_others(unpack, fixture, node, lost):
    cluster = unpack(f"2aa78ee/{fixture}")
    for path in (cluster.directory / node).glob(lost):
        if path.is_file():
            path.unlink()
        elif lost == "*":
            shutil.rmtree(path)
    cluster.start()
    cluster.check_all()


def test_a_copy_that_was_quarantined_is_replaced(unpack):
    cluster = unpack("2aa78ee/embedded_killed")
    execute(cluster.directory / "n1", "DELETE FROM stock")
    (cluster.directory / "n1/data.db.quarantined").write_text("Another program has changed the database file.\n")
    cluster.start()
    cluster.check_all()


def execute(directory, sql):
    database = sqlite3.connect(directory / "data.db", isolation_level=None)
    database.execute(sql)
    database.close()


def overwrite(path, offset):
    with path.open("r+b") as file:
        file.seek(offset)
        file.write(b"\xa5" * 64)


def segment_of(directory):
    [segment] = pathlib.Path(directory).glob("*/*.segment")
    return segment


def damage_log(directory):
    overwrite(segment_of(directory), 1000)


def cut_log(directory):
    os.truncate(segment_of(directory), 1000)


def damage_database(directory):
    execute(directory, "PRAGMA wal_checkpoint(TRUNCATE)")
    overwrite(directory / "data.db", 10 * 4096)


def take_log_of_neighbour(directory):
    shutil.copy(segment_of(directory.with_name("n2")), segment_of(directory))


@pytest.mark.parametrize(("spoil", "said"), [
    (damage_log, ["its log cannot be used", "is damaged at byte", "move this node's database and log away"]),
    (cut_log, ["has lost entries that the database holds"]),
    (damage_database, ["its database cannot be used", "move this node's database and log away"]),
    (take_log_of_neighbour, ["its log's node id is n2, not n3"]),
    (lambda directory: execute(directory, "UPDATE _cluster_meta SET cluster_id = 'other'"), ["cluster id is other"]),
    (lambda directory: execute(directory, "DROP TABLE stock"),
     ["of its log cannot be applied: no such table: stock", "Start Quorate 0.1 again"]),
], ids=["damaged log", "cut log", "damaged database", "foreign log", "foreign database", "failing entry"])
def test_bad_files_are_refused_and_left_as_they_were(unpack, spoil, said):
    cluster = unpack("2aa78ee/embedded_killed")
    spoil(cluster.directory / "n3")
    before = files_of(cluster)
    server = cluster["all"]
    server.start()
    assert server.wait_ended() in (1, 2)
    for part in ["node n3", "Nothing was changed", *said]:
        assert part in server.log()
    assert files_of(cluster) == before

    shutil.rmtree(cluster.directory / "n3")
    cluster.start()
    cluster.check_all()


def test_recover_asks_for_the_upgrade_first(unpack):
    cluster = unpack("2aa78ee/embedded_killed")
    before = files_of(cluster)
    done = quorate("recover", "--data-dir", cluster.directory, "--keep", "n2", "--yes", status=1)
    assert "`quorate serve` upgrades it" in done.stderr + done.stdout
    assert files_of(cluster) == before


def test_too_few_logs_are_refused(unpack):
    cluster = unpack("2aa78ee/embedded_killed")
    for node in ("n1", "n2"):
        shutil.rmtree(cluster.directory / node)
    before = files_of(cluster)
    cluster["all"].start()
    assert cluster["all"].wait_ended() == 1
    assert "needs the logs of a majority of the 3 nodes" in cluster["all"].log()
    assert files_of(cluster) == before


def test_a_node_that_fails_on_an_entry_from_another_is_repaired(unpack):
    cluster = unpack("2aa78ee/witness_killed")
    execute(cluster.directory / "n2", "DROP TABLE stock")
    for name in ("n2", "w1"):
        cluster[name].start()
    cluster.wait_until(lambda: "cannot be applied: no such table: stock" in cluster["n2"].log())
    cluster.start()
    cluster.check_all()
