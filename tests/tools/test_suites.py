"""Every Python test belongs to exactly one of `./dev test` and `./dev test long`."""

import re
import shutil
import subprocess
import sys

from tests.suites import TESTS, USUAL

MODULE = """
import pytest

@pytest.mark.parametrize("engine", ["sqlite", "postgres"])
def test_one(engine): pass
def test_two(): pass
"""


def test_the_list_names_tests_that_exist_in_groups_that_run():
    groups = re.search(r"USUAL_GROUPS=\((.*)\)", (TESTS.parent / "tools/test.sh").read_text())[1].split()
    for name in USUAL["tests"] + USUAL["except"]:
        path, _, test = name.partition("::")
        assert path.split("/")[0] in groups, name
        assert (f"def {test}(" if test else "def test_") in (TESTS / path).read_text(), name


def test_the_long_suite_has_all_that_the_usual_one_lacks(tmp_path):
    shutil.copy(TESTS / "suites.py", tmp_path)
    (tmp_path / "usual.toml").write_text('tests=["test_a.py", "test_b.py::test_two"]\nexcept=["test_a.py::test_two"]')
    for name in "abc":
        (tmp_path / f"test_{name}.py").write_text(MODULE)

    def collect(suite):
        command = [sys.executable, "-m", "pytest", "-q", "--collect-only", "-p", "suites", f"--suite={suite}"]
        return re.findall(r".*::.*", subprocess.check_output(command, cwd=tmp_path, text=True, timeout=300))

    usual, long = collect("usual"), collect("long")
    assert usual == ["test_a.py::test_one[sqlite]", "test_b.py::test_two"]
    assert len(usual + long) == len({*usual, *long}) == 9
