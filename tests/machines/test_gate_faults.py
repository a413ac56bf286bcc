"""Whatever happens to the owner, nothing is lost that an outsider was told. QUORATE_TEST_GATE_FAULTS says how often."""

import collections
import contextlib
import itertools
import os
import socket
import time

import pytest

from tests.harness.paths import ROOT
from tests.harness.waiting import PATIENCE_S, eventually
from tests.machines import ledger
from tests.machines.compose_project import ADDRESS, equip, upgrade_docker
from tests.machines.ledger import PORT, Channel, Outsiders, get
from tests.machines.stack_images import all_images, pack
from tests.machines.stacks import ON_PROXY, STACKS, UNIT, compose_in, find_owner, wait_settled
from tests.machines.steps import start_cluster

COUNT = int(os.environ.get("QUORATE_TEST_GATE_FAULTS", "6"))
PROXY_PORT, REDIS_PORT = 80, 6379
FILES = {
    "proxy/nginx.conf": "daemon off; pid /tmp/pid; events {} http { access_log off; resolver 127.0.0.11; " + "".join(
        f"{kind}_temp_path /tmp/{kind}; " for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) +
    f"server {{ location / {{ set $app app; proxy_pass http://$app:{PORT}; }} }} }}\n",
    "proxy/compose.yaml": f"""services:
  nginx:
    image: nginx
    command: nginx -e stderr -c /etc/nginx.conf
    restart: always
    ports: ["{PROXY_PORT}:80"]
    volumes: [./nginx.conf:/etc/nginx.conf:ro]
    networks: [proxy]
{ON_PROXY}""",
    "cache/compose.yaml": f"""services:
  redis:
    image: redis
    command: redis-server --dir /data --appendonly yes --protected-mode no
    restart: always
    ports: ["{REDIS_PORT}:6379"]
    volumes: [data:/data]
volumes:
  data:
""",
}
# Its clients still reach it, and so does its own node.
ISOLATE = ("nft 'add table inet apart; add chain inet apart in { type filter hook input priority 0; }; "
           "add rule inet apart in ip saddr 10.0.0.1-10.0.0.3 iifname eth0 drop'")
REJOIN = "nft delete table inet apart"
SIGNAL = f"systemctl kill --kill-who main {UNIT} -s"
# In that moment, the application has changes that the cluster lacks.
APART = f"{ISOLATE}; sleep 0.3"
RELOAD = f"{APART}; iptables-save >rules; nft flush ruleset; {ISOLATE}; iptables-restore <rules"


def script(text):
    return lambda machine: machine.run(text, timeout_s=2 * PATIENCE_S)


def power_on(machine):
    machine.power_on()
    ledger.prepare(machine)


# Each has its beginning and its end. The end comes once another machine serves, or else at once.
FAULTS = {
    "power cut": (lambda machine: machine.cut_power(), power_on, True),
    "cut off from the cluster": (script(ISOLATE), script(REJOIN), True),
    "paused host": (script(f"{SIGNAL} STOP"), script(f"{SIGNAL} CONT"), True),
    "killed host": (script(f"{APART}; {SIGNAL} KILL"), script(REJOIN), True),
    "reloaded firewall": (script(RELOAD), script(f"{REJOIN}; systemctl restart docker"), True),
    "restarted Docker": (script("systemctl restart docker"), script("true"), False),
}


@pytest.fixture(scope="module")
def machines(lab):
    first, second, third = machines = lab.boot(3)
    equip(first)
    equip(second, is_oldest=False)
    upgrade_docker(third)
    equip(third, is_oldest=False)
    ledger.add_ipv6_to_clients(lab)
    for name in "nginx", "redis":
        pack(all_images()[name], first.path_of(f"/shared/{name}.tar"))
    for machine in machines:
        ledger.prepare(machine)
        machine.run("for name in nginx redis; do docker import /shared/$name.tar $name; done")
    start_cluster(machines)
    ledger.define(first)
    for path, text in FILES.items():
        first.put(f"{STACKS}/{path}", text)
    first.run(ledger.NETWORK)
    for project in "ledger", "proxy", "cache":
        compose_in(first, project, "up -d")
    first.run(f"{ledger.HOST} --floating-ip {ADDRESS}", timeout_s=4 * PATIENCE_S)
    for machine in second, third:
        machine.run(ledger.STANDBY)
    wait_settled(first)
    return machines


@pytest.fixture
def outsiders(lab, machines):
    """A volume has one floating address, so those of IPv6 try each machine's own."""
    ipv6 = itertools.cycle([(ledger.ipv6_of(each), PORT) for each in machines])
    with contextlib.closing(Outsiders(lab, {
        "tcp": Channel(lambda: (ADDRESS, PORT)),
        "udp": Channel(lambda: (ADDRESS, PORT), "{}", kind=socket.SOCK_DGRAM),
        "tcp6": Channel(lambda: next(ipv6)),
        "udp6": Channel(lambda: next(ipv6), "{}", kind=socket.SOCK_DGRAM),
        "proxy": Channel(lambda: (ADDRESS, PROXY_PORT)),
        "hook": Channel(lambda: (ADDRESS, PORT), "GET /hook/{} HTTP/1.0\r\n\r\n"),
        "redis": Channel(lambda: (ADDRESS, REDIS_PORT), "SADD names {}\r\n", ":1"),
    })) as outsiders:
        outsiders.keep_asking()
        yield outsiders


def names_in_redis() -> set[str]:
    with socket.create_connection((ADDRESS, REDIS_PORT), PATIENCE_S) as connection:
        connection.sendall(b"SMEMBERS names\r\nQUIT\r\n")
        return set(connection.makefile().read().split())


def count_lost(lab, outsiders) -> dict[str, int]:
    told = {title: set(names) for title, names in outsiders.told.items()}
    stored = {*get(lab, ADDRESS, "/names").split(), *lab.as_client(names_in_redis).result(2 * PATIENCE_S)}
    return {title: len(names - stored) for title, names in told.items() if names - stored}


def suffer(lab, machines, outsiders, fault: str) -> None:
    def logs():
        return "\n".join(each.peek(f"journalctl -n 30 -u {UNIT}; docker ps -a") for each in machines)

    begin, end, moves = FAULTS[fault]
    outsiders.wait_for_progress(logs)
    owner = find_owner(machines)
    lab.note(f"{owner.name}: {fault}")
    begin(owner)
    others = [each for each in machines if each != owner]
    if moves:
        eventually(lambda: any(each.has_address(ADDRESS) for each in others), logs, 2 * PATIENCE_S)
    end(owner)
    wait_settled(others[0])
    outsiders.wait_for_progress(logs)


def test_nothing_that_an_outsider_was_told_is_lost(lab, machines, outsiders):
    faults = list(itertools.islice(itertools.cycle(FAULTS), COUNT))
    for fault in faults:
        suffer(lab, machines, outsiders, fault)
        assert count_lost(lab, outsiders) == {}, fault
    machines[0].run("[ $(quorate status | grep -c ' packets') = 3 ]")
    # A former owner's sockets would still be sending.
    time.sleep(5)
    assert count_lost(lab, outsiders) == {}
    lab.note(f"after {dict(collections.Counter(faults))}, none is lost of "
             f"{ {title: len(names) for title, names in outsiders.told.items()} }")


def test_the_same_checker_finds_losses_if_packets_are_not_held(lab, machines, outsiders):
    for machine in machines:
        machine.put("/usr/bin/quorate", ROOT / "build/release/quorate-broken")
        machine.put(f"/etc/systemd/system/{UNIT}.service.d/broken.conf",
                    "[Service]\nEnvironment=BROKEN_VOLUME_RULE=hold_responses\n")
        machine.run(f"chmod +x /usr/bin/quorate; systemctl daemon-reload; systemctl restart {UNIT}")
    wait_settled(machines[0])
    suffer(lab, machines, outsiders, "cut off from the cluster")
    lost = count_lost(lab, outsiders)
    lab.note(f"without the gate, one fault has lost {lost}")
    assert {"tcp", "udp", "proxy", "webhook", "redis"} <= lost.keys()
