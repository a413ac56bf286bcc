"""Runs applications on two mounts, shared or exclusive, and SQL clients on three nodes, while all of them are killed,
paused and cut off, and checks all that the clients saw. Only root cuts links. See `./dev chaos-mount --help`."""

import argparse
import collections
import contextlib
import os
import pathlib
import random
import sys
import tempfile

from chaos_links import HostNetwork, Links
from chaos_phase import HOSTS, Phase
from mounts import Cluster

PAGE_SIZES = [4096, 512, 65536, 1024, 2048, 8192, 16384, 32768]
MODES = ["shared", "exclusive"]


def make_cluster(folder):
    if os.geteuid() != 0:
        return Cluster(folder)
    return Cluster(folder, flags=["--insecure"], network=HostNetwork(["n1", "n2", "n3", *HOSTS]))


def run(folder, seconds, seed, phases):
    """Each phase is a mode and a page size. Returns what happened, by kind, and the violations."""
    counts, violations, rng = collections.Counter(), [], random.Random(seed)
    with contextlib.closing(make_cluster(folder)) as cluster:
        links = Links(cluster.start(), rng)
        for number, (mode, page_size) in enumerate(phases):
            with contextlib.closing(Phase(cluster, rng, mode, page_size, auto_vacuum=number % 3)) as phase:
                phase.run(seconds / len(phases), links)
                found = phase.check()
            print(f"{phase.name}: {phase.counts['acknowledged']} acknowledged, {len(found)} violations", flush=True)
            counts += phase.counts
            violations += found
    return counts, violations


def print_summary(counts, violations):
    for kind, count in sorted(counts.items()):
        print(f"{count:9} {kind}")
    print("\n".join(violations[:50]) or "no violation")


def main():
    parser = argparse.ArgumentParser(prog="./dev chaos-mount", description=__doc__.split(" See")[0])
    parser.add_argument("--minutes", type=float, default=5,
                        help="shared by one phase for each mode and page size; only a phase of about a minute or more "
                             "loses responses for longer than a commit waits")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="chooses the faults")
    parser.add_argument("--modes", nargs="+", choices=MODES, default=MODES)
    parser.add_argument("--page-sizes", nargs="+", type=int, choices=PAGE_SIZES, default=PAGE_SIZES)
    options = parser.parse_args()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-chaos-mount-"))
    print(f"seed {options.seed}; the logs are in {folder}", flush=True)
    phases = [(mode, size) for size in options.page_sizes for mode in options.modes]
    counts, violations = run(folder, options.minutes * 60, options.seed, phases)
    print_summary(counts, violations)
    return bool(violations)


if __name__ == "__main__":
    sys.exit(main())
