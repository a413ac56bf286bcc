"""Feeds, live queries, shapes, webhooks, as_of and undo in databases other than main."""

import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import re
import time

import pytest

from conftest import Server, assert_problem
from event_stream import Refused
from feeds import caught_up, changes_of, keep_history, live, metric, page
from shape_client import Shape
from webhook_receiver import Receiver

from tests.harness.waiting import eventually

FLAGS = ["--webhook-hosts", "127.0.0.1", "--webhook-max-pause-ms", "50", "--feed-progress-ms", "200"]
TABLE = "CREATE TABLE t (id INTEGER PRIMARY KEY, value)"
NAMES = (f"tenant-{number}" for number in itertools.count())


class Tenant(Server):
    """Sends a server's requests to one of its databases, which it creates."""

    def __init__(self, server, name=None, file=None, **creation):
        self.server, self.session, self.name = server, server.session, name or next(NAMES)
        body = {"data": file, "headers": {"Content-Type": "application/octet-stream"}} if file else {}
        response = server.put(f"/v1/databases/{self.name}", None if file else creation, **body)
        assert response.status_code == 201, response.text
        self.id = response.json()["id"]
        if not creation and not file:
            self.must_write(TABLE)
            keep_history(self)

    @property
    def url(self):
        return f"{self.server.url}/db/{self.name}"

    def delete(self):
        assert self.session.delete(f"{self.server.url}/v1/databases/{self.name}", timeout=60).status_code == 204

    def is_open(self):
        for descriptor in pathlib.Path(f"/proc/{self.server.process.pid}/fd").iterdir():
            with contextlib.suppress(FileNotFoundError):
                if self.id in os.readlink(descriptor):
                    return True
        return False


def insert(database, key=None, value=None):
    return database.must_write(("INSERT INTO t VALUES (?, ?)", [key, value]))


def put_webhook(database, url, **members):
    response = database.put("/v1/webhooks/hook", {"url": url, **members})
    assert response.status_code == 200, response.text
    return response.json()


def values_of(events):
    return [change["after"]["value"] for change in changes_of(events)]


def threads_of(server):
    return len(list(pathlib.Path(f"/proc/{server.process.pid}/task").iterdir()))


@pytest.fixture(scope="module")
def main(tmp_path_factory):
    server = Server(tmp_path_factory.mktemp("databases-history"), *FLAGS).start()
    server.must_write(TABLE)
    keep_history(server)
    yield server
    assert server.stop() == 0, server.log()


@pytest.fixture
def receiver():
    with Receiver() as receiver:
        yield receiver


def test_each_feed_has_the_changes_of_its_own_database(main):
    databases = [main, Tenant(main), Tenant(main)]
    with contextlib.ExitStack() as stack:
        streams = [stack.enter_context(caught_up(database)) for database in databases]
        starts = [page(database)["next"] for database in databases]
        assert metric(main, "quorate_subscribers") == 3
        for turn in range(5):
            for number, database in enumerate(databases):
                # A large change is shared by another way than a small one.
                value = f"{number}-{turn}" * (100_000 if turn == 3 else 1)
                index = insert(database, value=value)["index"]
                event = streams[number].take()
                assert (event["index"], values_of([event])) == (index, [value])
        for number, database in enumerate(databases):
            stored = values_of(page(database, after=starts[number])["events"])
            assert [value[:3] for value in stored] == [f"{number}-{turn}" for turn in range(5)]


def test_a_change_arrives_without_waiting_for_a_timer(main):
    databases = [main, Tenant(main)]
    with caught_up(databases[0]) as first, caught_up(databases[1]) as second:
        delays = []
        for database, events in list(zip(databases, [first, second], strict=True)) * 10:
            insert(database)
            written = time.monotonic()
            events.take()
            delays.append(time.monotonic() - written)
        assert sorted(delays)[len(delays) * 3 // 4] < 0.1


@pytest.mark.parametrize("is_main", [True, False])
def test_the_index_of_a_write_to_another_database_is_a_point_in_time(main, receiver, is_main):
    quiet, busy = main if is_main else Tenant(main), Tenant(main)
    insert(quiet, -1, "before")
    index = [insert(busy)["index"] for _ in range(3)][-1]
    assert page(quiet, after=index)["events"] == []
    assert quiet.get("/v1/tables/t/rows/-1", params={"as_of": index}).json()["value"] == "before"
    put_webhook(quiet, receiver.url, after=index)
    with caught_up(quiet, after=index) as events:
        insert(busy)
        quiet.must_write("UPDATE t SET value = 'after' WHERE id = -1")
        assert values_of([events.take()]) == ["after"]
    assert receiver.wait_accepted(1)[0].keys == [-1]
    assert ("database" in receiver.accepted[0].payload) != is_main
    assert quiet.get("/v1/tables/t/rows/-1", params={"as_of": index}).json()["value"] == "before"
    assert quiet.session.delete(quiet.url + "/v1/webhooks/hook", timeout=60).status_code == 204
    assert_problem(quiet.get("/v1/changes", params={"after": index + 1000}), 400, "malformed_request")


def test_a_live_query_runs_again_only_for_its_own_database(main):
    first, second, other = Tenant(main), Tenant(main), Tenant(main)
    insert(second)
    sql = "SELECT count(*) FROM t"
    with live(first, sql) as ones, live(second, sql) as twos, live(main, "SELECT 1") as mains:
        assert [each.take()["rows"] for each in (ones, twos, mains)] == [[[0]], [[1]], [[1]]]
        runs = metric(main, "quorate_live_query_runs_total")
        for _ in range(10):
            insert(other)
            time.sleep(0.025)
        # The leader may add an empty entry of main.
        assert metric(main, "quorate_live_query_runs_total") <= runs + 2
        insert(second)
        assert twos.take()["rows"] == [[2]]
        insert(first)
        assert ones.take()["rows"] == [[1]]


def test_positions_and_handles_are_refused_by_every_other_database(main, receiver):
    former = Tenant(main)
    insert(former)
    position = page(former)["next"]
    listed = former.get("/v1/history/transactions").json()["transactions"][0]["position"]
    assert former.get("/v1/history/transactions", params={"before": listed}).status_code == 200
    handle = Shape(former, "t").synced().position
    fork = Tenant(main, **{"from": former.name})
    keep_history(fork)
    former.delete()
    for other in (main, fork, Tenant(main, former.name)):
        insert(other)
        problem = assert_problem(other.get("/v1/changes", params={"after": position}), 410, "history_gone")
        assert "another database" in problem["detail"]
        assert_problem(other.get("/v1/history/transactions", params={"before": listed}), 400, "malformed_request")
        assert_problem(other.put("/v1/webhooks/w", {"url": receiver.url, "after": position}), 400, "malformed_request")
        shape = Shape(other, "t").synced()
        shape.position["handle"] = handle["handle"]
        shape.refetch()
    assert re.fullmatch(r"\d+_[0-9a-f]{8}", page(main)["next"])
    assert_problem(fork.get("/v1/changes", params={"after": page(main)["next"]}), 410, "history_gone")


def test_a_shape_follows_its_database_across_the_entries_of_others(main):
    tenant = Tenant(main)
    insert(tenant, 1)
    shape = Shape(tenant, "t").synced()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for key in (2, 3):
            insert(main)
            polled = pool.submit(shape.sync, live="true")
            insert(main)
            insert(tenant, key)
            polled.result()
            shape.sync()
            assert shape.ids() == list(range(1, key + 1))


def test_an_undo_finds_only_the_transactions_of_its_database(main):
    tenant, other = Tenant(main), Tenant(main)
    insert(tenant, 1, "kept")
    insert(other, 1, "other")
    undo = {"transaction_id": tenant.must_write("DELETE FROM t")["transaction_id"]}
    insert(other, 2)
    assert_problem(other.post("/v1/undo", undo), 404, "not_found")
    assert tenant.post("/v1/undo", undo).status_code == 200
    assert tenant.rows("SELECT * FROM t") == [[1, "kept"]]
    assert len(tenant.get("/v1/tables/t/rows/1/versions").json()["versions"]) == 3


def test_webhooks_name_their_database_and_a_fork_has_none(main, receiver):
    source = Tenant(main, "n" * 128)
    made = put_webhook(source, receiver.url, part_bytes=1024)
    fork = Tenant(main, **{"from": source.name})
    assert fork.get("/v1/webhooks").json()["webhooks"] == []
    assert_problem(fork.get("/v1/changes"), 409, "history_off")
    keep_history(fork)
    insert(fork, 100)
    source.must_write(*(f"INSERT INTO t VALUES ({key}, 'value')" for key in range(30)))
    receiver.wait(lambda: any(message.payload["data"].get("is_last") for message in receiver.messages))
    assert [key for message in receiver.accepted for key in message.keys] == list(range(30))
    for message in receiver.accepted:
        assert message.payload["database"] == source.name
        assert message.is_signed_by(made["secret"])
        assert len(message.body) <= 1024
    assert len(page(source, after=made["position"])["events"]) == 1


def test_an_import_and_a_database_from_the_backup_have_no_webhooks(make_server, receiver, tmp_path):
    server = make_server(*FLAGS, "--backup-to", tmp_path / "backups", "--backup-every-ms", "50")
    eventually(lambda: server.get("/v1/cluster").json().get("backup", {}).get("index"))
    source = Tenant(server)
    position = put_webhook(source, receiver.url)["position"]
    past = Tenant(server, **{"from": source.name, "at": insert(source, 1)["index"]})
    imported = Tenant(server, file=source.get("/v1/backup").content)
    for copy in (past, imported):
        assert copy.rows("SELECT id FROM t") == [[1]]
        assert copy.get("/v1/webhooks").json()["webhooks"] == []
        keep_history(copy)
        insert(copy, 2)
        assert_problem(copy.get("/v1/changes", params={"after": position}), 410, "history_gone")
    insert(source, 3)
    assert [message.keys for message in receiver.wait_accepted(2)] == [[1], [3]]


def test_deleting_a_database_ends_all_of_its_subscribers(main, receiver):
    tenant, other = Tenant(main), Tenant(main)
    secret = put_webhook(tenant, receiver.url)["secret"]
    receiver.respond = lambda message: receiver.HANG if message.keys else 200
    insert(tenant, 1)
    receiver.wait(lambda: receiver.messages)
    shape = Shape(tenant, "t").synced()
    eventually(lambda: metric(main, "quorate_subscribers") == 0)
    with (
        concurrent.futures.ThreadPoolExecutor() as pool,
        caught_up(tenant) as feed,
        live(tenant, "SELECT 1") as query,
        caught_up(other) as untouched,
        shape.listen() as shape_events,
    ):
        poll = pool.submit(tenant.get, "/v1/changes", params={"wait_ms": 50_000})
        eventually(lambda: metric(main, "quorate_subscribers") == 5)
        tenant.delete()
        for events in (feed, query):
            last = list(events)[-1]
            assert (last["type"], last["reason"], last["retryable"]) == ("error", "unknown_database", False)
            assert events.is_complete
        assert poll.result().json()["reason"] == "unknown_database"
        assert b"operation" not in shape_events.content
        assert shape.get(live="true").json()["reason"] == "unknown_database"
        insert(other, value="on")
        assert values_of([untouched.take()]) == ["on"]
    (last,) = receiver.wait_accepted(1)
    assert (last.payload["type"], last.payload["database"], last.payload["data"]) == ("deleted", tenant.name, {})
    assert last.is_signed_by(secret)


def test_quiet_databases_close_and_their_subscribers_take_no_threads(make_server, receiver):
    server = make_server(*FLAGS, "--database-idle-ms", "500", "--max-subscribers", "8")
    tenants = [Tenant(server) for _ in range(4)]
    threads = threads_of(server)
    with contextlib.ExitStack() as stack:
        feeds = [stack.enter_context(caught_up(tenant)) for tenant in tenants]
        queries = [stack.enter_context(live(tenant, "SELECT count(*) FROM t")) for tenant in tenants]
        with pytest.raises(Refused, match="429"):
            live(server, "SELECT 1")
        for tenant, feed in zip(tenants, feeds, strict=True):
            put_webhook(tenant, receiver.url)
            insert(tenant, 1)
            assert tenant.is_open()
            feed.take()
        receiver.wait_accepted(4)
        # Each saves its position once more.
        time.sleep(1.6)
        eventually(lambda: not any(tenant.is_open() for tenant in tenants))
        for _ in range(12):
            server.must_write("DROP TABLE IF EXISTS t", TABLE)
            time.sleep(0.1)
            assert not any(tenant.is_open() for tenant in tenants)
        assert threads_of(server) < threads + len(tenants)
        insert(tenants[0], 2, "later")
        assert values_of([feeds[0].take()]) == ["later"]
        assert any(event.get("rows") == [[2]] for event in queries[0])
        assert receiver.wait_accepted(5)[-1].keys == [2]


def test_webhooks_continue_after_a_restart_without_any_client(make_server, receiver):
    server = make_server(*FLAGS)
    tenants = [Tenant(server) for _ in range(3)]
    receiver.respond = lambda _: 503
    for tenant in tenants:
        put_webhook(tenant, receiver.url)
        insert(tenant, 1)
    server.kill()
    receiver.respond = lambda _: 200
    server.start()
    assert {message.payload["database"] for message in receiver.wait_accepted(3)} == {each.name for each in tenants}
    assert 'quorate_webhooks{state="stopped"} 0' in server.get("/metrics").text
