"""The ways in which the soak writes: rows over HTTP, on a mount and on a volume, and files of the Compose project.

They work only in a thread of `Lab.as_client`.
"""

import abc
import collections
import http.client
import json
import os
import ssl
from typing import Any

from tests.harness.machines import Machine
from tests.machines.compose_project import ADDRESS
from tests.machines.soak_setup import APP_PORT, MOUNTED_DATABASE, STEADY_PORT
from tests.machines.writer import NODE_PORT, fetch

ATTEMPT_S = 15
# With rows of this size, the log's cache fills during the warm-up, and each quarter sees the log grow and shrink.
FILLER_BYTES = 12_000


def names_in(result: dict[str, Any] | None) -> set[str] | None:
    return None if result is None else {name for name, in result["rows"]}


def complete_uploads(contents: str) -> set[str]:
    """Returns the names that both of their files contain."""
    return {name for name, count in collections.Counter(contents.split()).items() if count == 2 and name[0] == "w"}


class Api:
    """The nodes' HTTP API, with the admin's login."""

    def __init__(self, machines: list[Machine]) -> None:
        self.machines = machines
        self._tls = ssl.create_default_context(cadata=machines[0].peek("cat $QUORATE_CA"))
        self._token = machines[0].peek("echo $QUORATE_TOKEN").strip()

    def post(self, machine: Machine, path: str, body: dict[str, Any]) -> dict[str, Any] | None:
        connection = http.client.HTTPSConnection(machine.address, NODE_PORT, timeout=ATTEMPT_S, context=self._tls)
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"}
        return json.loads(fetch(connection, path, json.dumps(body), **headers) or "null")


class Rows(abc.ABC):
    """Writes through one machine, to the table with its name."""

    # The name of its file among those that are restored from the backup.
    database: str

    def __init__(self, api: Api, machine: Machine) -> None:
        self._api, self._machine = api, machine
        self.table = machine.name
        self.query = f"SELECT name FROM {self.table}"

    def add(self, name: str) -> bool:
        filler = os.urandom(FILLER_BYTES // 2).hex()
        return self.execute(f"INSERT INTO {self.table} VALUES (?, ?)", name, filler) is not None

    def remove(self, names: list[str]) -> None:
        self.execute(f"DELETE FROM {self.table} WHERE name IN (SELECT value FROM json_each(?))", json.dumps(names))

    @abc.abstractmethod
    def execute(self, sql: str, *params: str) -> dict[str, Any] | None: ...


class HttpRows(Rows):
    """Reads from any node."""

    database = "main"

    def read(self) -> set[str] | None:
        found = (self.read_from(machine) for machine in self._api.machines)
        return next((names for names in found if names is not None), None)

    def read_from(self, machine: Machine, **options: object) -> set[str] | None:
        return names_in(self._api.post(machine, f"/db/{self.database}/v1/query", {"sql": self.query, **options}))

    def execute(self, sql: str, *params: str) -> dict[str, Any] | None:
        return self._api.post(self._machine, "/v1/transactions", {"statements": [{"sql": sql, "params": params}]})


class MountedRows(HttpRows):
    """Writes through soak_app.py. It still reads from the nodes, so a write that only the mount has counts as lost."""

    database = MOUNTED_DATABASE

    def execute(self, sql: str, *params: str) -> dict[str, Any] | None:
        return ask_application(self._machine, APP_PORT, sql, *params)


class VolumeRows(Rows):
    """Uses soak_app.py on the volume that never moves."""

    database = "steady/app.db"

    def read(self) -> set[str] | None:
        return names_in(self.execute(self.query))

    def execute(self, sql: str, *params: str) -> dict[str, Any] | None:
        return ask_application(self._machine, STEADY_PORT, sql, *params)


def ask_application(machine: Machine, port: int, sql: str, *params: str) -> dict[str, Any] | None:
    connection = http.client.HTTPConnection(machine.address, port, timeout=ATTEMPT_S)
    return json.loads(fetch(connection, "/", json.dumps({"sql": sql, "params": params})) or "null")


class Uploads:
    """Uses the project at its floating address."""

    def add(self, name: str) -> bool:
        return self._ask("add", name) == name

    def remove(self, names: list[str]) -> None:
        self._ask("remove", " ".join(names))

    def read(self) -> set[str] | None:
        contents = self._ask("list", "all")
        return None if contents is None else complete_uploads(contents)

    def _ask(self, action: str, body: str) -> str | None:
        """The responses have no length, so only their last line tells that they are complete."""
        text = fetch(http.client.HTTPConnection(ADDRESS, timeout=ATTEMPT_S), f"/cgi-bin/files?{action}", body)
        return text.removesuffix("\nend") if text and text.endswith("\nend") else None
