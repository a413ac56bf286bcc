"""No client can take the server from the others: they wait for a moment at most, and memory stays within its limit."""

import concurrent.futures
import contextlib
import resource
import signal
import socket
import threading
import time

import pytest
import requests

import conftest
from conftest import assert_problem
from raw_http import Connection, post

from tests.harness.events import memory_bytes, processor_seconds, wait_working
from tests.harness.waiting import eventually

MIB = 1024 * 1024
# What others may wait for in the worst case. Much more than they do, as the machine may be busy; what is tested would keep
# them waiting for much longer.
PATIENCE_S = 6
ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)"
ENDLESS_READ = ENDLESS + " SELECT count(*) FROM n"
ENDLESS_WRITE = "INSERT INTO t (v) " + ENDLESS + " SELECT i FROM n"
HAY = "a" * 8_000_000
NEEDLE = "a" * 600_000 + "b"
FEW_FILES = 600


class Others:
    """Ordinary clients, one for each kind of request. `worst` is the longest that each has waited for an answer."""

    def __init__(self, server):
        self.url = server.url
        self.worst = {}
        self.stopped = threading.Event()
        kinds = {"health": self.health, "local read": self.local_read, "new read": self.new_read, "write": self.write}
        self.threads = [threading.Thread(target=self.run, args=kind) for kind in kinds.items()]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        eventually(lambda: len(self.worst) == len(self.threads))
        return self

    def __exit__(self, *_):
        self.stopped.set()
        for thread in self.threads:
            thread.join()

    def run(self, name, ask):
        session = requests.Session()
        for number in range(1_000_000):
            began = time.monotonic()
            status = ask(session, number)
            waited = time.monotonic() - began
            # Whoever is told to come back later does so.
            self.worst[name] = max(self.worst.get(name, 0), waited if status == 200 else 1000)
            if self.stopped.wait(0.1):
                return

    refusal = None  # the latest answer to a write that was refused

    def health(self, session, _):
        return session.get(self.url + "/healthz", timeout=60).status_code

    def local_read(self, session, _):
        return self.read(session, "SELECT v FROM t WHERE id = 1")

    def new_read(self, session, number):
        return self.read(session, f"SELECT count(*), {number} FROM t WHERE id < 10")

    def read(self, session, sql):
        return session.post(self.url + "/v1/query", json={"sql": sql, "consistency": "local"}, timeout=60).status_code

    def write(self, session, _):
        body = {"statements": [{"sql": "UPDATE t SET v = 'b' WHERE id = 1"}]}
        answer = session.post(self.url + "/v1/transactions", json=body, timeout=60)
        if answer.status_code != 200:
            self.refusal = answer.text
        return answer.status_code

    def check(self):
        assert len(self.worst) == 4 and max(self.worst.values()) < PATIENCE_S, (self.worst, self.refusal)


@pytest.fixture
def start(make_server):
    def start(*flags):
        server = make_server(*flags)
        server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 'a')")
        return server
    return start


def send_many(count, send):
    """Sends from so many clients at once; returns their responses."""
    with concurrent.futures.ThreadPoolExecutor(count) as clients:
        return list(clients.map(lambda _: send(), range(count)))


def test_queries_that_take_long(start):
    server = start("--log-level", "warn")
    body = {"sql": "SELECT ? LIKE ?", "params": [HAY, "%" + "a" * 9_000 + "b"], "consistency": "local", "timeout_ms": 8000}
    with Others(server) as others:
        answers = send_many(4, lambda: requests.post(server.url + "/v1/query", json=body, timeout=60))
        answers += send_many(30, lambda: server.query(ENDLESS_READ, consistency="local", timeout_ms=8000))
    others.check()
    # One LIKE cannot be interrupted. If it takes longer still, it is answered for.
    assert {answer.json()["code"] for answer in answers} <= {"statement_timeout", "deadline_exceeded"}


def test_more_long_queries_than_there_are_threads(start):
    server = start("--log-level", "warn")
    with Others(server) as others:
        answers = send_many(150, lambda: server.query(ENDLESS_READ, consistency="local", timeout_ms=8000))
    others.check()
    # Their timeout_ms ends before --statement-time-ms does.
    assert {answer.json()["code"] for answer in answers} <= {"overloaded", "statement_timeout", "deadline_exceeded"}


def test_functions_of_long_texts(start):
    server = start()
    body = {"sql": "SELECT instr(?, ?)", "params": [HAY, NEEDLE], "consistency": "local"}
    with Others(server) as others:
        answers = send_many(4, lambda: requests.post(server.url + "/v1/query", json=body, timeout=60))
        answers += send_many(4, lambda: server.write(("SELECT instr(?, ?)", [HAY, NEEDLE])))
    others.check()
    assert [answer.status_code for answer in answers] == [200] * 8, answers[0].text[:1000]


LONG_VALUE = "WITH x(v) AS MATERIALIZED (SELECT hex(zeroblob(30000000))) SELECT "
LONG_TERMS = ", ".join("a+" * 250 + str(i) for i in range(1000))


@pytest.mark.parametrize("sql, params", [
    (LONG_VALUE + ", ".join(f"length(v) + {i}" for i in range(1000)) + " FROM x", None),
    (f"SELECT {LONG_TERMS} FROM (SELECT 1 AS a) GROUP BY {LONG_TERMS}", None),
    ("SELECT snippet(f, 0, '', '', '', 9) FROM f WHERE f MATCH 'a'", None),
    ("SELECT 1 WHERE 1 IN (" + ", ".join(f":p{i}" for i in range(100_000)) + ")", {f"p{i}": i for i in range(100_000)}),
], ids=["values", "terms", "snippet", "parameters"])
def test_what_sqlite_does_without_asking(start, sql, params):
    """It asks whether to go on neither while it compiles, nor in a function, nor in a program without a loop."""
    server = start("--busy-write-time-ms", 200)
    server.must_write("CREATE VIRTUAL TABLE f USING fts5(a)",
                      "INSERT INTO f VALUES (replace(hex(zeroblob(500000)), '0', 'a '))")
    with Others(server) as others:
        for answer in [server.query(sql, params, consistency="local"), server.write((sql, params) if params else sql)]:
            assert answer.status_code == 200 or answer.json()["code"] in (
                "limit_exceeded", "statement_timeout", "deadline_exceeded"), answer.text[:1000]
    others.check()


def test_transactions_that_do_not_end(start):
    server = start("--busy-write-time-ms", 200)  # of the processor's time, which may be shared
    with Others(server) as others:
        began = time.monotonic()
        alone = server.write(ENDLESS_WRITE, timeout_ms=1000)
        assert time.monotonic() - began < PATIENCE_S
        many = send_many(20, lambda: server.write(ENDLESS_WRITE, timeout_ms=9000))
    others.check()
    for answer in [alone, *many]:
        assert answer.json()["code"] in ("statement_timeout", "deadline_exceeded", "overloaded"), answer.text
        assert answer.json()["outcome"] == "not_applied"
    assert server.rows("SELECT count(*) FROM t") == [[1]]


def test_a_transaction_whose_client_has_left_is_stopped(start):
    """Also if the same SQL was always short, so that the thread that reads the request runs it."""
    server = start("--statement-time-ms", 60_000)
    sql = "INSERT INTO t (v) " + ENDLESS.replace("FROM n)", "FROM n WHERE i < ?)") + " SELECT count(*) FROM n"
    for _ in range(50):
        assert server.write((sql, [5])).status_code == 200
    with Connection(server) as client:
        client.send(post("/v1/transactions", {"statements": [{"sql": sql, "params": [10**12]}], "timeout_ms": 60_000}))
        wait_working(server)
    deadline = time.monotonic() + 30
    before = processor_seconds(server)
    while time.sleep(1) or processor_seconds(server) - before > 0.3:
        assert time.monotonic() < deadline, "it still runs"
        before = processor_seconds(server)
    assert server.rows("SELECT count(*) FROM t") == [[51]]


def test_bulk_inserts_beside_many_transactions_that_do_not_end(start):
    server = start()
    server.must_write("CREATE TABLE bulk (a, b)")
    insert = {"sql": "INSERT INTO bulk VALUES (?, ?)", "params_batch": [[i, "x" * 20] for i in range(50_000)]}
    with Others(server) as others, concurrent.futures.ThreadPoolExecutor(60) as clients:
        for _ in range(60):
            clients.submit(server.write, ENDLESS_WRITE, timeout_ms=3000)
        time.sleep(0.5)
        answers = [server.write(insert, timeout_ms=60_000) for _ in range(3)]
    others.check()
    assert [answer.status_code for answer in answers] == [200] * 3, answers[0].text


def test_many_transactions_that_end_the_whole_batch(start):
    """Those behind them in the batch are run with the next one."""
    server = start()
    with Others(server) as others, concurrent.futures.ThreadPoolExecutor(60) as clients:
        slow = clients.submit(server.write, ENDLESS_WRITE, timeout_ms=1000)
        bad = ["INSERT INTO t VALUES (1, 'a')", "INSERT OR ROLLBACK INTO t VALUES (1, 'a')"]
        answers = list(clients.map(lambda number: server.write(bad[number % 2]), range(1500)))
        slow.result()
    others.check()
    assert {(answer.status_code, answer.json()["code"]) for answer in answers} == {(422, "constraint_failed")}


@pytest.mark.parametrize("column", ["b TEXT DEFAULT true", "b REAL AS (1)"], ids=["from the log", "before the log"])
def test_large_changes_that_the_leader_applies_as_the_others_do(start, column):
    """With such a column, it has run the SQL, and cannot commit what came of it."""
    server = start()
    server.must_write(f"CREATE TABLE j (a, {column})")
    term = server.get("/v1/cluster").json()["term"]
    for _ in range(2):
        server.must_write("INSERT INTO j (a) VALUES (printf('%09000000d', 1))")
    assert server.get("/v1/cluster").json()["term"] == term


def test_a_transaction_ends_with_its_time(start):
    """Also when nobody else waits."""
    server = start("--statement-time-ms", 60_000)
    began = time.monotonic()
    assert_problem(server.write(ENDLESS_WRITE, timeout_ms=1000), 503, "deadline_exceeded", outcome="not_applied")
    assert time.monotonic() - began < PATIENCE_S


def test_a_transaction_that_is_too_slow_is_not_to_be_retried(start):
    """Also if its request's time is over at the same moment."""
    server = start("--statement-time-ms", 1000)
    codes = []
    # One that had to wait for half of its time, as behind a slow disk, is worth a retry.
    while codes.count("statement_timeout") < 3 and len(codes) < 6:
        codes.append(server.write(ENDLESS_WRITE, timeout_ms=1000).json()["code"])
    assert codes.count("statement_timeout") == 3 and set(codes) <= {"statement_timeout", "deadline_exceeded"}, codes


def test_a_transaction_is_too_slow_also_if_it_gets_little_processor_time(start):
    server = start("--statement-time-ms", 4000)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        response = pool.submit(server.write, f"INSERT INTO t (v) {ENDLESS_READ}", timeout_ms=3800)
        while not response.done():
            time.sleep(0.02)
            server.process.send_signal(signal.SIGSTOP)
            time.sleep(0.05)
            server.process.send_signal(signal.SIGCONT)
    assert response.result().json()["code"] == "statement_timeout"


def test_a_transaction_ends_when_its_client_has_left(start):
    server = start("--statement-time-ms", 60_000, "--busy-write-time-ms", 60_000)
    with Connection(server) as connection:
        body = {"statements": [{"sql": ENDLESS_WRITE}], "timeout_ms": 60_000}
        connection.send(post("/v1/transactions", body))
        wait_working(server)
    began = time.monotonic()
    assert server.write("UPDATE t SET v = 'b' WHERE id = 1", timeout_ms=30_000).status_code == 200
    assert time.monotonic() - began < 2 * PATIENCE_S


def test_a_client_that_only_stops_sending_gets_its_answer(server):
    with Connection(server) as connection:
        connection.send(post("/v1/query", {"sql": ENDLESS + " SELECT count(*) FROM (SELECT i FROM n LIMIT 300000)"}))
        connection.end_sending()
        assert connection.response()[0] == 200


@pytest.mark.parametrize("sql, code", [
    ("SELECT " + ", ".join(["zeroblob(60000000)"] * 200), "limit_exceeded"),
    ("SELECT " + ", ".join(["printf('%060000000d', 1)"] * 200), "limit_exceeded"),
    ("WITH t0 AS (SELECT 1 AS a)" + "".join(
        f", t{i} AS (SELECT a FROM t{i - 1} UNION ALL SELECT a FROM t{i - 1})" for i in range(1, 27))
     + " SELECT count(*) FROM t26", "limit_exceeded"),
    (ENDLESS + " SELECT i, printf('%01000000d', i) AS v FROM n ORDER BY v", "limit_exceeded"),
], ids=["blobs", "texts", "compiling", "sorting"])
def test_memory_of_one_statement(start, sql, code):
    server = start("--max-result-memory-bytes", "400MiB")
    before = memory_bytes(server, "VmRSS")
    with Others(server) as others:
        for answer in [server.query(sql, consistency="local"), server.write(sql), *send_many(4, lambda: server.query(sql))]:
            assert answer.json()["code"] in (code, "overloaded", "statement_timeout"), answer.text
    others.check()
    assert memory_bytes(server, "VmHWM") - before < 600 * MIB


def test_clients_that_do_not_read_their_answers(start):
    server = start("--max-result-memory-bytes", "400MiB")
    before = memory_bytes(server, "VmRSS")
    sql = "SELECT hex(zeroblob(15000000))"
    with contextlib.ExitStack() as stack, Others(server) as others:
        for _ in range(30):
            connection = stack.enter_context(Connection(server))
            connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            connection.send(post("/v1/query", {"sql": sql, "consistency": "local"}))
        time.sleep(1)
        # Whoever needs a large answer, too, gets it soon.
        began = time.monotonic()
        while (answer := server.query(sql)).status_code != 200:
            assert_problem(answer, 429, "overloaded")
            assert time.monotonic() - began < 3 * PATIENCE_S
            time.sleep(int(answer.headers["Retry-After"]))
        assert len(answer.json()["rows"][0][0]) == 30_000_000
    others.check()
    assert memory_bytes(server, "VmHWM") - before < 800 * MIB


def test_idle_clients_leave_the_nodes_their_files(make_server, tmp_path, monkeypatch):
    """With a low limit of open files, which connections count for."""
    limited = tmp_path / "limited"
    limited.write_text(f'#!/bin/sh\nulimit -n {FEW_FILES} && exec {conftest.BINARY} "$@"\n')
    limited.chmod(0o755)
    monkeypatch.setattr(conftest, "BINARY", limited)
    server = make_server()
    server.must_write("CREATE TABLE t (v)")  # on a connection that stays
    with contextlib.ExitStack() as clients:
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        clients.callback(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        for _ in range(FEW_FILES):
            clients.enter_context(socket.create_connection((server.host, server.port), timeout=10))
        time.sleep(0.5)
        assert server.get("/v1/backup").status_code == 200
        server.must_write("INSERT INTO t VALUES (1)")
        server.wait_caught_up()
    assert f"may open only {FEW_FILES} files" in server.log()


def test_sigterm_ends_statements(start):
    server = start("--shutdown-timeout-ms", 1000, "--statement-time-ms", 100_000, "--busy-write-time-ms", 100_000)
    with contextlib.ExitStack() as stack:
        for path, body in [("/v1/query", {"sql": ENDLESS_READ, "timeout_ms": 100_000}),
                           ("/v1/query", {"sql": "SELECT ? LIKE ?", "params": [HAY, "%" + "a" * 9_000 + "b"],
                                          "timeout_ms": 100_000}),
                           ("/v1/transactions", {"statements": [{"sql": ENDLESS_WRITE}], "timeout_ms": 100_000})]:
            stack.enter_context(Connection(server)).send(post(path, body))
        wait_working(server, 1)
        began = time.monotonic()
        assert server.stop() == 0
        assert time.monotonic() - began < 15
    assert "exiting without waiting" not in server.log()
    server.start()
    assert server.rows("SELECT count(*) FROM t") == [[1]]
