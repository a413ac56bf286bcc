"""What a call can fail with."""

from __future__ import annotations

from typing import Any


UNTRUSTED = "untrusted_certificate"
EARLIER_ATTEMPT = " If there was an earlier attempt, it may have been applied."
MOST_SHOWN = 200  # characters of a response that is not Quorate's


class Error(Exception):
    """A call has failed.

    code          why, for programs: "sql_error", for example, or "connection_failed" without a response
    reason        tells errors of one code apart: "unknown_database", for example, or None
    detail        why, for people
    outcome       of a write: "not_applied", or "unknown" if it may have been applied, or still may be
    retryable     whether the same call may succeed later; it has been repeated until its deadline
    status        the HTTP status, or None
    statement     the position of the statement that failed, from 0, or None
    params_index  the position of its parameters in `params_batch`, or None
    constraint    of a failed constraint: its kind, such as "unique", if the database tells it, or None
    table         the table that it belongs to, or None
    columns       the columns that it is about; empty if the database does not tell them
    oldest_index  of "history_gone": the oldest position that can be used, or None
    request_id    the request's name in the server's log, or None
    key           of a write: its Idempotency-Key
    state         in an interactive transaction: where it continues, which the client does for you
    """

    def __init__(self, code: str, detail: str, *, outcome: str = "not_applied", retryable: bool = False,
                 status: int | None = None, statement: int | None = None, params_index: int | None = None,
                 constraint: str | None = None, table: str | None = None, columns: list[str] | None = None,
                 request_id: str | None = None, oldest_index: int | None = None, reason: str | None = None) -> None:
        super().__init__(code, detail)
        self.code = code
        self.reason = reason
        self.detail = detail
        self.outcome = outcome
        self.retryable = retryable
        self.status = status
        self.statement = statement
        self.params_index = params_index
        self.constraint = constraint
        self.table = table
        self.columns = columns or []
        self.request_id = request_id
        self.oldest_index = oldest_index
        self.key: str | None = None
        self.state: str | None = None
        self.retry_after_s = 0

    def rule_out_other_attempts(self) -> None:
        """For a key that only this client has, and whose attempts it keeps track of."""
        if self.reason == "attempt_refused":
            self.outcome, self.reason, self.detail = "not_applied", None, self.detail.replace(EARLIER_ATTEMPT, "")
            self.args = (self.code, self.detail)

    def __str__(self) -> str:
        text = f"{self.code}: {self.detail}"
        if self.key and self.outcome == "unknown":
            text += f" The write may have been applied. To find out, repeat it with key={self.key!r}."
        return text


class VersionConflict(Error):
    """An UPDATE or DELETE matched no row, because the row has changed since it was read."""


class SerializationConflict(VersionConflict):
    """An interactive transaction is rolled back, because data that it read has changed. It is safe to run it again."""


class PreconditionFailed(Error):
    """The row no longer has the `etag` or version that `if_match` names."""


class ConstraintFailed(Error):
    """The write violates a UNIQUE, NOT NULL, CHECK or FOREIGN KEY constraint."""


class UndoConflict(Error):
    """Rows have changed since the transaction that was to be undone.

    conflicts        `table`, `key`, `reason` and `detail` of the first of them
    conflicts_total  how many there are in all
    """

    conflicts: list[dict[str, Any]]
    conflicts_total: int


KINDS = {"version_conflict": VersionConflict, "constraint_failed": ConstraintFailed, "undo_conflict": UndoConflict}


def error_of(status: int, problem: Any, retry_after_s: int = 0) -> Error:
    """The error that a response describes."""
    if isinstance(problem, dict) and "code" in problem:
        known = ("code", "detail", "outcome", "retryable", "status", "statement", "params_index",
                 "constraint", "table", "columns", "request_id", "oldest_index", "reason")
        # The code "precondition_failed" also stands for a database that exists, with 409.
        kind = PreconditionFailed if status == 412 else KINDS.get(problem["code"], Error)
        error = kind(**{name: problem[name] for name in known if name in problem})
        if isinstance(error, UndoConflict):
            error.conflicts, error.conflicts_total = problem["conflicts"], problem["conflicts_total"]
        error.state = problem.get("state")
    else:
        detail = f"A proxy responded with status {status}: {str(problem)[:MOST_SHOWN].strip()}"
        error = Error("http_error", detail, status=status,
                      retryable=status in (429, 502, 503, 504), outcome="unknown" if status >= 500 else "not_applied")
    # Nothing was run. "unknown" is only about earlier attempts, of which this client knows more than the server.
    if status == 401:
        error.outcome = "not_applied"
    error.retry_after_s = retry_after_s
    return error
