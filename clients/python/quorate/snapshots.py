"""The requests of a read-only transaction.

They use libSQL's protocol, because only there does a node keep a snapshot between requests, and refuse writes.
"""

from __future__ import annotations

import base64
import json
import math
from collections.abc import Mapping
from typing import Any

from .calls import Call, Reply
from .errors import Error
from .values import Params, Result, Rows, to_text

PATH = "/v2/pipeline"
# The others are "sql_error".
CODES = {"SQLITE_BUSY": "version_conflict", "SQLITE_READONLY": "forbidden_sql", "SQLITE_AUTH": "not_permitted",
         "SQLITE_INTERRUPT": "statement_timeout", "SQLITE_TOOBIG": "limit_exceeded",
         "ARGS_INVALID": "parameter_mismatch", "RESPONSE_TOO_LARGE": "result_too_large"}


def reading(baton: str | None, sql: str, params: Params) -> Call:
    """Without a baton, it begins the transaction."""
    if isinstance(params, Mapping):
        arguments: dict[str, Any] = {
            "named_args": [{"name": name, "value": _encode(value)} for name, value in params.items()]}
    elif isinstance(params, str | bytes):
        raise TypeError("params must be a list of values, or a dict of values by name")
    else:
        arguments = {"args": [_encode(value) for value in params or ()]}
    begin = [_execute("BEGIN TRANSACTION READONLY")] if baton is None else []
    return _pipeline(baton, [*begin, _execute(sql, **arguments), {"type": "get_autocommit"}])


def ending(baton: str) -> Call:
    return _pipeline(baton, [_execute("ROLLBACK"), {"type": "close"}])


def next_baton(reply: Reply) -> str:
    """Raises an Error if the statement has ended the transaction: with that baton, later ones could write."""
    if reply.body["results"][-1]["response"]["is_autocommit"]:
        raise Error("forbidden_sql", "SQL cannot end this transaction. Call commit() or rollback().")
    return str(reply.body["baton"])


def to_result(reply: Reply) -> Result:
    """Raises the Error that the response contains."""
    for each in reply.body["results"]:
        if each["type"] == "error":
            code = each["error"]["code"]
            raise Error(CODES.get(code, "sql_error"), each["error"]["message"],
                        reason="read_only" if code == "SQLITE_READONLY" else None)
    result = reply.body["results"][-2]["response"]["result"]
    rows = ([_decode(value) for value in row] for row in result["rows"])
    columns = [column["name"] for column in result["cols"]]
    return Result(0, 0, Rows(columns, rows, reply.log_index), reply.log_index)


def _execute(sql: str, **arguments: Any) -> dict[str, Any]:
    return {"type": "execute", "stmt": {"sql": sql, **arguments}}


def _pipeline(baton: str | None, requests: list[dict[str, Any]]) -> Call:
    body = json.dumps({"baton": baton, "requests": requests}).encode()
    return Call(lambda _: (PATH, body), json.loads)


def _encode(value: Any) -> dict[str, Any]:
    if value is None:
        return {"type": "null"}
    if isinstance(value, int):
        return {"type": "integer", "value": str(int(value))}
    if isinstance(value, float):
        if not math.isfinite(value):
            raise ValueError(f"a read-only transaction does not accept {value} as a parameter")
        return {"type": "float", "value": value}
    if isinstance(value, bytes | bytearray | memoryview):
        return {"type": "blob", "base64": base64.b64encode(value).decode()}
    return {"type": "text", "value": to_text(value)}


def _decode(value: Mapping[str, Any]) -> Any:
    if value["type"] == "blob":
        return base64.b64decode(value["base64"] + "=" * (-len(value["base64"]) % 4))
    return int(value["value"]) if value["type"] == "integer" else value.get("value")
