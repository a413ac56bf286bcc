"""Waits for a condition, with a limit."""

import os
import time
from collections.abc import Callable
from typing import TypeVar

# The limit for a machine that is busy with other things. What is waited for usually comes in a second or two.
PATIENCE_S = float(os.environ.get("QUORATE_TEST_PATIENCE_S", "90"))
# The pause between two attempts is a tenth of the time so far, within these bounds. A long wait then costs little.
MIN_PAUSE_S, MAX_PAUSE_S = 0.02, 0.1

Value = TypeVar("Value")


def wait_until(condition: Callable[[], Value], timeout_s: float = PATIENCE_S, poll_s: float | None = None) -> Value:
    """Returns the first value of `condition` that is true, or its last one once the time is over.

    `poll_s` fixes the pause between two attempts.
    """
    began = time.monotonic()
    while True:
        value = condition()
        waited_s = time.monotonic() - began
        if value or waited_s > timeout_s:
            return value
        time.sleep(min(max(waited_s / 10, MIN_PAUSE_S), MAX_PAUSE_S) if poll_s is None else poll_s)


def eventually(condition: Callable[[], Value | None], explain: Callable[[], object] | None = None,
               timeout_s: float = PATIENCE_S, poll_s: float | None = None) -> Value:
    """Returns the first value of `condition` that is true. Otherwise it fails with what `explain` returns, such as a
    log."""
    __tracebackhide__ = True
    if value := wait_until(condition, timeout_s, poll_s):
        return value
    raise AssertionError(f"It did not happen within {timeout_s:g} s.\n{explain() if explain else ''}")
