"""A write that is acknowledged during a restore is in the restored database, or in the fork of the former one."""

import concurrent.futures
import contextlib
import itertools
import re
import sqlite3
import threading

import pytest
import requests
from processes import PATIENCE_S, wait_until

WRITERS = 4


def write_until(stop, url, first, acknowledged):
    with requests.Session() as session:
        for number in itertools.count(first, WRITERS):
            if stop.is_set():
                return
            body = {"statements": [{"sql": "INSERT INTO t VALUES (?)", "params": [number]}]}
            if session.post(url + "/v1/transactions", json=body, timeout=PATIENCE_S).ok:
                acknowledged.append(number)


def numbers_in(node, name):
    response = node.request("POST", f"/db/{name}/v1/query", {"sql": "SELECT n FROM t", "consistency": "linearizable"})
    assert response.ok, response.text
    return {number for [number] in response.json()["rows"]}


@pytest.mark.parametrize("size, mode, name, asks_leader", [
    (1, "quorum", "main", True),
    (3, "quorum", "main", False),
    (3, "quorum", "shop", True),
    (3, "quorum", "shop", False),
    (3, "dual_write", "shop", False),
])
def test_no_acknowledged_write_is_in_neither_database(make_cluster, tmp_path, size, mode, name, asks_leader):
    cluster = make_cluster(size, flags=["--mode", mode])
    leader = cluster.leader()
    asked = leader if asks_leader else cluster.others(leader)[0]
    assert name == "main" or leader.request("PUT", f"/v1/databases/{name}", {}).ok
    assert leader.request("POST", f"/db/{name}/v1/transactions", {"statements": [{"sql": "CREATE TABLE t (n)"}]}).ok
    empty = leader.request("GET", f"/db/{name}/v1/backup").content
    stop, acknowledged = threading.Event(), []
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(write_until, stop, f"{leader.url}/db/{name}", first, acknowledged)
                   for first in range(WRITERS)]
        try:
            assert wait_until(lambda: len(acknowledged) > 20, PATIENCE_S)
            restored = asked.session.post(f"{asked.url}/db/{name}/v1/restore", data=empty, timeout=PATIENCE_S,
                                          headers={"Content-Type": "application/octet-stream"})
            before = len(acknowledged)
            assert wait_until(lambda: len(acknowledged) > before + 20, PATIENCE_S)
        finally:
            stop.set()
    for writer in writers:
        writer.result()
    assert restored.ok, restored.text
    former, present = numbers_in(asked, restored.json()["fork"]), numbers_in(asked, name)
    assert former
    assert present
    assert not former & present
    assert not set(acknowledged) - former - present
    assert not list(tmp_path.rglob("*.replaced-*"))


def delete_fork(node):
    def find():
        names = [database["name"] for database in node.request("GET", "/v1/databases").json()["databases"]]
        return next((name for name in names if ".before-restore-" in name), None)

    assert wait_until(find, PATIENCE_S)
    name = find()
    return wait_until(lambda: node.request("DELETE", f"/v1/databases/{name}").ok, PATIENCE_S)


def test_a_restore_says_where_the_writes_are_that_its_fork_did_not_get(make_cluster, tmp_path):
    node = make_cluster(1).leader()
    assert node.request("POST", "/v1/transactions", {"statements": [{"sql": "CREATE TABLE t (n)"}]}).ok
    large = tmp_path / "large.db"
    with contextlib.closing(sqlite3.connect(large)) as file:
        file.executescript("CREATE TABLE t (n); CREATE TABLE filler AS SELECT zeroblob(150000000)")
    stop, acknowledged = threading.Event(), []
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        pool.submit(write_until, stop, node.url, 0, acknowledged)
        try:
            restoring = pool.submit(requests.post, node.url + "/v1/restore", data=large.read_bytes(),
                                    timeout=PATIENCE_S, headers={"Content-Type": "application/octet-stream"})
            assert delete_fork(node)
            problem = restoring.result().json()
        finally:
            stop.set()
    assert (problem["status"], problem["outcome"]) == (500, "applied")
    with contextlib.closing(sqlite3.connect(re.search(r"The file (\S+) on this node", problem["detail"])[1])) as file:
        former = {number for [number] in file.execute("SELECT n FROM t")}
    assert not set(acknowledged) - former - numbers_in(node, "main")
