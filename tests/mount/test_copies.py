"""What programs see that treat a mounted database as a plain file."""

import signal
import sys
import tarfile
import time

import pytest
from mounts import PATIENCE_S, TESTS, post, quorate, rows, wait_until, write

from tests.harness import commands

ADD_ROWS = ("WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300) "
            "INSERT INTO t SELECT 1, zeroblob(900) FROM n")
MANUAL = " ".join((TESTS.parent / "docs/reference/mounts.md").read_text().split())


def run(*command):
    return commands.run(*command).stdout.split()


def copy_with_tarfile(file, copy):
    run(sys.executable, "-m", "tarfile", "-c", copy.with_suffix(".tar"), file)
    with tarfile.open(copy.with_suffix(".tar")) as archive:
        copy.write_bytes(archive.extractfile(archive.next()).read())


def copy_with_rsync(file, copy):
    """By default, it compares times only to the second."""
    run("rsync", "-a", "--modify-window=-1", file, copy)


@pytest.mark.parametrize("copy_with", [copy_with_tarfile, copy_with_rsync])
def test_a_program_that_trusts_size_and_time_gets_a_current_copy(cluster, name, mount, tmp_path, copy_with):
    file, copy = mount() / name, tmp_path / "copy.db"

    def copied_sum():
        copy_with(file, copy)
        integrity, total = run("sqlite3", copy, "PRAGMA integrity_check", "SELECT sum(a) FROM t")
        assert integrity == "ok"
        return int(total)

    run("stat", file)
    assert write(cluster, name, "CREATE TABLE t (a, b)", ADD_ROWS).ok
    assert copied_sum() == 300
    for sql, total in ((ADD_ROWS, 600), ("UPDATE t SET a = 0 WHERE rowid = 1", 599),
                       ("DELETE FROM t WHERE rowid > 3; VACUUM", 2)):
        run("sqlite3", file, sql)
        assert copied_sum() == total
    before = run("stat", "-c", "%s %y", file)
    assert write(cluster, name, ADD_ROWS).ok
    assert wait_until(lambda: int(run("stat", "-c", "%s", file)[0]) > int(before[0]), PATIENCE_S)
    before = run("stat", "-c", "%s %y", file)
    time.sleep(0.05)
    assert copied_sum() == 302 and run("stat", "-c", "%s %y", file) == before


def test_tar_finds_an_idle_mount_unchanged(name, mount, tmp_path):
    host = mount("--database", name)
    run("stat", host.path)
    run("sqlite3", host / name, "CREATE TABLE t (a, b)", ADD_ROWS)
    run("tar", "-C", host.path, "-cf", tmp_path / "copy.tar", ".")
    run("tar", "-C", tmp_path, "-xf", tmp_path / "copy.tar", f"./{name}")
    assert run("sqlite3", tmp_path / name, "SELECT sum(a) FROM t") == ["300"]


def test_a_new_database_is_not_empty_so_fresh_installs_are_imported(cluster, mount, tmp_path):
    install = ["PRAGMA auto_vacuum = FULL", "CREATE TABLE t (a)", "PRAGMA auto_vacuum"]
    file = mount("--database", "fresh.db") / "fresh.db"
    assert run("cksum", file)[1] == "4096" and "has 4,096 bytes" in MANUAL
    assert run("sqlite3", file, *install) == ["0"]
    run("sqlite3", tmp_path / "local.db", *install)
    quorate(cluster, "db", "create", "installed.db", "--file", tmp_path / "local.db", "--for-mount")
    assert run("sqlite3", mount() / "installed.db", "INSERT INTO t VALUES (1)", "PRAGMA auto_vacuum") == ["1"]
    assert rows(cluster, "installed.db", "SELECT a FROM t") == [[1]]


def test_a_restore_ends_a_reader_with_mapped_pages_as_the_manual_says(cluster, name, mount, connect, tmp_path):
    assert write(cluster, name, "CREATE TABLE t (a, b)", ADD_ROWS).ok
    quorate(cluster, "db", "export", name, tmp_path / "before.db")
    host = mount()
    reader = connect(host / name)
    reader.run("PRAGMA mmap_size = 100000000", "BEGIN", "SELECT sum(a) FROM t")
    assert post(cluster, name, "/v1/restore", data=(tmp_path / "before.db").read_bytes(),
                headers={"Content-Type": "application/octet-stream"}).ok
    host.wait_log("open connections fail from now on")
    assert connect(host / name).value("SELECT sum(a) FROM t") == 300
    reader.send("SELECT sum(a) FROM t")
    assert reader.process.wait(PATIENCE_S) == -signal.SIGBUS and "SIGBUS" in MANUAL
