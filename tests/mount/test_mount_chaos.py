"""A short run of `./dev chaos-mount`, and the histories that its checker must not accept."""

import os

import pytest
from chaos_checker import find_violations
from chaos_client import ACCOUNTS, fingerprint
from chaos_journal import parse
from chaos_links import KINDS
from chaos_run import run


def test_nothing_is_lost_or_doubled_under_faults(tmp_path):
    counts, violations = run(tmp_path, 21, seed=1, phases=[("shared", 4096), ("exclusive", 512), ("shared", 65536)])
    assert violations == []
    assert counts["acknowledged"] > 20 and counts["read"] > 20 and counts["owners that committed"] > 1
    assert len([kind for kind in counts if kind.startswith("version")]) == 2
    assert any(counts[kind] for kind in KINDS) or os.geteuid() != 0


def balances(*first):
    return [*first, *[0] * (ACCOUNTS - len(first))]


def journal(*lines):
    return parse("".join(f"{line}\n" for line in lines))


def read(last, seen, began_ns=50):
    return f"99 read {last} {fingerprint(seen)} {began_ns}"


def check(found, violation):
    assert found == [] if violation is None else any(violation in each for each in found), found


LEDGER = [[1, "a", 0, 1, 5, 0, 0], [2, "b", 1, 0, 2, 5, -5]]
JOURNAL = ["1 committing a", "2 acknowledged a", read(1, balances(-5, 5)), "99 committing b"]


@pytest.mark.parametrize(("ledger", "final", "more", "violation"), [
    (LEDGER, balances(-3, 3), [], None),
    (LEDGER[:1], balances(-5, 5), [], None),
    (LEDGER[:1], balances(-5, 5), ["99 acknowledged b"], "is lost"),
    ([LEDGER[0], [2, "a", 1, 0, 2, 5, -5]], balances(-3, 3), [], "doubled"),
    ([LEDGER[0], [2, "b", 1, 0, 2, 0, 0]], balances(-3, 3), [], "has not seen"),
    ([LEDGER[0], [2, "c", 1, 0, 2, 5, -5]], balances(-3, 3), [], "never committed"),
    (LEDGER, balances(-3, 5), [], "do not follow"),
    (LEDGER, balances(-3, 3), [read(2, balances(-5, 5))], "never was"),
    (LEDGER, balances(-3, 3), [read(0, balances())], "gone back"),
    (LEDGER, balances(-3, 3), ["99 error SQLITE_CORRUPT malformed"], "SQLITE_CORRUPT"),
])
def test_the_checker_finds(ledger, final, more, violation):
    check(find_violations(ledger, final, [journal(*JOURNAL, *more)]), violation)


@pytest.mark.parametrize(("mount", "began_ns", "violation"), [
    ("other shared", 30, None),
    ("other linearizable", 10, None),
    ("other linearizable", 30, "a linearizable read"),
    ("own shared", 10, None),
    ("own shared", 30, "of its own mount"),
])
def test_the_checker_finds_a_read_that_misses_an_acknowledged_transfer(mount, began_ns, violation):
    writer = journal("0 mount own shared", "1 committing a", "20 acknowledged a")
    reader = journal(f"0 mount {mount}", read(0, balances(), began_ns))
    check(find_violations(LEDGER[:1], balances(-5, 5), [writer, reader]), violation)


@pytest.mark.parametrize(("mode", "writers", "violation"), [
    ("exclusive", ["one", "one", "two"], None),
    ("exclusive", ["one", "sql", "two"], None),
    ("exclusive", ["one", "two", "one"], "former owner one"),
    ("exclusive", ["one", "sql", "one"], "former owner one"),
    ("shared", ["one", "two", "one"], None),
])
def test_the_checker_finds_a_former_owner_that_commits(mode, writers, violation):
    journals = [journal(*([] if writer == "sql" else [f"0 mount {writer} {mode}"]), f"1 committing {name}")
                for writer, name in zip(writers, "abc", strict=True)]
    check(find_violations([*LEDGER, [3, "c", 0, 1, 1, -3, 3]], balances(-4, 4), journals), violation)
