"""What applications on a mount see when something else fails."""

import contextlib
import os
import signal
import subprocess
import threading

import pytest
import requests
from mounts import (
    BINARY,
    PATIENCE_S,
    Cluster,
    SqliteError,
    check_equal,
    is_alive,
    post,
    quorate,
    rows,
    urls_of,
    wait_until,
    write,
)

LARGE = ("WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3000) "
         "INSERT INTO t SELECT randomblob(3000) FROM n")
needs_root = pytest.mark.skipif(os.getuid() != 0, reason="it takes root to mount other file systems")


@contextlib.contextmanager
def without_majority(cluster):
    followers = cluster.others(cluster.leader())
    for node in followers:
        node.pause()
    try:
        yield
    finally:
        for node in followers:
            node.resume()


def test_a_killed_leader_gives_the_application_no_error(cluster, name, mount, connect):
    application = connect(mount() / name)
    application.run("CREATE TABLE t (a)")
    acknowledged, errors, is_over = [], [], threading.Event()

    def insert():
        while not is_over.is_set():
            try:
                acknowledged.append(application.value(f"INSERT INTO t VALUES ({len(acknowledged)}) RETURNING a"))
            except SqliteError as error:
                errors.append(error)

    writer = threading.Thread(target=insert)
    writer.start()
    try:
        for _ in range(3):
            leader = cluster.leader()
            leader.kill()
            count = len(acknowledged)
            assert wait_until(lambda count=count: len(acknowledged) > count + 20, PATIENCE_S)
            leader.start()
            cluster.wait_ready()
    finally:
        is_over.set()
        writer.join()
    assert errors == []
    assert rows(cluster, name, "SELECT a FROM t") == [[number] for number in acknowledged]


def test_a_commit_waits_for_a_majority_while_reads_and_checkpoints_go_on(cluster, name, mount, connect):
    host = mount("--stale-reads")
    writer, reader = connect(host / name), connect(host / name)
    reader.run("CREATE TABLE t (a)")
    with without_majority(cluster):
        assert reader.run("PRAGMA wal_checkpoint(TRUNCATE)") == [[0, 0, 0]]
    writer.run("BEGIN IMMEDIATE", "INSERT INTO t VALUES (1)")
    with without_majority(cluster):
        writer.send("COMMIT")
        assert not writer.has_result(within_s=1)
        assert reader.run("SELECT a FROM t") == []
    assert writer.result() == []
    assert reader.run("SELECT a FROM t") == rows(cluster, name, "SELECT a FROM t") == [[1]]


def test_a_linearizable_read_sees_other_writers_at_once_and_needs_a_leader(cluster, name, mount, connect):
    writer, reader = connect(mount() / name), connect(mount("--read-only") / name)
    writer.run("CREATE TABLE t (a)")
    for count in range(1, 40):
        if count % 2:
            writer.run("INSERT INTO t VALUES (1)")
        else:
            assert write(cluster, name, "INSERT INTO t VALUES (1)").ok
        assert reader.value("SELECT count(*) FROM t") == count
    with without_majority(cluster):
        reader.send("SELECT count(*) FROM t")
        assert not reader.has_result(within_s=2)
    assert reader.result() == [[39]]


def test_the_commit_of_a_writer_that_is_killed_meanwhile_is_not_forgotten(cluster, name, mount, connect):
    host = mount()
    doomed, next_writer = connect(host / name), connect(host / name)
    doomed.run("CREATE TABLE t (a)", "BEGIN IMMEDIATE", "INSERT INTO t VALUES (1)")
    with without_majority(cluster):
        doomed.send("COMMIT")
        assert not doomed.has_result(within_s=1)
        doomed.process.kill()
    doomed.close()
    next_writer.run("INSERT INTO t SELECT max(a) + 1 FROM t")
    assert next_writer.run("SELECT a FROM t") == rows(cluster, name, "SELECT a FROM t") == [[1], [2]]


def test_a_transaction_that_has_lost_the_lock_is_rolled_back(cluster, name, mount, connect):
    host = mount()
    application = connect(host / name)
    application.run("CREATE TABLE t (a)", "BEGIN IMMEDIATE", "INSERT INTO t VALUES ('late')")
    host.process.send_signal(signal.SIGSTOP)
    assert write(cluster, name, "INSERT INTO t VALUES ('sql')").ok
    host.process.send_signal(signal.SIGCONT)
    with pytest.raises(SqliteError, match="SQLITE_IOERR"):
        application.run("COMMIT")
    host.wait_log("has changed since the transaction has read it")
    assert application.run("INSERT INTO t VALUES ('again')", "SELECT a FROM t") == [["sql"], ["again"]]


@pytest.mark.parametrize("change", ["restored", "deleted"])
def test_open_connections_end_with_their_database(cluster, name, mount, connect, tmp_path, change):
    host = mount()
    former = connect(host / name, 0)
    former.run("CREATE TABLE t (a)", "BEGIN IMMEDIATE", "INSERT INTO t VALUES ('former')")
    # It has the same schema cookie, and another table in that page.
    connect(tmp_path / "other.db").run("CREATE TABLE other (b)")
    if change == "restored":
        host.process.send_signal(signal.SIGSTOP)
        assert post(cluster, name, "/v1/restore", data=(tmp_path / "other.db").read_bytes(),
                    headers={"Content-Type": "application/octet-stream"}).ok
        host.process.send_signal(signal.SIGCONT)
    else:
        quorate(cluster, "db", "delete", name, "--yes")
        quorate(cluster, "db", "create", name, "--file", tmp_path / "other.db")
    with pytest.raises(SqliteError, match="SQLITE_IOERR"):
        former.run("COMMIT")
    host.wait_log(f"has been {change}")
    assert connect(host / name).run("INSERT INTO other VALUES (1)", "SELECT * FROM other") == [[1]]
    assert rows(cluster, name, "SELECT * FROM other") == [[1]]


@pytest.mark.parametrize("is_fetched", [False, True])
def test_a_read_of_a_database_that_has_ended_does_not_call_it_malformed(cluster, name, mount, connect, is_fetched):
    """It reads from the WAL, or from a part of the database file that the kernel has not cached."""
    host = mount()
    writer = connect((mount() if is_fetched else host) / name)
    reader = connect(host / name)
    if not is_fetched:
        # Opening it later would move the WAL into the file.
        reader.run("PRAGMA user_version")
    writer.run("PRAGMA wal_autocheckpoint = 0", "CREATE TABLE t (a)", LARGE)
    reader.run("BEGIN", "SELECT 1 FROM sqlite_schema")
    quorate(cluster, "db", "delete", name, "--yes")
    host.wait_log("has been deleted")
    with pytest.raises(SqliteError, match="SQLITE_IOERR_READ"):
        reader.run("SELECT count(*) FROM t")


def test_a_size_limit_is_a_full_disk_to_the_application(cluster, name, mount, connect):
    quorate(cluster, "db", "limit", name, "1MiB")
    application = connect(mount() / name)
    with pytest.raises(SqliteError, match="SQLITE_FULL"):
        application.run("CREATE TABLE t (a)", LARGE)
    assert application.run("INSERT INTO t VALUES (1)", "SELECT a FROM t") == [[1]]
    assert rows(cluster, name, "SELECT a FROM t") == [[1]]


@needs_root
def test_a_full_cache_disk_fails_only_the_transaction(cluster, name, mount, connect, tmp_path):
    disk = tmp_path / "small"
    disk.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", disk], check=True)
    try:
        host = mount(cache=disk / "cache")
        application = connect(host / name)
        with pytest.raises(SqliteError, match="SQLITE_FULL"):
            application.run("CREATE TABLE t (a)", LARGE)
        host.wait_log("No space left")
        assert application.run("INSERT INTO t VALUES (1)", "SELECT a FROM t") == [[1]]
        assert rows(cluster, name, "SELECT a FROM t") == [[1]]
    finally:
        subprocess.run(["umount", "-l", disk], check=True)


def test_a_database_with_a_history_refuses_a_mounts_writes_by_name(cluster, name, mount, connect):
    assert requests.put(f"{cluster.leader().url}/db/{name}/v1/history", json={"all_tables": True}, timeout=60).ok
    host = mount()
    with pytest.raises(SqliteError, match="SQLITE_IOERR"):
        connect(host / name).run("CREATE TABLE t (a)")
    host.wait_log("has a history of rows")


def test_a_killed_mount_leaves_nothing_stuck(cluster, name, mount, connect):
    host = mount()
    application = connect(host / name)
    application.run("CREATE TABLE t (a)")
    assert write(cluster, name, LARGE).ok
    application.run("BEGIN IMMEDIATE", "DELETE FROM t")
    helpers = host.helpers()
    host.kill()
    assert helpers and wait_until(lambda: not any(map(is_alive, helpers)), PATIENCE_S)
    with pytest.raises(SqliteError):
        application.run("COMMIT")
    with pytest.raises(SqliteError, match="SQLITE_CANTOPEN"):
        connect(host / name).run("CREATE TABLE only_local (a)")
    assert connect(host.start() / name).run("INSERT INTO t VALUES (1)", "SELECT count(*) FROM t") == [[3001]]
    check_equal(cluster, name)


@needs_root
def test_a_missing_device_is_named(cluster, tmp_path):
    done = subprocess.run(["unshare", "--mount", "sh", "-c", 'mount -t tmpfs tmpfs /dev && exec "$@"', "sh", BINARY,
                           "mount", tmp_path / "m", "--url", urls_of(cluster)], capture_output=True, text=True,
                          timeout=PATIENCE_S)
    assert done.returncode == 1 and "/dev/fuse cannot be opened" in done.stderr


def test_logins_decide_what_a_mount_may_do(tmp_path, mount, connect):
    (tmp_path / "token").write_text(token := "a-long-token-of-the-first-admin-0123456789")
    with contextlib.closing(Cluster(tmp_path, 1, ["--admin-token-file", tmp_path / "token"])) as secured:
        url, admin = secured.start().initial[0].url, {"Authorization": f"Bearer {token}"}

        def token_of(user, role):
            for path, body in ((f"users/{user}", {"role": "none"}), (f"users/{user}/databases/own", {"role": role})):
                response = requests.put(f"{url}/v1/{path}", json=body, headers=admin, timeout=PATIENCE_S)
                assert response.ok, response.text
            return requests.post(f"{url}/v1/tokens", json={"user": user}, headers=admin, timeout=60).json()["token"]

        for database in ("own", "foreign"):
            quorate(secured, "db", "create", database, QUORATE_TOKEN=token)
        wrong = mount(urls=url, waits=False, QUORATE_TOKEN="wrong")
        assert wrong.process.wait(PATIENCE_S) == 1 and "token" in wrong.log() and not wrong.is_mounted()
        owner = mount(urls=url, QUORATE_TOKEN=token_of("owner", "admin"))
        connect(owner / "own").run("CREATE TABLE t (a)")
        for other in ("foreign", "new"):
            with pytest.raises(SqliteError, match="SQLITE_CANTOPEN"):
                connect(owner / other).run("SELECT 1 FROM sqlite_schema")
        limited = mount(urls=url, QUORATE_TOKEN=token_of("clerk", "write"))
        clerk = connect(limited / "own")
        assert clerk.run("SELECT a FROM t") == []
        assert "may not write" in limited.log() and "may not write" not in owner.log()
        with pytest.raises(SqliteError, match="SQLITE_IOERR"):
            clerk.run("INSERT INTO t VALUES (1)")
        limited.wait_log("admin")


def test_a_schema_that_an_application_breaks_takes_no_node_down(cluster, name, mount, connect):
    application = connect(mount() / name)
    breaking = "UPDATE sqlite_schema SET sql = 'CREATE ?' WHERE name = 't0'"
    application.run("CREATE TABLE t0 (a)", "PRAGMA writable_schema = ON")
    with pytest.raises(SqliteError, match="SQLITE_IOERR"):
        application.run(breaking)
    # Now that definition is not in page 1, so the leader does not notice the change.
    application.run("BEGIN", *(f"CREATE TABLE t{number} ({'a' * 500})" for number in range(1, 30)), "COMMIT", breaking)
    assert "A mount has written what SQLite cannot read" in write(cluster, name, "INSERT INTO t1 VALUES (1)").text
    assert not post(cluster, name, "/v1/query", {"sql": "SELECT * FROM t1"}).ok
    # That failure also causes a comparison, but at an unknown time.
    post(cluster, name, "/v1/cluster/verify", {"timeout_ms": 60_000})
    # Most of these nodes have not opened a reader yet.
    for node in cluster:
        other = mount(urls=node.url)
        assert (other / name).read_bytes().count(b"CREATE ?") == 1
    application.run("UPDATE sqlite_schema SET sql = 'CREATE TABLE t0 (a)' WHERE name = 't0'")
    assert write(cluster, name, "INSERT INTO t0 VALUES (1)").ok
    assert application.run("DELETE FROM t1", "SELECT a FROM t0") == [[1]]
    check_equal(cluster, name)
