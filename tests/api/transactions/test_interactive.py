"""POST /v1/transactions/interactive: one transaction in several requests."""

import threading

from conftest import assert_problem

PATH = "/v1/transactions/interactive"


def send(server, *statements, state=None, **fields):
    body = {"statements": [{"sql": sql} if isinstance(sql, str) else sql for sql in statements], **fields}
    if not statements:
        del body["statements"]
    if state:
        body["state"] = state
    return server.post(PATH, body)


def test_others_see_nothing_until_the_commit(server, table):
    first = send(server, f"INSERT INTO {table} (value) VALUES ('a') RETURNING id").json()
    assert first["results"][0]["rows"] == [[1]] and "index" not in first
    second = send(server, f"SELECT value FROM {table}", state=first["state"]).json()
    assert second["results"][0]["rows"] == [["a"]] and server.rows(f"SELECT * FROM {table}") == []
    done = send(server, f"UPDATE {table} SET value = 'b'", state=second["state"], commit=True).json()
    assert done["index"] and "state" not in done and len(done["results"]) == 1
    assert send(server, f"UPDATE {table} SET value = 'b'", state=second["state"], commit=True).json() == done
    assert server.rows(f"SELECT value FROM {table}") == [["b"]]
    assert_problem(send(server, f"UPDATE {table} SET value = 'c'", state=second["state"], commit=True), 422,
                   "idempotency_key_reused")


def test_what_was_seen_must_not_change(server, table):
    state = send(server, f"SELECT count(*) FROM {table}").json()["state"]
    server.must_write(f"INSERT INTO {table} (value) VALUES ('a')")
    for commit in (False, True):
        assert_problem(send(server, "SELECT 1", state=state, commit=commit), 409, "version_conflict", outcome="not_applied")


def test_after_an_error_it_goes_on_from_the_state_before(server, table):
    state = send(server, f"INSERT INTO {table} (id) VALUES (1)").json()["state"]
    problem = assert_problem(send(server, "SELECT 1", f"INSERT INTO {table} (id) VALUES (1)", state=state), 422,
                             "constraint_failed", statement=1)
    assert problem["constraint"] == "unique"
    assert send(server, state=state, commit=True).status_code == 200
    assert server.rows(f"SELECT id FROM {table}") == [[1]]


def test_concurrent_transfers_are_as_if_one_after_the_other(server, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, balance INTEGER)", "purse")
    server.must_write("INSERT INTO purse VALUES (1, 100), (2, 100)")
    done, refused = [], []

    def transfer(number):
        while True:
            read = send(server, "SELECT balance FROM purse ORDER BY id").json()
            (one,), (two,) = read["results"][0]["rows"]
            response = send(server, f"UPDATE purse SET balance = {one - 1} WHERE id = 1",
                            f"UPDATE purse SET balance = {two + 1} WHERE id = 2", state=read["state"], commit=True)
            (done if response.status_code == 200 else refused).append(response)
            if response.status_code == 200:
                return
            assert_problem(response, 409, "version_conflict")

    threads = [threading.Thread(target=transfer, args=(number,)) for number in range(12)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert server.rows("SELECT balance FROM purse ORDER BY id") == [[88], [112]] and len(done) == 12


def test_what_was_read_does_not_limit_the_commit(server, table):
    server.must_write((f"INSERT INTO {table} (value) VALUES (?)", ["x" * 3_000_000]))
    state = send(server, f"SELECT value FROM {table}").json()["state"]
    assert send(server, f"UPDATE {table} SET value = 'y'", state=state, commit=True).status_code == 200


def test_bad_requests(server):
    state = send(server, "SELECT 1").json()["state"]
    for body in ({}, {"commit": True}, {"state": "x", "statements": [{"sql": "SELECT 1"}]}, {"state": state},
                 {"state": state[:20], "commit": True}, {"state": state, "statements": [], "commit": True},
                 {"state": state, "commit": True, "foreign_keys": "check_at_end"}):
        assert_problem(server.post(PATH, body), 400, "malformed_request")
