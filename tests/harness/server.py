"""A process of `quorate serve` or `quorate witness`: where it listens, and whether it is ready."""

import contextlib
import http.client
import select
import ssl
import subprocess
import threading
import urllib.parse
from collections.abc import Iterable
from typing import IO, Any

from .process import Process
from .waiting import PATIENCE_S

ANNOUNCEMENT = "listening on "


def answers_ready(url: str, timeout_s: float = PATIENCE_S) -> bool:
    """Whether GET /readyz succeeds. It sends no secret, so it accepts every certificate."""
    parts = urllib.parse.urlsplit(url)
    if parts.scheme == "https":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(parts.netloc, timeout=timeout_s, context=context)
    else:
        connection = http.client.HTTPConnection(parts.netloc, timeout=timeout_s)
    with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
        connection.request("GET", parts.path + "/readyz")
        response = connection.getresponse()
        response.read()
        return response.status == 200
    return False


def discard(output: IO[str]) -> None:
    with output:
        output.read()


class ServerProcess(Process):
    """Its `url` comes from listen(), or from a subclass that chooses the port."""

    STOP_TIMEOUT_S = 40
    url: str

    def listen(self, command: Iterable[object]) -> Any:
        """Launches the command, and takes `url` from the first line that it prints. Returns self."""
        self.launch(command, stdout=subprocess.PIPE, text=True)
        output = self.process.stdout
        line = output.readline() if select.select([output], [], [], PATIENCE_S)[0] else ""
        assert line.startswith(ANNOUNCEMENT), f"the server did not start:\n{self.log()}"
        self.url = line.removeprefix(ANNOUNCEMENT).strip()
        # Nothing may block the server when nobody reads what it prints.
        threading.Thread(target=discard, args=[output], daemon=True).start()
        return self

    def is_ready(self) -> bool:
        return self.is_answering and answers_ready(self.url)

    def wait_ready(self, timeout_s: float = PATIENCE_S) -> None:
        self.wait_for(self.is_ready, timeout_s, "/readyz")
