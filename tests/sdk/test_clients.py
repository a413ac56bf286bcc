"""The clients in clients/ repeat what may be repeated, and nothing else. Whatever happens to nodes and connections, a
write takes effect once or not at all, and its caller learns which."""

import concurrent.futures
import contextlib
import random
import socket
import ssl
import subprocess
import threading
import uuid

import processes
import pytest
from relay import Relay
from workers import Failed, Worker

CALLERS = 4  # of each language
ACCOUNTS = 8
KILLS = 3
WRITES_BETWEEN = 3  # of each caller
NOWHERE = "http://127.0.0.1:4"  # nobody listens there
NUMBERS = "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT 100000) SELECT i FROM n"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    started = processes.Cluster(tmp_path_factory.mktemp("clients"))
    try:
        yield started.start()
    finally:
        started.close()


class Caller:
    """Deposits into accounts that others change as well, and keeps what it was told about each deposit."""

    def __init__(self, worker, is_over):
        self.worker = worker
        self.is_over = is_over
        self.applied, self.refused, self.wrong = [], [], []

    def run(self):
        while not self.is_over.is_set():
            self.deposit(random.randrange(ACCOUNTS), str(uuid.uuid4()))

    def deposit(self, account, note):
        [row] = self.worker.call("query", "SELECT version FROM account WHERE id = ?", [account])
        try:
            self.worker.call("transaction", [
                {"sql": "UPDATE account SET balance = balance + 1, version = version + 1 WHERE id = ? AND version = ?",
                 "params": [account, row["version"]]},
                {"sql": "INSERT INTO deposit VALUES (?)", "params": [note]}])
        except Failed as error:
            self.refused.append(note)
            if (error.code, error.outcome) != ("version_conflict", "not_applied"):
                self.wrong.append(str(error))
            return
        self.applied.append(note)
        if len(self.worker.call("query", "SELECT note FROM deposit WHERE note = ?", [note])) != 1:
            self.wrong.append(f"{note} is not seen by who wrote it")


def wait_for_writes(callers):
    """Until each has written some more."""
    wanted = [len(caller.applied) + WRITES_BETWEEN for caller in callers]
    assert processes.wait_until(
        lambda: all(len(caller.applied) >= count for caller, count in zip(callers, wanted)), processes.PATIENCE_S)


def test_each_write_happens_once_while_leaders_are_killed(cluster, commands):
    cluster.leader().must_write("CREATE TABLE account (id INTEGER PRIMARY KEY, balance INTEGER, version INTEGER)",
                                "CREATE TABLE deposit (note TEXT)",
                                *(f"INSERT INTO account VALUES ({account}, 0, 1)" for account in range(ACCOUNTS)))
    is_over = threading.Event()
    with contextlib.ExitStack() as started, concurrent.futures.ThreadPoolExecutor(CALLERS * len(commands)) as threads:
        started.callback(is_over.set)
        callers = []
        for language, command in commands.items():
            worker = started.enter_context(
                Worker(command, language, [node.url for node in cluster], consistency="local"))
            callers += [Caller(worker, is_over) for _ in range(CALLERS)]
        running = [threads.submit(caller.run) for caller in callers]
        for _ in range(KILLS):
            wait_for_writes(callers)
            leader = cluster.leader()
            leader.kill()
            wait_for_writes(callers)
            cluster.start_node(leader)
            cluster.wait_ready(leader)
        is_over.set()
        for each in running:
            each.result()
    applied = [note for caller in callers for note in caller.applied]
    conflicts = [note for caller in callers for note in caller.refused]
    print(f"{len(applied)} writes applied, {len(conflicts)} refused")
    assert [wrong for caller in callers for wrong in caller.wrong] == []
    deposits = [note for [note] in cluster.leader().rows("SELECT note FROM deposit")]
    assert sorted(deposits) == sorted(applied), "what was acknowledged is there, once, and nothing else"
    assert cluster.leader().rows("SELECT sum(balance) FROM account") == [[len(applied)]]


def test_a_node_that_is_down_and_one_that_never_answers_are_passed_over(cluster, connect):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent_url = f"http://127.0.0.1:{silent.getsockname()[1]}"
        client = connect([*[NOWHERE] * 8, silent_url, cluster["n1"].url], attempt_timeout_s=0.5)
        assert client.call("query", "SELECT 1 AS one") == [{"one": 1}]
        with pytest.raises(Failed, match="may have been applied") as failure:
            connect([silent_url], timeout_s=0.5, attempt_timeout_s=0.2).call("execute", "CREATE TABLE never (n)")
        assert failure.value.outcome == "unknown" and failure.value.key


def test_nobody_waits_for_a_certificate_to_become_trusted(cluster, connect, tmp_path):
    subprocess.run([processes.BINARY, "certs", "--out", tmp_path, "n1"], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "n1.crt", tmp_path / "n1.key")
    callers = []

    def serve(listener):
        with contextlib.suppress(OSError):
            while True:
                connection, _ = listener.accept()
                callers.append(connection)
                with contextlib.suppress(OSError), context.wrap_socket(connection, server_side=True):
                    pass

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, args=(listener,), daemon=True).start()
        url = f"https://127.0.0.1:{listener.getsockname()[1]}"
        with pytest.raises(Failed, match="not trusted") as failure:
            connect([url]).call("execute", "CREATE TABLE never (n)")
        assert (failure.value.outcome, len(callers)) == ("not_applied", 1)
        assert connect([url, cluster["n1"].url]).call("query", "SELECT 1 AS one") == [{"one": 1}]


def test_one_statement_takes_many_rows_of_parameters(cluster, connect):
    cluster["n1"].must_write("DROP TABLE IF EXISTS many", "CREATE TABLE many (a, b)")
    connect([cluster["n1"].url]).call("insert", "INSERT INTO many VALUES (?, ?)", [[1, 2], [3, 4]])
    assert cluster["n1"].rows("SELECT * FROM many") == [[1, 2], [3, 4]]


def test_a_write_whose_response_is_lost_is_not_done_again(cluster, connect):
    node = cluster["n1"]
    node.must_write("DROP TABLE IF EXISTS visit", "CREATE TABLE visit (id INTEGER PRIMARY KEY, guest TEXT)")
    result = connect([Relay(node, response_bytes=0).url]).call("execute", "INSERT INTO visit (guest) VALUES ('Ada')")
    assert (result["rows_affected"], result["last_insert_id"]) == (1, 1)
    assert node.rows("SELECT * FROM visit") == [[1, "Ada"]]


def test_a_refused_write_does_not_happen_when_its_first_attempt_arrives_late(cluster, connect):
    node = cluster["n1"]
    node.must_write("CREATE TABLE IF NOT EXISTS seat (id INTEGER PRIMARY KEY)", "INSERT OR IGNORE INTO seat VALUES (1)")
    relay = Relay(node, response_bytes=None)
    client = connect([relay.url], attempt_timeout_s=1)
    with pytest.raises(Failed) as failure:
        client.call("execute", "INSERT INTO seat VALUES (1)")
    assert (failure.value.code, failure.value.outcome) == ("constraint_failed", "not_applied")
    node.must_write("DELETE FROM seat")
    assert "idempotency_key_reused" in relay.deliver()
    assert node.rows("SELECT id FROM seat") == []


def test_a_result_that_is_cut_off_is_an_error(cluster, connect):
    node = cluster["n2"]
    assert connect([node.url]).call("count", NUMBERS) == 100_000
    with pytest.raises(Failed, match="connection_failed"):
        connect([Relay(node, response_bytes=300_000).url]).call("count", NUMBERS)


def test_values_are_exact(cluster, connect):
    node = cluster["n3"]
    node.must_write("DROP TABLE IF EXISTS copied", "CREATE TABLE copied (a, b, c, d, e, f, g)")
    values = """9007199254740993, -7, '"9007199254740993, 1"', 0.1234567890123456, 9e999, x'00ff', NULL"""
    client = connect([node.url])
    client.call("copy", f"SELECT {values}", "INSERT INTO copied VALUES (?, ?, ?, ?, ?, ?, ?)")
    assert node.rows(f"SELECT * FROM copied EXCEPT SELECT {values}") == []
