"""The work that the benchmarks of mounts and volumes measure."""

import contextlib
import random
import sqlite3
import statistics
from collections.abc import Callable

ROWS = "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i + 1 < {}) "
BRANCHES, TELLERS = 100, 1000
BUSY_TIMEOUT_S = 90


class Bank:
    """The tables and the transaction of TPC-B. PostgreSQL gets prepared statements, which sqlite3 keeps by itself."""

    def __init__(self, connection, accounts):
        self.cursor, self.accounts, self.prepared = connection.cursor(), accounts, {}
        self.is_sqlite = isinstance(connection, sqlite3.Connection)
        for table, count in (("account", accounts), ("teller", TELLERS), ("branch", BRANCHES)):
            self.cursor.execute(f"CREATE TABLE {table} (id INTEGER PRIMARY KEY, balance BIGINT, filler TEXT)")
            self.cursor.execute(ROWS.format(count) + f"INSERT INTO {table} SELECT i, 0, '{'x' * 84}' FROM n")
        self.cursor.execute("CREATE TABLE history (account INTEGER, amount INTEGER)")
        self.cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)" if self.is_sqlite else "VACUUM ANALYZE")

    def run(self, sql, *values):
        if self.is_sqlite:
            return self.cursor.execute(sql, values).fetchall()
        if sql not in self.prepared:
            self.cursor.execute(f"PREPARE s{len(self.prepared)} AS {sql.replace('?', '$')}")
            self.prepared[sql] = f"EXECUTE s{len(self.prepared)} ({', '.join(['%s'] * len(values))})"
        self.cursor.execute(self.prepared[sql], values)
        return self.cursor.description and self.cursor.fetchall()

    def transfer(self):
        account, amount = random.randrange(self.accounts), random.randrange(1, 5000)
        self.cursor.execute("BEGIN IMMEDIATE" if self.is_sqlite else "BEGIN")
        self.run("UPDATE account SET balance = balance + ?1 WHERE id = ?2", amount, account)
        self.run("SELECT balance FROM account WHERE id = ?1", account)
        self.run("UPDATE teller SET balance = balance + ?1 WHERE id = ?2", amount, account % TELLERS)
        self.run("UPDATE branch SET balance = balance + ?1 WHERE id = ?2", amount, account % BRANCHES)
        self.run("INSERT INTO history VALUES (?1, ?2)", account, amount)
        self.cursor.execute("COMMIT")

    def read(self):
        assert self.run("SELECT balance FROM account WHERE id = ?1", random.randrange(self.accounts))

    def scan(self):
        assert self.run("SELECT count(*) FROM account WHERE balance >= ?1", 0) == [(self.accounts,)]


def connect(path):
    connection = sqlite3.connect(path, isolation_level=None, timeout=BUSY_TIMEOUT_S)
    connection.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
    return contextlib.closing(connection)


def compare(title: str, measurements: dict[str, Callable[[], float]], rounds: int) -> dict[str, float]:
    """Runs them by turns. Prints their medians as a row of a table, and returns them."""
    rates = {name: [] for name in measurements}
    for _ in range(rounds):
        for name in random.sample(list(rates), len(rates)):
            rates[name].append(measurements[name]())
    medians = {name: statistics.median(each) for name, each in rates.items()}
    print(f"| {title} | " + " | ".join(f"{each:,.0f}" for each in medians.values()) + " |", flush=True)
    return medians
