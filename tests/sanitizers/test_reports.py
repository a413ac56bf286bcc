"""Negative controls: a bug in the sanitized binary fails a test that checks nothing itself."""

import os
import sys

import pytest

from tests.harness.commands import run
from tests.harness.paths import BINARY, ROOT
from tests.sanitizers.plugin import UNSUITABLE

REPORTS = {
    "asan": {"use-after-free": "heap-use-after-free", "overflow": "signed integer overflow", "crash": "ABRT"},
    "tsan": {"race": "data race", "crash": "ABRT"},
}[BINARY.parents[1].name]
# The faulty process is a grandchild without an error output, and is killed if it survives.
CARELESS_TESTS = """
import os, signal, subprocess, pytest

@pytest.mark.parametrize("fault", {faults})
def test_careless(fault):
    with subprocess.Popen(["sh", "-c", '"$@"; true', "sh", os.environ["QUORATE_BINARY"], "fault", fault],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                          start_new_session=True) as shell:
        if shell.stdout.readline():
            os.killpg(shell.pid, signal.SIGKILL)
"""


def test_each_fault_fails_its_test_and_no_other(tmp_path):
    (tmp_path / "test_careless.py").write_text(CARELESS_TESTS.format(faults=[*REPORTS, "none"]))
    done = run(sys.executable, "-m", "pytest", "-q", "-p", "tests.sanitizers.plugin", cwd=tmp_path, status=1,
               env=os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_ADDOPTS": ""}, timeout_s=300)
    assert f"{len(REPORTS) + 1} passed, {len(REPORTS)} errors" in done.stdout, done.stdout
    sections = done.stdout.split("ERROR at teardown of test_careless")[1:]
    for (fault, words), section in zip(REPORTS.items(), sections, strict=True):
        assert section.startswith(f"[{fault}]") and words in section and "faults.cpp:" in section, section


@pytest.mark.parametrize("fault", REPORTS)
def test_a_process_without_the_options_ends_at_its_fault(fault):
    done = run(BINARY, "fault", fault, env={}, status=None)
    assert done.returncode != 0 and not done.stdout


def test_the_unsuitable_tests_exist():
    for name in UNSUITABLE:
        file, _, test = name.partition("::")
        assert f"def {test}" in (ROOT / "tests" / file).read_text(), name
