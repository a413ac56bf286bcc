"""How ./dev released judges what a release's tests report."""

import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from tools.changed_tests import changed_tests
from tools.released import EXCEPTIONS, RELEASES, judge, read_outcomes, unpack
from tools.released_repairs import REPAIRS, RepairError, releases_of, repair_tests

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
    assert judge(outcomes, exceptions, ["test_a.py::test_passes"]) == [passes]
    assert judge(outcomes, exceptions, ["test_a.py::test_fails"]) == []


def test_the_changelog_lists_each_kind_of_exception():
    root = Path(__file__).resolve().parents[2]
    kinds = {entry["kind"] for entry in tomllib.loads((root / EXCEPTIONS).read_text())["exception"]}
    assert kinds <= {"corrected result", "security", "wording"}
    assert all(f"\n| {kind} |" in (root / "CHANGELOG.md").read_text() for kind in kinds)


def test_each_repair_names_releases():
    assert all(set() < set(releases_of(repair)) <= set(RELEASES) for repair in REPAIRS.iterdir())


@pytest.mark.parametrize("release", RELEASES)
def test_the_repairs_fit_their_release_and_no_other_text(tmp_path, release):
    unpack(release, tmp_path)
    with pytest.raises(RepairError, match=f"does not fit {release}"):
        repair_tests(release, tmp_path)


RELEASED = {
    "tests/api/conftest.py": "class Server:\n  def start(self): 'start'\ndef server(): Server()",
    "tests/api/helper.py": "LIMIT = 1\nOTHER = 2",
    "tests/api/test_a.py": "from helper import LIMIT\ndef test_plain(): pass\ndef test_helper(): LIMIT\n"
                           "def test_fixture(server): 0\ndef test_page(): ROOT / 'page.md'",
    "page.md": "words",
}


def write_tree(tree, old="", new=""):
    (tree / "tests/api").mkdir(parents=True)
    for name, text in RELEASED.items():
        (tree / name).write_text(text.replace(old, new))
    return tree


@pytest.mark.parametrize(("old", "new", "changed"), [
    ("pass", "pass  # a comment\ndef test_new(): 1", ""),
    ("OTHER = 2", "OTHER = 3", ""),
    ("'start'", "'start'\n  def stop(self): 1", ""),
    ("pass", "assert 1", "plain"),
    ("test_plain", "test_renamed", "plain"),
    ("LIMIT = 1", "LIMIT = 2", "helper"),
    ("'start'", "'begin'", "fixture"),
    ("words", "other words", "page"),
    ("Server()", "Server()\n@fixture(autouse=True)\ndef setting(): 1", "plain helper fixture page"),
])
def test_only_tests_that_a_later_tree_runs_unchanged_are_left_out(tmp_path, old, new, changed):
    released, present = write_tree(tmp_path / "released"), write_tree(tmp_path / "present", old, new)
    assert changed_tests(released, [present]) == [f"test_a.py::test_{name}" for name in changed.split()]
    assert changed_tests(released, [present, write_tree(tmp_path / "next")]) == []
