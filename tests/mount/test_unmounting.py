"""A mount ends with its directory. Neither it nor its systemd unit unmounts another file system."""

import os
import pathlib
import re
import shlex
import subprocess

import pytest
from mounts import PATIENCE_S, TESTS

UNIT = (TESTS.parent / "deploy/debian/quorate-mount@.service").read_text().replace("\\\n", " ")


def mounted_on(directory):
    lines = map(str.split, pathlib.Path("/proc/self/mounts").read_text().splitlines())
    return [kind for _, path, kind, *_ in lines if path == str(directory)]


def put_on(directory, kind):
    """A FUSE file system is dead at once, because its device is closed."""
    options = ["-o", "fd=0,rootmode=40000,user_id=0,group_id=0"] if kind.startswith("fuse") else []
    with open("/dev/fuse", "r+b", buffering=0) as device:
        subprocess.run(["mount", "-ic", "-t", kind, *options, "test", directory], stdin=device, check=True,
                       timeout=PATIENCE_S)


def stop_unit(directory):
    [line] = re.findall("^ExecStopPost=-(.*)", UNIT, re.MULTILINE)
    words = shlex.split(line.replace("${MOUNT_DIRECTORY}", str(directory)).replace("$$", "$"))
    subprocess.run(words, env={**os.environ, "MOUNT_DIRECTORY": str(directory)}, timeout=PATIENCE_S)


@pytest.fixture
def directory(tmp_path):
    """That of the test's first mount."""
    path = tmp_path / "m0"
    path.mkdir()
    yield path
    for _ in mounted_on(path):
        subprocess.run(["umount", "-cl", path], timeout=PATIENCE_S)


@pytest.mark.parametrize("slash", ["", "/"])
@pytest.mark.parametrize(("before", "after"), [("tmpfs", "tmpfs"), ("fuse.sshfs", "fuse.sshfs"), ("fuse.quorate", ""),
                                               ("tmpfs fuse.quorate", "tmpfs")])
def test_the_unit_unmounts_only_a_dead_mount_of_ours(directory, before, after, slash):
    for kind in before.split():
        put_on(directory, kind)
    stop_unit(f"{directory}{slash}")
    assert mounted_on(directory) == after.split()


def test_a_mount_replaces_a_dead_one_and_leaves_a_disk_that_covers_it(mount, directory):
    put_on(directory, "fuse.quorate")
    host = mount(waits=False)
    host.wait_log("Mounted on")
    stop_unit(directory)
    assert mounted_on(directory) == ["fuse.quorate"]
    put_on(directory, "tmpfs")
    assert host.wait_ended() == 0
    stop_unit(directory)
    assert mounted_on(directory) == ["fuse.quorate", "tmpfs"]


def test_a_mount_leaves_the_dead_mount_of_another_program(mount, directory):
    put_on(directory, "fuse.sshfs")
    assert mount(waits=False).process.wait(PATIENCE_S) == 1
    assert mounted_on(directory) == ["fuse.sshfs"]


def test_a_lazy_unmount_kills_the_command(mount, directory):
    host = mount("--", "sh", "-c", f"cd {directory}; echo entered; exec sleep 1000")
    host.wait_log("entered")
    subprocess.run(["umount", "-l", directory], check=True, timeout=PATIENCE_S)
    assert host.wait_ended() == 1 and "so the command is killed" in host.log()
