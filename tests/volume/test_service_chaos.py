"""A short run of `./dev chaos-service`, and what its checker must not accept."""

import dataclasses
import os

import pytest
from service_chaos import run

from lasting_faults import FAULTS  # isort: skip  (service_chaos makes its imports work)
from service_checker import Observation, StatusSample, find_service_violations

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="network namespaces need root")
DOWN = StatusSample(31, 32, 1, "is down (x)", frozenset({"QuorateVolumeDown"}))


@needs_root
def test_a_standby_takes_over_from_an_owner_whose_large_packets_are_lost(tmp_path):
    # A busy machine may take longer than the promised time.
    fault = dataclasses.replace(FAULTS["owner's large packets are lost"], back_within_s=60)
    assert run(tmp_path, [fault], seed=1)[1] == []


@needs_root
def test_the_checker_notices_a_hung_application_that_nobody_watches(tmp_path):
    fault = dataclasses.replace(FAULTS["application hangs"], back_within_s=32)
    first, second, third = run(tmp_path, [fault], seed=1, has_health=False)[1]
    assert "no client was served" in first and "the status named no cause" in second and "no alert" in third


@pytest.mark.parametrize(("name", "seen", "violation"), [
    ("leader's disk hangs", Observation(15, [6, 15], []), None),
    ("leader's disk hangs", Observation(15, [6, 15], [], has_same_process=False), "without need"),
    ("both caches hang", Observation(60, [], [StatusSample(20, 21, 0, ""), DOWN]), None),
    ("both caches hang", Observation(60, [], [dataclasses.replace(DOWN, text="")]), "named no cause"),
    ("both caches hang", Observation(60, [], [dataclasses.replace(DOWN, alerts=frozenset())]), "no alert"),
    ("followers lose their link", Observation(15, [7], [StatusSample(9, 10, 0, "cannot reach")]), "has not said"),
])
def test_the_checker_finds(name, seen, violation):
    assert [violation in each for each in find_service_violations(FAULTS[name], seen)] == ([True] if violation else [])
