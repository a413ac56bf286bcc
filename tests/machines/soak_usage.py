"""Samples what the nodes, hosts and mounts of the soak use. It starts no process, and ignores what is down."""

import contextlib
import csv
import os
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from tests.harness.machines import Machine
from tests.machines.compose_project import UNIT
from tests.machines.soak_flatness import QUANTITIES
from tests.machines.soak_setup import BACKUPS, MOUNT_UNIT, STEADY_UNIT

# The unit of each, and the directory of its data.
SERVICES = {"node": ("quorate", "/var/lib/quorate"), "host": (UNIT, "/var/cache/quorate/run-wiki"),
            "mount": (MOUNT_UNIT, "/var/cache/quorate/app"), "owner": (STEADY_UNIT, "/var/cache/quorate/run-steady")}
COLUMNS = ["seconds", "machine", "service", "pid", "stack", *QUANTITIES, "largest_wal_mib", "fault"]
# In /proc/PID/stat, counted from the field after the name.
START_TIME_FIELD, STACK_FIELD = 19, 25


def disk_usage(directory: Path) -> dict[str, float]:
    """Returns the size of the largest WAL, and that of all other files."""
    wals, others = [0], []
    for parent, _, files in os.walk(directory):
        for name in ".", *files:
            with contextlib.suppress(OSError):
                (wals if name.endswith("-wal") else others).append(os.lstat(f"{parent}/{name}").st_blocks)
    return {"disk_mib": round(sum(others) / 2048, 2), "largest_wal_mib": round(max(wals) / 2048, 2)}


def process_usage(pids: list[int]) -> dict[str, float] | None:
    """Adds up a service's own program and its helpers, but not Docker's commands.

    `pid` and `stack` are those of the oldest process. The address of its stack changes if it executes itself again.
    """
    found = []
    for pid in pids:
        with contextlib.suppress(OSError, KeyError):
            process = Path(f"/proc/{pid}")
            if (process / "exe").readlink().name != "quorate":
                continue
            status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
            fields = (process / "stat").read_text().rpartition(")")[2].split()
            found.append((int(fields[START_TIME_FIELD]), pid, int(fields[STACK_FIELD]), int(status["VmRSS"].split()[0]),
                          int(status["RssAnon"].split()[0]), len(os.listdir(process / "fd"))))
    if not found:
        return None
    _, pid, stack, *_ = min(found)
    *_, resident_kib, anonymous_kib, descriptors = map(sum, zip(*found, strict=True))
    return {"pid": pid, "stack": stack, "resident_mib": round(resident_kib / 1024, 2),
            "anonymous_mib": round(anonymous_kib / 1024, 2), "descriptors": descriptors}


def sample(machines: list[Machine]) -> Iterator[dict[str, object]]:
    for machine in machines:
        for service, (unit, directory) in SERVICES.items():
            if usage := process_usage(machine.processes_of(unit)):
                yield {"machine": machine.name, "service": service, **disk_usage(machine.path_of(directory)), **usage}
    yield {"machine": "shared", "service": "backup", **disk_usage(machines[0].path_of(BACKUPS))}


def record(machines: list[Machine], path: Path, every_s: float, current_fault: Callable[[], str],
           stopping: threading.Event) -> None:
    """The file is complete after each round, so a run that dies still leaves its samples."""
    began = time.monotonic()
    with path.open("w", newline="") as file:
        table = csv.DictWriter(file, COLUMNS, lineterminator="\n")
        table.writeheader()
        while not stopping.wait(every_s - (time.monotonic() - began) % every_s):
            common = {"seconds": round(time.monotonic() - began), "fault": current_fault()}
            table.writerows(row | common for row in sample(machines))
            file.flush()
