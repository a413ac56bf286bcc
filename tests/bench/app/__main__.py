"""Measures one web service on a local file, on a volume in each mode, on a mount, and on PostgreSQL with a synchronous
standby. Each gets the number of workers that is best for it. The data is in TMPDIR, or else in /var/tmp."""

import argparse
import concurrent.futures
import contextlib
import functools
import pathlib
import sys
from collections.abc import Callable, Iterator

from tests.bench.app import neighbours
from tests.bench.app.in_compose import shared_machine
from tests.bench.app.load import Burst, Clients, Load
from tests.bench.app.report import Row, print_report
from tests.bench.app.targets import OTHER, PRIVATE_PORTS, TARGETS, start_services
from tests.bench.rounds import alternate
from tests.bench.servers import Site
from tests.harness.machines import Machine

LOADS = {
    "transfer": Load("transfers, 1 client", b"/transfer"),
    "transfers": Load("transfers, 32 clients", b"/transfer", 32),
    "pages": Load("pages of ten reads, 32 clients", b"/balances/10", 32),
    # So many that the request itself does not count.
    "reads": Load("reads by key", b"/balances/2000", weight=2000),
    "uploads": Load("uploads of 50 kB, 32 clients", b"/upload", 32, body_bytes=50_000),
}
# About what the other targets take for one.
WARM_UP_TRANSFER_S = 0.006


def warm_up(target: str, clients: Clients, options: argparse.Namespace) -> None:
    """Until a WAL has been reused a few times, it grows, and the kernel splits writes to pages that it has not cached.
    PostgreSQL's first update of each page costs more too, and it gets through these sooner with many workers."""
    if target == "postgres":
        clients.burst(LOADS["transfers"], max(options.workers), options.warm_up * WARM_UP_TRANSFER_S)
    else:
        clients.ask(b"/transfer", options.warm_up)


def measure_load(site: Site, clients: dict[str, Clients], part: str, delay_ms: int, options: argparse.Namespace) -> Row:
    load = LOADS[part]
    # The search starts where the best is likely: PostgreSQL runs writers side by side, and SQLite one at a time.
    workers = {target: each.best_workers(load, sorted(options.workers, reverse=target == "postgres"),
                                         options.seconds / 2) for target, each in clients.items()}
    bursts = alternate(site, {target: functools.partial(each.burst, load, workers[target], options.seconds)
                              for target, each in clients.items()}, options.rounds)
    row = Row(part, delay_ms, (f"{delay_ms} ms apart: " if delay_ms else "") + load.title, workers, bursts)
    if part == "transfer":
        for target in clients:
            # A commit travels to the leader, to a follower, and back.
            assert max(row.rates(target)) * 4 * delay_ms < 1000, f"{target} has avoided a delayed link"
    return row


def measure_large(site: Site, clients: dict[str, Clients], options: argparse.Namespace) -> list[Row]:
    size = options.large_mb
    load = Load(f"MB of a file of {size:,} MB, with `fsync`", b"/file/%d" % size, weight=size)
    bursts = {}
    for target, each in among(clients, "local", "commit", "compose").items():
        # The worker generates its random bytes.
        each.ask(b"/file/1")
        bursts[target] = functools.partial(each.burst, load, 1, 0)
    return [Row("large", 0, load.title, dict.fromkeys(bursts, 1), alternate(site, bursts, options.large_rounds))]


def among(clients: dict[str, Clients], *targets: str) -> dict[str, Clients]:
    return {target: each for target, each in clients.items() if target.removeprefix(OTHER) in targets}


def measure_rsync(site: Site, clients: dict[str, Clients], options: argparse.Namespace) -> list[Row]:
    count = options.small_files
    load = Load(f"files of 2 kB by `rsync -a`, {count:,} at a time", b"/rsync/%d" % count, weight=count)
    chosen = among(clients, "local", "commit", "fsync", "compose")
    for each in chosen.values():
        # The worker creates the originals.
        each.ask(load.path)
    bursts = {target: functools.partial(each.burst, load, 1, 0) for target, each in chosen.items()}
    return [Row("rsync", 0, load.title, dict.fromkeys(bursts, 1), alternate(site, bursts, options.rounds))]


def measure_pair(site: Site, part: str, titles: list[str], bursts: dict[str, list[Callable[[], Burst]]],
                 rounds: int) -> list[Row]:
    """Each target has two bursts. The second row is compared with the first."""
    results = alternate(site, {f"{side}{target}": both[side] for target, both in bursts.items() for side in (0, 1)},
                        rounds)
    base, other = ({target: results[f"{side}{target}"] for target in bursts} for side in (0, 1))
    workers = dict.fromkeys(bursts, 1)
    first = Row("", 0, titles[0], workers, base)
    return [first, Row(part, 0, titles[1], workers, other, first)]


def measure_copy(site: Site, clients: dict[str, Clients], options: argparse.Namespace) -> list[Row]:
    size = max(options.large_mb // 5, 1)
    bursts = {target: [functools.partial(neighbours.usual_transfers, each),
                       functools.partial(neighbours.transfers_beside_copy, each, size)]
              for target, each in among(clients, "commit").items()}
    titles = ["transfers by their median", f"transfers by their median, beside a copy of {size:,} MB"]
    return measure_pair(site, "copy", titles, bursts, min(options.rounds, 3))


def measure_download(site: Site, clients: dict[str, Clients], options: argparse.Namespace) -> list[Row]:
    size = max(options.large_mb // 5, 1)
    bursts = {target: [functools.partial(neighbours.download_beside_transfers, each, port, size)
                       for port in (PRIVATE_PORTS[each.port], each.port)]
              for target, each in among(clients, "response").items()}
    if {"local", "compose"} <= clients.keys():
        bursts["compose"] = [functools.partial(neighbours.download_beside_transfers, each, each.port, size)
                             for each in (clients["local"], clients["compose"])]
    titles = ["MB of a direct download beside transfers", "MB of a held download beside transfers"]
    return measure_pair(site, "download", titles, bursts, options.rounds)


# These run only without a delay.
FILE_PARTS = {"rsync": measure_rsync, "copy": measure_copy, "download": measure_download, "large": measure_large}


def measure(delay_ms: int, options: argparse.Namespace, machine: Machine | None) -> Iterator[Row]:
    parts = [part for part in options.parts if not delay_ms or part not in ("reads", *FILE_PARTS)]
    targets = [target for target in options.targets if not delay_ms or target != "local"]
    if not parts or not targets:
        return
    with concurrent.futures.ThreadPoolExecutor() as pool, Site(delay_ms, not options.no_flush) as site:
        ports = start_services(site, targets, options.accounts, options.compare, machine)
        clients = {target: Clients(site, port) for target, port in ports.items()}
        if machine:
            # On loopback, docker-proxy would carry its connections.
            clients["compose"].address = machine.address
        if parts != ["large"]:
            list(pool.map(lambda target: warm_up(target, clients[target], options), clients))
        for part in parts:
            print(f"measuring {part}, {delay_ms} ms apart", file=sys.stderr)
            if part in FILE_PARTS:
                yield from FILE_PARTS[part](site, clients, options)
            else:
                yield measure_load(site, clients, part, delay_ms, options)
        for each in clients.values():
            each.audit()


def positive(text: str) -> int:
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench app", description=__doc__,
                                     formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    add = parser.add_argument
    add("--parts", nargs="+", choices=[*LOADS, *FILE_PARTS],
        default=["transfer", "transfers", "pages", "uploads", *FILE_PARTS], metavar="PART",
        help="%(choices)s. transfer has one client; reads and the last four run only without a delay")
    add("--targets", nargs="+", choices=TARGETS, metavar="TARGET",
        default=[each for each in TARGETS if each not in ("shared", "compose")],
        help="%(choices)s. commit, fsync and response are volumes; mount and shared are mounts; "
        "compose is a container on a volume, and needs root")
    add("--delays", nargs="+", type=int, choices=range(101), default=[0, 2], metavar="MS",
        help="of each direction between the nodes, and between the service and them")
    add("--compare", type=pathlib.Path, metavar="BINARY", help="also measure this build of Quorate")
    add("--workers", nargs="+", type=positive, default=[1, 2, 4, 8, 16, 32], metavar="N", help="the numbers to try")
    add("--rounds", type=positive, default=7, help="of each part but large")
    add("--seconds", type=float, default=0.4, help="of a burst")
    add("--warm-up", type=int, default=1000, help="transfers before the first part")
    add("--accounts", type=positive, default=200_000, help="of the bank")
    add("--large-mb", type=positive, default=1000, help="of the large file; a copy and a download have a fifth")
    add("--small-files", type=positive, default=1000, help="for rsync")
    add("--large-rounds", type=positive, default=1, help="each keeps its files until the end")
    add("--no-flush", action="store_true", help="do not write back the file system between bursts")
    options = parser.parse_args()
    rows = []
    try:
        with shared_machine() if "compose" in options.targets else contextlib.nullcontext() as machine:
            for delay_ms in options.delays:
                rows.extend(measure(delay_ms, options, machine))
    finally:
        print_report(rows)


if __name__ == "__main__":
    main()
