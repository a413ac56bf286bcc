"""Counts the results in the JUnit files of pytest and CTest, and prints "N passed, N failed, N skipped"."""

import argparse
import re
import sys
from collections import Counter
from pathlib import Path
from typing import Literal
from xml.etree import ElementTree

Outcome = Literal["passed", "failed", "skipped"]
DOCTEST_SUMMARY = re.compile(r"^\[doctest\] test cases: +\d+ \| +(\d+) passed \| +(\d+) failed", re.MULTILINE)


def outcome_of(case: ElementTree.Element) -> Outcome:
    # CTest reports a missing program as skipped, with this status.
    if case.findall("failure") or case.findall("error") or case.get("status") == "notrun":
        return "failed"
    return "skipped" if case.findall("skipped") or case.get("status") == "disabled" else "passed"


def count_case(case: ElementTree.Element) -> Counter[Outcome]:
    """A doctest program counts with its cases. It also fails if it ends badly after them, or has run none."""
    outcome = outcome_of(case)
    summaries = DOCTEST_SUMMARY.findall(case.findtext("system-out", ""))
    if not summaries:
        return Counter([outcome])
    passed, failed = map(int, summaries[-1])
    return Counter({"passed": passed, "failed": failed or int(outcome == "failed" or passed == 0)})


def count_run(report: Path, exit_code: int) -> Counter[Outcome]:
    """A run has at least one failure if it ended badly, or if its report is missing, incomplete or empty."""
    counts: Counter[Outcome] = Counter()
    try:
        for case in ElementTree.parse(report).iter("testcase"):
            counts += count_case(case)
    except (OSError, ElementTree.ParseError) as error:
        print(f"ERROR: cannot read {report}: {error}", file=sys.stderr)
    if not counts["failed"] and (exit_code != 0 or not counts):
        print(f"ERROR: {report}: exit code {exit_code} after {counts.total()} tests", file=sys.stderr)
        counts["failed"] = 1
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("runs", nargs="+", metavar="REPORT=EXIT_CODE")
    counts: Counter[Outcome] = Counter()
    for run in parser.parse_args().runs:
        report, _, exit_code = run.rpartition("=")
        counts += count_run(Path(report), int(exit_code))
    print(f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")


if __name__ == "__main__":
    main()
