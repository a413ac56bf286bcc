"""The last stage of .ci/run follows from the changed paths."""

import sys

import pytest

from tests.harness.commands import environment, run
from tests.harness.paths import ROOT
from tools.changed_group import OWNERS, choose_group


@pytest.mark.parametrize(("paths", "group"), [
    (["core/volumes/a.cpp", "clients/volume/b.cpp", "core/c.cpp"], "volume"),
    (["core/consensus/raft.cpp", "README.md", "LICENSE"], "cluster"),
    (["tests/sdk/test_clients.py"], "sdk"),
    (["README.md"], None),
])
def test_the_group_with_most_paths_is_chosen(paths, group):
    assert choose_group(paths) == group


def test_every_room_exists():
    assert [prefix for prefix in OWNERS if not (ROOT / prefix).exists()] == []


def test_the_changes_begin_at_the_base_or_else_hours_ago(tmp_path):
    def commit(path, time):
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text("")
        run("git", "add", path, cwd=tmp_path)
        run("git", "-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-m", path, cwd=tmp_path,
            env=environment(GIT_COMMITTER_DATE=f"2026-01-01T{time}:00Z"))

    def changed(**variables):
        done = run(sys.executable, ROOT / "tools/changed_group.py", ".git/paths", cwd=tmp_path,
                   env=environment(**variables))
        return done.stdout.strip(), (tmp_path / ".git/paths").read_text().split()

    run("git", "init", tmp_path)
    for path, time in [("core/a", "01:00"), ("core/b", "02:00"), ("deploy/c", "11:00"), ("tools/d", "12:00")]:
        commit(path, time)
    (tmp_path / "deploy/e").write_text("")
    assert changed() == changed(QUORATE_CI_BASE="0" * 40) == ("packages", ["deploy/c", "tools/d", "deploy/e"])
    assert changed(QUORATE_CI_BASE="HEAD~3")[1] == ["core/b", "deploy/c", "tools/d", "deploy/e"]
