"""The nodes that a client may use: those that it was given, and those that it has learned."""

from __future__ import annotations

import contextlib
import json
import math
import re
import ssl
import time
from collections.abc import Mapping, Sequence
from typing import Any

from .errors import Error
from .nodes import Deadline, Node
from .silence import IDENTITY_PATH, PROBE_S, Pulse, identity_in

LEARNING_PAUSE_S = 10.0
# While only one node is known, as when the others are about to join.
LONE_LEARNING_PAUSE_S = 1.0
MAX_LEARNED = 64


class Members:
    """Thread-safe. It learns only with `learning_headers`, which have the login."""

    def __init__(self, urls: Sequence[str], tls: ssl.SSLContext, learning_headers: Mapping[str, str] | None) -> None:
        if not urls:
            raise ValueError("urls must name at least one node. Pass them, or set QUORATE_URL")
        self._tls = tls
        self._headers = learning_headers
        self._pulses: list[Pulse] = []
        self._given = [Node(url, tls, self._pulses) for url in urls]
        self._pulses += [node.pulse for node in self._given]
        # A login that TLS has protected stays protected.
        has_tls = any(url.lower().startswith("https:") for url in urls)
        self._allowed = re.compile(("https" if has_tls else "https?") + r"://[^/?#@\s]+")
        self._asked_at = -math.inf
        self.nodes = self._given

    def learn_when_due(self, source: Node) -> None:
        """Asks a node that has just responded. After a failure, the members stay as they are."""
        pause_s = LEARNING_PAUSE_S if len(self.nodes) > 1 else LONE_LEARNING_PAUSE_S
        if self._headers is None or time.monotonic() < self._asked_at + pause_s:
            return
        self._asked_at = time.monotonic()
        deadline = Deadline(PROBE_S)
        with contextlib.suppress(Error, ValueError, KeyError, TypeError):
            with source.post(IDENTITY_PATH, {}, None, deadline) as response:
                identity = response.json(identity_in)
            if identity is not None and source.pulse.identity in (None, identity):
                with source.post("/v1/cluster", self._headers, None, deadline) as response:
                    self._take(identity, response.json(json.loads))

    def _take(self, identity: str, cluster: Mapping[str, Any]) -> None:
        known = {node.url: node for node in self.nodes if node.pulse.identity == identity}
        urls = [node["url"] for node in cluster["nodes"] if "url" in node]
        # Only a leader's complete list shows that a URL is no member's any more.
        if cluster["source"] != cluster["leader"] or len(urls) < len(cluster["nodes"]):
            urls += known
        given = {node.url.rstrip("/") for node in self._given}
        urls = [url for url in dict.fromkeys(urls) if url not in given and self._allowed.fullmatch(url)]
        learned = [known.get(url) or Node(url, self._tls, self._pulses, identity) for url in urls[:MAX_LEARNED]]
        self.nodes = [*self._given, *learned]
        self._pulses[:] = [node.pulse for node in self.nodes]
