"""Writers that race on one row while leaders die."""

import concurrent.futures
import contextlib
import itertools
import threading
import time
import uuid

import requests

from tests.harness.waiting import PATIENCE_S

MODES = ["quorum", "dual_write"]
CONFLICTS = ("precondition_failed", "version_conflict")


class Counter:
    """Each way adds one to a row that it has read, and returns False if it meets a conflict."""

    def __init__(self, cluster, table, row):
        self.urls = itertools.cycle([node.url for node in cluster])
        self.table, self.row = table, row
        self.path = f"/v1/tables/{table}/rows/{row}"

    def send(self, method, path, body=None, **headers):
        headers["Idempotency-Key"] = str(uuid.uuid4())
        deadline = time.monotonic() + PATIENCE_S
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


def create_rows(cluster, mode, tables):
    """Creates row i in tables[i], which is `plain` or `counted`. Only the latter has a version."""
    assert cluster.leader().request("PUT", "/v1/cluster/mode", {"mode": mode}).ok
    cluster.leader().must_write(
        "CREATE TABLE plain (id INTEGER PRIMARY KEY, n INTEGER)",
        "CREATE TABLE counted (id INTEGER PRIMARY KEY, n INTEGER, version INTEGER DEFAULT 1)",
        *(f"INSERT INTO {table} (id, n) VALUES ({row}, 0)" for row, table in enumerate(tables)))


def race(cluster, writers, rounds, pause_s):
    """Calls the functions writers[i], which add one to row i, while three leaders die, and until each has succeeded
    `rounds` times. Returns the rows whose value is not their number of successes, and each writer's conflicts."""
    is_over = threading.Event()

    def count_up(add_one):
        done = conflicts = 0
        while done < rounds or not is_over.is_set():
            is_applied = add_one()
            done, conflicts = done + is_applied, conflicts + (not is_applied)
            time.sleep(pause_s)
        return done, conflicts

    with concurrent.futures.ThreadPoolExecutor(sum(map(len, writers))) as pool:
        racers = [[pool.submit(count_up, writer) for writer in rivals] for rivals in writers]
        try:
            for _ in range(3):
                time.sleep(1.5)
                leader = cluster.leader()
                leader.kill()
                cluster.start_node(leader)
                cluster.wait_ready()
        finally:
            is_over.set()
        counts = [[racer.result() for racer in rivals] for rivals in racers]
    stored = dict(cluster.leader().rows("SELECT id, n FROM plain UNION ALL SELECT id, n FROM counted"))
    wrong = [row for row, rivals in enumerate(counts) if stored[row] != sum(done for done, _ in rivals)]
    return wrong, [conflicts for rivals in counts for _, conflicts in rivals]
