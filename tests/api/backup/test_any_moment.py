"""Backups that the server keeps up to date, and going back to any moment."""

import concurrent.futures
import contextlib
import os
import random
import shutil
import sqlite3
import subprocess
import time

import pytest

from backups import EVERY, metric, run, wait_for_backup
from conftest import BINARY, Server

from tests.harness.waiting import PATIENCE_S, eventually

CONTENT = "SELECT group_concat(a || b) FROM (SELECT a, b FROM t ORDER BY a)"


def content_of(database, folder, sql=CONTENT):
    """What a server shows that goes on from this database."""
    folder.mkdir(exist_ok=True)
    server = Server(folder, "--db", database).start()
    try:
        return server.rows(sql)[0][0]
    finally:
        assert server.stop() == 0


def test_any_moment_comes_back(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY, "--backup-snapshot-every-ms", 700)
    wait_for_backup(server)
    server.must_write("CREATE TABLE t (a INTEGER PRIMARY KEY, b TEXT)")
    moments = {}
    for i in range(40):
        index = server.must_write(("INSERT INTO t VALUES (?, ?)", [i, "x" * (i % 7)]),
                                  ("UPDATE t SET b = b || 'y' WHERE a = ?", [i // 2]))["index"]
        moments[index] = server.rows(CONTENT)[0][0]
        time.sleep(0.03)
    wait_for_backup(server)
    assert server.restart()
    server.must_write("DROP TABLE t")
    wait_for_backup(server)
    listed = run("backup", "list", "--from", target)
    assert listed.returncode == 0 and "every moment up to" in listed.stdout, listed.stderr
    for index in random.Random(5).sample(sorted(moments), 4):
        database = tmp_path / f"{index}.db"
        restored = run("restore", "--from", target, "--to", index, "--db", database)
        assert restored.returncode == 0, restored.stderr
        # The file alone has everything, as other programs read it and POST /v1/restore takes it.
        with contextlib.closing(sqlite3.connect(shutil.copy(database, tmp_path / "alone.db"))) as alone:
            assert alone.execute(CONTENT).fetchone()[0] == moments[index]
        assert content_of(database, tmp_path / str(index)) == moments[index]
        assert run("backup", "verify", "--from", target, "--to", index).returncode == 0
    verified = run("backup", "verify", "--from", target)
    assert verified.returncode == 0 and "equal to what the cluster had" in verified.stdout, verified.stderr
    again = run("restore", "--from", target, "--db", database)
    assert again.returncode == 1 and "exists" in again.stderr


def test_of_several_restores_to_one_place_only_one_succeeds(make_server, tmp_path):
    target, database = tmp_path / "backups", tmp_path / "restored/a.db"
    server = make_server("--backup-to", target, *EVERY)
    wait_for_backup(server)
    server.must_write("CREATE TABLE t (a)")
    indexes = [server.must_write(f"INSERT INTO t VALUES ({i})")["index"] for i in range(4)]
    wait_for_backup(server)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        codes = list(pool.map(lambda to: run("restore", "--from", target, "--db", database, "--to", to).returncode, indexes))
    assert sorted(codes) == [0, 1, 1, 1]
    assert sorted(file.name for file in database.parent.iterdir()) == ["a.db", "a.db-catalog", "a.db-log", "a.db-state"]
    with contextlib.closing(sqlite3.connect(database)) as restored:
        assert restored.execute("SELECT max(a) FROM t").fetchone() == (codes.index(0),)
    (tmp_path / "link.db").symlink_to("absent.db")
    assert "exists" in run("restore", "--from", target, "--db", tmp_path / "link.db").stderr
    assert "must name a file" in run("restore", "--from", target, "--db", f"{tmp_path}/folder/").stderr


def test_a_time_comes_back(make_server, tmp_path):
    server = make_server("--backup-to", tmp_path / "backups", *EVERY)
    server.must_write("CREATE TABLE t (a INTEGER PRIMARY KEY, b TEXT)", "INSERT INTO t VALUES (1, 'before')")
    wait_for_backup(server)
    time.sleep(1.1)
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    time.sleep(1.1)
    server.must_write("DELETE FROM t")
    wait_for_backup(server)
    restored = run("restore", "--from", tmp_path / "backups", "--to", moment, "--db", tmp_path / "r.db")
    assert restored.returncode == 0 and content_of(tmp_path / "r.db", tmp_path / "r") == "1before", restored.stderr
    history = run("backup", "log", "--from", tmp_path / "backups", "--table", "t", "--since", moment).stdout.splitlines()
    assert len(history) == 1 and history[0].endswith("t: 1 deleted"), history
    misspelt = run("backup", "log", "--from", tmp_path / "backups", "--table", "ts")
    assert (misspelt.returncode, misspelt.stdout) == (0, "")
    assert "No changes found in ts." in misspelt.stderr and "The backup ends at" in misspelt.stderr
    early = run("restore", "--from", tmp_path / "backups", "--to", "2020-01-01T00:00:00Z", "--db", tmp_path / "s.db")
    assert early.returncode == 1 and "begins later" in early.stderr
    assert "zone" in run("restore", "--from", tmp_path / "backups", "--to", "yesterday", "--db", tmp_path / "s.db").stderr


def test_the_history_of_a_table_shows_when_it_was_dropped(make_server, tmp_path):
    server = make_server("--backup-to", tmp_path / "backups", *EVERY)
    server.must_write("CREATE TABLE book (a)", "CREATE TABLE book_loan (a)")
    wait_for_backup(server)
    server.must_write("DROP TABLE book_loan")
    server.must_write('DROP TABLE "Book"')
    wait_for_backup(server)
    history = run("backup", "log", "--from", tmp_path / "backups", "--table", "book").stdout
    assert 'DROP TABLE "Book"' in history and "DROP TABLE book_loan" not in history, history


def test_damage_is_noticed(make_server, tmp_path):
    server = make_server("--backup-to", tmp_path / "backups", *EVERY)
    server.must_write("CREATE TABLE t (a, b)")
    for i in range(5):
        server.must_write(f"INSERT INTO t VALUES ({i}, hex(randomblob(400)))")
        wait_for_backup(server)
    log = sorted(path for path in (tmp_path / "backups").rglob("log-*"))[-1]
    content = bytearray(log.read_bytes())
    content[len(content) // 2] ^= 1
    log.write_bytes(content)
    verified = run("backup", "verify", "--from", tmp_path / "backups")
    before = int(log.name.split("-")[1]) - 1
    assert verified.returncode == 1 and log.name in verified.stderr and f"--to {before} " in verified.stderr
    assert run("backup", "verify", "--from", tmp_path / "backups", "--to", before).returncode == 0
    log.unlink()
    index = server.get("/v1/cluster").json()["commit_index"]
    refused = run("restore", "--from", tmp_path / "backups", "--to", index, "--db", tmp_path / "r.db")
    assert refused.returncode == 1 and "ends earlier" in refused.stderr


def test_another_cluster_of_the_same_id(make_server, tmp_path):
    """Its indexes begin again. Both histories were once mixed."""
    for folder, letter, writes in (("first", "A", 3), ("second", "B", 7)):
        server = make_server("--backup-to", tmp_path / "backups", *EVERY, "--cluster-id", "shop", folder=folder)
        server.must_write("CREATE TABLE t (a INTEGER PRIMARY KEY, b TEXT)")
        for _ in range(writes):
            server.must_write(f"INSERT INTO t (b) VALUES ('{letter}')")
        wait_for_backup(server)
        assert server.stop() == 0
    clusters = [path.name for path in sorted((tmp_path / "backups").iterdir())]
    assert len(clusters) == 2 and clusters[1].startswith("shop.")
    for cluster, content in zip(clusters, ("1A2A3A", "1B2B3B4B5B6B7B")):
        restored = run("restore", "--from", tmp_path / "backups", "--cluster-id", cluster, "--db", tmp_path / f"{cluster}.db")
        assert restored.returncode == 0, restored.stderr
        assert content_of(tmp_path / f"{cluster}.db", tmp_path / cluster, "SELECT group_concat(a || b, '') FROM t") == content


def read_restored(target, database, moment=None, sql="SELECT group_concat(a) FROM (SELECT a FROM t ORDER BY a)"):
    restored = run("restore", "--from", target, "--db", database, *(["--to", moment] if moment else []))
    assert restored.returncode == 0, restored.stderr
    with contextlib.closing(sqlite3.connect(database)) as content:
        return content.execute(sql).fetchone()[0]


def test_moments_around_a_restore_of_the_whole_content(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, "--backup-every-ms", 2000)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)")
    wait_for_backup(server)
    with contextlib.closing(sqlite3.connect(tmp_path / "new.db")) as new:  # so large that the log is compacted
        new.execute("CREATE TABLE t AS WITH RECURSIVE s(i) AS (SELECT 9 UNION ALL SELECT i + 1 FROM s LIMIT 300) "
                    "SELECT 9 AS a, randomblob(100000) AS b FROM s")
        new.commit()
    before = server.must_write("INSERT INTO t VALUES (2)")["index"]
    time.sleep(1.1)
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    time.sleep(1.1)
    with open(tmp_path / "new.db", "rb") as file:
        answer = server.post_raw("/v1/restore", file, "application/octet-stream")
    assert answer.status_code == 200, answer.text
    after = server.must_write("DELETE FROM t WHERE rowid > 1")["index"]
    wait_for_backup(server)
    assert read_restored(target, tmp_path / "1.db", before) == "1,2"
    assert read_restored(target, tmp_path / "2.db", moment) == "1,2"
    assert read_restored(target, tmp_path / "3.db", after) == "9"
    assert read_restored(target, tmp_path / "4.db") == "9"


def test_a_snapshot_during_a_restore_is_not_used_for_it(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY, "--backup-snapshot-every-ms", 200)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)")
    wait_for_backup(server)
    with contextlib.closing(sqlite3.connect(tmp_path / "new.db")) as new:
        new.execute("CREATE TABLE t AS WITH RECURSIVE s(i) AS (SELECT 9 UNION ALL SELECT i + 1 FROM s LIMIT 60) "
                    "SELECT 9 AS a, randomblob(100000) AS b FROM s")
        new.commit()

    def slowly():
        with open(tmp_path / "new.db", "rb") as file:
            while part := file.read(500_000):
                yield part
                time.sleep(0.1)
    answer = server.post_raw("/v1/restore", slowly(), "application/octet-stream")
    assert answer.status_code == 200, answer.text
    after = server.must_write("DELETE FROM t WHERE rowid > 1")["index"]
    wait_for_backup(server)
    assert read_restored(target, tmp_path / "r.db", after) == "9"


def test_files_that_vanish_are_noticed(make_server, tmp_path):
    """As if the disk were not mounted for a while."""
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY)
    server.must_write("CREATE TABLE t (a)")
    wait_for_backup(server)
    target.rename(tmp_path / "unmounted")
    target.mkdir()
    server.must_write("INSERT INTO t VALUES (1)")
    server.wait_log("have vanished")
    target.rmdir()
    (tmp_path / "unmounted").rename(target)
    server.must_write("INSERT INTO t VALUES (2)")
    wait_for_backup(server)
    assert read_restored(target, tmp_path / "r.db") == "1,2"


def test_an_idle_cluster_keeps_its_backup(make_server, tmp_path):
    """Snapshots of the same content once shared files, which went with the oldest."""
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY, "--backup-snapshot-every-ms", 100, "--backup-keep-ms", 300)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (7)")
    wait_for_backup(server)
    time.sleep(2)
    # Otherwise a snapshot may expire while it is being restored.
    assert server.stop() == 0
    assert read_restored(target, tmp_path / "r.db") == "7"
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    assert read_restored(target, tmp_path / "s.db", moment) == "7"


def test_a_gap_is_no_end(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY)
    server.must_write("CREATE TABLE t (a)")
    for i in range(4):
        server.must_write(f"INSERT INTO t VALUES ({i})")
        wait_for_backup(server)
    sorted(target.rglob("log-*"))[-2].unlink()
    for command in (["backup", "verify"], ["restore", "--db", tmp_path / "r.db"]):
        refused = run(*command, "--from", target)
        assert refused.returncode == 1 and "has a gap after index" in refused.stderr, refused.stdout


def test_restarts_continue_the_same_backup(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY)
    wait_for_backup(server)
    server.restart()  # after the first snapshot, and before there is a log
    server.must_write("CREATE TABLE t (a, b)")
    for _ in range(3):  # at any point of a transaction that takes many log entries
        server.must_write("INSERT INTO t WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s LIMIT 300) "
                          "SELECT i, randomblob(50000) FROM s", "DELETE FROM t WHERE rowid % 300 > 0")
        server.kill()
        server.start()
    wait_for_backup(server)
    assert len(list(target.iterdir())) == 1, list(target.iterdir())
    assert read_restored(target, tmp_path / "r.db") == "300,300,300"


@pytest.mark.skipif(os.geteuid() != 0 or shutil.which("setpriv") is None, reason="needs root")
def test_directories_of_others_are_skipped(make_server, tmp_path):
    """Such as lost+found."""
    server = make_server("--backup-to", tmp_path / "backups", *EVERY)
    wait_for_backup(server)
    other = tmp_path / "backups/lost+found"
    other.mkdir(mode=0o700)
    os.chown(other, 12345, 12345)
    capabilities = "-dac_override,-dac_read_search"
    listed = subprocess.run(["setpriv", f"--bounding-set={capabilities}", f"--inh-caps={capabilities}", BINARY, "backup", "list",
                             "--from", tmp_path / "backups"], capture_output=True, text=True, timeout=PATIENCE_S)
    assert listed.returncode == 0 and "snapshot of" in listed.stdout, listed.stderr


def wait_for_snapshots(target, count):
    eventually(lambda: len(list(target.rglob("snapshot-*"))) >= count)


def test_a_server_that_stops_completes_its_backup(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, "--backup-every-ms", 600_000)
    wait_for_snapshots(target, 1)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (7)")
    assert server.stop() == 0
    assert read_restored(target, tmp_path / "r.db") == "7"


@pytest.mark.parametrize("harm, files", [("deleted", "part-*"), ("cut short", "part-*"), ("cut short", "log-*")])
def test_a_snapshot_that_is_lost_is_replaced(make_server, tmp_path, harm, files):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY)
    wait_for_snapshots(target, 1)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (7)")
    wait_for_backup(server)
    part = next(target.rglob(files))
    if harm == "deleted":
        part.unlink()
        assert "files are missing" in run("backup", "list", "--from", target).stdout
    else:
        os.truncate(part, 10)
        assert "restart its leader" in run("backup", "verify", "--from", target).stderr
        assert server.restart()
    wait_for_snapshots(target, 2)
    assert metric(server, "quorate_backup_failures_total") > 0
    assert read_restored(target, tmp_path / "r.db") == "7"


def test_an_older_snapshot_takes_the_place_of_a_damaged_one(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY, "--backup-snapshot-every-ms", 300)
    wait_for_snapshots(target, 1)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (7)")
    wait_for_snapshots(target, 2)
    assert server.stop() == 0
    part = max(target.rglob("part-*"))
    os.truncate(part, 100)
    assert read_restored(target, tmp_path / "r.db") == "7"
    verified = run("backup", "verify", "--from", target)
    assert verified.returncode == 1 and part.name in verified.stderr
