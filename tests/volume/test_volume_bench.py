"""`./dev bench volume` still runs."""

import pathlib
import re
import subprocess
import sys


def test_the_benchmark_prints_its_rates_and_ratios() -> None:
    done = subprocess.run([sys.executable, "-m", "tests.bench.volume", "--rounds=1", "--seconds=0.05", "--accounts=99"],
                          cwd=pathlib.Path(__file__).parents[2], capture_output=True, text=True, timeout=400)
    assert done.returncode == 0, done.stderr
    assert len(re.findall(r"^\| [^|]+( \| [\d,]+){4} \|$", done.stdout, re.MULTILINE)) == 3, done.stdout
    assert len(re.findall(r" \| \d+\.\d\d \| ", done.stdout)) == 3, done.stdout
