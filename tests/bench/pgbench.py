"""Quorate on PostgreSQL beside pgbench on the same server, by turns: `./dev bench pgbench`.

Both insert one row in a transaction, and read one row by its key, with the same number of connections. Like Quorate,
pgbench lets the server parse each statement, which is its default. QUORATE_TEST_POSTGRES names the server, which must not be used by anybody else.
"""

import argparse
import json
import os
import pathlib
import re
import statistics
import subprocess
import tempfile
import time

from tests.chaos.report import print_table
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.server import ServerProcess

BENCH = BINARY.parent / "tests/bench/quorate-bench"
SERVER = os.environ["QUORATE_TEST_POSTGRES"]
SMALLEST, ROWS = 10**15, 10_240  # as kSmallestNumber and kPreparedRows
TABLE = ("DROP TABLE IF EXISTS account; CREATE TABLE account (id bigint PRIMARY KEY, owner text NOT NULL, "
         "balance bigint NOT NULL, version bigint NOT NULL); INSERT INTO account SELECT i, 'Ada Lovelace', 100, 1 FROM "
         f"generate_series({SMALLEST}, {SMALLEST + ROWS - 1}) i; CREATE SEQUENCE IF NOT EXISTS own START 1")
INSERT = "INSERT INTO account (id, owner, balance, version) VALUES (nextval('own'), 'Ada Lovelace', 100, 1);\nEND;"
SCRIPTS = {
    # What Quorate's transactions are.
    "INSERT, serializable": "BEGIN ISOLATION LEVEL SERIALIZABLE;\n" + INSERT,
    "INSERT, read committed": "BEGIN;\n" + INSERT,
    "SELECT by id, local": f"\\set id random({SMALLEST}, {SMALLEST + ROWS - 1})\n"
                           "SELECT id, owner, balance, version FROM account WHERE id = :id;",
}


def run_pgbench(script, connections, seconds):
    done = subprocess.run(["pgbench", "--no-vacuum", f"--client={connections}", f"--time={seconds}",
                           f"--file={script}", SERVER], check=True, capture_output=True, text=True)
    return float(re.search(r"^tps = ([\d.]+)", done.stdout, re.MULTILINE)[1])


def run_quorate(port, reads, connections, seconds):
    load = subprocess.Popen([BENCH, "--load", str(port), "--connections", str(connections), "--transactions",
                             str(1 << 60), *(["--reads"] if reads else [])], stdout=subprocess.PIPE, text=True)
    # It tells every second how far it is.
    told = [json.loads(load.stdout.readline())["operations"] for _ in range(seconds + 1)]
    load.kill()
    load.wait()
    return (told[-1] - told[0]) / seconds


def main():
    parser = argparse.ArgumentParser(prog="./dev bench pgbench", description=__doc__)
    parser.add_argument("--connections", type=int, default=64)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=3)
    options = parser.parse_args()
    subprocess.run(["psql", "-q", SERVER, "-c", TABLE], check=True, stderr=subprocess.DEVNULL)
    subprocess.run(["psql", "-q", SERVER, "-c", "VACUUM ANALYZE account"], check=True)
    port, found = free_port(), {name: [] for name in SCRIPTS}
    with tempfile.TemporaryDirectory() as folder, ServerProcess(pathlib.Path(folder) / "log") as server:
        server.listen([BINARY, "serve", "--engine", "postgres", "--db", SERVER, "--listen", f"127.0.0.1:{port}"])
        server.wait_ready()
        script = pathlib.Path(folder) / "script.sql"
        for _ in range(options.rounds):
            for name, text in SCRIPTS.items():
                script.write_text(text, encoding="utf-8")
                own = run_quorate(port, "SELECT" in name, options.connections, options.seconds)
                found[name].append((own, run_pgbench(script, options.connections, options.seconds)))
                time.sleep(0.2)
    rows = []
    for name, pairs in found.items():
        own, other = (statistics.median(column) for column in zip(*pairs))
        ratios = sorted(100 * ours / theirs for ours, theirs in pairs)
        rows.append((name, f"{own:,.0f}", f"{other:,.0f}", f"{statistics.median(ratios):.0f}%",
                     f"{ratios[0]:.0f}-{ratios[-1]:.0f}%"))
    print_table((f"{options.connections} connections, per second", "Quorate", "pgbench", "ratio (median)", "in each round"),
                rows)


if __name__ == "__main__":
    main()
