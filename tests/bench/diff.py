"""Measures the time and memory of a diff of two large states, beside a restore of one."""

import argparse
import contextlib
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "volume"))

from diffs import backed_up_node
from volumes import BINARY, Cluster, Host, environment, post, urls_of, wait_until

ROW_BYTES, ROWS_PER_COMMIT = 1_024, 4_000
LIMIT_S = 3_600


def statements(megabytes: int) -> tuple[list[str], str]:
    """Returns those that make the first state, and the one that deletes 500 rows all over it."""
    commits = max(megabytes * 10**6 // (ROW_BYTES * ROWS_PER_COMMIT), 1)
    numbers = "WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c LIMIT {})".format
    insert = f"{numbers(ROWS_PER_COMMIT)} INSERT INTO t (v) SELECT randomblob(1000) FROM c"
    delete = f"{numbers(500)} DELETE FROM t WHERE id IN (SELECT i * {commits * ROWS_PER_COMMIT // 500} FROM c)"
    return ["CREATE TABLE t (id INTEGER PRIMARY KEY, v)", *[insert] * commits], delete


def timed(cluster: Cluster, *words: object) -> tuple[float, str]:
    began = time.monotonic()
    output = subprocess.check_output([BINARY, *map(str, words)], env=environment(QUORATE_URL=urls_of(cluster)),
                                     text=True, timeout=LIMIT_S)
    return time.monotonic() - began, output


def fill(cluster: Cluster, megabytes: int, is_volume: bool) -> int:
    """Returns the index of the first state."""
    loading, delete = statements(megabytes)
    with contextlib.ExitStack() as stack:
        timed(cluster, "db", "create", "big")
        if is_volume:
            host = Host(urls_of(cluster), cluster.folder, "host", "big")
            stack.enter_context(contextlib.closing(host)).start()
        for sql in [*loading, delete]:
            if sql == delete:
                index = int(post(cluster, "big", "/v1/query", {"sql": "SELECT 1"}).headers["Quorate-Index"])
            if is_volume:
                host.run("sqlite3", "app.db", sql)
            else:
                done = post(cluster, "big", "/v1/transactions", {"statements": [{"sql": sql}], "timeout_ms": 60_000})
                assert done.ok, done.text
    return index


def memory_mib(process: pathlib.Path, field: str) -> float:
    return int(re.search(rf"{field}:\s+(\d+)", (process / "status").read_text())[1]) / 1024


def processor_s(process: pathlib.Path) -> float:
    """Of the server, and of the commands that have ended."""
    ticks = (process / "stat").read_text().rsplit(") ", 1)[1].split()[11:13]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK") + sum(os.times()[2:4])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=2_048)
    parser.add_argument("--volume", action="store_true", help="compare a SQLite file inside a volume")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, backed_up_node(pathlib.Path(folder)) as cluster:
        index = fill(cluster, options.megabytes, options.volume)
        # A new process has no freed memory that would hide the diff's.
        (node,) = cluster
        timed(cluster, "db", "log", "main", "--limit", 1)
        node.process.terminate()
        node.process.wait(LIMIT_S)
        cluster.start()
        assert wait_until(lambda: post(cluster, "big", "/v1/query", {"sql": "SELECT 1"}).ok, LIMIT_S)
        restored = pathlib.Path(folder, "restored.db")
        before_s = sum(os.times()[2:4])
        restore_s, _ = timed(cluster, "restore", "--from", f"{folder}/backup", "--database", "big", "--to", index,
                             "--db", restored)
        restore_cpu_s = sum(os.times()[2:4]) - before_s
        size = restored.stat().st_size
        restored.unlink()
        process = pathlib.Path(f"/proc/{node.process.pid}")
        (process / "clear_refs").write_text("5")
        idle, before_s = memory_mib(process, "VmRSS"), processor_s(process)
        diff_s, output = timed(cluster, "db", "diff", "big", "--from", index, *["--file=app.db"] * options.volume)
        assert output.startswith("t: 500 deleted\n"), output
        print(f"{size / 1e9:.2f} GB: restore {restore_s:.1f} s, diff {diff_s:.1f} s ({diff_s / restore_s:.2f} times); "
              f"processor time {restore_cpu_s:.1f} and {processor_s(process) - before_s:.1f} s; "
              f"the server's memory rose from {idle:.0f} to {memory_mib(process, 'VmHWM'):.0f} MiB")


if __name__ == "__main__":
    main()
