"""Machines that fall silent, and what that may cost a client."""

import concurrent.futures
import contextlib
import time

from chaos.networks import run

ALLOWED_DELAY_S = 3
# Other tests can stall the whole machine, so a delay counts only if it is seen this often. An error counts at once.
MEASUREMENTS = 3


def drop_all_packets(host, policy="DROP"):
    for chain in ("INPUT", "OUTPUT"):
        run("ip", "netns", "exec", host.network.namespace(host.name), "iptables", "-w", "-P", chain, policy)


@contextlib.contextmanager
def dropping(host):
    """The host must be in a NamespaceNetwork."""
    drop_all_packets(host)
    try:
        yield
    finally:
        drop_all_packets(host, "ACCEPT")


@contextlib.contextmanager
def stopped(host):
    host.pause()
    try:
        yield
    finally:
        host.resume()


def seconds_of(work):
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def times_of(works):
    """Runs all at once, so that each meets the fault while it is new. Returns their seconds by name."""
    with concurrent.futures.ThreadPoolExecutor(len(works)) as threads:
        return dict(zip(works, threads.map(seconds_of, works.values()), strict=True))


def check_delays(measure):
    """`measure` returns the usual times, and those with a silent machine."""
    least = {}
    for _ in range(MEASUREMENTS):
        usual, disturbed = measure()
        delays = {name: round(seconds - usual[name], 2) for name, seconds in disturbed.items()}
        print("delays:", delays)
        least = {name: min(delay, least.get(name, delay)) for name, delay in delays.items()}
        if max(least.values()) < ALLOWED_DELAY_S:
            return
    raise AssertionError(least)
