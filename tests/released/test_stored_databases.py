"""Today's binary continues a joined cluster's further databases, forks, owners, mount caches and backup."""

import contextlib
import sqlite3

import pytest
from deployment import BACKUPS, transaction
from stored import FIXTURES
from test_stored_data import check_restored, run

pytestmark = pytest.mark.parametrize("fixture", [name for name in FIXTURES if "/joined_" in name])
COUNT = "SELECT count(*) FROM note"


def check_databases(server, databases, **fields):
    listed = {each["name"]: each["id"] for each in server.call("GET", "/v1/databases")["databases"]}
    del listed["main"]
    assert listed == {name: database["id"] for name, database in databases.items()}
    for name, database in databases.items():
        assert {sql: server.on(name).rows(sql, **fields) for sql in database["rows"]} == database["rows"], name


def test_the_databases_their_owner_and_their_backup_continue(unpack, fixture):
    cluster = unpack(fixture)
    databases = cluster.manifest["databases"]
    cluster.start(*BACKUPS)
    index = cluster.wait_settled()["commit_index"]
    for server in cluster.servers():
        check_databases(server, databases, consistency="local", min_index=index)
    server = cluster.first()
    app = server.on("app.db")
    refused = app.request("POST", "/v1/transactions", json=transaction("DELETE FROM note"))
    assert refused.json()["reason"] == "database_owned"
    tenant = {"Authorization": f"Bearer {cluster.manifest['tenant_token']}"}
    assert [name for name in databases if server.on(name).request("GET", "/v1/tables", tenant).ok] == ["shop"]

    [[count]] = app.rows(COUNT)
    cluster.run("mount", "mount", "--cache", "cache", "--exclusive", "--database", "app.db", "--lease-ms", "30000",
                "--", "sqlite3", "mount/app.db", "INSERT INTO note (text) VALUES ('today')")
    assert app.rows(COUNT) == [[count + 1]]
    index = server.on("staging").write("DELETE FROM stock")["index"]
    for name in ("app.db", "staging"):
        databases[name]["rows"] = {sql: server.on(name).rows(sql) for sql in databases[name]["rows"]}
    for name in databases:
        assert server.on(name).call("POST", "/v1/cluster/verify", json={"timeout_ms": 60_000})["equal"], name
    cluster.wait_backed_up(index)
    cluster.kill()
    check_restored(cluster, cluster.manifest["rows"], *cluster.own_backup())
    check_databases(server, databases)


def test_the_backup_restores_all_databases_and_a_deleted_one(unpack, fixture):
    cluster = unpack(fixture)
    run(cluster, "backup", "verify", "--from", "backups")
    run(cluster, "restore", "--from", "backups", "--database", "gone", "--to", str(cluster.manifest["before_deletion"]),
        "--db", "gone.db")
    with contextlib.closing(sqlite3.connect(cluster.directory / "gone.db")) as gone:
        assert gone.execute("SELECT * FROM farewell").fetchall() == [("goodbye",)]
    check_restored(cluster, cluster.manifest["rows"])
    check_databases(cluster.first(), cluster.manifest["databases"])
