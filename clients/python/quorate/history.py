"""The events of the change feed, and what an undo returns."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any
from urllib.parse import urlencode

from .values import Row, to_named_row

Filters = Mapping[str, str | Iterable[str]]


@dataclasses.dataclass(frozen=True)
class Change:
    """What a transaction did to one row. In a column that is declared as JSON, an object or an array is parsed.

    op       "insert", which has no `before`; "update"; or "delete", which has no `after`
    old_key  the key before, if an update changed it
    """

    table: str
    op: str
    key: Row
    before: Row | None
    after: Row | None
    old_key: Row | None = None


@dataclasses.dataclass(frozen=True)
class KeyedRow:
    """A current row and its primary key."""

    key: Row
    row: Row


@dataclasses.dataclass(frozen=True)
class Event:
    """An event of the change feed. Later releases may add types: ignore those that you do not know.

    "transaction"  all `changes` of one transaction that pass the filters
    "definition"   `table` was created, altered, or dropped (`sql` is None). Read it again
    "restore"      the whole database was replaced. Read everything again
    "rows"         some current `rows` of `table`. With `first`, forget those that you have of this table: after a
                   failover, they begin again
    "progress"     nothing else has happened up to here. The first one tells that the subscription has caught up

    All but "rows" have a `position`, which is the same on every node. As `after`, it continues exactly after the event.
    """

    type: str
    index: int = 0
    position: str | None = None
    transaction_id: str | None = None
    time: str | None = None
    user: str | None = None
    changes: list[Change] = dataclasses.field(default_factory=list)
    table: str | None = None
    sql: str | None = None
    rows: list[KeyedRow] = dataclasses.field(default_factory=list)
    first: bool = False


@dataclasses.dataclass(frozen=True)
class Undo:
    """What an undo changed, or would change. `changes` and `conflicts` have only the first rows.

    transaction_id     of the new transaction, or None
    undone             `transaction_id`, `index`, `time` and `user` of the transaction that is undone
    tables             for each `table`, the number of rows `inserted`, `updated` and `deleted`
    conflicts          `table`, `key`, `reason` and `detail` of each row that cannot be put back
    unrecorded_tables  tables without a history that the transaction also changed. They stay as they are
    stale_tables       tables that triggers feed from the changed ones, and that may be out of date now
    unverified_tables  tables whose rows were told by their keys alone, which may have been reused
    """

    transaction_id: str | None
    index: int
    dry_run: bool
    undone: dict[str, Any]
    tables: list[dict[str, Any]]
    changes: list[Change]
    changes_total: int
    conflicts: list[dict[str, Any]]
    conflicts_total: int
    unrecorded_tables: list[str]
    stale_tables: list[str] = dataclasses.field(default_factory=list)
    unverified_tables: list[str] = dataclasses.field(default_factory=list)


def changes_path(tables: list[str] | None, conditions: list[str], after: str | int | None, rows: bool) -> str:
    query = [("where", condition) for condition in conditions]
    if tables is not None:
        query.append(("tables", ",".join(tables)))
    if after is not None:
        query.append(("after", str(after)))
    elif rows:
        query.append(("rows", "true"))
    return f"/v1/changes?{urlencode(query)}" if query else "/v1/changes"


def to_conditions(filters: Filters) -> list[str]:
    return [f"{column}.{each}" for column, conditions in filters.items() for each in as_list(conditions)]


def as_list(names: str | Iterable[str]) -> list[str]:
    return [names] if isinstance(names, str) else list(names)


def to_event(event: Mapping[str, Any]) -> Event:
    members = _known_members(Event, event)
    members["changes"] = [_to_change(change) for change in event.get("changes", ())]
    members["rows"] = [KeyedRow(to_named_row(each["key"]), to_named_row(each["row"])) for each in event.get("rows", ())]
    return Event(**members)


def to_undo(answer: Mapping[str, Any]) -> Undo:
    members = _known_members(Undo, answer)
    members["changes"] = [_to_change(change) for change in answer["changes"]]
    members["conflicts"] = to_conflicts(answer["conflicts"])
    return Undo(**members)


def to_conflicts(conflicts: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    return [{**conflict, "key": to_named_row(conflict["key"])} for conflict in conflicts]


def _to_change(change: Mapping[str, Any]) -> Change:
    before, after, old_key = (None if (row := change.get(name)) is None else to_named_row(row)
                              for name in ("before", "after", "old_key"))
    return Change(change["table"], change["op"], to_named_row(change["key"]), before, after, old_key)


def _known_members(kind: type[Event | Undo], members: Mapping[str, Any]) -> dict[str, Any]:
    return {field.name: members[field.name] for field in dataclasses.fields(kind) if field.name in members}
