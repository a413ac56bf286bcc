"""The cluster's settings in one process: the commands, refusals, the audit log and limits."""

import json
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
from conftest import Server, assert_problem

from tests.harness.commands import quorate

ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    flags = ("--db", "data.db", "--audit-log", "audit", "--max-parameters", "7", "--webhook-hosts", "127.0.0.1")
    server = Server(tmp_path_factory.mktemp("settings"), *flags).start()
    yield server
    assert server.stop() == 0, server.log()


def run(server: Server, *arguments: str) -> subprocess.CompletedProcess[str]:
    return quorate(*arguments, status=None, env={"QUORATE_URL": server.url}, cwd=server.folder)


def change(server: Server, name: str, value: str | None) -> None:
    path = f"/v1/settings/{name}"
    response = server.session.delete(server.url + path) if value is None else server.put(path, {"value": value})
    assert response.ok, response.text


def test_the_commands_change_a_setting_for_good_and_are_audited(node: Server) -> None:
    assert run(node, "config", "get", "max-result-rows").stdout == "100000\n"
    assert run(node, "config", "set", "max-result-rows", "2").stdout == "max-result-rows = 2\n"
    node.kill()
    node.start()
    assert "more than 2 rows" in node.query("VALUES (1), (2), (3)").text
    [line] = [line for line in run(node, "config", "list").stdout.splitlines() if "max-result-rows" in line]
    assert " 2 " in line and "cluster" in line
    assert run(node, "config", "unset", "max-result-rows").returncode == 0
    assert len(node.rows("VALUES (1), (2), (3)")) == 3
    events = [json.loads(line) for line in (node.folder / "audit").read_text().splitlines()]
    assert [each["answer"]["value"] for each in events if each["what"].endswith("/max-result-rows")] == ["2", None]


def test_a_flag_overrides_and_the_status_says_so(node: Server) -> None:
    assert "keeps its own value, from --max-parameters" in run(node, "config", "set", "max-parameters", "1").stderr
    assert node.rows("SELECT ?, ?", [1, 2]) == [[1, 2]]
    status = run(node, "status")
    assert "Node n1 sets max-parameters to 7 (--max-parameters), but the cluster has 1." in status.stdout
    change(node, "max-parameters", None)
    assert node.get("/v1/cluster").json()["settings"]["differences"] == []


@pytest.mark.parametrize(("name", "value", "cause"), [
    ("statement-time-ms", "soon", 'not "soon"'),
    ("statement-time-ms", "", "must not be empty"),
    ("max-statements", "1\n2", "exactly one value"),
    ("default-timeout-ms", "1h", "longer than --max-timeout-ms"),
    ("backup-keep-ms", "30", "requires a unit"),
    ("key-retention-ms", "3600", "requires a unit"),
    ("io-threads", "4", "a setting of each node"),
    ("backup-to", "backups", "an absolute path"),
    ("backup-to", "{}/data.db/below", "cannot write to"),
    ("backup-to", "{}/data.db-log/below", "belongs to a database"),
    ("backup-key-file", "{}/server.log", "send its text"),
    ("jwt-keys", "http://user:secret@127.0.0.1/keys", "must not contain a login"),
])
def test_a_bad_value_is_refused_with_its_cause(node: Server, name: str, value: str, cause: str) -> None:
    before = node.get(f"/v1/settings/{name}").json()
    response = node.put(f"/v1/settings/{name}", {"value": value.format(node.folder)})
    assert cause in assert_problem(response, 400, "malformed_request")["detail"]
    assert node.get(f"/v1/settings/{name}").json() == before


def test_a_bad_file_is_refused_and_not_kept(node: Server) -> None:
    (node.folder / "bad.key").write_text("no key")
    for name in ("backup-key-file", "jwt-keys"):
        assert "the given file" in run(node, "config", "set", name, "bad.key").stderr
    assert not list(node.folder.glob("*-secrets/*"))


def test_the_list_and_unknown_names(node: Server) -> None:
    assert sum(each["common"] for each in node.get("/v1/settings").json()["settings"]) == 20
    assert "Did you mean backup-to?" in assert_problem(node.get("/v1/settings/backup_to"), 404, "not_found")["detail"]


@pytest.mark.parametrize("database", ["main", "shop"])
def test_limits_reach_a_database_that_is_open(node: Server, database: str) -> None:
    def write(sql: str) -> Any:
        return node.post(f"/db/{database}/v1/transactions", {"statements": [{"sql": sql}] * 2, "timeout_ms": 50_000})

    node.put("/v1/databases/shop", {})
    for name in ("max-statements", "max-sql-bytes", "max-body-bytes", "max-json-values", "max-timeout-ms"):
        assert write("SELECT 1").ok
        change(node, name, "20s" if name.endswith("-ms") else "1")
        assert write("SELECT 1").status_code in (400, 413), name
        change(node, name, "50000")
        change(node, name, None)
    change(node, "max-result-rows", "1")
    assert write("VALUES (1), (2)").json()["code"] == "result_too_large"
    change(node, "max-result-rows", None)
