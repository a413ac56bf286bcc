"""Feeds and live queries show what their user may read, and only for as long as that is so."""

import concurrent.futures
import contextlib
import time

import pytest
import requests
from conftest import assert_problem
from feeds import bearer, caught_up, keep_history, live, metric, new_token, require_logins, set_user, stream

from tests.harness.waiting import eventually

WRITE = ("INSERT INTO own (word) VALUES ('mine')", "INSERT INTO secret (word) VALUES ('hidden')")


@pytest.fixture(scope="module", autouse=True)
def tables(shared_server):
    shared_server.must_write(*(f"CREATE TABLE {name} (id INTEGER PRIMARY KEY, word)" for name in ("own", "secret")))
    keep_history(shared_server)
    require_logins(shared_server)


@pytest.fixture
def token(server):
    set_user(server, "app", role="none", tables={"own": "read"})
    return new_token(server, "app")


def get(server, token, path):
    return requests.get(server.url + path, headers=bearer(token), timeout=90)


def test_only_tables_that_may_be_read_are_in_a_feed(server, token):
    assert_problem(get(server, token, "/v1/changes?tables=secret"), 403, "not_permitted")
    assert_problem(get(server, token, "/v1/live?sql=SELECT * FROM secret"), 403, "not_permitted")
    with stream(server, bearer(token), rows="true") as events:
        assert [event["table"] for event in events.until("progress")[:-1]] == ["own"]
        server.must_write(WRITE[1], "ALTER TABLE secret ADD more")
        server.must_write(*WRITE)
        event = events.take()
        assert (event["user"], [change["table"] for change in event["changes"]]) == ("admin", ["own"])
        set_user(server, "app", role="none", tables={"own": "write"})
        server.must_write(*WRITE)
        assert events.take()["type"] == "transaction"


def withdraw_right(server, _):
    set_user(server, "app", role="none", tables={"secret": "read"})


def delete_user(server, _):
    assert server.session.delete(server.url + "/v1/users/app", timeout=60).ok


def delete_token(server, token):
    assert server.session.delete(server.url + "/v1/tokens/" + token["id"], timeout=60).ok


@pytest.mark.parametrize(("end", "status"), [(withdraw_right, 403), (delete_user, 401), (delete_token, 401)])
def test_nothing_is_sent_after_the_right_has_ended(server, token, end, status):
    with contextlib.ExitStack() as stack:
        eventually(lambda: metric(server, "quorate_subscribers") == 0)
        streams = [
            stack.enter_context(caught_up(server, bearer(token), tables="own")),
            stack.enter_context(caught_up(server, bearer(token))),
            stack.enter_context(live(server, "SELECT count(*) FROM own", bearer(token))),
        ]
        streams[-1].until("result")
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor())
        poll = pool.submit(get, server, token, "/v1/changes?tables=own&wait_ms=60000")
        eventually(lambda: metric(server, "quorate_subscribers") == 4)
        end(server, token)
        server.must_write(*WRITE)
        for events in streams:
            error = events.take()
            assert (error["type"], error["status"], error["retryable"]) == ("error", status, False)
        assert poll.result().status_code == status


def test_a_quiet_feed_ends_too(server, token):
    with caught_up(server, bearer(token)) as events:
        delete_token(server, token)
        assert events.take()["status"] == 401


@pytest.mark.usefixtures("token")
def test_a_feed_ends_with_its_token(server):
    short = new_token(server, "app", expires_in_s=2)
    with caught_up(server, bearer(short)) as events:
        eventually(lambda: time.time() * 1000 > short["expires_ms"] + 2)
        server.must_write(*WRITE)
        assert events.take()["status"] == 401


def test_an_event_source_sends_its_token_in_the_url(server, token):
    assert_problem(requests.get(server.url + "/v1/changes?access_token=wrong", timeout=60), 401, "unauthenticated")
    assert requests.get(server.url + "/v1/tables", {"access_token": token["token"]}, timeout=60).status_code == 401
    with caught_up(server, access_token=token["token"], tables="own") as events:
        server.must_write(*WRITE)
        assert events.take()["type"] == "transaction"
    assert token["token"] not in server.log()


def test_subscribers_are_not_requests_in_progress(server):
    set_user(server, "modest", role="read", limits={"concurrent_requests": 1})
    token = new_token(server, "modest")
    eventually(lambda: metric(server, "quorate_subscribers") == 0)
    pool = concurrent.futures.ThreadPoolExecutor()
    with pool, caught_up(server, bearer(token)), live(server, "SELECT 1", bearer(token)):
        poll = pool.submit(get, server, token, "/v1/changes?wait_ms=60000")
        eventually(lambda: metric(server, "quorate_subscribers") == 3)
        assert get(server, token, "/v1/tables").status_code == 200
        server.must_write(*WRITE)
        assert len(poll.result().json()["events"]) == 1
