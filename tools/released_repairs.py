"""Mends the tests of a release that have a race, or that rely on internals of the console or of a node's files.

Each diff in tests/released_repairs names its releases in the first line, and then gives its reason. It may change how a
test waits, or finds what it checks. A different result for programs belongs in tests/released_exceptions.toml.
"""

import subprocess
from pathlib import Path

REPAIRS = Path(__file__).resolve().parents[1] / "tests/released_repairs"


class RepairError(Exception):
    """A diff does not fit a release that it names."""


def releases_of(repair: Path) -> list[str]:
    return repair.read_text().partition("\n")[0].removeprefix("Releases:").split()


def repair_tests(release: str, tree: Path) -> None:
    for repair in sorted(REPAIRS.glob("*.diff")):
        if release in releases_of(repair):
            command = ["patch", "--force", "--fuzz=0", "--no-backup-if-mismatch", "-p1", f"--input={repair}"]
            done = subprocess.run(command, cwd=tree, capture_output=True, text=True, check=False)
            if done.returncode != 0:
                raise RepairError(f"{repair.name} does not fit {release}:\n{done.stdout}{done.stderr}")
