"""All that a lab leaves on this computer: a directory and a cgroup. Its namespaces end with its processes.

The lab's process locks the directory. This module also runs as a janitor, which waits for that lock and then cleans up,
however the lab has ended. If the janitor is killed too, the next lab does its work.
"""

import contextlib
import fcntl
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from ..paths import ROOT
from ..waiting import PATIENCE_S
from . import cgroups

LABS = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "quorate/labs"


class Workspace:
    def __init__(self) -> None:
        LABS.mkdir(parents=True, exist_ok=True)
        for link in LABS.glob("*/cgroup"):
            with contextlib.suppress(BlockingIOError):
                clean_up(link.parent, fcntl.LOCK_NB)
        self.directory = Path(tempfile.mkdtemp(prefix="quorate-", dir=LABS))
        self._lock = os.open(self.directory, os.O_RDONLY)
        fcntl.flock(self._lock, fcntl.LOCK_EX)
        self.cgroup = cgroups.own_cgroup() / self.directory.name
        (self.directory / "cgroup").symlink_to(self.cgroup)
        self._janitor = subprocess.Popen(
            [sys.executable, "-c", f"import sys, {__name__} as w; w.clean_up(w.Path(sys.argv[1]))", self.directory],
            cwd=ROOT, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, start_new_session=True)
        self.cgroup.mkdir()

    def close(self) -> None:
        os.close(self._lock)
        assert self._janitor.wait(2 * PATIENCE_S) == 0, f"{self.directory} could not be removed."


def clean_up(directory: Path, lock_flags: int = 0) -> None:
    try:
        lock = os.open(directory, os.O_RDONLY)
    except FileNotFoundError:
        return
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | lock_flags)
        if (directory / "cgroup").is_symlink():
            cgroups.destroy((directory / "cgroup").readlink())
            # The link goes last, so that an interrupted attempt is repeated.
            for machine in directory.glob("m*"):
                shutil.rmtree(machine)
            shutil.rmtree(directory)
    finally:
        os.close(lock)
