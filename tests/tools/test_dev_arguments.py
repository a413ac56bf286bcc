"""./dev refuses arguments that it would not use, before it installs or builds anything."""

import pathlib
import subprocess

import pytest

DEV = pathlib.Path(__file__).resolve().parents[2] / "dev"


@pytest.mark.parametrize("line", ["build asan", "package --tset", "gcc --tset", "test --help", "test long unit"])
def test_a_wrong_argument_gets_the_usage(line):
    done = subprocess.run([DEV, *line.split()], capture_output=True, text=True, timeout=300)
    assert (done.returncode, done.stdout) == (1, "")
    assert f"usage: ./dev {line.split()[0]}" in done.stderr
