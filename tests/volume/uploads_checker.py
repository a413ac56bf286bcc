"""Checks what the users of uploads_application.py saw against what the volume has in the end. A life is one process of
the application, named by the time at which it began."""

import collections
import itertools


def check_ledger(name, rows, requests):
    stored = collections.Counter((verb, key) for _, verb, key, _ in rows)
    sent = collections.Counter((each.verb, each.key) for each in requests if each.ledger == name)
    for verb, key in stored - sent:
        yield f"{verb} {key} is doubled, or was never requested"
    for (*_, life), (number, *_, following) in itertools.pairwise(rows):
        if following < life:
            yield f"two writers: life {following} has written row {number} of {name}.db after its successor"


def check_responses(report, requests):
    rows = {(name, *row) for name, ledger in report["ledgers"].items() for row in ledger}
    successors = dict(itertools.pairwise(sorted({row[-1] for row in rows})))
    files = set(report["files"])
    for each in (each for each in requests if each.life):
        if (each.ledger, each.number, each.verb, each.key, each.life) not in rows:
            yield f"{each} is lost"
        if each.verb == "remove" and each.key in files:
            yield f"the removed file {each.key} is back"
        if each.sent_ns > successors.get(each.life, each.sent_ns):
            yield f"two writers: {each} was sent after the next life had begun"


def find_violations(report, requests, journals):
    """`report` is what the application prints, and `journals` has the lines of each life."""
    violations = [*report["damage"], *check_responses(report, requests)]
    for name, rows in report["ledgers"].items():
        violations += check_ledger(name, rows, requests)
    return violations + [f"life {life} has seen an error: {' '.join(line.words)}"
                         for life, lines in journals.items() for line in lines if line.kind == "error"]


def count_overlaps(journals, machine_pauses_ns):
    """Counts the lives that still ran after the next had begun. That depends on clocks and on the scheduler, and does
    no harm to data. Nothing can prevent it on a machine that was paused as a whole."""
    return sum(journals[life][-1].time_ns > following and
               not any(life < time_ns < following for time_ns in machine_pauses_ns)
               for life, following in itertools.pairwise(sorted(journals)) if journals[life])
