"""A PostgreSQL cluster that Patroni keeps alive, with etcd: three servers, of which one replicates synchronously."""

import json
import os
import pathlib
import shutil
import signal
import urllib.request

from tests.harness.process import Process
from tests.harness.waiting import wait_until

ASK_TIMEOUT_S = 2
END_TIMEOUT_S = 10
LOOPBACK = "127.0.0.1"
TTL_S = 20  # the shortest that Patroni takes
AS_OWNER = ["runuser", "-u", "postgres", "--"] if os.geteuid() == 0 else []  # PostgreSQL does not run as root


class Program(Process):
    """A process in a session of its own, with a log. kill() ends all of its session."""

    def __init__(self, name, folder, *command):
        super().__init__(folder / f"{name}.log", folder, os.environ)
        self.name, self._command = name, command

    def start(self):
        self.launch(self._command, start_new_session=True)
        (self.cwd / f"{self.name}.pid").write_text(str(self.process.pid), encoding="utf-8")


class Server:
    """One PostgreSQL, with the Patroni that looks after it."""

    def __init__(self, name, folder, programs, ports, etcd_port):
        self.name = name
        self.port, self._api_port = ports
        self.data = folder / name
        settings = {
            "scope": "shop", "name": name,
            "restapi": {"listen": f"{LOOPBACK}:{self._api_port}", "connect_address": f"{LOOPBACK}:{self._api_port}"},
            "etcd3": {"host": f"{LOOPBACK}:{etcd_port}"},
            "bootstrap": {
                "dcs": {"ttl": TTL_S, "loop_wait": 1, "retry_timeout": 3, "primary_start_timeout": 0,
                        "synchronous_mode": True, "postgresql": {"use_pg_rewind": True}},
                "initdb": [{"encoding": "UTF8"}, {"locale": "C"}, {"auth": "trust"}, "data-checksums"]},
            "postgresql": {
                "listen": f"{LOOPBACK}:{self.port}", "connect_address": f"{LOOPBACK}:{self.port}",
                "data_dir": str(self.data), "bin_dir": str(programs), "pgpass": str(folder / f"{name}.pgpass"),
                "pg_hba": [f"host {database} all {LOOPBACK}/32 trust" for database in ("all", "replication")],
                "parameters": {"unix_socket_directories": str(folder), "max_connections": 100},
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}}}}
        file = folder / f"{name}.json"
        file.write_text(json.dumps(settings), encoding="utf-8")  # which is YAML, too
        self._patroni = Program(name, folder, *AS_OWNER, "patroni", file)

    def start(self):
        self._patroni.start()

    def members(self):
        """What this Patroni says about all servers, or nothing."""
        try:
            with urllib.request.urlopen(f"http://{LOOPBACK}:{self._api_port}/cluster", timeout=ASK_TIMEOUT_S) as answer:
                return json.load(answer)["members"]
        except (OSError, ValueError, KeyError):
            return []

    def kill_postgres(self):
        """SIGKILL for the server alone. Patroni notices it."""
        try:
            pid = int((self.data / "postmaster.pid").read_text(encoding="utf-8").split()[0])
            os.kill(pid, signal.SIGKILL)
        except (OSError, ValueError, IndexError):
            pass

    def kill(self):
        """As if the machine had lost its power."""
        self._patroni.kill()
        self.kill_postgres()


class PatroniCluster:
    """Close it in any case. `take_port` gives a free port."""

    def __init__(self, folder, take_port, servers=3):
        self.folder = pathlib.Path(folder)
        self.folder.mkdir()
        if AS_OWNER:
            shutil.chown(self.folder, "postgres")
        programs = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: int(path.parent.name))
        client, peer = take_port(), take_port()
        urls = [f"http://{LOOPBACK}:{port}" for port in (client, peer)]
        self._etcd = Program(
            "etcd", self.folder, os.environ.get("QUORATE_ETCD", "etcd"), "--data-dir", self.folder / "etcd",
            "--listen-client-urls", urls[0], "--advertise-client-urls", urls[0], "--listen-peer-urls", urls[1],
            "--initial-advertise-peer-urls", urls[1], "--initial-cluster", f"default={urls[1]}")
        self.servers = [Server(f"p{number + 1}", self.folder, programs, (take_port(), take_port()), client)
                        for number in range(servers)]

    @property
    def uri(self):
        return f"postgresql://postgres@{','.join(f'{LOOPBACK}:{server.port}' for server in self.servers)}/postgres"

    def start(self, timeout_s):
        self._etcd.start()
        for server in self.servers:
            server.start()
        if not wait_until(self.is_whole, timeout_s, 0.2):
            raise RuntimeError(f"PostgreSQL did not start; logs: {self.folder}")

    def leader(self):
        """The server that all agree to be the leader, or None."""
        names = {member["name"] for server in self.servers for member in server.members()
                 if member["role"] == "leader" and member["state"] == "running"}
        return next((server for server in self.servers if {server.name} == names), None)

    def is_whole(self):
        """Whether there is a leader whom all others follow, one of them synchronously."""
        leader = self.leader()
        members = leader.members() if leader else []
        return (len(members) == len(self.servers)
                and all(member["state"] in ("running", "streaming") for member in members)
                and any(member["role"] == "sync_standby" for member in members))

    def close(self):
        for server in self.servers:
            server.kill()
        self._etcd.kill()
