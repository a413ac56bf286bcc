"""The door, which brings the files of earlier formats to today's, while something goes wrong."""

import contextlib
import os
import re
import shutil
import signal
import sqlite3

import pytest
from test_door_sql import files_of
from test_stored_data import check_restored

from tests.harness.commands import quorate
from tests.harness.paths import ROOT
from tests.harness.preloading import library_of

# Every nth step is tried; 1 tries all of them.
STRIDE = int(os.environ.get("QUORATE_KILL_STRIDE", "11"))
MAX_STEPS = 500
UPGRADED = "is upgraded"


@pytest.fixture(scope="module")
def die_at_call():
    return library_of(ROOT / "tests/api/nodes/die_at_call.c")


def write_more(cluster, server):
    """Commits a change that check_all() then expects."""
    before = cluster.manifest["rows"]
    assert {sql: server.rows(sql) for sql in before} == before
    server.write("UPDATE stock SET count = count + 1")
    cluster.manifest["rows"] = {sql: server.rows(sql) for sql in before}
    assert cluster.manifest["rows"] != before


def stored_formats(cluster):
    def format_of(file):
        with contextlib.closing(sqlite3.connect(file)) as database:
            return database.execute("SELECT format FROM _cluster_meta").fetchone()[0]
    return {format_of(file) for file in cluster.directory.rglob("data.db")}


@pytest.mark.parametrize(("fixture", "name"), [
    ("2aa78ee/embedded_restored", "all"), ("2aa78ee/processes_killed", "n1"), ("2aa78ee/processes_killed", "n3"),
    ("2aa78ee/witness_killed", "n2"), ("661975b/embedded_killed", "all"), ("661975b/witness_killed", "n1"),
    ("de06dacc/processes_killed", "n1"), ("fde1d31b/joined_killed", "n1")])
def test_a_node_may_be_killed_before_any_sync_or_rename(unpack, die_at_call, fixture, name):
    for step in range(1 + len(fixture) % STRIDE, MAX_STEPS, STRIDE):
        cluster = unpack(fixture)
        victim = cluster[name]
        for process in cluster.processes.values():
            fatal = {"LD_PRELOAD": str(die_at_call), "DIE_AT_CALL": str(step)}
            process.start(variables=fatal if process is victim else None)
        cluster.wait_until(lambda victim=victim: not victim.is_running or victim.is_ready())
        was_upgraded = victim.log().count(UPGRADED) == (3 if name == "all" else 1)
        victim.kill()
        assert victim.wait_ended() == -signal.SIGKILL
        cluster.start()
        cluster.check_all()
        if was_upgraded:
            return
    pytest.fail("the upgrade never ended")


@pytest.mark.parametrize("release", ["661975b", "de06dacc", "fde1d31b"])
def test_a_node_waits_unchanged_for_a_majority_and_the_last_one_follows(unpack, release):
    cluster = unpack(f"{release}/processes_killed")
    before = files_of(cluster)
    cluster["n3"].start()
    cluster.wait_until(lambda: "`quorate cluster upgrade`" in cluster["n3"].log())
    assert "stop all nodes" in cluster["n3"].log()
    assert files_of(cluster) == before

    cluster["n2"].start()
    cluster.wait_ready(cluster["n2"], cluster["n3"])
    write_more(cluster, cluster["n2"])
    cluster.start()
    cluster.check_all()
    cluster.stop()
    assert stored_formats(cluster) == {5}


@pytest.mark.parametrize("release", ["2aa78ee", "661975b", "fde1d31b"])
def test_one_node_and_the_shared_witness_are_a_majority(unpack, release):
    cluster = unpack(f"{release}/shared_witness_stopped")
    cluster["n2"].start()
    cluster.wait_ready(cluster["n2"])
    write_more(cluster, cluster["n2"])
    cluster.start()
    cluster.check_all()


@pytest.mark.parametrize("lost", ["data.db", "."])
@pytest.mark.parametrize("fixture", ["661975b/processes_killed", "de06dacc/embedded_killed"])
def test_a_node_without_its_files_gets_them_afterwards(unpack, fixture, lost):
    cluster = unpack(fixture)
    if lost == ".":
        shutil.rmtree(cluster.directory / "n1")
    for path in (cluster.directory / "n1").glob("data.db*"):
        if path.is_file():
            path.unlink()
    cluster.start()
    cluster.check_all()


@pytest.mark.parametrize("release", ["de06dacc", "fde1d31b"])
def test_the_last_copy_is_recovered_without_the_door(unpack, release):
    cluster = unpack(f"{release}/embedded_stopped")
    for name in ("n2", "n3"):
        shutil.rmtree(cluster.directory / name)
    quorate("recover", "--data-dir", cluster.directory, "--keep", "n1", "--yes")
    assert stored_formats(cluster) == {5}
    cluster.start()
    cluster.wait_until(lambda: len(cluster.wait_settled()["nodes"]) == 3)
    cluster.check_rows(cluster.manifest["rows"])
    cluster.check_users()


def set_counts(cluster, name, count):
    with contextlib.closing(sqlite3.connect(cluster.directory / name / "data.db")) as database:
        database.executescript(f"UPDATE stock SET count = {count}")


def kept_counts(cluster):
    """Returns each node and count that is in a file which the door has set aside."""
    found = set()
    for file in cluster.directory.glob("*/data.db.before-upgrade*"):
        if re.fullmatch(r"\.before-upgrade(-\d+)?", file.suffix):
            assert file.stat().st_mode & 0o077 == 0
            with contextlib.closing(sqlite3.connect(file)) as database:
                found |= {(file.parent.name, count) for count, in database.execute("SELECT count FROM stock")}
    return found


@pytest.mark.parametrize("name", ["n1", "n2"])
def test_the_copy_of_the_majority_is_kept(unpack, name):
    cluster = unpack("661975b/embedded_stopped")
    set_counts(cluster, name, -1)
    cluster.start()
    cluster.check_all()
    assert kept_counts(cluster) == {(name, -1)}


def test_copies_without_a_majority_are_set_aside_whenever_the_process_is_killed(unpack, die_at_call):
    counts = {"n1": -1, "n2": -2, "n3": -3}
    for step in range(1, MAX_STEPS, STRIDE):
        cluster = unpack("661975b/embedded_stopped")
        for name, count in counts.items():
            set_counts(cluster, name, count)
        victim = cluster["all"]
        victim.start(variables={"LD_PRELOAD": str(die_at_call), "DIE_AT_CALL": str(step)})
        cluster.wait_until(lambda victim=victim: not victim.is_running or victim.is_ready())
        was_upgraded = victim.log().count(UPGRADED) == len(counts)
        victim.kill()
        cluster.start()
        [[chosen]] = victim.rows("SELECT DISTINCT count FROM stock")
        assert chosen in counts.values()
        assert kept_counts(cluster) == {(name, count) for name, count in counts.items() if count != chosen}
        if was_upgraded:
            return
    pytest.fail("the upgrade never ended")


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
