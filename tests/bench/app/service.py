"""A bank as a web service: service DATABASE PORT ACCOUNTS [DIRECTORY OF UPLOADS].

Each worker is a process with one connection to the database. A client's first request, POST /worker/NUMBER, chooses its
worker, so one service can be measured with any number of them. HTTP is minimal, or it would hide the database's cost.
"""

import contextlib
import functools
import os
import pathlib
import random
import select
import socket
import subprocess
import sys
import tempfile

from tests.bench.bank import Bank, connect

READY = "The bank is open."
MB = 1_000_000
NOISE_BYTES, RECEIVE_BYTES, SMALL_FILE_BYTES = 32 * MB, 100_000, 2_000


@functools.cache
def noise() -> memoryview:
    return memoryview(os.urandom(NOISE_BYTES))


def random_bytes(size: int) -> memoryview:
    start = random.randrange(NOISE_BYTES - size)
    return noise()[start:start + size]


@functools.cache
def small_files(count: int) -> str:
    """Returns a directory beside the benchmark's data."""
    directory = tempfile.mkdtemp(dir=os.environ["QUORATE_BENCH_SITE"])
    for number in range(count):
        pathlib.Path(directory, str(number)).write_bytes(random_bytes(SMALL_FILE_BYTES))
    return directory


def send_download(connection: socket.socket, megabytes: int) -> None:
    connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % (megabytes * MB))
    for _ in range(megabytes):
        connection.sendall(random_bytes(MB))


def send(connection: socket.socket, first_line: bytes, body: bytes = b"") -> None:
    connection.sendall(b"%b\r\nContent-Length: %d\r\n\r\n%b" % (first_line, len(body), body))


def receive(connection: socket.socket) -> tuple[bytes, bytes]:
    """Returns the path or status of a message from `send`, and its body. Raises EOFError if the peer has closed."""
    message = b""
    while chunk := connection.recv(RECEIVE_BYTES):
        message += chunk
        head, separator, body = message.partition(b"\r\n\r\n")
        if separator and len(body) == int(head[head.rindex(b" "):]):
            return head.split(b" ", 2)[1], body
    raise EOFError


def handle(bank: Bank, path: bytes, body: bytes) -> object:
    match path.split(b"/")[1:]:
        case [b"transfer"]:
            return bank.transfer()
        case [b"balances", count]:
            return [bank.read() for _ in range(int(count))]
        case [b"upload"]:
            return bank.upload(body)
        case [b"file", megabytes]:
            return bank.store_file(random_bytes(MB) for _ in range(int(megabytes)))
        case [b"rsync", count]:
            copy = f"{bank.uploads}/{random.randbytes(16).hex()}"
            return subprocess.run(["rsync", "-a", f"{small_files(int(count))}/", copy], check=True).returncode
        case [b"audit"]:
            return bank.audit()
    raise ValueError(path)


def work(bank: Bank, parent: socket.socket) -> None:
    """Serves the clients that the parent passes on, until the parent ends."""
    clients, poller = {}, select.epoll()
    poller.register(parent, select.EPOLLIN)
    while True:
        for ready, _ in poller.poll():
            if ready in clients:
                try:
                    path, body = receive(clients[ready])
                    if path.startswith(b"/download/"):
                        send_download(clients[ready], int(path.rpartition(b"/")[2]))
                    else:
                        send(clients[ready], b"HTTP/1.1 200 OK", b"%a" % (handle(bank, path, body),))
                except (EOFError, ConnectionError):
                    poller.unregister(ready)
                    clients.pop(ready).close()
            elif passed := socket.recv_fds(parent, 1, 1)[1]:
                client = clients[passed[0]] = socket.socket(fileno=passed[0])
                poller.register(client, select.EPOLLIN)
                send(client, b"HTTP/1.1 200 OK")
            else:
                return


def serve(database: str, port: str, accounts: str, uploads: str | None = None) -> None:
    with connect(database) as connection:
        Bank(connection, int(accounts), uploads).create()
    listener, workers = socket.create_server((os.environ.get("QUORATE_BENCH_LISTEN", "127.0.0.1"), int(port))), {}
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    print(READY, flush=True)
    while True:
        with listener.accept()[0] as client, contextlib.suppress(EOFError):
            worker, _ = receive(client)
            if worker not in workers:
                workers[worker], parent = socket.socketpair()
                if os.fork() == 0:
                    break
                parent.close()
            socket.send_fds(workers[worker], [b"c"], [client.fileno()])
    # Only a new worker gets here.
    for inherited in (listener, *workers.values()):
        inherited.close()
    with connect(database) as connection:
        work(Bank(connection, int(accounts), uploads), parent)


if __name__ == "__main__":
    serve(*sys.argv[1:])
