"""The check of restored backups notices a missing write, and one too many."""

import pytest

from .backup_check import RestoredLists, check_restored
from .findings import Findings
from .history import FAIL, LIST_APPEND, OK, Operation


@pytest.mark.parametrize(("values", "is_right"), [({1}, True), (set(), False), ({1, 2}, False), ({1, 3}, False)])
def test_a_restore_has_exactly_the_appends_up_to_its_index(values: set[int], is_right: bool) -> None:
    operations = [Operation(LIST_APPEND, 0, "n1", {"key": 0, "value": value}, 0, 1, outcome, index)
                  for value, outcome, index in ((1, OK, 10), (2, OK, 11), (3, FAIL, None))]
    findings = Findings()
    check_restored(RestoredLists(10, None, frozenset(values), None), operations, findings)
    assert findings.passed == is_right
