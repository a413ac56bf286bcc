"""Quorate in front of a PostgreSQL cluster. `./dev chaos-postgres` kills its leaders for longer."""

import pathlib
import tempfile

import pytest

from tests.harness.paths import BINARY
from tests.harness.waiting import wait_until

from . import postgres
from .client import ask


@pytest.mark.parametrize("flags", [[], ["--mode", "dual_write"]], ids=["quorum", "dual_write"])
def test_the_leader_of_postgresql_can_die(flags):
    assert postgres.main(["--kills", "1", "--seed", "6", *flags]) == 0


def test_standbys_are_read_and_shown():
    with tempfile.TemporaryDirectory() as name:
        with postgres.served_cluster(str(BINARY), pathlib.Path(name)) as (database, processes):
            host = processes.hosts[0]
            # Patroni calls a standby "running" before it has connected to the leader.
            wait_until(lambda: len(ask(host, "GET", "/v1/cluster").body["nodes"]) == 3, postgres.WHOLE_TIMEOUT_S, 0.2)
            nodes = ask(host, "GET", "/v1/cluster").body["nodes"]
            assert sorted(node["role"] for node in nodes) == ["follower", "follower", "leader"]
            leader = database.leader()
            assert {node["id"] for node in nodes} == {
                f"127.0.0.1:{server.port}" if server is leader else server.name for server in database.servers}
            write = {"statements": [{"sql": "CREATE TABLE t (id INTEGER)"}, {"sql": "INSERT INTO t VALUES (1)"}]}
            index = ask(host, "POST", "/v1/transactions", write).body["index"]
            for consistency, is_standby in (("local", 1), ("leader", 0), ("linearizable", 0)):
                query = {"sql": "SELECT count(*), pg_is_in_recovery() FROM t", "consistency": consistency,
                         "min_index": index}
                assert ask(host, "POST", "/v1/query", query).body["rows"] == [[1, is_standby]], consistency
