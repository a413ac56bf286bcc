"""Measures a request's cost in the bytes that the server reads for it."""

import contextlib
import pathlib
import time
from collections.abc import Callable

import requests
from conftest import Server

from tests.harness.waiting import eventually

# An idle server still reads its timers and sockets.
IDLE_BYTES = 4096


def bytes_read(server: Server) -> int:
    return int(pathlib.Path(f"/proc/{server.process.pid}/io").read_text().split()[1])


def has_busy_thread(server: Server) -> bool:
    """A thread that waits for a processor or the disk is busy too."""
    for status in pathlib.Path(f"/proc/{server.process.pid}/task").glob("*/stat"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if status.read_text().rpartition(")")[2].split()[0] in "RD":
                return True
    return False


def is_idle(server: Server) -> bool:
    before = bytes_read(server)
    for _ in range(2):
        time.sleep(0.002)
        if has_busy_thread(server):
            return False
    return bytes_read(server) - before < IDLE_BYTES


def read_cost(server: Server, send: Callable[[], requests.Response]) -> tuple[int, requests.Response]:
    """First waits for what earlier writes leave to do, such as a checkpoint."""
    server.wait_caught_up()
    eventually(lambda: is_idle(server))
    before = bytes_read(server)
    response = send()
    cost = bytes_read(server) - before
    assert response.status_code == 200, response.text
    return cost, response
