"""Ports of the loopback interface that no other test gets, not even one in another process."""

import random
import socket

# Below the ports that the kernel gives to outgoing connections.
FIRST_PORT, LAST_PORT = 20_000, 32_000
MAX_ATTEMPTS = 1000


class Ports:
    """Its ports stay reserved until it is closed, also while nothing listens on them."""

    def __init__(self) -> None:
        self._reservations: list[socket.socket] = []

    def take(self) -> int:
        for _ in range(MAX_ATTEMPTS):
            port = random.randrange(FIRST_PORT, LAST_PORT)
            reservation = socket.socket(socket.AF_UNIX)
            with socket.socket() as probe:
                try:
                    reservation.bind(f"\0quorate-test-port-{port}")
                    probe.bind(("127.0.0.1", port))
                except OSError:
                    reservation.close()
                    continue
            self._reservations.append(reservation)
            return port
        raise RuntimeError("no free port")

    def close(self) -> None:
        for reservation in self._reservations:
            reservation.close()
        self._reservations.clear()


_UNTIL_EXIT = Ports()


def free_port() -> int:
    """Returns a port that stays reserved until this process ends."""
    return _UNTIL_EXIT.take()


def is_listening(port: int, host: str = "127.0.0.1") -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex((host, port)) == 0
