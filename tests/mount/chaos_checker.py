"""Checks what the clients of one database saw against its ledger, which is the serial order of all transfers."""

from chaos_client import ACCOUNTS, fingerprint

# What a fault may cause. The tables that clients disturb come and go.
EXPECTED_ERRORS = ("SQLITE_BUSY", "SQLITE_IOERR", "SQLITE_CANTOPEN", "SQLITE_PROTOCOL", "SQLITE_ERROR no such table")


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


def find_violations(ledger, balances, journals):
    """`journals` has the lines of each client process, split into words."""
    fingerprints, violations = replay(ledger)
    if fingerprints[-1] != fingerprint(balances):
        violations.append("the balances do not follow from the ledger")
    numbers = {name: number for number, name, *_ in ledger}
    if len(numbers) != len(ledger):
        violations.append("a transfer is doubled")
    sent = {words[1] for journal in journals for words in journal if words[0] == "committing"}
    violations += [f"transfer {name} was never committed" for name in numbers.keys() - sent]
    for journal in journals:
        known = 0
        for kind, *words in journal:
            if kind == "acknowledged" and words[0] not in numbers:
                violations.append(f"transfer {words[0]} is lost")
            elif kind == "acknowledged":
                known = max(known, numbers[words[0]])
            elif kind == "read" and fingerprints[int(words[0]):][:1] != [int(words[1])]:
                violations.append(f"a read after transfer {words[0]} has seen what never was")
            elif kind == "read" and int(words[0]) < known:
                violations.append(f"a read has gone back from transfer {known} to {words[0]}")
            elif kind == "read":
                known = int(words[0])
            elif kind == "error" and not " ".join(words).startswith(EXPECTED_ERRORS):
                violations.append(" ".join(words))
    return violations
