"""What shapes and webhooks get from the cursor that they share with feeds: permissions, and no thread each."""

import os

from conftest import Server
from feeds import PASSWORD, insert_many, keep_history, metric, require_logins, set_user
from shape_client import Shape
from webhook_receiver import Receiver

from tests.harness.waiting import eventually

TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, body TEXT)"
WEBHOOKS = ("--webhook-hosts", "127.0.0.1", "--webhook-max-pause-ms", 50, "--webhook-timeout-ms", 600_000)


def test_a_shape_from_an_old_offset_shows_nothing_of_a_table_that_now_has_a_forbidden_name(make_server):
    server = make_server()
    server.must_write(TABLE)
    keep_history(server)
    require_logins(server)
    set_user(server, "app", role="read", tables={"vault": "none"}, password=PASSWORD)
    shape = Shape(server, "item")
    shape.auth = ("app", PASSWORD)
    shape.sync()
    server.must_write(insert_many("item", 600, "i, 'hidden' || hex(zeroblob(5000))"))
    server.must_write("ALTER TABLE item RENAME TO vault", TABLE, "INSERT INTO item VALUES (1000, 'shown')")
    for more in ({}, {"live": "true"}, {"live": "true", "live_sse": "true"}):
        response = shape.get(**more)
        assert response.status_code == 409 and "hidden" not in response.text
    shape.refetch()
    assert shape.ids() == [1000]


def states(server: Server) -> list[float]:
    return [metric(server, f'quorate_webhooks{{state="{state}"}}') for state in ("delivering", "retrying", "stopped")]


def test_webhooks_take_no_threads_and_have_metrics(make_server):
    server = make_server(*WEBHOOKS)
    server.must_write(TABLE)
    keep_history(server)
    with Receiver() as receiver:
        # All connect at once.
        receiver.socket.listen(128)
        statuses = {"/0": 200, "/1": 500, "/2": 410}
        receiver.respond = lambda message: statuses.get(message.path, Receiver.HANG)
        threads = len(os.listdir(f"/proc/{server.process.pid}/task"))
        for number in range(64):
            assert server.put(f"/v1/webhooks/w{number}", {"url": f"{receiver.url}/{number}"}).ok
        server.must_write("INSERT INTO item VALUES (1, '')")
        receiver.wait(lambda: len({message.path for message in receiver.messages}) == 64)
        eventually(lambda: states(server) == [62, 1, 1] and metric(server, "quorate_webhook_deliveries_total") == 1)
        # Slow reads start threads for a while.
        eventually(lambda: len(os.listdir(f"/proc/{server.process.pid}/task")) < threads + 32)
        assert metric(server, "quorate_webhook_failures_total") >= 2
        assert metric(server, "quorate_webhook_delay_seconds") > 0
        assert metric(server, "quorate_subscribers") == 0
        for number in range(3, 64):
            assert server.session.delete(f"{server.url}/v1/webhooks/w{number}", timeout=60).ok
        statuses["/1"] = 200
        eventually(lambda: states(server) == [2, 0, 1] and metric(server, "quorate_webhook_delay_seconds") == 0)


def test_each_failed_part_is_made_again_as_it_was(make_server):
    server = make_server(*WEBHOOKS, "--max-subscriber-memory-bytes", 1 << 20)
    server.must_write(TABLE)
    keep_history(server)
    with Receiver() as receiver, Receiver() as failing:
        receiver.respond = lambda message: 200 if any(each.id == message.id for each in receiver.messages) else 500
        failing.respond = lambda _: 500
        assert server.put("/v1/webhooks/flaky", {"url": receiver.url, "part_bytes": 1_000_000}).ok
        assert server.put("/v1/webhooks/failing", {"url": failing.url, "integers": "string"}).ok
        server.must_write(insert_many("item", 7, "i, hex(zeroblob(200000))"), "CREATE TABLE a(x)", "CREATE TABLE b(x)")
        messages = receiver.wait_accepted(6)
        assert [message.keys for message in messages] == [[1, 2], [3, 4], [5, 6], [7], [], []]
        assert [message.payload["data"].get("part") for message in messages] == [1, 2, 3, 4, None, None]
        assert [(each.id, each.body) for each in receiver.messages[::2]] == [(each.id, each.body) for each in messages]


def test_a_failed_message_takes_no_memory_until_its_next_attempt(make_server):
    server = make_server("--webhook-hosts", "127.0.0.1", "--webhook-max-pause-ms", 600_000)
    server.must_write(TABLE)
    keep_history(server)
    with Receiver() as failing:
        failing.respond = lambda _: 500
        failing.retry_after = 600
        assert server.put("/v1/webhooks/failing", {"url": failing.url, "part_bytes": 1_000_000}).ok
        server.must_write(insert_many("item", 3, "i, hex(zeroblob(iif(i = 2, 200000, 100000)))"))
        failing.wait(lambda: failing.messages)
        assert len(failing.messages[0].body) > 600_000
        eventually(lambda: metric(server, "quorate_subscriber_memory_bytes") < 100_000)
        assert states(server) == [0, 1, 0]
