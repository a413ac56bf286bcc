"""A client that keeps writing beside a test, and remembers what was acknowledged."""

import threading
import time
import uuid
from collections.abc import Callable
from concurrent.futures import Future

from tests.harness.waiting import PATIENCE_S, eventually

# More than can be under way when a fault begins.
WRITES_OF_PROGRESS = 5


class WriteLoop:
    """`send` writes a new text, and returns the response if the write was acknowledged. `start` runs the loop in a
    thread."""

    def __init__(self, send: Callable[[str], str | None], start: Callable[[Callable[[], None]], Future[None]],
                 pause_s: float) -> None:
        # Each has the text that was written, and the response.
        self.acknowledged: list[tuple[str, str]] = []
        self._longest_wait_s = 0.0
        self._is_closed = threading.Event()
        self._thread = start(lambda: self._run(send, pause_s))

    def wait_for_progress(self, explain: Callable[[], object] | None = None) -> None:
        eventually(self.progress_from_now(), explain)

    def progress_from_now(self) -> Callable[[], bool]:
        """Returns a condition that holds once a write that began after this call has been acknowledged."""
        goal = len(self.acknowledged) + WRITES_OF_PROGRESS
        return lambda: len(self.acknowledged) >= goal

    def take_longest_wait_s(self) -> float:
        """Returns the longest time between two acknowledgements since the last call."""
        longest_s, self._longest_wait_s = self._longest_wait_s, 0.0
        return longest_s

    def close(self) -> None:
        self._is_closed.set()
        self._thread.result(PATIENCE_S)

    def _run(self, send: Callable[[str], str | None], pause_s: float) -> None:
        last = time.monotonic()
        while not self._is_closed.wait(pause_s):
            text = uuid.uuid4().hex
            if response := send(text):
                self.acknowledged.append((text, response))
                self._longest_wait_s = max(self._longest_wait_s, time.monotonic() - last)
                last = time.monotonic()
