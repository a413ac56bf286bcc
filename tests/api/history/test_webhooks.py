"""Webhooks: what is sent, in which order, and what happens when a receiver fails or the history expires."""

import base64
import concurrent.futures
import contextlib
import itertools
import time

import pytest

from conftest import POSTGRES, PostgresServer, Server, assert_problem
from webhook_receiver import PATIENCE_S, Receiver

from tests.harness.waiting import eventually

HOSTS = "127.0.0.1,*.hooks.localhost"
FLAGS = ["--webhook-hosts", HOSTS, "--webhook-max-pause-ms", "50", "--webhook-timeout-ms", "600000"]
SECRET = "whsec_" + base64.b64encode(bytes(range(24))).decode()
NUMBERS = itertools.count()


class Hooks:
    """A server whose tables all have a history."""

    def __init__(self, server):
        self.server = server
        self.set_history(all_tables=True)

    def set_history(self, **settings):
        response = self.server.put("/v1/history", settings)
        assert response.status_code == 200, response.text

    def table(self):
        name = f"t{next(NUMBERS)}"
        self.server.must_write(f"CREATE TABLE {name} (id INTEGER PRIMARY KEY, value)")
        return name

    def insert(self, table, key, value=None):
        return self.server.must_write((f"INSERT INTO {table} VALUES (?, ?)", [key, value]))

    def put(self, name, url, **members):
        response = self.server.put(f"/v1/webhooks/{name}", {"url": url, **members})
        assert response.status_code == 200, response.text
        return response.json()

    def delete(self, name):
        return self.server.session.delete(f"{self.server.url}/v1/webhooks/{name}", timeout=60)

    def wait(self, name, **members):
        def state():
            return self.server.get(f"/v1/webhooks/{name}").json()
        return eventually(lambda: members.items() <= (seen := state()).items() and seen, state, poll_s=0.01)

    def wait_idle(self):
        """Until nothing is written for longer than it takes to save a position."""
        deadline = time.monotonic() + PATIENCE_S
        before = None
        while (now := self.server.position()) != before:
            assert time.monotonic() < deadline, "the log keeps growing"
            before = now
            time.sleep(1.6)


@pytest.fixture(scope="module")
def common(tmp_path_factory):
    folder = tmp_path_factory.mktemp("webhooks")
    server = Server(folder, *FLAGS, "--audit-log", folder / "audit").start()
    yield Hooks(server)
    assert server.stop() == 0, server.log()


@pytest.fixture
def hooks(common):
    yield common
    for webhook in common.server.get("/v1/webhooks").json()["webhooks"]:
        assert common.delete(webhook["name"]).status_code == 204


@pytest.fixture
def make_receiver():
    with contextlib.ExitStack() as stack:
        yield lambda: stack.enter_context(Receiver())


@pytest.fixture
def receiver(make_receiver):
    return make_receiver()


def test_each_transaction_is_one_signed_message_like_the_feeds_event(hooks, receiver):
    table, other = hooks.table(), hooks.table()
    hooks.insert(table, 0)
    made = hooks.put("orders", receiver.url + "/in?a=1", tables=[table.upper()])
    hooks.insert(other, 1)
    receipt = hooks.server.must_write(f"INSERT INTO {table} VALUES (1, 'ä'), (2, x'00')",
                                      f"INSERT INTO {other} VALUES (2, 2)", f"DELETE FROM {table} WHERE id = 0")
    hooks.server.must_write(f"UPDATE {table} SET id = 3 WHERE id = 2", f"ALTER TABLE {table} ADD COLUMN more")
    messages = receiver.wait_accepted(3)
    assert [message.payload["type"] for message in messages] == ["transaction", "transaction", "definition"]
    assert messages[0].keys == [1, 2, 0]
    assert messages[0].payload["data"]["transaction_id"] == receipt["transaction_id"]
    events = hooks.server.get("/v1/changes", params={"after": made["position"], "tables": table}).json()["events"]
    for message, event in zip(messages, events, strict=True):
        assert message.payload == {"type": event.pop("type"), "timestamp": event["time"], "data": event}
        assert message.is_signed_by(made["secret"])
        assert (message.path, message.headers["content-type"]) == ("/in?a=1", "application/json")
        assert "." not in message.id


def test_every_position_within_an_entry_continues_exactly(hooks, make_receiver):
    table, receiver = hooks.table(), make_receiver()
    start = hooks.put("all", receiver.url)["position"]
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda key: hooks.insert(table, key), range(60)))
    hooks.server.must_write(f"INSERT INTO {table} VALUES (60, 0)", "CREATE TABLE one (a)", "CREATE TABLE two (a)")
    events = hooks.server.get("/v1/changes", params={"after": start}).json()["events"]
    positions = [event["position"] for event in events]
    assert [message.payload["data"]["position"] for message in receiver.wait_accepted(63)] == positions
    within = [number for number, position in enumerate(positions) if "-" in position]
    for number in within[-5:]:
        again = make_receiver()
        hooks.put("all", again.url, after=positions[number])
        assert [(message.id, message.body) for message in again.wait_accepted(62 - number)] == [
            (message.id, message.body) for message in receiver.accepted[number + 1:]]


def test_a_failed_message_is_retried_with_its_id_before_any_other(hooks, receiver):
    table = hooks.table()
    receiver.respond = lambda _: 500
    hooks.put("retried", receiver.url, tables=[table], secret=SECRET)
    for key in range(20):
        hooks.insert(table, key)
    receiver.wait(lambda: len(receiver.messages) >= 3)
    state = hooks.wait("retried", state="retrying")
    assert "500" in state["last_error"] and state["attempts"] >= 2 and state["failing_since"]
    hooks.wait_idle()
    assert len({(message.id, message.body) for message in receiver.messages}) == 1
    receiver.respond = lambda _: 200
    assert [message.keys for message in receiver.wait_accepted(20)] == [[key] for key in range(20)]
    assert receiver.accepted[0].id == receiver.messages[0].id
    assert all(message.is_signed_by(SECRET) for message in receiver.messages)
    assert "last_error" not in hooks.wait("retried", state="delivering")


def test_a_redirect_is_a_failure_and_a_long_response_is_none(hooks, receiver):
    table = hooks.table()
    statuses = iter([301, 302, 307, 308])
    receiver.respond = lambda _: next(statuses, 200)
    receiver.response_body = bytes(1_000_000)
    hooks.put("moved", receiver.url + "/first", tables=[table])
    hooks.insert(table, 1)
    hooks.insert(table, 2)
    receiver.wait_accepted(2)
    assert [(message.path, message.keys) for message in receiver.messages] == [("/first", [1])] * 5 + [("/first", [2])]


def test_410_stops_a_webhook_and_a_put_continues_where_it_was(hooks, make_receiver):
    table, gone, new = hooks.table(), make_receiver(), make_receiver()
    gone.respond = lambda _: 410
    made = hooks.put("gone", gone.url, tables=[table])
    hooks.insert(table, 1, 2**60)
    assert "410" in hooks.wait("gone", state="stopped")["last_error"]
    assert "secret" not in hooks.put("gone", new.url, tables=[table], integers="string")
    [message] = new.wait_accepted(1)
    assert [message.id] == [each.id for each in gone.messages] and message.is_signed_by(made["secret"])
    assert message.payload["data"]["changes"][0]["after"]["value"] == str(2**60)


def test_a_large_transaction_comes_in_numbered_parts(hooks, receiver):
    table = hooks.table()
    receiver.respond = lambda _: 503 if len(receiver.messages) == 1 else 200
    hooks.put("large", receiver.url, tables=[table], part_bytes=2**20)
    fill = ("WITH RECURSIVE n(i) AS (SELECT {} UNION ALL SELECT i + 1 FROM n WHERE i < {})"
            " INSERT INTO {} SELECT i, hex(randomblob(500)) FROM n")
    hooks.server.must_write(fill.format(1, 3000, table))
    hooks.server.must_write(fill.format(3001, 3300, table))
    receiver.wait(lambda: any(3300 in message.keys for message in receiver.accepted[-1:]))
    *parts, whole = receiver.accepted
    data = [part.payload["data"] for part in parts]
    assert [(each["part"], each["is_last"], "position" in each) for each in data] == [
        (1, False, False), (2, False, False), (3, False, False), (4, True, True)]
    assert [key for part in parts for key in part.keys] == list(range(1, 3001))
    assert max(len(part.body) for part in parts) < 2**20 + 1000
    assert len(whole.keys) == 300 and "part" not in whole.payload["data"]


def test_after_replays_from_a_position_and_delete_ends_the_messages(hooks, make_receiver):
    table, first, second = hooks.table(), make_receiver(), make_receiver()
    start = hooks.insert(table, 0)["index"]
    for key in (1, 2, 3):
        hooks.insert(table, key)
    hooks.put("a", first.url, tables=[table], after=start)
    messages = first.wait_accepted(3)
    assert hooks.delete("a").status_code == 204
    hooks.insert(table, 4)
    hooks.put("b", second.url, tables=[table], after=messages[0].payload["data"]["position"])
    assert [message.keys for message in second.wait_accepted(3)] == [[2], [3], [4]]
    assert [message.keys for message in first.accepted] == [[1], [2], [3]]
    assert_problem(hooks.delete("a"), 404, "not_found")
    assert_problem(hooks.server.get("/v1/webhooks/a"), 404, "not_found")


def test_secrets_are_in_no_list_and_no_log(hooks, receiver):
    receiver.respond = lambda _: 500
    secrets = [hooks.put("made", receiver.url)["secret"], hooks.put("given", receiver.url, secret=SECRET)["secret"]]
    hooks.table()
    hooks.wait("given", state="retrying")
    audit = (hooks.server.folder / "audit").read_text()
    assert "PUT /v1/webhooks/given" in audit and secrets[1] == SECRET
    shown = audit + hooks.server.log() + "".join(hooks.server.get(f"/v1/webhooks{end}").text for end in ("", "/made"))
    assert not [secret for secret in secrets if secret.removeprefix("whsec_") in shown]


@pytest.mark.parametrize(("members", "cause"), [
    ({"url": ""}, "/url"),
    ({"url": "ftp://127.0.0.1:PORT"}, "http://"),
    ({"url": "127.0.0.1:PORT"}, "http://"),
    ({"url": "http://localhost:PORT"}, "--webhook-hosts"),
    ({"url": "http://localhost:PORT/127.0.0.1"}, "--webhook-hosts"),
    ({"url": "http://localhost:PORT#@127.0.0.1"}, "--webhook-hosts"),
    ({"url": "http://hooks.localhost:PORT"}, "--webhook-hosts"),
    ({"url": "http://nohooks.localhost:PORT"}, "--webhook-hosts"),
    ({"url": "http://%C3%A4.hooks.localhost:PORT"}, "ASCII"),
    ({"url": "http://user:word@127.0.0.1:PORT"}, "password"),
    ({"url": "http://127.0.0.1:PORT\\@localhost"}, "backslashes"),
    ({"url": "http://127.0.0.1:PORT/\r\nX: y"}, "ASCII"),
    ({"url": "http://127.0.0.1:PORT/" + "a" * 2000}, "longer"),
    ({"secret": "whsec_c2hvcnQ="}, "/secret"),
    ({"after": "soon"}, "/after"),
    ({"after": 2**40}, "/after"),
    ({"tables": [""]}, "/tables/0"),
    ({"events": []}, "events"),
])
def test_bad_definitions_are_refused_with_their_cause(hooks, receiver, members, cause):
    body = {"url": receiver.url, **members}
    body["url"] = body["url"].replace("PORT", str(receiver.server_port))
    assert cause in assert_problem(hooks.server.put("/v1/webhooks/bad", body), 400, "malformed_request")["detail"]


def test_names_and_the_number_of_webhooks_are_limited(hooks, receiver):
    assert_problem(hooks.server.put("/v1/webhooks/a%2Fb", {"url": receiver.url}), 400, "malformed_request")
    for number in range(64):
        hooks.put(f"w{number}", receiver.url)
    assert_problem(hooks.server.put("/v1/webhooks/more", {"url": receiver.url}), 413, "limit_exceeded")
    hooks.put("w0", receiver.url.replace("127.0.0.1", "a.b.HOOKS.localhost"))


def test_a_hanging_receiver_holds_up_nothing_and_a_restart_checks_the_host_again(make_server, make_receiver):
    hooks, hanging, well = Hooks(make_server(*FLAGS)), make_receiver(), make_receiver()
    table = hooks.table()
    hanging.respond = lambda _: Receiver.HANG
    hooks.put("hanging", hanging.url)
    hooks.put("well", well.url)
    hooks.insert(table, 1)
    hanging.wait(lambda: hanging.messages)
    hooks.insert(table, 2)
    hooks.wait("well", position=str(well.wait_accepted(2)[1].payload["data"]["index"]))
    assert hooks.server.stop() == 0
    hooks.server.flags = ["--webhook-hosts", f"127.0.0.1:{well.server_port}"]
    hooks.server.start()
    assert "--webhook-hosts" in hooks.wait("hanging", state="retrying")["last_error"]
    hooks.insert(table, 3)
    well.wait_accepted(3)
    assert [message.keys for message in well.messages] == [[1], [2], [3]]
    assert len(hanging.messages) == 1


def test_a_receiver_that_does_not_respond_in_time_is_asked_again(make_server, receiver):
    hooks = Hooks(make_server(*FLAGS[:-1], "300"))
    receiver.respond = lambda _: 200 if receiver.messages else Receiver.HANG
    hooks.put("slow", receiver.url)
    hooks.table()
    assert receiver.wait_accepted(1)[0].id == receiver.messages[0].id


def test_expiry_stops_a_webhook_that_is_behind_but_not_one_on_a_quiet_table(make_server, make_receiver):
    hooks, failing, waiting = Hooks(make_server(*FLAGS)), make_receiver(), make_receiver()
    busy, quiet = hooks.table(), hooks.table()
    hooks.set_history(keep_bytes=20_000)
    failing.respond = lambda _: 500
    hooks.put("behind", failing.url, tables=[busy])
    start = hooks.put("quiet", waiting.url, tables=[quiet])["index"]
    for key in range(12):
        hooks.wait("quiet", position=str(hooks.insert(busy, key, "x" * 5000)["index"]))
    assert hooks.server.get("/v1/history").json()["oldest_index"] > start
    hooks.wait("behind", state="stopped")
    hooks.wait_idle()
    hooks.server.kill()
    hooks.server.start()
    hooks.insert(quiet, 1)
    assert waiting.wait_accepted(1)[0].keys == [1]
    assert "expired" in hooks.wait("behind", state="stopped")["last_error"]

    failing.respond = lambda _: 200
    refused = hooks.server.put("/v1/webhooks/behind", {"url": failing.url, "tables": [busy]})
    hooks.put("behind", failing.url, tables=[busy], after=assert_problem(refused, 410, "history_gone")["oldest_index"])
    failing.wait(lambda: any(message.keys == [11] for message in failing.accepted))
    hooks.wait("behind", state="delivering")


def test_a_webhook_follows_the_history_settings_and_outlasts_a_restore(make_server, receiver):
    hooks = Hooks(make_server(*FLAGS))
    first, second = hooks.table(), hooks.table()
    backup = hooks.server.get("/v1/backup").content
    hooks.set_history(tables=[first])
    assert_problem(hooks.server.put("/v1/webhooks/w", {"url": receiver.url, "tables": [second]}), 409, "history_off")
    receiver.respond = lambda _: 500
    hooks.put("w", receiver.url, tables=[first])
    hooks.insert(first, 1)
    hooks.set_history(tables=[first, second])
    hooks.put("w", receiver.url, tables=[first, second])
    receiver.respond = lambda _: 200
    assert hooks.server.post_raw("/v1/restore", backup, "application/octet-stream").status_code == 200
    hooks.insert(second, 2)
    assert [(message.payload["type"], message.keys) for message in receiver.wait_accepted(4)] == [
        ("transaction", [1]), ("definition", []), ("restore", []), ("transaction", [2])]
    hooks.set_history(tables=[first])
    assert f"{second} has no history" in hooks.wait("w", state="stopped")["last_error"]


def test_without_allowed_hosts_or_as_a_user_no_webhook_is_set(make_server, receiver):
    server = Hooks(make_server()).server
    assert "--webhook-hosts" in assert_problem(server.put("/v1/webhooks/w", {"url": receiver.url}), 400,
                                               "malformed_request")["detail"]
    password = "correct horse battery staple"
    assert server.put("/v1/users/admin", {"role": "admin", "password": password}).status_code == 201
    assert server.put("/v1/users/app", {"role": "write", "password": password}, auth=("admin", password)).ok
    assert_problem(server.put("/v1/webhooks/w", {"url": receiver.url}, auth=("app", password)), 403, "not_permitted")
    assert_problem(server.get("/v1/webhooks", auth=("app", password)), 403, "not_permitted")


if POSTGRES:

    def test_postgresql_has_neither_webhooks_nor_shapes(tmp_path, receiver):
        server = PostgresServer(tmp_path, *FLAGS).start()
        try:
            for response in (server.get("/v1/webhooks"), server.put("/v1/webhooks/w", {"url": receiver.url}),
                             server.get("/v1/shape?table=t&offset=-1")):
                assert "logical decoding" in assert_problem(response, 501, "not_supported")["detail"]
        finally:
            assert server.stop() == 0


def test_a_webhook_follows_its_table_to_a_new_name(tmp_path, receiver):
    def delivered():
        return [key for each in receiver.accepted if each.payload["type"] == "transaction" for key in each.keys]

    hooks = Hooks(Server(tmp_path, *FLAGS).start())
    try:
        table, other = hooks.table(), hooks.table()
        hooks.set_history(tables=[table, other])
        hooks.put("orders", receiver.url, tables=[table])
        hooks.server.must_write(f"ALTER TABLE {table} RENAME TO interim", "ALTER TABLE interim RENAME TO sales")
        hooks.insert("sales", 1)
        hooks.wait("orders", tables=[table, "sales"])
        hooks.wait_idle()
        assert hooks.server.stop() == 0
        hooks.server.start()
        hooks.insert(other, 2)
        hooks.insert("sales", 3)
        eventually(lambda: delivered() == [1, 3], delivered)
    finally:
        assert hooks.server.stop() == 0
