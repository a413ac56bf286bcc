"""Each database, `main` too, is backed up and restored by itself, and the status says which are."""

import contextlib
import sqlite3
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from backups import EVERY, report, restored_rows, run, wait_for_backup
from conftest import Server
from test_databases import Tenant, create

ROWS = "SELECT a FROM t ORDER BY rowid"
FIRST = "the first row"


class Pair:
    """One node with two databases. Things happen to the one called `name`."""

    def __init__(self, make_server: Callable[..., Server], directory: Path, name: str) -> None:
        self.directory, self.place = directory, directory / "backups"
        self.name, self.other = name, "shop" if name == "main" else "main"
        self.server = make_server("--db", directory / "data.db")
        create(self.server, "shop")
        for each in ("main", "shop"):
            self[each].must_write("CREATE TABLE t (a)", f"INSERT INTO t VALUES ('{FIRST}')")
        self.file = directory / "data.db" if name == "main" else next(directory.glob("data.db-databases/*.db"))
        self.stop()
        self.restores = 0

    def __getitem__(self, name: str) -> Tenant:
        return Tenant(self.server, name)

    def start(self, *flags: object, backs_up: bool = True) -> Server:
        backup = ("--backup-to", self.place, *EVERY) if backs_up else ()
        self.server.flags = ("--db", self.directory / "data.db", *backup, *flags)
        # With a damaged `main`, the server is not ready.
        self.server.start(wait_ready=False).wait_for(lambda: self[self.other].query("SELECT 1"))
        return self.server

    def stop(self) -> None:
        assert self.server.stop() == 0

    def insert(self, name: str, value: int) -> int:
        sql = f"INSERT INTO t SELECT {value} EXCEPT SELECT a FROM t"
        return self.server.wait_for(lambda: self[name].write(sql)).json()["index"]

    def restored(self, name: str, *options: object) -> list[object]:
        self.restores += 1
        file = self.directory / f"{self.restores}.db"
        return [value for value, in restored_rows(self.place, file, ROWS, "--database", name, *options)]

    def parts(self) -> list[Path]:
        return sorted(self.place.glob("*/part-*" if self.name == "main" else f"*/databases/{self.file.stem}-*"))

    def wait_for_others(self, index: int) -> dict:
        return self.server.wait_for(lambda: (backup := report(self.server)).get("databases", {}).get("index", 0)
                                    >= index and backup)

    def verify(self) -> subprocess.CompletedProcess:
        return run("backup", "verify", "--from", self.place, "--directory", self.directory)


@pytest.fixture(params=["main", "shop"])
def pair(request: pytest.FixtureRequest, make_server: Callable[..., Server], tmp_path: Path) -> Pair:
    return Pair(make_server, tmp_path, request.param)


def break_table(file: Path) -> None:
    """Beyond repair."""
    data = bytearray(file.read_bytes())
    page = data.index(FIRST.encode()) // 4096 * 4096
    data[page:page + 4096] = b"\xff" * 4096
    file.write_bytes(data)


@pytest.mark.parametrize("is_watched", [True, False], ids=["with the backup", "while it is off"])
@pytest.mark.parametrize("pair", ["shop"], indirect=True)
def test_a_vacuum_of_the_only_copy_is_followed_by_a_snapshot(pair: Pair, is_watched: bool) -> None:
    wait_for_backup(pair.start())
    before = pair.insert(pair.name, 2)
    pair.stop()
    with contextlib.closing(sqlite3.connect(pair.file)) as file:
        file.executescript("UPDATE t SET a = 'changed' WHERE rowid = 1; VACUUM")
    if not is_watched:
        pair.start(backs_up=False)
        pair.server.wait_for(lambda: pair[pair.name].post("/v1/query", {"sql": ROWS}))
        pair.stop()
    pair.start()
    pair.insert(pair.name, 3)
    wait_for_backup(pair.server)
    assert pair.restored(pair.name) == ["changed", 2, 3]
    assert pair.restored(pair.name, "--to", before) == [FIRST, 2]
    assert pair.verify().returncode == 0 and len(list(pair.place.iterdir())) == 1


def test_a_database_without_a_copy_keeps_no_other_from_its_first_backup(pair: Pair) -> None:
    break_table(pair.file)
    for value in (2, 3):
        pair.start()
        backup = pair.wait_for_others(pair.insert(pair.other, value))
        assert (backup["state"], backup["databases"]["unrestorable"]) == ("failing", [pair.name])
        assert "complete_at" not in backup
        status = run("status", "--url", pair.server.url)
        assert status.returncode == 1 and f"Not restorable: {pair.name}." in status.stdout
        pair.stop()
    assert pair.restored(pair.other) == [FIRST, 2, 3]
    assert f"database {pair.name} cannot be restored" in pair.verify().stderr


def test_the_last_snapshot_of_a_damaged_database_does_not_expire(pair: Pair) -> None:
    wait_for_backup(pair.start())
    pair.insert(pair.name, 2)
    pair.stop()
    break_table(pair.file)
    pair.start("--backup-snapshot-every-ms", 200, "--backup-keep-ms", 1)
    pair.insert(pair.other, 3)
    former = pair.server.log().count("a manifest of")
    pair.server.wait_for(lambda: pair.server.log().count("a manifest of") >= former + 3)
    backup = pair.server.wait_for(lambda: (each := report(pair.server)).get("state") == "failing" and each)
    assert backup["databases"]["unrestorable"] == [] and f"database {pair.name}" in backup["detail"]
    pair.stop()
    assert (pair.restored(pair.name), pair.restored(pair.other)) == ([FIRST, 2], [FIRST, 3])


def test_the_last_complete_point_outlasts_a_gap_and_a_lost_copy(pair: Pair) -> None:
    wait_for_backup(pair.start())
    complete = pair.insert(pair.other, 1)
    pair.wait_for_others(complete)
    pair.stop()
    pair.start("--log-retain-bytes", 20_000, backs_up=False)
    segment = min(path for path in pair.directory.glob("data.db-log/*") if path.name[0].isdigit())
    pair["main"].must_write("CREATE TABLE filling (a)")
    pair.server.wait_for(lambda: pair["main"].write("INSERT INTO filling VALUES (randomblob(30000))")
                         and not segment.exists())
    pair.insert(pair.name, 2)
    pair.stop()
    break_table(pair.file)
    former = pair.start("--backup-snapshot-every-ms", 200, "--backup-keep-ms", 1).log().count("a manifest of")
    pair.server.wait_for(lambda: pair.server.log().count("a manifest of") >= former + 3)
    assert pair.wait_for_others(pair.insert(pair.other, 3))["databases"]["unrestorable"] == [pair.name]
    pair.stop()
    assert pair.restored(pair.name, "--to", complete) == [FIRST]
    assert pair.restored(pair.other, "--to", complete) == [FIRST, 1]


def test_a_failed_restore_check_causes_a_snapshot(pair: Pair) -> None:
    wait_for_backup(pair.start("--backup-check-every-ms", 300))
    pair.parts()[-1].write_bytes(b"damaged")
    pair.server.wait_for(lambda: "the restore check failed" in pair.server.log())
    pair.server.wait_for(lambda: len(pair.parts()) == 2)
    pair.server.wait_for(lambda: report(pair.server)["restore_check"]["state"] == "passed")
    assert pair.restored(pair.name) == [FIRST] and not list(pair.place.glob("*/lost-*"))


def test_a_long_statement_delays_no_other_backup(pair: Pair) -> None:
    wait_for_backup(pair.start("--statement-time-ms", 300_000))
    endless = "CREATE TABLE n AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n"
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(pair[pair.name].write, endless, timeout_ms=60_000)
        try:
            for value in (2, 3, 4):
                backup = pair.wait_for_others(pair.insert(pair.other, value))
            assert backup["state"] == "up_to_date" and not running.done(), running.result().text
        finally:
            pair.server.kill()
    assert pair.restored(pair.other) == [FIRST, 2, 3, 4]


def test_points_around_a_restored_file_come_back_from_an_older_snapshot(pair: Pair) -> None:
    wait_for_backup(pair.start("--backup-snapshot-every-ms", 300))
    before = pair.insert(pair.name, 2)
    with contextlib.closing(sqlite3.connect(":memory:")) as file:
        file.execute("CREATE TABLE t AS SELECT 9 AS a")
        assert pair[pair.name].post_raw("/v1/restore", file.serialize(), "application/octet-stream").ok
    after = pair.insert(pair.name, 10)
    pair.server.wait_for(lambda: any(int(path.name.split("-")[3]) >= after
                                                  for path in pair.place.glob("*/manifest-*") if path.suffix == ""))
    pair.stop()
    assert pair.verify().returncode == 0
    for part in pair.parts()[1:]:
        part.unlink()
    assert (pair.restored(pair.name, "--to", before), pair.restored(pair.name)) == ([FIRST, 2], [9, 10])
    assert "An older snapshot was used" in pair.verify().stderr
