"""A fixture, unpacked for today's binary, and the checks that it still holds what its release acknowledged."""

import json
import pathlib

from deployment import Deployment, Json
from joined import STORED_DIRECTORY, move_settings, redate_authority

from tests.harness.commands import run
from tests.harness.paths import BINARY

HERE = pathlib.Path(__file__).parent
# Such as "661975b/embedded_stopped".
FIXTURES = sorted(f"{path.parent.name}/{path.name.removesuffix('.tar.xz')}" for path in HERE.glob("*/*.tar.xz"))


def without_nodes(response: Json) -> Json:
    """Which nodes have a write changes with time."""
    return {field: value for field, value in response.items() if field != "nodes"}


class Stored(Deployment):
    def __init__(self, fixture: str, directory: pathlib.Path, binary: pathlib.Path = BINARY) -> None:
        directory.mkdir()
        run("tar", "-xmf", HERE / f"{fixture}.tar.xz", "-C", directory)
        self.manifest = json.loads((directory / "manifest.json").read_text())
        super().__init__(binary, directory, self.manifest["layout"], self.manifest["first_port"])
        # The release that has created the cluster.
        self.origin: str = self.manifest.get("continues", fixture).partition("/")[0]
        if self.layout == "joined":
            move_settings(directory, STORED_DIRECTORY, str(directory))
            redate_authority(directory)
        if self.manifest["users"]:
            self.log_in(self.manifest["users"][0]["token"])

    def own_backup(self) -> list[str]:
        """Returns the options that choose the backup which today's binary has written. Since 0.4, a backup knows its
        files, so unpacked ones are a copy, and get a backup beside it."""
        return [f"--cluster-id={path.name}" for path in self.directory.glob("backups/*-copy-*")]

    def check_rows(self, expected: Json) -> None:
        """Every process has these rows in its own copy, and the copies of all nodes are equal. The values that
        `price` computes depend on the version of SQLite, and have a test of their own."""
        status = self.wait_settled()
        for server in self.servers():
            for sql, rows in expected.items():
                found = server.rows(sql, consistency="local", min_index=status["commit_index"])
                assert found == rows, (server.name, sql)
        copies = [{**node["tables"], "price": None, "(indexes)": None} for node in self.verify()["nodes"]]
        assert copies == [copies[0]] * sum(node["role"] != "witness" for node in status["nodes"])

    def verify(self) -> Json:
        """A comparison may still leave out a node that has just reopened its copy, as after an upgrade."""
        def compare() -> Json:
            report = self.first().call("POST", "/v1/cluster/verify", json={"timeout_ms": 60_000})
            is_early = report["differences"] and all("has no copy" in each for each in report["differences"])
            return None if is_early else report
        return self.wait_until(compare)

    def check_cluster(self) -> None:
        status = self.wait_settled()
        assert (status["cluster_id"], status["mode"]) == (self.manifest["cluster_id"], self.manifest["mode"])
        assert len(status["nodes"]) == 3
        assert status["commit_index"] >= self.manifest["index"]

    def check_keys(self) -> None:
        for key in self.manifest["keys"]:
            original = without_nodes(key["response"])
            retried = self.servers()[-1].call(**key["request"])
            assert {field: retried.get(field) for field in original} == original

    def check_users(self) -> None:
        server = self.servers()[-1]

        def read(table: str, authorization: str | None = None, login: tuple[str, str] | None = None) -> int:
            return server.request("POST", "/v1/query", {"Authorization": authorization or ""}, auth=login,
                                  json={"sql": f"SELECT count(*) FROM {table}"}).status_code
        for user in self.manifest["users"]:
            assert read("customer", login=(user["name"], user["password"])) == 200
            assert read("customer", f"Bearer {user['token']}") == 200
            assert read("audit", f"Bearer {user['token']}") == (200 if user["role"] == "admin" else 403)
        if self.manifest["users"]:
            assert read("customer", "Bearer nobody") == 401

    def check_all(self) -> None:
        self.check_cluster()
        self.check_keys()
        self.check_users()
        # After the retries, which must have changed nothing.
        self.check_rows(self.manifest["rows"])
