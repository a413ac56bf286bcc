"""What the tests of --backup-to share."""

import contextlib
import os
import sqlite3
import subprocess
import time

import requests

from conftest import BINARY

PATIENCE_S = 60
EVERY = ("--backup-every-ms", 50)


def run(*arguments, environment=None):
    return subprocess.run([str(BINARY), *map(str, arguments)], capture_output=True, text=True, timeout=PATIENCE_S,
                          env={key: value for key, value in os.environ.items() if not key.startswith("QUORATE_")}
                          | (environment or {}))


def metric(server, name):
    lines = requests.get(server.url + "/metrics", timeout=PATIENCE_S).text.splitlines()
    return next((float(line.split()[-1]) for line in lines if line.startswith(name + " ")), 0)


def wait_for_backup(server):
    """Until everything that is committed now is kept."""
    index = server.get("/v1/cluster").json()["commit_index"]
    deadline = time.monotonic() + PATIENCE_S
    while metric(server, "quorate_backup_index") < index:
        assert time.monotonic() < deadline, server.log()
        time.sleep(0.02)
    return index


def wait_until(server, condition):
    """Returns the condition's value."""
    deadline = time.monotonic() + PATIENCE_S
    while not (value := condition()):
        assert time.monotonic() < deadline, server.log()
        time.sleep(0.02)
    return value


def report(server):
    return server.get("/v1/cluster").json().get("backup", {})


def wait_for_failure(server, text):
    return wait_until(server, lambda: text in (backup := report(server)).get("detail", "") and backup)


def restored_rows(place, database, sql, *options, environment=None):
    restored = run("restore", "--from", place, "--db", database, *options, environment=environment)
    assert restored.returncode == 0, restored.stderr
    with contextlib.closing(sqlite3.connect(database)) as content:
        return [list(row) for row in content.execute(sql)]
