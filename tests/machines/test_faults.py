"""The manual's three machines, and its application on a volume, keep serving and lose nothing while machines fail."""

import contextlib

import pytest

from tests.harness.paths import ROOT
from tests.machines.steps import CLUSTER_PAGE, STATUS_OF, block, install, join_command, start_cluster, wait_status
from tests.machines.writer import Writer

VOLUMES_PAGE = "operating/volumes.md"
HOST = "quorate-run@uploads"


@pytest.fixture(scope="module")
def machines(lab):
    machines = lab.boot(3)
    start_cluster(machines)
    machines[0].run(block(VOLUMES_PAGE, "quorate db create"))
    token = machines[0].run("cat uploads-token")
    for machine in machines:
        machine.put("/root/uploads-token", token)
        machine.put("/opt/uploads.py", ROOT / "deploy/uploads.py")
        machine.run(block(VOLUMES_PAGE, "systemctl enable"))
    return machines


@pytest.fixture(scope="module")
def writer(lab, machines):
    with contextlib.closing(Writer(lab, machines[0])) as writer:
        yield writer


def make_owner(machine, machines):
    """`volume move` does not say which standby takes over."""
    others = [other for other in machines if other != machine]
    for other in others:
        other.run(f"systemctl stop {HOST}")
    wait_status(machine, HOST, "Mounted")
    for other in others:
        other.run(f"systemctl start {HOST}")
        wait_status(other, HOST, "Standing by")


def owner_among(machines):
    [owner] = [machine for machine in machines if machine.run(f"{STATUS_OF} {HOST}").startswith("Mounted")]
    return owner


@pytest.mark.parametrize("fault", ["power", "reboot", "link"])
@pytest.mark.parametrize("number", [1, 2, 3], ids=["m1", "m2", "m3"])
def test_the_owners_machine_fails_and_returns(machines, writer, number, fault):
    """The first machine also has the preferred leader."""
    victim = machines[number - 1]
    make_owner(victim, machines)
    writer.wait_for_progress()
    if fault == "reboot":
        victim.reboot()
    else:
        begin, end = (victim.cut_power, victim.power_on) if fault == "power" else (victim.cut_link, victim.restore_link)
        begin()
        writer.wait_for_progress()
        end()
    wait_status(victim, HOST, "Standing by")
    victim.run("quorate status --wait 60")
    writer.wait_for_progress()
    writer.check(victim, owner_among(machines))


def test_all_machines_lose_power(machines, writer):
    for machine in machines:
        machine.cut_power()
    for machine in machines:
        machine.power_on()
    writer.wait_for_progress()
    machines[0].run("quorate status --wait 60")
    writer.check(machines[0], owner_among(machines))


def test_a_new_machine_replaces_a_dead_one(lab, machines, writer):
    first, second, third = machines
    third.cut_power()
    [new] = lab.boot(1)
    install(new)
    new.run(join_command(first, block(CLUSTER_PAGE, "--replace")))
    first.run(f"quorate node wait --count 3; quorate node list | grep -F {new.address}")
    writer.wait_for_progress()
    writer.check(new, owner_among([first, second]))
