"""The size limit, and a cache whose disk is full."""

import subprocess

import pytest
from volumes import PATIENCE_S, quorate, wait_until

MIB = 1024 * 1024
# Prints the SHA-256 of the bytes that were accepted. Its writes end in the middle of blocks.
FILL = """
import errno, hashlib, os
file, digest = os.open("filling", os.O_WRONLY | os.O_CREAT), hashlib.sha256()
try:
    for _ in range(100):
        chunk = os.urandom(70_001)
        digest.update(chunk[:os.write(file, chunk)])
except OSError as error:
    assert error.errno == errno.ENOSPC, error
    os.fsync(file)
    print(digest.hexdigest() + "  filling")
"""


@pytest.fixture
def small_disk(tmp_path):
    path = tmp_path / "disk"
    path.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={MIB}", "tmpfs", path], check=False).returncode != 0:
        pytest.skip("mounting a small disk requires root")
    yield path
    subprocess.run(["umount", "-l", path], check=True)


def set_limit(cluster, owner, max_bytes):
    response = cluster.leader().request("PATCH", f"/v1/databases/{owner.volume}", {"max_bytes": max_bytes})
    assert response.ok, response.text
    assert wait_until(lambda: int(owner.shell("echo $(($(stat -fc '%b * %S' .)))")) == max_bytes, PATIENCE_S)


def test_the_size_limit_refuses_growth_and_loses_nothing(cluster, host):
    first = host("--local", "*.tmp")
    set_limit(cluster, first, MIB)
    accepted = first.python(FILL)
    first.wait_log("quorate db limit")
    first.shell("seq 100000 > local.tmp")
    for growth in ("truncate -s 2M filling", "fallocate -l 2M filling", "mv local.tmp kept"):
        assert "No space left" in first.run(*growth.split(), check=False, LC_ALL="C").stderr
    set_limit(cluster, first, 2 * MIB)
    first.shell("mv local.tmp kept")
    first.stop()

    second = host()
    assert second.shell("sha256sum filling; seq 100000 | cmp - kept") == accepted
    assert second.run("cp", "filling", "copy", check=False).returncode != 0
    second.shell("rm kept; cp filling copy")


def test_an_owner_with_a_full_cache_keeps_what_it_has_accepted(cluster, small_disk, host):
    first = host(cache=small_disk / "cache")
    first.shell("seq 10000 > ballast")
    accepted = first.python(FILL)
    first.wait_log("the disk of the cache is full")
    assert wait_until(lambda: "The disk of its cache on" in quorate(cluster, "volume", "list").stdout, PATIENCE_S)
    first.shell(": > ballast; echo again > later")
    first.stop()
    assert host().shell("sha256sum filling; cat later") == accepted + "again\n"


def test_a_standby_with_a_full_cache_says_so_and_ends(small_disk, host, standby):
    owner = host()
    small = standby(cache=small_disk / "cache")
    owner.shell("seq 300000 > large")
    assert small.wait_ended() == 1
    assert "is full" in small.log()
    owner.shell("seq 300000 | cmp - large")
