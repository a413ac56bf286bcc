"""Prints the group of tests that most of the changed paths belong to, and writes those paths to a file.

The changes are those since the commit in QUORATE_CI_BASE, including the working tree's. Without that variable, they
are those that the upstream branch lacks, or else those of the four hours before the last commit.
"""

import argparse
import os
import subprocess
import sys
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

RECENT_S = 4 * 3600
# The longest match counts. Each group also owns its directory in tests/.
ROOMS = {
    "volume": ("clients/volume/", "clients/fuse/", "clients/child/", "core/volumes/", "engines/sqlite/volumes/",
               "engines/sqlite/format/", "protocol/volumes/", "server/volumes/"),
    "mount": ("clients/mount/", "core/pages/", "protocol/pages/", "server/mounts/"),
    "cluster": ("core/", "engines/sqlite/pages/", "server/cluster/", "server/joining/", "server/peer/"),
    "api": ("base/", "clients/", "common/", "config/", "docs/", "engines/", "protocol/", "server/"),
    "openapi": ("openapi.yaml",),
    "sdk": ("clients/python/", "clients/typescript/"),
    "packages": ("deploy/", ".github/"),
    "tools": (".ci/", "dev", "tools/"),
    "chaos": (),
    "fuzz_sql": ("engines/sqlite/write/", "engines/sqlite/patches/"),
}
OWNERS = {prefix: group for group, prefixes in ROOMS.items() for prefix in (*prefixes, f"tests/{group}/")}


def git(*arguments: str) -> str:
    """Returns an empty text if the command fails."""
    done = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    return done.stdout.strip() if done.returncode == 0 else ""


def find_base() -> str:
    """A push that creates or rewrites a branch names a commit that the clone lacks."""
    if (named := os.environ.get("QUORATE_CI_BASE")) and (base := git("merge-base", "HEAD", named)):
        return base
    upstream = git("merge-base", "HEAD", "@{upstream}")
    if upstream and git("diff", "--name-only", upstream):
        return upstream
    earlier = int(git("log", "-1", "--format=%ct")) - RECENT_S
    return git("rev-list", "-1", f"--before=@{earlier}", "HEAD") or git("rev-list", "--max-parents=0", "-1", "HEAD")


def group_of(path: str) -> str | None:
    return OWNERS.get(max((prefix for prefix in OWNERS if path.startswith(prefix)), key=len, default=""))


def choose_group(paths: Iterable[str]) -> str | None:
    counts = Counter(filter(None, map(group_of, sorted(paths))))
    return max(counts, key=counts.__getitem__, default=None)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("paths_file", type=Path)
    base = find_base()
    paths = git("diff", "--name-only", base).splitlines() + git("ls-files", "-o", "--exclude-standard").splitlines()
    parser.parse_args().paths_file.write_text("".join(f"{path}\n" for path in paths))
    print(f"{len(paths)} paths have changed since {base[:8]}.", file=sys.stderr)
    print(choose_group(paths) or "")


if __name__ == "__main__":
    main()
