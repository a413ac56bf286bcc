"""Endless streams from whichever node can serve them."""

from __future__ import annotations

import contextlib
import dataclasses
import socket
import threading
from collections.abc import Callable, Generator, Iterator, Mapping
from typing import Any, Generic, TypeVar

from .errors import UNTRUSTED, Error
from .nodes import Deadline, Node
from .retries import Retries, is_repeated

T = TypeVar("T")

SILENCE_S = 15.0
# A stream that ends sooner counts as a failed attempt, so that a node which drops every stream is not flooded.
STEADY_S = 5.0


@dataclasses.dataclass(frozen=True)
class Feed(Generic[T]):
    """What a subscription follows.

    request  returns the path and the body that continue after the last event taken
    take     returns what the caller gets for an event, or None
    """

    request: Callable[[Deadline], tuple[str, bytes | None]]
    take: Callable[[Any], T | None]


class _Follower(Generic[T]):
    """Is separate from its Subscription, so that no cycle keeps the connection open when that is dropped."""

    def __init__(self, feed: Feed[T], headers: Mapping[str, str], silence_s: float) -> None:
        self._feed = feed
        self._headers = {**headers, "Accept": "text/event-stream"}
        self._silence_s = silence_s
        self._is_closed = threading.Event()
        self._socket: socket.socket | None = None

    def follow(self, retries: Retries, timeout_s: float, attempt_timeout_s: float) -> Generator[T, None, None]:
        deadline: Deadline | None = Deadline(timeout_s)
        failures = 0
        for node in retries.nodes_in_turn():
            steady = Deadline(STEADY_S)
            first_s = min(attempt_timeout_s, deadline.remaining_s()) if deadline else attempt_timeout_s
            try:
                with contextlib.closing(self._events(node, Deadline(first_s))) as events:
                    for event in events:
                        if self._is_closed.is_set():
                            return
                        deadline = None
                        retries.members.learn_when_due(node)
                        failures = 0 if steady.remaining_s() < 0 else failures
                        if (item := self._feed.take(event)) is not None:
                            yield item
            except Error as error:
                if self._is_closed.is_set():
                    return
                failures += 1
                pause_s = retries.pause_s(error, failures)
                is_hopeless = error.code == UNTRUSTED and failures >= len(retries.members.nodes)
                if not is_repeated(error) or (deadline and (is_hopeless or pause_s >= deadline.remaining_s())):
                    raise
                if self._is_closed.wait(pause_s):
                    return

    def interrupt(self) -> None:
        self._is_closed.set()
        if (connection := self._socket) is not None:
            # The method of an SSLSocket would take its TLS state away from the thread that reads.
            with contextlib.suppress(OSError):
                socket.socket.shutdown(connection, socket.SHUT_RDWR)

    def _events(self, node: Node, deadline: Deadline) -> Generator[Any, None, None]:
        path, body = self._feed.request(deadline)
        try:
            with node.post(path, self._headers, body, deadline, self._watch) as response:
                yield from response.events(self._silence_s)
        finally:
            self._socket = None

    def _watch(self, connection: socket.socket) -> None:
        self._socket = connection
        if self._is_closed.is_set():
            raise ConnectionAbortedError("closed")


class Subscription(Iterator[T]):
    """An endless iterator, for one thread at a time. Leaving `with` closes it.

    Until its first event, it fails as any call does. From then on, it tries the nodes in turn for as long as it takes,
    and raises only what no retry can change.
    """

    def __init__(self, feed: Feed[T], retries: Retries, headers: Mapping[str, str], *, timeout_s: float,
                 attempt_timeout_s: float, silence_s: float) -> None:
        if not silence_s > 0:
            raise ValueError("silence_s must be above 0")
        self._follower = _Follower(feed, headers, silence_s)
        self._items = self._follower.follow(retries, timeout_s, attempt_timeout_s)
        self._reading = threading.Lock()

    def __next__(self) -> T:
        with self._reading:
            return next(self._items)

    def close(self) -> None:
        """Closes the connection. Any thread may call it: a loop that waits for the next item ends."""
        self._follower.interrupt()
        if self._reading.acquire(blocking=False):
            try:
                self._items.close()
            finally:
                self._reading.release()

    def __enter__(self) -> Subscription[T]:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
