"""Compose projects that keep rows in SQLite. Each has its own directory, and becomes a volume of that name."""

import re

from tests.harness.machines import Machine
from tests.harness.waiting import PATIENCE_S
from tests.machines.steps import STATUS_OF

# It keeps the database open and is killed at a stop, so the last commits are only in the WAL.
SERVE = """#!/bin/sh
tail -f /dev/null | sqlite3 -cmd 'PRAGMA journal_mode = WAL' -cmd 'CREATE TABLE IF NOT EXISTS note (key)' "$DB"
"""
STATE = """quorate db list --format csv | cut -d , -f 1; ls /etc/quorate; docker volume ls -q
find /srv/{0}* /home /opt /root/data -printf '%p %s %T@\\n' || true
for each in $(docker ps -aq -f name=^{0}-); do docker inspect -f '{{{{.Id}}}} {{{{.State}}}}' $each; done"""


def load_image(machine: Machine) -> None:
    machine.put("/root/notes/bin/serve", SERVE)
    machine.run("""cd notes; chmod +x bin/serve; mkdir app; cp /usr/bin/busybox /usr/bin/sqlite3 bin
for name in sh tail sleep; do ln -s busybox bin/$name; done
cp --parents $(ldd bin/sqlite3 | grep -o '/[^ ]*') .
tar -c . | docker import -c 'CMD ["/bin/serve"]' -c 'ENV DB=/data/app.db' - notes""")


def quoted(message: str, start: str) -> str:
    """Returns what the message says to write or to run."""
    return re.findall(rf"`({re.escape(start)}[^`]*)`", message)[0]


class Notes:
    def __init__(self, machine: Machine, name: str) -> None:
        self.machine, self.name, self.directory = machine, name, f"/srv/{name}"
        self.container = f"{name}-app-1"
        self.host = f"quorate run {name} {self.directory} --compose --import --service"

    def on(self, machine: Machine) -> "Notes":
        return Notes(machine, self.name)

    def define(self, fields: str, rest: str = "", file: str = "compose.yaml") -> None:
        network = "" if "networks" in fields or "ports" in fields else "network_mode: none, "
        self.machine.put(f"{self.directory}/{file}",
                         f"services: {{app: {{image: notes, stop_signal: SIGKILL, {network}{fields}}}}}\n{rest}\n")

    def shell(self, script: str, **options) -> str:
        return self.machine.run(f"cd {self.directory}; {script}", **options)

    def refusal(self, command: str = "") -> str:
        """Returns the message of an import that fails, and changes nothing."""
        before = self.machine.run(STATE.format(self.name))
        message = self.machine.run(command or self.host, status=1)
        assert self.machine.run(STATE.format(self.name)) == before
        return message

    def query(self, sql: str) -> str:
        return self.machine.wait_for(
            f"docker exec -e SQL=\"{sql}\" {self.container} sh -c '[ -e $DB-wal ] && sqlite3 $DB \"$SQL\"'").strip()

    def add_rows(self, count: int) -> None:
        self.query("SELECT * FROM note LIMIT 1")
        self.machine.run(f"""yes "INSERT INTO note VALUES ('$(docker exec {self.container} sh -c 'echo $KEY')');" |
head -n {count} | docker exec -i {self.container} sh -c 'sqlite3 -bail $DB'""")

    def wait_failing(self, pattern: str) -> str:
        return self.machine.wait_for(f"! quorate status >status && grep 'Volume {self.name} is down.*{pattern}' status")

    def wait_sound(self) -> None:
        self.machine.wait_for(f"""quorate volume list | tee list; grep ' {self.name} .* running' list
! grep 'Volume {self.name} is down' list""", 2 * PATIENCE_S)

    def is_owner(self) -> bool:
        return self.machine.peek(f"{STATUS_OF} quorate-run@{self.name}").startswith(("Mounted", "Continuing"))

    def remove(self) -> None:
        self.machine.run(f"docker ps -aq -f name=^{self.name}- | xargs -r docker rm -f; rm -r {self.directory}")
