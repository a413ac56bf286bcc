"""All that Quorate may refuse although plain SQLite accepts it: the table "SQL that is refused" in
docs/promises.md, row by row."""

import re
import sqlite3

from .outcomes import Failure, Json
from .plain_sqlite import PlainSqlite
from .schema import quote

DROP_TABLE = "DROP TABLE that changes other tables"
# By reason: the error codes, and a pattern that the statement must have.
REFUSALS = {
    "outside the database": (
        ("forbidden_sql",),
        r"^(ATTACH|DETACH|VACUUM INTO)\b|\b(load_extension|fts3_tokenizer)\(",
    ),
    "BEGIN, COMMIT, ROLLBACK": (("forbidden_sql",), r"^(BEGIN|COMMIT|END|ROLLBACK)\b(?!.*\bTO\b)"),
    "PRAGMA that sets something": (
        ("forbidden_sql",),
        r"^PRAGMA (writable_schema|schema_version|ignore_check_constraints) *=",
    ),
    "other virtual tables": (
        ("forbidden_sql", "sql_error"),
        r"\bsqlite_(dbpage|stmt)\b|^CREATE VIRTUAL TABLE \S+ USING (?!fts[345]|rtree)",
    ),
    "_cluster_ names": (("forbidden_sql",), r"^(?!SELECT).*(?<!')\b_cluster_"),
    DROP_TABLE: (("constraint_failed",), r"^DROP TABLE "),
}


def is_forbidden(sql: str) -> bool:
    return any("forbidden_sql" in codes and re.search(pattern, sql) for codes, pattern in REFUSALS.values())


def find_reason(failure: Failure, statements: list[Json], plain: PlainSqlite) -> str | None:
    """Returns the key of REFUSALS that permits the failure, or None. The statements before the
    refused one must succeed in plain SQLite."""
    if failure.statement is None:
        return None
    *before, refused = statements[: failure.statement + 1]
    for reason, (codes, pattern) in REFUSALS.items():
        if failure.code not in codes or not re.search(pattern, refused["sql"]):
            continue
        if len(plain.try_out(before).results) < len(before):
            return None
        if reason != DROP_TABLE or drop_changes_other_table(failure, before, refused, plain):
            return reason
    return None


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
