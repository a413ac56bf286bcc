"""A writer that can run for hours: it deletes its old writes, but only once it has found them."""

import itertools
import threading
import time
from collections.abc import Callable
from typing import Protocol

PAUSE_S = 3
AUDITS_OF_A_WRITE = 10


class Store(Protocol):
    """Keeps names. Any call may fail, and a failed one may still take effect later."""

    def add(self, name: str) -> bool:
        """Returns whether the write was acknowledged."""

    def remove(self, names: list[str]) -> None: ...

    def read(self) -> set[str] | None:
        """Returns all names, or None after a failure."""


class SoakWriter:
    """Keeps each write for `keep_s`, so that it lives through a fault. Other threads may only read its counts."""

    def __init__(self, label: str, store: Store, keep_s: float, report: Callable[[str], None]) -> None:
        self.label, self.store, self._keep_s, self._report = label, store, keep_s, report
        self.acknowledged, self.longest_wait_s = 0, 0.0
        self.lost: set[str] = set()
        # The acknowledged names that must be in the store, and when each was written.
        self.live: dict[str, float] = {}
        self._numbers, self._last_acknowledged = itertools.count(), time.monotonic()

    def run(self, stopping: threading.Event) -> None:
        last_audit = time.monotonic()
        while not stopping.wait(PAUSE_S):
            self.write()
            if time.monotonic() - last_audit > self._keep_s / AUDITS_OF_A_WRITE:
                self.audit()
                last_audit = time.monotonic()

    def write(self) -> None:
        name = f"w{next(self._numbers):08}"
        if self.store.add(name):
            now = self.live[name] = time.monotonic()
            self.acknowledged += 1
            self.longest_wait_s = max(self.longest_wait_s, now - self._last_acknowledged)
            self._last_acknowledged = now

    def audit(self) -> None:
        """Looks for all live writes. Then it deletes the old ones, and those that were never acknowledged."""
        if (found := self.store.read()) is None:
            return
        self.check(found, "the store")
        oldest = time.monotonic() - self._keep_s
        self.live = {name: written for name, written in self.live.items() if written > oldest}
        if expired := found - self.live.keys():
            self.store.remove(sorted(expired))

    def check(self, found: set[str], place: str) -> None:
        if missing := self.live.keys() - found - self.lost:
            self.lost |= missing
            self._report(f"LOST: {place} lacks {len(missing)} writes of {self.label}: {' '.join(sorted(missing))}")

    def summary(self) -> str:
        return (f"{self.label}: {self.acknowledged} writes acknowledged, {len(self.lost)} lost; "
                f"the longest wait was {self.longest_wait_s:.0f} s")
