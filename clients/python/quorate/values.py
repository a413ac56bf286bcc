"""What calls return, and how SQL values travel as JSON."""

from __future__ import annotations

import base64
import dataclasses
import json
import math
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .errors import Error

Row = dict[str, Any]

BASE64 = re.compile(r"[A-Za-z0-9+/]*={0,2}")


class Rows(list[Row]):
    """Rows by column name, with the `columns`, and the index in the replicated log at which they were read."""

    def __init__(self, columns: Sequence[str], rows: Iterable[Sequence[Any]], log_index: int) -> None:
        super().__init__(dict(zip(columns, row)) for row in rows)
        self.columns = list(columns)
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


def check_columns(columns: Sequence[str]) -> None:
    """Error: malformed_request, if two have the same name, for a row would lose one of them."""
    twice = next((name for name in columns if columns.count(name) > 1), None)
    if twice is not None:
        raise Error("malformed_request", f'The result has two columns "{twice}". Rename one with AS.')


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


def _encode(value: Any) -> Mapping[str, str]:
    if isinstance(value, (bytes, bytearray, memoryview)):
        return {"base64": base64.b64encode(value).decode()}
    raise TypeError(f"{type(value).__name__} is not an SQL value: use None, bool, int, float, str or bytes")


def _name_infinities(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {name: _name_infinities(member) for name, member in value.items()}
    if isinstance(value, (list, tuple)):
        return [_name_infinities(member) for member in value]
    if value in (math.inf, -math.inf):
        return {"real": "Infinity" if value > 0 else "-Infinity"}
    return value


def _decode(value: dict[str, Any]) -> Any:
    if "base64" in value:
        return base64.b64decode(value["base64"])
    if "real" in value:
        return float(value["real"])
    return value
