"""A short run of `./dev chaos-volume`, and the histories that its checker must not accept."""

import contextlib
import random

import pytest
from chaos_journal import parse
from chaos_links import Links
from uploads_checker import count_overlaps, find_violations
from uploads_client import Request
from volume_chaos import RATE, run
from volume_chaos_faults import Faults
from volume_chaos_phase import VolumePhase


def test_nothing_is_lost_under_faults(tmp_path):
    counts, violations = run(tmp_path, 30, seed=1,
                             phases=[("commit", "quorum"), ("fsync", "quorum"), ("response", "dual_write")])
    assert violations == []
    assert counts["takeovers"] >= 2


@pytest.mark.parametrize(("local", "violation"), [("uploads", "is without its file"), ("*.db*", "is lost")])
def test_the_checker_notices_files_that_are_not_replicated(cluster, name, tmp_path, local, violation):
    rng = random.Random(1)
    with contextlib.closing(VolumePhase(cluster, tmp_path / name, rng, "commit", "--local", local)) as phase:
        phase.run(0, RATE, Faults(cluster, rng), Links(cluster, rng))
        assert any(violation in each for each in phase.check())


ROWS = [[1, "add", "a", 10], [2, "remove", "a", 20]]
ADD, REMOVE = Request("add", "wal", "a", 11, 10, 1), Request("remove", "wal", "a", 21, 20, 2)
OPEN = Request("add", "wal", "b", 12)


@pytest.mark.parametrize(("rows", "files", "requests", "journal", "violation"), [
    (ROWS, [], [ADD, REMOVE, OPEN], "", None),
    ([*ROWS, [3, "add", "b", 20]], ["b"], [ADD, REMOVE, OPEN], "", None),
    (ROWS[:1], [], [ADD, REMOVE], "", "is lost"),
    (ROWS, ["a"], [ADD, REMOVE], "", "is back"),
    (ROWS, [], [ADD], "", "never requested"),
    ([*ROWS, [3, "add", "a", 20]], [], [ADD, REMOVE], "", "doubled"),
    ([*ROWS, [3, "add", "b", 10]], ["b"], [ADD, REMOVE, OPEN], "", "after its successor"),
    (ROWS, [], [Request("add", "wal", "a", 25, 10, 1), REMOVE], "", "after the next life had begun"),
    (ROWS, [], [ADD, REMOVE], "12 error EIO\n", "has seen an error"),
])
def test_the_checker_finds(rows, files, requests, journal, violation):
    found = find_violations({"ledgers": {"wal": rows}, "files": files, "damage": []}, requests, {10: parse(journal)})
    assert [violation in each for each in found] == ([True] if violation else [])


@pytest.mark.parametrize(("last_ns", "pauses_ns", "count"), [(19, [], 0), (21, [], 1), (21, [5], 1), (21, [15], 0)])
def test_a_life_that_runs_beside_the_next_is_counted(last_ns, pauses_ns, count):
    assert count_overlaps({10: parse(f"{last_ns} running\n"), 20: []}, pauses_ns) == count
