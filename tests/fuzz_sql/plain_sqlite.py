"""Runs the transactions of the API on plain SQLite, each on a new connection between BEGIN and
COMMIT. So TEMP objects, PRAGMAs and counters last for one transaction, as they do in Quorate."""

import base64
import contextlib
import pathlib
import re
import shutil
import sqlite3
import time
from collections.abc import Callable
from typing import Any

from .outcomes import Failure, Json, Outcome
from .sql_text import PLACEHOLDER

# Is called with the connection after each statement that has succeeded.
Watch = Callable[[sqlite3.Connection], None]

# CPU time of a transaction. The server is given less, and recursive triggers may never end.
TIME_LIMIT_S = 5
INSTRUCTIONS_BETWEEN_CHECKS = 100_000
CONSTRAINTS = {
    "UNIQUE": "unique",
    "PRIMARYKEY": "unique",
    "ROWID": "unique",
    "NOTNULL": "not_null",
    "CHECK": "check",
    "FOREIGNKEY": "foreign_key",
    "TRIGGER": "trigger",
}
SQLITE_CONSTRAINT_DATATYPE = 3091  # Python has no name for it
# Quorate answers these as it sees fit. They change nothing that SQL can see.
STORAGE_PRAGMA = re.compile(
    r"PRAGMA (journal_mode|synchronous|cache_size|temp_store|mmap_size|busy_timeout|locking_mode"
    r"|wal_autocheckpoint|wal_checkpoint|incremental_vacuum)\b"
)
CHANGE = re.compile(r"(INSERT|REPLACE|UPDATE|DELETE)\s+(?:OR \w+\s+)?(?:INTO\s+|FROM\s+)?(\w*)")
VIRTUAL_TABLES = "SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage = 0"
READ = re.compile(r"SELECT|VALUES|WITH|EXPLAIN|PRAGMA")


class RuleBroken(Exception):
    """One of the rules that the API adds to SQL. The argument is its error code."""


class PlainSqlite:
    """A database in the file `path`."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        path.write_bytes(b"")

    def connect(self, path: pathlib.Path | None = None) -> contextlib.closing[sqlite3.Connection]:
        database = sqlite3.connect(path or self.path, isolation_level=None, cached_statements=0)
        database.text_factory = text_as_json
        database.executescript("PRAGMA foreign_keys = ON; PRAGMA synchronous = OFF")
        deadline = time.thread_time() + TIME_LIMIT_S
        database.set_progress_handler(lambda: time.thread_time() > deadline, INSTRUCTIONS_BETWEEN_CHECKS)
        return contextlib.closing(database)

    def run(self, statements: list[Json], watch: Watch | None = None) -> Outcome:
        return self._run(self.path, statements, watch)

    def try_out(self, statements: list[Json], watch: Watch | None = None) -> Outcome:
        """As `run`, but on a copy."""
        return self._run(shutil.copyfile(self.path, self.path.with_suffix(".trial")), statements, watch)

    def _run(self, path: pathlib.Path, statements: list[Json], watch: Watch | None) -> Outcome:
        results: list[Json] = []
        with self.connect(path) as database:
            database.execute("BEGIN")
            has_own_writes = bool(database.execute(VIRTUAL_TABLES).fetchall())
            for place, statement in enumerate(statements):
                has_own_writes |= statement["sql"].startswith(("CREATE VIRTUAL", "INSERT INTO sqlite_stat1"))
                result: Json = {"rows": [], "rows_affected": 0}
                for number, values in enumerate(statement.get("params_batch") or [statement.get("params", [])]):
                    try:
                        execute(database, statement, values, result)
                    except (sqlite3.Error, UnicodeDecodeError, RuleBroken) as error:
                        is_run = "params_batch" in statement and (number > 0 or compiles(database, statement, error))
                        return Outcome(results, failure_of(error, place, number if is_run else None))
                results.append(what_is_certain(statement["sql"], result, has_own_writes))
                if watch:
                    watch(database)
            try:
                database.execute("COMMIT")
            except sqlite3.Error as error:
                return Outcome(results, failure_of(error, None, None))
        return Outcome(results)


def execute(database: sqlite3.Connection, statement: Json, values: list[Any], result: Json) -> None:
    """Runs the statement with one list of parameters, and adds to `result`."""
    sql = statement["sql"]
    if STORAGE_PRAGMA.match(sql):
        return
    if sql == "VACUUM":
        for text in ("COMMIT", sql, "BEGIN"):
            database.execute(text)
        return
    total_before = database.total_changes
    cursor = database.execute(with_casts(sql, values), [from_json(value) for value in values])
    rows = [[blob_or_number_as_json(value) for value in row] for row in cursor]
    change = CHANGE.match(sql)
    changed = cursor.rowcount if change else 0
    if change and not changed and database.total_changes > total_before and is_view(database, change[2]):
        changed = database.total_changes - total_before
        result["changes_view"] = True
    result["columns"] = [column[0] for column in cursor.description or ()]
    result["rows"] += rows
    result["rows_affected"] += changed
    result["last_insert_id"] = cursor.lastrowid
    if "expect_rows" in statement:
        if statement["expect_rows"] != (len(rows) if READ.match(sql) else changed):
            raise RuleBroken("row_count_mismatch")
    elif change and change[1] in ("UPDATE", "DELETE") and not changed and not statement.get("allow_no_rows"):
        raise RuleBroken("version_conflict")


def what_is_certain(sql: str, result: Json, has_own_writes: bool) -> Json:
    """Returns the fields that Quorate must have too."""
    if STORAGE_PRAGMA.match(sql) or sql.startswith("PRAGMA optimize"):
        return {}
    changes_view = result.pop("changes_view", False)
    # A virtual table writes to its own tables when it likes, which SQLite counts too. And ANALYZE
    # gives out its row ids in an order that depends on the connection.
    if has_own_writes:
        result.pop("last_insert_id", None)
        if changes_view:
            del result["rows_affected"]
    # The other columns are addresses in the program.
    if sql.startswith("EXPLAIN"):
        del result["rows"]
    return result


def is_view(database: sqlite3.Connection, name: str) -> bool:
    schemas = "SELECT type, name FROM sqlite_temp_schema UNION ALL SELECT type, name FROM sqlite_schema"
    return database.execute(f"SELECT type FROM ({schemas}) WHERE name = ?", [name]).fetchone() == ("view",)


def compiles(database: sqlite3.Connection, statement: Json, error: Exception) -> bool:
    """Whether `error` came from running the statement, and not from compiling it."""
    if getattr(error, "sqlite_errorcode", None) != sqlite3.SQLITE_ERROR:
        return not isinstance(error, sqlite3.ProgrammingError)
    try:
        database.execute("EXPLAIN " + statement["sql"], [None] * len(statement["params_batch"][0])).close()
    except sqlite3.Error:
        return False
    return True


def failure_of(error: Exception, place: int | None, params_index: int | None) -> Failure:
    """Returns what the API makes of the error."""
    number = getattr(error, "sqlite_errorcode", 0)
    name = getattr(error, "sqlite_errorname", "")
    code, constraint = "sql_error", None
    # Python's own errors, and messages that are not UTF-8, have no number.
    detail = str(error) if number else None
    if isinstance(error, RuleBroken):
        code = error.args[0]
    elif not number and "bindings" in str(error):
        code = "parameter_mismatch"
    elif number & 0xFF == sqlite3.SQLITE_CONSTRAINT:
        code = "constraint_failed"
        constraint = "type" if number == SQLITE_CONSTRAINT_DATATYPE else CONSTRAINTS.get(name.rpartition("_")[2])
    elif str(error).endswith("may not be modified"):
        code = "forbidden_sql"
    elif name == "SQLITE_FULL":  # AUTOINCREMENT has no row id left
        code, detail = "constraint_failed", None
    elif name == "SQLITE_TOOBIG":
        code = "limit_exceeded"
    elif name == "SQLITE_CORRUPT_INDEX":
        detail = "An index does not fit"
    elif name == "SQLITE_CORRUPT":
        code = "corrupt"
    return Failure(code, place, detail, constraint, params_index)


def with_casts(sql: str, values: list[Any]) -> str:
    """Python binds text that is not UTF-8 only as a BLOB. The `+` takes away the affinity of CAST."""
    rest = iter(values)

    def cast(found: re.Match[str]) -> str:
        value = next(rest, None) if found[0] == "?" else None
        return "+CAST(? AS TEXT)" if isinstance(value, dict) and value.get("text") else found[0]

    return PLACEHOLDER.sub(cast, sql) if values else sql


def from_json(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    if "integer" in value:
        return int(value["integer"])
    return float(value["real"]) if "real" in value else base64.b64decode(value["base64"])


def text_as_json(data: bytes) -> str | Json:
    try:
        return data.decode()
    except UnicodeDecodeError:
        return {"base64": base64.b64encode(data).decode(), "text": True}


def blob_or_number_as_json(value: Any) -> Any:
    if isinstance(value, bytes):
        return {"base64": base64.b64encode(value).decode()}
    if isinstance(value, float) and abs(value) == float("inf"):
        return {"real": "Infinity" if value > 0 else "-Infinity"}
    return value
