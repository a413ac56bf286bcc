"""Connections whose waits end when their node is silent."""

from __future__ import annotations

import concurrent.futures
import http.client
import io
import socket
import threading
import time
from collections.abc import Callable
from typing import Any

from .silence import CHECK_PAUSE_S, Watch

SEND_BYTES = 1 << 16


class WatchedSocket:
    """What http.client needs of a socket. `watch` is that of the present request."""

    def __init__(self, plain: socket.socket, watch: Watch) -> None:
        self.plain = plain
        self.watch = watch
        self._timeout_s = 0.0

    def settimeout(self, timeout_s: float) -> None:
        self._timeout_s = timeout_s

    def sendall(self, data: bytes) -> None:
        end = time.monotonic() + self._timeout_s
        rest = memoryview(data)
        while rest:
            rest = rest[self._move(self.plain.send, rest[:SEND_BYTES], end):]

    def recv_into(self, buffer: memoryview) -> int:
        return self._move(self.plain.recv_into, buffer, time.monotonic() + self._timeout_s)

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(_Reader(self))

    def close(self) -> None:
        self.plain.close()

    def _move(self, step: Callable[[memoryview], int], buffer: memoryview, end: float) -> int:
        since = time.monotonic()
        while (left_s := end - time.monotonic()) > 0:
            self.plain.settimeout(min(CHECK_PAUSE_S, left_s) if self.watch.has_others() else left_s)
            try:
                return step(buffer)
            except TimeoutError:
                if self.watch.has_others():
                    self.watch.check(since)
        raise TimeoutError("timed out")


class _Reader(io.RawIOBase):
    def __init__(self, source: WatchedSocket) -> None:
        self._source = source
        # http.client may close the socket before the body is read. It stays open as long as a file of it does.
        self._hold = source.plain.makefile("rb", buffering=0)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        return self._source.recv_into(buffer)

    def close(self) -> None:
        self._hold.close()
        super().close()


def connect_watched(connect: Callable[[float], http.client.HTTPConnection], watch: Watch,
                    timeout_s: float) -> http.client.HTTPConnection:
    """Returns a connection with a WatchedSocket."""
    connection = _connect_aside(connect, watch, timeout_s) if watch.has_others() else connect(timeout_s)
    connection.sock = WatchedSocket(connection.sock, watch)
    return connection


def _connect_aside(connect: Callable[[float], http.client.HTTPConnection], watch: Watch,
                   timeout_s: float) -> http.client.HTTPConnection:
    """Uses another thread, because nothing interrupts a DNS lookup."""
    made: concurrent.futures.Future[http.client.HTTPConnection] = concurrent.futures.Future()

    def run() -> None:
        try:
            made.set_result(connect(timeout_s))
        except Exception as error:
            made.set_exception(error)

    thread = threading.Thread(target=run, name="quorate-connect", daemon=True)
    try:
        thread.start()
    except RuntimeError:  # the interpreter is shutting down, or has no thread left
        return connect(timeout_s)
    try:
        watch.wait_for(thread, timeout_s)
    except BaseException:
        made.add_done_callback(lambda late: None if late.exception() else late.result().close())
        raise
    return made.result()
