"""Checks what the clients of one database saw against its ledger, which is the serial order of all transfers."""

import bisect
import collections
import itertools

from chaos_client import ACCOUNTS, fingerprint

# What a fault may cause. The tables that clients disturb come and go.
EXPECTED_ERRORS = ("SQLITE_BUSY", "SQLITE_IOERR", "SQLITE_CANTOPEN", "SQLITE_PROTOCOL", "SQLITE_ERROR no such table")
Origin = collections.namedtuple("Origin", "label mode")
BY_SQL = Origin("SQL", "sql")


def origin_of(journal):
    return next((Origin(*line.words) for line in journal if line.kind == "mount"), BY_SQL)


def replay(ledger):
    """Returns the fingerprint of the balances after each number of transfers, and the violations."""
    balances = [0] * ACCOUNTS
    fingerprints, violations = [fingerprint(balances)], []
    for place, (number, name, source, target, amount, *seen) in enumerate(ledger, 1):
        if number != place or seen != [balances[source], balances[target]]:
            violations.append(f"transfer {name} has not seen all transfers before it")
        balances[source] -= amount
        balances[target] += amount
        fingerprints.append(fingerprint(balances))
    return fingerprints, violations


def check_client(journal, numbers, fingerprints):
    known = 0
    for _, kind, words in journal:
        if kind == "acknowledged" and words[0] not in numbers:
            yield f"transfer {words[0]} is lost"
        elif kind == "acknowledged":
            known = max(known, numbers[words[0]])
        elif kind == "read" and fingerprints[int(words[0]):int(words[0]) + 1] != [int(words[1])]:
            yield f"a read after transfer {words[0]} has seen what never was"
        elif kind == "read" and int(words[0]) < known:
            yield f"a read has gone back from transfer {known} to {words[0]}"
        elif kind == "read":
            known = int(words[0])
        elif kind == "error" and not " ".join(words).startswith(EXPECTED_ERRORS):
            yield " ".join(words)


def find_stale_reads(readers, writers, numbers):
    """Yields each read that lacks a transfer which a writer had been acknowledged before the read began."""
    acknowledged = sorted((line.time_ns, numbers.get(line.words[0], 0))
                          for journal in writers for line in journal if line.kind == "acknowledged")
    newest = [0, *itertools.accumulate((number for _, number in acknowledged), max)]
    for journal in readers:
        for last, _, began_ns in (map(int, line.words) for line in journal if line.kind == "read"):
            due = newest[bisect.bisect_left(acknowledged, (began_ns, 0))]
            if last < due:
                yield f"read on {origin_of(journal).label} at {began_ns} ends with transfer {last}, and misses {due}"


def check_freshness(journals, numbers):
    by_origin = collections.defaultdict(list)
    for journal in journals:
        by_origin[origin_of(journal)].append(journal)
    for own in by_origin.values():
        yield from (f"a {read} of its own mount" for read in find_stale_reads(own, own, numbers))
    linearizable = [journal for journal in journals if origin_of(journal).mode == "linearizable"]
    yield from (f"a linearizable {read}" for read in find_stale_reads(linearizable, journals, numbers))


def check_owners(ledger, senders):
    """No other commit lies between two commits of one exclusive mount."""
    former = set()
    for origin, rows in itertools.groupby(ledger, lambda row: senders.get(row[1], BY_SQL)):
        if origin.mode == "exclusive" and origin in former:
            yield f"the former owner {origin.label} has committed transfer {next(rows)[1]} after another writer"
        former.add(origin)


def find_violations(ledger, balances, journals):
    """`journals` has the lines of each client process."""
    fingerprints, violations = replay(ledger)
    if fingerprints[-1] != fingerprint(balances):
        violations.append("the balances do not follow from the ledger")
    numbers = {name: number for number, name, *_ in ledger}
    if len(numbers) != len(ledger):
        violations.append("a transfer is doubled")
    senders = {}
    for journal in journals:
        sent = (line.words[0] for line in journal if line.kind == "committing")
        senders.update(dict.fromkeys(sent, origin_of(journal)))
        violations += check_client(journal, numbers, fingerprints)
    violations += [f"transfer {name} was never committed" for name in numbers.keys() - senders.keys()]
    return [*violations, *check_freshness(journals, numbers), *check_owners(ledger, senders)]
