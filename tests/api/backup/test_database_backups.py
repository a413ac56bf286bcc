"""Continuous backups of a cluster with several databases."""

import contextlib
import datetime
import re
import secrets
import sqlite3
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import requests
from backups import EVERY, report, restored_rows, run, wait_for_backup
from conftest import Server, assert_problem
from test_databases import FILE, Tenant, create

ROWS = "SELECT a FROM t ORDER BY a"
SNAPSHOTS = ("--backup-snapshot-every-ms", 100)
MakeServer = Callable[..., Server]


def serve(make_server: MakeServer, tmp_path: Path, *flags: object) -> Server:
    server = make_server("--db", tmp_path / "data.db", "--backup-to", tmp_path / "backups", *EVERY, *flags)
    wait_for_backup(server)
    return server


def with_row(server: Server, name: str, value: object = 1) -> Tenant:
    return create(server, name, "CREATE TABLE t (a, b)", f"INSERT INTO t (a) VALUES ({value!r})")


def insert(database: Server, value: int) -> int:
    return database.must_write(f"INSERT INTO t (a) VALUES ({value})")["index"]


def now() -> str:
    time.sleep(0.005)
    text = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    time.sleep(0.005)
    return text


def id_of(server: Server, name: str) -> str:
    return server.get(f"/v1/databases/{name}").json()["id"]


def parts_of(tmp_path: Path, database_id: str) -> list[Path]:
    return sorted(tmp_path.glob(f"backups/*/databases/{database_id}-*"))


def indexes_of(tmp_path: Path, kind: str) -> list[int]:
    return sorted(int(path.name.split("-")[1]) for path in tmp_path.glob(f"backups/*/{kind}-*"))


def wait_for_manifest(server: Server, tmp_path: Path) -> int:
    """Until one has everything that is committed now."""
    index = wait_for_backup(server)
    server.wait_for(lambda: any(int(path.name.split("-")[3]) >= index
                                        for path in tmp_path.glob("backups/*/manifest-*")))
    return index


def fork(server: Server, name: str, source: str, at: object) -> Tenant:
    return create(server, name, **{"from": source, "at": at})


def refused(server: Server, source: str, at: object, status: int, code: str, **members: Any) -> str:
    response = server.put("/v1/databases/refused", {"from": source, "at": at})
    return assert_problem(response, status, code, **members)["detail"]


def test_a_dropped_table_comes_back_while_its_database_serves(make_server: MakeServer, tmp_path: Path) -> None:
    server = make_server("--backup-to", tmp_path / "backups", "--backup-every-ms", 600_000)
    server.wait_for(lambda: report(server).get("index"))
    shop = with_row(server, "shop", "kept")
    before = now()
    shop.must_write("DROP TABLE t", "CREATE TABLE later (a)")
    with ThreadPoolExecutor(1) as pool:
        created = pool.submit(run, "db", "create", "before", "--from", "shop", "--at", before, "--url", server.url)
        writes = 0
        while not created.done():
            shop.must_write("INSERT INTO later VALUES (1)")
            writes += 1
            time.sleep(0.02)
    assert created.result().returncode == 0, created.result().stderr
    assert Tenant(server, "before").rows(ROWS) == [["kept"]]
    assert writes > 0 and shop.rows("SELECT count(*) FROM later") == [[writes]]
    assert Tenant(server, "before").rows("SELECT name FROM sqlite_schema") == [["t"]]


def test_a_name_means_the_database_that_had_it_then(make_server: MakeServer, tmp_path: Path) -> None:
    server = serve(make_server, tmp_path)
    early = server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (0)")["index"]
    assert fork(server, "of-main", "main", early).rows(ROWS) == [[0]]
    first = insert(with_row(server, "shop"), 2)
    assert server.session.delete(server.url + "/v1/databases/shop").status_code == 204
    between = insert(server, 5)
    with_row(server, "shop", 3)
    assert fork(server, "first", "shop", first).rows(ROWS) == [[1], [2]]
    assert fork(server, "second", "shop", now()).rows(ROWS) == [[3]]
    assert fork(server, "of-a-fork", "first", now()).rows(ROWS) == [[1], [2]]
    for index in (early, between):
        assert "no database shop" in refused(server, "shop", index, 404, "not_found", reason="unknown_database")
    assert "begins later" in refused(server, "shop", "2001-01-01T00:00:00Z", 404, "not_found")
    for future in ("2999-01-01T00:00:00Z", 10**9):
        assert "future" in refused(server, "shop", future, 400, "malformed_request")
    for body in ({"from": "shop", "at": "yesterday"}, {"from": "shop", "at": 0}, {"at": first}):
        assert requests.put(server.url + "/v1/databases/refused", json=body, timeout=60).status_code == 400
    assert server.get("/v1/databases/refused").status_code == 404
    place = ("--from", tmp_path / "backups")
    listed = run("backup", "list", *place).stdout
    assert re.search(r"database shop, created \S+; deleted after index \d+\n  database shop, created \S+\n", listed)
    assert f"index {first}  shop  t: 1 inserted" in run("backup", "log", *place).stdout
    own = run("backup", "log", *place, "--database", "shop").stdout
    assert "the database was deleted" in own and f"index {between} " not in own


def test_a_point_in_time_needs_a_backup(make_server: MakeServer, tmp_path: Path) -> None:
    server = make_server("--db", tmp_path / "data.db")
    assert "config set backup-to" in refused(server, "main", 1, 400, "malformed_request")


def test_a_lost_cluster_comes_back_with_all_databases(make_server: MakeServer, tmp_path: Path) -> None:
    (tmp_path / "key").write_text(secrets.token_hex(32))
    key = ("--backup-key-file", tmp_path / "key")
    server = make_server("--db", tmp_path / "data.db")
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (0)")
    with_row(server, "idle", "a secret")
    with_row(server, "shop")
    create(server, "empty", max_bytes=10**6)
    assert server.stop() == 0
    server = serve(make_server, tmp_path, *key)
    insert(Tenant(server, "shop"), 2)
    with_row(server, "late", 3)
    before = server.get("/v1/databases").json()["databases"]
    wait_for_backup(server)
    assert parts_of(tmp_path, id_of(server, "idle")) and not parts_of(tmp_path, id_of(server, "empty"))
    assert server.stop() == 0
    assert all(path.read_bytes().startswith(b"e") for kind in ("manifest-*", "databases/*")
               for path in tmp_path.glob(f"backups/*/{kind}"))
    assert "need the key" in run("backup", "list", "--from", tmp_path / "backups").stdout
    restored = run("restore", "--from", tmp_path / "backups", "--db", tmp_path / "r.db", *key)
    assert restored.returncode == 0 and "4 more databases" in restored.stdout, restored.stderr
    again = make_server("--db", tmp_path / "r.db", "--db", tmp_path / "joins.db", folder="again")
    after = again.get("/v1/databases").json()["databases"]
    assert [each | {"bytes": 0} for each in after] == [each | {"bytes": 0} for each in before]
    for name, rows in {"main": [[0]], "idle": [["a secret"]], "shop": [[1], [2]], "late": [[3]]}.items():
        assert Tenant(again, name).rows(ROWS) == rows
        insert(Tenant(again, name), 9)
    Tenant(again, "empty").must_write("CREATE TABLE t (a)")
    assert again.stop() == 0
    alone = run("restore", "--from", tmp_path / "backups", "--db", tmp_path / "m.db", "--database", "main", *key)
    assert "only main" in alone.stdout, alone.stderr
    only = make_server("--db", tmp_path / "m.db", "--backup-to", tmp_path / "of-main", *EVERY, folder="only")
    assert only.rows(ROWS) == [[0]] and len(only.get("/v1/databases").json()["databases"]) == 1
    wait_for_backup(only)
    assert run("restore", "--from", tmp_path / "of-main", "--db", tmp_path / "n.db").returncode == 0
    with_row(make_server("--db", tmp_path / "n.db", folder="next"), "new")


def test_an_idle_database_outlives_the_log_and_a_deleted_one_expires(make_server: MakeServer, tmp_path: Path) -> None:
    server = serve(make_server, tmp_path, *SNAPSHOTS, "--backup-keep-ms", 300)
    busy = with_row(server, "busy")
    with_row(server, "gone")
    with_row(server, "idle", 7)
    ids = {name: id_of(server, name) for name in ("busy", "gone", "idle")}
    written = wait_for_manifest(server, tmp_path)
    assert parts_of(tmp_path, ids["gone"])
    idle = parts_of(tmp_path, ids["idle"])[-1]
    assert server.session.delete(server.url + "/v1/databases/gone").status_code == 204
    server.restart()
    insert(Tenant(server, busy.name), 2)
    wait_for_manifest(server, tmp_path)
    server.wait_for(lambda: not parts_of(tmp_path, ids["gone"]) and len(parts_of(tmp_path, ids["busy"])) == 1
                    and all(first > written for first in indexes_of(tmp_path, "log")))
    assert parts_of(tmp_path, ids["idle"]) == [idle] and len(list((tmp_path / "backups").iterdir())) == 1
    assert server.stop() == 0
    for other in (*parts_of(tmp_path, ids["busy"]), *tmp_path.glob("backups/*/part-*")):
        other.unlink()
    assert restored_rows(tmp_path / "backups", tmp_path / "r.db", ROWS, "--database", "idle") == [[7]]
    whole = run("restore", "--from", tmp_path / "backups", "--db", tmp_path / "all.db")
    assert whole.returncode == 1 and "--database" in whole.stderr and not list(tmp_path.glob("all.db*"))


def test_a_gap_in_the_log_is_followed_by_new_snapshots(make_server: MakeServer, tmp_path: Path) -> None:
    server = serve(make_server, tmp_path)
    with_row(server, "shop")
    with_row(server, "idle", 7)
    early = wait_for_backup(server)
    assert server.stop() == 0
    server = make_server("--db", tmp_path / "data.db", "--log-retain-bytes", 2**20)
    missed = insert(Tenant(server, "shop"), 2)
    first_segment = min(tmp_path.glob("data.db-log/*.segment"))
    filler = create(server, "filler", "CREATE TABLE t AS SELECT 1 AS b")
    server.wait_for(lambda: filler.must_write("UPDATE t SET b = randomblob(2e6)") and not first_segment.exists())
    assert server.session.delete(server.url + "/v1/databases/filler").status_code == 204
    assert server.stop() == 0
    server = serve(make_server, tmp_path)
    assert "no longer has everything" in server.log() and len(list((tmp_path / "backups").iterdir())) == 1
    assert fork(server, "all", "shop", now()).rows(ROWS) == [[1], [2]]
    assert fork(server, "still", "idle", now()).rows(ROWS) == [[7]]
    assert fork(server, "early", "shop", early).rows(ROWS) == [[1]]
    assert f'"at": {early} restores' in refused(server, "shop", missed, 404, "not_found")


def test_a_damaged_log_is_followed_by_new_snapshots(make_server: MakeServer, tmp_path: Path) -> None:
    server = serve(make_server, tmp_path)
    shop = with_row(server, "shop")
    early = wait_for_backup(server)
    lost = insert(shop, 2)
    wait_for_backup(server)
    insert(shop, 3)
    wait_for_backup(server)
    assert server.stop() == 0
    next(tmp_path.glob(f"backups/*/log-{lost:016}-*")).write_bytes(b"damaged")
    server = serve(make_server, tmp_path)
    server.wait_for(lambda: indexes_of(tmp_path, "manifest"))
    insert(Tenant(server, "shop"), 4)
    assert fork(server, "all", "shop", now()).rows(ROWS) == [[1], [2], [3], [4]]
    assert fork(server, "early", "shop", early).rows(ROWS) == [[1]]
    assert "is damaged" in refused(server, "shop", lost, 500, "corrupt")


@pytest.mark.parametrize("harm", ["missing", "missing at a start", "damaged at a start"])
def test_a_lost_snapshot_of_an_idle_database_is_replaced(make_server: MakeServer, tmp_path: Path, harm: str) -> None:
    server = make_server("--db", tmp_path / "data.db")
    with_row(server, "idle", 7)
    with_row(server, "sound")
    assert server.stop() == 0
    server = serve(make_server, tmp_path)
    idle, sound = id_of(server, "idle"), id_of(server, "sound")
    (part,), kept = parts_of(tmp_path, idle), parts_of(tmp_path, sound)
    if harm != "missing":
        assert server.stop() == 0
    if harm.startswith("missing"):
        part.unlink()
    else:
        part.write_bytes(b"damaged")
    if harm != "missing":
        server = serve(make_server, tmp_path)
    server.wait_for(lambda: set(parts_of(tmp_path, idle)) - {part})
    wait_for_backup(server)
    assert restored_rows(tmp_path / "backups", tmp_path / "r.db", ROWS, "--database", "idle") == [[7]]
    assert "the database idle is missing or damaged" in server.log() and parts_of(tmp_path, sound) == kept


def test_the_list_keeps_each_deletion_after_later_snapshots(make_server: MakeServer, tmp_path: Path) -> None:
    server = serve(make_server, tmp_path, *SNAPSHOTS)
    with_row(server, "old")
    wait_for_manifest(server, tmp_path)
    assert server.stop() == 0
    server = serve(make_server, tmp_path)
    last_writes = {"old": insert(Tenant(server, "old"), 2), "brief": insert(with_row(server, "brief"), 2)}
    for name in last_writes:
        assert server.session.delete(f"{server.url}/v1/databases/{name}").status_code == 204
    wait_for_backup(server)
    assert server.stop() == 0
    wait_for_manifest(serve(make_server, tmp_path, *SNAPSHOTS), tmp_path)
    listed = dict(re.findall(r"database (\w+), .* deleted after index (\d+)",
                             run("backup", "list", "--from", tmp_path / "backups").stdout))
    for name in last_writes:
        choice = ("--database", name, "--to", listed[name])
        assert restored_rows(tmp_path / "backups", tmp_path / f"{name}.db", ROWS, *choice) == [[1], [2]]


def test_large_writes_that_overlap_snapshots_and_each_other(make_server: MakeServer, tmp_path: Path) -> None:
    server = serve(make_server, tmp_path, *SNAPSHOTS)
    with contextlib.closing(sqlite3.connect(tmp_path / "file.db")) as file:
        file.executescript("CREATE TABLE t (a, b); INSERT INTO t VALUES (1, randomblob(2e6))")
    server.must_write("CREATE TABLE t (a, b)", "INSERT INTO t (a) VALUES (1)")
    with_row(server, "shop")

    def write(name: str) -> int:
        statement = "INSERT INTO t VALUES (2, randomblob(5e6))"
        return Tenant(server, name).must_write(statement, timeout_ms=60_000)["index"]

    with ThreadPoolExecutor(3) as pool:
        imported = pool.submit(requests.put, server.url + "/v1/databases/imported", headers=FILE, timeout=60,
                               data=(tmp_path / "file.db").read_bytes())
        indexes = dict(zip(("main", "shop"), pool.map(write, ("main", "shop")), strict=True))
    assert imported.result().status_code == 201
    wait_for_manifest(server, tmp_path)
    assert server.stop() == 0 and len(list((tmp_path / "backups").iterdir())) == 1
    for name, index in indexes.items():
        for point, rows in ((index - 1, [[1]]), (index, [[1], [2]])):
            file_name = tmp_path / f"{name}{point}.db"
            assert restored_rows(tmp_path / "backups", file_name, ROWS, "--database", name, "--to", point) == rows
    verified = run("backup", "verify", "--from", tmp_path / "backups", "--directory", tmp_path)
    assert verified.returncode == 0 and "2 more databases" in verified.stdout, verified.stderr
