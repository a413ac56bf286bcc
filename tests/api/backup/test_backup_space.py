"""A continuous backup of nodes whose disk is nearly full."""

import contextlib
import os
import shutil
import subprocess
import threading

import pytest

from backups import EVERY, report, restored_rows, run, wait_for_backup, wait_for_failure
from s3_server import BUCKET, KEY, SECRET, environment_for
from s3_stand_ins import StrictBucket

MIB = 2**20
ROWS = "SELECT id, hex(substr(v, -8)) FROM t ORDER BY id"


@pytest.fixture
def disk(tmp_path):
    """The server's directory, on a file system of its own."""
    directory = tmp_path / "data"
    directory.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", directory], check=True)
    yield directory
    subprocess.run(["umount", "--lazy", directory], check=True)


@pytest.fixture
def serve(disk, make_server):
    def start(*flags, **options):
        server = make_server("--db", disk / "data.db", *flags, **options)
        server.must_write("CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, v)")
        return server
    return start


def leave_free(disk, megabytes):
    """Returns whether that has worked. The node may have taken more in the meantime."""
    usage = os.statvfs(disk)
    size = (usage.f_blocks - usage.f_bfree) * usage.f_frsize + megabytes * MIB
    return subprocess.run(["mount", "-o", f"remount,size={size}", disk], capture_output=True).returncode == 0


def squeeze_until(server, disk, condition):
    """Also takes what the node frees."""
    def is_done():
        if shutil.disk_usage(disk).free > 3 * MIB:
            leave_free(disk, 2)
        return condition()
    server.wait_for(is_done)


def add_rows(server, megabytes):
    return [server.must_write(f"INSERT INTO t (v) VALUES (randomblob({MIB}))")["index"] for _ in range(megabytes)]


def segments(disk):
    return set(disk.glob("data.db-log/*.segment"))


def test_a_low_disk_has_the_log_backed_up_before_it_is_dropped(serve, disk, tmp_path):
    place = tmp_path / "backups"
    server = serve("--backup-to", place, "--backup-every-ms", 600_000)
    server.wait_for(lambda: report(server).get("index"))
    indexes = add_rows(server, 20)
    oldest = min(segments(disk))
    squeeze_until(server, disk, lambda: not oldest.exists())
    assert restored_rows(place, tmp_path / "r.db", "SELECT count(*) FROM t", "--to", indexes[4]) == [[5]]


def test_a_backup_that_has_lost_its_log_resumes_without_room_for_a_copy(serve, disk, tmp_path):
    place = tmp_path / "backups"
    server = serve("--backup-to", place, *EVERY)
    wait_for_backup(server)
    place.rename(tmp_path / "unmounted")
    add_rows(server, 40)
    wait_for_failure(server, "vanished")
    oldest = min(segments(disk))
    squeeze_until(server, disk, lambda: not oldest.exists())
    assert leave_free(disk, 20)
    (tmp_path / "unmounted").rename(place)
    wait_for_backup(server)
    server.wait_for(lambda: server.write("DELETE FROM t WHERE id = 1").ok)
    wait_for_backup(server)
    server.wait_for(lambda: report(server)["state"] == "up_to_date")
    assert restored_rows(place, tmp_path / "r.db", ROWS) == server.rows(ROWS)
    assert run("backup", "list", "--from", place).stdout.count("snapshot of") == 2


@contextlib.contextmanager
def held_snapshot(serve):
    """Gives a server whose first snapshot waits for the bucket. Afterwards, the backup must catch up."""
    server = serve()
    add_rows(server, 50)
    assert server.stop() == 0
    is_held, may_go_on = threading.Event(), threading.Event()

    def hold_parts(request):
        if request.method == "PUT" and "/part-" in request.target:
            is_held.set()
            may_go_on.wait(60)

    with StrictBucket(BUCKET, KEY, SECRET) as bucket:
        bucket.fault, environment = hold_parts, environment_for(bucket.url)
        server = serve("--backup-to", f"s3://{BUCKET}", *EVERY, environment=environment)
        server.wait_for(is_held.is_set)
        try:
            yield server
        finally:
            may_go_on.set()
        wait_for_backup(server)
        restored = server.folder.parent / "r.db"
        assert restored_rows(f"s3://{BUCKET}", restored, ROWS, environment=environment) == server.rows(ROWS)
        assert server.stop() == 0


def test_a_slow_upload_does_not_keep_clients_from_deleting(serve, disk):
    with held_snapshot(serve) as server:
        assert not list(disk.glob("*.backup-snapshot*"))
        # New rows would bypass the WAL.
        server.must_write("UPDATE t SET v = randomblob(length(v)) WHERE id <= 3")
        server.wait_for(lambda: (disk / "data.db-wal").stat().st_size > MIB)
        squeeze_until(server, disk, lambda: (disk / "data.db-wal").stat().st_size < MIB)
        assert leave_free(disk, 20)
        server.wait_for(lambda: server.write("DELETE FROM t WHERE id = 1").ok)


def test_a_snapshot_is_copied_if_much_is_written_during_its_upload(serve):
    with held_snapshot(serve) as server:
        # More than twice the limit of the write-ahead log.
        for _ in range(16):
            server.must_write("UPDATE t SET v = randomblob(length(v)) WHERE id <= 10", timeout_ms=60_000)
    assert "the snapshot is copied first" in server.log()
