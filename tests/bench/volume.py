"""Measures one service on a local file, on an exclusive mount, and on a volume in both of its modes."""

import argparse
import contextlib
import functools
import pathlib
import selectors
import socket
import subprocess
import sys
import tempfile
import time

from tests.bench.bank import compare
from tests.bench.bank_service import READS, READS_PER_REQUEST, READY, TRANSFER

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "volume"))

from volumes import LEASH, LONG_LEASE_MS, PATIENCE_S, Cluster, Host, Mount, free_ports, urls_of

LOCAL, MOUNT, COMMIT, RESPONSE = "local file", "exclusive mount", "`--sync commit`", "`--sync response`"
# The request, and the number of clients.
LOADS = {"reads by key": (READS, 1), "transfers, 1 client": (TRANSFER, 1), "transfers, 32 clients": (TRANSFER, 32)}
GOALS = (("reads by key", COMMIT, LOCAL, 0.8), ("transfers, 1 client", COMMIT, MOUNT, 1),
         ("transfers, 32 clients", RESPONSE, MOUNT, 3))


def start_services(stack: contextlib.ExitStack, cluster: Cluster, accounts: int) -> dict[str, int]:
    """Returns their ports."""
    def service(directory: object, port: int) -> list[str]:
        return [sys.executable, "-m", "tests.bench.bank_service", f"{directory}/bank", str(port), str(accounts)]

    urls, folder = urls_of(cluster), cluster.folder
    (local, mounted), (direct, _), (public, private) = (free_ports(cluster) for _ in range(3))
    process = stack.enter_context(subprocess.Popen([*LEASH, *service(folder, local)], stdout=subprocess.PIPE))
    stack.callback(process.kill)
    assert READY.encode() in process.stdout.readline()
    for each in (
        Mount(urls, folder, "mount", "--database", "bank", "--exclusive", "--lease-ms", LONG_LEASE_MS,
              "--", *service(folder / "mount", mounted)),
        Host(urls, folder, "commit", "commit", command=service("{dir}", direct)),
        Host(urls, folder, "response", "response", "--sync", "response", "--port", f"127.0.0.1:{public}:{private}",
             command=service("{dir}", private)),
    ):
        stack.enter_context(contextlib.closing(each)).start().wait_log(READY)
    return {LOCAL: local, MOUNT: mounted, COMMIT: direct, RESPONSE: public}


def rate_of(port: int, request: bytes, clients: int, seconds: float) -> float:
    """Each client waits for a response before it sends its next request."""
    with contextlib.ExitStack() as stack, selectors.DefaultSelector() as selector:
        sockets = [stack.enter_context(socket.create_connection(("127.0.0.1", port), PATIENCE_S))
                   for _ in range(clients)]
        sockets[-1].sendall(request)
        assert sockets[-1].recv(1) == request
        began, count = time.monotonic(), 0
        for each in sockets:
            selector.register(each, selectors.EVENT_READ)
            each.sendall(request)
        while selector.get_map():
            ready = [key.fileobj for key, _ in selector.select(PATIENCE_S)]
            assert ready, "the service does not respond"
            for each in ready:
                assert each.recv(1) == request
                count += READS_PER_REQUEST if request == READS else 1
                if time.monotonic() < began + seconds:
                    each.sendall(request)
                else:
                    selector.unregister(each)
        return count / (time.monotonic() - began)


def measure(ports: dict[str, int], rounds: int, seconds: float) -> None:
    print("| per second | " + " | ".join(ports) + " |\n|---|" + "--:|" * len(ports))
    rates = {}
    for title, load in LOADS.items():
        runs = {name: functools.partial(rate_of, port, *load, seconds) for name, port in ports.items()}
        rates[title] = compare(title, runs, rounds)
    print("\n| load | compared | ratio | goal |\n|---|---|--:|--:|")
    for title, volume, other, goal in GOALS:
        print(f"| {title} | {volume} to {other} | {rates[title][volume] / rates[title][other]:.2f} | {goal} |")


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench volume", description=__doc__)
    for name, default in (("rounds", 5), ("seconds", 1.0), ("accounts", 200_000)):
        parser.add_argument(f"--{name}", type=type(default), default=default, help=f"default: {default}")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(folder)))
        for node in cluster:
            node.niceness = 0
        cluster.start().leader()
        measure(start_services(stack, cluster, options.accounts), options.rounds, options.seconds)


if __name__ == "__main__":
    main()
