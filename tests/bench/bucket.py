"""Backs up to a real S3 server and restores from it, with encryption: a database while requests fail, and a backlog
after an outage. Reports time and memory, and whether the restored rows are exact."""

import argparse
import contextlib
import hashlib
import os
import pathlib
import re
import secrets
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

import requests

from tests.api.s3_server import BUCKET, environment_for, s3_server
from tests.api.s3_stand_ins import Relay, refusal
from tests.bench.large import MOST_MEBIBYTES, most_memory
from tests.bench.running import BINARY, ROOT, TIMEOUT_S, write
from tests.harness.server import ServerProcess
from tests.harness.waiting import wait_until

PATIENCE_S = 1800
STEP_MEGABYTES = 10
STEP = ("INSERT INTO file WITH RECURSIVE r(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r LIMIT 100) "
        "SELECT randomblob(100000) FROM r")


def digest_of(database: pathlib.Path, rows: int = -1) -> str:
    digest = hashlib.sha256()
    with contextlib.closing(sqlite3.connect(f"file:{database}?mode=ro", uri=True)) as content:
        for (body,) in content.execute("SELECT body FROM file ORDER BY rowid LIMIT ?", [rows]):
            digest.update(body)
    return digest.hexdigest()


def cluster_at(url: str) -> dict:
    return requests.get(url + "/v1/cluster", timeout=TIMEOUT_S).json()


class Scene:
    """One node, whose backup goes through the relay."""

    def __init__(self, folder: pathlib.Path, relay: Relay) -> None:
        folder.mkdir()
        (folder / "key").write_text(secrets.token_hex(32))
        self.folder = folder
        self.relay = relay
        self.database = folder / "data.db"
        self.backup = {**os.environ, **environment_for(relay.url), "QUORATE_BACKUP_KEY_FILE": str(folder / "key"),
                       "QUORATE_BACKUP_TO": f"s3://{BUCKET}/{folder.name}"}
        self.is_good = True

    @contextlib.contextmanager
    def serving(self, environment: dict[str, str], *flags: str) -> Iterator[tuple[str, int]]:
        command = [BINARY, "serve", "--listen", "127.0.0.1:0", "--db", str(self.database), "--log-level", "warn",
                   *flags]
        with ServerProcess(self.folder / "server.log", environment=environment).listen(command) as server:
            write(server.url, "CREATE TABLE IF NOT EXISTS file (body BLOB)")
            yield server.url, server.process.pid
            server.stop(PATIENCE_S)

    def show(self, what: str, began: float, memory: int, is_exact: bool | None = None) -> None:
        exact = {None: "", True: "yes", False: "NO"}[is_exact]
        print(f"| {what} | {time.monotonic() - began:.0f} | {memory} | {exact} |", flush=True)
        self.is_good &= memory <= MOST_MEBIBYTES and is_exact is not False

    def back_up(self, what: str, url: str, process: int) -> None:
        began, index = time.monotonic(), cluster_at(url)["commit_index"]
        if not wait_until(lambda: cluster_at(url).get("backup", {}).get("index", 0) >= index, PATIENCE_S, 0.2):
            sys.exit(f"The backup did not catch up: {cluster_at(url)}")
        self.show(what, began, most_memory(process))

    def restore(self, moment: str, rows: int) -> None:
        restored, wanted = self.folder / "restored/data.db", digest_of(self.database, rows)
        began = time.monotonic()
        with subprocess.Popen([BINARY, "restore", "--db", restored, "--to", moment], env=self.backup,
                              stdout=subprocess.DEVNULL) as process:
            memory = 0
            while process.poll() is None:
                with contextlib.suppress(StopIteration):  # it has just ended
                    memory = most_memory(process.pid)
                time.sleep(0.05)
        took = time.monotonic() - began
        is_exact = process.returncode == 0 and digest_of(restored) == wanted
        self.show(f"restore to {moment}", time.monotonic() - took, memory, is_exact)
        shutil.rmtree(restored.parent)


def with_failures(scene: Scene, megabytes: int) -> None:
    with scene.serving(dict(os.environ)) as (url, _):
        for _ in range(megabytes // STEP_MEGABYTES):
            write(url, STEP)
    scene.relay.fail_some(0.05)
    with scene.serving(scene.backup) as (url, process):
        scene.back_up(f"back up {megabytes} MB", url, process)
        index = cluster_at(url)["commit_index"]
    scene.restore(str(index), -1)
    print(f"| {scene.relay.failures} of {scene.relay.requests} requests failed | | | |")


def after_outage(scene: Scene, megabytes: int) -> None:
    steps = megabytes // STEP_MEGABYTES
    with scene.serving(scene.backup, "--log-retain-bytes", str(2 * megabytes * 10**6)) as (url, process):
        scene.back_up("back up an empty database", url, process)
        scene.relay.fault = lambda _: refusal(503, "ServiceUnavailable")
        indexes = []
        for _ in range(steps):
            write(url, STEP)
            indexes.append(cluster_at(url)["commit_index"])
        scene.relay.fail_some(0.05)
        scene.back_up(f"back up {megabytes} MB of backlog", url, process)
    listed = subprocess.run([BINARY, "backup", "list"], env=scene.backup, capture_output=True, text=True, check=True)
    [(last_time, last_index)] = re.findall(r"every moment up to (\S+), index (\d+)", listed.stdout)
    for step in (0, steps // 2):
        scene.restore(str(indexes[step]), 100 * (step + 1))
    scene.restore(last_index, -1)
    scene.restore(last_time, -1)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench bucket", description=__doc__)
    parser.add_argument("--megabytes", type=int, default=2_000, help="of the database (%(default)s)")
    parser.add_argument("--backlog-megabytes", type=int, default=3_000, help="written in the outage (%(default)s)")
    options = parser.parse_args()
    print("| | seconds | MiB of memory | exact |\n|---|---|---|---|")
    is_good = True
    for measure, megabytes in ((with_failures, options.megabytes), (after_outage, options.backlog_megabytes)):
        with tempfile.TemporaryDirectory(dir=ROOT / "build") as name, s3_server(pathlib.Path(name)) as endpoint, \
                Relay(endpoint) as relay:
            scene = Scene(pathlib.Path(name, "shop"), relay)
            measure(scene, megabytes)
            is_good &= scene.is_good
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
