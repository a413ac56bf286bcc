"""What a user does on the machines, with the commands of the manual."""

import re
from pathlib import Path

from tests.harness.machines import Machine
from tests.harness.paths import ROOT

CLUSTER_PAGE = "start/three-machines.md"
CONFIG = "/etc/quorate/quorate.toml"
STATUS_OF = "systemctl show -p StatusText --value"


def block(page: str, words: str) -> str:
    """Returns the one fenced block of docs/PAGE that has these words."""
    blocks = re.findall(r"^```\w*\n(.*?)^```$", (ROOT / "docs" / page).read_text(), re.DOTALL | re.MULTILINE)
    [found] = [text for text in blocks if words in text]
    return found


def built_package() -> Path:
    [package] = (ROOT / "build/packages").glob("*.deb")
    return package


def install(machine: Machine, package: Path | None = None) -> str:
    """Installs or upgrades the package, by default the built one. A question from dpkg makes it fail."""
    package = package or built_package()
    release = package.name.split("_")[1].rpartition("~")[2]
    machine.put(f"/root/{package.name}", package)
    printed = machine.run(block("start/install.md", "apt install").splitlines()[0].replace("deb13", release))
    assert "Setting up quorate" in printed
    machine.run("rm quorate_*.deb")
    return printed


def log_in(machine: Machine, printed: str) -> None:
    """Gives all later commands the variables that `cluster init` has printed."""
    [line] = re.findall(r"^  (export .*\n)", printed, re.MULTILINE)
    machine.put("/root/.profile", line)


def join_command(admin: Machine, script: str = "quorate cluster token") -> str:
    """Returns the command that makes another machine a node. The script prints it, perhaps not at once."""
    [line] = re.findall("quorate cluster join .*", admin.wait_for(script))
    return f"sudo {line.removesuffix(' --service')} --service"


def listens_at(machine: Machine) -> set[str]:
    return set(machine.run("ss -Hltnp | awk '/quorate/ { print $4 }'").split())


def start_cluster(machines: list[Machine]) -> None:
    """Makes three new machines a cluster. The admin is logged in on each, and names all nodes."""
    for machine in machines:
        install(machine)
    first, *others = machines
    printed = first.run(block(CLUSTER_PAGE, "init --service"))
    joins = re.findall(r"^  (quorate cluster join .*)", printed, re.MULTILINE)
    for machine, line in zip(others, joins, strict=True):
        machine.run(f"sudo {line}")
    log_in(first, printed)
    first.run(block(CLUSTER_PAGE, "node wait"))
    urls = ",".join(f"https://{machine.address}:8080" for machine in machines)
    for machine in machines:
        log_in(machine, printed.replace("'https://10.0.0.1:8080'", urls))


def wait_status(machine: Machine, unit: str, text: str) -> None:
    """Waits until what the unit tells systemd begins with the text."""
    machine.wait_for(f"{STATUS_OF} {unit} | grep '^{text}'")
