"""What the packet gate holds, and whose calls still wait. One machine; its node is paused to delay all commits."""

import contextlib
import socket
import time

import pytest

from tests.harness.waiting import eventually
from tests.machines import ledger
from tests.machines.compose_project import PAGE, equip
from tests.machines.ledger import PORT, PROGRAMS, Channel, Outsiders, get
from tests.machines.stacks import STACKS, UNIT, compose_in, volume_status
from tests.machines.steps import block, install

# Many times what an unheld packet or call needs.
QUIET_S = 1.5
APP = "ledger-app-1"
# It writes a file whenever it gets a line, and then logs that.
WRITER = """services:
  app:
    image: bare
    command: sh -c 'trap "echo >/data/file; echo written" USR1; echo ready; while sleep 0.05; do true; done'
    stop_signal: SIGKILL
    volumes: [./data:/data, {mounts}]
    {fields}
{rest}"""
MACVLAN = "networks: {lan: {driver: macvlan, driver_opts: {parent: eth0}, ipam: {config: [{subnet: 10.9.0.0/24}]}}}"
WAYS_OUT = {
    "device": ({"fields": "devices: [/dev/zero:/dev/meter]"}, "has a device"),
    "socket": ({"mounts": "/run/docker.sock:/docker.sock:ro"}, "mounts the socket or device /run/docker.sock"),
    "sockets": ({"mounts": "/run:/host:ro"}, "can reach sockets in /run"),
    "bind": ({"mounts": "/var/log:/log"}, "can write to /var/log"),
    "host": ({"fields": "network_mode: host"}, "uses the machine's network"),
    "macvlan": ({"fields": "networks: [lan]", "rest": MACVLAN}, "is on the macvlan network macvlan_lan"),
    "sealed": ({"mounts": "/etc/hostname:/machine:ro"}, None),
}


@pytest.fixture(scope="module")
def machine(lab):
    [machine] = lab.boot(1)
    equip(machine)
    ledger.prepare(machine)
    ledger.add_ipv6_to_clients(lab)
    install(machine)
    machine.run(block(PAGE, "cluster init"))
    machine.run(ledger.NETWORK)
    ledger.define(machine)
    compose_in(machine, "ledger", "up -d")
    machine.run(f"{ledger.HOST} --lease-ms 20000")
    wait_sync(machine, "ledger", None)
    get(lab, machine.address, "/add/first")
    return machine


@pytest.fixture
def outsiders(lab, machine):
    ipv4, ipv6 = (lambda: (machine.address, PORT)), (lambda: (ledger.ipv6_of(machine), PORT))
    with contextlib.closing(Outsiders(lab, {
        "tcp": Channel(ipv4),
        "tcp6": Channel(ipv6),
        "udp": Channel(ipv4, "{}", kind=socket.SOCK_DGRAM),
        "udp6": Channel(ipv6, "{}", kind=socket.SOCK_DGRAM),
        "fragments": Channel(ipv4, "{} " + "x" * 5000, kind=socket.SOCK_DGRAM),
        "hook": Channel(ipv4, "GET /hook/{} HTTP/1.0\r\n\r\n"),
    })) as outsiders:
        yield outsiders


@contextlib.contextmanager
def delayed_commits(machine):
    machine.run("systemctl kill -s STOP quorate")
    try:
        yield
    finally:
        machine.run("systemctl kill -s CONT quorate")


def wait_sync(machine, project: str, reason: str | None) -> None:
    def find():
        return [(each.get("sync"), each.get("sync_reason"), each["state"])
                for each in (volume_status(machine).get("owner") or {}).get("projects", []) if each["path"] == project]
    wanted = [("commit" if reason else "response", reason, "running")]
    eventually(lambda: find() == wanted, lambda: f"{find()}\n{machine.peek(f'journalctl -n 30 -u {UNIT}')}", poll_s=0.3)


def wait_stored(machine, *names: str) -> None:
    machine.wait_for(" && ".join(f"docker logs {APP} 2>&1 | grep -x 'stored {name}'" for name in names))


def in_background(machine, name: str, command: str) -> None:
    """Its output goes to a file of that name, once it has succeeded."""
    machine.put(f"/root/{name}.sh", f"{command} >{name}.part && mv {name}.part {name}\n")
    machine.run(f"systemd-run -q --working-directory /root sh {name}.sh")


def test_no_outsider_hears_of_a_change_before_its_commit(machine, outsiders):
    machine.run(f"docker run -d --name neighbour --network proxy {mounts_of(PROGRAMS)} bare sh -c 'sleep 1000'")
    titles = [title for title in outsiders.told if title != "webhook"]
    inside = {"local": f"curl -sf http://127.0.0.1:{PORT}/add/local",
              "neighbour": f"docker exec neighbour curl -sf4 http://{APP}:{PORT}/add/neighbour",
              "neighbour6": f"docker exec neighbour curl -sf6 http://{APP}:{PORT}/add/neighbour6"}
    with delayed_commits(machine):
        for title in titles:
            outsiders.ask_once(title, title)
        for name, command in inside.items():
            in_background(machine, name, command)
        wait_stored(machine, *titles, *inside)
        time.sleep(QUIET_S)
        assert not any(outsiders.told.values())
        machine.run(" && ".join(f"[ ! -e {name} ]" for name in inside))
    eventually(lambda: all(outsiders.told.values()), lambda: outsiders.told)
    machine.wait_for(f"cat {' '.join(inside)}")
    machine.run(f"journalctl -u {UNIT} | grep 'ledger.db-wal bypasses FUSE'")


def mounts_of(volumes: str) -> str:
    return " ".join(f"-v {each}" for each in volumes.split(", "))


def test_the_application_sees_its_client_and_sends_it_a_large_file(lab, machine):
    assert get(lab, machine.address, "/client").endswith("10.0.0.254")
    assert len(get(lab, machine.address, "/zeros/50000000")) == 50_000_000


def test_other_containers_never_wait(machine, outsiders):
    with delayed_commits(machine):
        outsiders.ask_once("tcp", "other")
        wait_stored(machine, "other")
        machine.run("docker run -d --name foreign -p 7100:80 bare busybox httpd -f -h /bin")
        machine.wait_for(f"curl -sf -m 1 -o /dev/null http://{machine.address}:7100/sh")
        assert not outsiders.told["tcp"]


def test_a_new_interface_is_held_also_while_the_host_is_paused(machine):
    machine.run("docker network create --subnet 10.8.0.0/24 late")
    with delayed_commits(machine):
        machine.run(f"systemctl kill --kill-who main -s STOP {UNIT}")
        try:
            machine.run(f"docker network connect --ip 10.8.0.9 late {APP}")
            in_background(machine, "late", f"curl -sf http://10.8.0.9:{PORT}/client")
            time.sleep(QUIET_S)
            machine.run(f"ss -Htn state established dst 10.8.0.9 | grep {PORT}; [ ! -e late ]")
        finally:
            machine.run(f"systemctl kill --kill-who main -s CONT {UNIT}")
    assert machine.wait_for("cat late").endswith("10.8.0.1")


def test_no_terminal_succeeds_before_its_changes_are_committed(machine):
    insert = "sqlite3 -cmd 'PRAGMA synchronous = OFF' /data/ledger.db \"INSERT INTO entry VALUES ('x')\""
    compose = f"docker compose -f {STACKS}/ledger/compose.yaml --progress quiet"
    commands = {"shell": f"touch {STACKS}/ledger/data/touched",
                "exec": f"{compose} exec -T app touch /data/executed",
                "client": f"{compose} exec -T app curl -sf http://localhost:{PORT}/add/client",
                "fsync": f"{compose} exec -T app curl -sf --unix-socket /app.sock http://app/flush/fsync",
                "commit": f"{compose} exec -T app {insert}",
                "run": f"{compose} run -T --rm --no-deps app touch /data/ran"}
    for name, command in commands.items():
        with delayed_commits(machine):
            in_background(machine, name, command)
            time.sleep(2 * QUIET_S)
            machine.run(f"[ ! -e {name} ]")
        machine.wait_for(f"cat {name}")


@pytest.mark.parametrize("project", WAYS_OUT)
def test_a_project_waits_only_if_it_has_another_way_out(machine, project):
    parts, way = WAYS_OUT[project]
    machine.put(f"{STACKS}/{project}/compose.yaml", WRITER.format_map({"mounts": "", "fields": "", "rest": ""} | parts))
    compose_in(machine, project, "up -d")
    wait_sync(machine, project, way and f"its service app {way}")
    log = f"docker logs {project}-app-1 | grep"
    machine.wait_for(f"{log} ready; quorate status | grep ' {project} .*{'calls: its service' if way else 'packets'}'")
    with delayed_commits(machine):
        machine.run(f"docker kill -s USR1 {project}-app-1")
        if way:
            time.sleep(QUIET_S)
            machine.run(f"! {log} written")
        else:
            machine.wait_for(f"{log} written")
    machine.wait_for(f"{log} written")
    compose_in(machine, project, "down")


def test_a_service_with_a_bypassing_wal_starts_again_once_it_binds_a_socket(lab, machine):
    ledger.define(machine, "binder", ledger.DEFINITION.replace(f'"{PORT}:', '"7200:'))
    compose_in(machine, "binder", "up -d")
    wait_sync(machine, "binder", None)
    machine.wait_for("curl -sf http://localhost:7200/add/before")
    machine.run("! curl -sf http://localhost:7200/bind/app.sock")
    wait_sync(machine, "binder", "its service app shares a socket in ./binder/data")
    assert machine.wait_for("curl -sf http://localhost:7200/names") == "before"
    machine.run(f"journalctl -u {UNIT} | grep 'binder/data/ledger.db-wal is written through FUSE'")
    wait_sync(machine, "ledger", None)
    compose_in(machine, "binder", "down")


def test_neither_a_flush_of_the_firewall_nor_the_hosts_death_lets_a_packet_out(lab, machine, outsiders):
    with delayed_commits(machine):
        machine.run("iptables-save >rules; nft flush ruleset; iptables-restore <rules")
        outsiders.ask_once("tcp", "doomed")
        wait_stored(machine, "doomed")
        # Docker would otherwise remove the interface soon, and so end the retransmissions itself.
        machine.run(f"systemctl kill -s STOP docker; systemctl kill --kill-who main -s KILL {UNIT}")
        machine.wait_for("! nft list tables | grep quorate")
        time.sleep(4 * QUIET_S)
        machine.run("systemctl kill -s CONT docker")
    assert not outsiders.told["tcp"]
    machine.wait_for("curl -sf -m 1 -o /dev/null http://127.0.0.1:7100/sh")
    assert "first" in get(lab, machine.address, "/names").split()


def test_all_calls_wait_if_the_host_cannot_hold_packets(lab, machine, outsiders):
    override = f"/etc/systemd/system/{UNIT}.service.d/less.conf"
    machine.put(override, "[Service]\nCapabilityBoundingSet=~CAP_NET_ADMIN\n")
    machine.run(f"systemctl daemon-reload; systemctl restart {UNIT}")
    wait_sync(machine, "ledger", "the kernel offers no bridges (Operation not permitted)")
    get(lab, machine.address, "/add/second")
    with delayed_commits(machine):
        outsiders.ask_once("tcp", "slow")
        time.sleep(QUIET_S)
        machine.run(f"! docker logs {APP} | grep slow")
    eventually(lambda: outsiders.told["tcp"])
    machine.run(f"rm {override}; systemctl daemon-reload; systemctl restart {UNIT}")
    wait_sync(machine, "ledger", None)


def test_leaving_leaves_no_rule(machine):
    machine.run(f"nft list tables | grep quorate; quorate volume leave home {STACKS} --keep-files")
    machine.wait_for("! nft list tables | grep quorate")
