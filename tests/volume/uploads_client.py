"""A user of uploads_application.py, who remembers each request and its response."""

import contextlib
import dataclasses
import random
import socket
import threading
import time

from uploads_application import LEDGERS

CONNECT_S, RECONNECT_S = 1, 0.1
BURST = 4


@dataclasses.dataclass
class Request:
    verb: str
    ledger: str
    key: str
    sent_ns: int
    # These stay None without a response.
    life: int | None = None
    number: int | None = None
    answered_ns: int | None = None


class UploadsClient:
    """Keeps to one host, whether or not that owns the volume. Close it in any case."""

    def __init__(self, address, seed, pause_s):
        self.address, self.rng, self.pause_s = address, random.Random(seed), pause_s
        self.requests, self.removable = [], []
        self.is_over, self.has_response = threading.Event(), threading.Event()
        self.is_waiting = False
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self):
        while not self.is_over.wait(RECONNECT_S):
            with contextlib.suppress(OSError), socket.create_connection(self.address, CONNECT_S) as connection:
                while all(self.ask(connection) for _ in range(BURST)):
                    self.is_over.wait(self.rng.uniform(0, 2 * BURST * self.pause_s))
            self.is_waiting = False

    def next_request(self):
        if len(self.removable) > BURST and self.rng.random() < 0.2:
            added = self.removable.pop(self.rng.randrange(len(self.removable)))
            return Request("remove", added.ledger, added.key, time.monotonic_ns())
        return Request("add", self.rng.choice(list(LEDGERS)), self.rng.randbytes(8).hex(), time.monotonic_ns())

    def ask(self, connection):
        """Returns whether there was a response. It waits through any fault, since a late one counts too."""
        request, response = self.next_request(), b""
        self.requests.append(request)
        self.is_waiting = True
        connection.sendall(f"{request.verb} {request.ledger} {request.key}\n".encode())
        while not response.endswith(b"\n"):
            with contextlib.suppress(TimeoutError):
                if self.is_over.is_set() or not (received := connection.recv(100)):
                    return False
                response += received
        self.is_waiting = False
        request.answered_ns = time.monotonic_ns()
        request.life, request.number = map(int, response.split())
        self.has_response.set()
        if request.verb == "add":
            self.removable.append(request)
        return True

    def close(self):
        self.is_over.set()
        self.thread.join()
