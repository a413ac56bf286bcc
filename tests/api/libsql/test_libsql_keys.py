"""A libSQL request with an Idempotency-Key takes effect once, however often it is sent."""

import uuid

import pytest
from conftest import assert_problem
from hrana import execute, stmt

INSERT = "INSERT INTO item (name) VALUES ('x')"
# Its result has more than can be stored under a key.
LARGE_INSERT = INSERT + " RETURNING hex(zeroblob(700000))"
CLOSE = {"type": "close"}


@pytest.fixture(autouse=True)
def items(server):
    server.must_write("DROP TABLE IF EXISTS item", "CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT)")


def batch(*sqls):
    """As @libsql/client sends it."""
    steps = [{"stmt": stmt("BEGIN IMMEDIATE")}]
    steps += [{"stmt": stmt(sql), "condition": {"type": "ok", "step": i}} for i, sql in enumerate([*sqls, "COMMIT"])]
    has_failed = {"type": "not", "cond": {"type": "ok", "step": len(steps) - 1}}
    return {"type": "batch", "batch": {"steps": [*steps, {"stmt": stmt("ROLLBACK"), "condition": has_failed}]}}


def sender(server, path="/v2/pipeline"):
    """Returns a function that sends requests with one new key."""
    headers = {"Idempotency-Key": str(uuid.uuid4())}

    def send(*requests, baton=None):
        response = server.post(path, {"baton": baton, "requests": requests}, headers=headers)
        assert response.status_code == 200, response.text
        return response.json()
    return send


def count(server):
    return server.rows("SELECT count(*) FROM item")[0][0]


def errors_of(response):
    errors = []
    for result in response["results"]:
        steps = result.get("response", {}).get("result", {}).get("step_errors", [])
        errors += [error["message"] for error in [result.get("error"), *steps] if error]
    return errors


@pytest.mark.parametrize("path", ["/v2/pipeline", "/v3/pipeline"])
@pytest.mark.parametrize(("requests", "rows"), [
    ([execute(INSERT)], 1),
    ([execute(INSERT), execute(INSERT), execute("SELECT last_insert_rowid()")], 2),
    ([execute(f"WITH nothing_at_all AS (SELECT 1) {INSERT}")], 1),
    ([batch(INSERT, INSERT), batch(INSERT, INSERT)], 4),
    ([{"type": "batch", "batch": {"steps": [{"stmt": stmt(INSERT)}, {"stmt": stmt("SELECT 1", want_rows=False)},
                                            {"stmt": stmt(INSERT)}]}}], 2),
    ([{"type": "sequence", "sql": f"{INSERT}; {INSERT}; PRAGMA foreign_keys = ON; {INSERT}"}], 3),
])
def test_a_retry_gets_the_first_response(server, path, requests, rows):
    send = sender(server, path)
    first = send(*requests, CLOSE)
    assert errors_of(first) == []
    assert send(*requests, CLOSE) == first
    assert count(server) == rows
    assert errors_of(sender(server, path)(*requests, CLOSE)) == [] and count(server) == 2 * rows


@pytest.mark.parametrize(("path", "body"), [
    ("/v1/execute", execute(INSERT)), ("/v1/batch", batch(INSERT)), ("/v3/cursor", batch(INSERT)),
    ("/v1/transactions/interactive", {"statements": [{"sql": INSERT}], "commit": True})])
def test_the_other_routes(server, path, body):
    headers = {"Idempotency-Key": str(uuid.uuid4())}
    assert [server.post(path, body, headers=headers).status_code for _ in range(2)] == [200, 200]
    assert count(server) == 1
    assert_problem(server.post(path, body, headers={"Idempotency-Key": "x" * 256}), 400, "malformed_request")


@pytest.mark.parametrize("requests", [
    [execute("BEGIN"), execute("SELECT count(*) FROM item"), execute(INSERT), execute("COMMIT")],
    [execute("SAVEPOINT a"), execute(INSERT), execute("RELEASE a")],
    [execute("BEGIN CONCURRENT"), execute(INSERT), execute("COMMIT")],
    [execute(LARGE_INSERT)],
    [batch(LARGE_INSERT)],
])
def test_a_retry_whose_results_are_not_stored_says_that_it_is_committed(server, requests):
    send = sender(server)
    assert errors_of(send(*requests, CLOSE)) == []
    assert "An earlier request has committed" in errors_of(send(*requests, CLOSE))[0]
    assert count(server) == 1


def test_a_failed_write_leaves_its_place_free_and_moves_no_other(server):
    server.must_write("INSERT INTO item VALUES (1, 'in the way')")
    send = sender(server)
    requests = [batch("INSERT INTO item VALUES (1, 'late')"), execute(INSERT), CLOSE]
    for _ in range(2):
        assert errors_of(send(*requests)) == ["UNIQUE constraint failed: item.id"]
    server.must_write("DELETE FROM item WHERE id = 1")
    assert errors_of(send(*requests)) == []
    assert server.rows("SELECT * FROM item") == [[1, "late"], [2, "x"]]


def test_a_key_is_refused_for_another_write(server):
    send = sender(server)
    send(execute(INSERT))
    for other in (execute("DELETE FROM item"), batch("DELETE FROM item")):
        assert "An earlier request has committed" in errors_of(send(other, CLOSE))[0]
    assert count(server) == 1


def test_a_request_that_meets_its_deadline_can_be_retried(make_server):
    server = make_server("--turn-silence-ms", "60000", "--turn-time-ms", "60000", "--default-timeout-ms", "2000")
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT)")
    holder = sender(server)(execute("BEGIN IMMEDIATE"), execute(INSERT))
    body, headers = {"requests": [batch(INSERT), CLOSE]}, {"Idempotency-Key": "waits"}
    assert_problem(server.post("/v2/pipeline", body, headers=headers), 503, "deadline_exceeded", outcome="unknown")
    sender(server)(execute("COMMIT"), baton=holder["baton"])
    assert errors_of(server.post("/v2/pipeline", body, headers=headers).json()) == []
    assert count(server) == 2


def test_a_retry_continues_with_the_lock_of_the_first_attempt(make_server):
    server = make_server("--turn-silence-ms", "60000", "--turn-time-ms", "60000")
    server.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT)")
    baton = None
    for requests in ([execute("BEGIN IMMEDIATE"), execute(INSERT)], [execute(INSERT)], [execute("COMMIT"), CLOSE]):
        send = sender(server)
        responses = [send(*requests, baton=baton) for _ in range(2)]
        assert list(map(errors_of, responses)) == [[], []]
        baton = responses[1]["baton"]
    assert count(server) == 2


def test_a_retried_script_says_that_its_rest_may_not_have_run(server):
    send = sender(server)
    first = f"BEGIN; SAVEPOINT a; {INSERT}; COMMIT;"
    assert errors_of(send({"type": "sequence", "sql": first}, CLOSE)) == []
    [error] = errors_of(send({"type": "sequence", "sql": first + INSERT}, execute("SELECT 1"), CLOSE))
    assert "may not have run the statements after it" in error
    assert count(server) == 1


def test_a_failed_commit_is_repaired_in_another_request(server):
    server.must_write("DROP TABLE IF EXISTS part",
                      "CREATE TABLE part (item REFERENCES item DEFERRABLE INITIALLY DEFERRED)")
    requests = [execute(sql) for sql in ("BEGIN", "INSERT INTO part VALUES (1)", "COMMIT", INSERT, "COMMIT")]
    first = sender(server)(*requests)
    assert ["can only roll back" in error for error in errors_of(first)] == [False, True, True]
    assert count(server) == 0
    assert errors_of(sender(server)(*requests[3:], CLOSE, baton=first["baton"])) == []
    assert count(server) == 1
    server.must_write("DROP TABLE part")
