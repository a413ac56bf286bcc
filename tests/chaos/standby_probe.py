"""Checks the promise of dual_write on PostgreSQL: once a write is acknowledged, every server returns its row."""

import itertools
import threading

import psycopg2

from .client import ask
from .patroni import ASK_TIMEOUT_S, LOOPBACK

PAUSE_S = 0.05


class StandbyProbe(threading.Thread):
    """Writes rows through `host`, and looks for each on PostgreSQL's servers themselves."""

    def __init__(self, host, servers, timeout_ms):
        super().__init__(daemon=True, name="standby probe")
        self.acknowledged = 0
        self.standby_reads = 0
        self.missing = []
        self._host, self._servers, self._timeout_ms = host, servers, timeout_ms
        self._connections = {}
        self._must_end = threading.Event()
        self._has_ended_well = False

    def run(self):
        while not self._write("CREATE TABLE IF NOT EXISTS probe (id INTEGER PRIMARY KEY)"):
            if self._must_end.wait(PAUSE_S):
                return
        for row in itertools.count():
            if self._must_end.wait(PAUSE_S):
                break
            self._connect()
            if self._write(f"INSERT INTO probe VALUES ({row})"):
                self.acknowledged += 1
                self._look_for(row)
        for connection in self._connections.values():
            connection.close()
        self._has_ended_well = True

    def stop(self):
        self._must_end.set()
        self.join()

    def report(self):
        """Prints what it saw, and returns whether the promise was kept."""
        print(
            f"{self.acknowledged} rows looked for right after their acknowledgement, "
            f"in {self.standby_reads} reads of standbys; missing: {', '.join(self.missing) or 'none'}"
        )
        return self._has_ended_well and self.standby_reads > 0 and not self.missing

    def _write(self, sql):
        body = {"statements": [{"sql": sql}], "timeout_ms": self._timeout_ms}
        answer = ask(self._host, "POST", "/v1/transactions", body, self._timeout_ms / 1000 + 1)
        return answer is not None and answer.is_ok

    def _connect(self):
        """Before the write, so that a standby has no time to catch up between the acknowledgement and the read."""
        for server in self._servers:
            if server.name in self._connections:
                continue
            try:
                connection = psycopg2.connect(
                    host=LOOPBACK, port=server.port, user="postgres", connect_timeout=ASK_TIMEOUT_S
                )
            except psycopg2.OperationalError:
                continue
            connection.autocommit = True
            self._connections[server.name] = connection

    def _look_for(self, row):
        for name, connection in list(self._connections.items()):
            try:
                with connection.cursor() as cursor:
                    cursor.execute("SELECT count(*), pg_is_in_recovery() FROM probe WHERE id = %s", [row])
                    copies, is_standby = cursor.fetchone()
            except psycopg2.errors.UndefinedTable:
                copies, is_standby = 0, True
            except psycopg2.Error:  # it was killed
                self._connections.pop(name).close()
                continue
            self.standby_reads += is_standby
            if copies != 1:
                self.missing.append(f"row {row} on {name}")
