"""The network of a lab: a bridge in a namespace of its own, with no way to or from this computer's network."""

import ctypes
import os
import subprocess
from pathlib import Path

from ..commands import run
from . import cgroups

SUBNET = "10.0.0"
GATEWAY = f"{SUBNET}.254"
CLONE_NEWNET = 0x40000000


def enter_network(path: Path) -> None:
    with path.open("rb") as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


class Switch:
    """It exists until its cgroup is destroyed. Each machine has a port with its name."""

    def __init__(self, cgroup: Path) -> None:
        # Without an address of its own, the bridge would take that of a port, and change it when the port goes.
        script = f"""ip link set lo up
            ip link add bridge address 02:00:00:00:00:fe up type bridge
            ip address add {GATEWAY}/24 dev bridge
            exec sleep infinity >&-"""
        self.process = subprocess.Popen([*cgroups.inside(cgroup), "unshare", "--net", "sh", "-ec", script],
                                        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        assert self.process.stdout
        with self.process.stdout as output:
            output.read()
        self._namespace = Path(f"/proc/{self.process.pid}/ns/net")
        assert self._namespace.readlink() != Path("/proc/self/ns/net").readlink()

    def connect(self, port: str) -> None:
        self._ip_link("set", port, "master", "bridge")

    def disconnect(self, port: str) -> None:
        self._ip_link("set", port, "nomaster")

    def remove(self, port: str) -> None:
        """The port may already have gone with its machine."""
        self._ip_link("delete", port, status=None)

    def enter(self) -> None:
        """Moves the calling thread into this network, for good."""
        enter_network(self._namespace)

    def _ip_link(self, *words: str, status: int | None = 0) -> None:
        run("nsenter", f"--net={self._namespace}", "ip", "link", *words, status=status)
