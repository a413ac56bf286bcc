""".ci/full has every group of tests, runs chosen stages, and resumes."""

import re
import shutil

import pytest

from tests.harness.commands import environment, run
from tests.harness.paths import ROOT

# It notes each call outside the checkout's files, and fails for the words in a file.
DEV = '#!/bin/sh\necho "$*" >>build/calls\n. build/meanwhile\n! grep -qsx "$*" build/failing\n'
TOOLS = ("stage_inputs.py", "stage_inputs.toml", "file_graph.py", "path_mentions.py")
FILES = {"docs/tour.md": "", "core/raft.cpp": "", "tests/api/test_tour.py": 'ROOT / "docs/tour.md"\n',
         "tests/cluster/test_votes.py": ""}
SOME = ("api", "cluster", "tools")


@pytest.fixture
def full(tmp_path):
    """Runs a copy of the real script, and returns the calls of ./dev."""
    checkout = tmp_path / "checkout"
    shutil.copytree(ROOT / ".ci", checkout / ".ci")
    (checkout / "build").mkdir()
    for name, text in (FILES | {f"tools/{tool}": (ROOT / "tools" / tool).read_text() for tool in TOOLS}).items():
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text(text)
    (checkout / ".gitignore").write_text("build\n")
    (checkout / "dev").write_text(DEV)
    (checkout / "dev").chmod(0o755)
    for command in ("init", "add .", "-c user.name=a -c user.email=a@example.org commit -m first"):
        run("git", *command.split(), cwd=checkout)

    def call(*arguments, status=0, failing="", meanwhile=""):
        (checkout / "build/calls").write_text("")
        (checkout / "build/failing").write_text(failing)
        (checkout / "build/meanwhile").write_text(meanwhile)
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


@pytest.mark.parametrize(("path", "repeated"), [
    ("docs/tour.md", ["api", "tools"]), ("tests/cluster/test_votes.py", ["cluster", "tools"]),
    ("core/raft.cpp", SOME), ("docs/new.md", SOME), ("tests/api/test_new.py", SOME)])
def test_it_repeats_only_the_stages_that_a_change_can_affect(full, tmp_path, path, repeated):
    full(*SOME)
    with (tmp_path / "checkout" / path).open("a") as file:
        file.write("# changed\n")
    assert full("--resume", *SOME) == [f"test long {stage}" for stage in repeated]


def test_a_stage_has_not_passed_if_its_own_files_changed_while_it_ran(full, tmp_path):
    full(*SOME, meanwhile="echo changed >docs/tour.md")
    (tmp_path / "checkout/docs/tour.md").write_text("")
    assert full("--resume", *SOME) == ["test long api", "test long tools"]


def test_if_the_inputs_cannot_be_found_every_change_repeats_everything(full, tmp_path):
    (tmp_path / "checkout/tests/api/test_tour.py").write_text("not Python (")
    full(*SOME)
    assert full("--resume", *SOME) == []
    (tmp_path / "checkout/docs/tour.md").write_text("changed")
    assert len(full("--resume", *SOME)) == len(SOME)


def test_an_unknown_stage_runs_nothing(full):
    assert full("lint", "lnit", status=2) == []
