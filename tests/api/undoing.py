"""What the tests of undo share."""

import contextlib
import threading
from collections.abc import Iterator
from typing import Any

import requests

from conftest import Server, assert_problem

Json = dict[str, Any]


def record_all(server: Server) -> Server:
    assert server.put("/v1/history", {"all_tables": True}).status_code == 200
    return server


def write(server: Server, *statements: Any, **fields: Any) -> str:
    """Returns the id of the transaction."""
    return server.must_write(*statements, **fields)["transaction_id"]


def undo(server: Server, transaction: str, headers: dict[str, str] | None = None, **fields: Any) -> requests.Response:
    return server.post("/v1/undo", {"transaction_id": transaction, **fields}, headers=headers)


def must_undo(server: Server, transaction: str, **fields: Any) -> Json:
    response = undo(server, transaction, **fields)
    assert response.status_code == 200, response.text
    return response.json()


def refusal(server: Server, transaction: str, **fields: Any) -> Json:
    return assert_problem(undo(server, transaction, **fields), 409, "undo_conflict")


def conflicts_in(report: Json) -> list[tuple[Any, ...]]:
    """Each as its table, the values of its key, and its reason."""
    return sorted((each["table"], *each["key"].values(), each["reason"]) for each in report["conflicts"])


def contents(server: Server, *tables: str) -> dict[str, list[str]]:
    """The rows with their types, and with their row ids if they have any."""
    found = {}
    for table in tables:
        response = server.query(f"SELECT _rowid_, * FROM {table}")
        rows = response.json()["rows"] if response.status_code == 200 else server.rows(f"SELECT * FROM {table}")
        found[table] = sorted(map(repr, rows))
    return found


def drop_all(server: Server) -> None:
    objects = server.rows("SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view') "
                          "AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '_cluster_*' ORDER BY rootpage")
    if objects:
        server.must_write(*(f'DROP {kind} IF EXISTS "{name}"' for kind, name in objects), foreign_keys="check_at_end")


@contextlib.contextmanager
def others_writing(server: Server) -> Iterator[list[int]]:
    """Keeps inserting into the table `other`. The list gets the status of each response."""
    statuses: list[int] = []
    is_done = threading.Event()

    def keep_writing() -> None:
        body = {"statements": [{"sql": "INSERT INTO other VALUES (1)"}], "timeout_ms": 100_000}
        while not statuses or not is_done.wait(0.005):
            statuses.append(requests.post(server.url + "/v1/transactions", json=body, timeout=100).status_code)

    writer = threading.Thread(target=keep_writing)
    writer.start()
    try:
        yield statuses
    finally:
        is_done.set()
        writer.join()
