"""A few faults while databases are created, forked and deleted. `./dev chaos --databases 6` has the rest."""

import pathlib
import subprocess
import sys

from processes import BINARY, ROOT

FAULTS = "database_files,catalog_file,power_cut,membership,leader_kill"
TIMEOUT_S = 500


def test_what_clients_saw_in_each_database_is_explained(tmp_path: pathlib.Path) -> None:
    run = subprocess.run(
        [sys.executable, "-m", "tests.chaos", "--databases", "4", "--minutes", "0.2", "--rate", "80",
         "--faults", FAULTS, "--binary", BINARY, "--folder", tmp_path],
        cwd=ROOT, capture_output=True, text=True, timeout=TIMEOUT_S, check=False)
    assert run.returncode == 0, run.stdout + run.stderr
    assert "further databases" in run.stdout and "verdict: ok" in run.stdout
