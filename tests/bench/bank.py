"""The work that the benchmarks of mounts and volumes measure."""

import contextlib
import os
import random
import sqlite3
from collections.abc import Iterable

from tests.bench.libpq import PostgresConnection

ROWS = "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i + 1 < {}) "
BRANCHES, TELLERS = 100, 1000
BUSY_TIMEOUT_S = 400


class SqliteConnection(sqlite3.Connection):
    def run(self, sql: str, *values: object) -> object:
        """Returns the first value of the result. sqlite3 keeps the statement prepared."""
        rows = self.execute(sql, values).fetchall()
        return rows[0][0] if rows else None


class Bank:
    """The tables and the transaction of TPC-B, and uploads."""

    def __init__(self, connection, accounts, uploads=None):
        """Without a directory for `uploads`, they go into the database."""
        self.run, self.accounts, self.uploads = connection.run, accounts, uploads
        self.is_sqlite = isinstance(connection, sqlite3.Connection)

    def create(self) -> "Bank":
        for table, count in (("account", self.accounts), ("teller", TELLERS), ("branch", BRANCHES)):
            self.run(f"CREATE TABLE {table} (id INTEGER PRIMARY KEY, balance BIGINT, filler TEXT)")
            self.run(ROWS.format(count) + f"INSERT INTO {table} SELECT i, 0, '{'x' * 84}' FROM n")
        self.run("CREATE TABLE history (account INTEGER, amount INTEGER)")
        self.run(f"CREATE TABLE upload (file TEXT, content {'BLOB' if self.is_sqlite else 'BYTEA'})")
        if not self.is_sqlite:
            # It would try in vain to compress them.
            self.run("ALTER TABLE upload ALTER content SET STORAGE EXTERNAL")
        if self.uploads:
            os.mkdir(self.uploads)
        self.run("PRAGMA wal_checkpoint(TRUNCATE)" if self.is_sqlite else "VACUUM ANALYZE")
        return self

    def transfer(self):
        account, amount = random.randrange(self.accounts), random.randrange(1, 5000)
        self.run("BEGIN IMMEDIATE" if self.is_sqlite else "BEGIN")
        self.run("UPDATE account SET balance = balance + ?1 WHERE id = ?2", amount, account)
        self.run("SELECT balance FROM account WHERE id = ?1", account)
        self.run("UPDATE teller SET balance = balance + ?1 WHERE id = ?2", amount, account % TELLERS)
        self.run("UPDATE branch SET balance = balance + ?1 WHERE id = ?2", amount, account % BRANCHES)
        self.run("INSERT INTO history VALUES (?1, ?2)", account, amount)
        self.run("COMMIT")

    def read(self):
        balance = self.run("SELECT balance FROM account WHERE id = ?1", random.randrange(self.accounts))
        assert balance is not None
        return balance

    def scan(self):
        assert self.run("SELECT count(*) FROM account WHERE balance >= ?1", 0) == self.accounts

    def store_file(self, chunks: Iterable[bytes]) -> str:
        """Returns its name, once that and its bytes are durable."""
        name = random.randbytes(16).hex()
        with open(f"{self.uploads}/{name}", "xb") as file:
            file.writelines(chunks)
            file.flush()
            os.fsync(file)
        directory = os.open(self.uploads, os.O_RDONLY)
        os.fsync(directory)
        os.close(directory)
        return name

    def upload(self, content: bytes) -> None:
        if self.uploads:
            self.run("INSERT INTO upload (file) VALUES (?1)", self.store_file([content]))
        else:
            self.run("INSERT INTO upload (content) VALUES (?1)", content)

    def audit(self) -> list[int]:
        """Checks that all transfers are whole. Returns how many transfers and uploads there are."""
        total = self.run("SELECT sum(amount) FROM history") or 0
        for table in ("account", "teller", "branch"):
            assert self.run(f"SELECT sum(balance) FROM {table}") == total, table
        return [self.run(f"SELECT count(*) FROM {table}") for table in ("history", "upload")]


def connect(database):
    """Opens a file of SQLite, or a URL of PostgreSQL."""
    if str(database).startswith("postgresql://"):
        return contextlib.closing(PostgresConnection(database))
    connection = sqlite3.connect(database, isolation_level=None, timeout=BUSY_TIMEOUT_S, factory=SqliteConnection)
    connection.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
    return contextlib.closing(connection)
