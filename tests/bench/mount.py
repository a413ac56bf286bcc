"""Measures one connection on a mount beside a local file and PostgreSQL, and the memory of a mount. If
QUORATE_BENCH_LITEFS names the directory of a LiteFS primary, that is measured too."""

import argparse
import contextlib
import functools
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time

import psycopg2

from tests.bench.bank import ROWS, Bank, compare, connect

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "mount"))

from mounts import PATIENCE_S, Cluster, Mount, quorate, urls_of, wait_until


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


@contextlib.contextmanager
def postgres():
    """A primary whose commits wait for one of two standbys. Yields a connection."""
    programs, folder = pathlib.Path(os.environ["QUORATE_BENCH_POSTGRES"]), pathlib.Path(tempfile.mkdtemp())
    as_owner = ["runuser", "-u", "postgres", "--"] if os.getuid() == 0 else []
    if as_owner:
        shutil.chown(folder, "postgres")

    def run(program, *words):
        subprocess.run([*as_owner, programs / program, *words], check=True, capture_output=True, cwd=folder)

    def start(name, port, setting):
        run("pg_ctl", "-D", name, "-l", f"{name}.log", "-w", "start", "-o",
            f"-p {port} -k '' -c listen_addresses=127.0.0.1 -c shared_buffers=512MB {setting}")
        stack.callback(run, "pg_ctl", "-D", name, "-m", "immediate", "stop")

    with contextlib.ExitStack() as stack:
        stack.callback(shutil.rmtree, folder)
        run("initdb", "-D", "primary", "-A", "trust", "-U", "postgres", "--no-locale")
        address = f"host=127.0.0.1 port={(port := free_port())} user=postgres"
        start("primary", port, "-c 'synchronous_standby_names=ANY 1 (s1, s2)'")
        for name in ("s1", "s2"):
            run("pg_basebackup", "-D", name, "-d", f"{address} application_name={name}", "-R", "-c", "fast")
            start(name, free_port(), "")
        connection = stack.enter_context(contextlib.closing(psycopg2.connect(address)))
        connection.autocommit = True
        yield connection


def rate_of(work, seconds):
    work()
    began, count = time.monotonic(), 0
    while time.monotonic() < began + seconds:
        work()
        count += 1
    return count / (time.monotonic() - began)


def measure_speed(cluster, folder, options):
    with contextlib.ExitStack() as stack:
        paths = {"local file": folder / "local.db"}
        for name, flags in (("shared", []), ("exclusive", ["--exclusive", "--lease-ms", "60000"])):
            mount = Mount(urls_of(cluster), folder, name, "--database", name, *flags)
            paths[f"{name} mount"] = stack.enter_context(contextlib.closing(mount)).start() / name
        if "QUORATE_BENCH_LITEFS" in os.environ:
            paths["LiteFS"] = pathlib.Path(os.environ["QUORATE_BENCH_LITEFS"]) / f"bench{os.getpid()}.db"
        banks = {name: Bank(stack.enter_context(connect(path)), options.accounts) for name, path in paths.items()}
        banks["PostgreSQL"] = Bank(stack.enter_context(postgres()), options.accounts)
        print("| per second | " + " | ".join(banks) + " |\n|---|" + "--:|" * len(banks))
        for title, work in (("transfers", Bank.transfer), ("reads by key", Bank.read), ("scans", Bank.scan)):
            compare(title, {name: functools.partial(rate_of, work.__get__(bank), options.seconds)
                            for name, bank in banks.items()}, options.rounds)


def peak_mib(mount):
    status = pathlib.Path(f"/proc/{mount.process.pid}/status").read_text()
    return int(status.split("VmHWM:")[1].split()[0]) // 1024


def measure_memory(cluster, folder, options):
    def mounted(name):
        return contextlib.closing(Mount(urls_of(cluster), folder, name).start())

    print("\n| work | the mount's peak memory |\n|---|--:|")
    rows = options.transaction_mb * 250
    with mounted("writer") as mount, connect(mount / "large") as database:
        database.execute("CREATE TABLE t (a)")
        for _ in range(options.transactions):
            database.execute(ROWS.format(rows) + "INSERT INTO t SELECT randomblob(200) || zeroblob(3800) FROM n")
        print(f"| {options.transactions} transactions of {options.transaction_mb} MB | {peak_mib(mount)} MiB |")
    shutil.rmtree(mount.cache)
    with mounted("reader") as mount, connect(mount / "large") as database:
        assert database.execute("SELECT count(*) FROM t").fetchall() == [(rows * options.transactions,)]
        print(f"| fetching and reading all of that | {peak_mib(mount)} MiB |")
    quorate(cluster, "db", "delete", "large", "--yes")
    with mounted("many") as mount:
        for number in range(options.databases):
            with connect(mount / f"tenant{number}") as database:
                database.execute("CREATE TABLE t (a)")
        print(f"| creating and writing {options.databases:,} databases | {peak_mib(mount)} MiB |")


def main():
    parser = argparse.ArgumentParser(prog="./dev bench mount", description=__doc__)
    parser.add_argument("--parts", nargs="+", choices=["speed", "memory"], default=["speed", "memory"])
    for name, default in (("rounds", 5), ("seconds", 1.0), ("accounts", 200_000), ("transaction-mb", 1000),
                          ("transactions", 2), ("databases", 1000)):
        parser.add_argument(f"--{name}", type=type(default), default=default, help=f"default: {default}")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.closing(Cluster(folder)) as cluster:
        for node in cluster:
            node.niceness = 0
        assert wait_until(cluster.start().find_leader, PATIENCE_S)
        for part in options.parts:
            {"speed": measure_speed, "memory": measure_memory}[part](cluster, pathlib.Path(folder), options)


if __name__ == "__main__":
    main()
