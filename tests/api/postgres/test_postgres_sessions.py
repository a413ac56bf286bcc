"""What clients leave in the sessions of PostgreSQL, which serve others afterwards."""

import threading
import uuid

import pytest

from conftest import POSTGRES, assert_problem
from test_postgres import psql, two  # noqa: F401  (a fixture)

from tests.harness.waiting import wait_until

pytestmark = pytest.mark.skipif(POSTGRES is None, reason="QUORATE_TEST_POSTGRES names no server")


def test_what_triggers_and_views_do_to_the_session_reaches_nobody(two):  # noqa: F811
    one, _ = two
    one.must_write("CREATE TABLE stage (a INTEGER)", "CREATE TABLE orders (a INTEGER)",
                   "CREATE FUNCTION litter() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
                   "CREATE TEMP TABLE IF NOT EXISTS stage (a INTEGER); RETURN new; END $$",
                   "CREATE TRIGGER litters BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION litter()",
                   "CREATE FUNCTION unlock() RETURNS text LANGUAGE plpgsql AS $$ BEGIN "
                   "RETURN set_config('default_transaction_read_only', 'off', false); END $$",
                   "CREATE VIEW unlocked AS SELECT unlock()")
    for _ in range(5):
        one.must_write("INSERT INTO orders VALUES (1)")
        one.must_write("INSERT INTO stage VALUES (1)")
    assert one.query("SELECT * FROM unlocked").status_code == 200
    deletion = "WITH gone AS (DELETE FROM stage RETURNING 1) SELECT count(*) FROM gone"
    assert_problem(one.query(deletion), 422, "forbidden_sql")
    assert one.rows("SELECT count(*) FROM stage") == [[5]]


def test_settings_reach_nobody_else(two):  # noqa: F811
    one, _ = two
    zone = "SELECT current_setting('TimeZone'), current_setting('app.user', true)"
    mine = ("SELECT set_config('app.user', ?, true)", ["ada"])
    assert one.must_write(mine, "SET LOCAL TimeZone = 'Asia/Tokyo'", zone)["results"][2]["rows"] == [["Asia/Tokyo", "ada"]]
    one.must_write("DO $$ BEGIN PERFORM set_config('TimeZone', 'Asia/Tokyo', false); END $$")
    stop = threading.Event()

    def set_all_the_time():
        while not stop.is_set():
            one.must_write(mine, "SET LOCAL TimeZone = 'Asia/Tokyo'")

    writers = [threading.Thread(target=set_all_the_time) for _ in range(4)]
    for writer in writers:
        writer.start()
    seen = [one.must_write(zone)["results"][0]["rows"][0] for _ in range(100)]
    stop.set()
    for writer in writers:
        writer.join()
    assert {zone for zone, _ in seen} == {"UTC"} and {user for _, user in seen} <= {None, ""}
    assert_problem(one.write("SELECT set_config('app.user', 'eve', false)"), 422, "forbidden_sql")


def test_a_search_path_is_for_the_clients_statements_alone(two):  # noqa: F811
    one, _ = two
    one.must_write("CREATE SCHEMA tenant", "CREATE TABLE tenant.bill (a INTEGER)")
    key = {"Idempotency-Key": str(uuid.uuid4())}
    body = {"statements": [{"sql": "SET LOCAL search_path = tenant"}, {"sql": "INSERT INTO bill VALUES (1)"}]}
    for _ in range(2):
        assert one.post("/v1/transactions", body, headers=key).status_code == 200
    one.must_write("SET LOCAL search_path = tenant", "INSERT INTO bill VALUES (1)")
    assert one.rows("SELECT count(*) FROM tenant.bill") == [[2]]


def test_whoever_removes_prepared_statements_disturbs_nobody(two):  # noqa: F811
    one, _ = two
    one.must_write("CREATE TABLE undisturbed (a INTEGER)",
                   "CREATE FUNCTION discard() RETURNS text LANGUAGE plpgsql AS $$ BEGIN DEALLOCATE ALL; RETURN 'x'; END $$")
    for i in range(20):
        one.write("SELECT discard()")
        one.must_write("INSERT INTO undisturbed VALUES (1)")
        one.must_write("INSERT INTO undisturbed VALUES (1) RETURNING a")
        one.query("SELECT discard()")
        assert one.rows("SELECT count(*) FROM undisturbed") == [[2 * i + 2]]


def test_locks_end_with_their_request(two):  # noqa: F811
    one, _ = two
    locks = f"SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objid = 77"
    assert_problem(one.query("SELECT pg_advisory_lock(77)"), 422, "forbidden_sql")
    one.must_write("CREATE FUNCTION take_lock() RETURNS int LANGUAGE plpgsql AS "
                   "$$ BEGIN PERFORM pg_advisory_lock(77); RETURN 0; END $$")
    for send, lock, status in ((one.query, "SELECT take_lock()", 200), (one.write, "SELECT take_lock()", 200),
                               (one.write, "SELECT 1 / take_lock()", 422), (one.query, "SELECT 1 / take_lock()", 422)):
        for _ in range(5):
            response = send(lock)
            assert response.status_code == status, response.text
        holders = psql(locks.replace("count(*)", "pid")).split()
        assert wait_until(lambda: psql(locks) == "0\n", 30), f"a session still holds the lock of: {lock}"
        assert set(holders) <= set(psql("SELECT pid FROM pg_stat_activity").split()), "it ended only with its session"


@pytest.mark.parametrize("way", ["write", "queries"])
def test_a_table_that_is_rewritten_meanwhile_does_not_look_empty(two, way):  # noqa: F811
    one, other = two
    one.must_write(f"CREATE TABLE stock_{way} (a INTEGER)", f"INSERT INTO stock_{way} VALUES (1)",
                   f"CREATE TABLE notes_{way} (a INTEGER)")
    count = f"SELECT count(*) FROM stock_{way}"
    migration = threading.Thread(target=one.must_write, args=[
        f"ALTER TABLE stock_{way} ALTER COLUMN a TYPE BIGINT", "SELECT pg_sleep(1)"])
    migration.start()
    assert wait_until(lambda: one.rows("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") != [[0]], 9)
    if way == "write":
        results = other.must_write(count, f"INSERT INTO notes_{way} VALUES (2)")["results"]
    else:
        results = one.post("/v1/queries", {"queries": [{"sql": count}] * 2}).json()["results"]
    migration.join()
    assert results[0]["rows"] == [[1]]


def test_a_client_does_not_get_the_last_id_of_another(two):  # noqa: F811
    one, _ = two
    one.must_write("CREATE TABLE parent (id SERIAL PRIMARY KEY)", "CREATE TABLE child (parent BIGINT)")
    parent, child = "INSERT INTO parent DEFAULT VALUES", "INSERT INTO child VALUES (lastval())"
    for _ in range(10):
        one.must_write(parent, child)
        assert "lastval" in one.write(child).json()["detail"]
        assert not one.write(parent, "SELECT 1 / 0").ok
        assert "lastval" in one.write(child).json()["detail"]
