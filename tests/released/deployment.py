"""Runs a binary of any release on the files of a fixture, with the options that all releases share."""

import copy
import fcntl
import json
import pathlib
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypeVar

import requests

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))

from tests.harness import commands
from tests.harness.server import ServerProcess
from tests.harness.waiting import PATIENCE_S, eventually

# Members store each other's addresses, so a fixture keeps its ports: ten, below those of all other tests.
PORTS_PER_FIXTURE = 10
BACKUPS = ("--backup-to", "backups", "--backup-every-ms", "50")
# Of the fixtures that have a history.
HISTORY_FLAGS = ("--webhook-hosts", "127.0.0.1", "--backup-to", "backups", "--backup-every-ms", "50",
                 "--backup-key-file", "backup.key")
# Of those that have TLS.
CA = "n1/ca.crt"

Json = Any
Found = TypeVar("Found")


class Process(ServerProcess):
    """One server. It runs in `directory` and is given relative paths, so no stored file names the machine's."""

    STOP_TIMEOUT_S = PATIENCE_S

    def __init__(self, name: str, directory: pathlib.Path, command: Sequence[str], port: int) -> None:
        super().__init__(directory.with_name(f"{directory.name}-{name}.log"), directory)
        self.name = name
        self.directory = directory
        self.command = [*command, "--listen", f"127.0.0.1:{port}"]
        self.url = f"http://127.0.0.1:{port}"
        self.headers: dict[str, str] = {}

    def on(self, database: str) -> "Process":
        """Returns a view whose requests go to this database."""
        view = copy.copy(self)
        view.url += f"/db/{database}"
        return view

    def start(self, *flags: str, variables: Mapping[str, str] | None = None) -> None:
        settings = [f"{key}={value}" for key, value in (variables or {}).items()]
        self.launch([*commands.LEASH, "env", *settings, *self.command, *flags])

    def request(self, method: str, path: str, headers: Mapping[str, str] | None = None,
                **options: Json) -> requests.Response:
        return requests.request(method, self.url + path, headers={**self.headers, **(headers or {})},
                                verify=str(self.directory / CA), timeout=PATIENCE_S, **options)

    def call(self, method: str, path: str, **options: Json) -> Json:
        """Returns the body of a request that must succeed, or the last line of a stream."""
        response = self.request(method, path, **options)
        assert response.ok, f"{self.name}: {method} {path}: {response.text}"
        return json.loads(response.content.splitlines()[-1])

    def write(self, *statements: str | Json) -> Json:
        return self.call("POST", "/v1/transactions", json=transaction(*statements))

    def rows(self, sql: str, **fields: Json) -> Json:
        return self.call("POST", "/v1/query", json={"sql": sql, **fields})["rows"]


def transaction(*statements: str | Json) -> Json:
    return {"statements": [{"sql": each} if isinstance(each, str) else each for each in statements]}


class Deployment:
    """The processes of one cluster. Holds a lock on its ports until it is closed.

    Layouts are `embedded` (three nodes in one process), `processes` (three), `witness` (two and a witness process),
    `shared-witness` (two, and a witness in a directory) and `joined` (three, by `cluster init` and `join`).
    """

    def __init__(self, binary: pathlib.Path, directory: pathlib.Path, layout: str, first_port: int) -> None:
        self.directory = directory
        self.binary = binary
        self.first_port = first_port
        self.layout = layout
        self.receiver_port = first_port + PORTS_PER_FIXTURE - 1
        self.lock = (pathlib.Path(tempfile.gettempdir()) / f"quorate-ports-{first_port}.lock").open("a")
        fcntl.flock(self.lock, fcntl.LOCK_EX)
        if layout == "embedded":
            words = {"all": ["serve", "--data-dir", "."]}
        elif layout == "joined":
            words = {name: ["serve", "--config", f"{name}/quorate.toml"] for name in ("n1", "n2", "n3")}
        else:
            names = {"processes": ["n1", "n2", "n3"], "witness": ["n1", "n2", "w1"], "shared-witness": ["n1", "n2"]}
            peers = {name: f"127.0.0.1:{first_port + 5 + i}" for i, name in enumerate(names[layout])}
            common = ["--data-dir", ".", "--cluster", ",".join(f"{name}={peer}" for name, peer in peers.items())]
            if layout == "shared-witness":
                common += ["--witness-lock", "shared"]
            words = {name: ["witness" if name == "w1" else "serve", "--node-id", name, "--peer-listen", peer,
                               *common] for name, peer in peers.items()}
        self.processes = {name: Process(name, directory, [str(binary), *command], first_port + i)
                          for i, (name, command) in enumerate(words.items())}
        if layout == "joined":
            for process in self.processes.values():
                process.url = process.url.replace("http:", "https:")

    def __getitem__(self, name: str) -> Process:
        return self.processes[name]

    def servers(self) -> list[Process]:
        """Returns the processes that have data."""
        return [process for name, process in self.processes.items() if name != "w1"]

    def first(self) -> Process:
        """Returns a process that runs and has data."""
        return next(process for process in self.servers() if process.is_running)

    def log_in(self, token: str) -> None:
        for process in self.processes.values():
            process.headers = {"Authorization": f"Bearer {token}"}

    def client_variables(self) -> dict[str, str]:
        """Returns what a command needs to reach a cluster that has users."""
        return {"QUORATE_URL": ",".join(process.url for process in self.servers() if process.is_running),
                "QUORATE_TOKEN": self.first().headers["Authorization"].removeprefix("Bearer "),
                **({"QUORATE_CA": CA} if self.layout == "joined" else {})}

    def run(self, *words: str) -> str:
        """Returns the output of such a command."""
        environment = commands.environment(**self.client_variables())
        return commands.run(self.binary, *words, cwd=self.directory, env=environment).stdout.strip()

    def start(self, *flags: str) -> None:
        """Starts what does not run, and waits until all is ready. A witness does not get the flags."""
        for process in self.processes.values():
            if not process.is_running:
                process.start(*(flags if process in self.servers() else ()))
        self.wait_ready(*self.processes.values())

    def wait_ready(self, *processes: Process) -> None:
        def is_ready() -> bool:
            assert all(process.is_running for process in processes), self.logs()
            return all(process.is_ready() for process in processes)
        self.wait_until(is_ready)

    def wait_settled(self) -> Json:
        """Waits until every member runs and has applied everything. Returns the cluster's status."""
        def settled() -> Json:
            response = self.first().request("GET", "/v1/cluster")
            status = response.json()
            is_settled = response.ok and status["leader"] and all(
                node["state"] == "running" and node["role"] != "learner"
                and (node["role"] == "witness" or node["applied_index"] == status["commit_index"])
                for node in status["nodes"])
            return status if is_settled else None
        return self.wait_until(settled)

    def wait_backed_up(self, index: int) -> None:
        self.wait_until(lambda: any(server.call("GET", "/v1/cluster").get("backup", {}).get("index", 0) >= index
                                    for server in self.servers()))

    def wait_until(self, condition: Callable[[], Found]) -> Found:
        return eventually(condition, self.logs)

    def stop(self) -> None:
        running = [process for process in self.processes.values() if process.is_running]
        for process in running:
            process.begin_to_terminate()
        assert [process.wait_ended() for process in running] == [0] * len(running), self.logs()

    def kill(self) -> None:
        # Stopped first, so that none reacts to the end of another.
        for process in self.processes.values():
            if process.is_running:
                process.pause()
        for process in self.processes.values():
            process.kill()

    def logs(self) -> str:
        return "\n".join(f"--- {name}\n{process.log_tail()}" for name, process in self.processes.items())

    def close(self) -> None:
        self.kill()
        self.lock.close()
