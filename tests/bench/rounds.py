"""Measures targets in alternating bursts, under equal conditions, and prints their rates and ratios."""

import contextlib
import os
import pathlib
import random
import statistics
import time
from collections.abc import Callable, Iterable
from typing import TypeVar

from tests.bench.servers import Site, descendants_of, wait_until

Result = TypeVar("Result")
QUIET_S, MAX_SETTLE_S = 0.03, 3
RATIO_COLUMNS = ("ratio", "quartiles of the rounds", "goal")


def processor_s(pids: Iterable[int]) -> float:
    total = 0.0
    for pid in pids:
        with contextlib.suppress(OSError):
            # The result of clock_getcpuclockid(3), which Python lacks.
            total += time.clock_gettime(~pid << 3 | 2)
    return total


def share_priority(pids: Iterable[int]) -> None:
    """Each process of PostgreSQL starts a session, and so loses the priority of ours: see "autogroup" in sched(7)."""
    for pid in pids:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            ours, theirs = (pathlib.Path(f"/proc/{each}/autogroup") for each in ("self", pid))
            niceness = ours.read_text().rpartition(" ")[2]
            if niceness and theirs.read_text().rpartition(" ")[2] != niceness:
                theirs.write_text(niceness)


def settle(site: Site) -> None:
    """Lets deferred work finish, which would otherwise slow down the next target."""
    pids = descendants_of(os.getpid())
    share_priority(pids)

    def is_quiet() -> bool:
        before = processor_s(pids)
        time.sleep(QUIET_S)
        return processor_s(pids) - before < QUIET_S / 3
    wait_until(is_quiet, MAX_SETTLE_S, 0)
    site.flush()


def alternate(site: Site, bursts: dict[str, Callable[[], Result]], rounds: int) -> dict[str, list[Result]]:
    results = {name: [] for name in bursts}
    for _ in range(rounds):
        for name in random.sample(list(bursts), len(bursts)):
            settle(site)
            results[name].append(bursts[name]())
    return results


def ratio_cells(ours: list[float], theirs: list[float]) -> tuple[str, str]:
    """Compares means, since the median of short bursts would leave out those with a checkpoint."""
    ratios = [above / below for above, below in zip(ours, theirs, strict=True)]
    quartiles = statistics.quantiles(ratios, method="inclusive") if len(ratios) > 1 else []
    return f"{sum(ours) / sum(theirs):.2f}", ", ".join(f"{each:.2f}" for each in quartiles)


def print_row(*cells: object) -> None:
    print("| " + " | ".join(map(str, cells)) + " |", flush=True)


def print_head(title: str, *columns: str) -> None:
    print()
    print_row(title, *columns)
    print("|---|" + "--:|" * len(columns))
