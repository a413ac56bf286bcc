"""Calls to one database of a cluster, with their login, their retries and their idempotency keys."""

from __future__ import annotations

import threading
import uuid
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from .errors import Error
from .nodes import Deadline, Method, Node
from .retries import Retries, is_repeated
from .values import from_json, to_json

# The server gets a little less time than the client waits, because it can say what was wrong.
SERVER_MS_PER_S = 900
MAX_SERVER_MS = 120_000


class Call(NamedTuple):
    """`request` returns the path and the body for a number of milliseconds that the server may take."""

    request: Callable[[int], tuple[str, bytes | None]]
    parse: Callable[[bytes], Any] = from_json
    change: Method | None = None
    headers: Mapping[str, str] = {}
    # Otherwise it is in a header, as when the whole body is a row.
    has_index_in_body: bool = False


class Reply(NamedTuple):
    """`log_index` is 0 if the response has none."""

    body: Any
    log_index: int
    etag: str | None


def post_of(path: str, body: Mapping[str, Any], parse: Callable[[bytes], Any] = from_json) -> Call:
    """A POST that has its timeout in the body."""
    return Call(lambda timeout_ms: (path, to_json({**body, "timeout_ms": timeout_ms})), parse,
                has_index_in_body=True)


def server_timeout_ms(deadline: Deadline) -> int:
    return max(1, min(int(deadline.remaining_s() * SERVER_MS_PER_S) + 1, MAX_SERVER_MS))


def new_key() -> str:
    return str(uuid.uuid4())


# Changes nothing, and takes an idempotency key.
NOTHING = post_of("/v1/transactions", {"statements": [{"sql": "SELECT 1"}]})


class Calls:
    """Sends calls, and remembers the highest log index that it has seen. Thread-safe. `prefix` names the database."""

    def __init__(self, retries: Retries, headers: Mapping[str, str], *, prefix: str, timeout_s: float,
                 attempt_timeout_s: float, consistency: str) -> None:
        self.retries = retries
        self.headers = headers
        self.prefix = prefix
        self.timeout_s = timeout_s
        self.attempt_timeout_s = attempt_timeout_s
        self._consistency = consistency
        self._lock = threading.Lock()
        self._index = 0

    def deadline(self) -> Deadline:
        return Deadline(self.timeout_s)

    def read_options(self) -> dict[str, Any]:
        """What a read must send to see this client's own writes."""
        own_writes = {} if self._consistency == "linearizable" else {"min_index": self._index}
        return {"consistency": self._consistency, **own_writes}

    def remember(self, index: int) -> None:
        with self._lock:
            self._index = max(self._index, index)

    def send(self, call: Call, deadline: Deadline | None = None, *, key: str | None = None,
             retries: Retries | None = None, is_key_new: bool = False) -> Reply:
        """Returns the first successful response. All attempts have the same `key`."""
        headers = {**self.headers, **call.headers, **({} if key is None else {"Idempotency-Key": key})}

        def attempt(node: Node, own: Deadline) -> Reply:
            path, body = call.request(server_timeout_ms(own))
            try:
                with node.post(self.prefix + path, headers, body, own, change=call.change) as response:
                    parsed = response.json(call.parse)
                    index = parsed.get("index") if call.has_index_in_body else response.header("Quorate-Index")
                    return Reply(parsed, int(index or 0), response.header("ETag"))
            except Error as error:
                if is_key_new:
                    error.rule_out_other_attempts()
                raise

        reply = (retries or self.retries).run(attempt, deadline or self.deadline())
        self.remember(reply.log_index)
        return reply

    def write_once(self, call: Call, key: str | None) -> Reply:
        """Sends a write so that it takes effect once. Without a `key`, it gets a new one."""
        deadline = self.deadline()
        return self._write_with_new_key(call, deadline) if key is None else self._write(call, key, deadline)

    def _write_with_new_key(self, call: Call, deadline: Deadline) -> Reply:
        key = new_key()
        try:
            return self._write(call, key, deadline, is_key_new=True)
        except Error as error:
            if error.outcome != "unknown" or is_repeated(error):
                raise
            refusal = error
        # The last attempt was refused, but an earlier one may still be under way, such as in a node that hangs. Once
        # another transaction has the key, that attempt can no longer take effect.
        try:
            self._write(NOTHING, key, deadline)
            refusal.outcome = "not_applied"
        except Error as error:
            if error.code == "idempotency_key_reused":
                return self._write(call, key, deadline)
        raise refusal

    def _write(self, call: Call, key: str, deadline: Deadline, *, is_key_new: bool = False) -> Reply:
        try:
            return self.send(call, deadline, key=key, is_key_new=is_key_new)
        except Error as error:
            error.key = key
            raise
