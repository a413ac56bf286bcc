"""Machines that have had the package of 0.4 form a cluster, whatever has happened to its `listen` line."""

import os
import re
import shutil

import pytest

from tests.harness.commands import run
from tests.harness.paths import ROOT
from tests.machines.steps import CONFIG, block, built_package, install, join_command, listens_at, log_in

# QUORATE_RELEASE_0_5 names the server of this commit, which takes that line for the user's choice.
FORMER = "9703e153"


@pytest.fixture(scope="module")
def former_package(tmp_path_factory):
    """The built package, with the former program, scripts and conffile."""
    def former(path):
        return run("git", "show", f"{FORMER}:{path}", cwd=ROOT).stdout

    tree = tmp_path_factory.mktemp("former") / "tree"
    run("dpkg-deb", "--raw-extract", built_package(), tree)
    shutil.rmtree(tree / "usr/share")
    (tree / "DEBIAN/md5sums").unlink()
    shutil.copy(os.environ["QUORATE_RELEASE_0_5"], tree / "usr/bin/quorate")
    for script in ("postinst", "prerm", "postrm"):
        (tree / "DEBIAN" / script).write_text(former(f"deploy/debian/{script}"))
    (tree / "DEBIAN/conffiles").write_text(f"{CONFIG}\n")
    (tree / CONFIG[1:]).write_text(
        former("config/quorate.example.toml").replace('# data-dir = "quorate-data"', 'data-dir = "/var/lib/quorate"'))
    control = tree / "DEBIAN/control"
    control.write_text(re.sub(r"(?m)^Version: [^-]*", "Version: 0.4.0~former", control.read_text()))
    run("dpkg-deb", "-Znone", "--build", tree, tree.parent)
    [package] = tree.parent.glob("*.deb")
    return package


def boot(lab, package):
    [machine] = lab.boot(1)
    install(machine, package)
    return machine


def test_a_faulty_first_node_is_mended_and_joined_from_untouched_and_edited_files(lab, former_package):
    first, untouched, edited, chosen = (boot(lab, former_package) for _ in range(4))
    log_in(first, first.run(f"sudo quorate cluster init --service --address {first.address}"))
    assert "127.0.0.1:8080" in listens_at(first)
    first.run("quorate sql 'CREATE TABLE kept (n); INSERT INTO kept VALUES (4711)'")
    edited.run(f"echo 'log-requests = true' >>{CONFIG}")
    chosen.run(f"sed -i '/^listen/s/8080/8088/' {CONFIG}")

    assert 'now has listen = "0.0.0.0:8080"' in install(first)
    first.run("systemctl restart quorate; quorate status --wait 60")
    for machine in (untouched, edited, chosen):
        install(machine)
    for machine in (untouched, edited):
        machine.run(join_command(first))
    first.run("quorate node wait --count 3")
    for machine in (first, untouched, edited):
        assert listens_at(machine) == {"0.0.0.0:8080", "0.0.0.0:7101"}
        assert "4711" in first.run(f"QUORATE_URL=https://{machine.address}:8080 quorate sql 'SELECT n FROM kept'")
    edited.run(f"grep -x 'log-requests = true' {CONFIG}")

    # The refusal does not use the token up.
    command = join_command(first)
    assert "listen is a loopback address" in chosen.run(command, status=2)
    chosen.run(f"{command} --address {chosen.address}")
    first.run("quorate node wait --count 4")
    assert listens_at(chosen) == {"127.0.0.1:8088", "0.0.0.0:7101"}


def test_a_node_that_has_only_loopback_gets_an_address_as_the_manual_says(lab, former_package):
    first, witness = (boot(lab, former_package) for _ in range(2))
    log_in(first, first.run("sudo quorate cluster init --service"))
    assert "no other machine can reach this node" in install(first)
    first.run("systemctl restart quorate")
    assert listens_at(first) == {"127.0.0.1:8080", "127.0.0.1:7101"}
    first.run(block("operating/old-data.md", "peer-advertise").replace("10.0.0.1", first.address))
    install(witness)
    witness.run(f"{join_command(first)} --witness")
    first.run("quorate node wait --count 2")
    assert listens_at(witness) == {"0.0.0.0:8080", "0.0.0.0:7101"}


def test_a_plain_service_stays_on_loopback_and_is_purged(lab, former_package):
    machine = boot(lab, former_package)
    machine.run("systemctl enable --now quorate")
    install(machine)
    machine.run("systemctl restart quorate; quorate status --wait 60")
    assert listens_at(machine) == {"127.0.0.1:8080"}
    machine.run("apt-get -qq purge -y quorate; test ! -e /etc/quorate")
