"""A client outside the machines that keeps writing, to the nodes and to deploy/uploads.py on a volume."""

import http.client
import itertools
import json
import ssl
import threading
import time
import uuid
from collections.abc import Callable
from typing import Any

from tests.harness.machines import Lab, Machine
from tests.harness.waiting import PATIENCE_S, eventually

NODE_PORT, UPLOADS_PORT = 8080, 8001
ATTEMPT_S, PAUSE_S = 1, 0.1
# More than can be under way when a fault begins.
WRITES_OF_PROGRESS = 5


def fetch(connection: http.client.HTTPConnection, path: str, body: str | None = None, **headers: str) -> str | None:
    """Sends a POST if there is a body. Returns the response's body if its status is 200."""
    try:
        connection.request("POST" if body else "GET", path, body, headers)
        response = connection.getresponse()
        return response.read().decode() if response.status == 200 else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


class Writer:
    """Writes until it is closed, and remembers what was acknowledged. It tries the next machine after a failure."""

    def __init__(self, lab: Lab, admin: Machine) -> None:
        self._lab, self._addresses = lab, [machine.address for machine in lab.machines]
        self._tls = ssl.create_default_context(cadata=admin.run("cat $QUORATE_CA"))
        self._token = admin.run("echo $QUORATE_TOKEN").strip()
        self._is_closed = threading.Event()
        # Each has the text that was written, and the response.
        self._rows: list[tuple[str, str]] = []
        self._uploads: list[tuple[str, str]] = []
        self._longest_wait_s = {"rows": 0.0, "uploads": 0.0}
        self._threads = [lab.as_client(lambda: self._write("rows", self._insert, self._rows)),
                         lab.as_client(lambda: self._write("uploads", self._upload, self._uploads))]

    def wait_for_progress(self) -> None:
        rows, uploads = len(self._rows), len(self._uploads)
        eventually(lambda: min(len(self._rows) - rows, len(self._uploads) - uploads) >= WRITES_OF_PROGRESS,
                   lambda: f"{len(self._rows) - rows} more rows, and {len(self._uploads) - uploads} more uploads")

    def check(self, node: Machine, owner: Machine) -> None:
        """All that was acknowledged is in the node's own replica, and in the owner's application."""
        rows, uploads = list(self._rows), list(self._uploads)

        def lost_rows() -> set[str]:
            index = json.loads(rows[-1][1])["index"]
            query = {"sql": "SELECT text FROM greeting", "consistency": "local", "min_index": index}
            result = json.loads(eventually(lambda: self._ask_node(node.address, "/v1/query", query)))
            return {text for text, _ in rows} - {text for text, in result["rows"]}

        def lost_uploads() -> list[str]:
            return [path for text, path in uploads if text != fetch(
                http.client.HTTPConnection(owner.address, UPLOADS_PORT, timeout=PATIENCE_S), path.strip())]

        assert not self._lab.as_client(lost_rows).result(2 * PATIENCE_S)
        assert not self._lab.as_client(lost_uploads).result(2 * PATIENCE_S)
        waits = ", ".join(f"{seconds:.1f} s for {kind}" for kind, seconds in self._longest_wait_s.items())
        self._lab.note(f"{node.name} has all {len(rows)} acknowledged rows, and {owner.name} all {len(uploads)} "
                       f"uploads. The longest waits since the last check: {waits}")
        self._longest_wait_s = dict.fromkeys(self._longest_wait_s, 0.0)

    def close(self) -> None:
        self._is_closed.set()
        for thread in self._threads:
            thread.result(PATIENCE_S)

    def _write(self, kind: str, send: Callable[[str, str], str | None], acknowledged: list[tuple[str, str]]) -> None:
        addresses = itertools.cycle(self._addresses)
        address, last = next(addresses), time.monotonic()
        while not self._is_closed.wait(PAUSE_S):
            text = uuid.uuid4().hex
            if response := send(address, text):
                acknowledged.append((text, response))
                self._longest_wait_s[kind] = max(self._longest_wait_s[kind], time.monotonic() - last)
                last = time.monotonic()
            else:
                address = next(addresses)

    def _insert(self, address: str, text: str) -> str | None:
        statement = {"sql": "INSERT INTO greeting VALUES (?)", "params": [text]}
        return self._ask_node(address, "/v1/transactions", {"statements": [statement]})

    def _upload(self, address: str, text: str) -> str | None:
        return fetch(http.client.HTTPConnection(address, UPLOADS_PORT, timeout=ATTEMPT_S), "/", text)

    def _ask_node(self, address: str, path: str, body: dict[str, Any]) -> str | None:
        connection = http.client.HTTPSConnection(address, NODE_PORT, timeout=ATTEMPT_S, context=self._tls)
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"}
        return fetch(connection, path, json.dumps(body), **headers)
