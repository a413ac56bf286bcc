"""Measures one connection on a mount beside a local file and PostgreSQL, and the memory of a mount. If
QUORATE_BENCH_LITEFS names the directory of a LiteFS primary, that is measured too."""

import argparse
import contextlib
import functools
import os
import pathlib
import shutil
import statistics
import time

from tests.bench.bank import ROWS, Bank, connect
from tests.bench.rounds import RATIO_COLUMNS, alternate, print_head, print_row, ratio_cells
from tests.bench.servers import Mount, Site, quorate, start_postgres, start_quorate, urls_of

TRANSFERS_GOAL = 0.85


def rate_of(work, seconds):
    work()
    began, count = time.monotonic(), 0
    while time.monotonic() < began + seconds:
        work()
        count += 1
    return count / (time.monotonic() - began)


def measure_speed(cluster, folder, options):
    with Site(flushes=not options.no_flush) as site:
        paths = {"local file": folder / "local.db"}
        for name, flags in (("shared", []), ("exclusive", ["--exclusive", "--lease-ms", "60000"])):
            mount = Mount(urls_of(cluster), folder, name, "--database", name, *flags)
            paths[f"{name} mount"] = site.enter_context(contextlib.closing(mount)).start() / name
        if "QUORATE_BENCH_LITEFS" in os.environ:
            paths["LiteFS"] = pathlib.Path(os.environ["QUORATE_BENCH_LITEFS"]) / f"bench{os.getpid()}.db"
        paths["PostgreSQL"] = start_postgres(site)
        banks = {name: Bank(site.enter_context(connect(path)), options.accounts).create()
                 for name, path in paths.items()}
        print_head("per second", *banks)
        rates = {}
        for title, work in (("transfers", Bank.transfer), ("reads by key", Bank.read), ("scans", Bank.scan)):
            rates[title] = alternate(site, {name: functools.partial(rate_of, work.__get__(bank), options.seconds)
                                            for name, bank in banks.items()}, options.rounds)
            print_row(title, *(f"{statistics.mean(each):,.0f}" for each in rates[title].values()))
        print_head("transfers, to PostgreSQL", *RATIO_COLUMNS)
        for name in ("shared mount", "exclusive mount"):
            print_row(name, *ratio_cells(rates["transfers"][name], rates["transfers"]["PostgreSQL"]), TRANSFERS_GOAL)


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
    for name, default in (("rounds", 7), ("seconds", 1.0), ("accounts", 200_000), ("transaction-mb", 1000),
                          ("transactions", 2), ("databases", 1000)):
        parser.add_argument(f"--{name}", type=type(default), default=default, help=f"default: {default}")
    parser.add_argument("--no-flush", action="store_true", help="do not write back the file system between bursts")
    options = parser.parse_args()
    with Site() as site:
        cluster = start_quorate(site)
        for part in options.parts:
            {"speed": measure_speed, "memory": measure_memory}[part](cluster, cluster.folder, options)


if __name__ == "__main__":
    main()
