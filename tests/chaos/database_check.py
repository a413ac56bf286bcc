"""Checks the history of database_load.py: `python3 -m tests.chaos.database_check databases.jsonl`."""

import argparse
import collections
import dataclasses
import sys

from . import history
from .checker import check_codes, check_final_states_equal, print_findings
from .database_load import content
from .findings import Findings
from .history import OK, Operation, read_history
from .index_check import check_real_time
from .list_check import ListChecker

# What a request gets if its name has no database, or one that is not the life that it means.
CODES_OF_ABSENCE = ("not_found", "row_count_mismatch", "sql_error")
REQUESTS = (history.LIST_APPEND, history.LIST_READ, history.FINAL_READ)


def check_databases(operations: list[Operation], findings: Findings) -> None:
    creations = {op.key: op for op in operations if op.kind == history.DATABASE_CREATE}
    deletions = {op.key: op for op in operations if op.kind == history.DATABASE_DELETE}
    requests = collections.defaultdict(list)
    for op in operations:
        if op.kind in REQUESTS:
            requests[op.key].append(op)
    for creation in creations.values():
        check_creation(creation, findings)
        if creation.arguments["source"] is not None:
            requests[creation.arguments["source"]].append(as_read_of_source(creation))
    for number, creation in creations.items():
        check_life(creation, deletions.get(number), requests[number], findings)
    check_codes([op for op in operations if op.code not in CODES_OF_ABSENCE], findings)
    check_names(operations, creations, deletions, findings)
    forks = sum(op.arguments["source"] is not None for op in creations.values())
    reused = len(creations) - len({op.arguments["name"] for op in creations.values()})
    findings.notes.append(f"{len(operations)} operations in {len(creations)} further databases: {forks} forks, "
                          f"{reused} with a reused name, {len(deletions)} deleted")


def check_creation(creation: Operation, findings: Findings) -> None:
    if creation.result["status"] != 201 and not creation.result["in_doubt"]:
        findings.add("not gone", "a name is taken that was free, and no attempt can have taken it", creation)
    if creation.arguments["source"] is None and creation.result["rows"]:
        findings.add("not empty", "a new database has tables", creation)


def as_read_of_source(fork: Operation) -> Operation:
    """A fork must begin with what a linearizable read of its source could have returned during the request."""
    arguments = {"key": fork.arguments["source"], "consistency": "linearizable", "fork": fork.arguments["name"]}
    return dataclasses.replace(fork, kind=history.LIST_READ, arguments=arguments, result=content(fork.result["rows"]))


def check_life(creation: Operation, deletion: Operation | None, requests: list[Operation], findings: Findings) -> None:
    """All `requests` began after the life was marked."""
    number = creation.key
    inherited = [] if creation.arguments["source"] is None else creation.result["rows"]
    others = content([*inherited, [number, None]])["others"]
    own = []
    for op in requests:
        is_alive = deletion is None or op.complete_ns < deletion.invoke_ns
        if op.result.get("life", number) != number:
            if is_alive or op.kind == history.LIST_APPEND:
                findings.add("wrong database", f"a request for life {number} saw the rows of another", op)
            continue
        own.append(op)
        if is_alive and op.code in CODES_OF_ABSENCE:
            findings.add("vanished", f"life {number} was not found, and nobody had deleted it", op, deletion)
        if op.result.get("others", others) != others:
            findings.add("foreign rows", f"life {number} has other rows than its own and those it began with", op)
    finals = [op for op in own if op.kind == history.FINAL_READ]
    ListChecker(number, own, finals, findings).check()
    check_real_time(own, findings)
    check_final_states_equal(finals, findings)
    if deletion is not None:
        check_deletion(creation, deletion, own, findings)
    elif not finals:
        findings.undecided.append(f"there is no reading of the final state of life {number}")


def check_deletion(creation: Operation, deletion: Operation, own: list[Operation], findings: Findings) -> None:
    if deletion.result["status"] != 204 and not deletion.result["in_doubt"]:
        findings.add("vanished", "a database was gone before its deletion", deletion)
    if creation.result["in_doubt"]:
        return  # A late attempt may create the name again.
    if deletion.result["is_found"]:
        findings.add("not gone", "a deleted name still has a database", deletion)
    for op in own:
        is_strict = op.is_linearizable_read or (op.kind == history.LIST_APPEND and op.outcome == OK)
        if is_strict and op.invoke_ns > deletion.complete_ns:
            findings.add("not gone", "a database served a request after its deletion", deletion, op)


def check_names(operations: list[Operation], creations: dict[int, Operation], deletions: dict[int, Operation],
                findings: Findings) -> None:
    living = {op.arguments["name"] for op in creations.values() if op.key not in deletions}
    in_doubt = {op.arguments["name"] for op in creations.values() if op.result["in_doubt"]}
    listings = [op for op in operations if op.kind == history.DATABASE_LIST]
    if not listings:
        findings.undecided.append("there is no final list of the databases")
    for listing in listings:
        names = set(listing.result["names"])
        if missing := living - names:
            findings.add("vanished", f"the final list lacks {sorted(missing)}", listing)
        if extra := names - living - in_doubt:
            findings.add("not gone", f"the final list has {sorted(extra)}", listing)


def main() -> int:
    parser = argparse.ArgumentParser(prog="tests.chaos.database_check", description=__doc__)
    parser.add_argument("history", help="a file of operations, as JSON lines")
    findings = Findings()
    check_databases(read_history(parser.parse_args().history), findings)
    print_findings(findings)
    return 0 if findings.passed else 1


if __name__ == "__main__":
    sys.exit(main())
