"""What the tests of --backup-to share."""

import contextlib
import sqlite3

import requests

from tests.harness import commands
from tests.harness.waiting import PATIENCE_S

EVERY = ("--backup-every-ms", 50)


def run(*arguments, environment=None):
    return commands.quorate(*arguments, status=None, env=commands.environment(**environment or {}))


def metric(server, name):
    lines = requests.get(server.url + "/metrics", timeout=PATIENCE_S).text.splitlines()
    return next((float(line.split()[-1]) for line in lines if line.startswith(name + " ")), 0)


def wait_for_backup(server):
    """Until everything that is committed now is kept."""
    index = server.get("/v1/cluster").json()["commit_index"]
    server.wait_for(lambda: metric(server, "quorate_backup_index") >= index, what="the backup")
    return index


def report(server):
    return server.get("/v1/cluster").json().get("backup", {})


def wait_for_failure(server, text):
    return server.wait_for(lambda: text in (backup := report(server)).get("detail", "") and backup)


def restored_rows(place, database, sql, *options, environment=None):
    restored = run("restore", "--from", place, "--db", database, *options, environment=environment)
    assert restored.returncode == 0, restored.stderr
    with contextlib.closing(sqlite3.connect(database)) as content:
        return [list(row) for row in content.execute(sql)]
