"""Runs the trials of wal_trial.py with each build of SQLite on both paths of the WAL, and then wal_frameworks.py."""

import argparse
import collections
import contextlib
import itertools
import pathlib
import tempfile

from volumes import BINARY, Cluster
from wal_frameworks import FRAMEWORKS, run_shop
from wal_processes import BUILDS, Stage, Violation
from wal_trial import Trial

# Each with its value of --sync.
PATHS = {"bypass": "response", "fuse": "response", "commit": "commit", "fsync": "fsync"}
SHARES = {"bypass": 7, "fuse": 1, "commit": 1, "fsync": 1}
# For each part of the rule in wal_mirrors.hpp, a build, and the seed at which the search for a violation begins.
CONTROLS = {"mirror_wal_header": ("debian", 8), "mirror_tail_at_open": ("debian", 10),
            "mirror_tail_at_release": ("debian", 12), "check_wal_index": ("sqlcipher", 11)}
# The copy that is made every 25 ms mostly hides these two, so they need more seeds.
SLOW_CONTROLS = {"mirror_before_ticket": ("debian", 1), "mirror_before_change": ("debian", 1)}
MOST_SEEDS_OF_A_CONTROL = 300


def run_trials(cluster, folder, volume, build, path, seeds, **options):
    """Returns the counts, or raises the first Violation."""
    counts = collections.Counter()
    with contextlib.closing(Stage(cluster, folder, volume, build, PATHS[path], **options)) as stage:
        for seed in seeds:
            print(f"--builds {build} --paths {path} --seed {seed}", flush=True)
            counts += Trial(stage, build, seed, may_bypass=path == "bypass").run()
        assert stage.has_bypassed() == (path == "bypass"), stage.host.log()
    return counts


def find_violation(cluster, folder, rule):
    """Returns the first one of a host that breaks this rule, or None."""
    build, first = (CONTROLS | SLOW_CONTROLS)[rule]
    try:
        run_trials(cluster, folder, rule, build, "bypass", range(first, first + MOST_SEEDS_OF_A_CONTROL),
                   binary=BINARY.with_name("quorate-broken"), BROKEN_VOLUME_RULE=rule)
    except Violation as violation:
        return str(violation).partition("\n")[0]
    return None


def run_controls(folder):
    with contextlib.closing(Cluster(folder, size=1)) as cluster:
        cluster.start()
        for rule in CONTROLS | SLOW_CONTROLS:
            violation = find_violation(cluster, folder, rule)
            assert violation, f"No seed notices that {rule} is broken."
            print(f"Without {rule}: {violation}")


def run_differential(folder, options):
    seeds, volumes = itertools.count(options.seed), (f"volume{number}" for number in itertools.count())
    counts, total = collections.defaultdict(collections.Counter), collections.Counter()
    with contextlib.closing(Cluster(folder, size=1)) as cluster:
        cluster.start()
        while total["transactions"] < options.transactions or total["kills"] < options.kills:
            for build, path in itertools.product(options.builds, options.paths):
                more = run_trials(cluster, folder, next(volumes), build, path, itertools.islice(seeds, SHARES[path]))
                counts[f"{build} {path}"] += more
                total += more
    return {**counts, "all of these": total}


def main():
    parser = argparse.ArgumentParser(prog="./dev chaos-wal", description=__doc__)
    parser.add_argument("--transactions", type=int, default=20_000, help="run at least this many")
    parser.add_argument("--kills", type=int, default=2_000, help="and at least this many")
    parser.add_argument("--seed", type=int, default=1, help="the first one")
    parser.add_argument("--builds", nargs="+", choices=BUILDS, default=list(BUILDS))
    parser.add_argument("--paths", nargs="+", choices=PATHS, default=list(PATHS))
    parser.add_argument("--frameworks", nargs="*", choices=FRAMEWORKS, default=list(FRAMEWORKS),
                        help="each gets 150 kills, and two migrations")
    parser.add_argument("--controls", action="store_true", help="only break each part of the rule")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        if options.controls:
            run_controls(pathlib.Path(folder))
            return
        counts = run_differential(pathlib.Path(folder), options)
    for framework in options.frameworks:
        with tempfile.TemporaryDirectory() as folder:
            counts[framework] = run_shop(pathlib.Path(folder), FRAMEWORKS[framework], 150, 2, options.seed)
    for name, each in counts.items():
        print(f"{name:20}", ", ".join(f"{count} {what}" for what, count in sorted(each.items())))


if __name__ == "__main__":
    main()
