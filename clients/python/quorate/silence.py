"""Tells a silent node from one that works long on a request, by probes beside that request.

A node counts as silent only while another one responds: otherwise the fault may be the client's, and there is nowhere
to go. A probe has no login.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import math
import threading
import time
from collections.abc import Callable, Sequence

IDENTITY_PATH = "/v1/cluster/identity"
CHECK_PAUSE_S = 0.1
# A healthy node responds to a probe within this time.
PROMPT_S = 0.25
SILENCE_S = 1.0
# For a request that no other node can take over. A node that has only stalled may still finish it.
FINAL_SILENCE_S = 30.0
SILENCE_MEMORY_S = 60.0
PROBE_S = 2.0
MAX_PROBE_BYTES = 1 << 16


def identity_in(body: bytes) -> str | None:
    """The cluster's id and branch, from a response to IDENTITY_PATH."""
    try:
        shown = json.loads(body)
        return f"{shown['cluster_id']}/{shown['branch']}"
    except (ValueError, KeyError, TypeError):
        return None


class Pulse:
    """The signs of life at one URL. Thread-safe. With an `identity`, only a server that shows it counts."""

    def __init__(self, connect: Callable[[float], http.client.HTTPConnection], prefix: str,
                 identity: str | None) -> None:
        self._connect = connect
        self._prefix = prefix
        self._probe: threading.Thread | None = None
        self.identity = identity
        self.heard_at = self.silent_at = -math.inf

    def is_silent(self) -> bool:
        return self.silent_at > max(self.heard_at, time.monotonic() - SILENCE_MEMORY_S)

    def probe(self) -> threading.Thread:
        """Starts one, unless one is under way."""
        thread = self._probe
        if thread is None or not thread.is_alive():
            thread = threading.Thread(target=self._ask, name="quorate-probe", daemon=True)
            with contextlib.suppress(RuntimeError):  # the interpreter is shutting down, or has no thread left
                thread.start()
            self._probe = thread
        return thread

    def _ask(self) -> None:
        with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(self._connect(PROBE_S)) as way:
            way.request("GET", self._prefix + IDENTITY_PATH)
            with way.getresponse() as response:
                if self.identity in (None, identity_in(response.read(MAX_PROBE_BYTES))):
                    self.heard_at = time.monotonic()


class Watch:
    """Watches one request. `pulses` are those of all nodes."""

    def __init__(self, own: Pulse, pulses: Sequence[Pulse]) -> None:
        self._own = own
        self._pulses = pulses
        self._doubted_at = -math.inf
        self.limit_s = SILENCE_S

    def has_others(self) -> bool:
        return len(self._pulses) > 1

    def check(self, waiting_since: float) -> None:
        """Sends the probes that are due. Raises ConnectionError once the node has been silent for `limit_s`."""
        # Another request may have found it out.
        is_left = self._own.is_silent() and any(each.heard_at > self._own.silent_at for each in self._pulses)
        if is_left and self.limit_s == SILENCE_S:
            raise ConnectionError("it does not respond")
        now = time.monotonic()
        alive_at = max(waiting_since, self._own.heard_at)
        if alive_at >= self._doubted_at:
            # Once the work is known to be long, a probe each second is enough.
            if now < alive_at + (PROMPT_S if self._doubted_at == -math.inf else SILENCE_S):
                return
            self._doubted_at = now
        self._own.probe()
        # With this head start, a node that is only far away responds before the others do.
        if now < self._doubted_at + PROMPT_S:
            return
        others = [each for each in self._pulses if each is not self._own]
        if all(each.heard_at < self._doubted_at for each in others):
            for each in others:
                each.probe()
        elif now >= self._doubted_at - PROMPT_S + self.limit_s:
            self._own.silent_at = now
            raise ConnectionError("it does not respond")

    def wait_for(self, thread: threading.Thread, timeout_s: float) -> None:
        """Raises as `check` does, or TimeoutError."""
        since = time.monotonic()
        while thread.is_alive():
            if (left_s := since + timeout_s - time.monotonic()) <= 0:
                raise TimeoutError("timed out")
            self.check(since)
            thread.join(min(CHECK_PAUSE_S, left_s))

    def confirm(self, within_s: float, timeout_s: float) -> None:
        """Waits for a probe, unless the node has responded so recently. Raises OSError if it must not be used."""
        since = time.monotonic() - within_s
        if self._own.heard_at < since:
            self.wait_for(self._own.probe(), timeout_s)
        if self._own.heard_at < since and self._own.identity is not None:
            raise ConnectionError("it has not shown that it belongs to the cluster")
