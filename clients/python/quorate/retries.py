"""When a request is repeated, where, and how soon.

It is repeated if no complete response came in time, if the error is retryable, or if the server failed and does not
know the outcome. Any other response is final. The next node is tried at once, because a single one may be down. There
is a pause after each round through all nodes, and whenever a node is overloaded. Untrusted certificates end the first
round.

All attempts of a write have the same Idempotency-Key, so it takes effect once.
"""

from __future__ import annotations

import itertools
import random
import time
from collections.abc import Callable, Sequence
from typing import TypeVar

from .errors import UNTRUSTED, Error
from .nodes import Deadline, Node

T = TypeVar("T")

PAUSE_STEP_S = 0.1
LONGEST_PAUSE_S = 1.0
OVERLOADED = 429


class Retries:
    """Calls that any of the nodes can serve. Thread-safe. They begin with the node that last worked."""

    def __init__(self, nodes: Sequence[Node], attempt_timeout_s: float) -> None:
        self._nodes = nodes
        self._attempt_timeout_s = attempt_timeout_s
        self._preferred = random.randrange(len(nodes))

    def run(self, attempt: Callable[[Node, Deadline], T], deadline: Deadline) -> T:
        """The result of the first attempt that succeeds. The outcome of an error covers all attempts."""
        first = self._preferred
        may_be_applied = False
        for count in itertools.count(1):
            position = (first + count - 1) % len(self._nodes)
            try:
                timeout_s = min(self._attempt_timeout_s, deadline.remaining_s())
                result = attempt(self._nodes[position], Deadline(timeout_s))
                self._preferred = position
                return result
            except Error as error:
                may_be_applied = may_be_applied or error.outcome == "unknown"
                pause_s = self.pause_s(error, count)
                is_hopeless = error.code == UNTRUSTED and count >= len(self._nodes)
                if is_hopeless or not is_repeated(error) or pause_s >= deadline.remaining_s():
                    if may_be_applied and error.outcome == "not_applied":
                        error.outcome = "unknown"
                    raise
            time.sleep(pause_s)
        raise AssertionError

    def nodes_in_order(self) -> list[Node]:
        """All nodes, beginning with the one that last worked."""
        first = self._preferred
        return [*self._nodes[first:], *self._nodes[:first]]

    def pause_s(self, error: Error, attempts: int) -> float:
        """How long to wait after so many attempts, of which the last one ended with `error`."""
        rounds, tried = divmod(attempts, len(self._nodes))
        if tried != 0 and error.status != OVERLOADED:
            return 0
        spread_s = max(error.retry_after_s, min(rounds * PAUSE_STEP_S, LONGEST_PAUSE_S))
        # Random, so that clients which failed together do not return together.
        return error.retry_after_s + random.random() * spread_s


def is_repeated(error: Error) -> bool:
    has_failed = error.status is not None and error.status >= 500
    return error.retryable or (has_failed and error.outcome == "unknown")
