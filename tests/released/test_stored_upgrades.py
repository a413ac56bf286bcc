"""Today's binary opens what release 1.0 has written into the clusters and backups of earlier releases."""

import contextlib
import sqlite3

import pytest
from stored import FIXTURES
from test_stored_data import check_restored

# The format of `main` in each fixture.
FORMATS = {"history_from_0_3_stopped": 3, "history_from_0_3_killed": 3, "history_from_0_4_stopped": 3,
           "history_from_0_4_killed": 3, "joined_from_0_4_killed": 4, "volume_from_0_4_stopped": 5,
           "volume_stopped": 5, "volume_killed": 5}


def query(database, sql):
    with contextlib.closing(sqlite3.connect(database)) as connection:
        return connection.execute(sql).fetchone()[0]


@pytest.mark.parametrize(("name", "stored_format"), FORMATS.items())
def test_the_fixture_has_the_format_that_it_stands_for(unpack, name, stored_format):
    databases = unpack(f"9742d606/{name}").directory.rglob("data.db")
    assert [query(database, "SELECT format FROM _cluster_meta") for database in databases] == [stored_format] * 3


@pytest.mark.parametrize("fixture", [name for name in FIXTURES if "_from_" in name])
def test_the_continued_backup_restores_its_last_moments(unpack, fixture):
    cluster = unpack(fixture)
    assert len(list(cluster.directory.glob("backups/*"))) == 1
    key = ["--backup-key-file", "backup.key"] if (cluster.directory / "backup.key").exists() else []
    for moment in cluster.manifest["moments"][-2:]:
        cluster = unpack(fixture)
        check_restored(cluster, moment["rows"], "--to", str(moment["index"]), *key)
        assert {"ada", "clerk1"} <= {user["name"] for user in cluster.first().call("GET", "/v1/users")["users"]}
