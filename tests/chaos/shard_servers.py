"""A coordinator and two workers on loopback, joined by Citus or by postgres_fdw, with two sharded tables."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
from collections.abc import Callable

from tests.harness.waiting import wait_until

from .patroni import AS_OWNER, LOOPBACK

PATIENCE_S = 120
ACCOUNTS = 200
TABLES = {
    "accounts": "(id integer NOT NULL, balance bigint NOT NULL)",
    # It has no unique key, which would hide a transfer that is applied twice.
    "ledger": "(id integer NOT NULL, transfer text NOT NULL, amount bigint NOT NULL)",
}
CITUS_SETTINGS = """
shared_preload_libraries = 'citus'
citus.recover_2pc_interval = '1s'
citus.enable_statistics_collection = off
citus.local_hostname = '127.0.0.1'
"""


def find_programs() -> pathlib.Path:
    given = os.environ.get("QUORATE_POSTGRES_PROGRAMS")
    installed = pathlib.Path("/usr/lib/postgresql").glob("*/bin")
    return pathlib.Path(given) if given else max(installed, key=lambda path: int(path.parent.name))


class ShardServer:
    def __init__(self, name: str, folder: pathlib.Path, port: int) -> None:
        self.name, self.port, self._data = name, port, folder / name
        self.uri = f"postgresql://postgres@{LOOPBACK}:{port}/postgres"

    def _run(self, program: str, *arguments: str) -> bool:
        command = [*AS_OWNER, find_programs() / program, "-D", self._data, *arguments]
        with open(f"{self._data}.out", "ab") as out:
            ended = subprocess.run(command, stdout=out, stderr=out, cwd="/", timeout=PATIENCE_S, check=False)
        return ended.returncode == 0

    def create(self, settings: str) -> None:
        if not self._run("initdb", "-A", "trust", "-U", "postgres", "-E", "UTF8", "--locale=C", "--no-sync"):
            raise RuntimeError(f"initdb failed; see {self._data}.out")
        with open(self._data / "postgresql.conf", "a", encoding="utf-8") as file:
            file.write(f"listen_addresses = '{LOOPBACK}'\nport = {self.port}\nunix_socket_directories = ''\n{settings}")

    def start(self) -> None:
        # It refuses to start while processes of its killed predecessor are left.
        if not wait_until(lambda: self._run("pg_ctl", "-l", f"{self._data}.log", "-w", "start"), PATIENCE_S, 0.2):
            raise RuntimeError(f"{self.name} does not start; see {self._data}.log")

    def kill(self) -> None:
        """SIGKILL for all its processes, so that none finishes a commit."""
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            file = self._data / "postmaster.pid"
            pid = int(file.read_text(encoding="utf-8").split()[0])
            os.kill(pid, signal.SIGSTOP)
            children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, check=False).stdout.split()
            for each in [*map(int, children), pid]:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(each, signal.SIGKILL)
            file.unlink()

    def psql(self, *commands: str) -> list[list[str]]:
        arguments = [part for command in commands for part in ("-c", command)]
        ended = subprocess.run(
            [find_programs() / "psql", "-XqAt", "-v", "ON_ERROR_STOP=1", self.uri, *arguments],
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
            check=False,
        )
        if ended.returncode != 0:
            raise RuntimeError(f"{self.name}: {ended.stderr}")
        return [line.split("|") for line in ended.stdout.splitlines()]


class ShardedDatabase:
    """`kind` is "citus" or "postgres_fdw". Close it in any case."""

    def __init__(self, kind: str, folder: pathlib.Path, take_port: Callable[[], int]) -> None:
        folder.mkdir()
        if AS_OWNER:
            shutil.chown(folder, "postgres")
        self._kind = kind
        self.servers = [ShardServer(name, folder, take_port()) for name in ("coordinator", "worker1", "worker2")]
        self.coordinator, *self.workers = self.servers

    def start(self) -> None:
        for server in self.servers:
            server.create(CITUS_SETTINGS if self._kind == "citus" else "")
            server.start()
        if self._kind == "citus":
            self._distribute()
        else:
            self._partition()
        self.coordinator.psql(f"INSERT INTO accounts SELECT id, 0 FROM generate_series(1, {ACCOUNTS}) AS id")

    def _distribute(self) -> None:
        for server in self.servers:
            server.psql("CREATE EXTENSION citus")
        self.coordinator.psql(
            f"SELECT citus_set_coordinator_host('{LOOPBACK}', {self.coordinator.port})",
            *(f"SELECT citus_add_node('{LOOPBACK}', {worker.port})" for worker in self.workers),
            *(f"CREATE TABLE {name} {columns}" for name, columns in TABLES.items()),
            "ALTER TABLE accounts ADD PRIMARY KEY (id)",
            *(f"SELECT create_distributed_table('{name}', 'id')" for name in TABLES),
        )

    def _partition(self) -> None:
        self.coordinator.psql(
            "CREATE EXTENSION postgres_fdw",
            *(f"CREATE TABLE {name} {columns} PARTITION BY HASH (id)" for name, columns in TABLES.items()),
        )
        for number, worker in enumerate(self.workers):
            worker.psql(
                *(f"CREATE TABLE {name} {columns}" for name, columns in TABLES.items()),
                "ALTER TABLE accounts ADD PRIMARY KEY (id)",
            )
            self.coordinator.psql(
                f"CREATE SERVER {worker.name} FOREIGN DATA WRAPPER postgres_fdw "
                f"OPTIONS (host '{LOOPBACK}', port '{worker.port}', dbname 'postgres')",
                f"CREATE USER MAPPING FOR postgres SERVER {worker.name}",
                *(
                    f"CREATE FOREIGN TABLE {name}_{number} PARTITION OF {name} FOR VALUES "
                    f"WITH (MODULUS 2, REMAINDER {number}) SERVER {worker.name} OPTIONS (table_name '{name}')"
                    for name in TABLES
                ),
            )

    def is_settled(self) -> bool:
        """Whether no worker has a prepared transaction that waits for its decision."""
        return not any(worker.psql("SELECT gid FROM pg_prepared_xacts") for worker in self.workers)

    def close(self) -> None:
        for server in self.servers:
            server.kill()
