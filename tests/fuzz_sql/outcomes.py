"""How a transaction ended, in one form for Quorate and for plain SQLite, and where two differ."""

import dataclasses
import itertools
import json
from typing import Any

Json = dict[str, Any]
MAX_SHOWN = 300


@dataclasses.dataclass(frozen=True)
class Failure:
    """The fields of the API's Problem. Plain SQLite leaves None what it cannot tell."""

    code: str
    statement: int | None
    detail: str | None = None
    constraint: str | None = None
    params_index: int | None = None
    table: str | None = None


@dataclasses.dataclass(frozen=True)
class Outcome:
    """`results` are as in the API, but plain SQLite leaves out the fields that it cannot tell. After
    a failure, it has those of the statements before."""

    results: list[Json]
    failure: Failure | None = None

    def __str__(self) -> str:
        return str(self.failure) if self.failure else json.dumps(self.results)


def outcome_of(body: Json) -> Outcome:
    """Reads the body of a definite answer to POST /v1/transactions."""
    if "results" in body:
        return Outcome([{"columns": [], "rows": [], **result} for result in body["results"]])
    return Outcome([], Failure(**{field.name: body.get(field.name) for field in dataclasses.fields(Failure)}))


def find_disagreement(quorate: Outcome, plain: Outcome) -> str | None:
    """Returns the first difference in words, or None."""
    if quorate.failure and plain.failure:
        if is_same_failure(quorate.failure, plain.failure):
            return None
        return f"Quorate has {quorate.failure}, plain SQLite {plain.failure}"
    if quorate.failure:
        return f"plain SQLite commits, Quorate has {quorate.failure}"
    if plain.failure:
        return f"Quorate commits, plain SQLite has {plain.failure}"
    if len(quorate.results) != len(plain.results):
        return f"Quorate has {len(quorate.results)} results for {len(plain.results)} statements"
    for place, (got, expected) in enumerate(zip(quorate.results, plain.results, strict=True)):
        for field, value in expected.items():
            pairs = itertools.zip_longest(got[field], value) if field == "rows" else [(got[field], value)]
            for one, other in pairs:
                # As text, because 1 == 1.0 and 0.0 == -0.0.
                left, right = json.dumps(one, sort_keys=True), json.dumps(other, sort_keys=True)
                if left != right:
                    return (
                        f"{field} of statement {place}: Quorate has {left[:MAX_SHOWN]}, "
                        f"plain SQLite {right[:MAX_SHOWN]}"
                    )
    return None


def is_same_failure(quorate: Failure, plain: Failure) -> bool:
    """Quorate may add advice to SQLite's message. When COMMIT fails, it blames a statement."""
    return (
        quorate.code == plain.code
        and plain.constraint in (None, quorate.constraint)
        and (plain.detail is None or plain.detail in (quorate.detail or ""))
        and (
            plain.statement is None
            or (quorate.statement, quorate.params_index) == (plain.statement, plain.params_index)
        )
    )
