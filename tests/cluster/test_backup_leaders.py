"""The leaders of one cluster keep one backup."""

import contextlib
import shutil
import sqlite3
import subprocess

from processes import BINARY, PATIENCE_S, PATIENT, wait_until


def write_as_leader(cluster, name):
    def leads():
        cluster.leader().request("POST", "/v1/cluster/leader", {"node": name})
        return cluster.leader() is cluster[name]

    def has_backup():
        return (cluster.leader().status() or {}).get("backup", {}).get("index", 0) >= index

    assert wait_until(leads, PATIENCE_S), cluster.log_tails()
    index = cluster.wait_writable(cluster[name], f"INSERT OR IGNORE INTO t VALUES ('{name}')")["index"]
    assert wait_until(has_backup, PATIENCE_S), cluster.log_tails()


def test_a_member_whose_files_were_moved_by_copying_continues_the_backup(make_cluster, tmp_path):
    place = tmp_path / "backups"
    cluster = make_cluster(flags=[*PATIENT, "--backup-to", str(place), "--backup-every-ms", "50"])
    cluster.wait_writable(cluster["n1"], "CREATE TABLE IF NOT EXISTS t (a PRIMARY KEY)")
    for name in ("n2", "n1"):
        write_as_leader(cluster, name)
    moved = cluster["n2"]
    assert moved.terminate() == 0
    moved.volume.path.rename(tmp_path / "former")
    shutil.copytree(tmp_path / "former", moved.volume.path)
    cluster.start_node(moved)
    cluster.wait_settled()
    for name in ("n3", "n2"):
        write_as_leader(cluster, name)
    cluster.stop()
    assert sum(each.is_dir() for each in place.iterdir()) == 1, cluster.log_tails()
    subprocess.run([BINARY, "restore", "--from", place, "--db", tmp_path / "r.db"], check=True, timeout=PATIENCE_S)
    with contextlib.closing(sqlite3.connect(tmp_path / "r.db")) as restored:
        assert restored.execute("SELECT a FROM t ORDER BY a").fetchall() == [("n1",), ("n2",), ("n3",)]


def test_a_follower_forks_a_database_from_the_backup_of_two_leaders(make_cluster, tmp_path):
    def write(sql):
        response = cluster.leader().request("POST", "/db/shop/v1/transactions", {"statements": [{"sql": sql}]})
        assert response.status_code == 200, response.text
        return response.json()["index"]

    place = tmp_path / "backups"
    cluster = make_cluster(flags=[*PATIENT, "--backup-to", str(place), "--backup-every-ms", "200"])
    cluster.wait_writable(cluster["n1"], "CREATE TABLE IF NOT EXISTS t (a PRIMARY KEY)")
    write_as_leader(cluster, "n2")
    assert cluster["n2"].request("PUT", "/v1/databases/shop", {}).status_code == 201
    write("CREATE TABLE orders AS SELECT 1 AS a")
    write_as_leader(cluster, "n3")
    index = write("INSERT INTO orders VALUES (2)")
    write("DROP TABLE orders")
    follower = cluster["n2"]
    created = follower.request("PUT", "/v1/databases/before", {"from": "shop", "at": index}, PATIENCE_S)
    assert created.status_code == 201, created.text
    assert follower.request("POST", "/db/before/v1/query", {"sql": "SELECT a FROM orders"}).json()["rows"] == [[1], [2]]
    assert sum(each.is_dir() for each in place.iterdir()) == 1, cluster.log_tails()
