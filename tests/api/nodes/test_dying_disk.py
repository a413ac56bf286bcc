"""Three nodes in one process, of which one has a disk of its own that dies: its file system takes no more writes."""

import fcntl
import os
import struct
import subprocess

import pytest

from tests.harness.waiting import eventually

EXT4_IOC_SHUTDOWN = 0x8004587D  # what the kernel does after a fatal error: every access fails
WITHOUT_FLUSHING = struct.pack("I", 2)


@pytest.fixture
def disk(tmp_path):
    """The directory of node n2, on an ext4 file system of its own."""
    image, directory = tmp_path / "disk.img", tmp_path / "data" / "n2"
    directory.mkdir(parents=True)
    with open(image, "wb") as file:
        file.truncate(100 * 1024 * 1024)
    for command in (["mkfs.ext4", "-q", image], ["mount", "-o", "loop", image, directory]):
        done = subprocess.run(command, capture_output=True, text=True)
        if done.returncode != 0:
            pytest.skip("a file system cannot be mounted here: " + done.stderr.strip())
    yield directory
    subprocess.run(["umount", "--lazy", directory], check=True)


def die(directory):
    subprocess.run(["sync", "--file-system", directory], check=True)  # as the kernel does after a while
    root = os.open(directory, os.O_RDONLY)
    fcntl.ioctl(root, EXT4_IOC_SHUTDOWN, WITHOUT_FLUSHING)
    os.close(root)


def test_the_other_nodes_go_on_without_it(disk, make_server):
    server = make_server()
    server.must_write("CREATE TABLE t (x)")
    server.must_write("INSERT INTO t VALUES (1)")
    die(disk)
    for _ in range(30):
        server.must_write("INSERT INTO t VALUES (2)")

    def is_down():
        states = {node["id"]: node["state"] for node in server.get("/v1/cluster").json()["nodes"]}
        return states["n1"] == states["n3"] == "running" and states["n2"] != "running"
    eventually(is_down, lambda: server.get("/v1/cluster").text, timeout_s=20)
    assert server.rows("SELECT count(*) FROM t") == [[31]]
