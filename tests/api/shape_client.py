"""Follows a shape as Electric's client does, and refuses messages that do not fit the rows it has."""

import json
from collections.abc import Iterator
from typing import Any

import requests

UP_TO_DATE = "up-to-date"


def events_of(response: requests.Response) -> Iterator[dict[str, Any]]:
    return (json.loads(line[6:]) for line in response.iter_lines(None) if line.startswith(b"data: "))


class Shape:
    def __init__(self, server: Any, table: str, **parameters: str) -> None:
        self.server = server
        self.parameters = {"table": table, **parameters}
        self.position = {"offset": "-1"}
        self.auth: tuple[str, str] | None = None
        self.rows: dict[str, dict[str, str | None]] = {}
        self.schema: dict[str, dict[str, Any]] = {}
        self.responses = 0

    def get(self, stream: bool = False, **more: str) -> requests.Response:
        return self.server.get("/v1/shape", params={**self.parameters, **self.position, **more}, auth=self.auth,
                               stream=stream)

    def listen(self) -> requests.Response:
        return self.get(stream=True, live="true", live_sse="true")

    def apply(self, message: dict[str, Any]) -> None:
        operation = message["headers"].get("operation")
        if operation is not None:
            assert (message["key"] in self.rows) == (operation != "insert"), message
        if operation == "delete":
            del self.rows[message["key"]]
        elif operation is not None:
            self.rows.setdefault(message["key"], {}).update(message["value"])

    def sync(self, **more: str) -> list[dict[str, Any]]:
        """Until it is up to date. Returns the messages about rows."""
        changes = []
        while True:
            response = self.get(**more)
            assert response.status_code == 200, response.text
            self.responses += 1
            self.position = {name: response.headers[f"electric-{name}"] for name in ("handle", "offset")}
            self.schema = self.schema or json.loads(response.headers["electric-schema"])
            messages = response.json()
            for message in messages:
                self.apply(message)
            changes += [message for message in messages if "key" in message]
            is_done = bool(messages) and messages[-1]["headers"].get("control") == UP_TO_DATE
            assert is_done == ("electric-up-to-date" in response.headers)
            if is_done:
                return changes

    def synced(self) -> "Shape":
        self.sync()
        return self

    def changes(self, **more: str) -> list[tuple[str, dict[str, str | None]]]:
        return [(message["headers"]["operation"], message["value"]) for message in self.sync(**more)]

    def ids(self) -> list[int]:
        return sorted(int(row["id"] or 0) for row in self.rows.values())

    def refetch(self) -> None:
        """Expects to be told to begin again, and does."""
        response = self.get()
        assert (response.status_code, response.json()) == (409, [{"headers": {"control": "must-refetch"}}])
        expired = self.position["handle"]
        self.position = {"offset": "-1", "handle": response.headers["electric-handle"]}
        assert self.position["handle"] != expired
        self.rows, self.schema = {}, {}
        self.sync(expired_handle=expired)
        assert self.position["handle"] != expired
