"""The rows API: reads and writes of a table without SQL."""

from __future__ import annotations

import base64
import dataclasses
import datetime
import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote, urlencode

from .calls import Call, Calls, Reply
from .databases import to_point_in_time
from .history import Filters, as_list, to_conditions
from .nodes import Method
from .values import Row, to_json, to_named_row, to_text

Names = str | Iterable[str]
PointInTime = str | int | datetime.datetime

PAGE_ROWS = 1000
INSERT = Method("POST", 201)
BATCH = Method("POST", 200)
PATCH = Method("PATCH", 200)
REPLACE = Method("PUT", 200)
DELETE = Method("DELETE", 204)


@dataclasses.dataclass(frozen=True)
class StoredRow:
    """A row as it is stored. Pass `etag` as `if_match` to change it only if nobody else has."""

    row: Row
    etag: str | None
    log_index: int


@dataclasses.dataclass(frozen=True)
class WrittenRows:
    """What `insert_many` or `upsert` did. With `omit_rows`, `rows` is empty."""

    rows_affected: int
    rows: list[Row]
    log_index: int


class Table:
    """The rows of one table, from `Client.table`. Thread-safe.

    An `id` is the primary key, as a tuple if it has several columns, or else the row id. A row or table that does not
    exist raises an Error with the code "not_found". Each write takes effect once, and accepts a `key` as
    `Client.transaction` does. In a column that is declared as JSON, objects and arrays are parsed.
    """

    def __init__(self, calls: Calls, name: str) -> None:
        if name in ("", ".", ".."):
            raise ValueError(f"a URL cannot name the table {name!r}: use SQL")
        self._calls = calls
        self._path = f"/v1/tables/{quote(name, safe='')}"

    def list(self, filters: Filters | None = None, *, order: Names = (), columns: Names = (), embed: Names = (),
             as_of: PointInTime | None = None, page_size: int = PAGE_ROWS) -> Iterator[Row]:
        """All rows that match, fetched page by page. Each page is read from its own snapshot.

        filters  conditions by column: {"status": "eq.open", "total": ["gte.10", "lt.100"]}
        order    columns, such as "year.desc". The primary key is the default, and breaks ties
        columns  those to return, instead of all
        embed    tables whose related rows to include
        as_of    a time or a `log_index`, if the table has a history
        """
        embedded = [name for names in as_list(embed) for name in names.split(",")]
        lists = {"order": order, "columns": columns, "embed": embedded}
        query = {"where": to_conditions(filters or {}), "as_of": to_point_in_time(as_of), "limit": page_size,
                 **{name: ",".join(as_list(names)) or None for name, names in lists.items()}}
        while True:
            page = self._read("/rows", query).body
            for row in page["rows"]:
                yield {**to_named_row(row), **{name: _to_related(row[name]) for name in embedded if name in row}}
            if page["next_cursor"] is None:
                return
            query["cursor"] = page["next_cursor"]

    def count(self, filters: Filters | None = None) -> int:
        """The number of rows that match."""
        query = {"where": to_conditions(filters or {}), "count": "exact", "limit": 1}
        return int(self._read("/rows", query).body["total"])

    def get(self, id: Any, *, as_of: PointInTime | None = None) -> StoredRow:
        return _to_stored(self._read(_row_path(id), {"as_of": to_point_in_time(as_of)}))

    def insert(self, row: Mapping[str, Any], *, key: str | None = None) -> StoredRow:
        """Omitted columns get their defaults."""
        return _to_stored(self._write(INSERT, "/rows", dict(row), key))

    def insert_many(self, rows: Iterable[Mapping[str, Any]], *, skip_existing: bool = False, omit_rows: bool = False,
                    key: str | None = None) -> WrittenRows:
        """Inserts all rows, or none. The returned rows have at most 1 MiB: for more, set `omit_rows`."""
        return self._write_many(rows, {"if_exists": "skip" if skip_existing else "fail", "omit_rows": omit_rows}, key)

    def upsert(self, rows: Mapping[str, Any] | Iterable[Mapping[str, Any]], *, on: Names = (), omit_rows: bool = False,
               key: str | None = None) -> WrittenRows:
        """Like `insert_many`, but updates the rows that exist. `on` names unique columns other than the primary key."""
        unique = as_list(on)
        options = {"if_exists": "update", "omit_rows": omit_rows, **({"key": unique} if unique else {})}
        return self._write_many([rows] if isinstance(rows, Mapping) else rows, options, key)

    def patch(self, id: Any, changes: Mapping[str, Any], *, if_match: str | int | None,
              key: str | None = None) -> StoredRow:
        """Changes some columns. Raises PreconditionFailed if the row has changed.

        if_match  the `etag` or the `version` that you have read, or "*" for any
        """
        return _to_stored(self._write(PATCH, _row_path(id), dict(changes), key, _to_tag(if_match)))

    def replace(self, id: Any, row: Mapping[str, Any], *, if_match: str | int | None,
                key: str | None = None) -> StoredRow:
        """Like `patch`, but omitted columns get their defaults."""
        return _to_stored(self._write(REPLACE, _row_path(id), dict(row), key, _to_tag(if_match)))

    def delete(self, id: Any, *, if_match: str | int | None, key: str | None = None) -> None:
        """Deletes the row, with `if_match` as for `patch`."""
        self._write(DELETE, _row_path(id), None, key, _to_tag(if_match))

    def _read(self, path: str, query: Mapping[str, Any]) -> Reply:
        given = {name: value for name, value in {**query, **self._calls.read_options()}.items() if value is not None}
        target = f"{self._path}{path}?{urlencode(given, doseq=True)}"
        return self._calls.send(Call(lambda timeout_ms: (f"{target}&timeout_ms={timeout_ms}", None), json.loads))

    def _write(self, change: Method, path: str, fields: Mapping[str, Any] | None, key: str | None,
               tag: str | None = None) -> Reply:
        body = None if fields is None else to_json(fields)
        call = Call(lambda timeout_ms: (f"{self._path}{path}?timeout_ms={timeout_ms}", body),
                    bytes if change == DELETE else json.loads, change, {} if tag is None else {"If-Match": tag})
        return self._calls.write_once(call, key)

    def _write_many(self, rows: Iterable[Mapping[str, Any]], options: Mapping[str, Any],
                    key: str | None) -> WrittenRows:
        listed = [dict(row) for row in rows]
        if not listed:
            return WrittenRows(0, [], 0)
        body = self._write(BATCH, "/batch", {"rows": listed, **options}, key).body
        return WrittenRows(body["rows_affected"], [to_named_row(row) for row in body.get("rows", ())], body["index"])


def _to_stored(reply: Reply) -> StoredRow:
    return StoredRow(to_named_row(reply.body), reply.etag, reply.log_index)


def _to_related(related: Row | Sequence[Row] | None) -> Row | list[Row] | None:
    if related is None:
        return None
    return to_named_row(related) if isinstance(related, dict) else [to_named_row(row) for row in related]


def _to_tag(if_match: str | int | None) -> str:
    if if_match is None:
        raise TypeError('if_match must be an etag, a version, or "*" for any')
    return if_match if isinstance(if_match, str) else f'"{if_match}"'


def _row_path(id: Any) -> str:
    return "/rows/" + ",".join(map(_to_part, id if isinstance(id, tuple | list) else [id]))


def _to_part(value: Any) -> str:
    if value is None:
        raise TypeError("None is not the id of a row")
    if isinstance(value, int):
        return str(int(value))
    if isinstance(value, float):
        return quote(str(value))
    if isinstance(value, bytes | bytearray | memoryview):
        return "base64:" + quote(base64.b64encode(value), safe="")
    # The prefix keeps "42" a text, and ".." from changing the path.
    return "text:" + quote(to_text(value), safe="")
