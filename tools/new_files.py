"""Finds the files of the working tree that an earlier commit did not have, under any name.

A file is followed through each later commit by git's detection of renames, which needs half of it unchanged.
"""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

# Where files of release 0.2 arrived without a rename that git detects. Commit 3bb2840f rewrote them as it moved them,
# and 3813a99f copied the last one, whose original was deleted later.
UNDETECTED_MOVES = {
    "engines/sqlite/import/database_copy.cpp",
    "engines/sqlite/import/database_copy.hpp",
    "engines/sqlite/import/foreign_database.cpp",
    "engines/sqlite/write/definition_checks.cpp",
    "engines/sqlite/write/definition_checks.hpp",
    "engines/sqlite/write/writer.cpp",
    "engines/sqlite/write/writer.hpp",
    "core/text/utf8.hpp",
}
CHANGED_NAMES = ("-z", "--name-status", "--find-renames", "-l0", "--diff-filter=ADR")


class NoHistoryError(Exception):
    """The working tree cannot be compared with the commit. The message says what to do."""


def git(*arguments: str, **variables: str) -> list[str]:
    """Runs a command that prints names separated by zero bytes, and returns them."""
    return subprocess.check_output(["git", *arguments], text=True, env=os.environ | variables).split("\0")[:-1]


def require_commit(commit: str) -> None:
    """Raises NoHistoryError unless the current directory is the top of a clone with this commit."""
    if not Path(".git").exists():
        raise NoHistoryError(f"This needs commit {commit}, but the directory has no git history. Use `git clone`.")
    if subprocess.run(["git", "cat-file", "-e", f"{commit}^{{commit}}"], capture_output=True).returncode != 0:
        raise NoHistoryError(
            f"This needs commit {commit}, which the clone does not have. "
            "If the clone is shallow, run `git fetch --unshallow`."
        )


def uncommitted_changes() -> list[str]:
    """git finds renames only among the files of its index, so a copy of that gets the untracked ones."""
    index = subprocess.check_output(["git", "rev-parse", "--git-path", "index"], text=True).strip()
    with tempfile.TemporaryDirectory() as scratch:
        copy = str(shutil.copy2(index, Path(scratch, "index")))
        git("add", "--intent-to-add", ".", GIT_INDEX_FILE=copy)
        return git("diff", *CHANGED_NAMES, "HEAD", "--", GIT_INDEX_FILE=copy)


def changes_since(commit: str) -> Iterator[tuple[str | None, str | None]]:
    """Yields the former and the new name of each file that was added, renamed or deleted, the earliest first."""
    committed = git("log", "--reverse", "--topo-order", "--format=", *CHANGED_NAMES, f"{commit}..HEAD", "--")
    words = iter(committed + uncommitted_changes())
    for status in words:
        former = None if status == "A" else next(words)
        yield former, None if status == "D" else next(words)


def find_new_files(commit: str) -> list[str]:
    """Returns the new files, tracked or not, without those that were only moved."""
    require_commit(commit)
    old = set(git("ls-tree", "-z", "-r", "--name-only", commit))
    for former, name in changes_since(commit):
        is_old = former in old or (former is None and name in UNDETECTED_MOVES)
        old -= {former}
        if is_old and name is not None:
            old.add(name)
    listed = git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return sorted(name for name in set(listed) - old if Path(name).is_file())
