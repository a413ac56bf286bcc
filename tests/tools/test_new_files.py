"""Which files count as new: in a small repository of its own, and in this one."""

import pathlib
import subprocess

import pytest
from test_lint_new import ROOT, git, write

from tools.lint_new import BASE_COMMIT
from tools.new_files import find_new_files


def text_about(subject):
    return "".join(f"{subject} has a line {number}\n" for number in range(20))


def commit():
    git(".", "add", "--all")
    git(".", "commit", "-m", "Change")


@pytest.fixture
def top(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write(tmp_path, {"lib/old/a.py": text_about("a"), "lib/old/b.py": text_about("b"), ".gitignore": "build\n"})
    git(".", "init")
    commit()
    git(".", "tag", "base")
    return tmp_path


def test_a_file_stays_old_through_moves_and_rewrites(top):
    path = pathlib.Path("lib/old/a.py")
    for number, name in enumerate(("first.py", "lib/second name.py", "lib/old/third.py")):
        path = path.rename(name)
        commit()
        path.write_text(text_about(f"rewrite {number}"))
        commit()
        assert find_new_files("base") == []


def test_a_move_on_a_merged_branch_is_followed(top):
    git(".", "switch", "-c", "side")
    git(".", "mv", "lib/old/a.py", "moved.py")
    commit()
    write(top, {"moved.py": text_about("a rewrite")})
    commit()
    git(".", "switch", "-")
    git(".", "merge", "--no-ff", "--no-edit", "side")
    assert find_new_files("base") == []


@pytest.mark.parametrize("is_committed", [False, True])
def test_neither_a_name_nor_a_copy_makes_a_file_old(top, is_committed):
    (top / "lib/old/a.py").unlink()
    write(top, {"lib/old/room/a.py": text_about("something else"), "copy.py": text_about("b"), "build/ignored": ""})
    if is_committed:
        commit()
    assert find_new_files("base") == ["copy.py", "lib/old/room/a.py"]


def test_a_file_in_the_place_of_a_moved_one_is_new_and_stays_so(top):
    git(".", "mv", "lib/old/a.py", "moved.py")
    commit()
    write(top, {"lib/old/a.py": text_about("its successor")})
    commit()
    assert find_new_files("base") == ["lib/old/a.py"]
    git(".", "mv", "lib/old/a.py", "successor.py")
    assert find_new_files("base") == ["successor.py"]


def test_a_move_that_git_was_not_told_is_followed_and_not_staged(top):
    (top / "lib/old/a.py").rename("moved.py")
    assert find_new_files("base") == []
    assert subprocess.check_output(["git", "status", "--porcelain"], text=True) == " D lib/old/a.py\n?? moved.py\n"


def test_the_files_of_this_repository(monkeypatch):
    monkeypatch.chdir(ROOT)
    new = set(find_new_files(BASE_COMMIT))
    assert not new & {"server/app/api.cpp", "server/app/routes.cpp", "engines/sqlite/write/writer.cpp"}
    assert new >= {"docs/guides/sdk/openapi-python-client/example.py", "tools/new_files.py"}
