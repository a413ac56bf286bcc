"""Only the leader makes backups, so the status fails while any data node lacks backup-to."""

import pathlib
import re
from collections.abc import Iterator

import pytest
from processes import BINARY, PATIENCE_S, LeashedNetwork, wait_until

from chaos.machines import Site  # isort: skip  (processes makes it importable)

MACHINES = {"n1": "first", "n2": "second", "n3": "third"}


@pytest.fixture
def site(tmp_path: pathlib.Path) -> Iterator[Site]:
    site = Site(tmp_path, LeashedNetwork([]), BINARY)
    yield site
    site.close()


def restart(site: Site, node: str, options: str = "") -> None:
    machine = site[MACHINES[node]]
    machine.kill()
    machine.serve(f"quorate serve --config {machine.data}/quorate.toml {options}")
    site.ask(machine.name)
    site.must(f"quorate status --wait {PATIENCE_S:.0f}")


def replace(site: Site, node: str) -> None:
    machine = site[MACHINES[node]]
    machine.kill()
    machine.wipe()
    site.ask(*(name for name in MACHINES.values() if name != machine.name))
    site.wait_down(node)
    machine.serve(site.must(f"quorate cluster token --replace {node}"))
    site.must(f"quorate node wait {node}")


def expect(site: Site, lacking: int, pattern: str) -> None:
    def is_shown() -> bool:
        status = site["first"].run("quorate status")
        return status.returncode == min(lacking, 1) and re.search(pattern, status.stdout) is not None

    def is_counted() -> bool:
        line = f"\nquorate_backup_unconfigured_nodes {lacking}\n"
        return all(line in site.request("GET", "/metrics", machine=name).text for name in MACHINES.values())

    assert wait_until(is_shown, PATIENCE_S, 0.2), site["first"].run("quorate status").stdout
    assert wait_until(is_counted, PATIENCE_S, 0.2)


def test_the_status_fails_while_all_machines_are_replaced_without_the_setting(site: Site) -> None:
    backups, no_backup = f"--backup-to {site.folder}/backups --backup-every-ms 200", r"(?s)\A(?!.*Backup:)"
    site.start_three()
    site.variables["QUORATE_CA"] = str(site.folder / "ca.crt")
    (site.folder / "ca.crt").write_bytes((site["first"].data / "ca.crt").read_bytes())
    expect(site, 0, no_backup)
    restart(site, "n3", backups)
    expect(site, 2, "Backup: failing.* missing on n1, n2,")
    for node in ("n2", "n1"):
        restart(site, node, backups)
    expect(site, 0, "Backup: up to date")

    for count, node in enumerate(MACHINES, 1):
        replace(site, node)
        expect(site, count, f"Backup: failing.* missing on {', '.join(list(MACHINES)[:count])}, so")
    expect(site, 3, "backups have ended")

    # The manual's way to end backups on purpose.
    restart(site, "n2", backups)
    expect(site, 2, "missing on n1, n3,")
    restart(site, "n2")
    expect(site, 0, no_backup)
