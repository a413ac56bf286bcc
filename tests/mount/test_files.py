"""What an application can and cannot do with the files of a mount."""

import contextlib
import os
import shutil
import sqlite3
import subprocess
from typing import Any

import pytest
from mounts import BINARY, PATIENCE_S, Cluster, SqliteError, check_equal, quorate, rows, urls_of, wait_until, write

ROWS = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {}) "
AS_NOBODY = ["setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups"]


def shell(command):
    return subprocess.run(command, shell=True, capture_output=True, text=True, timeout=PATIENCE_S)


def test_an_application_moves_onto_a_mount_by_a_link(cluster, mount, connect, tmp_path):
    path = tmp_path / "shop.db"
    before = connect(path)
    before.run("PRAGMA journal_mode = WAL", "CREATE TABLE item (name COLLATE backwards)",
               "CREATE INDEX item_name ON item (name, twice(name))", "INSERT INTO item VALUES ('a'), ('b')")
    before.close()
    assert (tmp_path / "shop.db-wal").stat().st_size > 0
    quorate(cluster, "db", "create", "shop.db", "--file", path, "--for-mount")
    path.rename(tmp_path / "shop.db.old")
    path.symlink_to(mount() / "shop.db")
    after = connect(path)
    assert after.run("INSERT INTO item VALUES ('c')", "SELECT name FROM item ORDER BY name") == [["c"], ["b"], ["a"]]
    assert connect(mount() / "shop.db").value("PRAGMA integrity_check") == "ok"
    assert rows(cluster, "shop.db", "SELECT name FROM item NOT INDEXED") == [["a"], ["b"], ["c"]]
    check_equal(cluster, "shop.db")


def test_a_database_that_was_never_opened_is_not_created_beneath_a_stopped_mount(name, mount):
    host = mount()
    assert host.stop() == 0
    assert "unable to open" in shell(f"sqlite3 {host / name} 'CREATE TABLE t (a)'").stderr
    for suffix in ("-wal", "-shm"):
        assert "symbolic links" in shell(f"echo > {host / name}{suffix}").stderr
    host.start()


def test_hosts_and_sql_clients_share_a_database(cluster, name, mount, connect):
    first, second = connect(mount() / name), connect(mount() / name)
    first.run("CREATE TABLE counter (n)", "INSERT INTO counter VALUES (0)")
    assert wait_until(lambda: second.value("SELECT count(*) FROM sqlite_schema"), PATIENCE_S)
    for _ in range(30):
        for each in (first, second):
            each.send("UPDATE counter SET n = n + 1")
        assert write(cluster, name, "UPDATE counter SET n = n + 1").ok
        assert first.result() == second.result() == []
    assert rows(cluster, name, "SELECT n FROM counter") == [[90]]
    for each in (first, second):
        assert wait_until(lambda each=each: each.value("SELECT n FROM counter") == 90, PATIENCE_S)


def test_an_open_transaction_keeps_the_lock_for_longer_than_sql_could(cluster, name, mount, connect):
    holder, waiter = connect(mount() / name), connect(mount() / name, 60)
    holder.run("CREATE TABLE t (a)")
    assert wait_until(lambda: waiter.value("SELECT count(*) FROM sqlite_schema"), PATIENCE_S)
    holder.run("BEGIN IMMEDIATE", "INSERT INTO t VALUES ('holder')")
    waiter.send("INSERT INTO t VALUES ('waiter')")
    assert wait_until(lambda: name in quorate(cluster, "status", check=False).stdout, PATIENCE_S)
    assert not waiter.has_result(within_s=4.5)
    holder.run("COMMIT")
    assert waiter.result() == []
    assert rows(cluster, name, "SELECT a FROM t") == [["holder"], ["waiter"]]


def test_a_reader_keeps_its_snapshot_while_another_host_commits(name, mount, connect):
    host = mount()
    writer, reader, later = connect(mount() / name), connect(host / name), connect(host / name)
    writer.run("CREATE TABLE t (a)", ROWS.format(2000) + "INSERT INTO t SELECT zeroblob(2000) FROM n")
    assert reader.run("BEGIN", "SELECT count(*) FROM sqlite_schema") == [[1]]
    writer.run("DELETE FROM t WHERE rowid > 1", "VACUUM")
    assert wait_until(lambda: later.value("PRAGMA page_count") == 2, PATIENCE_S)
    assert reader.value("SELECT count(*) FROM t") == 2000
    assert reader.run("COMMIT", "SELECT count(*) FROM t") == [[1]]


def test_creating_a_file_creates_a_database(cluster, mount, connect):
    host = mount()
    assert connect(host / "new.sqlite3").run("CREATE TABLE t (a)", "PRAGMA journal_mode") == [["wal"]]
    assert rows(cluster, "new.sqlite3", "SELECT name FROM sqlite_schema") == [["t"]]
    listed = shell(f"ls {host.path}").stdout.split()
    assert "new.sqlite3" in listed and "main" not in listed
    for bad in ("main", "a b", "lone-wal", "new.sqlite3-journal"):
        assert shell(f"touch '{host / bad}'").returncode != 0, bad
    assert shell(f"cp {__file__} {host / 'copied.db'}").returncode != 0
    assert shell(f"ls {host.path}").stdout.split() == listed


def test_a_mount_with_names_shows_only_those(name, mount):
    host = mount("--database", "named.db")
    assert shell(f"ls {host.path}").stdout.split() == ["named.db"]
    assert shell(f"touch {host / name}").returncode != 0


def test_a_read_only_mount_follows_and_refuses_writes(cluster, name, mount, connect):
    assert write(cluster, name, "CREATE TABLE t (a)").ok
    reader = connect(mount("--read-only") / name)
    with pytest.raises(SqliteError, match="SQLITE_READONLY"):
        reader.run("INSERT INTO t VALUES (1)")
    assert write(cluster, name, "INSERT INTO t VALUES (2)").ok
    assert wait_until(lambda: reader.run("SELECT a FROM t") == [[2]], PATIENCE_S)


def test_a_copy_of_the_file_has_all_commits(name, mount, connect, tmp_path):
    host = mount()
    connect(host / name).run("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)")
    assert shell(f"cp {host / name} {tmp_path / 'copy.db'}").returncode == 0
    assert connect(tmp_path / "copy.db").run("SELECT a FROM t") == [[1]]


@pytest.mark.parametrize("command", [
    "cp {other} {file}", "dd if={other} of={file} bs=4096 conv=notrunc", "dd if={other} of={file}-wal conv=notrunc",
    "truncate -s 4096 {file}", "truncate -s 0 {file}-wal", "rm {file}", "rm {file}-wal", "mv {other} {file}",
    "mv {file} {file}.old"])
def test_only_sqlite_changes_the_files(cluster, name, mount, connect, tmp_path, command):
    with contextlib.closing(sqlite3.connect(tmp_path / "other.db")) as other:
        other.execute("CREATE TABLE other (b)")
    host = mount()
    application = connect(host / name)
    application.run("CREATE TABLE t (a)", "PRAGMA wal_checkpoint", "INSERT INTO t VALUES (1)")
    assert shell(command.format(file=host / name, other=tmp_path / "other.db")).returncode != 0
    assert "quorate db" in host.log()
    application.run("INSERT INTO t VALUES (2)")
    assert connect(host / name).run("SELECT a FROM t") == rows(cluster, name, "SELECT a FROM t") == [[1], [2]]


@pytest.mark.parametrize("command", ["mkdir {}/locks", "echo deny > {}/.htaccess"])
def test_other_files_are_refused_with_advice(mount, command):
    host = mount()
    assert "not permitted" in shell(command.format(host.path)).stderr
    host.wait_log("use a volume: quorate run")
    assert ".htaccess" not in shell(f"ls -a {host.path}").stdout


@pytest.mark.parametrize("setting", ["journal_mode = DELETE", "locking_mode = EXCLUSIVE"])
def test_the_log_names_a_setting_that_is_refused(name, mount, connect, setting):
    host = mount()
    assert shell(f"sqlite3 {host / name} 'CREATE TABLE t (a)'").returncode == 0
    assert "journal_mode" not in host.log()
    assert "database is locked" in shell(f"sqlite3 {host / name} 'PRAGMA {setting}' 'INSERT INTO t VALUES (1)'").stderr
    host.wait_log("journal_mode other than WAL, or for locking_mode=EXCLUSIVE")
    assert connect(host / name).run("INSERT INTO t VALUES (2)", "SELECT a FROM t") == [[2]]


def test_a_restart_fetches_only_what_differs_and_mends_the_cache(cluster, name, mount, connect):
    host = mount()
    connect(host / name).run("CREATE TABLE t (a)", ROWS.format(3000) + "INSERT INTO t SELECT randomblob(3000) FROM n",
                             "PRAGMA wal_checkpoint")
    assert host.stop() == 0 and not host.is_mounted()
    [cached] = host.cache.glob("*.db")
    with open(cached, "r+b") as file:
        file.seek(4096 * 700 + 2000)
        file.write(b"damage")
    assert write(cluster, name, "DELETE FROM t WHERE rowid = 5").ok
    again = connect(host.start() / name)
    digest = "SELECT count(*), sum(unicode(hex(substr(a, 900, 1)))), sum(instr(a, CAST('damage' AS BLOB))) FROM t"
    assert again.value("PRAGMA user_version") == 0
    written = dict(line.split(": ") for line in shell(f"cat /proc/{host.process.pid}/io").stdout.splitlines())
    assert int(written["wchar"]) < cached.stat().st_size / 10
    assert again.run(digest) == rows(cluster, name, digest)


def test_a_damaged_cache_is_noticed_when_it_is_read(cluster, name, mount, connect):
    assert write(cluster, name, "CREATE TABLE t (a)",
                 ROWS.format(500) + "INSERT INTO t SELECT zeroblob(3000) FROM n").ok
    host = mount()
    application = connect(host / name)
    application.run("PRAGMA user_version")
    with open(next(host.cache.glob("*.db")), "r+b") as file:
        file.seek(4096 * 400 + 2000)
        file.write(b"damage")
    with pytest.raises(SqliteError):
        application.run("SELECT count(*) FROM t WHERE a = zeroblob(3000)")
    host.wait_log("does not match its checksum")
    assert connect(host / name).value("SELECT count(*) FROM t WHERE a = zeroblob(3000)") == 500


@pytest.fixture
def open_to_all(tmp_path):
    for directory in [tmp_path, *tmp_path.parents][:-2]:
        directory.chmod(directory.stat().st_mode | 0o011)
    if os.getuid() != 0:
        pytest.skip("it takes root to be another user")


@pytest.mark.usefixtures("open_to_all")
def test_other_users_are_admitted_only_by_name(name, mount, connect):
    for flags in ([], ["--allow-user", "daemon"]):
        with pytest.raises(SqliteError, match="SQLITE_CANTOPEN"):
            connect(mount(*flags) / name, prefix=AS_NOBODY).run("SELECT 1 FROM sqlite_schema")
    assert connect(mount("--allow-user", "nobody") / name, prefix=AS_NOBODY).run("CREATE TABLE t (a)") == []


@pytest.mark.usefixtures("open_to_all")
def test_a_user_mounts_without_root(tmp_path, ending):
    """A machine without udev keeps /dev/fuse for root, so the test has the usual device in a namespace of its own."""
    (tmp_path / "nodes").mkdir()
    cluster, name = Cluster(tmp_path / "nodes", 1, ["--insecure"]), "app.db"
    ending.append(cluster)
    quorate(cluster.start(), "db", "create", name)
    home = tmp_path / "home"
    home.mkdir()
    shutil.chown(home, "nobody")
    program = shutil.copy(BINARY, tmp_path)
    devices = "mount -t tmpfs tmpfs /dev && mknod -m 666 /dev/fuse c 10 229 && mknod -m 666 /dev/null c 1 3"
    done = subprocess.run(
        ["unshare", "--mount", "sh", "-c", devices + ' && exec "$@"', "sh", *AS_NOBODY, program, "mount", home / "m",
         "--url", urls_of(cluster), "--", "sqlite3", home / "m" / name, "CREATE TABLE t AS SELECT 7 AS a"],
        env={"HOME": str(home), "PATH": os.defpath}, capture_output=True, text=True, timeout=PATIENCE_S)
    assert done.returncode == 0, done.stderr
    assert rows(cluster, name, "SELECT a FROM t") == [[7]]


def test_a_wal_that_is_only_read_is_moved_into_the_file(name, mount, connect):
    host = mount()
    application = connect(host / name)
    application.run("CREATE TABLE t (a)", "PRAGMA cache_size = 10",
                    ROWS.format(600) + "INSERT INTO t SELECT zeroblob(3000) FROM n")
    [cached] = host.cache.glob("*.db")
    assert cached.stat().st_size == 4096
    assert wait_until(lambda: application.value("SELECT count(*) FROM t") == 600 and cached.stat().st_size > 600 * 4096,
                      PATIENCE_S)


def test_a_directory_with_files_or_a_mount_is_refused(cluster, mount, tmp_path):
    shutil.copy(__file__, tmp_path)
    assert "is not empty" in quorate(cluster, "mount", tmp_path, check=False).stderr
    host = mount()
    assert "is mounted already" in quorate(cluster, "mount", host.path, check=False).stderr
    second = quorate(cluster, "mount", tmp_path / "new", "--cache", host.cache, check=False)
    assert "--cache of its own" in second.stderr


def test_a_volume_is_not_among_the_files(cluster: Any, name: str, mount: Any) -> None:
    quorate(cluster, "db", "create", "a-volume")
    node = cluster.leader()
    assert wait_until(lambda: node.session.post(node.url + "/db/a-volume/v1/volume", bytes(2), timeout=PATIENCE_S,
                                                headers={"Content-Type": "application/octet-stream"}).ok, PATIENCE_S)
    host = mount()
    listed = shell(f"ls {host.path}").stdout.split()
    assert name in listed and "a-volume" not in listed
    assert "unable to open" in shell(f"sqlite3 {host / 'a-volume'} 'CREATE TABLE t (a)'").stderr
    assert node.request("DELETE", "/v1/databases/a-volume").ok
