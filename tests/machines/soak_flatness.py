"""Judges whether the usage in a soak stayed flat: `python3 -m tests.machines.soak_flatness usage.csv`.

The first quarter of the run is the warm-up. The median of the last quarter may exceed the 90th percentile of the second
quarter by 10%, plus 2 MiB or 4 descriptors. The percentile allows for logs and backups, which grow and shrink in steps.

The memory of a process settles at another level after each start. So one that was restarted may also reach the level of
its counterpart on the spared machine, which runs throughout and must be flat itself.

A node's WAL grows to its limit before SQLite reuses it, which takes hours at this load. So WALs do not count as disk
use, and each must stay within that limit instead.
"""

import collections
import csv
import statistics
import sys
from collections.abc import Callable
from pathlib import Path

MAY_GROW = 1.1
# The columns, and the slack of each beyond that factor.
QUANTITIES = {"resident_mib": 2, "anonymous_mib": 2, "descriptors": 4, "disk_mib": 2}
MEMORY = {"resident_mib", "anonymous_mib"}
# That of a small `main`: 16,000 pages, and the commit that reaches them.
LARGEST_WAL_MIB = 66
SPARED = "m1"
# A shorter warm-up ends before the first backups expire.
SHORTEST_RUN_S = 55 * 60
FEWEST_SAMPLES = 10

Rows = list[dict[str, str]]


def load(path: Path) -> dict[tuple[str, str], Rows]:
    """Returns the rows of each service and machine."""
    series = collections.defaultdict(list)
    with path.open(newline="") as file:
        for row in csv.DictReader(file):
            series[row["service"], row["machine"]].append(row)
    return dict(series)


def duration_s(series: dict[tuple[str, str], Rows]) -> float:
    return max((float(rows[-1]["seconds"]) for rows in series.values()), default=0)


def values_between(rows: Rows, quantity: str, from_s: float, to_s: float) -> list[float]:
    return [float(row[quantity]) for row in rows if from_s < float(row["seconds"]) <= to_s]


def has_restarted(service: str, rows: Rows, end_s: float) -> bool:
    # The project's host executes itself again at each move. That resets its memory and its stack.
    identity = "pid" if service == "host" else "stack"
    return len({row[identity] for row in rows if float(row["seconds"]) > end_s / 4}) > 1


def compare(rows: Rows, counterpart: Rows, quantity: str, end_s: float) -> tuple[bool, str]:
    """Returns whether it is flat, and the figures."""
    early = values_between(rows, quantity, end_s / 4, end_s / 2)
    late = values_between(rows, quantity, end_s * 3 / 4, end_s)
    if min(len(early), len(late)) < FEWEST_SAMPLES:
        return False, "too few samples"
    before, after = statistics.quantiles(early, n=10, method="inclusive")[-1], statistics.median(late)
    allowed_level = statistics.median(values_between(counterpart, quantity, end_s / 4, end_s / 2) or [0])
    limit = max(before * MAY_GROW + QUANTITIES[quantity], allowed_level)
    return after <= limit, (f"early median {statistics.median(early):6.1f}, 90th percentile {before:6.1f}; "
                            f"late median {after:6.1f}, limit {limit:6.1f}")


def judge(path: Path, report: Callable[[str], None] = print) -> list[str] | None:
    """Reports the figures and the verdict. Returns what is not flat, or None if the run is too short to tell."""
    series, problems = load(path), []
    if (end_s := duration_s(series)) < SHORTEST_RUN_S:
        report(f"usage: not judged, since the run took less than {SHORTEST_RUN_S // 60} minutes")
        return None
    for (service, machine), rows in sorted(series.items()):
        was_restarted = has_restarted(service, rows, end_s)
        for quantity in filter(rows[0].get, QUANTITIES):
            counterpart = series.get((service, SPARED), []) if was_restarted and quantity in MEMORY else []
            is_flat, figures = compare(rows, counterpart, quantity, end_s)
            report(f"{service:6} {machine:6} {quantity:13} {figures}{'' if is_flat else '  NOT FLAT'}")
            if not is_flat:
                problems.append(f"{quantity} of the {service} on {machine}")
        if any(float(row["largest_wal_mib"] or 0) > LARGEST_WAL_MIB for row in rows):
            problems.append(f"a WAL of the {service} on {machine} passed its limit")
        if machine == SPARED and was_restarted:
            problems.append(f"the {service} on {machine} restarted, which would hide a leak")
    report(f"usage: NOT FLAT: {'; '.join(problems)}" if problems else f"usage: flat over {end_s / 60:.0f} minutes")
    return problems


if __name__ == "__main__":
    sys.exit(0 if judge(Path(sys.argv[1])) == [] else 1)
