"""Sends random SQL to clusters of three nodes, and kills them. Any quarantine, any difference
between nodes or from plain SQLite, any refusal that the manual does not list, any node that goes
down and any internal error is a failure, which is then reduced to a short script."""

import argparse
import collections
import itertools
import os
import pathlib
import random
import shutil
import sys
import tempfile
import time

from tests.harness.paths import BINARY, ROOT

from . import comparison, engines, excuses, features, history
from .cluster import TOPOLOGIES
from .compared_episode import ComparedEpisode
from .episode import Episode
from .explain import explain

ALL_TOPOLOGIES = (engines.TOPOLOGY, *TOPOLOGIES)
# The topology of each episode in turn, and whether it is compared with plain SQLite. The others
# have the SQL that cannot be compared, such as random(), and requests without SQL.
TURNS = [
    turn
    for other in (engines.TOPOLOGY, TOPOLOGIES[1], engines.TOPOLOGY, TOPOLOGIES[0])
    for turn in (*((topology, True) for topology in TOPOLOGIES), (other, False))
]
# One of these, by whether it is compared; a short one is reduced sooner.
EPISODE_S = {True: (10, 20, 20, 40, 60), False: (5, 10, 10, 20, 60)}
LONGEST_SHARE = {True: 1 / 6, False: 1 / 10}  # of the whole run
LEASH = ["setpriv", "--pdeathsig", "KILL"]  # no server outlives its driver


def parse_options(arguments=None):
    parser = argparse.ArgumentParser(prog="./dev fuzz-sql", description=__doc__)
    parser.add_argument("--minutes", type=float, default=10)
    parser.add_argument(
        "--seed", type=int, default=None, help="chooses SQL and kills; random if not given"
    )
    parser.add_argument("--clients", type=int, default=6)
    parser.add_argument(
        "--topology",
        choices=ALL_TOPOLOGIES,
        default=None,
        help="two engines without a cluster, one process, or three; by turns if not given",
    )
    parser.add_argument(
        "--compare",
        choices=("always", "never"),
        default=None,
        help="with plain SQLite; in most episodes, but not in --replay, if not given",
    )
    parser.add_argument(
        "--sql",
        type=features.parse,
        default="all",
        metavar="FEATURES",
        help="all, plain, or some of: "
        + "; ".join(f"{name} ({text})" for name, text in features.ALL.items()),
    )
    parser.add_argument(
        "--reduce-seconds",
        type=float,
        default=180,
        help="how long a failure may be reduced (%(default)s)",
    )
    parser.add_argument(
        "--replay",
        type=pathlib.Path,
        metavar="FILE",
        help="do the steps of an earlier failure again, and reduce them further",
    )
    parser.add_argument("--binary", default=str(BINARY))
    parser.add_argument(
        "--folder",
        type=pathlib.Path,
        default=ROOT / "build/fuzz-sql",
        help="where failures are written",
    )
    options = parser.parse_args(arguments)
    if not turns_of(options):
        parser.error("only clusters are compared with plain SQLite")
    options.seed = (
        random.SystemRandom().randrange(1 << 32) if options.seed is None else options.seed
    )
    return options


def turns_of(options):
    return [
        (topology, is_compared)
        for topology, is_compared in TURNS
        if options.topology in (None, topology)
        and options.compare in (None, "always" if is_compared else "never")
    ]


def command_of(binary):
    path = os.path.abspath(binary)
    return [
        *(LEASH if shutil.which(LEASH[0]) else []),
        *([sys.executable] if path.endswith(".py") else []),
        path,
    ]


def new_episode(options, seed, topology, is_compared):
    command = command_of(options.binary)
    if is_compared:
        # Without virtual tables, last_insert_id and changes() are compared too.
        left_out = features.VIRTUAL if random.Random(f"{seed} SQL").randrange(3) == 0 else set()
        return ComparedEpisode(command, seed, topology, options.sql - left_out, options.clients)
    if topology == engines.TOPOLOGY:
        return engines.EnginesEpisode(command, seed, options.sql)
    return Episode(command, seed, topology, options.sql, options.clients)


def replay_file(options):
    steps, topology = history.read(options.replay), options.topology or TOPOLOGIES[0]
    folder = options.replay.with_suffix("")
    command, is_compared = command_of(options.binary), options.compare == "always"
    if explain(command, steps, topology, folder, options.reduce_seconds, is_compared):
        return 1
    print(f"{len(steps)} steps, and nothing is wrong")
    return 0


def report(options, episode, topology, finding, seed):
    """Writes the failure down and looks for its cause."""
    steps = episode.steps()
    folder = options.folder / f"{seed}-{finding.kind}"
    folder.mkdir(parents=True, exist_ok=True)
    history.write(steps, folder / "all-steps.jsonl")
    episode.clean(keep_in=folder / "nodes")
    print(f"{finding}\nafter {len(steps)} steps; logs and databases: {folder}/nodes", flush=True)
    command, is_compared = command_of(options.binary), finding.kind == comparison.KIND
    if is_compared:
        (folder / "answers.txt").write_text(episode.comparison.report + "\n", encoding="utf-8")
        print(f"both answers: {folder}/answers.txt; --replay needs --compare always", flush=True)
    if not explain(command, steps, topology, folder, options.reduce_seconds, is_compared):
        print(f"done again, the same steps do no harm; they are in {folder}/all-steps.jsonl")


def is_damage_by_sqlite(episode, finding):
    """Whether the nodes have damage that the same SQL does to plain SQLite."""
    if finding is None or finding.kind != "damage":
        return False
    transactions = filter(None, (getattr(step, "statements", None) for step in episode.steps()))
    with tempfile.TemporaryDirectory() as folder:
        return excuses.shows_same_damage(finding.text, transactions, pathlib.Path(folder, "plain.db"))


def main(arguments=None):
    options = parse_options(arguments)
    if options.replay:
        return replay_file(options)
    totals = collections.Counter()
    try:
        return run_episodes(options, totals)
    finally:
        print("in all:", *(f"{totals[name]:9} {name}" for name in sorted(totals)), sep="\n")


def run_episodes(options, totals):
    end = time.monotonic() + options.minutes * 60
    for number, (topology, is_compared) in enumerate(itertools.cycle(turns_of(options))):
        if (left := end - time.monotonic()) <= 1:
            break
        seed = f"{options.seed}-{number}"
        episode = new_episode(options, seed, topology, is_compared)
        started = time.monotonic()
        finding = episode.run(
            min(
                left,
                random.Random(seed).choice(EPISODE_S[is_compared]),
                max(options.minutes * 60 * LONGEST_SHARE[is_compared], 1),
            )
        )
        totals.update(episode.totals)
        if is_damage_by_sqlite(episode, finding):
            totals["episodes with damage that plain SQLite has too"] += 1
            finding = None
        counts = ", ".join(f"{count} {code}" for code, count in episode.counts().most_common())
        print(
            f"seed {options.seed}, episode {number}, {topology}, {'compared, ' * is_compared}"
            f"{time.monotonic() - started:.0f} s: {counts}",
            flush=True,
        )
        if finding:
            report(options, episode, topology, finding, seed)
            return 1
        episode.clean()
    return 0


if __name__ == "__main__":
    sys.exit(main())
