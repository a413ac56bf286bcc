"""The tables of the benchmark, and its goals."""

import dataclasses
from collections.abc import Callable
from statistics import mean

from tests.bench.app.load import Burst
from tests.bench.app.targets import OTHER, title_of
from tests.bench.rounds import RATIO_COLUMNS, print_head, print_row, ratio_cells

# By part and delay in ms: a target, the one to compare it with, and the least ratio.
GOALS = {
    ("transfer", 0): [("commit", "postgres", 0.8), ("mount", "postgres", 0.85), ("commit", "mount", 1),
                      ("compose", "postgres", 0.9)],
    ("transfers", 0): [("response", "postgres", 1.5), ("response", "mount", 3), ("compose", "postgres", 2)],
    ("pages", 0): [("commit", "postgres", 2.5), ("response", "postgres", 2.5), ("compose", "local", 0.9)],
    ("reads", 0): [("commit", "local", 0.8)],
    ("uploads", 0): [("response", "postgres", 1), ("compose", "postgres", 1)],
    ("rsync", 0): [("fsync", "local", 0.2), ("commit", "local", ""), ("compose", "local", 0.4)],
    ("large", 0): [("commit", "local", 0.15), ("compose", "local", 0.08)],
    ("transfer", 2): [("commit", "postgres", 1)],
    ("transfers", 2): [("response", "postgres", 2), ("compose", "postgres", 3)],
}
# By part: the least ratio to the row before.
GOALS_OF_PAIRS = {"copy": 0.1, "download": 0.5}


@dataclasses.dataclass(frozen=True)
class Row:
    """One part at one delay. `workers` and `bursts` are by target."""

    part: str
    delay_ms: int
    title: str
    workers: dict[str, int]
    bursts: dict[str, list[Burst]]
    # The row that it is compared with.
    base: "Row | None" = None

    def rates(self, target: str) -> list[float]:
        return [each.rate for each in self.bursts[target]]

    def rate_cell(self, target: str) -> str:
        workers = self.workers[target]
        return f"{mean(self.rates(target)):,.0f}" + (f" ({workers})" if workers > 1 else "")

    def cost_cell(self, target: str) -> str:
        bursts = self.bursts[target]
        cost_us = 1e6 * mean(each.server_cores for each in bursts) / mean(self.rates(target))
        relay = f" + {mean(each.relay_cores for each in bursts):.2f}" if self.delay_ms else ""
        return f"{cost_us:,.0f} ({mean(each.client_cores for each in bursts):.2f}{relay})"


def print_by_target(title: str, rows: list[Row], cell: Callable[[Row, str], str]) -> None:
    targets = dict.fromkeys(target for row in rows for target in row.bursts)
    print_head(title, *map(title_of, targets))
    for row in rows:
        print_row(row.title, *(cell(row, target) if target in row.bursts else "" for target in targets))


def print_report(rows: list[Row]) -> None:
    print_by_target("per second (workers, if several)", rows, Row.rate_cell)
    print_by_target("µs of processor time each (cores for clients + links)",
                    [row for row in rows if row.part and not row.base], Row.cost_cell)
    print_head("work", *RATIO_COLUMNS)
    for row in rows:
        for target in row.bursts if row.base else ():
            print_row(f"{row.title}: {title_of(target)} to {row.base.title}",
                      *ratio_cells(row.rates(target), row.base.rates(target)), GOALS_OF_PAIRS[row.part])
        builds = [(target, OTHER + target, "") for target in row.bursts]
        for ours, theirs, goal in GOALS.get((row.part, row.delay_ms), []) + builds:
            if ours in row.bursts and theirs in row.bursts:
                print_row(f"{row.title}: {title_of(ours)} to {title_of(theirs)}",
                          *ratio_cells(row.rates(ours), row.rates(theirs)), goal)
