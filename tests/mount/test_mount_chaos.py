"""A short run of `./dev chaos-mount`, and the histories that its checker must not accept."""

import pytest
from chaos_checker import find_violations
from chaos_client import ACCOUNTS, fingerprint
from chaos_run import run


def test_nothing_is_lost_or_doubled_under_faults(tmp_path):
    counts, violations = run(tmp_path, 24, seed=1, page_sizes=[4096, 512, 65536])
    assert violations == []
    assert counts["acknowledged"] > 20 and counts["read"] > 20
    assert len([kind for kind in counts if kind.startswith("version")]) == 2


def balances(*first):
    return [*first, *[0] * (ACCOUNTS - len(first))]


LEDGER = [[1, "a", 0, 1, 5, 0, 0], [2, "b", 1, 0, 2, 5, -5]]
JOURNAL = [["committing", "a"], ["acknowledged", "a"], ["read", "1", str(fingerprint(balances(-5, 5)))],
           ["committing", "b"]]


@pytest.mark.parametrize(("ledger", "final", "more", "violation"), [
    (LEDGER, balances(-3, 3), [], None),
    (LEDGER[:1], balances(-5, 5), [], None),
    (LEDGER[:1], balances(-5, 5), [["acknowledged", "b"]], "is lost"),
    ([LEDGER[0], [2, "a", 1, 0, 2, 5, -5]], balances(-3, 3), [], "doubled"),
    ([LEDGER[0], [2, "b", 1, 0, 2, 0, 0]], balances(-3, 3), [], "has not seen"),
    ([LEDGER[0], [2, "c", 1, 0, 2, 5, -5]], balances(-3, 3), [], "never committed"),
    (LEDGER, balances(-3, 5), [], "do not follow"),
    (LEDGER, balances(-3, 3), [["read", "2", str(fingerprint(balances(-5, 5)))]], "never was"),
    (LEDGER, balances(-3, 3), [["read", "0", str(fingerprint(balances()))]], "gone back"),
    (LEDGER, balances(-3, 3), [["error", "SQLITE_CORRUPT", "malformed"]], "SQLITE_CORRUPT"),
])
def test_the_checker_finds(ledger, final, more, violation):
    found = find_violations(ledger, final, [JOURNAL + more])
    assert found == [] if violation is None else any(violation in each for each in found)
