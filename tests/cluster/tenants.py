"""Further databases in a cluster of processes: their files, and what each must contain."""

import pathlib
import shutil
import time
import uuid
from typing import Any

import requests
from processes import HTTP_TIMEOUT_S, PATIENCE_S, Cluster, Node, wait_until

QUICK_STOP = ["--shutdown-delay-ms", "off"]
# The log is cut every few writes, and databases close between them.
FORGETFUL = [*QUICK_STOP, "--log-retain-bytes", "20000", "--open-databases", "2", "--database-idle-ms", "200"]
SIGNS_OF_DAMAGE = ("is quarantined", "cannot be used", "has lost", "not trusted", "is damaged")
TABLE = "CREATE TABLE item (owner TEXT, number INTEGER, filling BLOB)"


def attempt(node: Node, method: str, path: str, body: Any = None, key: str = "") -> requests.Response | None:
    """None if the node does not respond."""
    try:
        return requests.request(method, node.url + path, json=body, timeout=HTTP_TIMEOUT_S,
                                headers={"Idempotency-Key": key} if key else {})
    except requests.RequestException:
        return None


def directory_of(node: Node) -> pathlib.Path:
    return node.database.with_name("data.db-databases")


def catalog_of(node: Node) -> pathlib.Path:
    return node.database.with_name("data.db-catalog")


class Tenants:
    """Each database has the rows (its name, 0), (its name, 1), ... Requests are retried until they succeed."""

    def __init__(self, cluster: Cluster, *names: str) -> None:
        self.cluster = cluster
        self.ids: dict[str, str] = {}
        self.counts = {"main": 0}
        self.written_at = 0.0
        self.write("main", TABLE)
        for name in names:
            self.create(name)

    def send(self, method: str, path: str, body: Any = None, statuses: tuple[int, ...] = (200,), key: str = "",
             node: Node | None = None) -> requests.Response:
        last: list[requests.Response | None] = [None]

        def succeeds() -> bool:
            last[0] = attempt(node or self.cluster.leader(), method, path, body, key)
            return last[0] is not None and last[0].status_code in statuses
        assert wait_until(succeeds, PATIENCE_S, 0.05), f"{method} {path}: {last[0] is not None and last[0].text}"
        assert last[0] is not None
        return last[0]

    def write(self, name: str, sql: str) -> None:
        self.written_at = time.time()
        self.send("POST", f"/db/{name}/v1/transactions", {"statements": [{"sql": sql}]}, key=str(uuid.uuid4()))

    def create_empty(self, name: str, **fields: Any) -> None:
        self.send("PUT", f"/v1/databases/{name}", fields, (201, 409))
        self.ids[name] = self.send("GET", f"/v1/databases/{name}").json()["id"]

    def create(self, name: str) -> None:
        self.create_empty(name)
        self.write(name, TABLE)
        self.counts[name] = 0
        self.add(name)

    def delete(self, name: str) -> None:
        self.send("DELETE", f"/v1/databases/{name}", statuses=(204, 404))
        del self.counts[name]

    def next_row(self, name: str) -> str:
        return f"INSERT INTO item VALUES ('{name}', {self.counts[name]}, randomblob(3000))"

    def add(self, *names: str, times: int = 1) -> None:
        """Without names, to all."""
        for name in [*(names or self.counts)] * times:
            self.write(name, self.next_row(name))
            self.counts[name] += 1

    def rows(self, name: str, sql: str = "SELECT owner, number FROM item ORDER BY 2") -> Any:
        return self.send("POST", f"/db/{name}/v1/query", {"sql": sql}).json()["rows"]

    def names(self) -> set[str]:
        return {database["name"] for database in self.send("GET", "/v1/databases").json()["databases"]}

    def check(self, *nodes: Node) -> None:
        """Each node's own copy of each database has exactly the acknowledged rows."""
        self.cluster.wait_ready(*nodes)
        for name, count in self.counts.items():
            path, sql = f"/db/{name}/v1/query", "SELECT owner, number FROM item ORDER BY 2"
            index = self.send("POST", path, {"sql": sql}).json()["index"]
            for node in nodes or self.cluster:
                query = {"sql": sql, "consistency": "local", "min_index": index}
                rows = self.send("POST", path, query, node=node).json()["rows"]
                assert rows == [[name, number] for number in range(count)], f"{name} on {node.name}"

    def compare_copies(self, name: str) -> Any:
        """For up to a second after a repair, the leader may still believe that a node has no copy."""
        reports = []

        def has_all() -> bool:
            reports.append(self.send("POST", f"/db/{name}/v1/cluster/verify", {}).json())
            return not any("has no copy" in node.get("not_compared", "") for node in reports[-1]["nodes"])
        wait_until(has_all, PATIENCE_S)
        return reports[-1]

    def check_equal(self) -> None:
        """As check(), and all copies are equal page by page."""
        self.check()
        for name in self.counts:
            report = self.compare_copies(name)
            assert report["equal"] is True and len(report["nodes"]) == len(self.cluster.nodes), report

    # --- The files of a node ---

    def wait_checkpoint(self, node: Node) -> None:
        """Until the node has stored its catalog after the last write."""
        catalog = catalog_of(node)
        assert wait_until(lambda: catalog.exists() and catalog.stat().st_mtime > self.written_at, PATIENCE_S)

    def file(self, node: Node, name: str) -> pathlib.Path:
        return directory_of(node) / f"{self.ids[name]}.db"

    def files(self, node: Node, name: str) -> list[pathlib.Path]:
        return sorted(directory_of(node).glob(f"{self.ids[name]}*"))

    def read_files(self, node: Node, name: str) -> dict[str, bytes]:
        """By the endings of their names."""
        return {path.name.removeprefix(self.ids[name]): path.read_bytes() for path in self.files(node, name)}

    def replace_files(self, node: Node, name: str, files: dict[str, bytes]) -> None:
        for path in self.files(node, name):
            path.unlink()
        for ending, content in files.items():
            (directory_of(node) / (self.ids[name] + ending)).write_bytes(content)

    def damage(self, node: Node, name: str) -> None:
        """Destroys the table's first page."""
        with self.file(node, name).open("r+b") as file:
            file.seek(4096)
            file.write(b"\xff" * 4096)


def remove_log(node: Node) -> None:
    shutil.rmtree(node.database.with_name("data.db-log"))
