"""How ./dev released judges what a release's tests report."""

import subprocess
import sys

import pytest

from tools.released import judge, read_outcomes

TESTS = """
import pytest

@pytest.fixture
def bad_end():
    yield
    raise OSError("crashed")

def test_passes(): pass
def test_ends_badly(bad_end): pass
def test_is_skipped(): pytest.skip("no browser")

@pytest.mark.parametrize("case", ["a.b"])
def test_fails(case): assert case == "c"
"""
FAILING = {"test_a.py::test_ends_badly", "test_a.py::test_fails[a.b]"}


@pytest.fixture(scope="module")
def outcomes(tmp_path_factory):
    tree = tmp_path_factory.mktemp("release")
    (tree / "api").mkdir()
    (tree / "api/test_a.py").write_text(TESTS)
    subprocess.run([sys.executable, "-m", "pytest", "--junitxml=report.xml"], cwd=tree, capture_output=True, timeout=60)
    return read_outcomes(tree / "report.xml")


def test_only_excepted_tests_may_fail(outcomes):
    assert {problem.split(": ")[0] for problem in judge(outcomes, set(), [])} == {f"FAILED {name}" for name in FAILING}
    assert judge(outcomes, FAILING | {"test_a.py::test_is_skipped"}, []) == []


def test_an_exception_that_is_not_needed_is_reported(outcomes):
    exceptions = FAILING | {"test_a.py::test_passes", "test_b.py::test_other"}
    passes, missing = judge(outcomes, exceptions, [])
    assert "test_passes no longer fails" in passes and "test_other does not exist" in missing
    assert judge(outcomes, exceptions, ["test_a.py"]) == [passes]
