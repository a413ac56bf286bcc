"""A volume behaves like a local directory, and after a kill it has the state of one instant at or after the last call
that waited. QUORATE_TEST_VOLUME_SEEDS sets the number of seeds."""

import json
import os
import pathlib
import sys

import pytest
from ownership import kill_and_release

PROGRAM = [sys.executable, pathlib.Path(__file__).with_name("random_calls.py")]


@pytest.mark.parametrize("seed", range(int(os.environ.get("QUORATE_TEST_VOLUME_SEEDS", "3"))))
def test_the_standby_has_the_state_of_one_instant(cluster, host, standby, tmp_path, seed):
    first = host()
    second = standby()
    states = json.loads(first.run(*PROGRAM, seed, 600, first / "top", tmp_path / "local", first.process.pid).stdout)
    kill_and_release(cluster, first)
    assert json.loads(second.wait_owner().run(*PROGRAM, "top").stdout) in states
