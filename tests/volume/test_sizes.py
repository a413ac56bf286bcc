"""A host's memory and descriptors suffice for one large file, and for many small ones.

QUORATE_TEST_SIZES lists the cases as FILESxBYTES. With `-s`, pytest shows their times and memory.
"""

import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

import pytest
from volumes import PATIENCE_S, Cluster, Host, quorate, wait_until

SIZES = os.environ.get("QUORATE_TEST_SIZES", "1x20_000_000 1_200x1_000").split()
FEW_DESCRIPTORS = ["prlimit", "--nofile=1024:1024"]
MAX_MEMORY_MIB = 256
WORKER = pathlib.Path(__file__).with_name("sized_files.py")


def peak_mib(host: Host) -> int:
    statuses = [pathlib.Path(f"/proc/{pid}/status").read_text() for pid in host.processes()]
    assert statuses, host.log()
    return sum(int(status.split("VmHWM:")[1].split()[0]) for status in statuses) // 1024


def has_fetched(host: Host) -> bool:
    assert host.is_running, host.log()
    return "The volume's owner is on" in host.log() or host.is_owner()


def forget_cached_pages(directory: pathlib.Path) -> None:
    """Otherwise a small case reads from memory, and a large one from the disk if the kernel has reclaimed its pages."""
    subprocess.run(["sync", "--file-system", directory], check=True)
    for path in filter(pathlib.Path.is_file, directory.rglob("*")):
        with path.open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def state_of(cluster: Cluster, name: str) -> dict:
    response = wait_until(lambda: cluster.leader().request("GET", f"/db/{name}/v1/volume"), PATIENCE_S)
    assert response.ok, response.text
    return response.json()


@pytest.mark.parametrize("case", SIZES)
def test_files_are_written_taken_over_and_deleted(cluster: Cluster, name: str, host: Callable, case: str) -> None:
    files, size = map(int, case.split("x"))
    patience_s = 2 * PATIENCE_S + files / 20 + files * size / 1e6

    def timed(step: str, on: Host, work: Callable[[], object]) -> None:
        began = time.monotonic()
        assert work(), on.log()
        print(f"| {files:,} x {size:,} B | {step} | {time.monotonic() - began:.1f} s | {on.name}: {peak_mib(on)} MiB |")
        assert peak_mib(on) <= MAX_MEMORY_MIB

    def on_files(action: str, on: Host) -> None:
        timed(action, on, lambda: on.run(sys.executable, WORKER, action, files, size, timeout_s=patience_s))

    first = host(prefix=FEW_DESCRIPTORS, lease_ms=None)
    print()
    on_files("write", first)
    assert state_of(cluster, name)["bytes"] == files * size

    second = host(prefix=FEW_DESCRIPTORS, waits=False)
    timed("fetch", second, lambda: wait_until(lambda: has_fetched(second), patience_s))
    timed("take over", second, lambda: first.kill() or second.wait_owner())
    shutil.rmtree(first.cache)
    forget_cached_pages(second.cache)
    on_files("read", second)
    on_files("delete", second)

    state = state_of(cluster, name)
    assert (state["files"], state["bytes"]) == (0, 0)
    assert second.stop() == 0
    quorate(cluster, "db", "delete", name, "--yes")
