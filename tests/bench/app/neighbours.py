"""Measures one request of the service while another keeps it busy."""

import concurrent.futures
import socket
import statistics
import time
from collections.abc import Callable

from tests.bench.app.load import Burst, Clients
from tests.bench.app.service import MB, receive

USUAL_TRANSFERS = 100


def transfer_s(clients: Clients, connection: socket.socket) -> float:
    began = time.monotonic()
    clients.request(connection, b"/transfer")
    assert receive(connection)[0] == b"200"
    return time.monotonic() - began


def transfers_beside(clients: Clients, work: Callable[[], float]) -> tuple[list[float], float]:
    """Returns the time of each transfer of one client, and the result of the work."""
    with clients.connect(1) as connection, concurrent.futures.ThreadPoolExecutor(1) as pool:
        receive(connection)
        transfer_s(clients, connection)
        running = pool.submit(work)
        times = [transfer_s(clients, connection)]
        while not running.done():
            times.append(transfer_s(clients, connection))
        return times, running.result()


def usual_transfers(clients: Clients) -> Burst:
    """The rate is the inverse of the median time."""
    with clients.connect(1) as connection:
        receive(connection)
        return Burst(1 / statistics.median(transfer_s(clients, connection) for _ in range(USUAL_TRANSFERS)))


def transfers_beside_copy(clients: Clients, megabytes: int) -> Burst:
    """The rate is the inverse of the median time."""
    times, _ = transfers_beside(clients, lambda: len(clients.ask(b"/file/%d" % megabytes)))
    return Burst(1 / statistics.median(times))


def download_beside_transfers(clients: Clients, port: int, megabytes: int) -> Burst:
    def download() -> float:
        with Clients(clients.site, port, clients.address).connect(0) as connection:
            receive(connection)
            began, buffer = time.monotonic(), bytearray(MB)
            clients.request(connection, b"/download/%d" % megabytes)
            first = connection.recv(MB)
            left = megabytes * MB - len(first.partition(b"\r\n\r\n")[2])
            while left:
                size = connection.recv_into(buffer)
                assert size, "the download was cut off"
                left -= size
            return megabytes / (time.monotonic() - began)
    return Burst(transfers_beside(clients, download)[1])
