"""Negative controls for the comparison with plain SQLite: true answers pass, and every falsified one
is noticed. A second plain SQLite plays the server."""

import contextlib
import copy
import dataclasses
import pathlib
import random
import sqlite3
import types
from typing import Any

import pytest

from tests.chaos.client import Answer

from . import features
from .cluster import Finding
from .compared_episode import require_same_version
from .comparison import KIND, SETUP, TICK, Comparison, Exchange
from .draw import Draw
from .excuses import DAMAGE, RANDOM_ROW_IDS, shows_same_damage
from .files import compare_files
from .history import Request
from .outcomes import Failure, Json, Outcome
from .plain_sqlite import PlainSqlite
from .refusals import DROP_TABLE, QUOTED_STRING
from .schema import Schema
from .transactions import transaction
from .values import LARGEST

TABLE = ("CREATE TABLE t (a INTEGER PRIMARY KEY, b UNIQUE)", "INSERT INTO t VALUES (1, 1.0), (2, 'x')")
# The index stays empty, although `oid` then means the new column.
SELF_DAMAGE = (
    "CREATE TABLE d (a)",
    "INSERT INTO d VALUES (1)",
    "CREATE INDEX i ON d (a) WHERE oid IS NULL",
    "ALTER TABLE d ADD oid",
)
RANDOM_ROW_ID = (f"INSERT INTO t VALUES ({LARGEST}, 0)", "INSERT INTO t (b) VALUES (7)")


class Server:
    """Exchange n lasts from n to n + 0.5."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.plain = PlainSqlite(folder / "server.db")
        self.exchanges: list[Exchange] = []
        self.counts: dict[str, int] = {}
        self.answer(SETUP, self.plain.run(SETUP))

    def answer(self, statements: list[Json], outcome: Outcome) -> Outcome:
        now = len(self.exchanges)
        request = Request("/v1/transactions", {"statements": statements})
        self.exchanges.append(Exchange(request, outcome, now, now + 0.5))
        return outcome

    def run(self, *texts: str | Json) -> Outcome:
        statements = [TICK, *({"sql": text} if isinstance(text, str) else text for text in texts)]
        outcome = self.plain.try_out(statements)
        return self.answer(statements, outcome if outcome.failure else self.plain.run(statements))

    def refuse(self, failure: Failure, *texts: str) -> None:
        self.answer([TICK, *({"sql": text} for text in texts)], Outcome([], failure))

    def change_last(self, **fields: Any) -> None:
        self.exchanges[-1] = dataclasses.replace(self.exchanges[-1], **fields)

    def compare(self) -> Finding | None:
        comparison = Comparison(self.folder)
        self.counts = comparison.counts
        exchanges = random.Random(1).sample(self.exchanges, len(self.exchanges))
        finding = comparison.check_concurrent(exchanges) or comparison.check_content(self.plain.path)
        assert finding is None or finding.kind == KIND
        return finding


@pytest.fixture
def server(tmp_path: pathlib.Path) -> Server:
    server = Server(tmp_path)
    server.run(*TABLE)
    return server


def test_random_sql_is_repeatable(server: Server) -> None:
    draw, schema = Draw(1, features.parse("all"), is_repeatable=True), Schema()
    for _ in range(400):
        request, draft = transaction(draw, schema)
        if not server.run(*request.statements).failure:
            schema.adopt(draft)
    assert server.compare() is None
    assert server.counts["commits compared"] + server.counts["failures compared"] == len(server.exchanges)
    assert min(server.counts[f"{name} compared"] for name in ("commits", "failures", "returned rows")) > 50


@pytest.mark.parametrize(
    "falsified",
    (
        {"rows": [[1, 1.0]]},
        {"rows": [[1, 1], [2, "x"]]},
        {"rows": [[2, "x"], [1, 1.0]]},
        {"rows": [[1, 1.0], [2, {"base64": "eA=="}]]},
        {"columns": ["a", "c"]},
        {"rows_affected": 1},
        {"last_insert_id": 2},
    ),
)
def test_a_falsified_result(server: Server, falsified: Json) -> None:
    outcome = server.run("UPDATE t SET b = b RETURNING *")
    assert server.compare() is None
    outcome.results[1].update(falsified)
    assert next(iter(falsified)) in str(server.compare())


@pytest.mark.parametrize(
    "falsified",
    ({"code": "sql_error"}, {"statement": 1}, {"constraint": "check"}, {"params_index": 0}, {"detail": "no"}),
)
def test_a_falsified_failure(server: Server, falsified: Json) -> None:
    failure = server.run("SELECT 1", {"sql": "INSERT INTO t (b) VALUES (?)", "params_batch": [[5], ["x"]]}).failure
    assert failure == Failure("constraint_failed", 2, "UNIQUE constraint failed: t.b", "unique", 1)
    assert server.compare() is None
    server.change_last(outcome=Outcome([], dataclasses.replace(failure, **falsified)))
    assert server.compare()


def test_a_commit_that_should_have_failed(server: Server) -> None:
    outcome = server.run({"sql": "DELETE FROM t WHERE 0", "allow_no_rows": True})
    server.exchanges.pop()
    server.answer([TICK, {"sql": "DELETE FROM t WHERE 0"}], outcome)
    assert "version_conflict" in str(server.compare())


def test_a_failure_needs_its_cause_while_the_request_is_open(server: Server) -> None:
    failure = server.run("INSERT INTO t (b) VALUES ('x')")
    statements = server.exchanges.pop().statements
    server.run("DELETE FROM t")
    server.answer(statements, failure)
    assert "plain SQLite commits" in str(server.compare())
    server.change_last(started=server.exchanges[-2].ended - 0.1)
    assert server.compare() is None
    server.change_last(started=0.6, ended=0.9)
    assert "no such table" in str(server.compare())


def test_a_lost_and_a_repeated_commit(server: Server) -> None:
    server.run("SELECT 1")
    server.exchanges.append(copy.copy(server.exchanges[-1]))
    assert "lost or repeated" in str(server.compare())
    del server.exchanges[1], server.exchanges[-1]
    assert "lost or repeated" in str(server.compare())


@pytest.mark.parametrize(
    "unseen",
    (
        "UPDATE t SET b = 1 WHERE a = 1",
        "DELETE FROM t WHERE a = 2",
        "CREATE INDEX i ON t (b)",
        "INSERT INTO f (f, rowid, a) VALUES ('delete', 1, 'two')",
        "UPDATE sqlite_stat1 SET stat = '9'",
    ),
)
def test_falsified_content(server: Server, unseen: str) -> None:
    server.run("CREATE VIRTUAL TABLE f USING fts5(a, content='', columnsize=0)", "ANALYZE t")
    server.run("INSERT INTO f (rowid, a) VALUES (1, 'one two')")
    assert server.compare() is None
    assert server.plain.run([{"sql": unseen}]).failure is None
    assert server.compare()


@pytest.mark.parametrize("code", ("forbidden_sql", "limit_exceeded", "result_too_large", "sql_error"))
@pytest.mark.parametrize("sql", ("SELECT 1", "SAVEPOINT a", "CREATE TEMP TABLE u (a)", "PRAGMA recursive_triggers=1"))
def test_an_unlisted_refusal(server: Server, code: str, sql: str) -> None:
    server.refuse(Failure(code, 1), sql)
    assert "plain SQLite commits" in str(server.compare())


def test_a_listed_refusal_counts_unless_an_earlier_statement_fails(server: Server) -> None:
    server.refuse(Failure("forbidden_sql", 2), "SELECT 1", "ATTACH ':memory:' AS other")
    assert server.compare() is None
    assert server.counts["refused: outside the database"] == 1
    server.refuse(Failure("forbidden_sql", 2), "SELECT nothing", "ATTACH ':memory:' AS other")
    assert server.compare()


def test_drop_table_is_refused_only_if_it_changes_another_table(server: Server) -> None:
    failure = Failure("constraint_failed", 1, constraint="foreign_key", table="child")
    server.run("CREATE TABLE child (a REFERENCES t ON DELETE CASCADE)", "INSERT INTO child VALUES (1)")
    server.refuse(failure, "DROP TABLE t")
    assert server.compare() is None
    assert server.counts[f"refused: {DROP_TABLE}"] == 1
    server.run("DELETE FROM child")
    server.refuse(failure, "DROP TABLE t")
    assert server.compare()


def test_a_name_in_double_quotes_is_refused_only_if_it_is_no_column(server: Server) -> None:
    def refuse(name: str) -> None:
        detail = f'no such column: "{name}" - should this be a string literal in single-quotes?'
        server.refuse(Failure("sql_error", 1, detail), f'DELETE FROM t WHERE "{name}" = 1')

    refuse("naïve")
    assert server.compare() is None
    assert server.counts[f"refused: {QUOTED_STRING}"] == 1
    refuse("b")
    assert server.compare() is not None


def test_the_largest_row_id_alone_excuses_nothing(server: Server) -> None:
    server.run(RANDOM_ROW_ID[0])
    server.run("SELECT 1").results[1]["rows"] = []
    assert server.compare()


def test_damage_excuses_a_later_difference(server: Server) -> None:
    server.run(*SELF_DAMAGE)
    server.run("REINDEX", "DELETE FROM t")
    server.run("SELECT 1").results[1]["rows"] = []
    assert server.compare() is None
    assert server.counts[f"comparisons ended early: {DAMAGE}"] == 1


def test_a_random_row_id_excuses_a_later_difference(server: Server) -> None:
    server.run(*RANDOM_ROW_ID)
    server.run("SELECT a FROM t")
    assert server.compare() is None
    assert server.counts[f"comparisons ended early: {RANDOM_ROW_IDS}"] == 1


def test_damage_is_sqlites_only_if_it_has_the_same_and_the_nodes_are_equal(server: Server) -> None:
    server.run(*SELF_DAMAGE)
    other, again = server.folder / "other.db", server.folder / "again.db"
    other.write_bytes(server.plain.path.read_bytes())
    files = {"n1": server.plain.path, "n2": other}
    finding = compare_files(files, server.folder)
    transactions = [each.statements for each in server.exchanges]
    assert finding.kind == "damage"
    assert shows_same_damage(finding.text, transactions, again)
    assert not shows_same_damage(finding.text, transactions[:-1], again)
    assert not shows_same_damage(finding.text.replace("index i", "index j"), transactions, again)
    with contextlib.closing(sqlite3.connect(other, isolation_level=None)) as database:
        database.execute("DELETE FROM t")
    assert compare_files(files, server.folder).kind == "files"


def test_another_version_of_sqlite_is_refused() -> None:
    cluster: Any = types.SimpleNamespace(ask_any=lambda *_, **__: Answer(200, {"rows": [["3.0.0"]]}))
    with pytest.raises(RuntimeError, match="the server has SQLite 3.0.0"):
        require_same_version(cluster)
