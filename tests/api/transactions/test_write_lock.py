"""Transactions over several requests take turns, and say truly what came of them."""

import base64
import concurrent.futures
import contextlib
import ctypes
import random
import sqlite3
import time

import pytest
from conftest import assert_problem
from hrana import connect
from test_interactive import send
from test_libsql import Stream, batch

LONG = ("--turn-silence-ms", 60_000, "--turn-time-ms", 60_000)


def execute(*sqls):
    return [{"type": "execute", "stmt": {"sql": sql}} for sql in sqls]


@pytest.fixture(params=["off", "on"])
def start(make_server, request):
    def make(*flags):
        server = make_server("--early-lock-release", request.param, *map(str, flags))
        server.must_write(
            "CREATE TABLE purse (id INTEGER PRIMARY KEY, balance INTEGER)",
            "INSERT INTO purse VALUES (1, 100)",
            "CREATE TABLE note (id INTEGER PRIMARY KEY, text TEXT)",
        )
        return server

    return make


def balance(server):
    return server.rows("SELECT balance FROM purse")[0][0]


def test_clients_of_one_row_need_no_retry(start):
    server = start(*LONG)

    def by_libsql():
        stream = Stream(server)
        assert stream.run("BEGIN IMMEDIATE") == []
        [[before]] = stream.run("SELECT balance FROM purse")
        assert stream.run(f"UPDATE purse SET balance = {int(before) + 1}") == []
        assert stream.run("INSERT INTO note (text) VALUES ('')") == []
        assert stream.run("COMMIT") == []

    def by_state():
        read = send(server, "SELECT balance FROM purse").json()
        written = send(
            server, f"UPDATE purse SET balance = {read['results'][0]['rows'][0][0] + 1}", state=read["state"]
        ).json()
        assert (
            send(server, "INSERT INTO note (text) VALUES ('')", state=written["state"], commit=True).status_code == 200
        )

    def alone():
        server.must_write("UPDATE purse SET balance = balance + 1", "INSERT INTO note (text) VALUES ('')")

    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        for done in [pool.submit(each) for each in (by_libsql, by_state, alone) * 64]:
            done.result()
    assert balance(server) == 292 and server.rows("SELECT count(*) FROM note") == [[192]]


def test_writers_wait_for_the_lock_and_readers_do_not(start):
    server = start(*LONG)
    holder, reader = Stream(server), Stream(server)
    assert holder.run("BEGIN IMMEDIATE") == [] and holder.run("UPDATE purse SET balance = 0") == []
    assert_problem(
        server.post("/v1/transactions", {"statements": [{"sql": "DELETE FROM purse"}], "timeout_ms": 200}),
        503,
        "deadline_exceeded",
        outcome="not_applied",
    )
    assert balance(server) == 100
    for begin, end in (("BEGIN", "ROLLBACK"), ("BEGIN", "COMMIT"), ("BEGIN TRANSACTION READONLY", "ROLLBACK")):
        assert [reader.run(sql) for sql in (begin, "SELECT balance FROM purse", "SELECT 1", end)] == [
            [],
            [["100"]],
            [["1"]],
            [],
        ]
    [read] = reader.send({"type": "batch", "batch": batch("SELECT balance FROM purse")})
    assert read["response"]["result"]["step_results"][1]["rows"][0][0]["value"] == "100"
    assert holder.run("COMMIT") == [] and balance(server) == 0


def test_every_end_lets_others_write_at_once(start):
    server = start(*LONG)
    begun = execute("BEGIN IMMEDIATE", "UPDATE purse SET balance = 0")

    def in_two_requests(*end):
        stream = Stream(server)
        stream.send(*begun)
        stream.send(*end)

    def by_state(sql, **fields):
        send(server, *sql, state=send(server, "UPDATE purse SET balance = 0").json()["state"], **fields)

    def leave_web_socket():
        with connect(server) as ws:
            assert ws.run("BEGIN IMMEDIATE") == [] and ws.run("UPDATE purse SET balance = 0") == []

    ends = [
        leave_web_socket,
        lambda: in_two_requests(*execute("ROLLBACK")),
        lambda: in_two_requests({"type": "close"}),
        lambda: Stream(server).send(*begun, *execute("ROLLBACK")),
        lambda: Stream(server).send(*begun, {"type": "close"}),
        lambda: server.post("/v1/batch", {"batch": {"steps": [{"stmt": each["stmt"]} for each in begun]}}),
        lambda: Stream(server).send(
            {"type": "batch", "batch": batch("UPDATE purse SET balance = 0", "SELECT nothing")}
        ),
        lambda: by_state([], rollback=True),
        lambda: by_state(["SELECT nothing"], commit=True),
        lambda: send(server, "UPDATE purse SET balance = 0", "SELECT nothing"),
        lambda: send(server, "UPDATE purse SET balance = 0", concurrent=True),
        lambda: Stream(server).send(*execute("BEGIN CONCURRENT", "UPDATE purse SET balance = 0")),
    ]
    for number, end in enumerate(ends):
        end()
        server.must_write("UPDATE purse SET balance = balance + 1")
        assert balance(server) == 101 + number


@pytest.mark.parametrize("statements", [1, 100], ids=["in the baton", "in the server"])
def test_a_silent_holder_is_set_aside_and_run_again(start, statements):
    server = start("--turn-silence-ms", 50)
    stream = Stream(server)
    assert stream.run("BEGIN IMMEDIATE") == []
    texts = [
        stream.run("INSERT INTO note (text) VALUES (hex(randomblob(8))) RETURNING text")[0] for _ in range(statements)
    ]
    assert stream.run("INSERT INTO purse VALUES (1, 0)") == "SQLITE_CONSTRAINT"
    server.must_write("UPDATE purse SET balance = 7")
    assert stream.run("SELECT balance FROM purse") == [["7"]] and stream.run("COMMIT") == []
    assert server.rows("SELECT text FROM note ORDER BY id") == texts


def test_the_lock_stays_while_nobody_waits(start):
    server = start("--turn-silence-ms", 1, "--turn-time-ms", 1)
    stream = Stream(server)
    stream.run("BEGIN IMMEDIATE")
    for _ in range(15):  # more than it may lose
        assert stream.run("UPDATE purse SET balance = balance + 1") == []
        time.sleep(0.01)
    assert stream.run("COMMIT") == [] and balance(server) == 115


def test_a_transaction_that_keeps_losing_the_lock_fails(start):
    server = start("--turn-silence-ms", 1)
    stream = Stream(server)
    stream.run("BEGIN IMMEDIATE")
    for _ in range(10):
        assert stream.run("UPDATE purse SET balance = balance + 1") == []
        server.must_write("INSERT INTO note (text) VALUES ('')")
    [refused] = stream.send(*execute("SELECT 1"))
    assert "lost the write lock 10 times" in refused["error"]["message"]
    assert stream.run("ROLLBACK") == [] and balance(server) == 100


def test_other_writers_go_before_the_next_abandoned_transaction(start):
    server = start("--turn-silence-ms", 4000, "--turn-time-ms", 60_000)
    send(server, "SELECT 1")
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        openings = [pool.submit(send, server, "SELECT balance FROM purse", timeout_ms=60_000) for _ in range(3)]
        time.sleep(1)
        server.must_write("UPDATE purse SET balance = 7")
        assert [opening.result().json()["results"][0]["rows"] for opening in openings] == [[[7]]] * 3


def test_the_baton_of_a_long_transaction_stays_small(start):
    stream = Stream(start(*LONG))
    stream.run("BEGIN IMMEDIATE")
    for number in range(300):
        assert stream.run(f"INSERT INTO note (text) VALUES ('{number}')") == []
        assert number < 20 or len(stream.baton) < 300
        if number == 200:
            stream.run("SAVEPOINT a")
    assert stream.run("ROLLBACK TO a") == [] and stream.run("SELECT count(*) FROM note") == [["201"]]


def test_a_deferred_transaction_checks_its_reads_when_it_writes(start):
    server = start(*LONG)
    for other, answer in (
        ("INSERT INTO note (text) VALUES ('')", []),
        ("UPDATE purse SET balance = balance + 1", "SQLITE_BUSY"),
    ):
        stream = Stream(server)
        stream.run("BEGIN")
        assert stream.run("SELECT balance, random(), datetime('now', 'subsec') FROM purse")
        server.must_write(other)
        assert stream.run("UPDATE purse SET balance = 0") == answer
        assert stream.run("ROLLBACK") == []


@pytest.mark.parametrize("begin", ["BEGIN", "BEGIN TRANSACTION READONLY"])
def test_a_transaction_that_reads_sees_one_moment(start, begin):
    server = start(*LONG, "--max-connections", "100")
    streams = [Stream(server) for _ in range(66)]
    for number, stream in enumerate(streams):
        assert stream.run(begin) == [] and stream.run("SELECT balance FROM purse") == [[str(100 + number)]]
        server.must_write("UPDATE purse SET balance = balance + 1", "INSERT INTO note (text) VALUES ('')")
    for number, stream in enumerate(streams):
        assert stream.run("SELECT count(*) FROM note") == [[str(number)]] and stream.run("COMMIT") == []
    assert streams[2].run(begin) == [] and streams[2].run("SELECT count(*) FROM note") == [["66"]]


@pytest.mark.parametrize("begin", ["BEGIN", "BEGIN IMMEDIATE", "BEGIN CONCURRENT"])
@pytest.mark.parametrize("undone", ["SELECT 1", "INSERT INTO note (text) VALUES ('undone')"])
def test_a_read_counts_after_going_back_to_a_savepoint(start, begin, undone):
    server = start("--turn-silence-ms", 1)
    for other, answer in (("PRAGMA user_version = 1", []), ("UPDATE purse SET balance = 7", "SQLITE_BUSY")):
        server.must_write("UPDATE purse SET balance = 100")
        stream = Stream(server)
        stream.send(*execute(begin, "SAVEPOINT a", undone, "SELECT balance FROM purse", "ROLLBACK TO a"))
        server.must_write(other)
        assert stream.run("UPDATE purse SET balance = 101") == answer
        stream.run("COMMIT")
    assert balance(server) == 7 and server.rows("SELECT * FROM note") == []


@pytest.mark.parametrize("seed", range(3))
def test_savepoints_nest_as_in_sqlite(start, seed):
    server = start("--turn-silence-ms", 1)
    rng, stream = random.Random(seed), Stream(server)
    with contextlib.closing(sqlite3.connect(":memory:", isolation_level=None)) as local:
        local.execute("CREATE TABLE note (id INTEGER PRIMARY KEY, text TEXT)")
        for step in range(300):
            name, number = rng.choice("abc"), rng.randrange(9)
            changes = [f"INSERT INTO note (id) VALUES ({number})", f"DELETE FROM note WHERE id = {number}"]
            controls = [f"{verb} {name}" for verb in ("SAVEPOINT", "RELEASE", "ROLLBACK TO")]
            sql = rng.choice([*changes * 2, *controls * 2, "SELECT id FROM note"] if step % 25 else ["COMMIT"])
            try:
                wanted = [[str(value) for value in row] for row in local.execute(sql)]
            except sqlite3.Error:
                wanted = None
            answer = stream.run(sql)
            assert (None if isinstance(answer, str) else answer) == wanted, (step, sql)
            if step % 10 == 0:
                server.must_write("UPDATE purse SET balance = balance + 1")


def test_a_savepoint_outlasts_an_error_that_ends_the_transaction(start):
    stream = Stream(start(*LONG))
    stream.send(*execute("BEGIN", "DELETE FROM note", "SAVEPOINT a", "UPDATE purse SET balance = 0"))
    assert stream.run("INSERT OR ROLLBACK INTO purse VALUES (1, 1)") == "SQLITE_CONSTRAINT"
    for _ in range(2):
        assert stream.run("ROLLBACK TO a") == [] and stream.run("SELECT balance FROM purse") == [["100"]]
        assert stream.run("DELETE FROM purse") == []


def test_an_expired_state_changes_nothing(start):
    class Hash(ctypes.Structure):
        _fields_ = (("low", ctypes.c_uint64), ("high", ctypes.c_uint64))

    digest = ctypes.CDLL("libxxhash.so.0").XXH3_128bits
    digest.restype = Hash

    def begun_earlier(state, minutes):
        """The transaction's start comes last among the times in it."""
        sealed = bytearray(base64.b64decode(state)[16:])
        times = {at: int.from_bytes(sealed[at : at + 8], "little") for at in range(len(sealed) - 8)}
        at = max(at for at, value in times.items() if abs(value / 1000 - time.time()) < 600)
        sealed[at : at + 8] = (times[at] - minutes * 60_000).to_bytes(8, "little")
        seal = digest(b"\n" + sealed, ctypes.c_size_t(len(sealed) + 1)).high
        return base64.b64encode(f"{seal:016x}".encode() + sealed).decode()

    server = start(*LONG)
    stream = Stream(server)
    stream.send(*execute("BEGIN IMMEDIATE", "UPDATE purse SET balance = 0"))
    late = server.post("/v2/pipeline", {"baton": begun_earlier(stream.baton, 11), "requests": execute("COMMIT")})
    assert "more than 10 minutes ago" in assert_problem(late, 400, "malformed_request", outcome="unknown")["message"]
    assert balance(server) == 100
    stream.baton = begun_earlier(stream.baton, 9)
    assert stream.run("COMMIT") == [] and balance(server) == 0


@pytest.mark.parametrize("begin", ["BEGIN", "BEGIN IMMEDIATE", "BEGIN CONCURRENT"])
@pytest.mark.parametrize("read", ["SELECT balance FROM purse", "SELECT 1"])
def test_a_lost_commit_is_never_taken_for_a_conflict(start, begin, read):
    server = start(*LONG)
    stream = Stream(server)
    stream.send(*execute(begin, read))
    before = stream.baton
    lost = execute("UPDATE purse SET balance = balance - 10", "COMMIT")
    assert [each["type"] for each in stream.send(*lost)] == ["ok", "ok"]
    stream.baton = before
    update, commit = stream.send(*lost)
    assert update["error"]["code"] == "SQLITE_ERROR" and "has committed" in update["error"]["message"]
    assert commit["type"] == "ok"
    stream.baton = before
    assert "is committed" in stream.send(*execute("ROLLBACK"))[0]["error"]["message"]
    server.must_write("INSERT INTO note (text) VALUES ('')")
    assert balance(server) == 90


def test_a_failure_is_checked_again(start):
    server = start("--turn-silence-ms", 1)
    state = send(server, "SELECT 1").json()["state"]
    failure = send(server, "INSERT INTO note (text) VALUES ('undone')", "INSERT INTO purse VALUES (1, 0)", state=state)
    state = assert_problem(failure, 422, "constraint_failed", statement=1)["state"]
    server.must_write("UPDATE purse SET balance = 7")
    assert send(server, "SELECT count(*) FROM note", state=state).json()["results"][0]["rows"] == [[0]]
    server.must_write("DELETE FROM purse")
    assert_problem(
        send(server, "INSERT INTO note (text) VALUES ('purse 1 exists')", state=state, commit=True),
        409,
        "version_conflict",
    )


def test_a_random_failure_happens_again(start):
    server = start("--turn-silence-ms", 1)
    server.must_write("CREATE TABLE coin (side CHECK (side = 0))")
    stream = Stream(server)
    stream.run("BEGIN IMMEDIATE")
    answers = [stream.run("INSERT INTO coin VALUES (random() & 1)") for _ in range(40)]
    server.must_write("UPDATE purse SET balance = 7")
    assert stream.run("COMMIT") == [] and server.rows("SELECT count(*) FROM coin") == [[answers.count([])]]


def test_a_state_from_elsewhere_changes_nothing(start, server):
    server, other = start(*LONG), server
    state = send(server, "UPDATE purse SET balance = 0").json()["state"]
    assert "same cluster" in assert_problem(send(other, state=state, commit=True), 400, "malformed_request")["detail"]
    raw = base64.b64decode(state)
    for place in range(0, len(raw), 7):
        damaged = base64.b64encode(raw[:place] + bytes([raw[place] ^ 1]) + raw[place + 1 :]).decode()
        assert_problem(send(server, state=damaged, commit=True), 400, "malformed_request")
    assert balance(server) == 100
    assert send(server, state=state, commit=True).status_code == 200 and balance(server) == 0


def test_a_rollback_is_final(start):
    server = start()
    state = send(server, "UPDATE purse SET balance = 0").json()["state"]
    for _ in range(2):
        assert send(server, state=state, rollback=True).json() == {"results": []}
    assert "rolled" in assert_problem(send(server, state=state, commit=True), 422, "sql_error")["detail"]
    assert_problem(send(server, "SELECT 1", state=state, rollback=True), 400, "malformed_request")
    assert_problem(send(server, "SELECT 1", state=state, concurrent=True), 400, "malformed_request")
    assert balance(server) == 100
