"""The project of ledger_app.py behind the packet gate, and outsiders that remember all that it has told them."""

import contextlib
import http.client
import select
import socket
import threading
import time
import uuid
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from tests.harness.commands import run
from tests.harness.machines import Lab, Machine
from tests.harness.machines.switch import GATEWAY
from tests.harness.waiting import PATIENCE_S, eventually
from tests.machines.stacks import STACKS
from tests.machines.writer import fetch

PORT, WEBHOOK_PORT = 7000, 7001
# No WAL bypasses FUSE with a cache on the machine's overlay.
STANDBY = "quorate run home --cache /disk/cache --service"
HOST = f"{STANDBY} {STACKS} --compose --sync response --import"
# The machine's own programs stand in for those of an image.
PROGRAMS = "/usr:/usr:ro, /usr/lib:/lib:ro, /usr/lib64:/lib64:ro"
NETWORK = "docker network create --ipv6 --subnet fd00:1::/64 proxy"
DEFINITION = f"""services:
  app:
    image: bare
    command: /usr/bin/python3 /data/app.py /data {GATEWAY}
    restart: always
    stop_signal: SIGKILL
    ports: ["{PORT}:{PORT}", "{PORT}:{PORT}/udp"]
    volumes: [./data:/data, {PROGRAMS}]
    networks: [proxy]
networks:
  proxy: {{external: true}}
"""
# A request is given up after the first, but a response still counts until the second has passed.
ATTEMPT_S, LATEST_RESPONSE_S = 0.5, 40


def ipv6_of(machine: Machine) -> str:
    return f"fd00::{machine.name[1:]}"


def prepare(machine: Machine) -> None:
    """Gives it the image and an IPv6 address, which a reboot takes again."""
    machine.run(f"""mkdir -p bare/bin; cp /usr/bin/busybox bare/bin; ln -sf busybox bare/bin/sh
docker image inspect bare >/dev/null 2>&1 || tar -C bare -c . | docker import - bare
ip address add {ipv6_of(machine)}/64 dev $(ip route show default | cut -d ' ' -f 5) nodad""")


def define(machine: Machine, name: str = "ledger", definition: str = DEFINITION) -> None:
    machine.put(f"{STACKS}/{name}/compose.yaml", definition)
    machine.put(f"{STACKS}/{name}/data/app.py", Path(__file__).with_name("ledger_app.py"))


def get(lab: Lab, address: str, path: str) -> str:
    def attempt():
        response = fetch(http.client.HTTPConnection(address, PORT, timeout=5), path)
        return None if response is None else [response]
    return lab.as_client(lambda: eventually(attempt, poll_s=0.1)).result(2 * PATIENCE_S)[0]


@dataclass(frozen=True)
class Channel:
    """`request` and `success` get the name in place of {}."""

    place: Callable[[], tuple[str, int]]
    request: str = "GET /add/{} HTTP/1.0\r\n\r\n"
    success: str = "kept {}"
    kind: int = socket.SOCK_STREAM

    def send(self, name: str) -> socket.socket:
        address, port = self.place()
        connection = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, self.kind)
        connection.settimeout(ATTEMPT_S)
        with contextlib.suppress(OSError):
            connection.connect((address, port))
            connection.send(self.request.format(name).encode())
        return connection


class Outsiders:
    """`told` has for each channel, and for "webhook", the names of which it has heard."""

    def __init__(self, lab: Lab, channels: dict[str, Channel]) -> None:
        self.told: dict[str, list[str]] = {title: [] for title in [*channels, "webhook"]}
        self._lab, self._channels = lab, channels
        self._is_closed = threading.Event()
        self._threads = [lab.as_client(self._receive_hooks)]

    def ask_once(self, title: str, name: str) -> None:
        self._threads.append(self._lab.as_client(lambda: self._ask(title, iter([name]))))

    def keep_asking(self) -> None:
        for title in self._channels:
            names = iter(lambda: uuid.uuid4().hex, None)
            self._threads.append(self._lab.as_client(lambda title=title, names=names: self._ask(title, names)))

    def wait_for_progress(self, explain: Callable[[], object]) -> None:
        goals = {title: len(names) + 3 for title, names in self.told.items()}
        eventually(lambda: all(len(self.told[title]) >= goal for title, goal in goals.items()),
                   lambda: f"{[title for title, goal in goals.items() if len(self.told[title]) < goal]}\n{explain()}",
                   2 * PATIENCE_S)

    def close(self) -> None:
        self._is_closed.set()
        for each in self._threads:
            each.result(PATIENCE_S)

    def _ask(self, title: str, names) -> None:
        channel, pending = self._channels[title], {}
        while not self._is_closed.wait(0.02):
            if name := next(names, None):
                pending[channel.send(name)] = name, time.monotonic() + LATEST_RESPONSE_S
            for each in readable(pending):
                name = pending.pop(each)[0]
                with each, contextlib.suppress(OSError):
                    if channel.success.format(name).encode() in each.recv(65536):
                        self.told[title].append(name)
            for each in [each for each, (_, end) in pending.items() if time.monotonic() > end]:
                del pending[each]
                each.close()
        for each in pending:
            each.close()

    def _receive_hooks(self) -> None:
        with socket.create_server((GATEWAY, WEBHOOK_PORT)) as listener:
            callers = [listener]
            while not self._is_closed.is_set():
                for each in readable(callers):
                    if each is listener:
                        callers.append(listener.accept()[0])
                        continue
                    callers.remove(each)
                    with each, contextlib.suppress(OSError):
                        self.told["webhook"] += each.recv(100).decode().split()[1:]
            for each in callers:
                each.close()


def readable(sockets) -> list[socket.socket]:
    poller, by_number = select.poll(), {each.fileno(): each for each in sockets}
    for number in by_number:
        poller.register(number, select.POLLIN)
    return [by_number[number] for number, _ in poller.poll(1000 * ATTEMPT_S)]


def add_ipv6_to_clients(lab: Lab) -> None:
    lab.as_client(lambda: run("ip", "address", "add", "fd00::fe/64", "dev", "bridge", "nodad")).result(PATIENCE_S)
