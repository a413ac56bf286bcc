"""Foreign tables of postgres_fdw, whose servers commit before the one that has the keys."""

import concurrent.futures
import pathlib
from collections.abc import Iterator

import pytest
import requests
from conftest import Server, assert_problem
from postgres_servers import Pooler, uri_of
from test_postgres_leaders import Machine

WARNING = "The database has foreign tables"
# The second commit that has written the value 13 meets a conflict.
SHARD = [
    "CREATE TABLE entries (value integer)",
    "CREATE SEQUENCE commits",
    """CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
         IF nextval('public.commits') = 2 THEN RAISE serialization_failure; END IF; RETURN NULL; END $$""",
    """CREATE CONSTRAINT TRIGGER fail AFTER INSERT ON entries INITIALLY DEFERRED
         FOR EACH ROW WHEN (NEW.value = 13) EXECUTE FUNCTION fail()""",
]
UNLUCKY = ["INSERT INTO shard_a VALUES (13)", "INSERT INTO shard_b VALUES (13)"]


class Shards:
    """A coordinator, to which one other server is two shards."""

    def __init__(self) -> None:
        self.coordinator, self.worker = Machine("coordinator"), Machine("worker")

    def reset(self) -> None:
        self.coordinator.psql("DROP SCHEMA public CASCADE", "CREATE SCHEMA public")
        self.worker.psql("DROP SCHEMA public CASCADE", "CREATE SCHEMA public", *SHARD)

    def definitions(self) -> list[str]:
        statements = ["CREATE EXTENSION postgres_fdw"]
        for name in "ab":
            statements += [
                f"CREATE SERVER {name} FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '{self.worker.folder}')",
                f"CREATE USER MAPPING FOR postgres SERVER {name}",
                f"CREATE FOREIGN TABLE shard_{name} (value integer) SERVER {name} OPTIONS (table_name 'entries')",
            ]
        return statements

    def count(self) -> int:
        return int(self.worker.psql("SELECT count(*) FROM entries"))


@pytest.fixture(scope="module")
def machines() -> Iterator[Shards]:
    made = Shards()
    try:
        for machine in (made.coordinator, made.worker):
            machine.run("initdb", "-D", machine.folder / "data", "-A", "trust", "-U", "postgres", "--no-sync")
            machine.start()
        yield made
    finally:
        made.coordinator.remove()
        made.worker.remove()


@pytest.fixture
def shards(machines: Shards) -> Shards:
    machines.reset()
    return machines


@pytest.fixture
def unstarted(shards: Shards, tmp_path: pathlib.Path) -> Iterator[Server]:
    server = Server(tmp_path, "--engine", "postgres", "--db", uri_of(shards.coordinator))
    yield server
    assert server.stop() == 0


@pytest.fixture
def sharded(shards: Shards, unstarted: Server) -> Server:
    shards.coordinator.psql(*shards.definitions())
    return unstarted.start()


def keyed(server: Server, key: str, *statements: str) -> requests.Response:
    body = {"statements": [{"sql": sql} for sql in statements]}
    return requests.post(server.url + "/v1/transactions", json=body, headers={"Idempotency-Key": key}, timeout=60)


def test_a_commit_that_fails_halfway_is_unknown_and_not_repeated(shards: Shards, sharded: Server) -> None:
    assert WARNING in sharded.log()
    assert_problem(sharded.write(*UNLUCKY), 503, "node_unavailable", outcome="unknown")
    assert shards.count() == 1


def test_its_key_stays_in_doubt_until_it_expires(shards: Shards, sharded: Server) -> None:
    for _ in range(2):
        assert_problem(keyed(sharded, "k", *UNLUCKY), 503, "node_unavailable", outcome="unknown")
        assert sharded.get("/v1/transactions/k").json()["state"] == "in_doubt"
        sharded.restart()
    assert shards.count() == 1
    shards.coordinator.psql("UPDATE _cluster_keys SET expires = now()")
    assert keyed(sharded, "k", *UNLUCKY).status_code == 200
    assert shards.count() == 3


@pytest.mark.parametrize("has_key", [False, True])
def test_shards_that_are_added_later_are_noticed(shards: Shards, unstarted: Server, has_key: bool) -> None:
    server = unstarted.start()
    assert WARNING not in server.log()
    shards.coordinator.psql(*shards.definitions())
    response = keyed(server, "k", *UNLUCKY) if has_key else server.write(*UNLUCKY)
    assert_problem(response, 503, "node_unavailable", outcome="unknown")
    assert shards.count() == 1


def test_shards_can_be_added_and_used_in_one_request(shards: Shards, unstarted: Server) -> None:
    unstarted.start().must_write(*shards.definitions(), "INSERT INTO shard_a VALUES (1)")
    assert shards.count() == 1


def test_an_interactive_commit_that_fails_halfway_is_no_conflict(shards: Shards, sharded: Server) -> None:
    def send(baton: str | None, *statements: str) -> requests.Response:
        steps = [{"type": "execute", "stmt": {"sql": sql}} for sql in statements]
        return sharded.post("/v2/pipeline", {"baton": baton, "requests": steps})

    opened = send(None, "BEGIN", *UNLUCKY).json()
    assert "some shards may have committed" in send(opened["baton"], "COMMIT").text
    assert shards.count() == 1


def test_what_fails_before_any_commit_leaves_its_key_free(shards: Shards, sharded: Server) -> None:
    sharded.must_write("CREATE TABLE own (id integer UNIQUE INITIALLY DEFERRED)")
    refused = keyed(sharded, "k", "INSERT INTO shard_a VALUES (1)", "INSERT INTO own VALUES (1), (1)")
    assert_problem(refused, 422, "constraint_failed", outcome="not_applied")
    assert keyed(sharded, "k", "INSERT INTO shard_a VALUES (1)").status_code == 200
    assert shards.count() == 1


def test_concurrent_keys_cause_no_conflicts_and_apply_once(shards: Shards, sharded: Server) -> None:
    def insert(number: int) -> int:
        return keyed(sharded, f"k{number // 2}", "INSERT INTO shard_a VALUES (1)").status_code

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        assert set(pool.map(insert, range(400))) == {200}
    assert shards.count() == 200
    assert shards.coordinator.psql("SELECT count(*) FROM _cluster_keys") == "200\n"


def test_keys_are_claimed_behind_a_pooler(shards: Shards, tmp_path: pathlib.Path) -> None:
    shards.coordinator.psql(*shards.definitions())
    with Pooler(shards.coordinator.folder, pool_mode="transaction") as pooler:
        server = Server(tmp_path, "--engine", "postgres", "--db", uri_of(pooler)).start()
        try:
            assert keyed(server, "good", "INSERT INTO shard_a VALUES (1)").status_code == 200
            for _ in range(2):
                assert_problem(keyed(server, "k", *UNLUCKY), 503, "node_unavailable", outcome="unknown")
        finally:
            assert server.stop() == 0
    assert shards.count() == 2


def test_a_lost_shard_is_unavailable(shards: Shards, sharded: Server) -> None:
    sharded.must_write("INSERT INTO shard_a VALUES (1)")
    shards.worker.control("stop", "-m", "immediate")
    try:
        assert_problem(sharded.write("INSERT INTO shard_a VALUES (2)"), 503, "node_unavailable", outcome="not_applied")
    finally:
        shards.worker.start()


def test_citus_takes_no_write_without_two_phases(shards: Shards, unstarted: Server) -> None:
    """Citus's catalog is imitated. Its function fails until the table `worker` has a row."""
    change_catalog = "SET allow_system_table_mods = on"
    shards.coordinator.psql(
        change_catalog,
        "CREATE TABLE pg_catalog.pg_dist_node AS SELECT 1 AS groupid",
        "CREATE TABLE pg_catalog.pg_dist_partition (logicalrelid regclass)",
        "CREATE TABLE worker (n integer)",
        "CREATE TABLE entries (value integer)",
        """CREATE FUNCTION create_distributed_table(name regclass, key text, shard_count integer) RETURNS void
           LANGUAGE plpgsql AS $$ BEGIN
             IF NOT EXISTS (SELECT FROM worker) THEN RAISE insufficient_privilege; END IF;
             INSERT INTO pg_dist_partition VALUES (name); END $$""",
    )
    try:
        server, insert = unstarted.start(), "INSERT INTO entries VALUES (1)"
        for refused in (server.write(insert), keyed(server, "once", insert)):
            assert not refused.ok and "_cluster_two_phase" in refused.text
            assert refused.json()["outcome"] == "not_applied"
        assert server.rows("SELECT * FROM entries") == []
        shards.coordinator.psql("INSERT INTO worker VALUES (1)")
        assert keyed(server, "once", insert).ok and keyed(server, "once", insert).ok
        assert server.rows("SELECT * FROM entries") == [[1]]
    finally:
        shards.coordinator.psql(change_catalog, "DROP TABLE pg_catalog.pg_dist_node, pg_catalog.pg_dist_partition")


def test_the_views_of_extensions_are_not_listed(sharded: Server) -> None:
    sharded.must_write("CREATE EXTENSION pg_buffercache")
    assert [table["name"] for table in sharded.get("/v1/tables").json()["tables"]] == ["shard_a", "shard_b"]
    assert sharded.get("/v1/tables/pg_buffercache").status_code == 200
