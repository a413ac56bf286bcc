"""GET /: the protocol of libSQL's clients on a WebSocket. tests/sdk runs the clients themselves."""

import contextlib
import json
import ssl
import subprocess

import pytest
from conftest import BINARY, assert_problem
from hrana import BINARY as BINARY_FRAME
from hrana import Closed, WebSocket, connect, counting, execute, integer, stmt, values

from tests.harness.waiting import eventually

ADMIN = "an-admin-token-that-tests-use"
SLOW = f"SELECT count(*) FROM ({counting(3_000_000)})"


@pytest.fixture
def ws(server, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, note TEXT)", "memo")
    with connect(server) as opened:
        yield opened


@pytest.fixture
def guarded(make_server, tmp_path):
    """A server that asks for a login. `add_user` returns a token."""
    (tmp_path / "admin").write_text(ADMIN)
    server = make_server("--admin-token-file", tmp_path / "admin")
    server.session.headers["Authorization"] = f"Bearer {ADMIN}"
    server.must_write("CREATE TABLE memo (id INTEGER PRIMARY KEY)", "CREATE TABLE secret (word)")

    def add_user(name, **user):
        assert server.put(f"/v1/users/{name}", user).ok
        return server.post("/v1/tokens", {"user": name}).json()

    server.add_user = add_user
    return server


@pytest.mark.parametrize("offered, chosen", [
    ("hrana3-protobuf, hrana3, hrana2, hrana1", "hrana3"), ("hrana1,hrana2", "hrana2"), ("hrana1", "hrana1"),
    (None, None)])
def test_the_latest_version_is_chosen(server, offered, chosen):
    with connect(server, protocols=offered) as ws:
        assert ws.headers.get("sec-websocket-protocol") == chosen
        assert ws.run("SELECT 1") == [["1"]]


def test_what_is_no_such_web_socket(server):
    assert_problem(server.get("/"), 404, "not_found")
    for options, status in (({"protocols": "hrana3-protobuf"}, 400),
                            ({"headers": ["Origin: http://elsewhere.example"]}, 403),
                            ({"headers": [f"Origin: {server.url}"]}, 101)):
        with WebSocket(server, **options) as ws:
            assert ws.status == status


def test_every_request(ws):
    assert ws.ask("store_sql", sql_id=7, sql="INSERT INTO memo (id) VALUES (?)") == {"type": "store_sql"}
    result = ws.ask("execute", stream_id=1, stmt={"sql_id": 7, "args": [integer(5)]})["result"]
    assert (result["affected_row_count"], result["last_insert_rowid"]) == (1, "5")
    steps = [{"stmt": {"sql_id": 7, "args": [integer(5)]}},
             {"stmt": stmt("SELECT id FROM memo"), "condition": {"type": "error", "step": 0}}]
    result = ws.ask("batch", stream_id=1, batch={"steps": steps})["result"]
    assert result["step_errors"][0]["code"] == "SQLITE_CONSTRAINT"
    assert values(result["step_results"][1]["rows"]) == [["5"]]
    assert ws.ask("sequence", stream_id=1, sql="BEGIN; DELETE FROM memo") == {"type": "sequence"}
    assert ws.ask("get_autocommit", stream_id=1) == {"type": "get_autocommit", "is_autocommit": False}
    assert ws.run("ROLLBACK") == []
    assert ws.ask("describe", stream_id=1, sql_id=7)["result"]["params"] == [{"name": None}]
    assert ws.ask("close_sql", sql_id=7) == {"type": "close_sql"}
    assert "sql_id" in ws.ask("describe", stream_id=1, sql_id=7)["message"]
    assert ws.ask("close_stream", stream_id=1) == {"type": "close_stream"}
    assert "not open" in ws.ask("get_autocommit", stream_id=1)["message"]


def test_a_cursor(ws):
    steps = [{"stmt": stmt("INSERT INTO memo (id) VALUES (8), (9)")}, {"stmt": stmt("SELECT nothing_here")},
             {"stmt": stmt("SELECT 1"), "condition": {"type": "ok", "step": 1}}, {"stmt": stmt("SELECT id FROM memo")}]
    assert ws.ask("open_cursor", stream_id=1, cursor_id=4, batch={"steps": steps}) == {"type": "open_cursor"}
    first, second = (ws.ask("fetch_cursor", cursor_id=4, max_count=count) for count in (4, 100))
    assert (len(first["entries"]), first["done"], second["done"]) == (4, False, True)
    entries = first["entries"] + second["entries"]
    assert [(entry["type"], entry.get("step")) for entry in entries] == [
        ("step_begin", 0), ("step_end", None), ("step_error", 1), ("step_begin", 3), ("row", None), ("row", None),
        ("step_end", None)]
    assert entries[1]["last_insert_rowid"] == "9" and entries[5]["row"] == [integer(9)]
    assert ws.ask("fetch_cursor", cursor_id=4, max_count=1) == {"type": "fetch_cursor", "entries": [], "done": True}
    assert "open cursor" in ws.ask("execute", stream_id=1, stmt=stmt("SELECT 1"))["message"]
    assert ws.ask("close_cursor", cursor_id=4) == {"type": "close_cursor"}
    assert "not open" in ws.ask("fetch_cursor", cursor_id=4, max_count=1)["message"]
    assert ws.run("SELECT last_insert_rowid()") == [["9"]]


def test_requests_need_not_wait_for_responses(server, ws):
    """Each sees the ids and the stored SQL that the messages before it have left."""
    with WebSocket(server) as eager:
        eager.send({"type": "hello"})
        asked = []
        for number in range(100):
            eager.begin({"type": "open_stream", "stream_id": 1})
            eager.begin({"type": "store_sql", "sql_id": 1, "sql": f"SELECT {number}"})
            asked.append(eager.begin({"type": "execute", "stream_id": 1, "stmt": {"sql_id": 1}}))
            eager.begin({"type": "close_sql", "sql_id": 1})
            eager.begin({"type": "close_stream", "stream_id": 1})
        assert eager.receive() == {"type": "hello_ok"}
        assert [eager.outcome(each) for each in asked] == [[[str(number)]] for number in range(100)]


def test_a_stream_keeps_its_order_beyond_the_length_of_the_queue(ws):
    ws.begin(execute(SLOW), stream_id=1)
    asked = [ws.begin({"type": "get_autocommit", "stream_id": 1}) for _ in range(5000)]
    assert [ws.receive()["request_id"] for _ in range(5001)] == [asked[0] - 1, *asked]


def test_streams_do_not_wait_for_each_other(ws):
    ws.open(2)
    slow, quick = ws.begin(execute(SLOW), stream_id=1), ws.begin(execute("SELECT 1"), stream_id=2)
    assert [ws.receive()["request_id"] for _ in range(2)] == [quick, slow]


def test_each_stream_has_its_own_transaction(server, ws):
    ws.open(2, 3)
    assert ws.run("BEGIN IMMEDIATE") == [] and ws.run("INSERT INTO memo VALUES (1, 'a')") == []
    assert ws.run("SELECT count(*) FROM memo", stream=3) == [["0"]]
    other = ws.begin(execute("INSERT INTO memo VALUES (2, 'b')"), stream_id=2)
    assert ws.run("COMMIT") == [] and ws.outcome(other) == []
    assert server.rows("SELECT id FROM memo") == [[1], [2]]


def test_a_transaction_ends_with_its_stream_or_its_socket(server, ws):
    assert ws.run("BEGIN") == [] and ws.run("INSERT INTO memo VALUES (1, 'a')") == []
    assert ws.ask("close_stream", stream_id=1) == {"type": "close_stream"}
    ws.open(1)
    assert ws.run("COMMIT") == "SQLITE_ERROR"
    assert ws.run("BEGIN") == [] and ws.run("INSERT INTO memo VALUES (2, 'b')") == []
    ws.drop()
    server.must_write("INSERT INTO memo VALUES (3, 'c')")
    assert server.rows("SELECT id FROM memo") == [[3]]


def test_long_messages_in_several_frames(ws):
    long = "ä" * 1_000_000
    request = {**execute("SELECT ?", {"type": "text", "value": long}), "stream_id": 1}
    message = json.dumps({"type": "request", "request_id": 77, "request": request}, ensure_ascii=False).encode()
    ws.send_frame(message[:1001], is_last=False)
    ws.send_frame(message[1001:], opcode=0)
    assert ws.outcome(77) == [[long]]


@pytest.mark.parametrize("request_", [
    {"type": "nothing"}, {}, {"type": "open_stream"}, {"type": "execute", "stream_id": 1}, execute("SELECT 1"),
    {**execute("SELECT 1"), "stream_id": 9}, {"type": "store_sql", "sql_id": 1}, {"type": "close_cursor"},
    {"type": "open_cursor", "stream_id": 1, "batch": {"steps": []}}])
def test_a_bad_request_gets_an_error(ws, request_):
    assert set(ws.response(ws.begin(request_))) == {"message", "code"}
    assert ws.run("SELECT 1") == [["1"]]


def as_message(**request):
    return json.dumps({"type": "request", "request_id": 1, "request": request}).encode()


@pytest.mark.parametrize("payload, code", [
    (b"{", 1007), (b"[]", 1007), (b'{"type": "request"}', 1007), (b'{"type": "hello", "jwt": 1}', 1007),
    (('{"' + "ä" * 200 + '": 1, "' + "ä" * 200 + '": 2}').encode(), 1007),
    (as_message(type="open_stream", stream_id=1), 1008),
    (as_message(type="store_sql", sql_id=1, sql="SELECT 2"), 1008)], ids=range(7))
def test_a_bad_message_ends_the_connection(ws, payload, code):
    ws.ask("store_sql", sql_id=1, sql="SELECT 1")
    before = ws.begin(execute("INSERT INTO memo (id) VALUES (1)"), stream_id=1)
    ws.send_frame(payload)
    assert ws.outcome(before) == []
    end = ws.closed()
    assert end.code == code and end.reason


def test_binary_messages_are_refused(ws):
    ws.send_frame(b"\x01", BINARY_FRAME)
    assert ws.closed().code == 1003


def test_a_connection_gets_little_before_its_hello(server):
    with WebSocket(server) as silent, WebSocket(server) as hasty, WebSocket(server) as wordy:
        hasty.begin({"type": "open_stream", "stream_id": 1})
        assert hasty.closed().code == 1008
        wordy.send({"type": "hello", "jwt": "x" * 20_000})
        with contextlib.suppress(ConnectionError):
            assert wordy.closed().code in (1009, 1006)
        assert silent.closed().code == 1006


def test_streams_and_stored_sql_have_limits(ws):
    ws.open(*range(2, 1001))
    assert "at most 1000" in ws.ask("open_stream", stream_id=0)["message"]
    assert ws.ask("close_stream", stream_id=0) == ws.ask("close_stream", stream_id=2) == {"type": "close_stream"}
    ws.open(0)
    long = "SELECT 1 -- " + "x" * 1_000_000
    stored = [ws.ask("store_sql", sql_id=number, sql=long).get("code") for number in range(9)]
    assert stored == [None] * 8 + ["SQLITE_TOOBIG"]
    assert ws.ask("batch", stream_id=1, batch={"steps": [{"stmt": {"sql_id": 0}}] * 100})["code"] == "SQLITE_TOOBIG"
    ws.ask("close_sql", sql_id=0)
    assert ws.ask("store_sql", sql_id=8, sql=long) == {"type": "store_sql"}


def test_a_client_that_does_not_read_is_dropped(make_server):
    server = make_server("--stream-write-timeout-ms", "500")
    with connect(server) as ws:
        for _ in range(20):
            ws.begin(execute("SELECT zeroblob(4000000)"), stream_id=1)
        eventually(lambda: "quorate_http_connections 1\n" in server.get("/metrics").text, timeout_s=20)
        with pytest.raises(Closed):
            ws.response(ws.last_id)


def test_the_token_comes_with_the_hello(guarded):
    token = guarded.add_user("ada", role="none", tables={"memo": "write"})["token"]
    for wrong in (None, token[:-2]):
        with WebSocket(guarded) as ws:
            ws.send({"type": "hello", "jwt": wrong})
            ws.begin({"type": "open_stream", "stream_id": 1})
            ws.begin(execute("INSERT INTO memo VALUES (1)"), stream_id=1)
            refusal = ws.receive()
            assert (refusal["type"], refusal["error"]["code"]) == ("hello_error", "SQLITE_AUTH")
            assert ws.closed().code == 1008
    for options in ({"token": token}, {"headers": [f"Authorization: Bearer {token}"]},
                    {"token": token, "headers": [f"Authorization: Bearer {ADMIN}"]}):
        with connect(guarded, **options) as ws:
            assert ws.run("SELECT count(*) FROM memo") == [["0"]]
            assert ws.run("SELECT * FROM secret") == "SQLITE_AUTH"


def test_each_request_needs_a_token_that_is_still_good(guarded):
    first = guarded.add_user("ada", role="write")
    with connect(guarded, first["token"]) as ws:
        ws.open(2)
        ws.ask("open_cursor", stream_id=2, cursor_id=1, batch={"steps": [{"stmt": stmt("SELECT 1")}]})
        assert guarded.session.delete(f"{guarded.url}/v1/tokens/{first['id']}").ok
        guarded.wait_caught_up()
        assert ws.run("INSERT INTO memo VALUES (1)") == "SQLITE_AUTH"
        assert ws.ask("fetch_cursor", cursor_id=1, max_count=9)["code"] == "SQLITE_AUTH"
        assert ws.hello(guarded.post("/v1/tokens", {"user": "ada"}).json()["token"]) == {"type": "hello_ok"}
        assert ws.run("INSERT INTO memo VALUES (2)") == []
        assert ws.ask("fetch_cursor", cursor_id=1, max_count=9)["done"]
        assert "Another user" in ws.hello(ADMIN)["error"]["message"]
    assert guarded.rows("SELECT id FROM memo") == [[2]]


def test_requests_count_towards_the_limits_of_their_user(guarded):
    token = guarded.add_user("ada", role="read", limits={"requests_per_second": 3})["token"]
    with connect(guarded, token) as ws:
        asked = [ws.begin(execute("SELECT 1"), stream_id=1) for _ in range(20)]
        outcomes = [ws.outcome(each) for each in asked]
        assert outcomes[:3] == [[["1"]]] * 3 and outcomes.count("SQLITE_BUSY") > 10
    assert '{route="/v3/pipeline",method="POST",status="4xx"}' in guarded.get("/metrics").text
    token = guarded.add_user("bob", role="read", limits={"concurrent_requests": 1})["token"]
    with connect(guarded, token) as ws:
        ws.open(2)
        slow = ws.begin(execute(SLOW), stream_id=1)
        assert ws.run("SELECT 1", stream=2) == "SQLITE_BUSY"
        assert ws.outcome(slow) == [["3000000"]] and ws.run("SELECT 1", stream=2) == [["1"]]


def test_a_proxy_is_no_way_around_the_first_user(server):
    with WebSocket(server, headers=["X-Forwarded-For: 192.0.2.1"]) as ws:
        assert ws.hello()["type"] == "hello_error"


def test_a_stop_lets_work_in_progress_end(make_server):
    server = make_server()
    server.must_write("CREATE TABLE memo (id INTEGER PRIMARY KEY)")
    with connect(server) as idle, connect(server) as busy, connect(server) as writing, connect(server) as stuck:
        assert stuck.run("BEGIN") == []
        assert writing.run("BEGIN") == [] and writing.run("INSERT INTO memo VALUES (1)") == []
        slow = busy.begin(execute(SLOW), stream_id=1)
        busy.open(2)
        server.terminate()
        assert idle.closed().code == 1001
        assert writing.run("COMMIT") == [] and writing.closed().code == 1001
        assert busy.outcome(slow) == [["3000000"]] and busy.closed().code == 1001
        # This client does not even confirm the end.
        assert server.wait() == 0
        assert "not finished in time" not in server.log()
    assert server.start().rows("SELECT id FROM memo") == [[1]]


def test_with_tls(make_server, tmp_path):
    certificates = tmp_path / "certificates"
    subprocess.run([BINARY, "certs", "--out", certificates, "n1"], check=True, capture_output=True)
    server = make_server("--tls-cert", certificates / "n1.crt", "--tls-key", certificates / "n1.key", start=False)
    server.session.trust_env = False
    server.session.verify = str(certificates / "ca.crt")
    with connect(server.start(), tls=ssl.create_default_context(cafile=certificates / "ca.crt")) as ws:
        ws.open(*range(2, 10))
        # The server goes on reading while it waits to write these.
        asked = [ws.begin(execute("SELECT hex(zeroblob(1000000))"), stream_id=stream) for stream in range(2, 10)]
        long = "x" * 3_000_000
        asked.append(ws.begin(execute("SELECT ?", {"type": "text", "value": long}), stream_id=1))
        assert [ws.outcome(each) for each in asked] == [[["0" * 2_000_000]]] * 8 + [[[long]]]


def test_the_baton_of_another_user_changes_nothing(guarded):
    def send(user, baton, *sqls):
        body = {"baton": baton, "requests": [execute(sql) for sql in sqls]}
        return guarded.post("/v2/pipeline", body, headers={"Authorization": f"Bearer {user['token']}"})

    ann, bob = (guarded.add_user(name, role="write") for name in ("ann", "bob"))
    baton = send(ann, None, "BEGIN IMMEDIATE", "INSERT INTO memo VALUES (1)").json()["baton"]
    assert "same user" in assert_problem(send(bob, baton, "COMMIT"), 400, "malformed_request")["message"]
    assert guarded.rows("SELECT * FROM memo") == []
    assert send(ann, baton, "COMMIT").ok and guarded.rows("SELECT * FROM memo") == [[1]]
