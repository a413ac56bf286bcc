"""Interactive transactions of the clients in clients/: all or nothing, once, and the caller learns which."""

import concurrent.futures
import contextlib
import random
import threading
import uuid

import processes
import pytest
from gate import Gate
from test_databases import failure
from workers import Worker

ACCOUNTS = 4
CALLERS = 2  # of each language
KILLS = 2
COMMIT = b'"commit"'
INSERT = "INSERT INTO item VALUES (1, 'tea')"
COUNT = "SELECT count(*) AS n FROM item"
OTHER_WRITE = {"outside": "INSERT INTO item VALUES (7, 'other')"}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    started = processes.Cluster(tmp_path_factory.mktemp("transactions"))
    try:
        yield started.start()
    finally:
        started.close()


@pytest.fixture
def node(cluster):
    """With an empty table `item`."""
    cluster.wait_writable(cluster["n1"], "CREATE TABLE IF NOT EXISTS item (id INTEGER PRIMARY KEY, name TEXT)")
    cluster.wait_writable(cluster["n1"], "INSERT OR IGNORE INTO item VALUES (0, '')")
    cluster["n1"].must_write("DELETE FROM item")
    return cluster["n1"]


def test_nobody_sees_anything_before_the_commit(node, connect):
    client = connect([node.url], consistency="local")
    client.call("begin")
    assert client.call("tx", "execute", "INSERT INTO item (name) VALUES (?)", ["tea"])["last_insert_id"] == 1
    assert client.call("tx", "query", COUNT) == [{"n": 1}]
    assert client.call("query", COUNT) == [{"n": 0}]
    client.call("tx", "commit")
    assert client.call("query", COUNT) == [{"n": 1}]
    assert all(client.call("receipt").values())
    for call in (["execute", INSERT], ["rollback"]):
        error = failure(client, "tx", *call)
        assert (error.code, error.outcome) == ("transaction_ended", "applied")


def test_an_exception_rolls_back(node, connect):
    client = connect([node.url])
    assert str(failure(client, "run", [INSERT, {"throw": "no tea"}])) == "no tea"
    assert failure(client, "tx", "commit").code == "transaction_ended"
    assert (client.call("runs"), node.rows(COUNT)) == (1, [[0]])


def test_it_continues_after_a_failed_statement(node, connect):
    steps = [{"ignoring": "SELECT nothing"}, INSERT, {"ignoring": INSERT}, "INSERT INTO item VALUES (2, 'jam')"]
    connect([node.url]).call("run", steps)
    assert node.rows("SELECT name FROM item") == [["tea"], ["jam"]]


def test_an_update_of_no_row_is_no_reason_to_run_again(node, connect):
    client = connect([node.url])
    error = failure(client, "run", [INSERT, "UPDATE item SET name = '' WHERE id = 9"])
    assert (error.code, error.members.get("reason")) == ("version_conflict", None)
    assert (client.call("runs"), node.rows(COUNT)) == (1, [[0]])


def test_a_commit_that_breaks_a_deferred_constraint_applies_nothing(node, connect):
    node.must_write("CREATE TABLE IF NOT EXISTS part (item REFERENCES item DEFERRABLE INITIALLY DEFERRED)")
    error = failure(connect([node.url]), "run", [INSERT, "INSERT INTO part VALUES (9)"])
    assert (error.code, error.outcome, node.rows(COUNT)) == ("constraint_failed", "not_applied", [[0]])


@pytest.mark.parametrize("found_by", ["statement", "commit"])
def test_a_serialization_conflict_runs_everything_again(node, connect, found_by):
    client = connect([node.url])
    steps = [COUNT, OTHER_WRITE, INSERT] if found_by == "statement" else [COUNT, INSERT, OTHER_WRITE]
    client.call("run", steps)
    assert client.call("runs") >= 2
    assert node.rows("SELECT name FROM item") == [["tea"], ["other"]]


def test_a_conflict_that_the_caller_ignores_still_prevents_the_commit(node, connect):
    error = failure(connect([node.url]), "run", [INSERT, COUNT, OTHER_WRITE, {"ignoring": "SELECT 1"}], 1)
    assert (error.members["reason"], error.outcome) == ("serialization_conflict", "not_applied")
    assert node.rows("SELECT name FROM item") == [["other"]]


def test_a_read_only_transaction_keeps_its_snapshot_and_refuses_writes(node, connect):
    client = connect([node.url])
    assert client.call("run", [COUNT, OTHER_WRITE, {"ignoring": "SELECT nothing"}, COUNT], 1, True) == [{"n": 0}]
    for write in (INSERT, f"WITH x AS (SELECT 1) {INSERT}"):
        assert failure(client, "run", [write], 1, True).code == "forbidden_sql"
    for end in ("COMMIT", "ROLLBACK", f"COMMIT; {INSERT}"):
        assert failure(client, "run", [COUNT, {"ignoring": end}, COUNT, INSERT], 1, True).code == "forbidden_sql"
    assert failure(client, "run", ["SELECT nothing"], 1, True).code == "sql_error"
    assert node.rows("SELECT name FROM item") == [["other"]]


@pytest.mark.parametrize("read_only", [False, True])
def test_values_are_exact(node, connect, read_only):
    client = connect([node.url])
    sql = "SELECT 9007199254740993 AS a, -7 AS b, 'é' AS c, 0.1 AS d, x'00ff' AS e, NULL AS f"
    assert client.call("echo", sql, read_only) == [
        {"a": "integer 9007199254740993", "b": -7, "c": "é", "d": 0.1, "e": "bytes 00ff", "f": None}]
    assert client.call("run", ["SELECT 9e999 AS a"], 1, read_only) == [{"a": "infinity"}]
    if read_only:
        assert "does not accept" in str(failure(client, "echo", "SELECT 9e999 AS a", True))


@pytest.mark.parametrize("marker", [b"'first'", b"'second'", COMMIT])
def test_a_lost_response_repeats_nothing(node, connect, marker):
    gate = Gate(node)
    gate.lose("response", marker, times=1)
    client = connect([gate.url])
    client.call("run", [f"INSERT INTO item (name) VALUES ('{name}')" for name in ("first", "second")])
    assert (gate.losses, client.call("runs")) == (1, 1)
    assert node.rows("SELECT name FROM item") == [["first"], ["second"]]


@pytest.mark.parametrize(("lost", "then", "rows"), [
    ("response", "commit", 1), ("response", "rollback", 1), ("request", "rollback", 0)])
def test_a_commit_without_a_response_is_unknown_until_the_caller_asks(node, connect, lost, then, rows):
    gate = Gate(node)
    client = connect([gate.url], timeout_s=0.7)
    gate.lose(lost, COMMIT)

    def until_known(*call):
        """The short timeout may end any call on a busy machine."""
        def attempt():
            error = client.begin(*call).exception()
            is_late = error is not None and error.members.get("retryable")
            return not is_late and [error]
        return processes.wait_until(attempt, processes.PATIENCE_S)[0]

    def commit_in_vain():
        error = failure(client, "tx", "commit")
        assert error.outcome == "unknown" and "may have been committed" in str(error)
        return node.rows(COUNT) == [[rows]]

    client.call("begin")
    assert until_known("tx", "execute", INSERT) is None
    assert processes.wait_until(commit_in_vain, processes.PATIENCE_S)
    gate.mend()
    error = until_known("tx", then)
    assert (error and error.outcome) == ("applied" if (then, rows) == ("rollback", 1) else None)
    assert node.rows(COUNT) == [[rows]]


def test_a_function_whose_commit_is_unknown_does_not_run_again(node, connect):
    gate = Gate(node)
    gate.lose("request", COMMIT)
    client = connect([gate.url], timeout_s=0.7)
    calls = []
    # On a busy machine, the short timeout may end it before its commit.
    assert processes.wait_until(lambda: calls.append(failure(client, "run", [INSERT])) or gate.losses,
                                processes.PATIENCE_S)
    assert (calls[-1].outcome, client.call("runs")) == ("unknown", len(calls))


def test_a_long_transaction_outlives_the_leader_that_it_talks_to(cluster, node, connect):
    leader = cluster.leader()
    gates = [Gate(each) for each in cluster.others(leader)]
    for gate in gates:
        gate.lose("request", b"POST")
    client = connect([leader.url, *(gate.url for gate in gates)])
    client.call("begin")
    for number in range(20):
        client.call("tx", "execute", "INSERT INTO item VALUES (?, 'tea')", [number])
    leader.kill()
    try:
        for gate in gates:
            gate.mend()
        assert client.call("tx", "query", COUNT) == [{"n": 20}]
        client.call("tx", "commit")
        assert client.call("query", COUNT) == [{"n": 20}]
    finally:
        cluster.start_node(leader)
        cluster.wait_ready()


def test_concurrent_transfers_are_serializable_while_leaders_are_killed(cluster, node, commands):
    node.must_write("CREATE TABLE account (id INTEGER PRIMARY KEY, balance INTEGER)",
                    "CREATE TABLE transfer (source, target, note)",
                    *(f"INSERT INTO account VALUES ({account}, 0)" for account in range(ACCOUNTS)))
    is_over = threading.Event()
    notes = []

    def call(worker):
        while not is_over.is_set():
            note = str(uuid.uuid4())
            worker.call("transfer", *random.sample(range(ACCOUNTS), 2), note)
            notes.append(note)
            assert worker.call("audit", ACCOUNTS) == 0

    def wait_for_transfers():
        wanted = len(notes) + 20
        assert processes.wait_until(lambda: len(notes) >= wanted or any(each.done() for each in running),
                                    processes.PATIENCE_S)

    with contextlib.ExitStack() as started, concurrent.futures.ThreadPoolExecutor(CALLERS * len(commands)) as threads:
        workers = [started.enter_context(Worker(command, language, [each.url for each in cluster]))
                   for language, command in commands.items()]
        running = [threads.submit(call, worker) for worker in workers * CALLERS]
        try:
            for _ in range(KILLS):
                wait_for_transfers()
                leader = cluster.leader()
                leader.kill()
                wait_for_transfers()
                cluster.start_node(leader)
                cluster.wait_ready(leader)
        finally:
            is_over.set()
        for each in running:
            each.result()
    print(f"{len(notes)} transfers")
    assert sorted(note for [note] in cluster.leader().rows("SELECT note FROM transfer")) == sorted(notes)
    assert cluster.leader().rows("""SELECT * FROM account WHERE balance !=
        (SELECT total(target = account.id) - total(source = account.id) FROM transfer)""") == []
