"""Runs an application with rows and files on a volume of two hosts and three nodes, while all of them are killed,
paused and cut off and the volume is moved, and checks all that its users saw. Only root cuts links."""

import argparse
import collections
import contextlib
import itertools
import math
import pathlib
import random
import sys
import tempfile

# This makes the mount's tools importable.
from volumes import PATIENCE_S, wait_until

from chaos_links import Links
from chaos_run import make_cluster, print_summary
from volume_chaos_faults import Faults
from volume_chaos_phase import VolumePhase

SYNC_MODES, CLUSTER_MODES = ["commit", "fsync", "response"], ["quorum", "dual_write"]
LONGEST_PHASE_S = 180
RATE = 10


def set_mode(cluster, mode):
    assert wait_until(lambda: cluster.leader().request("PUT", "/v1/cluster/mode", {"mode": mode}).ok, PATIENCE_S, 0.5)


def run(folder, seconds, seed, phases, rate=RATE):
    """Each phase is a mode of --sync and one of the cluster. Returns what happened, by kind, and the violations."""
    counts, violations, rng = collections.Counter(), [], random.Random(seed)
    with contextlib.closing(make_cluster(folder)) as cluster:
        links, faults = Links(cluster.start(), rng), Faults(cluster, rng)
        for number, (sync, mode) in enumerate(phases, 1):
            name = f"{sync}-{mode}-{number}"
            set_mode(cluster, mode)
            with contextlib.closing(VolumePhase(cluster, folder / name, rng, sync)) as phase:
                phase.run(seconds / len(phases), rate, faults, links)
                found = phase.check()
            print(f"{name}: {phase.counts['acknowledged']} acknowledged, {phase.counts['takeovers']} takeovers, "
                  f"{len(found)} violations", *found[:3], sep="\n  ", flush=True)
            counts.update(phase.counts)
            violations += found
    return counts, violations


def main():
    parser = argparse.ArgumentParser(prog="./dev chaos-volume", description=__doc__)
    parser.add_argument("--minutes", type=float, default=5, help="shared by all combinations of the modes")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="chooses the faults")
    parser.add_argument("--sync", nargs="+", choices=SYNC_MODES, default=SYNC_MODES)
    parser.add_argument("--modes", nargs="+", choices=CLUSTER_MODES, default=CLUSTER_MODES, help="of the cluster")
    parser.add_argument("--rate", type=float, default=RATE, help="requests per second, at most")
    options = parser.parse_args()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="quorate-chaos-volume-"))
    print(f"seed {options.seed}; the logs are in {folder}", flush=True)
    seconds, phases = options.minutes * 60, list(itertools.product(options.sync, options.modes))
    phases *= math.ceil(seconds / len(phases) / LONGEST_PHASE_S)
    counts, violations = run(folder, seconds, options.seed, phases, options.rate)
    print_summary(counts, violations)
    return bool(violations)


if __name__ == "__main__":
    sys.exit(main())
