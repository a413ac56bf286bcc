"""Draws the usage in a soak, as an SVG beside its samples.

`build/tools/matplotlib/bin/python -m tests.machines.soak_plot usage.csv`
"""

import sys
from pathlib import Path

import matplotlib
from matplotlib.figure import Figure

from tests.machines.soak_flatness import SPARED, load

SERVICES = {"node": "nodes", "mount": "mounts", "host": "hosts of the Compose project", "owner": "steady owner"}
LABELS = {"resident_mib": "resident memory (MiB)", "descriptors": "descriptors",
          "disk_mib": "disk use without WALs (MiB)"}
COLOURS = {SPARED: "tab:blue", "m2": "tab:orange", "m3": "tab:green", "shared": "tab:purple"}


def fault_minutes(rows: list[dict[str, str]]) -> list[float]:
    """Returns when each fault was first sampled."""
    return [float(row["seconds"]) / 60 for former, row in zip([{"fault": ""}, *rows], rows, strict=False)
            if row["fault"] and row["fault"] != former["fault"]]


def draw(samples: Path) -> Path:
    series = load(samples)
    figure = Figure(figsize=(12, 6), layout="constrained")
    grid = figure.subplots(len(LABELS), len(SERVICES), sharex=True)
    faults = fault_minutes(series["backup", "shared"])
    for row_of_axes, (quantity, label) in zip(grid, LABELS.items(), strict=True):
        row_of_axes[0].set_ylabel(label)
        for (service, machine), rows in series.items():
            if not rows[0][quantity]:
                continue
            # The nodes write the backup.
            axes = row_of_axes[0 if service == "backup" else list(SERVICES).index(service)]
            name = {SPARED: f"{SPARED}, never killed", "shared": "backup"}.get(machine, machine)
            style = {"linewidth": 1.3, "zorder": 3} if machine == SPARED else {"linewidth": 0.6}
            axes.plot([float(row["seconds"]) / 60 for row in rows], [float(row[quantity]) for row in rows], label=name,
                      color=COLOURS[machine], **style)
    for axes in grid.flat:
        axes.set_ylim(0, 1.1 * axes.get_ylim()[1])
        axes.grid(alpha=0.3)
    for top, bottom, title in zip(grid[0], grid[-1], SERVICES.values(), strict=True):
        top.set_title(title)
        bottom.set_xlabel("minutes")
        bottom.plot(faults, [0] * len(faults), "|", color="tab:red", clip_on=False, label="fault")
    figure.legend(*grid[-1][0].get_legend_handles_labels(), loc="outside lower center", ncols=5, frameon=False)
    path = samples.with_suffix(".svg")
    # Text stays text, which takes fewer bytes.
    with matplotlib.rc_context({"svg.fonttype": "none"}):
        figure.savefig(path)
    return path


if __name__ == "__main__":
    print(draw(Path(sys.argv[1])))
