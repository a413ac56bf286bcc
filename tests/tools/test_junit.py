"""How `./dev test` counts what CTest and pytest report."""

import subprocess
import sys

import pytest

from tools.junit import count_run

SUMMARY = "echo '[doctest] test cases:  9 |  {} passed | {} failed | 2 skipped'"
MODULE = """
import pytest

def test_passes(): pass
def test_fails(): assert False
def test_cannot_start(unknown): pass
def test_is_skipped(): pytest.skip()
"""


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("true", {"passed": 1}),
        ("false", {"failed": 1}),
        ("./missing", {"failed": 1}),
        ('sh -c "kill -9 $$"', {"failed": 1}),
        ("sleep 60)\nset_tests_properties(one PROPERTIES TIMEOUT 0.1", {"failed": 1}),
        (f'sh -c "{SUMMARY.format(9, 0)}"', {"passed": 9}),
        (f'sh -c "{SUMMARY.format(7, 2)} && false"', {"passed": 7, "failed": 2}),
        (f'sh -c "{SUMMARY.format(9, 0)} && false"', {"passed": 9, "failed": 1}),
        (f'sh -c "{SUMMARY.format(0, 0)}"', {"failed": 1}),
    ],
)
def test_ctest(tmp_path, command, expected):
    (tmp_path / "CTestTestfile.cmake").write_text(f"add_test(one {command})\n")
    subprocess.run(["ctest", "--output-junit", "report.xml"], cwd=tmp_path, timeout=300)
    assert (tmp_path / "report.xml").exists()
    assert count_run(tmp_path / "report.xml", 0) == expected


def test_pytest(tmp_path):
    (tmp_path / "test_a.py").write_text(MODULE)
    ended = subprocess.run([sys.executable, "-m", "pytest", "--junitxml=report.xml"], cwd=tmp_path, timeout=300)
    assert count_run(tmp_path / "report.xml", ended.returncode) == {"passed": 1, "failed": 2, "skipped": 1}


@pytest.mark.parametrize(
    ("text", "exit_code"),
    [(None, 0), ("<testsuite><testcase/>", 0), ("<testsuite/>", 0), ("<testsuite><testcase/></testsuite>", 124)],
)
def test_a_run_that_is_incomplete_fails(tmp_path, text, exit_code):
    if text:
        (tmp_path / "report.xml").write_text(text)
    assert count_run(tmp_path / "report.xml", exit_code)["failed"] == 1
