"""The states in which plain SQLite is no measure: it has damaged its own database, or it draws row
ids at random. Looking for them is slow, so it is done only once something differs."""

import pathlib
import re
import shutil
import sqlite3
from collections.abc import Iterable

from .files import find_damage
from .outcomes import Json
from .plain_sqlite import PlainSqlite
from .refusals import is_forbidden
from .schema import quote
from .tables import ROW_ID_NAMES
from .values import LARGEST

DAMAGE = "plain SQLite damaged its database"
RANDOM_ROW_IDS = "random row ids"
TRIES = 10  # a random row id may also decide whether a statement fails


def row_ids_that_may_be_random(database: sqlite3.Connection) -> list[tuple[int]]:
    """Returns the row ids of all tables that have the largest one."""
    tables = database.execute(
        "SELECT name FROM pragma_table_list WHERE type IN ('table', 'shadow') AND NOT wr ORDER BY name"
    ).fetchall()
    row_ids = []
    for (name,) in tables:
        columns = {row[0] for row in database.execute("SELECT name FROM pragma_table_xinfo(?)", [name])}
        for row_id in [each for each in ROW_ID_NAMES if each not in columns][:1]:
            select = f"SELECT {row_id} FROM {quote(name)}"
            if database.execute(f"{select} WHERE {row_id} = {LARGEST}").fetchone():
                row_ids += database.execute(select)
    return row_ids


def damage_of(database: sqlite3.Connection) -> list[bytes]:
    """Checks table by table, because a virtual table that cannot be opened ends a check of all."""
    tables = database.execute("SELECT name FROM pragma_table_list WHERE type = 'table'").fetchall()
    factory, database.text_factory = database.text_factory, bytes
    damage: list[bytes] = []
    for (name,) in tables:
        try:
            damage += find_damage(database, quote(name))
        except sqlite3.Error as error:
            # Other errors come from expressions in the table's definition.
            damage += [str(error).encode()] if error.sqlite_errorname.startswith("SQLITE_CORRUPT") else []
    database.text_factory = factory
    return damage


def draws_row_ids(plain: PlainSqlite, statements: list[Json], tries: int) -> bool:
    """Whether the transaction, which is not kept, gives other row ids from one try to the next."""

    def try_once() -> str:
        seen = []
        plain.try_out(statements, lambda database: seen.append(row_ids_that_may_be_random(database)))
        return repr(seen)

    return len({try_once() for _ in range(tries)}) > 1


def find_excuse_within(plain: PlainSqlite, statements: list[Json]) -> str | None:
    """Looks after each statement of a transaction, which is not kept."""
    damage: list[bytes] = []
    plain.try_out(statements, lambda database: damage.extend(damage_of(database)))
    if damage:
        return DAMAGE
    return RANDOM_ROW_IDS if draws_row_ids(plain, statements, TRIES) else None


def find_excuse_in_history(transactions: Iterable[list[Json]], path: pathlib.Path) -> str | None:
    """Looks after each transaction, for a later one may remove the cause and leave its effects."""
    plain, before = PlainSqlite(path), PlainSqlite(path.with_name("before.db"))
    has_largest = False
    for statements in transactions:
        shutil.copyfile(plain.path, before.path)
        plain.run(statements)
        with plain.connect() as database:
            if damage_of(database):
                return DAMAGE
            had_largest, has_largest = has_largest, bool(row_ids_that_may_be_random(database))
        if (had_largest or has_largest) and draws_row_ids(before, statements, 2):
            return RANDOM_ROW_IDS
    return None


def shows_same_damage(report: str, transactions: Iterable[list[Json]], path: pathlib.Path) -> bool:
    """Whether the transactions leave plain SQLite with damage that `report` has too, be it in
    another row or page."""
    plain = PlainSqlite(path)
    for statements in transactions:
        if not is_forbidden(statements):
            plain.run(statements)
    with plain.connect() as database:
        damage = [repr(text)[2:-1] for text in damage_of(database)]
    numbers = re.compile(r"\b\d+\b")
    return any(numbers.sub("", text) in numbers.sub("", report) for text in damage)
