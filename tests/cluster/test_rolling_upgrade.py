"""From the last release, whose binary QUORATE_LAST_RELEASE names, to this one: node by node, under load."""

import os
import pathlib
import sqlite3
import subprocess
from typing import Any

import pytest

from load import Load
from processes import BINARY, PATIENCE_S, PATIENT, wait_until

from tests.harness.commands import quorate

FILL = ("CREATE TABLE item (id INTEGER PRIMARY KEY, body BLOB)",
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500) "
        "INSERT INTO item SELECT i, randomblob(1000) FROM n")


@pytest.fixture
def last_release():
    return pathlib.Path(os.environ["QUORATE_LAST_RELEASE"])


def start_all(cluster, binaries):
    for node, binary in zip(cluster, binaries, strict=True):
        node.binary = binary
    return cluster.start()


def upgrade(cluster, node):
    assert node.terminate() == 0, node.log_tail()
    node.binary = BINARY
    cluster.start_node(node)
    quorate("status", "--url", node.url, "--wait", int(PATIENCE_S), timeout_s=2 * PATIENCE_S)


def wait_backed_up(cluster, index):
    assert wait_until(lambda: cluster.leader().status().get("backup", {}).get("index", 0) >= index, PATIENCE_S)


def send_keyed(node):
    response = node.session.post(node.url + "/v1/transactions", timeout=60, headers={"Idempotency-Key": "once"},
                                 json={"statements": [{"sql": "INSERT INTO item (body) VALUES ('once')"}]})
    assert response.status_code == 200, response.text
    return response.json()["index"]


@pytest.mark.parametrize(("mode", "order"),
                         [("quorum", "n3 n2 n1"), ("quorum", "n1 n2 n3"), ("dual_write", "n2 n1 n3")])
def test_rows_keys_history_and_backup_continue(make_cluster, last_release, tmp_path, mode, order):
    backups = tmp_path / "backups"
    cluster = make_cluster(flags=[*PATIENT, "--mode", mode, "--backup-to", backups, "--backup-every-ms", "200"],
                           start=False)
    start_all(cluster, [last_release] * 3).leader().must_write(*FILL)
    assert cluster["n1"].request("PUT", "/v1/history", {"tables": ["item"]}).ok
    # The backup reaches back only to its first snapshot.
    wait_backed_up(cluster, 1)
    first = send_keyed(cluster["n2"])
    wait_backed_up(cluster, first)
    with Load(cluster, timeout_ms=30_000) as load:
        for name in order.split():
            upgrade(cluster, cluster[name])
            load.wait_applied(50)
            cluster.wait_writable(cluster[name], f"UPDATE item SET body = '{name}' WHERE id = 1")
    load.check()
    cluster.check_equal()
    assert send_keyed(cluster["n3"]) == first
    assert not any("quarantined" in node.log() for node in cluster), cluster.log_tails()
    for node in cluster:
        versions = node.request("GET", "/v1/tables/item/rows/1/versions").json()["versions"]
        assert [version["after"]["body"] for version in reversed(versions)] == order.split()

    index = cluster.wait_writable(cluster["n1"], "DELETE FROM item WHERE id > 10")["index"]
    wait_backed_up(cluster, index)
    for target, rows in ((first, 501), (index, 10)):
        database = tmp_path / f"{target}.db"
        subprocess.run([BINARY, "restore", "--from", backups, "--to", str(target), "--db", database], check=True)
        assert sqlite3.connect(database).execute("SELECT count(*) FROM item").fetchone() == (rows,)


@pytest.mark.parametrize("joins", ["old", "new"])
def test_a_node_of_one_release_takes_a_restore_from_the_other(make_cluster, last_release, joins):
    ours, theirs = (BINARY, last_release) if joins == "old" else (last_release, BINARY)
    cluster = start_all(make_cluster(2, flags=PATIENT, start=False), [last_release, ours])
    # A cluster that this release bootstraps alone admits no earlier one.
    if joins == "old":
        upgrade(cluster, cluster["n1"])
    cluster.leader().must_write(*FILL)
    backup = cluster["n1"].request("GET", "/v1/backup").content
    joining = cluster.add("n3")
    joining.binary = theirs
    cluster.join(joining, cluster["n1"])
    cluster.check_equal()
    cluster.wait_writable(joining, "DELETE FROM item")
    response = joining.session.post(joining.url + "/v1/restore", data=backup, timeout=120,
                                    headers={"Content-Type": "application/octet-stream"})
    assert response.status_code == 200, response.text
    cluster.check_equal()
    assert joining.rows("SELECT count(*) FROM item", consistency="local") == [[500]]


def test_both_releases_keep_one_history_while_tables_move(make_cluster: Any, last_release: pathlib.Path) -> None:
    cluster = start_all(make_cluster(flags=PATIENT, start=False), [last_release] * 3)
    old = cluster.leader()
    create = "CREATE TABLE {} (id INTEGER PRIMARY KEY, body)"
    old.must_write(*map(create.format, ("a", "b", "kept", "filler")))
    start = old.request("PUT", "/v1/history", {"all_tables": True}).json()["index"]
    old.must_write("INSERT INTO a VALUES (1, 'unknown')", "INSERT INTO kept VALUES (1, 'early')")
    old.must_write("INSERT INTO filler VALUES (1, zeroblob(400000))", "ALTER TABLE a RENAME TO c", create.format("a"))
    new, other = cluster.others(old)
    upgrade(cluster, new)
    assert wait_until(lambda: new.request("POST", "/v1/cluster/leader", {"node": new.name}).ok, PATIENCE_S)
    cluster.wait_leader(new.name)
    new.must_write("INSERT INTO a VALUES (1, 'hush')", "ALTER TABLE a RENAME TO secret", "ALTER TABLE kept RENAME TO a",
                   "UPDATE a SET body = 'late'", "DROP TABLE b")
    cluster.check_equal()
    feeds = [node.request("GET", f"/v1/changes?after={start}").json()["events"] for node in cluster]
    assert feeds[0] == feeds[1] == feeds[2]
    # These derive from what the last release has stored.
    for node in (old, other):
        upgrade(cluster, node)
    cluster.check_equal()
    password = "correct horse battery staple"
    assert new.request("PUT", "/v1/users/root", {"role": "admin", "password": password}).ok
    user = {"role": "read", "tables": {"secret": "none"}, "password": password}
    assert new.session.put(new.url + "/v1/users/ann", json=user, auth=("root", password), timeout=60).ok
    visible = ["unknown", "early", "late"]
    for node in cluster:
        feed, versions = (node.session.get(node.url + path, auth=("ann", password), timeout=60)
                          for path in (f"/v1/changes?after={start}", "/v1/tables/a/rows/1/versions"))
        assert [word for word in ("unknown", "early", "hush", "late") if word in feed.text] == visible
        assert [version["after"]["body"] for version in versions.json()["versions"]] == ["late", "early"]


def test_a_cluster_goes_back_with_its_backup(make_cluster: Any, last_release: pathlib.Path,
                                             tmp_path: pathlib.Path) -> None:
    place = tmp_path / "backups"
    flags = [*PATIENT, "--backup-to", place, "--backup-every-ms", "50", "--backup-snapshot-every-ms", "300"]
    cluster = make_cluster(1, flags=flags, start=False)
    for count, binary in enumerate((last_release, BINARY, last_release), 1):
        node = start_all(cluster, [binary]).leader()
        statements = [{"sql": "CREATE TABLE IF NOT EXISTS t (a)"}, {"sql": "INSERT INTO t VALUES (1)"}]
        assert count > 1 or node.request("PUT", "/v1/databases/shop", {}).ok
        for prefix in ("", "/db/shop"):
            index = node.request("POST", prefix + "/v1/transactions", {"statements": statements}).json()["index"]
        wait_backed_up(cluster, index)
        former = node.log().count("a snapshot of")
        assert wait_until(lambda node=node, former=former: node.log().count("a snapshot of") > former + 1, PATIENCE_S)
        assert node.terminate() == 0
        for name, reader in (("old", last_release), ("new", BINARY)):
            target = tmp_path / f"{name}{count}"
            subprocess.run([reader, "restore", "--from", place, "--db", target / "r.db"], check=True)
            counts = [sqlite3.connect(file).execute("SELECT count(*) FROM t").fetchone()
                      for file in target.rglob("*.db")]
            assert counts == [(count,)] * 2
