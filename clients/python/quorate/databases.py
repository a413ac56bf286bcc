"""The databases of a cluster, and how URLs name them."""

from __future__ import annotations

import dataclasses
import datetime
import re
from collections.abc import Mapping
from typing import Any

# The server has further rules. These keep a name from changing the path that it is put into.
NAME = re.compile(r"(?!\.\.?$)[A-Za-z0-9._-]{1,128}")
PAGE_DATABASES = 1000


@dataclasses.dataclass(frozen=True)
class Database:
    """One database of a cluster.

    id          differs from that of any earlier database with this name
    bytes       its size
    max_bytes   the size that writes must not exceed, or None
    created_at  RFC 3339; None for "main"
    """

    name: str
    id: str
    bytes: int
    max_bytes: int | None
    created_at: str | None


def to_database(answer: Mapping[str, Any]) -> Database:
    return Database(**{field.name: answer[field.name] for field in dataclasses.fields(Database)})


def checked_name(name: str) -> str:
    """Returns the name. Raises ValueError if no database can have it."""
    if not isinstance(name, str) or not NAME.fullmatch(name):
        raise ValueError(f"{name!r} is not the name of a database: 1 to 128 letters, digits, '.', '_' and '-'")
    return name


def database_path(name: str) -> str:
    return f"/v1/databases/{checked_name(name)}"


def data_prefix(database: str) -> str:
    """What comes before each route of data."""
    return f"/db/{checked_name(database)}"


def to_point_in_time(at: str | int | datetime.datetime | None) -> str | int | None:
    if not isinstance(at, datetime.datetime):
        return at
    if at.utcoffset() is None:
        raise ValueError("a point in time must have a time zone")
    return at.astimezone(datetime.timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")
