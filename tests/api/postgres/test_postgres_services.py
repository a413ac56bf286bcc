"""PostgreSQL as people run it: behind PgBouncer, with settings from the environment, and without some functions."""

import concurrent.futures
import itertools
import subprocess

import pytest
from conftest import BINARY, assert_problem
from postgres_servers import Pooler, concurrent_start, failed_start, replicated, uri_of
from test_interactive import send

from tests.harness.waiting import eventually

PATIENT = {"timeout_ms": 50_000}
numbers = itertools.count(1)


@pytest.fixture(scope="module")
def machine():
    with replicated(0) as machines:
        yield machines[0]


@pytest.fixture
def database(machine):
    """The name of a new one."""
    name = f"d{next(numbers)}"
    machine.psql(f"CREATE DATABASE {name}")
    return name


@pytest.fixture
def serve(make_server):
    def start(uri, **kwargs):
        return make_server("--engine", "postgres", "--db", uri, folder=f"process{next(numbers)}", **kwargs)

    return start


def keyed(server, key, *statements, **fields):
    body = {"statements": [{"sql": sql} for sql in statements], **fields}
    return server.post("/v1/transactions", body, headers={"Idempotency-Key": key})


def use_everything(server):
    """Each way in which a request reaches PostgreSQL."""
    server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER)", "INSERT INTO t VALUES (0, 0)")

    def add(_):
        index = server.must_write("UPDATE t SET n = n + 1 WHERE id = 0", **PATIENT)["index"]
        assert server.rows("SELECT n FROM t WHERE id = 0", consistency="local", min_index=index, **PATIENT) != [[0]]

    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        list(pool.map(add, range(30)))
    first, again = (keyed(server, "once", "UPDATE t SET n = n + 1").json() for _ in range(2))
    assert first["transaction_id"] == again["transaction_id"]
    assert server.get("/v1/transactions/once").json()["state"] == "committed"
    before = server.must_write("INSERT INTO t VALUES (1, 0)")["index"]
    batch = {"sql": "INSERT INTO t VALUES (?, 0)", "params_batch": [[number] for number in range(2, 202)]}
    assert server.must_write(batch)["index"] > before
    assert_problem(server.write("INSERT INTO t VALUES (1, 0)"), 422, "constraint_failed")
    assert_problem(server.query("DELETE FROM t"), 422, "forbidden_sql")
    assert_problem(server.write("SELECT pg_sleep(30)", timeout_ms=200), 503, "deadline_exceeded")
    state = send(server, "DELETE FROM t WHERE id = 1").json()["state"]
    assert server.rows("SELECT count(*), max(n) FROM t") == [[202, 31]]
    assert send(server, state=state, commit=True).status_code == 200
    assert server.rows("SELECT count(*), '2020-01-02 03:00+01'::timestamptz, '1 day'::interval FROM t") == [
        [201, "2020-01-02 02:00:00+00", "P1D"]
    ]
    assert server.get("/v1/tables/t/rows/0").status_code == 200
    assert [node["role"] for node in server.get("/v1/cluster").json()["nodes"]] == ["leader"]


POOLERS = {
    "as it comes": {},
    "transaction": {"pool_mode": "transaction", "default_pool_size": 3},
    "transaction, options ignored": {"pool_mode": "transaction", "ignore_startup_parameters": "options"},
}


@pytest.mark.parametrize("settings", POOLERS.values(), ids=POOLERS)
def test_behind_pgbouncer(machine, database, serve, settings):
    machine.psql(f"ALTER DATABASE {database} SET TimeZone = 'Asia/Tokyo'")
    with Pooler(machine.folder, **settings) as pooler:
        server = serve(uri_of(pooler, database=database))
        use_everything(server)
        assert server.stop() == 0


def test_other_clients_of_the_pooler_find_its_session_clean(machine, database, serve):
    with Pooler(machine.folder, pool_mode="transaction", default_pool_size=1) as pooler:
        uri = uri_of(pooler, database=database)
        state = (
            "SELECT current_setting('IntervalStyle'), current_setting('work_mem'), to_regclass('litter'), "
            "current_setting('transaction_read_only'), (SELECT count(*) FROM pg_prepared_statements), "
            "(SELECT count(*) FROM pg_locks WHERE locktype = 'advisory')"
        )
        before = subprocess.check_output(["psql", "-At", uri, "-c", state], timeout=60)
        server = serve(uri)
        server.must_write(
            "DO $$ BEGIN PERFORM set_config('work_mem', '77MB', false), pg_advisory_lock(1); "
            "CREATE TEMP TABLE litter (a INTEGER); END $$"
        )
        assert server.rows("SELECT 1") == [[1]]
        assert subprocess.check_output(["psql", "-At", uri, "-c", state], timeout=60) == before
        assert server.stop() == 0


def test_a_pooler_that_is_led_to_a_standby_gives_no_old_rows(serve):
    with replicated(1) as (leader, standby), Pooler(leader.folder, pool_mode="transaction") as pooler:
        server = serve(uri_of(pooler))
        server.must_write("CREATE TABLE t (a INTEGER)")
        assert server.rows("SELECT count(*) FROM t") == [[0]]
        eventually(lambda: standby.psql("SELECT to_regclass('t')") == "t\n")
        pooler.lead_to(standby.folder)
        assert server.query("SELECT count(*) FROM t", timeout_ms=300).status_code == 503
        standby.control("promote")
        server.must_write("INSERT INTO t VALUES (1)", **PATIENT)
        assert standby.psql("SELECT count(*) FROM t") == "1\n"
        assert server.stop() == 0


def test_a_start_that_waits_says_why_and_can_be_stopped(machine, serve):
    server = serve(uri_of(machine, database="later"), start=False)
    with concurrent_start(server):
        eventually(lambda: 'database "later" does not exist' in server.log())
        machine.psql("CREATE DATABASE later")
    assert server.log().count("waiting for the database") == 1

    with Pooler(machine.folder, pool_mode="statement") as pooler:
        command = [BINARY, "serve", "--listen", "127.0.0.1:0", "--engine", "postgres", "--db", uri_of(pooler)]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True, env=server.environment) as process:
            first_line = process.stderr.readline()
            process.terminate()
            assert process.wait(10) == 0
        assert "statement mode" in first_line


@pytest.mark.parametrize("is_pooled", [False, True], ids=["direct", "pooled"])
def test_pgoptions_count_unless_the_uri_has_options(machine, database, serve, is_pooled):
    environment = {"PGOPTIONS": r"-c app.shop=north\ east --work-mem=9MB"}
    settings = "SELECT current_setting('app.shop'), current_setting('work_mem')"
    with Pooler(machine.folder, pool_mode="transaction") as pooler:
        uri = uri_of(pooler if is_pooled else machine, database=database)
        for suffix, expected in (("", ["north east", "9MB"]), ("?options=-capp.shop%3Dsouth", ["south", "4MB"])):
            server = serve(uri + suffix, environment=environment)
            for _ in range(2):
                assert server.must_write(settings)["results"][0]["rows"] == server.rows(settings) == [expected]
            assert server.stop() == 0


def test_a_restricted_reference_names_its_constraint(machine, database, serve):
    """PostgreSQL 18 has the SQLSTATE 23001 for it. On earlier ones, only the second statement does."""
    server = serve(uri_of(machine, database=database))
    server.must_write(
        "CREATE TABLE parent (id INTEGER PRIMARY KEY)",
        "CREATE TABLE child (parent INTEGER REFERENCES parent ON DELETE RESTRICT)",
        "INSERT INTO parent VALUES (1)",
        "INSERT INTO child VALUES (1)",
    )
    for sql in ("DELETE FROM parent", "DO $$ BEGIN RAISE restrict_violation; END $$"):
        assert_problem(server.write(sql), 422, "constraint_failed", constraint="foreign_key")


def replaced(function, returns, body):
    return f"CREATE OR REPLACE FUNCTION pg_catalog.{function} RETURNS {returns} LANGUAGE plpgsql AS 'BEGIN {body}; END'"


LACKS = {
    "no such functions": [
        f"ALTER FUNCTION {name} RENAME TO gone_{name}"
        for name in ("pg_current_wal_flush_lsn", "pg_control_system", "pg_advisory_unlock_all")
    ],
    "they fail": [
        "ALTER FUNCTION pg_current_wal_flush_lsn RENAME TO gone",
        replaced("pg_current_wal_flush_lsn()", "pg_lsn", "RAISE object_not_in_prerequisite_state"),
    ],
    "the log stands still": [
        "ALTER FUNCTION pg_current_wal_flush_lsn RENAME TO gone",
        replaced("pg_current_wal_flush_lsn()", "pg_lsn", "RETURN ''0/1000100''"),
    ],
}


@pytest.mark.parametrize("changes", LACKS.values(), ids=LACKS)
def test_a_server_without_positions_in_its_log(machine, database, serve, changes):
    machine.psql(f"\\connect {database}", *changes)
    uri = uri_of(machine, database=database)
    use_everything(serve(uri))
    assert "--mode needs pg_current_wal_flush_lsn()" in failed_start(uri, "--mode", "quorum")


def test_a_retry_that_fails_waits_for_the_attempt_that_still_runs(machine, database, serve):
    server = serve(uri_of(machine, database=database))
    other = serve(uri_of(machine, database=database))
    server.must_write("CREATE SEQUENCE attempt", "CREATE TABLE t (a INTEGER)", "CREATE TABLE gate (a INTEGER)")
    # Only the first attempt gets past the first statement.
    statements = ("SELECT 1 / (nextval('attempt') = 1)::int", "LOCK gate", "INSERT INTO t VALUES (1)")
    gate = send(other, "LOCK gate").json()["state"]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        first = pool.submit(keyed, server, "key", *statements, **PATIENT)
        eventually(lambda: machine.psql("SELECT count(*) FROM pg_locks WHERE NOT granted") == "1\n")
        retry = keyed(other, "key", *statements, timeout_ms=300).json()
        send(other, state=gate, rollback=True)
        assert first.result().status_code == 200
    assert retry["outcome"] == "unknown"
    assert keyed(other, "key", *statements).json()["transaction_id"] == first.result().json()["transaction_id"]
    assert server.rows("SELECT a FROM t") == [[1]]


def test_a_pooler_that_lets_queries_wait_is_not_ready(machine, database, serve):
    with Pooler(machine.folder, pool_mode="transaction") as pooler:
        server = serve(uri_of(pooler, database=database))
        pooler.admin("PAUSE")
        try:
            eventually(lambda: server.get("/readyz").status_code == 503)
        finally:
            pooler.admin("RESUME")
        eventually(lambda: server.get("/readyz").status_code == 200)


def test_json_columns_keep_booleans_and_what_looks_like_bytes(machine, database, serve):
    server = serve(uri_of(machine, database=database))
    server.must_write("CREATE TABLE j (id INTEGER PRIMARY KEY, a json, b jsonb)")
    assert server.post("/v1/tables/j/rows", {"id": 1, "a": {"base64": "MTIz"}, "b": True}).status_code == 201
    assert server.rows("SELECT a->>'base64', jsonb_typeof(b) FROM j") == [["MTIz", "boolean"]]
