"""--floating-ip, in networks of the test's own."""

import contextlib
import sys
import time

import pytest
from hosted import check_fails, python_command
from private_lan import NODE, PrivateLan
from volumes import BINARY, PATIENCE_S, SHORT_LEASE_MS, Cluster, urls_of, wait_until

ADDRESS, ADDRESS6 = "10.9.1.50", "fd09::50"
# It tells each client its machine's name, and leaves a file when it is asked to end.
SERVER = """
import socket
signal.signal(signal.SIGTERM, lambda *_: (open("ended", "w").close(), os._exit(0)))
server = socket.create_server((sys.argv[1], 80), family=socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET)
while True:
    with server.accept()[0] as client:
        client.send(sys.argv[2].encode())
"""
CLIENT = "import socket, sys; print(socket.create_connection((sys.argv[1], 80), 1).recv(99).decode(), end='')"
# Longer than an owner bears a lost carrier.
LONG_CUT_S = 8


@pytest.fixture
def lan():
    with contextlib.closing(PrivateLan()) as made:
        yield made


class Site:
    def __init__(self, lan, host, cluster):
        self.lan, self.host, self.url = lan, host, urls_of(cluster)

    def start(self, machine, address=ADDRESS):
        return self.host("--floating-ip", address, command=python_command(SERVER, address, machine), waits=False,
                         prefix=self.lan.command_prefix(machine), lease_ms=SHORT_LEASE_MS)

    def plug_all(self, form="10.9.1.{}/24"):
        for number, machine in enumerate(("first", "second", "client"), 1):
            self.lan.plug(machine, "eth0", form.format(number))

    def start_both(self, address=ADDRESS):
        first = self.start("first", address)
        self.wait_served_by("first", address)
        return first, self.start("second", address).wait_standby()

    def wait_served_by(self, machine, address=ADDRESS):
        ask = [sys.executable, "-Sc", CLIENT, address]
        assert wait_until(lambda: self.lan.run("client", *ask, status=None) == machine, PATIENCE_S, 0.2)

    def quorate(self, *words):
        return self.lan.run("client", BINARY, *words, "--url", self.url)

    def wait_listed(self, text):
        assert wait_until(lambda: text in self.quorate("volume", "list"), PATIENCE_S, 0.2)


@pytest.fixture
def cluster(lan, tmp_path):
    """Only the machines can reach it."""
    with contextlib.closing(Cluster(tmp_path, size=1, network=lan)) as made:
        made.start_node(made[NODE], "--insecure")
        yield made


@pytest.fixture
def site(lan, host, cluster):
    return Site(lan, host, cluster)


def test_an_owner_without_a_carrier_moves_the_volume_once_a_standby_has_one(lan, site, name):
    site.plug_all()
    first, second = site.start_both()
    lan.set_cable("second", "eth0", is_plugged=False)
    site.wait_listed(f"is not ready. Clients cannot reach {ADDRESS}, because eth0 has no carrier.")
    lan.set_cable("first", "eth0", is_plugged=False)
    site.wait_listed(f"{name} is down")
    time.sleep(LONG_CUT_S)
    assert "Leaving" not in first.log()
    lan.set_cable("second", "eth0", is_plugged=True)
    site.wait_served_by("second")
    assert second.shell("ls") == "ended\n" and first.wait_standby()
    assert ADDRESS not in lan.ip("first", "address")


def test_an_owner_whose_interface_loses_its_network_moves_the_volume(lan, site):
    site.plug_all()
    site.start_both()
    lan.ip("first", "address delete 10.9.1.1/24 dev eth0")
    site.wait_served_by("second")


def test_an_owner_may_have_two_interfaces_in_the_lan(lan, site):
    site.plug_all()
    lan.plug("first", "eth1", "10.9.1.11/24 metric 600")
    first, _ = site.start_both()
    assert site.start("first").wait_standby()
    # As NetworkManager does when a cable is pulled.
    lan.set_cable("first", "eth0", is_plugged=False)
    lan.ip("first", "address delete 10.9.1.1/24 dev eth0")
    first.wait_log(f"Added the address {ADDRESS} to eth1.")
    site.wait_served_by("first")
    assert "Leaving" not in first.log()


@pytest.mark.parametrize("has_owner", [False, True])
def test_the_address_of_another_machine_is_refused(lan, site, has_owner):
    site.plug_all()
    lan.plug("client", "eth1", "10.9.1.13/24")
    if has_owner:
        site.start("first").wait_owner()
    lan.ip("client", f"address add {ADDRESS}/24 dev eth0")
    check_fails(site.start("second"), "is taken")


@pytest.mark.parametrize("route", ["fd09::/64 dev eth0", "default via fd09::3 dev eth0 onlink"])
def test_a_lan_may_have_only_dhcpv6(lan, site, name, route):
    """DHCPv6 gives a /128. The router, which the client stands in for, may announce the prefix."""
    lan.plug("client", "eth0", "fd09::3/64")
    for number, machine in enumerate(("first", "second"), 1):
        lan.plug(machine, "eth0", f"fd09::{number}/128 noprefixroute")
        lan.ip(machine, f"-6 route add {route}")
    site.start_both(ADDRESS6)
    site.quorate("volume", "move", name)
    site.wait_served_by("second", ADDRESS6)
    check_fails(site.start("first", "fd08::50"), "is in no local network")
