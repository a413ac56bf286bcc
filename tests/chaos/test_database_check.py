"""The negative control of database_check.py: a correct history passes, and each falsification breaks its rule."""

from collections.abc import Callable
from typing import Any

import pytest

from . import history
from .database_check import check_databases
from .database_load import content
from .findings import Findings
from .history import FAIL, OK, Operation

Steps = dict[str, Operation]
SOURCE = [[1, None], [1, 10], [1, 11]]
FORK = [*SOURCE[:2], [2, None], [2, 20]]


def correct() -> Steps:
    """Life 1 is forked as life 2 and deleted. Life 3 reuses its name."""
    steps: Steps = {}

    def add(step: str, kind: str, life: int, result: dict[str, Any], code: str | None = None, **more: Any) -> None:
        arguments = {"key": life, "name": "b" if life == 2 else "a", "consistency": "linearizable", **more}
        now = 10 * len(steps)
        steps[step] = Operation(kind, 0, step, arguments, now, now + 5, FAIL if code else OK, None, code, result)

    created = {"status": 201, "in_doubt": False, "rows": []}
    add("create", history.DATABASE_CREATE, 1, {**created}, source=None)
    add("first", history.LIST_APPEND, 1, content(SOURCE[:1]), value=10)
    add("fork", history.DATABASE_CREATE, 2, {**created, "rows": SOURCE[:2]}, source=1)
    add("second", history.LIST_APPEND, 1, content(SOURCE[:2]), value=11)
    add("in fork", history.LIST_APPEND, 2, content(FORK[:3]), value=20)
    add("refused", history.LIST_APPEND, 2, {}, "no_leader", value=21)
    add("read", history.LIST_READ, 1, content(SOURCE))
    add("delete", history.DATABASE_DELETE, 1, {"status": 204, "in_doubt": False, "is_found": False})
    add("late", history.LIST_READ, 1, {}, "not_found")
    add("reuse", history.DATABASE_CREATE, 3, {**created}, source=None)
    add("later", history.LIST_READ, 1, content([[3, None]]))
    add("n1", history.FINAL_READ, 2, content(FORK))
    add("n2", history.FINAL_READ, 2, content(FORK))
    add("n3", history.FINAL_READ, 3, content([[3, None]]))
    add("list", history.DATABASE_LIST, 0, {"names": ["a", "b"]})
    return steps


def check(steps: Steps) -> Findings:
    findings = Findings()
    check_databases(list(steps.values()), findings)
    return findings


def returns(step: str, **result: Any) -> Callable[[Steps], None]:
    def falsify(steps: Steps) -> None:
        steps[step].outcome, steps[step].code = OK, None
        steps[step].result.update(result)
    return falsify


FALSIFICATIONS = {
    "a lost write": ("lost", returns("n1", elements=[])),
    "a doubled write": ("applied twice", returns("n1", elements=[20, 20])),
    "a refused write appears": ("not_applied is visible", returns("n1", elements=[20, 21])),
    "a stale read": ("stale", returns("read", elements=[10])),
    "a row of another database": ("foreign rows", returns("n1", **content([*FORK[:3], [1, 11], FORK[3]]))),
    "a read of another database": ("wrong database", returns("read", **content(FORK))),
    "a fork that is too old": ("stale", returns("fork", rows=SOURCE[:1])),
    "a fork from the future": ("future", returns("fork", rows=SOURCE)),
    "a fork of something else": ("wrong database", returns("fork", rows=[])),
    "a fork loses what it inherited": ("foreign rows", returns("n1", **content(FORK[2:]))),
    "a deleted name is found": ("not gone", returns("delete", is_found=True)),
    "a deleted database is read": ("not gone", returns("late", **content(SOURCE))),
    "a deleted name is taken": ("not gone", returns("reuse", status=409)),
    "an unknown name is listed": ("not gone", returns("list", names=["a", "b", "c"])),
    "a reused name has tables": ("not empty", returns("reuse", rows=[["item"]])),
    "a name is not listed": ("vanished", returns("list", names=["a"])),
    "nothing is there to delete": ("vanished", returns("delete", status=404)),
    "a database is not found": ("vanished", lambda steps: setattr(steps["refused"], "code", "not_found")),
    "an internal error": ("error", lambda steps: setattr(steps["refused"], "code", "internal")),
    "replicas differ": ("nodes differ", returns("n2", elements=[])),
}


def test_a_correct_history_passes() -> None:
    findings = check(correct())
    assert findings.passed, [str(violation) for violation in findings.violations]


@pytest.mark.parametrize("name", FALSIFICATIONS)
def test_a_falsified_history_is_noticed(name: str) -> None:
    rule, falsify = FALSIFICATIONS[name]
    steps = correct()
    falsify(steps)
    assert rule in check(steps).rules()


@pytest.mark.parametrize("step", ["n3", "list"])
def test_a_history_without_its_end_does_not_pass(step: str) -> None:
    steps = correct()
    del steps[step]
    assert check(steps).verdict == "UNDECIDED"
