"""All that Quorate may refuse although plain SQLite accepts it: the table "SQL that is refused" in
docs/reference/sql.md, row by row. Of its last row, comparison.py permits the limits on time and result size.
The grammar stays far below the others."""

import re
import sqlite3

from .outcomes import Failure, Json
from .plain_sqlite import PlainSqlite
from .schema import quote

ALONE = "what would be lost as a transaction of its own"
HIDDEN = "a temporary table that hides another at the end"
DROP_TABLE = "DROP TABLE that changes other tables"
QUOTED_STRING = "a string in double quotes"
# By reason: the error codes, and a pattern that the statement must have.
REFUSALS = {
    "outside the database": (
        ("forbidden_sql",),
        r"^(ATTACH|DETACH|VACUUM INTO)\b|\b(load_extension|fts3_tokenizer)\(",
    ),
    "BEGIN, COMMIT, ROLLBACK": (("forbidden_sql",), r"^(BEGIN|COMMIT|END|ROLLBACK)\b(?!.*\bTO\b)"),
    "other PRAGMAs": (
        ("forbidden_sql",),
        r"^PRAGMA (writable_schema|schema_version|ignore_check_constraints) *=",
    ),
    ALONE: (
        ("forbidden_sql",),
        r"^PRAGMA (foreign_keys|legacy_alter_table|recursive_triggers) *=|^SAVEPOINT|^CREATE TEMP TRIGGER",
    ),
    "other virtual tables": (
        ("forbidden_sql", "sql_error"),
        r"\bsqlite_(dbpage|stmt)\b|^CREATE VIRTUAL TABLE \S+ USING (?!fts[345]|rtree)",
    ),
    "the cluster's tables": (("forbidden_sql",), r"(?<!')\b_cluster_"),
    DROP_TABLE: (("constraint_failed",), r"^DROP TABLE "),
    QUOTED_STRING: (("sql_error",), '"'),
}


def matching_reasons(code: str, statement: Json, statements: list[Json]) -> list[str]:
    return [
        reason
        for reason, (codes, pattern) in REFUSALS.items()
        if code in codes and re.search(pattern, statement["sql"]) and (reason != ALONE or len(statements) == 1)
    ]


def is_forbidden(statements: list[Json]) -> bool:
    return any(matching_reasons("forbidden_sql", statement, statements) for statement in statements)


def find_reason(failure: Failure, statements: list[Json], plain: PlainSqlite) -> str | None:
    """Returns the key of REFUSALS that permits the failure, or None. The statements before the
    refused one must succeed in plain SQLite."""
    if failure.statement is None:
        return HIDDEN if failure.code == "forbidden_sql" and ends_with_hidden_table(statements, plain) else None
    *before, refused = statements[: failure.statement + 1]
    for reason in matching_reasons(failure.code, refused, statements):
        if len(plain.try_out(before).results) < len(before):
            return None
        confirm = {DROP_TABLE: drop_changes_other_table, QUOTED_STRING: names_no_column}.get(reason)
        if confirm is None or confirm(failure, before, refused, plain):
            return reason
    return None


def ends_with_hidden_table(statements: list[Json], plain: PlainSqlite) -> bool:
    hidden = {
        "sql": "SELECT 1 FROM temp.sqlite_schema t, main.sqlite_schema m WHERE t.name = m.name COLLATE NOCASE "
        "AND t.type IN ('table', 'view') AND m.type IN ('table', 'view') AND t.name NOT LIKE 'sqlite%' LIMIT 1",
        "expect_rows": 1,
    }
    return len(plain.try_out([*statements, hidden]).results) > len(statements)


def names_no_column(failure: Failure, before: list[Json], refused: Json, plain: PlainSqlite) -> bool:
    """Whether plain SQLite lacks that column too, once its name cannot be a string. It may just have been renamed."""
    named = re.match(r'no such column: "(.*)" - should this be a string', failure.detail or "")
    if named is None:
        return False
    strict = {**refused, "sql": refused["sql"].replace(f'"{named[1]}"', f"`{named[1]}`")}
    own = plain.try_out([*before, strict]).failure
    return own is not None and own.detail == f"no such column: {named[1]}"


def drop_changes_other_table(failure: Failure, before: list[Json], drop: Json, plain: PlainSqlite) -> bool:
    """Whether DROP TABLE changes the rows of the table that Quorate names, or fails in the attempt."""
    if failure.constraint != "foreign_key" or failure.table is None:
        return False
    select = f"SELECT * FROM {quote(failure.table)}"
    seen = []

    def read(database: sqlite3.Connection) -> None:
        try:
            seen.append(repr(database.execute(select).fetchall()))
        except sqlite3.Error as error:
            seen.append(str(error))

    outcome = plain.try_out([*before, {"sql": "SELECT 1"}, drop], read)
    return outcome.failure is not None or seen[-1] != seen[-2]
