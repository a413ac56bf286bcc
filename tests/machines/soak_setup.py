"""Sets up what the soak runs on three machines: nodes, backups, mounts, the Compose project and a second volume."""

from pathlib import Path

from tests.harness.machines import Machine
from tests.machines.compose_project import DEFINITION, DIRECTORY, HOST, compose, equip, publish, wait_settled
from tests.machines.steps import block, start_cluster

MOUNT_PAGE, MOUNT_UNIT, MOUNTED_DATABASE, APP_PORT = "operating/mount-deploy.md", "quorate-mount@app", "app.db", 8002
STEADY_UNIT, STEADY_PORT = "quorate-run@steady", 8003
BACKUPS = "/shared/backups"
# What the cluster keeps for days by default must expire within the warm-up.
SETTINGS = {"key-retention-ms": "600s", "backup-keep-ms": "600s", "backup-snapshot-every-ms": "180s",
            "backup-check-every-ms": "900s", "backup-to": BACKUPS}
APP_UNIT = f"""[Service]
User=www-data
ExecStart=/usr/bin/python3 /opt/soak_app.py /mnt/app/{MOUNTED_DATABASE} {APP_PORT}
"""
# An upload is one file in the named volume, and one in the relative bind.
FILES_CGI = """#!/bin/sh
set -e
names=$(cat)
case $QUERY_STRING in
  add) echo "$names" >"/data/$names"; echo "$names" >"/state/$names" ;;
  remove) for directory in /data /state; do cd $directory; busybox rm -f $names; done ;;
  list) names=$(cat /data/* /state/*) ;;
esac
printf 'Content-Type: text/plain\\r\\n\\r\\n%s\\nend' "$names"
"""
# A health check each second, and the tunnel's loop, would cost more processor time than all the rest.
QUIET_DEFINITION = DEFINITION.replace("interval: 1s", "interval: 10s").replace(
    "command: /bin/sh /tunnel", "command: /bin/sleep 365d\n    stop_signal: SIGKILL")


def set_up(machines: list[Machine]) -> None:
    for machine in machines:
        machine.put("/etc/systemd/system/quorate.service.d/backups.conf", "[Service]\nReadWritePaths=/shared\n")
        equip(machine)
    start_cluster(machines)
    machines[0].run(f"install -d -o quorate {BACKUPS}")
    for name, value in SETTINGS.items():
        machines[0].wait_for(f"quorate config set {name} {value}")
    start_mounts(machines)
    start_steady_volume(machines[0])
    start_project(machines)


def start_mounts(machines: list[Machine]) -> None:
    first = machines[0]
    first.run(block(MOUNT_PAGE, "quorate db create"))
    for database in "main", MOUNTED_DATABASE:
        tables = "".join(f"CREATE TABLE IF NOT EXISTS {each.name} (name TEXT PRIMARY KEY, filler);"
                         for each in machines)
        first.wait_for(f"quorate sql --database {database} '{tables}'")
    token = first.run("cat app-token")
    for machine in machines:
        machine.put("/root/app-token", token)
        machine.put("/opt/soak_app.py", Path(__file__).with_name("soak_app.py"))
        machine.put("/etc/systemd/system/app.service", APP_UNIT + block(MOUNT_PAGE, "BindsTo"))
        machine.run("systemctl enable app\n" + block(MOUNT_PAGE, "enable --now").replace("//n", "//10.0.0."))


def start_steady_volume(machine: Machine) -> None:
    """A host executes itself again when it gives up a volume, which would hide a leak of memory. This volume has no
    standby, so one process owns it for the whole run."""
    application = f"python3 /opt/soak_app.py /srv/steady/app.db {STEADY_PORT}"
    machine.run(f"sudo quorate run steady /srv/steady --service -- {application}")
    machine.wait_for(f"""findmnt /srv/steady; sqlite3 /srv/steady/app.db 'PRAGMA journal_mode = WAL' \\
        'CREATE TABLE IF NOT EXISTS {machine.name} (name TEXT PRIMARY KEY, filler)'""")


def start_project(machines: list[Machine]) -> None:
    first = machines[0]
    first.put("/root/image/www/cgi-bin/files", FILES_CGI)
    publish(first, "one")
    first.put(f"{DIRECTORY}/compose.yaml", QUIET_DEFINITION)
    first.put(f"{DIRECTORY}/.env", "PORT=80\n")
    compose(first, "up -d web tunnel")
    compose(first, "stop")
    for machine in machines:
        machine.run(HOST)
    wait_settled(first)
