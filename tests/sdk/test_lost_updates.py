"""Two writers race on one row through each way of writing it, while leaders die. No update is lost."""

import concurrent.futures
import contextlib
import itertools
import threading
import time
import uuid

import processes
import pytest
import requests
import workers

ROUNDS = 6
CONFLICTS = ("precondition_failed", "version_conflict")


class Counter:
    """Each way adds one to a row that it has read, and returns False if it meets a conflict."""

    def __init__(self, cluster, table, row, clients):
        self.urls = itertools.cycle([node.url for node in cluster])
        self.table, self.row, self.clients = table, row, clients
        self.path = f"/v1/tables/{table}/rows/{row}"

    def send(self, method, path, body=None, **headers):
        headers["Idempotency-Key"] = str(uuid.uuid4())
        deadline = time.monotonic() + processes.PATIENCE_S
        while time.monotonic() < deadline:
            with contextlib.suppress(requests.RequestException):
                response = requests.request(method, next(self.urls) + path, json=body, headers=headers, timeout=30)
                if response.status_code < 500:
                    assert response.ok or response.json()["code"] in CONFLICTS, response.text
                    return response
            time.sleep(0.02)
        raise AssertionError("the cluster did not come back")

    def read(self):
        response = self.send("GET", self.path)
        return response.json() | {"n": response.json()["n"] + 1}, response.headers["ETag"]

    def sql(self, sql, *params):
        return self.send("POST", "/v1/transactions", {"statements": [{"sql": sql, "params": params}]}).ok

    def blind_sql(self):
        return self.sql(f"UPDATE {self.table} SET n = n + 1 WHERE id = ?", self.row)

    def patch(self):
        row, tag = self.read()
        return self.send("PATCH", self.path, {"n": row["n"]}, **{"If-Match": tag}).ok

    def put(self):
        row, tag = self.read()
        return self.send("PUT", self.path, row, **{"If-Match": tag}).ok

    def client(self, language, call="patch"):
        read = self.clients[language].call("table", self.table, "get", [self.row], {})
        row = read["row"] | {"n": read["row"]["n"] + 1}
        arguments = ([self.row, row], {"if_match": read["etag"]}) if call == "patch" else ([[row]], {})
        try:
            self.clients[language].call("table", self.table, call, *arguments)
        except workers.Failed as failed:
            if failed.code not in CONFLICTS:
                raise
            return False
        return True

    def bare_version(self):
        row, _ = self.read()
        return self.send("PATCH", self.path, {"n": row["n"]}, **{"If-Match": f'"{row["version"]}"'}).ok

    def batch(self):
        return self.send("POST", f"/v1/tables/{self.table}/batch", {"if_exists": "update", "rows": [self.read()[0]]}).ok

    def update(self):
        row, _ = self.read()
        return self.sql(f"UPDATE {self.table} SET n = ?, version = version + 1 WHERE id = ? AND version = ?",
                        row["n"], self.row, row["version"])

    def upsert(self):
        row, _ = self.read()
        return self.sql(f"INSERT INTO {self.table} VALUES (?, ?, 1) ON CONFLICT DO UPDATE "
                        "SET n = excluded.n, version = version + 1 WHERE version = ?",
                        self.row, row["n"], row["version"])


BY_TAG = [("patch",), ("put",), ("client", "python"), ("client", "typescript")]
BY_VERSION = [("bare_version",), ("batch",), ("update",), ("upsert",), ("client", "python", "upsert"),
              ("client", "typescript", "upsert")]
# The table, and the two ways that race on a row of their own.
RACES = [
    *((table, way, other) for table in ("plain", "counted") for way in BY_TAG for other in (way, ("blind_sql",))),
    *(("counted", way, other) for way in BY_VERSION for other in (way, ("patch",))),
]


def count_up(counter, way, is_over):
    done = conflicts = 0
    while done < ROUNDS or not is_over.is_set():
        is_applied = getattr(counter, way[0])(*way[1:])
        done, conflicts = done + is_applied, conflicts + (not is_applied)
        time.sleep(0.05)
    return done, conflicts


@pytest.mark.parametrize("mode", ["quorum", "dual_write"])
def test_no_update_is_lost(cluster, commands, mode):
    assert cluster.leader().request("PUT", "/v1/cluster/mode", {"mode": mode}).ok
    cluster.leader().must_write(
        "CREATE TABLE plain (id INTEGER PRIMARY KEY, n INTEGER)",
        "CREATE TABLE counted (id INTEGER PRIMARY KEY, n INTEGER, version INTEGER DEFAULT 1)",
        *(f"INSERT INTO {table} (id, n) VALUES ({row}, 0)" for row, (table, *_) in enumerate(RACES)))
    is_over = threading.Event()
    with contextlib.ExitStack() as stack:
        clients = {language: stack.enter_context(workers.Worker(command, language, [node.url for node in cluster]))
                   for language, command in commands.items()}
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(2 * len(RACES)))
        stack.callback(is_over.set)
        racers = [[pool.submit(count_up, Counter(cluster, table, row, clients), way, is_over) for way in ways]
                  for row, (table, *ways) in enumerate(RACES)]
        for _ in range(3):
            time.sleep(1.5)
            leader = cluster.leader()
            leader.kill()
            cluster.start_node(leader)
            cluster.wait_ready()
        is_over.set()
        counts = [[racer.result() for racer in pair] for pair in racers]
    stored = dict(cluster.leader().rows("SELECT id, n FROM plain UNION ALL SELECT id, n FROM counted"))
    assert [race for row, race in enumerate(RACES) if stored[row] != sum(done for done, _ in counts[row])] == []
    assert sum(conflicts for pair in counts for _, conflicts in pair) > 0


def test_a_write_that_dual_write_refuses_is_not_applied(cluster, connect):
    assert cluster.leader().request("PUT", "/v1/cluster/mode", {"mode": "dual_write"}).ok
    cluster.others(cluster.leader())[0].kill()
    with pytest.raises(workers.Failed) as raised:
        connect([node.url for node in cluster], timeout_s=4).call("execute", "CREATE TABLE t (a)")
    assert (raised.value.code, raised.value.outcome) == ("node_unavailable", "not_applied")
    assert "may have been applied" not in str(raised.value)
