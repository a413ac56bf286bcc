"""Runs the service in a container of a real Docker, with a published port. It needs root."""

import contextlib
import shutil
from collections.abc import Iterator

from tests.bench.app.service import READY
from tests.bench.servers import BINARY, Site
from tests.harness.machines import Lab, Machine
from tests.harness.paths import ROOT
from tests.machines import ledger
from tests.machines.compose_project import equip

SOURCES = ("tests/bench/bank.py", "tests/bench/libpq.py", "tests/bench/app/service.py")
DEFINITION = f"""services:
  bank:
    image: bare
    command: /usr/bin/python3 -m tests.bench.app.service /data/bank 8000 {{accounts}} /data/uploads
    environment: [PYTHONPATH=/code, QUORATE_BENCH_SITE=/, QUORATE_BENCH_LISTEN=0.0.0.0]
    stop_signal: SIGKILL
    ports: ["{{port}}:8000"]
    volumes: [./data:/data, /code:/code:ro, {ledger.PROGRAMS}]
"""


@contextlib.contextmanager
def shared_machine() -> Iterator[Machine]:
    """All that this thread starts from now on has the machine's network, and so the same loopback."""
    with Lab(ROOT / "build/logs/bench-machine.log") as lab:
        [machine] = lab.boot(1)
        equip(machine)
        ledger.prepare(machine)
        shutil.copy(BINARY, machine.path_of("/usr/bin/quorate"))
        for path in SOURCES:
            machine.put(f"/code/{path}", ROOT / path)
        machine.enter_network()
        yield machine


def start_in_compose(site: Site, machine: Machine, urls: str, port: int, accounts: int) -> None:
    machine.put("/srv/bank/compose.yaml", DEFINITION.format(accounts=accounts, port=port))
    site.callback(machine.run, "systemctl stop bank; chattr -i /srv/bank; rm -rf /srv/bank* /disk/cache")
    machine.run("mkdir /srv/bank/data; cd /srv/bank; docker compose --progress quiet create; cd /\n"
                f"systemd-run -u bank quorate run bank /srv/bank --url {urls} --cache /disk/cache --compose --import "
                "--sync response")
    machine.wait_for(f"docker logs bank-bank-1 | grep '{READY}' && journalctl -u bank | grep 'project bank runs'")
