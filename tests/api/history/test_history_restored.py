"""A cluster that is restored from a backup has the history of that moment, and uses the later indexes again."""

import pathlib
import shutil
import time
from typing import Any

import pytest
from backups import EVERY, run, wait_for_backup
from conftest import assert_problem
from feeds import keep_history, page
from shape_client import Shape, events_of
from test_databases import Tenant
from test_webhooks import FLAGS, Hooks
from webhook_receiver import Receiver

from tests.harness.waiting import eventually


def test_it_refuses_the_positions_of_the_former_cluster(make_server: Any, tmp_path: pathlib.Path) -> None:
    former = make_server("--backup-to", tmp_path / "backup", *EVERY)
    wait_for_backup(former)
    former.must_write("CREATE TABLE t (a INTEGER PRIMARY KEY)")
    start = keep_history(former)["index"]
    kept = former.must_write("INSERT INTO t VALUES (1)")
    former.must_write("INSERT INTO t VALUES (2)")
    position = page(former)["next"]
    wait_for_backup(former)
    database = tmp_path / "restored.db"
    restored = run("restore", "--from", tmp_path / "backup", "--to", kept["index"], "--db", database)
    assert restored.returncode == 0, restored.stderr

    server = make_server("--db", database, folder="restored")
    for key in (3, 4, 5):
        server.must_write(f"INSERT INTO t VALUES ({key})")
    assert_problem(server.get("/v1/changes", params={"after": position}), 410, "history_gone")
    events = page(server, after=start)["events"]
    assert [event["changes"][0]["key"]["a"] for event in events] == [1, 3, 4, 5]
    assert events[0]["transaction_id"] == kept["transaction_id"]


def test_a_backup_whose_history_has_expired_is_restored_exactly(make_server: Any, tmp_path: pathlib.Path) -> None:
    former = make_server("--backup-to", tmp_path / "backup", *EVERY)
    wait_for_backup(former)
    former.must_write("CREATE TABLE t (a)")
    keep_history(former, all_tables=True, keep_seconds=1)
    kept = former.must_write("INSERT INTO t VALUES (1)")
    wait_for_backup(former)
    assert former.stop() == 0
    # Long enough for a leader to want an entry that removes it.
    time.sleep(7.5)
    database = tmp_path / "restored.db"
    restored = run("restore", "--from", tmp_path / "backup", "--to", kept["index"], "--db", database)
    assert restored.returncode == 0, restored.stderr
    assert make_server("--db", database, folder="restored").rows("SELECT a FROM t") == [[1]]


def test_files_that_are_put_back_refuse_the_positions_of_lost_writes(make_server: Any, tmp_path: pathlib.Path) -> None:
    def write(sql: str) -> None:
        for name in names:
            assert server.post(f"/db/{name}/v1/transactions", {"statements": [{"sql": sql}]}).ok

    def changes(name: str, **params: str) -> Any:
        return server.get(f"/db/{name}/v1/changes", params=params)

    server, names = make_server(), ("main", "shop")
    assert server.put("/v1/databases/shop", {}).ok
    write("CREATE TABLE t (a INTEGER PRIMARY KEY)")
    assert all(server.put(f"/db/{name}/v1/history", {"tables": ["t"]}).ok for name in names)
    kept = {name: changes(name).json()["next"] for name in names}
    assert server.stop() == 0
    shutil.copytree(server.folder, tmp_path / "copy")
    server.start()
    for number in range(3):
        write(f"CREATE TABLE unrecorded{number} (a)")
    idle = [(name, changes(name, after=kept[name]).json()["next"]) for name in names]
    write("INSERT INTO t VALUES (-1)")
    lost = [(name, changes(name, after=kept[name]).json()["events"][0]["position"]) for name in names]
    assert all(changes(name, after=position).ok for name, position in idle + lost)
    assert server.stop() == 0

    shutil.rmtree(server.folder)
    (tmp_path / "copy").rename(server.folder)
    server.start()
    assert_problem(changes("main", after=lost[0][1]), 410, "history_gone")
    for key in range(8):
        write(f"INSERT INTO t VALUES ({key})")
    for name, position in idle + lost:
        assert "put back" in assert_problem(changes(name, after=position), 410, "history_gone")["detail"]
    assert [len(changes(name, after=kept[name]).json()["events"]) for name in names] == [8, 8]


def copy_files(server: Any, copy: pathlib.Path) -> None:
    assert server.stop() == 0
    shutil.copytree(server.folder, copy)
    server.start()


def put_back_files(server: Any, copy: pathlib.Path) -> None:
    assert server.stop() == 0
    shutil.rmtree(server.folder)
    copy.rename(server.folder)
    server.start()


@pytest.mark.parametrize("name", ["main", "shop"])
def test_the_shapes_of_lost_writes_are_refetched(make_server: Any, tmp_path: pathlib.Path, name: str) -> None:
    server = make_server()
    assert server.put("/v1/databases/shop", {}).ok
    database = Tenant(server, name)
    assert database.write("CREATE TABLE t (id INTEGER PRIMARY KEY)").ok
    assert server.put(f"/db/{name}/v1/history", {"all_tables": True}).ok
    kept, ahead = Shape(database, "t").synced(), Shape(database, "t").synced()
    copy_files(server, tmp_path / "copy")
    database.url = server.url + database.prefix
    assert database.write("INSERT INTO t VALUES (-1)").ok
    lost = [ahead.synced(), Shape(database, "t").synced()]
    put_back_files(server, tmp_path / "copy")
    database.url = server.url + database.prefix
    for key in range(8):
        assert database.write(f"INSERT INTO t VALUES ({key})").ok
    for shape in lost:
        shape.refetch()
    assert [shape.synced().ids() for shape in (kept, *lost)] == [list(range(8))] * 3


def test_a_stream_of_a_shape_ends_so_that_its_handle_follows(make_server: Any, tmp_path: pathlib.Path) -> None:
    server = make_server()
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY)")
    keep_history(server)
    shape = Shape(server, "t").synced()
    copy_files(server, tmp_path / "copy")
    with shape.listen() as response:
        server.must_write("INSERT INTO t VALUES (-1)")
        deadline = time.monotonic() + 40
        for message in events_of(response):
            assert time.monotonic() < deadline
            if "control" in message["headers"]:
                shape.position["offset"] = message["headers"]["global_last_seen_lsn"] + "_0"
    with shape.listen() as response:
        shape.position["handle"] = response.headers["electric-handle"]
    put_back_files(server, tmp_path / "copy")
    for key in range(8):
        server.must_write(f"INSERT INTO t VALUES ({key})")
    shape.refetch()


def test_a_webhook_does_not_reuse_the_ids_of_lost_writes(make_server: Any, tmp_path: pathlib.Path) -> None:
    def insert(keys: range) -> None:
        for key in keys:
            hooks.insert(table, key)
        eventually(lambda: any(f'"key":{{"id":{keys[-1]}}}'.encode() in each.body for each in receiver.messages))

    with Receiver() as receiver:
        server = make_server(*FLAGS)
        hooks = Hooks(server)
        table = hooks.table()
        hooks.put("all", receiver.url)
        copy_files(server, tmp_path / "copy")
        insert(range(8))
        put_back_files(server, tmp_path / "copy")
        insert(range(8, 16))
        assert len(receiver.accepted) == 16
