"""A copy of a server's files with the same --backup-to: neither spoils the other's backup."""

import re
import secrets
import shutil
import threading

import pytest

from backups import EVERY, metric, report, restored_rows, run, wait_for_backup
from s3_server import BUCKET, KEY, SECRET, environment_for
from s3_stand_ins import StrictBucket

ROWS = "SELECT a FROM t ORDER BY rowid"


@pytest.fixture
def twins(make_server, tmp_path):
    """twins(place, *flags) returns a server with a backup and a copy of it, both stopped."""
    def make(place, *flags, environment=None):
        flags = ("--backup-to", place, "--cluster-id", "shop", *EVERY, *flags)
        original = make_server(*flags, environment=environment)
        original.must_write("CREATE TABLE t (a)")
        add(original, "both")
        assert original.stop() == 0
        shutil.copytree(original.folder, tmp_path / "copy")
        return original, make_server(*flags, folder="copy", start=False, environment=environment)
    return make


def add(server, text):
    server.must_write(("INSERT INTO t VALUES (?)", [text]))
    wait_for_backup(server)


def status_of(server):
    return run("status", "--url", server.url).stdout


def timeline_of(server):
    """As its status names it."""
    return server.wait_for(lambda: re.search(r"--cluster-id (shop\S*)\.", status_of(server)))[1]


def check_restores(server, place, timeline, *options, environment=None):
    database = server.folder.parent / f"{secrets.token_hex(4)}.db"
    rows = restored_rows(place, database, ROWS, "--cluster-id", timeline, *options, environment=environment)
    assert rows == server.rows(ROWS)


def files_of(directory):
    return {path.name: path.read_bytes() for path in directory.iterdir()}


@pytest.mark.parametrize("original_runs", [False, True])
def test_a_copy_gets_a_backup_of_its_own(twins, tmp_path, original_runs):
    place, key = tmp_path / "backups", ("--backup-key-file", tmp_path / "key")
    key[1].write_text(secrets.token_hex(32))
    original, copy = twins(place, *key)
    if original_runs:
        add(original.start(), "original, before")
    before = files_of(place / "shop")
    copy.flags += ("--backup-keep-ms", 1)
    add(copy.start(), "copy")
    add(copy.restart(), "copy, again")
    assert "These files are a copy" in status_of(copy)
    check_restores(copy, place, timeline_of(copy), *key)
    assert copy.stop() == 0 and files_of(place / "shop") == before
    unsure = run("restore", "--from", place, "--db", tmp_path / "r.db", *key)
    assert unsure.returncode == 1 and "Choose one with --cluster-id" in unsure.stderr

    add(original if original_runs else original.start(), "original")
    assert timeline_of(original) == "shop" and "shop-copy-" in status_of(original)
    assert report(original)["state"] == "up_to_date" and metric(original, "quorate_backup_failures_total") == 0
    assert restored_rows(place, tmp_path / "r.db", ROWS, *key) == original.rows(ROWS)
    assert len(list(place.iterdir())) == 2


def test_a_clone_that_cannot_be_told_apart_is_found_by_its_history(twins, tmp_path):
    """A backup of an earlier release has no keeper. The two differ in no row at the index at which the clone ends."""
    place = tmp_path / "backups"
    original, clone = twins(place)
    (place / "shop/keeper").unlink(missing_ok=True)
    response = clone.start().put("/v1/users/eve", {"password": "a long password", "role": "admin"})
    assert response.ok, response.text
    assert clone.stop() == 0
    (place / "shop/keeper").unlink(missing_ok=True)
    before = files_of(place / "shop")
    original.start()
    for _ in range(3):
        original.restart()
    add(original, "original")
    assert timeline_of(original).startswith("shop.") and files_of(place / "shop") == before
    check_restores(original, place, timeline_of(original))


def test_a_clone_that_takes_over_during_an_upload_mixes_nothing(twins):
    with StrictBucket(BUCKET, KEY, SECRET) as bucket:
        place, environment = f"s3://{BUCKET}", environment_for(bucket.url)
        original, clone = twins(place, environment=environment)
        # The original's next file begins where the clone's log does.
        is_held, may_go_on = threading.Event(), threading.Event()

        def hold_first_log(request):
            if request.method == "PUT" and "/log-" in request.target and not is_held.is_set():
                is_held.set()
                may_go_on.wait(60)

        flags, original.flags = original.flags, ()
        original.start().must_write("INSERT INTO t VALUES ('original')")
        assert original.stop() == 0
        original.flags, bucket.fault = flags, hold_first_log
        original.start().wait_for(is_held.is_set)
        bucket.objects.pop("shop/keeper", None)
        add(clone.start(), "clone")
        may_go_on.set()
        for _ in range(3):
            original.must_write("INSERT INTO t VALUES ('original, again')")
        wait_for_backup(original)
        add(clone, "clone, again")
        check_restores(original, place, timeline_of(original), environment=environment)
        check_restores(clone, place, "shop", environment=environment)
        assert original.stop() == 0 and clone.stop() == 0


def test_files_that_are_renamed_continue_their_backup(twins, make_server, tmp_path):
    original, _ = twins(tmp_path / "backups")
    original.folder.rename(tmp_path / "moved")
    moved = make_server(*original.flags, folder="moved")
    add(moved, "moved")
    assert [path.name for path in (tmp_path / "backups").iterdir()] == ["shop"]
    check_restores(moved, tmp_path / "backups", "shop")
