"""Compares what concurrent clients were told with what plain SQLite says.

Each transaction begins with TICK, which numbers those that commit. Plain SQLite runs them in that
order. A transaction that failed has no number: plain SQLite must fail in the same way in one of
the states that the database had between the request and its answer."""

import bisect
import collections
import dataclasses
import itertools
import json
import pathlib

from .cluster import Finding
from .contents import read_comparable
from .excuses import find_excuse_in_history, find_excuse_within
from .files import find_difference
from .history import Request
from .outcomes import Json, Outcome, find_disagreement
from .plain_sqlite import PlainSqlite
from .refusals import find_reason

KIND = "sqlite"
SETUP: list[Json] = [{"sql": "CREATE TABLE ticks AS SELECT 1 AS n"}]
TICK: Json = {"sql": "UPDATE ticks SET n = n + 1 RETURNING n"}
# Limit for the results of a transaction with an Idempotency-Key, and the most that a value adds to its length.
MAX_RESULT_BYTES = 1 << 20
VALUE_BYTES = 8


@dataclasses.dataclass(frozen=True, eq=False)
class Exchange:
    """A request, from its first attempt to its definite answer."""

    request: Request
    outcome: Outcome
    started: float
    ended: float

    @property
    def statements(self) -> list[Json]:
        statements: list[Json] = self.request.statements
        return statements

    @property
    def number(self) -> int:
        """Only of one that has committed. SETUP is the first."""
        return 1 if self.statements == SETUP else int(self.outcome.results[0]["rows"][0][0])


class Comparison:
    """For one episode. `done` are the exchanges in the order that explains them, up to the one that
    differs. `report` has both answers to that one."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.plain = PlainSqlite(folder / "plain.db")
        self.counts: collections.Counter[str] = collections.Counter()
        self.done: list[Exchange] = []
        self.report = ""
        self.is_ended = False

    def check_concurrent(self, exchanges: list[Exchange]) -> Finding | None:
        """For exchanges that begin with TICK, in any order."""
        committed = sorted((each for each in exchanges if not each.outcome.failure), key=lambda each: each.number)
        for expected, each in enumerate(committed, 1):
            if each.number != expected:
                return Finding(KIND, f"commit {expected} has the number {each.number}: one is lost or repeated")
        # By the number of commits before a state: the failures that may have seen it first.
        failures = collections.defaultdict(list)
        ends = list(itertools.accumulate((each.ended for each in reversed(committed)), min))[::-1]
        starts = list(itertools.accumulate((each.started for each in committed), max))
        for each in exchanges:
            if each.outcome.failure:
                last = bisect.bisect(starts, each.ended)
                failures[min(bisect.bisect(ends, each.started), last)].append((each, last))
        waiting: list[tuple[Exchange, int]] = []
        for state, commit in enumerate([*committed, None]):
            waiting = [(each, last) for each, last in waiting + failures[state] if not self._explains(each)]
            for each, last in waiting:
                if last == state:
                    first = bisect.bisect(ends, each.started)
                    if finding := self._judge_failure(each, committed[first:last]):
                        return finding
            waiting = [(each, last) for each, last in waiting if last > state]
            if commit and not self.is_ended and (finding := self._check_commit(commit)):
                return finding
            if self.is_ended:
                break
        return None

    def check_next(self, exchange: Exchange) -> Finding | None:
        """For exchanges that took turns."""
        if self.is_ended:
            return None
        if not exchange.outcome.failure:
            return self._check_commit(exchange)
        return None if self._explains(exchange) else self._judge_failure(exchange, [])

    def check_content(self, copy: pathlib.Path) -> Finding | None:
        """Compares a copy of a node's database after the last transaction."""
        if self.is_ended:
            return None
        content = read_comparable(copy)
        difference = find_difference(content, read_comparable(self.plain.path))
        if difference is None:
            self.counts["stored rows compared"] += sum(map(len, content.values()))
        if difference is None or self._ends_with(self._excuse_in_history()):
            return None
        self.report = f"Quorate and plain SQLite: {difference}"
        return Finding(KIND, self.report)

    def _check_commit(self, exchange: Exchange) -> Finding | None:
        expected = self.plain.run(exchange.statements)
        if find_disagreement(exchange.outcome, expected) is None:
            self.counts["commits compared"] += 1
            self.counts["returned rows compared"] += sum(
                len(result.get("rows", ()))
                for statement, result in zip(exchange.statements, expected.results, strict=True)
                if statement != TICK
            )
            self.done.append(exchange)
            return None
        if self._ends_with(self._excuse_in_history() or self._excuse_within(exchange, [])):
            return None
        return self._finding(exchange, expected)

    def _explains(self, exchange: Exchange) -> bool:
        """Whether the present state explains a failure."""
        failure = exchange.outcome.failure
        assert failure is not None
        if failure.code == "statement_timeout":
            self.counts["refused: time limit"] += 1
            return True
        # Later statements do not matter, except that they could mend a deferred foreign key.
        is_final = failure.statement is not None and failure.constraint != "foreign_key"
        expected = self.plain.try_out(exchange.statements[: failure.statement + 1 if is_final else None])
        if find_disagreement(exchange.outcome, expected) is None:
            self.counts["failures compared"] += 1
        elif failure.code == "result_too_large" and is_large(expected):
            self.counts["refused: size of the result"] += 1
        elif reason := find_reason(failure, exchange.statements, self.plain):
            self.counts[f"refused: {reason}"] += 1
        else:
            return False
        self.done.append(exchange)
        return True

    def _judge_failure(self, exchange: Exchange, meanwhile: list[Exchange]) -> Finding | None:
        """For one that no state explains. `meanwhile` are the commits that it may have preceded."""
        if self.is_ended or self._ends_with(self._excuse_in_history()):
            return None
        if excuse := self._excuse_within(exchange, meanwhile):
            self.counts[f"not compared: {excuse}"] += 1
            return None
        return self._finding(exchange, self.plain.try_out(exchange.statements))

    def _commits(self) -> list[Exchange]:
        return [each for each in self.done if not each.outcome.failure]

    def _excuse_in_history(self) -> str | None:
        return find_excuse_in_history((each.statements for each in self._commits()), self.folder / "again.db")

    def _excuse_within(self, exchange: Exchange, meanwhile: list[Exchange]) -> str | None:
        commits = self._commits()
        plain = PlainSqlite(self.folder / "again.db")
        for each in commits[: len(commits) - len(meanwhile)]:
            plain.run(each.statements)
        for each in meanwhile:
            if excuse := find_excuse_within(plain, exchange.statements):
                return excuse
            plain.run(each.statements)
        return find_excuse_within(plain, exchange.statements)

    def _ends_with(self, excuse: str | None) -> bool:
        if excuse:
            self.counts[f"comparisons ended early: {excuse}"] += 1
            self.is_ended = True
        return self.is_ended

    def _finding(self, exchange: Exchange, expected: Outcome) -> Finding:
        self.done.append(exchange)
        text = find_disagreement(exchange.outcome, expected) or ""
        statements = "\n".join(json.dumps(each, ensure_ascii=False) for each in exchange.statements)
        self.report = f"{text}\n\n{statements}\n\nQuorate: {exchange.outcome}\n\nplain SQLite: {expected}"
        return Finding(KIND, text)


def is_large(outcome: Outcome) -> bool:
    rows = [row for result in outcome.results for row in result.get("rows", ())]
    return len(json.dumps(rows)) + VALUE_BYTES * sum(map(len, rows)) > MAX_RESULT_BYTES
