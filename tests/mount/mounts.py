"""Mounts as processes, on a cluster of processes. A dead mount hangs whoever has it open, so only other processes
open its files, and each wait for them has a limit."""

import json
import pathlib
import select
import subprocess
import sys

import requests

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS / "cluster"), str(TESTS), str(TESTS.parent)]

from chaos.networks import NamespaceNetwork  # noqa: E402, F401
from processes import BINARY, PATIENCE_S, Cluster, wait_until  # noqa: E402, F401  (found only now, and passed on)

from tests.harness.commands import LEASH, environment, run  # noqa: E402
from tests.harness.process import Process  # noqa: E402

PYTHON_CONNECTION = [sys.executable, "-c", pathlib.Path(__file__).with_name("connection.py").read_text()]
# Makes a program use the SQLite that Quorate is built with, instead of the system's.
WITH_OWN_SQLITE = ["env", f"LD_LIBRARY_PATH={BINARY.parent / 'sqlite'}"]


def urls_of(cluster):
    return ",".join(node.url for node in cluster)


def quorate(cluster, *words, check=True, **variables):
    return run(BINARY, *words, status=0 if check else None, env=environment(QUORATE_URL=urls_of(cluster), **variables))


def post(cluster, database, path, body=None, **options):
    return requests.post(f"{cluster.leader().url}/db/{database}{path}", json=body, timeout=PATIENCE_S, **options)


def rows(cluster, database, sql):
    response = post(cluster, database, "/v1/query", {"sql": sql})
    assert response.status_code == 200, response.text
    return response.json()["rows"]


def write(cluster, database, *statements):
    return post(cluster, database, "/v1/transactions", {"statements": [{"sql": sql} for sql in statements]})


def check_equal(cluster, database):
    report = post(cluster, database, "/v1/cluster/verify", {"timeout_ms": 60_000}).json()
    assert report.get("equal") and not any("not_compared" in node for node in report["nodes"]), report


def children_of(pid):
    found = []
    try:
        lists = list(pathlib.Path(f"/proc/{pid}/task").glob("*/children"))
    except OSError:
        return []
    for children in lists:
        try:
            found += map(int, children.read_text().split())
        except OSError:  # that thread has ended
            continue
    return found


def is_alive(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(") ", 1)[1][0] not in "ZX"
    except OSError:
        return False


class Mount(Process):
    def __init__(self, urls, folder, name, *flags, cache=None, prefix=(), **variables):
        super().__init__(pathlib.Path(folder) / f"{name}.log", environment=environment(**variables))
        self.path = pathlib.Path(folder) / name
        self.cache = cache or pathlib.Path(folder) / f"{name}.cache"
        self.command = [*prefix, *LEASH, BINARY, "mount", self.path, "--url", urls, "--cache", self.cache, *flags]

    def __truediv__(self, name):
        return self.path / name

    def start(self, waits=True):
        self.launch(self.command)
        if waits:
            self.wait_for(self.is_mounted, what="the mount")
        return self

    def is_mounted(self):
        return f" {self.path} " in pathlib.Path("/proc/self/mountinfo").read_text()

    def helpers(self):
        def is_helper(pid):
            try:
                return b"mount-helper" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()
            except OSError:
                return False
        return [pid for pid in children_of(self.process.pid) if is_helper(pid)]

    def kill(self):
        super().kill()
        assert wait_until(lambda: not self.is_mounted(), PATIENCE_S), "the directory stays mounted"

    def close(self):
        super().kill()
        if not wait_until(lambda: not self.is_mounted(), 2):
            run("umount", "-f", "-l", self.path, status=None)


class SqliteError(Exception):
    """Its text is the name of SQLite's result code, and the message."""


class Connection:
    """A connection of Python's sqlite3, or of one of sqlite_builds.py, in a process of its own."""

    def __init__(self, path, timeout_s=30, prefix=(), program=PYTHON_CONNECTION):
        self.process = subprocess.Popen([*prefix, *LEASH, *program, path, str(timeout_s)],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def send(self, sql):
        print(json.dumps(sql), file=self.process.stdin, flush=True)

    def has_result(self, within_s=0):
        return bool(select.select([self.process.stdout], [], [], within_s)[0])

    def result(self):
        assert self.has_result(PATIENCE_S), "the statement hangs"
        result = json.loads(self.process.stdout.readline())
        if isinstance(result, str):
            raise SqliteError(result)
        return result

    def run(self, *statements):
        """Returns the rows of the last one."""
        result = None
        for sql in statements:
            self.send(sql)
            result = self.result()
        return result

    def value(self, sql):
        return self.run(sql)[0][0]

    def close(self):
        self.process.kill()
        self.process.communicate(timeout=PATIENCE_S)
