"""HTTP requests to single nodes."""

from __future__ import annotations

import collections
import contextlib
import functools
import http.client
import json
import math
import os
import re
import socket
import ssl
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from .errors import UNTRUSTED, Error, error_of
from .history import as_list, to_conflicts
from .silence import FINAL_SILENCE_S, PROMPT_S, Pulse, Watch
from .sockets import connect_watched
from .values import from_json

CHUNK_BYTES = 1 << 16
DATA = b"data:"
# Servers close a connection that has been idle for a minute.
MAX_IDLE_S = 30.0
# After so long without a response, a learned address may belong to another machine.
TRUST_S = 5.0
# Any other comma belongs to a path.
URL_SEPARATOR = re.compile(r",(?=\s*(?:https?://|,|$))", re.IGNORECASE)


def split_urls(urls: str | Iterable[str]) -> list[str]:
    """Each text may be a list with commas, as in QUORATE_URL."""
    return [url.strip() for text in as_list(urls) for url in URL_SEPARATOR.split(text) if url.strip()]


class Method(NamedTuple):
    """Of a request that changes something, with the status of its success."""

    name: str
    status: int


class Deadline:
    """The end of a call. It also draws nearer while the machine sleeps, because idempotency keys expire meanwhile."""

    def __init__(self, timeout_s: float) -> None:
        self._end = time.monotonic() + timeout_s
        self._end_by_clock = time.time() + timeout_s

    def remaining_s(self) -> float:
        return min(self._end - time.monotonic(), self._end_by_clock - time.time())

    def next_timeout_s(self) -> float:
        """For the next step on a socket. Raises TimeoutError if there is no time left."""
        remaining_s = self.remaining_s()
        if remaining_s <= 0:
            raise TimeoutError("timed out")
        return remaining_s


class Response:
    """A response whose body is still to be read."""

    def __init__(self, connection: http.client.HTTPConnection, deadline: Deadline) -> None:
        self._socket = connection.sock
        self._response = connection.getresponse()
        self._next_timeout_s = deadline.next_timeout_s
        self.status = self._response.status
        self.is_read = False

    def header(self, name: str) -> str | None:
        return self._response.getheader(name)

    def json(self, parse: Callable[[bytes], Any] = from_json) -> Any:
        return parse(b"".join(self._chunks()))

    def lines(self, chunk_timeout_s: float) -> Iterator[Any]:
        """The JSON values of NDJSON, which the caller stops reading at the last line: the end of the body is an error.

        Only the first chunk has to arrive before the deadline.
        """
        for line in self._lines(chunk_timeout_s):
            self._socket.watch.limit_s = FINAL_SILENCE_S
            yield from_json(line)

    def events(self, silence_s: float) -> Iterator[Any]:
        """The server-sent events, as `json.loads` parses them. An `error` event and the end of the body are errors."""
        data = b""
        for line in self._lines(silence_s):
            if line.startswith(DATA):
                data = line[len(DATA):]
            elif data and not line:  # only an empty line completes an event
                event, data = json.loads(data), b""
                if event["type"] == "error":
                    raise error_of(event["status"], event)
                yield event

    def error(self) -> Error:
        retry_after = self._response.getheader("Retry-After", "")
        body = b"".join(self._chunks())
        try:
            problem = json.loads(body)
            if isinstance(problem, dict) and "conflicts" in problem:
                problem["conflicts"] = to_conflicts(problem["conflicts"])
        except ValueError:
            problem = body.decode(errors="replace")
        return error_of(self.status, problem, int(retry_after) if retry_after.isdecimal() else 0)

    def _lines(self, chunk_timeout_s: float) -> Iterator[bytes]:
        # One line can have a large transaction, so its parts are joined only once.
        parts: list[bytes] = []
        for chunk in self._chunks():
            self._next_timeout_s = lambda: chunk_timeout_s
            *ends, rest = chunk.split(b"\n")
            for end in ends:
                yield b"".join([*parts, end])
                parts = []
            parts.append(rest)
        raise http.client.IncompleteRead(b"".join(parts))

    def _chunks(self) -> Iterator[bytes]:
        while not self._response.isclosed():
            self._socket.settimeout(self._next_timeout_s())
            chunk = self._response.read1(CHUNK_BYTES)
            if not chunk:
                break
            yield chunk
        if self._response.length:
            raise http.client.IncompleteRead(b"", self._response.length)
        self._response.close()
        self.is_read = True


class Node:
    """A URL and its idle connections. Thread-safe. `pulses` are all nodes'. A learned URL has an `identity`."""

    def __init__(self, url: str, tls: ssl.SSLContext, pulses: Sequence[Pulse], identity: str | None = None) -> None:
        self._idle: collections.deque[tuple[float, int, http.client.HTTPConnection]] = collections.deque()
        parts = urlsplit(url)
        if parts.scheme not in ("http", "https") or parts.hostname is None:
            raise ValueError(f"{url!r} is not a URL like http://127.0.0.1:8080")
        self.url = url
        self._prefix = parts.path.rstrip("/")
        trust = tls if parts.scheme == "https" else None
        self._connect = functools.partial(_connect, parts.hostname, parts.port, trust)
        self._pulses = pulses
        self.pulse = Pulse(self._connect, self._prefix, identity)

    @contextlib.contextmanager
    def post(self, path: str, headers: Mapping[str, str], body: bytes | None, deadline: Deadline,
             on_connected: Callable[[socket.socket], None] | None = None,
             change: Method | None = None) -> Iterator[Response]:
        """A response with status 200, to be read inside of `with`. Raises an Error for any other, and if none comes.

        Without a body, the request is a GET. A `change` has another method, and another status.
        """
        method, status = change or ("GET" if body is None else "POST", 200)
        connection = response = None
        outcome = "not_applied"
        try:
            connection = self._open(deadline, is_safe=change is None or "Idempotency-Key" in headers)
            if on_connected is not None:
                on_connected(connection.sock.plain)
            if "Idempotency-Key" in headers or change is not None:
                outcome = "unknown"
            connection.sock.settimeout(deadline.next_timeout_s())
            # A server that refuses a large body may close its side before it has read everything.
            with contextlib.suppress(BrokenPipeError):
                connection.request(method, self._prefix + path, body, dict(headers))
            response = Response(connection, deadline)
            self.pulse.heard_at = time.monotonic()
            if response.status != status:
                raise response.error()
            yield response
        except ssl.SSLCertVerificationError as error:
            detail = f"The certificate of {self.url} is not trusted: {error.verify_message}."
            raise Error(UNTRUSTED, detail, retryable=True) from error
        except (OSError, http.client.HTTPException, json.JSONDecodeError) as error:
            self.pulse.heard_at = -math.inf
            self.close()  # the other connections have probably failed as well
            detail = f"No complete response from {self.url}: {str(error) or type(error).__name__}."
            raise Error("connection_failed", detail, outcome=outcome, retryable=True) from error
        finally:
            if connection is not None:
                if response is not None and response.is_read and connection.sock is not None:
                    self._idle.append((time.monotonic() + MAX_IDLE_S, os.getpid(), connection))
                else:
                    connection.close()

    def close(self) -> None:
        """Closes the idle connections."""
        while connection := self._take_idle():
            connection.close()

    __del__ = close

    def _take_idle(self) -> http.client.HTTPConnection | None:
        while True:
            try:
                until, process, connection = self._idle.pop()
            except IndexError:
                return None
            # After a fork, connections belong to the parent process.
            if process == os.getpid() and time.monotonic() < until:
                return connection
            connection.close()

    def _open(self, deadline: Deadline, *, is_safe: bool) -> http.client.HTTPConnection:
        watch = Watch(self.pulse, self._pulses)
        if self.pulse.identity is not None or (not is_safe and watch.has_others()):
            watch.confirm(TRUST_S if is_safe else PROMPT_S, deadline.next_timeout_s())
        connection = self._take_idle() or connect_watched(self._connect, watch, deadline.next_timeout_s())
        connection.sock.watch = watch
        if not is_safe:
            watch.limit_s = FINAL_SILENCE_S
        return connection


def _connect(host: str, port: int | None, tls: ssl.SSLContext | None, timeout_s: float) -> http.client.HTTPConnection:
    if tls is None:
        connection = http.client.HTTPConnection(host, port, timeout=timeout_s)
    else:
        connection = http.client.HTTPSConnection(host, port, timeout=timeout_s, context=tls)
    connection.connect()
    return connection
