"""Interactive transactions: statements that see each other's results, and commit together."""

from __future__ import annotations

import contextlib
import copy
import enum
import random
import threading
import time
from collections.abc import Callable, Mapping
from typing import Any, TypeVar

from . import snapshots
from .calls import Call, Calls, Reply, new_key, post_of
from .errors import Error, SerializationConflict
from .nodes import Deadline
from .retries import LONGEST_PAUSE_S, PAUSE_STEP_S, Retries, is_repeated
from .values import Params, Result, Rows, to_result

T = TypeVar("T")

PATH = "/v1/transactions/interactive"
ATTEMPTS = 10


class Stage(enum.Enum):
    OPEN = "is open"
    IN_DOUBT = "has sent its commit"
    COMMITTED = "is committed"
    ROLLED_BACK = "is rolled back"


class Transaction:
    """An open transaction, from `Client.begin`. Thread-safe: its calls run one at a time.

    Leaving `with` commits it, and an exception rolls it back. A statement that fails changes nothing, and the
    transaction can continue. After a SerializationConflict, it cannot.

    transaction_id  after the commit, the id that `undo` accepts. None if it is read-only or has no statement
    log_index       likewise, its index in the replicated log
    """

    def __init__(self, calls: Calls, *, read_only: bool, foreign_keys: str | None) -> None:
        self.transaction_id: str | None = None
        self.log_index: int | None = None
        self._calls = calls
        self._is_read_only = read_only
        self._first_options = {} if foreign_keys is None else {"foreign_keys": foreign_keys}
        self._lock = threading.Lock()
        self._stage = Stage.OPEN
        self._state: str | None = None
        self._conflict: SerializationConflict | None = None
        self._retries: Retries | None = None

    def query(self, sql: str, params: Params = None) -> Rows:
        """The rows of a SELECT, which sees the earlier statements."""
        return self.execute(sql, params).rows

    def execute(self, sql: str, params: Params = None, **options: Any) -> Result:
        """Runs one statement, with the options of a statement: see `Client.transaction`."""
        with self._lock:
            self._check(Stage.OPEN)
            try:
                if not self._is_read_only:
                    return self._run({"sql": sql, **({} if params is None else {"params": params}), **options})
                if options:
                    raise TypeError(f"a read-only transaction does not accept {', '.join(options)}")
                return self._read(sql, params)
            except Error as error:
                # Nothing takes effect before the commit.
                error.outcome = "not_applied"
                self._state = error.state or self._state
                if not _is_conflict(error):
                    raise
                raise self._end_by_conflict(error) from None

    def commit(self) -> None:
        """Applies all statements, once. An Error with the outcome "not_applied" means that it is rolled back.

        After the outcome "unknown", call `commit` again, or `rollback`, within ten minutes of the first statement.
        """
        with self._lock:
            if self._stage is Stage.COMMITTED:
                return
            self._check(Stage.OPEN, Stage.IN_DOUBT)
            if self._state is None or self._is_read_only:
                self._release(Stage.COMMITTED)
                return
            was_in_doubt, self._stage = self._stage is Stage.IN_DOUBT, Stage.IN_DOUBT
            try:
                self._send_commit()
            except Error as error:
                self._settle(error, was_in_doubt)

    def rollback(self) -> None:
        """Discards all statements. It can fail only after a commit: with the outcome "applied" if that succeeded."""
        with self._lock:
            if self._stage is Stage.OPEN:
                self._release(Stage.ROLLED_BACK)
            elif self._stage is Stage.IN_DOUBT:
                self._forestall_commit()
            if self._stage is not Stage.ROLLED_BACK:
                raise self._ended()

    def __enter__(self) -> Transaction:
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind is not None:
            if self._stage is Stage.OPEN:
                self.rollback()
        elif self._stage is not Stage.ROLLED_BACK or self._conflict is not None:
            self.commit()

    def _check(self, *allowed: Stage) -> None:
        if self._stage not in allowed:
            raise self._conflict or self._ended()

    def _ended(self) -> Error:
        outcome = {Stage.COMMITTED: "applied", Stage.IN_DOUBT: "unknown"}.get(self._stage, "not_applied")
        return Error("transaction_ended", f"The transaction {self._stage.value}.", outcome=outcome)

    def _run(self, statement: Mapping[str, Any]) -> Result:
        place = self._first_options if self._state is None else {"state": self._state}
        body = self._send(post_of(PATH, {**place, "statements": [statement]})).body
        self._state = body["state"]
        return to_result(body["results"][0], 0, "")

    def _read(self, sql: str, params: Params) -> Result:
        reply = self._send(snapshots.reading(self._state, sql, params))
        self._state = snapshots.next_baton(reply)
        return snapshots.to_result(reply)

    def _send(self, call: Call, deadline: Deadline | None = None) -> Reply:
        # With a key, the state carries enough statements to continue on another node.
        reply = self._calls.send(call, deadline, key=new_key(), retries=self._retries, is_key_new=True)
        # It stays with this node, whichever other calls move to: PostgreSQL's transactions cannot follow.
        self._retries = self._retries or copy.copy(self._calls.retries)
        return reply

    def _send_commit(self) -> None:
        receipt = self._send(post_of(PATH, {"state": self._state, "commit": True})).body
        self.transaction_id, self.log_index = receipt["transaction_id"], receipt["index"]
        self._stage = Stage.COMMITTED

    def _settle(self, error: Error, was_in_doubt: bool) -> None:
        """After a commit has failed: returns if it is committed after all, and otherwise raises what is known."""
        if error.outcome == "not_applied" and error.code != "idempotency_key_reused" and not was_in_doubt:
            self._release(Stage.ROLLED_BACK)
        elif not is_repeated(error):
            # This attempt was refused, but an earlier one may have succeeded, or still be under way.
            with contextlib.suppress(Error):
                self._forestall_commit()
        if self._stage is Stage.COMMITTED:
            return
        if self._stage is Stage.IN_DOUBT:
            raise _in_doubt(error)
        error.outcome = "not_applied"
        if _is_conflict(error):
            raise self._end_by_conflict(error) from None
        raise error

    def _forestall_commit(self) -> None:
        """A rollback takes the commit's idempotency key, so exactly one of the two succeeds."""
        try:
            self._send(post_of(PATH, {"state": self._state, "rollback": True}))
            self._stage = Stage.ROLLED_BACK
        except Error as error:
            if error.code != "idempotency_key_reused":
                raise _in_doubt(error) from error.__cause__
            self._stage = Stage.COMMITTED
            # Only for its id and index.
            with contextlib.suppress(Error):
                self._send_commit()

    def _end_by_conflict(self, error: Error) -> SerializationConflict:
        if self._stage is Stage.OPEN:
            self._release(Stage.ROLLED_BACK)
        self._conflict = SerializationConflict(error.code, error.detail, reason="serialization_conflict",
                                               status=error.status, request_id=error.request_id)
        return self._conflict

    def _release(self, stage: Stage) -> None:
        """Ends a transaction that has nothing to commit. If the server does not hear of it, it drops it by itself."""
        self._stage = stage
        if self._state is None:
            return
        call = (snapshots.ending(self._state) if self._is_read_only
                else post_of(PATH, {"state": self._state, "rollback": True}))
        with contextlib.suppress(Error):
            self._send(call, Deadline(min(self._calls.attempt_timeout_s, self._calls.timeout_s)))


def run_with_retries(begin: Callable[[], Transaction], work: Callable[[Transaction], T], attempts: int) -> T:
    """See `Client.run_transaction`."""
    if attempts < 1:
        raise ValueError("attempts must be at least 1")
    for count in range(1, attempts + 1):
        transaction = begin()
        try:
            with transaction:
                return work(transaction)
        except SerializationConflict as error:
            # The conflict of another transaction says nothing about this one.
            if error is not transaction._conflict or count == attempts:
                raise
        time.sleep(random.random() * min(count * PAUSE_STEP_S, LONGEST_PAUSE_S))
    raise AssertionError


def _is_conflict(error: Error) -> bool:
    """With a `statement`, the same code means that an UPDATE or DELETE matched no row."""
    return error.code == "version_conflict" and error.statement is None


def _in_doubt(error: Error) -> Error:
    error.outcome = "unknown"
    error.detail += " The transaction may have been committed. To find out, call its commit() again."
    return error
