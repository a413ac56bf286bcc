"""A client outside the machines that keeps writing, to the nodes and to deploy/uploads.py on a volume."""

import collections
import http.client
import json
import ssl
from collections.abc import Callable
from typing import Any

from tests.harness.machines import Lab, Machine
from tests.harness.waiting import PATIENCE_S, eventually
from tests.harness.write_loop import WriteLoop

NODE_PORT, UPLOADS_PORT = 8080, 8001
ATTEMPT_S, PAUSE_S = 1, 0.1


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
        self._loops = {"rows": self._start(self._insert), "uploads": self._start(self._upload)}

    def wait_for_progress(self) -> None:
        progress = {kind: loop.progress_from_now() for kind, loop in self._loops.items()}

        def stalled() -> list[str]:
            return [kind for kind, has_progressed in progress.items() if not has_progressed()]

        eventually(lambda: not stalled(), lambda: f"The {' and the '.join(stalled())} have stalled.")

    def check(self, node: Machine, owner: Machine) -> None:
        """All that was acknowledged is in the node's own replica, and in the owner's application."""
        rows, uploads = (list(loop.acknowledged) for loop in self._loops.values())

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
        waits = ", ".join(f"{loop.take_longest_wait_s():.1f} s for {kind}" for kind, loop in self._loops.items())
        self._lab.note(f"{node.name} has all {len(rows)} acknowledged rows, and {owner.name} all {len(uploads)} "
                       f"uploads. The longest waits since the last check: {waits}")

    def close(self) -> None:
        for loop in self._loops.values():
            loop.close()

    def _start(self, send: Callable[[str, str], str | None]) -> WriteLoop:
        addresses = collections.deque(self._addresses)

        def send_or_rotate(text: str) -> str | None:
            if not (response := send(addresses[0], text)):
                addresses.rotate(-1)
            return response

        return WriteLoop(send_or_rotate, self._lab.as_client, PAUSE_S)

    def _insert(self, address: str, text: str) -> str | None:
        statement = {"sql": "INSERT INTO greeting VALUES (?)", "params": [text]}
        return self._ask_node(address, "/v1/transactions", {"statements": [statement]})

    def _upload(self, address: str, text: str) -> str | None:
        return fetch(http.client.HTTPConnection(address, UPLOADS_PORT, timeout=ATTEMPT_S), "/", text)

    def _ask_node(self, address: str, path: str, body: dict[str, Any]) -> str | None:
        connection = http.client.HTTPSConnection(address, NODE_PORT, timeout=ATTEMPT_S, context=self._tls)
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"}
        return fetch(connection, path, json.dumps(body), **headers)
