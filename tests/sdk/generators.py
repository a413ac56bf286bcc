"""`./dev generators`: makes each client of docs/guides/generated-clients.md from openapi.yaml, compiles it with its example, and runs that
against three processes. Prints a table of what worked."""

import re
import subprocess
import sys
import tempfile
import time

import languages
from conftest import processes

EXAMPLE_TIMEOUT_S = 120

# What each example prints when a step has worked.
STEPS = {
    "table": r"created account",
    "transaction": r"inserted 2",
    "conflict": r"refused: version_?conflict, not_?applied",
    "If-Match": r"patched to version \d",
    "query": r".*Grace\W+50\b.*",
    "stream": r"streamed \d{5,} .*",
    "retry": r".*sent again: the same transaction",
}


def run_example(command):
    """Everything it says."""
    with tempfile.TemporaryDirectory() as folder:
        cluster = processes.Cluster(folder)
        try:
            urls = [node.url for node in cluster.start()]
            result = subprocess.run([*command, *urls], input="\n", stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                    text=True, timeout=EXAMPLE_TIMEOUT_S, check=False)
        finally:
            cluster.close()
    return result.stdout


def try_out(name):
    """Whether each step works, in their order. Says what went wrong."""
    try:
        output = run_example(languages.build(name))
    except (AssertionError, OSError, subprocess.TimeoutExpired) as error:
        output = str(error)
    worked = [bool(re.search(f"^{line}$", output, re.MULTILINE | re.IGNORECASE)) for line in STEPS.values()]
    if not all(worked):
        print(f"--- {name}\n{output}", flush=True)
    return worked


def main():
    names = sys.argv[1:] or list(languages.BUILDERS)
    results = {}
    for name in names:
        started = time.monotonic()
        print(f"{name} ...", flush=True)
        results[name] = (try_out(name), time.monotonic() - started)
    print(f"\n{'':14}" + "".join(f"{step:13}" for step in STEPS) + "seconds")
    for name, (worked, seconds) in results.items():
        print(f"{name:14}" + "".join(f"{'works' if each else 'FAILS':13}" for each in worked) + f"{seconds:.0f}")
    return 0 if all(all(worked) for worked, _ in results.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
