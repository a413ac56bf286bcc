"""Transactions over several requests are transactions of PostgreSQL."""

import concurrent.futures

import pytest
from conftest import POSTGRES, PostgresServer, assert_problem
from test_interactive import send
from test_libsql import Stream
from test_postgres import two  # noqa: F401  (a fixture)

pytestmark = pytest.mark.skipif(POSTGRES is None, reason="QUORATE_TEST_POSTGRES names no server")


@pytest.fixture
def one(two):  # noqa: F811
    two[0].must_write(
        "DROP TABLE IF EXISTS purse",
        "CREATE TABLE purse (id SERIAL PRIMARY KEY, balance INTEGER)",
        "INSERT INTO purse (balance) VALUES (100)",
    )
    return two[0]


def test_a_transaction_goes_on_after_a_failure_and_commits_once(one, two):  # noqa: F811
    first = send(one, "INSERT INTO purse (balance) VALUES (5) RETURNING id, pg_current_xact_id()::text").json()
    [[made, number]] = first["results"][0]["rows"]
    failure = send(one, "DELETE FROM purse WHERE id = 2", "INSERT INTO purse VALUES (1, 0)", state=first["state"])
    state = assert_problem(failure, 422, "constraint_failed", statement=1)["state"]
    second = send(one, "SELECT count(*), pg_current_xact_id()::text FROM purse", state=state).json()
    assert second["results"][0]["rows"] == [[2, number]] and one.rows("SELECT count(*) FROM purse") == [[1]]
    last = "UPDATE purse SET balance = balance + 1 RETURNING balance"
    answers = [send(server, last, state=second["state"], commit=True).json() for server in (one, one, two[1])]
    assert [sorted(answer["results"][0]["rows"]) for answer in answers] == [[[6], [101]]] * 3
    assert one.rows("SELECT id, balance FROM purse ORDER BY id") == [[1, 101], [made, 6]]
    assert_problem(send(one, state=second["state"], rollback=True), 422, "idempotency_key_reused")


def test_a_rollback_frees_the_locks(one):
    state = send(one, "UPDATE purse SET balance = 0").json()["state"]
    assert_problem(one.write("UPDATE purse SET balance = 1", timeout_ms=200), 503, "deadline_exceeded")
    assert send(one, state=state, rollback=True).status_code == 200
    one.must_write("UPDATE purse SET balance = balance + 1", timeout_ms=5000)
    assert send(one, state=state, commit=True).status_code == 422
    assert one.rows("SELECT balance FROM purse") == [[101]]


def test_a_silent_transaction_is_rolled_back(one, tmp_path):
    impatient = PostgresServer(tmp_path, "--idle-transaction-ms", "100", uri=one.uri).start()
    try:
        state = send(impatient, "UPDATE purse SET balance = 0").json()["state"]
        one.must_write("UPDATE purse SET balance = balance + 1", timeout_ms=5000)
        assert "silent" in assert_problem(send(impatient, state=state, commit=True), 409, "version_conflict")["detail"]
    finally:
        impatient.stop()
    assert one.rows("SELECT balance FROM purse") == [[101]]


def test_another_process_cannot_go_on(one, two):  # noqa: F811
    state = send(one, "UPDATE purse SET balance = 0").json()["state"]
    assert "another process" in assert_problem(send(two[1], "SELECT 1", state=state), 409, "version_conflict")["detail"]
    assert send(one, state=state, commit=True).status_code == 200


def test_more_clients_than_sessions_lose_no_update(one):
    def add_one():
        while True:
            response = send(one, "SELECT balance FROM purse FOR UPDATE", timeout_ms=50_000)
            assert response.status_code == 200, response.text
            [[before]] = response.json()["results"][0]["rows"]
            response = send(
                one, f"UPDATE purse SET balance = {before + 1}", state=response.json()["state"], commit=True
            )
            if response.status_code == 200:
                return
            assert_problem(response, 409, "version_conflict")

    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        for done in [pool.submit(add_one) for _ in range(64)]:
            done.result()
    assert one.rows("SELECT balance FROM purse") == [[164]]


def test_a_libsql_client_has_them_too(one):
    stream = Stream(one)
    for end, balance in (("ROLLBACK", 100), ("COMMIT", 0)):
        answers = [
            stream.run(sql) for sql in ("BEGIN", "UPDATE purse SET balance = 0", "SELECT balance FROM purse", end)
        ]
        assert answers == [[], [], [["0"]], []] and one.rows("SELECT balance FROM purse") == [[balance]]
