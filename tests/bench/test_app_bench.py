"""`./dev bench app` still runs, and so does `./dev bench volume`, which is a choice of its parts. The benchmark itself
checks that each service has stored what it acknowledged, and that no commit avoids the delayed links."""

import pathlib
import re
import subprocess
import sys

from tests.bench.servers import BINARY


def ratios_of(*arguments: object) -> list[str]:
    done = subprocess.run([sys.executable, "-m", "tests.bench.app", "--seconds=0.01", "--accounts=99", "--warm-up=1",
                           "--no-flush", *arguments], cwd=pathlib.Path(__file__).parents[2], capture_output=True,
                          text=True, timeout=550)
    assert done.returncode == 0, done.stderr
    return re.findall(r"^\| ([^|]+) \| \d+\.\d\d \| ", done.stdout, re.MULTILINE)


def test_every_part_runs_on_every_target() -> None:
    ratios = ratios_of("--delays=0", "--rounds=1", "--workers=1", "--large-mb=2", "--small-files=5", "--parts",
                       "transfer", "transfers", "pages", "reads", "uploads", "rsync", "copy", "download", "large")
    assert len(ratios) == 14, ratios


def test_two_builds_are_compared_over_delayed_links_with_their_best_workers() -> None:
    ratios = ratios_of("--delays=2", "--rounds=2", "--targets=commit", "--compare", BINARY, "--workers", "1", "2",
                       "--parts", "transfer", "pages")
    assert ratios == [f"2 ms apart: {load}: `--sync commit` to other `--sync commit`"
                      for load in ("transfers, 1 client", "pages of ten reads, 32 clients")]
