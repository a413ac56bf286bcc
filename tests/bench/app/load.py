"""The clients of the service. Each waits for a response before it sends its next request."""

import collections
import contextlib
import dataclasses
import os
import select
import socket
import statistics
import struct
import time

from tests.bench.app.service import random_bytes, receive, send
from tests.bench.rounds import processor_s, settle, share_priority
from tests.bench.servers import Site, descendants_of

MAX_RESPONSE_S = 500
FINALISTS = 3
# Noise does not explain a rate below this share of the best.
HOPELESS_SHARE = 0.6


@dataclasses.dataclass(frozen=True)
class Load:
    title: str
    path: bytes
    clients: int = 1
    body_bytes: int = 0
    # What one request adds to the rate.
    weight: int = 1


@dataclasses.dataclass(frozen=True)
class Burst:
    rate: float
    # The cores that were busy with the service and the servers, with the clients, and with delaying the links.
    server_cores: float = 0
    client_cores: float = 0
    relay_cores: float = 0


class Clients:
    def __init__(self, site: Site, port: int, address: str = "127.0.0.1") -> None:
        self.site, self.port, self.address = site, port, address
        self.requests = collections.Counter()

    def request(self, connection: socket.socket, path: bytes, body_bytes: int = 0) -> None:
        send(connection, b"POST %b HTTP/1.1\r\nHost: bank" % path, random_bytes(body_bytes) if body_bytes else b"")
        self.requests[path] += 1

    def connect(self, worker: int) -> socket.socket:
        connection = socket.create_connection((self.address, self.port))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # Python's own timeout would add a system call to each of ours.
        for limit in (socket.SO_RCVTIMEO, socket.SO_SNDTIMEO):
            connection.setsockopt(socket.SOL_SOCKET, limit, struct.pack("ll", MAX_RESPONSE_S, 0))
        self.request(connection, b"/worker/%d" % worker)
        return connection

    def ask(self, path: bytes, times: int = 1) -> bytes:
        """Returns the last response."""
        with self.connect(0) as connection:
            for _ in range(times):
                receive(connection)
                self.request(connection, path)
            return receive(connection)[1]

    def drive(self, connections: list[socket.socket], load: Load, seconds: float) -> float:
        """Returns the rate, from the first request to the last response."""
        waiting = {each.fileno(): each for each in connections}
        with select.epoll() as poller:
            began, count = time.monotonic(), 0
            for each in connections:
                poller.register(each, select.EPOLLIN)
                self.request(each, load.path, load.body_bytes)
            while waiting:
                events = poller.poll(MAX_RESPONSE_S)
                assert events, "the service does not respond"
                for ready, _ in events:
                    assert receive(waiting[ready])[0] == b"200"
                    count += load.weight
                    if time.monotonic() < began + seconds:
                        self.request(waiting[ready], load.path, load.body_bytes)
                    else:
                        poller.unregister(waiting.pop(ready))
            return count / (time.monotonic() - began)

    def burst(self, load: Load, workers: int, seconds: float) -> Burst:
        """With no time, each client sends one request."""
        with contextlib.ExitStack() as stack:
            connections = [stack.enter_context(self.connect(number % workers)) for number in range(load.clients)]
            for each in connections:
                receive(each)
            relay = {self.site.relay.pid} if self.site.relay else set()
            servers = set(descendants_of(os.getpid())) - relay
            share_priority(servers)
            if seconds:
                # Each worker prepares its statements.
                self.drive(connections[:workers], load, 0)
            before = [(pids, processor_s(pids)) for pids in (servers, [os.getpid()], relay)]
            began = time.monotonic()
            rate = self.drive(connections, load, seconds)
            elapsed = time.monotonic() - began
            return Burst(rate, *((processor_s(pids) - used) / elapsed for pids, used in before))

    def best_workers(self, load: Load, choices: list[int], seconds: float) -> int:
        """Tries the choices in order until one is far worse or two in a row gain nothing. Then repeats the best."""
        choices = list(dict.fromkeys(min(each, load.clients) for each in choices))
        if len(choices) == 1:
            return choices[0]
        settle(self.site)
        rates = {}

        def ranking() -> list[int]:
            means = {workers: statistics.mean(each) for workers, each in rates.items()}
            least = HOPELESS_SHARE * max(means.values())
            return sorted((each for each in means if means[each] >= least), key=means.get, reverse=True)
        for workers in choices:
            rates[workers] = [self.burst(load, workers, seconds).rate]
            if workers not in ranking() or ranking()[0] in list(rates)[:-2]:
                break
        for count in range(FINALISTS, 1, -1):
            rates = {workers: rates[workers] for workers in ranking()[:count]}
            if len(rates) == 1:
                break
            for workers in rates:
                rates[workers].append(self.burst(load, workers, seconds).rate)
        return ranking()[0]

    def audit(self) -> None:
        stored, sent = self.ask(b"/audit").decode(), str([self.requests[b"/transfer"], self.requests[b"/upload"]])
        assert stored == sent, f"the bank has {stored} transfers and uploads, but has acknowledged {sent}"
