"""`./dev bench mount` still runs."""

import os
import pathlib
import re
import subprocess
import sys


def test_the_benchmark_prints_its_tables(tmp_path):
    programs = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin"))
    # Any directory stands in for that of LiteFS.
    variables = {"QUORATE_BENCH_POSTGRES": str(programs), "QUORATE_BENCH_LITEFS": str(tmp_path)}
    done = subprocess.run([sys.executable, "-m", "tests.bench.mount", "--rounds=1", "--seconds=0.05", "--accounts=1000",
                           "--transaction-mb=3", "--databases=3", "--no-flush"], env={**os.environ, **variables},
                          cwd=pathlib.Path(__file__).parents[2], capture_output=True, text=True, timeout=400)
    assert done.returncode == 0, done.stderr
    assert len(re.findall(r"^\| [a-z ]+( \| [\d,]+){5} \|$", done.stdout, re.MULTILINE)) == 3, done.stdout
    assert done.stdout.count(" MiB |") == 3
