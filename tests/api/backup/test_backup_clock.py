"""A restore by time never silently leaves out writes because the leader's clock was wrong."""

import datetime
import pathlib
import time
from typing import Any

import pytest
from backups import restored_rows, run, wait_for_backup
from tenants import must, write

from tests.chaos.shim import ShimControl, compile_shim


def now() -> str:
    time.sleep(0.005)
    text = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    time.sleep(0.005)
    return text


@pytest.mark.parametrize(("database", "every_ms"), [("main", 50), ("main", 600_000), ("shop", 50)])
def test_an_ambiguous_time_is_refused(make_server: Any, tmp_path: pathlib.Path, database: str, every_ms: int) -> None:
    clock, place = ShimControl(compile_shim(), tmp_path, "n1", tmp_path), tmp_path / "backups"
    server = make_server("--db", "n1.db", "--backup-to", place, "--backup-every-ms", every_ms,
                         environment=clock.environment())
    wait_for_backup(server)
    if database != "main":
        must(server.put(f"/v1/databases/{database}", {}))
    must(write(server, database, "CREATE TABLE t (a)"))
    times, indexes = [now()], []
    for row, offset_s in ((1, 0), (2, 36_000), (3, 0), (4, 0)):
        clock.set_clock_offset_s(offset_s)
        indexes.append(must(write(server, database, f"INSERT INTO t VALUES ({row})"))["index"])
        times.append(now())
        if every_ms == 50:
            wait_for_backup(server)
    if every_ms == 50:
        fork = server.put("/v1/databases/fork", {"from": database, "at": times[3]})
        assert not fork.ok and "clock went backwards" in fork.text
    assert server.stop() == 0

    options = ("--database", database, "--to")
    for ambiguous in times[2:4]:
        refused = run("restore", "--from", place, "--db", tmp_path / "r.db", *options, ambiguous)
        assert refused.returncode == 1 and "clock went backwards" in refused.stderr, refused
        assert not list(tmp_path.glob("r.db*"))
    assert f"--to {indexes[2]} includes" in refused.stderr
    assert restored_rows(place, tmp_path / "r.db", "SELECT a FROM t", *options, indexes[2]) == [[1], [2], [3]]
    assert restored_rows(place, tmp_path / "early.db", "SELECT a FROM t", *options, times[0]) == []


def test_a_time_needs_its_zone(make_server, tmp_path):
    place = tmp_path / "backup"
    server = make_server("--backup-to", place, "--backup-every-ms", 50)
    wait_for_backup(server)
    server.must_write("CREATE TABLE t (a)")
    in_new_york = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=-5)))
    time.sleep(0.01)
    server.must_write("INSERT INTO t VALUES (1)")
    wait_for_backup(server)
    refused = run("restore", "--from", place, "--db", tmp_path / "r.db", "--to", f"{in_new_york:%F %T}")
    assert refused.returncode == 1 and "its zone" in refused.stderr
    assert restored_rows(place, tmp_path / "r.db", "SELECT a FROM t", "--to", in_new_york.isoformat()) == []
