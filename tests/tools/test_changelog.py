"""The changelog does not tell users that a release is safe from a fault that it has."""

import pathlib
import re
import subprocess

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
RELEASES = {"0.1.0": "2aa78ee", "0.2.0": "661975b", "0.3.0": "de06dacc", "0.4.0": "fde1d31b", "0.5.0": "9703e153",
            "1.0.0": "9742d606"}
# Faults after which users must act, each with words of its entry and the commit that has fixed it.
FIXES = {"password hashes": "fc849b55", "Down sections": "e947c2cd"}


@pytest.mark.parametrize(("words", "commit"), FIXES.items())
def test_a_fix_is_listed_under_the_first_release_that_has_it(words, commit):
    first = next(version for version, release in RELEASES.items()
                 if subprocess.run(["git", "merge-base", "--is-ancestor", commit, release], cwd=ROOT).returncode == 0)
    sections = re.split(r"^## ", (ROOT / "CHANGELOG.md").read_text(), flags=re.MULTILINE)
    assert [section.partition("\n")[0] for section in sections if words in section] == [first]
