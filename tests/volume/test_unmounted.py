"""The directory's path stops leading to the volume, while the application has files open."""

import os
import subprocess

import pytest
from hosted import check_fails, python_command, wait_command
from volumes import PATIENCE_S, is_alive

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="mount and umount require root")
# It stores a file by its path, and then commits its name through a descriptor that stays open.
UPLOADER = python_command("""
names = os.open("names", os.O_CREAT | os.O_WRONLY | os.O_SYNC)
print(f"running as {os.getpid()}.")
for number in range(1_000_000):
    os.makedirs("{dir}/uploads", exist_ok=True)
    open(f"{dir}/uploads/{number}", "w").close()
    os.write(names, b"%d\\n" % number)
    os.write(1, b"stored %d\\n" % number)
""")
MISHAPS = {"detached": "umount -l parent/data", "covered": "mount -t tmpfs cover parent/data",
           "moved": "mv parent moved"}


@pytest.fixture
def directory(tmp_path):
    (tmp_path / "parent").mkdir()
    yield tmp_path / "parent/data"
    for path in ("parent/data", "parent/data", "moved/data"):
        subprocess.run(["umount", "-cql", tmp_path / path], check=False, timeout=PATIENCE_S)


@pytest.mark.parametrize("mishap", MISHAPS)
def test_the_command_is_killed_and_all_that_it_has_acknowledged_is_kept(host, standby, directory, tmp_path, mishap):
    first = host(command=UPLOADER, path=directory)
    command = wait_command(first)
    second = standby()
    first.wait_log("stored 0")
    subprocess.run(MISHAPS[mishap].split(), cwd=tmp_path, check=True, timeout=PATIENCE_S)
    check_fails(first, "so the command is killed")
    stored = {line.split()[1] for line in first.log().splitlines() if line.startswith("stored ")}
    assert not is_alive(command)
    assert stored <= set(second.wait_owner().shell("cat names").split())
    assert stored <= set(second.shell("ls uploads").split())


def test_a_host_without_a_command_commits_the_rest_and_ends(host, connect):
    first = host("--sync", "fsync")
    connect(first / "open.db").run("CREATE TABLE t (n)")
    first.shell(f"echo last > file; umount -l {first.path}")
    assert first.wait_ended() == 0
    assert host().shell("cat file") == "last\n"


def test_the_volume_may_be_bound_over_itself_and_have_mounts_below(host, directory):
    owner = host(path=directory)
    owner.shell(f"mount --bind {directory} {directory}")
    owner.shell("mkdir below; mount -t tmpfs below below; echo kept > file; umount below")
    assert owner.shell("echo more >> file; cat file") == "kept\nmore\n" and owner.is_running
