"""The history has every table that it should, and shows no transaction that it should not."""

import pathlib
from typing import Any

import pytest
from conftest import assert_problem
from feeds import changes_of, keep_history, page
from shape_client import Shape
from undoing import undo, write
from webhook_receiver import Receiver

OLD = [f"CREATE TABLE old{number} (v)" for number in range(3)]
DROPS = [f"DROP TABLE old{number}" for number in range(3)]
# Each lets the next definition have a row id in sqlite_schema that an earlier one had.
RENUMBERINGS = {
    # The table sqlite_sequence stays, with a high row id.
    "auto_vacuum": [*OLD, "CREATE TABLE last (id INTEGER PRIMARY KEY AUTOINCREMENT)", "DROP TABLE last", *DROPS,
                    "PRAGMA auto_vacuum = FULL"],
    "vacuum": [*OLD, *DROPS[:2], "VACUUM"],
    "dropped tables": [*OLD, *DROPS],
    "a dropped index": [*OLD, "CREATE INDEX by_v ON old0 (v)", "ANALYZE", "CREATE INDEX last ON old1 (v)",
                        "DROP INDEX last"],
    "a savepoint": ["SAVEPOINT early", *OLD, "ROLLBACK TO early"],
    "an altered column": [*OLD, "ALTER TABLE old2 ALTER COLUMN v TO v NOT NULL"],
}


@pytest.mark.parametrize("case", RENUMBERINGS)
def test_a_table_is_recorded_whatever_came_before_it(make_server: Any, tmp_path: pathlib.Path, case: str) -> None:
    server = make_server("--db", tmp_path / "data.db")
    index = keep_history(server)["index"]
    server.must_write(*RENUMBERINGS[case], "CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)")
    assert [change["after"] for change in changes_of(page(server, after=index)["events"])] == [{"id": 1}]


def test_a_transaction_that_only_frees_a_key_is_shown_nowhere(make_server: Any, tmp_path: pathlib.Path) -> None:
    with Receiver() as receiver:
        server = make_server("--db", tmp_path / "data.db", "--webhook-hosts", receiver.url.removeprefix("http://"))
        write(server, "CREATE TABLE person (id INTEGER PRIMARY KEY)", "INSERT INTO person VALUES (1), (2)",
              "CREATE TABLE card (id INTEGER PRIMARY KEY, owner REFERENCES person)")
        index = keep_history(server, tables=["card"])["index"]
        assert server.put("/v1/webhooks/all", {"url": receiver.url}).status_code == 200
        shape = Shape(server, "card").synced()
        unnoted = write(server, "INSERT INTO person VALUES (3)")
        noted = write(server, "DELETE FROM person WHERE id = 2")
        assert shape.changes() == []
        shown = write(server, "INSERT INTO card VALUES (10, 1)")
        assert [operation for operation, _ in shape.changes()] == ["insert"]
        assert [event["transaction_id"] for event in page(server, after=index)["events"]] == [shown]
        timeline = server.get("/v1/history/transactions").json()["transactions"]
        assert [each["transaction_id"] for each in timeline] == [shown]
        assert [message.keys for message in receiver.wait_accepted(1)] == [[10]]
        for headers in ({}, {"Idempotency-Key": "once"}):
            details = [assert_problem(undo(server, each, headers), 404, "not_found")["detail"].replace(each, "")
                       for each in (unnoted, noted)]
            assert details[0] == details[1]
