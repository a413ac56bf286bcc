"""A receiver of webhooks on loopback, which records what it gets and responds as the test says."""

import base64
import dataclasses
import hashlib
import hmac
import http.server
import json
import threading
from collections.abc import Callable
from typing import Any

PATIENCE_S = 60


@dataclasses.dataclass
class Message:
    path: str
    headers: dict[str, str]
    body: bytes
    status: int = 0

    @property
    def id(self) -> str:
        return self.headers["webhook-id"]

    @property
    def payload(self) -> dict[str, Any]:
        return json.loads(self.body)

    @property
    def keys(self) -> list[int]:
        return [change["key"]["id"] for change in self.payload["data"].get("changes", [])]

    def is_signed_by(self, secret: str) -> bool:
        signed = f"{self.id}.{self.headers['webhook-timestamp']}.".encode() + self.body
        code = hmac.digest(base64.b64decode(secret.removeprefix("whsec_")), signed, hashlib.sha256)
        return self.headers["webhook-signature"] == "v1," + base64.b64encode(code).decode()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "Receiver"

    def do_POST(self) -> None:
        size = int(self.headers.get("Content-Length", 0))
        message = Message(self.path, {k.lower(): v for k, v in self.headers.items()}, self.rfile.read(size))
        if len(message.body) < size:
            return
        with self.server.changed:
            message.status = self.server.respond(message)
            self.server.messages.append(message)
            self.server.changed.notify_all()
        if message.status == Receiver.HANG:
            self.server.closing.wait()
            self.close_connection = True
            return
        self.send_response(message.status)
        self.send_header("Location", self.server.url + "/moved")
        if self.server.retry_after:
            self.send_header("Retry-After", str(self.server.retry_after))
        self.send_header("Content-Length", str(len(self.server.response_body)))
        self.end_headers()
        self.wfile.write(self.server.response_body)

    def do_GET(self) -> None:
        self.do_POST()

    def log_message(self, *_: object) -> None:
        pass


class Receiver(http.server.ThreadingHTTPServer):
    """`respond` returns the status for a message, or HANG. Use it in a `with`."""

    HANG = 0

    def __init__(self, port: int = 0) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.respond: Callable[[Message], int] = lambda _: 200
        self.response_body = b""
        self.retry_after = 0
        self.messages: list[Message] = []
        self.changed = threading.Condition()
        self.closing = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def server_close(self) -> None:
        self.closing.set()
        self.shutdown()
        super().server_close()

    def handle_error(self, *_: object) -> None:
        """Senders break connections off on purpose."""

    @property
    def accepted(self) -> list[Message]:
        """Those with a status of 200, without the repetitions of an id."""
        return list({message.id: message for message in self.messages if message.status == 200}.values())

    def wait(self, condition: Callable[[], object]) -> None:
        with self.changed:
            assert self.changed.wait_for(condition, PATIENCE_S), [(m.id, m.status) for m in self.messages[-20:]]

    def wait_accepted(self, count: int) -> list[Message]:
        self.wait(lambda: len(self.accepted) >= count)
        return self.accepted
