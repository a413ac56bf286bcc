"""How ./dev released judges what a release's tests report."""

import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from tools.released import EXCEPTIONS, RELEASES, choose_tests, creator_of, judge, path_of, read_outcomes, unpack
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


@pytest.mark.parametrize("release", sorted({release for each in REPAIRS.iterdir() for release in releases_of(each)}))
def test_the_repairs_fit_their_release_and_no_other_text(tmp_path, release):
    unpack(release, tmp_path)
    with pytest.raises(RepairError, match=f"does not fit {release}"):
        repair_tests(release, tmp_path)


def test_each_group_has_names_and_paths_of_its_own(tmp_path):
    for file in ("api/test_a.py", "volume/test_a.py", "volume/test_volume_chaos.py", "cluster/test_a.py"):
        (tmp_path / "tests" / file).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "tests" / file).touch()
    assert choose_tests("fde1d31b", tmp_path, [], only_changed=False) == ["test_a.py"]
    chosen = choose_tests("9703e153", tmp_path, [], only_changed=False)
    assert list(map(path_of, chosen)) == ["tests/api/test_a.py", "tests/volume/test_a.py"]
    report = tmp_path / "report.xml"
    report.write_text('<testsuite><testcase classname="tests.volume.test_a" name="test_b"/></testsuite>')
    assert read_outcomes(report).passed == {"volume/test_a.py::test_b"}


def test_only_a_release_that_records_no_compatibility_stands_in_for_an_earlier_one():
    servers = {"fde1d31b": "four", "9703e153": "five"}
    assert creator_of("de06dacc", servers) == {"RELEASED_CREATOR": "four", "RELEASED_NOTE": "0.3"}
    assert creator_of("9703e153", servers) == {"RELEASED_CREATOR": "five"}
