"""The writes that fill a fixture, and its manifest."""

import datetime
import pathlib
import secrets
import time
from collections.abc import Callable

import shop
from deployment import Deployment, Json, Process, transaction

from tests.harness import process as harness
from tests.harness.commands import environment

KEYS_PER_ROUND = 3


class Recording:
    """Writes to a cluster, and notes in the manifest what was acknowledged."""

    def __init__(self, cluster: Deployment, options: str) -> None:
        self.cluster = cluster
        self.has_users = "--admin-token-file" in options
        self.has_backups = "--backup-to" in options
        self.manifest: Json = {"keys": [], "users": [], "moments": [], "mode": "quorum"}

    def begin(self, with_users: bool = False) -> None:
        self.cluster.start()
        self.cluster.wait_settled()
        if with_users and self.has_users:
            self.cluster.log_in(self.add_user("ada", {"role": "admin"}))
        self.cluster.first().write(*shop.SCHEMA)
        self.write_round()
        self.manifest["cluster_id"] = self.cluster.wait_settled()["cluster_id"]

    def add_user(self, name: str, rights: Json) -> str:
        """Returns a token of the new user."""
        server = self.cluster.first()
        password = f"the password of {name}"
        server.call("PUT", f"/v1/users/{name}", json={**rights, "password": password})
        login = {} if server.headers else {"auth": (name, password)}
        token: str = server.call("POST", "/v1/tokens", json={"user": name}, **login)["token"]
        self.manifest["users"].append({"name": name, "password": password, "token": token, **rights})
        return token

    def write_round(self) -> None:
        server = self.cluster.first()
        number = len(self.manifest["keys"]) // KEYS_PER_ROUND + 1
        if self.manifest["users"]:
            self.add_user(f"clerk{number}", {"role": "read", "tables": {"audit": "none"}})
        for statements in shop.writes(number):
            server.write(*statements)
        self.write_with_key("POST", "/v1/tables/customer/rows", json={"name": f"Row {number}"})
        self.write_with_key("POST", "/v1/ingest?sql=INSERT+INTO+reading+VALUES+(?,?)&rows_per_transaction=2",
                            data='["a",1]\n["b",2.5]\n["c","three"]\n', content_type="application/x-ndjson")
        receipt = self.write_with_key("POST", "/v1/transactions", json=transaction(
            "INSERT INTO reading VALUES ('dice', random()) RETURNING value, randomblob(4), datetime('now')",
            "UPDATE stock SET count = count + 1"))
        self.manifest["index"] = receipt["index"]
        self.manifest["rows"] = {sql: server.rows(sql) for sql in shop.QUERIES}

    def write_with_key(self, method: str, path: str, content_type: str = "application/json", **body: Json) -> Json:
        headers = {"Idempotency-Key": f"key-{len(self.manifest['keys'])}", "Content-Type": content_type}
        request = {"method": method, "path": path, "headers": headers, **body}
        response = self.cluster.first().call(**request)
        self.manifest["keys"].append({"request": request, "response": response})
        return response

    def note_moment(self) -> None:
        time.sleep(1.1)
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        self.manifest["moments"].append({"time": now, "index": self.manifest["index"], "rows": self.manifest["rows"]})

    def note_databases(self) -> None:
        """Those whose names end in .db are mounted ones."""
        server, notes = self.cluster.first(), ["SELECT * FROM note ORDER BY lower(text)"]
        listed = {each["name"]: each["id"] for each in server.call("GET", "/v1/databases")["databases"]}
        queries = {name: notes if name.endswith(".db") else shop.QUERIES for name in listed if name != "main"}
        self.manifest["databases"] = {
            name: {"id": listed[name], "rows": {sql: server.on(name).rows(sql) for sql in queries[name]}}
            for name in queries}

    def write_through_killed_mount(self, sql: str) -> None:
        """It leaves its cache and its directory, and stays the owner of app.db."""
        cluster = self.cluster
        words = ["mount", "mount", "--cache", "cache", "--exclusive", "--database", "app.db", "--",
                 "sh", "-c", 'sqlite3 mount/app.db "$0" && echo written && sleep 600', sql]
        with harness.Process(cluster.directory.with_name("mount.log"), cluster.directory,
                             environment(**cluster.client_variables())) as mount:
            mount.launch([cluster.binary, *words]).wait_for(lambda: "written" in mount.log().splitlines())
        cluster.wait_until(lambda: str(cluster.directory) not in pathlib.Path("/proc/self/mounts").read_text())

    def crash_unevenly(self, *flags: str) -> None:
        """The log of n1 lags, and ends with an entry that was never committed. n2 has applied everything, n3 has not.
        The flags are those of the running processes."""
        cluster = self.cluster
        cluster.wait_until(lambda: cluster.wait_settled()["leader"] == "n1")
        for name in ("n2", "n3"):
            cluster[name].pause()
        lost = {**transaction("INSERT INTO reading VALUES ('never committed', 0)"), "timeout_ms": 300}
        assert cluster["n1"].request("POST", "/v1/transactions", json=lost).json()["outcome"] == "unknown"
        cluster.kill()
        for name in ("n2", "n3"):
            cluster[name].start(*flags)
        cluster.wait_ready(cluster["n2"], cluster["n3"])
        self.write_round()
        lose_writes = self.prepare_power_failure(cluster["n3"], "n3")
        self.write_round()
        cluster.kill()
        lose_writes()

    def download_backup(self) -> bytes:
        response = self.cluster.first().request("GET", "/v1/backup")
        assert response.ok, response.text
        return response.content

    def prepare_power_failure(self, process: Process, node: str) -> Callable[[], None]:
        """Returns a function that takes the database of a killed node back to now, as a power failure may: only the
        log is synced with every write."""
        directory = self.cluster.directory / node
        process.pause()
        names = ("data.db", "data.db-wal", "data.db-state", "data.db-state-wal")
        files = {name: (directory / name).read_bytes() for name in names if (directory / name).exists()}
        process.resume()

        def lose_writes() -> None:
            for name, content in files.items():
                (directory / name).write_bytes(content)
        return lose_writes

    def create_backup_key(self) -> None:
        path = self.cluster.directory / "backup.key"
        path.write_text(secrets.token_hex(32))
        path.chmod(0o600)
