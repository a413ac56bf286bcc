"""Machines as network namespaces, with one network for the cluster and another, the LAN, for clients. Both switches
are in a namespace too, so no packet and no route reaches the machine that runs the test. It requires root."""

import os

from tests.harness.commands import LEASH, run

NODE = "n1"
MACHINES = ("first", "second", "client", NODE)
NODE_PORTS = (8080, 9090)


class PrivateLan:
    """It is also the network of a Cluster of one node. Close it in any case."""

    def __init__(self) -> None:
        self.namespaces = {name: f"qc{os.getpid()}n{number}" for number, name in enumerate((*MACHINES, "switch"), 90)}
        for namespace in self.namespaces.values():
            run("ip", "netns", "add", namespace)
        for bridge in ("cluster", "lan"):
            self.ip("switch", f"link add {bridge} up type bridge mcast_snooping 0")
        for name in MACHINES:
            self.ip(name, "link set lo up")
            self.run(name, "sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0")
            self.plug(name, "inner", f"{self.address(name)}/24", bridge="cluster")

    def address(self, name: str) -> str:
        return f"10.9.0.{MACHINES.index(name) + 1}"

    def take_ports(self, _name: str) -> tuple[int, int]:
        return NODE_PORTS

    def command_prefix(self, name: str) -> list[str]:
        """Unlike `ip netns exec`, it keeps the test's mounts."""
        return ["nsenter", f"--net=/run/netns/{self.namespaces[name]}", *LEASH]

    def run(self, name: str, *words: object, status: int | None = 0) -> str:
        return str(run(*self.command_prefix(name), *words, status=status).stdout)

    def ip(self, name: str, words: str) -> str:
        return self.run(name, "ip", *words.split())

    def plug(self, name: str, interface: str, address: str, bridge: str = "lan") -> None:
        self.ip("switch", f"link add {name}-{interface} up master {bridge} type veth "
                          f"peer name {interface} netns {self.namespaces[name]}")
        self.ip(name, f"link set {interface} up")
        self.ip(name, f"address add {address} dev {interface}")

    def set_cable(self, name: str, interface: str, *, is_plugged: bool) -> None:
        """The machine's interface stays up, and only loses its carrier."""
        self.ip("switch", f"link set {name}-{interface} {'up' if is_plugged else 'down'}")

    def close(self) -> None:
        for namespace in self.namespaces.values():
            run("ip", "netns", "delete", namespace, status=None)
