"""How ./dev released judges what a release's tests report."""

import subprocess
import sys

import pytest

from tools.released import changed_files, judge, read_outcomes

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


def test_only_files_that_run_unchanged_today_are_left_out(tmp_path):
    released = {"conftest.py": "", "helper.py": "A = 1", "test_same.py": "import os", "test_edited.py": "A = 1",
                "test_gone.py": "", "test_imports.py": "from helper import A", "test_reads.py": "ROOT / 'docs'"}
    present = {name: text for name, text in released.items() if name != "test_gone.py"}
    for directory, files in (("released", released), ("present", present | {"helper.py": "", "test_edited.py": ""})):
        (tmp_path / directory).mkdir()
        for name, text in files.items():
            (tmp_path / directory / name).write_text(text)
    wanted = ["test_edited.py", "test_gone.py", "test_imports.py", "test_reads.py"]
    assert changed_files(tmp_path / "released", tmp_path / "present") == wanted
    (tmp_path / "present/conftest.py").write_text("A = 2")
    assert "test_same.py" in changed_files(tmp_path / "released", tmp_path / "present")
