"""Today's binary continues a volume with unfolded edits, its host's cache, the cluster's settings, and their backup."""

import os

import pytest
from deployment import transaction
from stored import FIXTURES
from test_stored_data import check_restored, run
from volume_host import VOLUME, Host, count_edits

KEY = ("--backup-key-file", "backup.key")
MANY_ROWS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 701) SELECT i FROM n"
pytestmark = pytest.mark.parametrize("fixture", [name for name in FIXTURES if "/volume_" in name])


def host_of(cluster, cache):
    return Host(cluster, cache, cluster.manifest["host_token"])


def check_settings(server, settings):
    assert {name: server.call("GET", f"/v1/settings/{name}")["value"] for name in settings} == settings
    statuses = [server.request("POST", "/v1/transactions", json=transaction(*["SELECT 1"] * count)).status_code
                for count in (50, 51)]
    assert statuses == [200, 413]
    assert "more than 700 rows" in server.request("POST", "/v1/query", json={"sql": MANY_ROWS}).text
    for origin, is_allowed in (("https://b.example", True), ("https://c.example", False)):
        headers = server.request("GET", "/v1/tables", {"Origin": origin}).headers
        assert ("Access-Control-Allow-Origin" in headers) == is_allowed


def test_a_new_host_gets_the_files_and_everything_continues(unpack, fixture):
    cluster = unpack(fixture)
    cluster.start()
    cluster.wait_settled()
    assert set(count_edits(cluster)) == {cluster.manifest["edits"]} != {0}
    for server in cluster.servers():
        check_settings(server, cluster.manifest["settings"])
    host = host_of(cluster, "empty")
    assert host.run() == cluster.manifest["files"]

    # The checkpoint makes today's nodes fold the edits of the release together with their own.
    changed = host.run("edit", "checkpoint")
    assert changed["twin"] != cluster.manifest["files"]["twin"] and "app.db-wal" not in changed
    assert cluster.first().on(VOLUME).call("POST", "/v1/cluster/verify", json={"timeout_ms": 60_000})["equal"]
    assert host_of(cluster, "cache").run() == changed, "the stored cache is outdated by now"

    # No option names the backup or its key.
    cluster.wait_backed_up(cluster.wait_settled()["commit_index"])
    cluster.stop()
    check_restored(cluster, cluster.manifest["rows"], *KEY, *cluster.own_backup())
    assert host_of(cluster, "restored").run() == changed


def test_a_host_fetches_only_the_block_that_the_stored_cache_lacks(unpack, fixture):
    cluster = unpack(fixture)
    cached = {path: path.read_bytes() for path in cluster.directory.glob("cache/files/*")}
    [damaged] = [path for path, content in cached.items() if content.startswith(b"shortened")]
    damaged.write_bytes(cached[damaged].replace(b"line", b"lime", 1))
    for path in cached:
        os.utime(path, ns=(0, 0))
    cluster.start()
    host = host_of(cluster, "cache")
    assert host.run() == cluster.manifest["files"]
    assert "Replaced 1 blocks in which the cache differed" in host.log()
    # Only the local index of the WAL is dropped.
    kept = {path: path.read_bytes() for path in cluster.directory.glob("cache/files/*")}
    assert kept.items() <= cached.items() and len(kept) >= len(cached) - 1
    assert [path for path in kept if path.stat().st_mtime_ns] == [damaged]


def test_the_backup_restores_the_volume_and_the_settings(unpack, fixture):
    cluster = unpack(fixture)
    run(cluster, "backup", "verify", "--from", "backups", *KEY)
    check_restored(cluster, cluster.manifest["rows"], *KEY)
    check_settings(cluster.first(), cluster.manifest["settings"])
    assert cluster.first().call("GET", "/v1/cluster")["settings"]["backups_paused"] is True
    assert host_of(cluster, "empty").run() == cluster.manifest["files"]


def test_the_backup_restores_them_as_they_were_earlier(unpack, fixture):
    cluster = unpack(fixture)
    earlier = cluster.manifest["earlier"]
    assert earlier["files"] != cluster.manifest["files"]
    check_restored(cluster, earlier["rows"], *KEY, "--to", str(earlier["index"]))
    assert cluster.first().call("GET", "/v1/settings/max-statements")["value"] == "50"
    assert len(cluster.first().rows(MANY_ROWS)) == 701
    assert host_of(cluster, "empty").run() == earlier["files"]
