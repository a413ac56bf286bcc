"""A minute of `./dev soak-machines`. That is too short to judge flatness, which tests/tools covers."""

import subprocess
import sys

from tests.harness.commands import LEASH
from tests.harness.paths import ROOT
from tests.machines.soak_flatness import load


def test_a_short_soak_loses_nothing_and_samples_every_service(tmp_path):
    # With this seed, the first fault is a power loss.
    options = ["--minutes", "1", "--fault-every-s", "10", "--seed", "14", "--out", tmp_path]
    subprocess.run([*LEASH, sys.executable, "-m", "tests.machines.soak", *options], cwd=ROOT, check=True)
    series = load(tmp_path / "usage.csv")
    assert len(series) == 3 * 3 + 2 and all(float(rows[-1]["disk_mib"]) > 0 for rows in series.values())
    assert "loses power" in (tmp_path / "transcript.log").read_text()
    assert "<svg" in (tmp_path / "usage.svg").read_text()
