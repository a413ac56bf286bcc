""".ci/full has every group of tests, runs chosen stages, and resumes."""

import re
import shutil

import pytest

from tests.harness.commands import environment, run
from tests.harness.paths import ROOT

# It notes each call outside the checkout's files, and fails for the words in a file.
DEV = '#!/bin/sh\necho "$*" >>build/calls\n! grep -qsx "$*" build/failing\n'


@pytest.fixture
def full(tmp_path):
    """Runs a copy of the real script, and returns the calls of ./dev."""
    checkout = tmp_path / "checkout"
    shutil.copytree(ROOT / ".ci", checkout / ".ci")
    (checkout / "build").mkdir()
    (checkout / ".gitignore").write_text("build\n")
    (checkout / "dev").write_text(DEV)
    (checkout / "dev").chmod(0o755)
    for command in ("init", "add .", "-c user.name=a -c user.email=a@example.org commit -m first"):
        run("git", *command.split(), cwd=checkout)

    def call(*arguments, status=0, failing=""):
        (checkout / "build/calls").write_text("")
        (checkout / "build/failing").write_text(failing)
        run(checkout / ".ci/full", *arguments, status=status, env=environment(XDG_CACHE_HOME=tmp_path / "cache"))
        return sorted(set((checkout / "build/calls").read_text().splitlines()) - {"prepare release all"})
    return call


def test_every_group_is_a_stage(full):
    groups = re.search(r"LONG_GROUPS=\(([^)]*)\)", (ROOT / "tools/test.sh").read_text())[1].split()
    assert {"test", *(f"test long {group}" for group in groups)} <= set(full())


def test_it_resumes_with_what_has_not_passed_on_these_files(full, tmp_path):
    assert full("lint", "fuzz", "gcc", failing="fuzz", status=1) == ["fuzz", "gcc", "lint"]
    assert full("--resume", "lint", "fuzz", "gcc") == ["fuzz"]
    assert full("--resume", "lint", "fuzz", "gcc") == []
    assert full("lint") == ["lint"]
    (tmp_path / "checkout/new.cpp").write_text("")
    assert full("--resume", "lint") == ["lint"]


def test_an_unknown_stage_runs_nothing(full):
    assert full("lint", "lnit", status=2) == []
