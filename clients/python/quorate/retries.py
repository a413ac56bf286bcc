"""When a request is repeated, where, and how soon.

It is repeated if no complete response came in time, if the error is retryable, or if the server failed and does not
know the outcome. Any other response is final. The next node is tried at once, because a single one may be down. There
is a pause after each round through all nodes, and whenever a node is overloaded. Untrusted certificates end the first
round.

All attempts of a write have the same Idempotency-Key, so it takes effect once.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

from .errors import UNTRUSTED, Error
from .members import Members
from .nodes import Deadline, Node

T = TypeVar("T")

PAUSE_STEP_S = 0.1
LONGEST_PAUSE_S = 1.0
OVERLOADED = 429
# An attempt that the deadline cuts short would leave the outcome unknown.
LAST_ATTEMPT_S = 0.5


class Retries:
    """Calls that any of the nodes can serve. Thread-safe. They begin with the node that last worked."""

    def __init__(self, members: Members, attempt_timeout_s: float) -> None:
        self.members = members
        self._attempt_timeout_s = attempt_timeout_s
        self._preferred = random.choice(members.nodes)

    def run(self, attempt: Callable[[Node, Deadline], T], deadline: Deadline) -> T:
        """The result of the first attempt that succeeds. The outcome of an error covers all attempts."""
        may_be_applied = False
        refusal: Error | None = None
        for count, node in enumerate(self.nodes_in_turn(), 1):
            try:
                timeout_s = min(self._attempt_timeout_s, deadline.remaining_s())
                result = attempt(node, Deadline(timeout_s))
                self._preferred = node
                self.members.learn_when_due(node)
                return result
            except Error as error:
                may_be_applied = may_be_applied or error.outcome == "unknown"
                refusal = error if error.status is not None else refusal
                is_certain = refusal is not None and not may_be_applied
                pause_s = self.pause_s(error, count)
                is_late = pause_s + (LAST_ATTEMPT_S if is_certain else 0) >= deadline.remaining_s()
                is_hopeless = error.code == UNTRUSTED and count >= len(self.members.nodes)
                if is_hopeless or not is_repeated(error) or is_late:
                    if may_be_applied and error.outcome == "not_applied":
                        error.outcome = "unknown"
                    # A refusal says more than a node that cannot be reached.
                    if refusal is not None and refusal is not error and is_certain and is_late:
                        raise refusal from error
                    raise
            time.sleep(pause_s)
        raise AssertionError

    def nodes_in_turn(self) -> Iterator[Node]:
        """Endless rounds, which begin with the node that last worked. Silent nodes are left out until they respond."""
        while True:
            nodes, preferred = self.members.nodes, self._preferred
            first = nodes.index(preferred) if preferred in nodes else 0
            nodes = [*nodes[first:], *nodes[:first]]
            yield from [node for node in nodes if not node.pulse.is_silent()] or nodes
            for node in nodes:
                if node.pulse.is_silent():
                    node.pulse.probe()

    def pause_s(self, error: Error, attempts: int) -> float:
        """How long to wait after so many attempts, of which the last one ended with `error`."""
        rounds, tried = divmod(attempts, len(self.members.nodes))
        if tried != 0 and error.status != OVERLOADED:
            return 0
        spread_s = max(error.retry_after_s, min(rounds * PAUSE_STEP_S, LONGEST_PAUSE_S))
        # Random, so that clients which failed together do not return together.
        return error.retry_after_s + random.random() * spread_s


def is_repeated(error: Error) -> bool:
    has_failed = error.status is not None and error.status >= 500
    return error.retryable or (has_failed and error.outcome == "unknown")
