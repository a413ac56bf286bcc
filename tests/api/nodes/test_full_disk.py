"""All nodes on one disk that is full: writes are refused, rows can be read and deleted, and nobody loses the lead."""

import concurrent.futures
import contextlib
import os
import re
import sqlite3
import subprocess
import time

import pytest
from conftest import BINARY, Server, assert_problem

from tests.harness.waiting import eventually

DISK_BYTES = 48 * 1024 * 1024
FEW_INODES = 100


@pytest.fixture
def small_disk(tmp_path):
    """The folder "data" on a file system of its own."""
    folder = tmp_path / "data"
    folder.mkdir()
    mounted = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "tmpfs", folder],
                             capture_output=True, text=True)
    if mounted.returncode != 0:
        pytest.skip("a small file system cannot be mounted here: " + mounted.stderr.strip())
    yield folder
    subprocess.run(["umount", "--lazy", folder], check=True)


@pytest.fixture
def own(small_disk, make_server):
    server = make_server()
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "CREATE TABLE counter (n)", "INSERT INTO counter VALUES (0)")
    return server


def fill_with_small_rows(server):
    """Returns how many there are."""
    for rows in (100, 20, 4, 1):
        insert = (f"INSERT INTO t (v) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {rows}) "
                  "SELECT randomblob(10240) FROM n")
        while server.write(insert).status_code == 200:
            pass
    return server.rows("SELECT count(*) FROM t")[0][0]


def fill_with_rows(server):
    """Until two in a row are refused. Returns how many there are."""
    count = refused = 0
    while refused < 2:
        response = server.write(("INSERT INTO t (v) VALUES (randomblob(?))", [100_000]))
        if response.status_code == 200:
            count, refused = count + 1, 0
        else:
            problem = assert_problem(response, 507, "disk_full", outcome="not_applied")
            assert "nearly full" in problem["detail"]
            refused += 1
        assert count * 100_000 < DISK_BYTES
    return count


def fill_up(file):
    """Also takes what the nodes had held back for themselves."""
    for _ in range(20):
        with contextlib.suppress(OSError):
            while True:
                file.write(bytes(4096))
        time.sleep(0.1)


def wait_for(condition, server):
    eventually(condition, server.log, timeout_s=30, poll_s=0.1)


def check_full_disk(server, before, may_fit=0):
    """Up to `may_fit` more rows may be taken while the nodes are still making room. Returns how many were."""
    more = 0
    while (response := server.write("INSERT INTO t (v) VALUES (randomblob(1000000))")).status_code == 200 and more < may_fit:
        more += 1
    assert_problem(response, 507, "disk_full", outcome="not_applied")
    for node in ("n1", "n2", "n3"):
        assert server.rows("SELECT n FROM counter", consistency="local", node=node) == [[0]]
    assert server.rows("SELECT n FROM counter") == [[0]]
    cluster = server.get("/v1/cluster").json()
    assert (cluster["leader"], cluster["term"]) == before, server.log()
    return more


def leader_of(server):
    cluster = server.get("/v1/cluster").json()
    return cluster["leader"], cluster["term"]


def write_soon(server, *statements):
    """Once the nodes have made room, or noticed that there is some."""
    def is_taken():
        if (response := server.write(*statements)).status_code != 200:
            assert_problem(response, 507, "disk_full")
        return response.status_code == 200
    wait_for(is_taken, server)


def test_when_rows_have_filled_the_disk_they_can_be_deleted(own):
    before = leader_of(own)
    count = fill_with_rows(own)
    assert count > 40, "most of the disk is for rows"
    check_full_disk(own, before)
    write_soon(own, "DELETE FROM t WHERE id IN (SELECT id FROM t LIMIT 20)")
    write_soon(own, "DELETE FROM t")
    write_soon(own, "INSERT INTO t (v) VALUES (randomblob(200000))")
    assert leader_of(own) == before, own.log()
    own.wait_caught_up()
    assert own.verify()["equal"]


def test_before_the_disk_is_full_all_nodes_on_it_stop_using_space_for_speed(own, small_disk):
    """Otherwise each needs space to tidy up, at a moment when there is none."""
    def is_low(free_mib):
        disk = os.statvfs(small_disk)
        return disk.f_bavail * disk.f_frsize < free_mib * 1024 * 1024
    while not is_low(11):
        own.must_write("INSERT INTO t (v) VALUES (randomblob(100000))")
    logs = [own.database(node).with_name("data.db-wal") for node in ("n1", "n2", "n3")]
    eventually(lambda: not is_low(12) or max(log.stat().st_size for log in logs) <= 200_000,
               lambda: [log.stat().st_size for log in logs], timeout_s=30)


def test_when_somebody_else_has_filled_the_disk_rows_can_be_deleted_and_all_is_well_afterwards(own, small_disk):
    own.must_write(*["INSERT INTO t (v) VALUES (randomblob(100000))"] * 20)
    own.wait_caught_up()
    before = leader_of(own)
    filler = small_disk / "filler"
    disk = os.statvfs(small_disk)
    tidying = 7 * 1024 * 1024  # as soon as space gets low, all three may copy these rows out of their logs at once
    with filler.open("wb") as file:  # at once, or the nodes would give it what they hold back for themselves
        os.posix_fallocate(file.fileno(), 0, disk.f_bavail * disk.f_frsize - tidying)
    more = fill_with_rows(own)  # what the nodes had held back for themselves
    more += check_full_disk(own, before, may_fit=5)
    write_soon(own, "DELETE FROM t WHERE id <= 10")
    write_soon(own, "UPDATE counter SET n = 1")
    assert leader_of(own) == before, own.log()
    filler.unlink()
    write_soon(own, "INSERT INTO t (v) VALUES (randomblob(1000000))")
    assert own.rows("SELECT count(*) FROM t") == [[more + 11]]
    own.wait_caught_up()
    assert own.verify()["equal"]
    own.restart()
    assert own.rows("SELECT n FROM counter") == [[1]]


@pytest.mark.parametrize("attempt", range(8))
def test_a_write_waits_for_a_shortage_that_has_just_begun(own, small_disk, attempt):
    """Nodes that copy rows out of their logs cause one too. An attempt proves nothing if a sweep precedes its write."""
    own.wait_caught_up()
    filler = small_disk / "filler"
    with concurrent.futures.ThreadPoolExecutor(1) as client:
        with filler.open("wb") as file:
            while file.tell() < DISK_BYTES and (disk := os.statvfs(small_disk)).f_bavail * disk.f_frsize > 3 * 1024 * 1024:
                file.write(bytes(256 * 1024))
        write = client.submit(own.write, "INSERT INTO t (v) VALUES (randomblob(300000))")
        concurrent.futures.wait([write], timeout=0.1)
        filler.unlink()
    assert write.result().status_code == 200, write.result().text


def test_a_disk_without_free_inodes_is_full(own, small_disk):
    own.must_write("INSERT INTO t (v) VALUES (1)")
    before = leader_of(own)
    subprocess.run(["mount", "-o", f"remount,nr_inodes={FEW_INODES}", small_disk], check=True)
    deadline = time.monotonic() + 3
    files = []
    while time.monotonic() < deadline:  # also what the nodes had held back for themselves
        with contextlib.suppress(OSError):
            while True:
                file = small_disk / f"filler{len(files)}"
                file.touch()
                files.append(file)
        time.sleep(0.1)
    check_full_disk(own, before)
    for file in files:
        file.unlink()
    write_soon(own, "INSERT INTO t (v) VALUES (randomblob(1000000))")
    assert leader_of(own) == before, own.log()


def test_a_server_starts_on_a_full_disk(own, small_disk):
    fill_with_rows(own)
    own.kill()
    own.start()
    assert own.rows("SELECT n FROM counter") == [[0]]
    write_soon(own, "DELETE FROM t WHERE id <= 10")
    assert os.statvfs(small_disk).f_bavail > 0


def test_a_server_that_starts_while_somebody_else_keeps_its_disk_full_says_so(own, small_disk):
    own.must_write("INSERT INTO t (v) VALUES (1)")
    with (small_disk / "filler").open("wb", buffering=0) as filler:
        fill_up(filler)
        own.stop()
        fill_up(filler)
        own.start(wait_ready=False)
        wait_for(lambda: re.search("is full|has no room", own.get("/readyz").text) or own.get("/readyz").ok, own)
        assert_problem(own.write("DELETE FROM t"), 507, "disk_full", outcome="not_applied")
    (small_disk / "filler").unlink()
    write_soon(own, "DELETE FROM t")


def test_a_node_that_cannot_begin_to_lead_blames_its_disk(small_disk, tmp_path):
    (tmp_path / "elsewhere").mkdir()
    server = Server(tmp_path / "elsewhere", "--db", small_disk / "a.db").start()
    try:
        server.must_write("CREATE TABLE t AS SELECT 1")
        with (small_disk / "filler").open("wb", buffering=0) as filler:
            fill_up(filler)
            server.stop()
            fill_up(filler)
            server.start(wait_ready=False)
        wait_for(lambda: "has no room" in server.get("/readyz").text and "has no room" in server.log(), server)
        assert "Its disk is full" in assert_problem(server.query("SELECT * FROM t", timeout_ms=1000), 503, "stale_read")["detail"]
    finally:
        server.kill()


def test_a_backup_that_has_no_room_says_how_much_it_needs(small_disk, make_server):
    (small_disk / "filler").write_bytes(bytes(4 * 1024 * 1024))
    assert "must leave 32 MiB for the node" in assert_problem(make_server().get("/v1/backup"), 507, "disk_full")["detail"]


def test_a_restore_that_has_no_room_leaves_nothing(small_disk, make_server, tmp_path):
    server = make_server("--db", tmp_path / "a.db", "--backup-to", tmp_path / "backups", "--backup-every-ms", "100")

    def restore(database):
        return subprocess.run([BINARY, "restore", "--from", tmp_path / "backups", "--db", database],
                              capture_output=True, text=True, timeout=60, check=False)

    wait_for(lambda: restore(tmp_path / "b.db").returncode == 0, server)
    for _ in range(3):
        server.must_write("CREATE TABLE t AS SELECT randomblob(2000000)")
        server.must_write("DROP TABLE t")
    assert server.stop() == 0
    # It runs out of space at another step each time.
    for size in ("48k", "100k", "300k", "500k", "4m", "7m", "8m"):
        subprocess.run(["mount", "-o", f"remount,size={size}", small_disk], check=True)
        failed = restore(small_disk / "b.db")
        assert failed.returncode == 1 and f"The disk of {small_disk} is nearly full" in failed.stderr, size
        assert not list(small_disk.glob("b.db*")), size


def test_a_file_that_is_too_large_for_the_disk_is_refused_and_leaves_nothing(own, small_disk, tmp_path):
    large = tmp_path / "large.db"
    with contextlib.closing(sqlite3.connect(large)) as connection:
        connection.executescript("CREATE TABLE t (v); INSERT INTO t VALUES (zeroblob(60000000))")
    response = own.post_raw("/v1/restore", large.read_bytes(), "application/octet-stream")
    assert_problem(response, 507, "disk_full", outcome="not_applied")
    write_soon(own, "INSERT INTO t (v) VALUES (randomblob(1000000))")
    deadline = time.monotonic() + 30
    while left := list(small_disk.rglob("*.replacement*")):
        assert time.monotonic() < deadline, left
        own.must_write("UPDATE counter SET n = 1")


@pytest.mark.parametrize("megabytes", [150, 170, 190])
def test_large_transactions_leave_room_to_delete_what_they_wrote(own, small_disk, megabytes):
    """What is in a database's log has to fit into its file, too, and all nodes copy it at the same time."""
    subprocess.run(["mount", "-o", f"remount,size={megabytes}m", small_disk], check=True)
    insert = ("INSERT INTO t (v) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 4) "
              "SELECT zeroblob(1000000) FROM n")
    with concurrent.futures.ThreadPoolExecutor(8) as clients:
        statuses = [answer.status_code for answer in clients.map(lambda _: own.write(insert), range(60))]
    assert statuses.count(507) > 8, statuses
    counted = own.query("SELECT count(*) FROM t")
    assert counted.status_code == 200, own.log()
    assert counted.json()["rows"] == [[4 * statuses.count(200)]]
    for _ in range(4 * statuses.count(200)):
        write_soon(own, "DELETE FROM t WHERE id = (SELECT max(id) FROM t)")


def test_every_row_can_be_deleted_after_small_ones_have_filled_the_disk(own, small_disk):
    """The databases' logs must always fit into the databases. Also when the server starts, which copies them."""
    subprocess.run(["mount", "-o", "remount,size=300m", small_disk], check=True)
    assert fill_with_small_rows(own) > 700
    for _ in range(700):
        write_soon(own, "DELETE FROM t WHERE id = (SELECT max(id) FROM t)")
    assert own.stop() == 0
    own.start()
    assert own.rows("SELECT n FROM counter") == [[0]]
    write_soon(own, "DELETE FROM t WHERE id = (SELECT max(id) FROM t)")


def test_an_index_that_does_not_fit_is_refused_before_it_fills_the_disk(own, small_disk):
    """It takes little room in the nodes' log, and much in their databases."""
    subprocess.run(["mount", "-o", "remount,size=300m", small_disk], check=True)
    for _ in range(45):
        write_soon(own, "INSERT INTO t (v) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500) "
                        "SELECT randomblob(2000) FROM n")
    assert_problem(own.write("CREATE INDEX large ON t (v)"), 507, "disk_full", outcome="not_applied")
    for _ in range(100):
        own.must_write("DELETE FROM t WHERE id = (SELECT max(id) FROM t)")
    own.must_write("CREATE INDEX small ON t (id)")


def test_nobody_who_reads_slowly_keeps_others_from_deleting(own, small_disk):
    """What a stream sees must be preserved in the database's log, which grows meanwhile."""
    subprocess.run(["mount", "-o", "remount,size=120m", small_disk], check=True)
    rows = fill_with_small_rows(own)
    slow = own.session.post(own.url + "/v1/query", json={"sql": "SELECT * FROM t"}, stream=True, timeout=60,
                            headers={"Accept": "application/x-ndjson"})
    with contextlib.closing(slow):
        assert slow.status_code == 200
        for _ in range(rows):
            write_soon(own, "DELETE FROM t WHERE id = (SELECT max(id) FROM t)")


def test_a_backup_takes_no_space_that_the_nodes_need(small_disk, make_server):
    subprocess.run(["mount", "-o", "remount,size=200m", small_disk], check=True)
    server = make_server("--backup-to", small_disk / "backups", "--backup-every-ms", "200")
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)")
    free = []
    for _ in range(fill_with_small_rows(server) // 10):
        write_soon(server, "DELETE FROM t WHERE id IN (SELECT id FROM t LIMIT 10)")
        free.append(os.statvfs(small_disk).f_bavail)
    assert min(free) > 0, "a backup has filled the disk"
    assert "the backup is not up to date" in server.log()
