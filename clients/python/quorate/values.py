"""What calls return, and how SQL values travel as JSON."""

from __future__ import annotations

import base64
import dataclasses
import datetime
import decimal
import json
import math
import re
import uuid
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

Row = dict[str, Any]
Params = Sequence[Any] | Mapping[str, Any] | None

BASE64 = re.compile(r"[A-Za-z0-9+/]*={0,2}")


class Rows(list[Row]):
    """Rows by column name, with the `columns`, and the index in the replicated log at which they were read."""

    def __init__(self, columns: Sequence[str], rows: Iterable[Sequence[Any]], log_index: int) -> None:
        self.columns = unique_names(columns)
        super().__init__(dict(zip(self.columns, row)) for row in rows)
        self.log_index = log_index


@dataclasses.dataclass(frozen=True)
class Result:
    """What one statement did; `rows` are those of SELECT and RETURNING."""

    rows_affected: int
    last_insert_id: int
    rows: Rows
    log_index: int
    """The transaction's index in the replicated log."""
    transaction_id: str = ""
    """The transaction's id, which `undo` takes."""


def to_result(result: Mapping[str, Any], log_index: int, transaction_id: str) -> Result:
    rows = Rows(result.get("columns", ()), result.get("rows", ()), log_index)
    return Result(result["rows_affected"], result["last_insert_id"], rows, log_index, transaction_id)


def unique_names(columns: Sequence[str]) -> list[str]:
    """Of several columns `id`, the last keeps its name, as in a dict. The others become `id:1`, `id:2` and so on."""
    last = {name: position for position, name in enumerate(columns)}
    names = list(columns)
    numbers: dict[str, int] = {}
    for position, name in enumerate(columns):
        while last.get(names[position], position) != position:
            numbers[name] = numbers.get(name, 0) + 1
            names[position] = f"{name}:{numbers[name]}"
    return names


def to_text(value: Any) -> str:
    """The text that stands for a value in SQL. Raises TypeError if there is none."""
    if isinstance(value, str):
        return value
    # In UTC and with a space, it compares correctly with what SQLite's datetime() and CURRENT_TIMESTAMP return.
    if isinstance(value, datetime.datetime):
        if value.utcoffset() is not None:
            value = value.astimezone(datetime.timezone.utc).replace(tzinfo=None)
        return value.isoformat(" ", "milliseconds" if value.microsecond and not value.microsecond % 1000 else "auto")
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    if isinstance(value, decimal.Decimal) and not value.is_finite():
        raise ValueError(f"{value!r} is not an SQL value")
    if isinstance(value, (decimal.Decimal, uuid.UUID)):
        return str(value)
    raise TypeError(f"{type(value).__name__} is not an SQL value: use None, bool, int, float, str, bytes, "
                    "date, datetime, time, Decimal or UUID")


def to_json(request: Mapping[str, Any]) -> bytes:
    try:
        text = json.dumps(request, default=_encode, allow_nan=False)
    except ValueError:  # there are infinities, which is rare
        text = json.dumps(_name_infinities(request), default=_encode, allow_nan=False)
    return text.encode()


def from_json(text: bytes) -> Any:
    return json.loads(text, object_hook=_decode)


def to_named_row(row: Mapping[str, Any]) -> Row:
    """A row as `json.loads` has parsed it. `from_json` would take one with a column `base64` or `real` for a value."""
    return {column: from_column(value) for column, value in row.items()}


def from_column(value: Any) -> Any:
    """In a column that is declared as JSON, an object can also be a document, which stays as it is."""
    if not isinstance(value, dict):
        return value
    text = value.get("base64")
    is_bytes = (value.keys() <= {"base64", "text"} and isinstance(text, str) and len(text) % 4 == 0
                and BASE64.fullmatch(text))
    return _decode(value) if is_bytes or value in ({"real": "Infinity"}, {"real": "-Infinity"}) else value


def _encode(value: Any) -> Mapping[str, str] | str:
    if isinstance(value, (bytes, bytearray, memoryview)):
        return {"base64": base64.b64encode(value).decode()}
    return to_text(value)


def _name_infinities(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {name: _name_infinities(member) for name, member in value.items()}
    if isinstance(value, (list, tuple)):
        return [_name_infinities(member) for member in value]
    if isinstance(value, float) and math.isinf(value):
        return {"real": "Infinity" if value > 0 else "-Infinity"}
    return value


def _decode(value: dict[str, Any]) -> Any:
    if "base64" in value:
        return base64.b64decode(value["base64"])
    if "real" in value:
        return float(value["real"])
    return value
