"""Random settings, transactions and stops for wal_trial.py."""

from wal_processes import Calls

CHECKPOINTS = ["PASSIVE", "FULL", "RESTART", "TRUNCATE"]
# How many calls of a kind may come before the stop.
MOST_CALLS = {Calls.ANY: 300, Calls.WRITE: 100, Calls.TRUNCATE: 2, Calls.SYNC: 3, Calls.LOCK: 20, Calls.UNLINK: 2,
              Calls.COMMIT: 1}
KEYS = 300


class Habits:
    """What one trial does often. Rare events meet only in a trial that favours all of them."""

    def __init__(self, rng):
        self.calls = rng.choice([Calls.ANY, Calls.TRUNCATE, Calls.COMMIT, Calls.COMMIT])
        self.inside = rng.choice([0.5, 0.9])
        self.sharing, self.crowding = rng.choice([0, 0.3, 0.8]), rng.choice([1, 8])

    def stop(self, rng):
        """Returns the kinds of calls, and after how many to stop."""
        kinds = self.calls if rng.random() < 0.5 else rng.choice(list(MOST_CALLS))
        return int(kinds), round(MOST_CALLS[kinds] ** rng.random() ** 1.5)


def file_settings(rng, build):
    """SQLCipher's pages have the size that each connection names, so it keeps its default."""
    sizes = [] if build == "sqlcipher" else [f"PRAGMA page_size = {rng.choice([512, 1024, 4096, 4096, 8192, 65536])}"]
    return [*sizes, f"PRAGMA auto_vacuum = {rng.choice([0, 0, 1, 2])}", "PRAGMA journal_mode = WAL"]


def connection_settings(rng):
    choices = {
        "synchronous": ["OFF", "NORMAL", "NORMAL", "FULL", "EXTRA"],
        "journal_size_limit": [-1, 0, 5_000, 30_000, 30_000, 100_000, 300_000],
        "wal_autocheckpoint": [0, 1, 10, 40, 40, 100, 1000],
        "cache_size": [2, 10, 50, 2000],
        "cache_spill": ["ON", "ON", "ON", "OFF"],
        "mmap_size": [0, 1 << 27],
        "secure_delete": ["ON", "OFF", "FAST"],
        "temp_store": ["FILE", "MEMORY"],
    }
    return [f"PRAGMA {name} = {rng.choice(values)}" for name, values in choices.items()]


def statement(rng, state):
    count, size = rng.choice([1, 1, 1, 3, 10, 60]), rng.choice([10, 300, 1500, 5000])
    first = rng.randrange(KEYS)
    among = f"id BETWEEN {first} AND {first + count - 1}"
    return rng.choice([
        *2 * [f"WITH k(i) AS (SELECT {first} UNION ALL SELECT i + 1 FROM k WHERE i < {first + count - 1}) "
              f"REPLACE INTO t SELECT i, {state}, printf('%d %.{size}c', i, '{chr(97 + state % 26)}') FROM k"],
        f"UPDATE t SET n = n + {state}, body = substr('{state}' || body, 1, {size}) WHERE {among}",
        f"DELETE FROM t WHERE {among}",
    ])


def transaction(rng, state, build):
    """After a ROLLBACK TO that has spilled, the recovery of older versions loses commits on any disk."""
    statements = [statement(rng, state) for _ in range(rng.choice([1, 1, 2, 4]))]
    if build == "apsw-newest" and rng.random() < 0.2:
        statements += ["SAVEPOINT a", statement(rng, state), statement(rng, state), "ROLLBACK TO a", "RELEASE a"]
    if rng.random() < 0.03:
        statements += ["DROP INDEX t_n", "CREATE INDEX t_n ON t (n)"]
    statements.insert(rng.choice([0, len(statements)]), f"UPDATE head SET state = {state}")
    return statements


def upkeep(rng):
    """Returns a statement that changes the files, but no row."""
    return rng.choice([
        *(f"PRAGMA wal_checkpoint({mode})" for mode in 3 * CHECKPOINTS), "VACUUM", "VACUUM",
        "PRAGMA incremental_vacuum", f"PRAGMA journal_mode = {rng.choice(['DELETE', 'TRUNCATE', 'PERSIST'])}",
        "PRAGMA journal_mode = WAL", f"PRAGMA locking_mode = {rng.choice(['EXCLUSIVE', 'NORMAL'])}",
        *rng.sample(connection_settings(rng), 2),
    ])
