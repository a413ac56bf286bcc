"""Reads Server-Sent Events, as a browser's EventSource does."""

import http.client
import json
import socket
from collections.abc import Callable, Iterator, Mapping
from typing import Any
from urllib.parse import urlencode, urlsplit

Event = dict[str, Any]


class Refused(Exception):
    """The response is a problem, not a stream."""

    def __init__(self, status: int, problem: Event) -> None:
        super().__init__(f"{status}: {problem}")
        self.status = status
        self.problem = problem


class EventStream:
    """One connection. Iterating yields each event's JSON, and ends when the server closes the stream.

    With a `body`, the request is a POST. Reading raises TimeoutError after `timeout` seconds of silence.
    """

    def __init__(
        self,
        url: str,
        params: Mapping[str, Any] | None = None,
        headers: Mapping[str, str] | None = None,
        body: Any = None,
        timeout: float = 60,
        check: Callable[[Event], None] | None = None,
    ) -> None:
        address = urlsplit(url)
        query = "&".join(part for part in (address.query, urlencode(params or {}, doseq=True)) if part)
        self.last_id: str | None = None
        # Whether the body has ended properly, and not with a broken connection.
        self.is_complete = False
        self._check = check
        self._connection = http.client.HTTPConnection(address.netloc, timeout=timeout)
        sent = {"Accept": "text/event-stream", **({} if body is None else {"Content-Type": "application/json"})}
        try:
            self._connection.request(
                "GET" if body is None else "POST",
                address.path + ("?" + query if query else ""),
                None if body is None else json.dumps(body),
                {**sent, **(headers or {})},
            )
            self.socket: socket.socket = self._connection.sock
            self.response = self._connection.getresponse()
            if self.response.status != 200:
                raise Refused(self.response.status, json.load(self.response))
        except BaseException:
            self._connection.close()
            raise
        self._events = self._read_events()

    def __enter__(self) -> "EventStream":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[Event]:
        return self

    def __next__(self) -> Event:
        return next(self._events)

    def close(self) -> None:
        self.response.close()
        self._connection.close()

    def take(self) -> Event:
        """Returns the next event that is not a progress mark."""
        return next(event for event in self if event["type"] != "progress")

    def until(self, kind: str) -> list[Event]:
        """Returns the events up to and including the next one of this type."""
        events = []
        for event in self:
            events.append(event)
            if event["type"] == kind:
                return events
        raise AssertionError(f"the stream ended without {kind}: {str(events[-3:])[:2000]}")

    def _read_lines(self) -> Iterator[bytes]:
        parts: list[bytes] = []
        try:
            while data := self.response.read1(1 << 16):
                *lines, rest = data.split(b"\n")
                for line in lines:
                    yield b"".join([*parts, line])
                    parts = []
                parts.append(rest)
            self.is_complete = True
        except (http.client.IncompleteRead, ConnectionError):
            return

    # An event counts only once its blank line has arrived.
    def _read_events(self) -> Iterator[Event]:
        fields: dict[bytes, bytes] = {}
        for line in self._read_lines():
            if line:
                name, _, value = line.partition(b":")
                fields[name] = value.removeprefix(b" ")
                continue
            message, fields = fields, {}
            if b"id" in message:
                self.last_id = message[b"id"].decode()
            if b"data" in message:
                event = json.loads(message[b"data"])
                if self._check:
                    self._check(event)
                yield event
