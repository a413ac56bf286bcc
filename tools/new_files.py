"""Finds the files of the working tree that an earlier commit did not have."""

import subprocess
from pathlib import Path, PurePosixPath

# These went to another room, and have grown too much for git to recognise them.
KNOWN_MOVES = {"server/api/routes.cpp": "server/app/routes.cpp"}


class NoHistoryError(Exception):
    """The working tree cannot be compared with the commit. The message says what to do."""


def git(*arguments: str) -> list[str]:
    """Runs a command that prints names separated by zero bytes, and returns them."""
    done = subprocess.run(["git", *arguments], stdout=subprocess.PIPE, text=True, check=True)
    return done.stdout.split("\0")[:-1]


def require_commit(commit: str) -> None:
    """Raises NoHistoryError unless the current directory is the top of a clone with this commit."""
    if not Path(".git").exists():
        raise NoHistoryError(f"This needs commit {commit}, but the directory has no git history. Use `git clone`.")
    if subprocess.run(["git", "cat-file", "-e", f"{commit}^{{commit}}"], capture_output=True).returncode != 0:
        raise NoHistoryError(
            f"This needs commit {commit}, which the clone does not have. "
            "If the clone is shallow, run `git fetch --unshallow`."
        )


def is_moved(former: PurePosixPath, now: PurePosixPath) -> bool:
    """Whether a file kept its name and its two top directories, or its only one. Others may now stand between them.

    C++ that went from server/ to clients/ or common/ only has to keep its name.
    """
    if KNOWN_MOVES.get(str(former)) == str(now):
        return True
    if former.parts[0] == "server" and now.parts[0] in ("clients", "common") and now.suffix in (".cpp", ".hpp"):
        return former.name == now.name
    top, directories = former.parent.parts[:2], now.parent.parts
    return former.name == now.name and bool(top) and directories[:1] == top[:1] and top[-1] in directories


def find_new_files(commit: str) -> list[str]:
    """Returns the new files, tracked or not, without those that were only moved."""
    require_commit(commit)
    listed = git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
    present = {name for name in listed if Path(name).is_file()}
    old = set(git("ls-tree", "-z", "-r", "--name-only", commit))
    renamed = set(git("diff", "-z", "--name-only", "--find-renames", "-l0", "--diff-filter=R", commit, "--"))
    gone = [PurePosixPath(name) for name in old - present]
    return sorted(
        name for name in present - old - renamed if not any(is_moved(former, PurePosixPath(name)) for former in gone)
    )
