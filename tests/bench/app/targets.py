"""Starts the service on each kind of storage."""

import contextlib
import os
import pathlib
import select
import subprocess
import sys

from tests.bench.app.in_compose import start_in_compose
from tests.bench.app.service import READY
from tests.bench.servers import BINARY, LONG_LEASE_MS, PATIENCE_S, Host, Mount, Site, start_postgres, start_quorate
from tests.harness.machines import Machine

ON_QUORATE = {"commit": "`--sync commit`", "fsync": "`--sync fsync`", "response": "`--sync response`",
              "compose": "packet gate", "mount": "exclusive mount", "shared": "shared mount"}
TARGETS = {"local": "local file", **ON_QUORATE, "postgres": "PostgreSQL"}
# The prefix of targets on the build that this one is compared with.
OTHER = "other "
# Of the services on volumes, by their public ports.
PRIVATE_PORTS: dict[int, int] = {}


def title_of(target: str) -> str:
    return TARGETS.get(target) or OTHER + TARGETS[target.removeprefix(OTHER)]


def service(*arguments: object) -> list[str]:
    return [sys.executable, "-m", "tests.bench.app.service", *map(str, arguments)]


def start_plain(site: Site, database: object, accounts: int, *uploads: pathlib.Path) -> int:
    port = site.free_port()
    output = site.spawn(service(database, port, accounts, *uploads), stdout=subprocess.PIPE, text=True).stdout
    assert select.select([output], [], [], PATIENCE_S)[0] and READY in output.readline(), "the service did not start"
    return port


def start_on_quorate(site: Site, binary: pathlib.Path, targets: list[str], accounts: int,
                     machine: Machine | None = None) -> dict[str, int]:
    cluster = start_quorate(site, binary)
    urls = ",".join(f"http://127.0.0.1:{site.link_to(node.http_port)}" for node in cluster)
    ports, hosts = {target: site.free_port() for target in targets}, []
    for target, public in ports.items():
        if target == "compose":
            start_in_compose(site, machine, urls, public, accounts)
            continue
        if target in ("mount", "shared"):
            flags = ["--exclusive", "--lease-ms", LONG_LEASE_MS] if target == "mount" else []
            host = Mount(urls, cluster.folder, target, "--database", target, *flags,
                         "--", *service(cluster.folder / target / target, public, accounts))
        else:
            private = site.free_port() if target == "response" else public
            flags = ["--port", f"127.0.0.1:{public}:{private}"] if target == "response" else []
            PRIVATE_PORTS[public] = private
            host = Host(urls, cluster.folder, target, target, "--sync", target, *flags,
                        QUORATE_BENCH_SITE=str(site.directory),
                        command=service("{dir}/bank", private, accounts, "{dir}/uploads"))
        host.command[host.command.index(BINARY)] = binary
        hosts.append(site.enter_context(contextlib.closing(host)).start())
    for host in hosts:
        host.wait_log(READY)

    def show_logs(failure: type | None, *_: object) -> None:
        if failure not in (None, KeyboardInterrupt):
            print(cluster.log_tails(), *(host.log() for host in hosts), sep="\n", file=sys.stderr)
    site.push(show_logs)
    return ports


def start_services(site: Site, targets: list[str], accounts: int, other: pathlib.Path | None,
                   machine: Machine | None) -> dict[str, int]:
    """Returns their ports."""
    ports = {}
    os.environ["QUORATE_BENCH_SITE"] = str(site.directory)
    if "local" in targets:
        directory = site.new_directory()
        ports["local"] = start_plain(site, directory / "bank", accounts, directory / "uploads")
    if ours := [target for target in targets if target in ON_QUORATE]:
        ports |= start_on_quorate(site, BINARY, ours, accounts, machine)
        if other:
            usage = subprocess.run([other.absolute(), "run", "--help"], capture_output=True, text=True).stdout
            known = [target for target in ours if target != "compose" and (target != "fsync" or "|fsync|" in usage)]
            theirs = start_on_quorate(site, other.absolute(), known, accounts)
            ports |= {OTHER + target: port for target, port in theirs.items()}
    if "postgres" in targets:
        ports["postgres"] = start_plain(site, start_postgres(site), accounts)
    return ports
