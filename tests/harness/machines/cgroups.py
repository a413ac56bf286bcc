"""Cgroups of version 2, which hold all processes of a machine, so that they can be killed at once."""

from pathlib import Path

from ..commands import run
from ..waiting import eventually


def own_cgroup() -> Path:
    mounts = run("findmnt", "--noheadings", "--types", "cgroup2", "--output", "TARGET", status=None).stdout.split()
    assert mounts, "Machines need a mounted cgroup2 file system."
    return Path(mounts[0] + Path("/proc/self/cgroup").read_text().partition("0::")[2].strip())


def inside(cgroup: Path) -> list[str]:
    """Creates the cgroup, and returns the prefix of a command that runs in it."""
    cgroup.mkdir(exist_ok=True)
    return ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', str(cgroup)]


def destroy(cgroup: Path) -> None:
    """Kills its processes, and removes it with all below it. It need not exist."""
    if not cgroup.exists():
        return
    (cgroup / "cgroup.kill").write_text("1")
    eventually(lambda: "populated 0" in (cgroup / "cgroup.events").read_text(), lambda: f"{cgroup} has processes.")
    run("find", cgroup, "-depth", "-type", "d", "-delete")
