"""A stand-in for the server, for tests of the fuzzer: one SQLite database behind the API, which is
copied to the files of three nodes when they are compared. With FAKE_SQL_FAULT=1 one copy lacks a
row of each table."""

import contextlib
import http.server
import json
import os
import pathlib
import signal
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))

# The package loads the SQLite that checks the files, and must come before sqlite3.
from tests.fuzz_sql.files import compare_files, sqlite3  # noqa: E402  (found only now)
from tests.fuzz_sql.sql_text import as_literal  # noqa: E402

NODES = ("n1", "n2", "n3")
RESERVED = ("BEGIN", "COMMIT", "ROLLBACK", "ATTACH", "PRAGMA", "VACUUM", "CREATE TEMP")


class Database:
    """All requests one after the other."""

    def __init__(self, folder):
        self.folder = folder
        self.lock = threading.Lock()
        self.sqlite = sqlite3.connect(
            folder / "truth.db", isolation_level=None, check_same_thread=False
        )
        self.sqlite.execute("PRAGMA synchronous = OFF")
        self.index = 1

    def run(self, body):
        """The status and the body of the response."""
        with self.lock:
            self.sqlite.execute("BEGIN")
            try:
                for statement in body["statements"]:
                    if statement["sql"].startswith(RESERVED) or "_cluster_" in statement["sql"]:
                        raise sqlite3.OperationalError("not allowed")
                    for row in statement.get("params_batch") or [statement.get("params", [])]:
                        values = [
                            self.sqlite.execute(f"SELECT {as_literal(value)}").fetchone()[0]
                            for value in row
                        ]
                        self.sqlite.execute(statement["sql"], values).fetchmany(100)
                self.sqlite.execute("COMMIT")
                self.index += 1
                return 200, {"index": self.index, "results": []}
            except (sqlite3.Error, sqlite3.Warning, OverflowError) as error:
                with contextlib.suppress(sqlite3.Error):
                    self.sqlite.execute("ROLLBACK")
                return 422, {"code": "sql_error", "detail": str(error), "outcome": "not_applied"}

    def copy(self):
        """To the files of all nodes."""
        files = {}
        with self.lock:
            for node in NODES:
                files[node] = self.folder / node / "data.db"
                files[node].parent.mkdir(exist_ok=True)
                with contextlib.closing(sqlite3.connect(files[node])) as target:
                    self.sqlite.backup(target)
                    if node == "n3" and os.environ.get("FAKE_SQL_FAULT"):
                        lose_rows(target)
        return files

    def verify(self):
        finding = compare_files(self.copy(), self.folder)
        return {
            "equal": finding is None,
            "index": self.index,
            "differences": [finding.text] if finding else [],
            "nodes": [],
        }


def lose_rows(database):
    tables = database.execute(
        "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'table'"
    ).fetchall()
    for (name,) in tables:
        if not name.startswith("sqlite_"):
            database.execute(f'DELETE FROM "{name}" LIMIT 1')
    database.commit()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    database = None

    def do_GET(self):
        node = {"state": "running", "applied_index": self.database.index, "digest": ""}
        self.answer(
            200, {"leader": "n1", "term": 1, "nodes": [{"id": name, **node} for name in NODES]}
        )

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        if self.path == "/v1/transactions":
            self.answer(*self.database.run(body))
        else:
            self.answer(200, self.database.verify() if self.path.endswith("verify") else {})

    do_PUT = do_PATCH = do_DELETE = do_POST

    def answer(self, status, body):
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Quorate-Index", str(self.database.index))
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_):
        """Nothing: an error in the log counts."""


def main():
    given = [argument for argument in sys.argv if argument != "--insecure"]
    arguments = dict(zip(given[2::2], given[3::2]))
    host, port = arguments["--listen"].split(":")
    Handler.database = Database(pathlib.Path(arguments["--data-dir"]))
    server = http.server.ThreadingHTTPServer((host, int(port)), Handler)
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever(poll_interval=0.01)
    Handler.database.copy()


if __name__ == "__main__":
    main()
