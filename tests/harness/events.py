"""What the kernel knows of a server's progress. A test waits for these instead of sleeping for a guessed time."""

import os
import socket
from pathlib import Path
from typing import NamedTuple

from .process import Process
from .waiting import eventually

ESTABLISHED = "01"
# More than an idle server uses in several seconds, and than it needs to parse a request.
WORK_S = 0.1


class Queues(NamedTuple):
    """One end of a TCP connection, with the bytes that the other end has not acknowledged and those that nobody has
    read."""

    port: int
    other_port: int
    unacknowledged: int
    unread: int


def connections() -> list[Queues]:
    """Returns the ends of this network namespace's IPv4 connections."""
    rows = (line.split()[1:5] for line in Path("/proc/net/tcp").read_text().splitlines()[1:])
    return [Queues(*(int(number, 16) for number in (local[9:], remote[9:], *queues.split(":"))))
            for local, remote, state, queues in rows if state == ESTABLISHED]


def wait_read(client: socket.socket) -> None:
    """Waits until the server has read all that the client has sent."""
    ports = client.getsockname()[1], client.getpeername()[1]

    def is_read() -> bool:
        ends = {(end.port, end.other_port): end for end in connections()}
        return {ports, ports[::-1]} <= ends.keys() and ends[ports].unacknowledged == ends[ports[::-1]].unread == 0
    eventually(is_read, lambda: "The server does not read the request.")


def wait_closed(client: socket.socket) -> None:
    """Waits until the server has closed its end, without reading what it has sent."""
    ports = client.getpeername()[1], client.getsockname()[1]
    eventually(lambda: all((end.port, end.other_port) != ports for end in connections()),
               lambda: "The server keeps the connection.")


def wait_unread(port: int, count: int) -> None:
    """Waits until so many connections have sent something to a paused server's port."""
    eventually(lambda: sum(end.port == port and end.unread > 0 for end in connections()) >= count,
               lambda: f"Fewer than {count} requests wait at port {port}.")


def processor_seconds(server: Process) -> float:
    fields = Path(f"/proc/{server.process.pid}/stat").read_text().rsplit(") ", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def wait_working(server: Process, seconds: float = WORK_S) -> None:
    """Waits until it has used so much more processor time, which shows that a long statement runs."""
    goal = processor_seconds(server) + seconds
    server.wait_for(lambda: processor_seconds(server) >= goal, what=f"{seconds} s of work")


def memory_bytes(server: Process, field: str = "VmRSS") -> int:
    """VmHWM is the most that it has had."""
    lines = Path(f"/proc/{server.process.pid}/status").read_text().splitlines()
    return next(int(line.split()[1]) * 1024 for line in lines if line.startswith(field))
