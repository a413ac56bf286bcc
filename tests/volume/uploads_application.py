"""uploads_application.py DIR [ADDRESS PORT JOURNALS]: the application of the chaos. It stores each upload as a file, a
line of an open log and a row, and never syncs, but for a removed file if SYNC is "fsync". With DIR alone, it prints the
ledgers and the damage as JSON.

A request is a line "add|remove LEDGER KEY". Its response is "LIFE N": the time at which this process began, and the
number of the new row."""

import hashlib
import json
import os
import pathlib
import random
import socketserver
import sqlite3
import sys
import threading
import time

from chaos_journal import Journal

LEDGERS = {
    "wal": "PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 50",
    "delete": "PRAGMA journal_mode = DELETE",
    "truncate": "PRAGMA journal_mode = TRUNCATE",
    "persist": "PRAGMA journal_mode = PERSIST",
    "exclusive": "PRAGMA page_size = 1024; PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL",
}
ROWS_CHECKED_AT_START = 10
HEARTBEAT_S = 0.2


def content_of(key):
    number = int(key, 16)
    return hashlib.shake_128(key.encode()).digest(number % (20_000 if number % 97 else 500_000))


class Store:
    def __init__(self, root):
        self.root, self.life = pathlib.Path(root), time.monotonic_ns()
        self.databases, self.locks, self.log = {}, {name: threading.Lock() for name in LEDGERS}, None

    def open(self):
        (self.root / "uploads").mkdir(exist_ok=True)
        self.log = os.open(self.root / "log", os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
        for name, settings in LEDGERS.items():
            database = sqlite3.connect(self.root / f"{name}.db", isolation_level=None, check_same_thread=False)
            database.executescript(f"PRAGMA synchronous = OFF; {settings};"
                                   "CREATE TABLE IF NOT EXISTS ledger (n INTEGER PRIMARY KEY, verb, key, life, filler)")
            self.databases[name] = database

    def insert(self, verb, ledger, key):
        with self.locks[ledger]:
            if random.random() < 0.01:
                self.databases[ledger].execute("VACUUM")
            return self.databases[ledger].execute("INSERT INTO ledger VALUES (NULL, ?, ?, ?, randomblob(200))",
                                                  (verb, key, self.life)).lastrowid

    def add(self, ledger, key):
        """Half of the files are still open at the commit, so that nothing else has waited for them."""
        path = self.root / "uploads" / key
        with open(path if random.random() < 0.5 else self.root / f"{key}.part", "wb") as file:
            file.write(content_of(key))
            file.flush()
            if file.name != str(path):
                file.close()
                os.rename(file.name, path)
            os.write(self.log, f"\n{key}".encode())
            return self.insert("add", ledger, key)

    def remove(self, ledger, key):
        number = self.insert("remove", ledger, key)
        (self.root / "uploads" / key).unlink()
        if os.environ.get("SYNC") == "fsync":
            os.fsync(self.log)
        return number

    def rows(self, ledger):
        return self.databases[ledger].execute("SELECT n, verb, key, life FROM ledger ORDER BY n").fetchall()

    def find_damage(self, last_rows=sys.maxsize):
        logged = set((self.root / "log").read_text().split())
        for ledger, database in self.databases.items():
            if database.execute("PRAGMA integrity_check").fetchall() != [("ok",)]:
                yield f"{ledger}.db is damaged"
            for key, verb in {key: verb for _, verb, key, _ in self.rows(ledger)[-last_rows:]}.items():
                path = self.root / "uploads" / key
                if verb == "add" and not (path.exists() and path.read_bytes() == content_of(key)):
                    yield f"the row of {key} is without its file"
                if key not in logged:
                    yield f"the row of {key} is without its line"


def serve(store, address, port, journals):
    note = Journal(pathlib.Path(journals) / f"{store.life}.life").note
    note("version", sqlite3.sqlite_version)
    sys.excepthook = lambda _kind, error, _traceback: note("error", repr(error))
    store.open()
    for damage in store.find_damage(ROWS_CHECKED_AT_START):
        note("error", damage)

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            for line in self.rfile:
                verb, ledger, key = line.decode().split()
                if verb == "GET":
                    while self.rfile.readline().strip():
                        pass
                    self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")
                    return
                try:
                    number = {"add": store.add, "remove": store.remove}[verb](ledger, key)
                except (OSError, sqlite3.Error) as error:
                    note("error", repr(error))
                    return
                self.wfile.write(f"{store.life} {number}\n".encode())

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = True

        def service_actions(self):
            note("running")

    Server((address, int(port)), Handler).serve_forever(HEARTBEAT_S)


def report(store):
    store.open()
    print(json.dumps({"ledgers": {name: store.rows(name) for name in LEDGERS}, "damage": list(store.find_damage()),
                      "files": sorted(os.listdir(store.root / "uploads"))}))


if __name__ == "__main__":
    (serve if sys.argv[2:] else report)(Store(sys.argv[1]), *sys.argv[2:])
