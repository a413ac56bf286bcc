"""A restore goes to the file that its path leads to, and nothing that was there before changes it."""

import contextlib
import sqlite3

import pytest

from backups import EVERY, restored_rows, run, wait_for_backup

ROWS = "SELECT a FROM t"


def test_a_restore_beside_the_leftovers_of_another_database_is_refused(make_server, tmp_path):
    server = make_server("--backup-to", tmp_path / "backups", *EVERY)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (7)")
    wait_for_backup(server)
    directory = tmp_path / "restored"
    directory.mkdir()
    for suffix in ("-journal", "-wal", "-state-journal", "-log.snapshot", "-log.recovered", ".quarantined"):
        leftover = directory / f"app.db{suffix}"
        leftover.write_text("of another database")
        refused = run("restore", "--from", tmp_path / "backups", "--db", directory / "app.db")
        assert refused.returncode == 1 and f"{leftover} exists" in refused.stderr
        assert list(directory.iterdir()) == [leftover]
        leftover.unlink()
    assert restored_rows(tmp_path / "backups", directory / "app.db", ROWS) == [[7]]


@pytest.fixture
def linked(make_server, tmp_path):
    """Three nodes, each of whose --db is a link to another directory."""
    (tmp_path / "disk").mkdir()
    flags = []
    for name in "abc":
        (tmp_path / f"{name}.db").symlink_to(f"disk/{name}.sqlite")
        flags += ["--db", tmp_path / f"{name}.db"]
    server = make_server(*flags)
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES ('former')")
    return server


def check_targets(server, tmp_path, rows):
    server.wait_caught_up()
    assert server.verify()["equal"] is True and server.stop() == 0
    for name in "abc":
        assert (tmp_path / f"{name}.db").is_symlink()
        with contextlib.closing(sqlite3.connect(f"file:{tmp_path}/disk/{name}.sqlite?mode=ro", uri=True)) as target:
            assert target.execute(ROWS).fetchall() == rows


def test_a_restore_follows_a_link(linked, tmp_path):
    with contextlib.closing(sqlite3.connect(tmp_path / "new.db")) as new:
        new.executescript("CREATE TABLE t (a); INSERT INTO t VALUES ('restored')")
    response = linked.post_raw("/v1/restore", (tmp_path / "new.db").read_bytes(), "application/octet-stream")
    assert response.status_code == 200, response.text
    linked.must_write("INSERT INTO t VALUES ('later')")
    linked.kill()
    check_targets(linked.start(), tmp_path, [("restored",), ("later",)])


def test_a_repair_follows_a_link(linked, tmp_path):
    linked.wait_caught_up()
    assert linked.stop() == 0
    (tmp_path / "disk/c.sqlite").write_bytes(b"no database" * 1000)
    linked.start()
    linked.wait_for((tmp_path / "disk/c.sqlite.damaged").exists)
    check_targets(linked, tmp_path, [("former",)])


def test_a_recovery_follows_a_link(linked, tmp_path):
    linked.wait_caught_up()
    assert linked.stop() == 0
    recovered = run("recover", *linked.flags, "--keep", "n1", "--yes")
    assert recovered.returncode == 0, recovered.stderr
    assert len(list(tmp_path.glob("disk/*.before-*/*.sqlite"))) == 2
    linked.start().wait_for(lambda: len(linked.get("/v1/cluster").json()["nodes"]) == 3)
    check_targets(linked, tmp_path, [("former",)])
