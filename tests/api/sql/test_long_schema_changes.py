"""Schema changes cannot be split, so other writes wait for them. The limits here are far below what they take."""

import concurrent.futures
import contextlib
import threading

import pytest
from conftest import assert_problem
from hrana import counting
from migrating import Migrator

ROWS = 2_000
# Takes a fraction of a millisecond for each row.
SLOW = "length(hex(zeroblob(30000 + id % 2)))"
INDEX = f"CREATE INDEX slow ON item ({SLOW})"
BACKFILL = f"UPDATE item SET size = {SLOW}"
LIMITS = ["--busy-write-time-ms", 20, "--turn-time-ms", 20, "--turn-silence-ms", 30_000]


@pytest.fixture
def node(make_server):
    node = make_server(*LIMITS, "--statement-time-ms", 250, "--default-timeout-ms", 50_000)
    node.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, size)", "CREATE TABLE log (n)",
                    f"INSERT INTO item (id) {counting(ROWS)}")
    return node


@contextlib.contextmanager
def other_writes(node):
    """None of them may fail."""
    is_over = threading.Event()

    def write():
        while not is_over.wait(0.01):
            node.must_write("INSERT INTO log VALUES (1)")

    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        writers = [pool.submit(write) for _ in range(2)]
        try:
            yield
        finally:
            is_over.set()
        for writer in writers:
            writer.result()


def filled(node):
    return node.rows("SELECT count(size) FROM item") == [[ROWS]]


def test_an_index_is_built_although_an_update_as_long_is_refused(node):
    with other_writes(node):
        assert_problem(node.write(BACKFILL), 422, "statement_timeout")
        assert_problem(node.write("CREATE TEMP TABLE scratch (a)", BACKFILL), 422, "statement_timeout")
        node.must_write(INDEX)
    assert node.rows("SELECT count(*) FROM sqlite_master WHERE name = 'slow'") == [[1]]


def test_changes_of_several_log_entries(node):
    with other_writes(node):
        node.must_write("CREATE TABLE large AS SELECT zeroblob(10000) FROM item")
    assert node.rows("SELECT count(*) FROM large") == [[ROWS]]


def test_a_migration_that_only_changes_rows(node, tmp_path):
    with other_writes(node):
        Migrator(node, tmp_path / "migrations").run({"1_sizes.sql": BACKFILL + ";"})
    assert filled(node)


def test_a_migration_in_an_interactive_transaction(node):
    state = {}
    with other_writes(node):
        for sql in ["ALTER TABLE item ADD COLUMN note", BACKFILL, INDEX, "SELECT 1"]:
            body = {**state, "statements": [{"sql": sql}], "commit": sql == "SELECT 1"}
            response = node.post("/v1/transactions/interactive", body)
            assert response.status_code == 200, response.text
            state = {"state": response.json().get("state")}
    assert filled(node)


def test_its_deadline_still_ends_it(node):
    endless = f"CREATE TABLE endless AS SELECT count(*) FROM ({counting(10**15)})"
    with other_writes(node):
        response = node.write(endless, timeout_ms=1000)
    assert response.json()["code"] in ("statement_timeout", "deadline_exceeded"), response.text
    assert response.json()["outcome"] == "not_applied"
