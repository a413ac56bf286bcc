"""Looks for the cause of a failure: does its steps again, and reduces them to a short script."""

from . import engines, history
from .cluster import TOPOLOGIES
from .compared_replay import ComparedReplay
from .reduction import Reduction
from .replay import Replay
from .script import write_script

ATTEMPTS = 8  # where a failure depends on what comes into one batch
MAX_LINES, MAX_LINE = 40, 1000  # of the script that is printed


def explain(command, steps, topology, folder, seconds, is_compared=False):
    """Prints the shortest script found and writes it to `folder`. Returns what goes wrong again, or
    None. `seconds` limit the reduction. If `is_compared`, plain SQLite does the steps too."""
    for topology, form, text, attempts in ways_to_replay(steps, topology):
        kind = engines.EnginesReplay if topology == engines.TOPOLOGY else Replay
        replay = (ComparedReplay if is_compared else kind)(command, topology, attempts)
        if (finding := replay(form)) is None:
            continue
        print(f"the same steps, {text}, {topology}: {finding}\nreducing", flush=True)
        replay.attempts = 2 * replay.runs - 1
        replay.is_thorough = finding.kind in ("files", "damage", "node_down")
        left = Reduction(replay, finding.kind, seconds).run(form[: replay.steps_done])
        print(f"{len(left)} of {len(steps)} steps are left after {replay.runs} replays: {folder}\n")
        script = write_script(left, finding, folder)
        print("\n".join(line[:MAX_LINE] for line in script.splitlines()[:MAX_LINES]))
        return finding
    return None


def ways_to_replay(steps, topology):
    """The simplest first."""
    simplest = topology if topology == engines.TOPOLOGY else TOPOLOGIES[0]
    for each in dict.fromkeys((simplest, topology)):
        yield each, history.one_by_one(steps), "one by one", 1
        if any(getattr(step, "together", False) for step in steps):
            yield each, steps, "some at the same time", ATTEMPTS
