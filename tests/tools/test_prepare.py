"""`./dev prepare release all` installs every package before it compiles, because a later one can change the headers."""

import pathlib
import subprocess

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The real script, which only prints what it would install before its first build.
UNTIL_THE_BUILD = """
source tools/test.sh
install_packages() { echo "$@"; }
install_for_group() { :; }
build() { echo BUILD; exit; }
command_prepare "$@"
"""


def installed_first(*arguments):
    command = ["bash", "-euc", UNTIL_THE_BUILD, "dev", *arguments]
    *packages, last = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.split()
    assert last == "BUILD"
    return set(packages)


@pytest.mark.parametrize("preset", ["asan", "tsan"])
def test_the_sanitizers_install_nothing_further(preset):
    assert installed_first(preset, "sim") - installed_first("release", "all") == set()
