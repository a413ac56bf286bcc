"""Every Python test belongs to exactly one of `./dev test` and `./dev test long`."""

import re
import shutil
import sys

import pytest

from tests.harness.commands import run
from tests.suites import LISTS, TESTS

MODULE = """
import pytest

@pytest.mark.parametrize("engine", ["sqlite", "postgres"])
def test_one(engine): pass
def test_two(): pass
"""


def groups_of(name):
    if name == "usual":
        return re.search(r"USUAL_GROUPS=\((.*)\)", (TESTS.parent / "tools/test.sh").read_text())[1].split()
    return re.search(rf'\[{name}\]=("[\w ]+"|\w+)', (TESTS.parent / "tools/quick.sh").read_text())[1].strip('"').split()


@pytest.mark.parametrize("suite", LISTS)
def test_the_list_names_tests_that_exist_in_groups_that_run(suite):
    for name in LISTS[suite]["tests"] + LISTS[suite].get("except", []):
        path, _, test = name.partition("::")
        assert suite == "full_only" or path.split("/")[0] in groups_of(suite), name
        assert (TESTS / name).is_dir() or (f"def {test}(" if test else "def test_") in (TESTS / path).read_text(), name


def run_pytest(directory, *options):
    return run(sys.executable, "-m", "pytest", "-q", "-p", "suites", *options, cwd=directory).stdout


@pytest.fixture
def collect(tmp_path):
    shutil.copy(TESTS / "suites.py", tmp_path)
    (tmp_path / "usual.toml").write_text('tests=["test_a.py", "test_b.py::test_two"]\nexcept=["test_a.py::test_two"]')
    (tmp_path / "quick.toml").write_text('[faults]\ntests=["test_a.py", "test_b.py"]')
    for name in "abc":
        (tmp_path / f"test_{name}.py").write_text(MODULE)
    return lambda *options: re.findall(r".*::.*", run_pytest(tmp_path, "--collect-only", *options))


def test_the_long_suite_has_all_that_the_usual_one_lacks(collect):
    usual, long = collect("--suite=usual"), collect("--suite=long")
    assert usual == ["test_a.py::test_one[sqlite]", "test_b.py::test_two"]
    assert len(usual + long) == len({*usual, *long}) == 9


def test_a_quick_part_has_what_it_names_and_the_changed_suite_has_the_rest(collect):
    assert collect("--suite=faults") == ["test_a.py::test_two", "test_b.py::test_one[sqlite]"]
    assert set(collect("--suite=changed")) == set(collect("--suite=long")) - set(collect("--suite=faults"))


def test_the_changed_suite_begins_near_the_changes_and_ends_with_its_budget(collect, tmp_path):
    (tmp_path / "paths").write_text("server/c/writer.cpp\n")
    options = ["--suite=changed", "--changed-paths=paths"]
    assert collect(*options)[0] == "test_c.py::test_one[sqlite]"
    assert "1 passed" in run_pytest(tmp_path, *options, "--budget-s=0")
    assert "5 passed" in run_pytest(tmp_path, *options, "--budget-s=1000")
