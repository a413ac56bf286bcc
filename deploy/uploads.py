"""uploads.py DIRECTORY HOST:PORT: an ordinary web application, for the examples of volumes. A POST stores its body in a
file, records that in SQLite, and returns a path from which GET reads it. Like most applications, it calls no fsync."""

import contextlib
import signal
import socketserver
import sqlite3
import sys
import uuid
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from pathlib import Path

DIRECTORY = Path(sys.argv[1])
MAX_UPLOAD_BYTES = 16 * 1024 * 1024


def execute(sql: str, *values: str) -> list[str]:
    with contextlib.closing(sqlite3.connect(DIRECTORY / "uploads.db", timeout=60)) as database, database:
        return [str(value) for value, in database.execute(sql, values)]


class Uploads(BaseHTTPRequestHandler):
    timeout = 60

    def respond(self, body: bytes) -> None:
        self.send_response_only(HTTPStatus.OK)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        size = int(self.headers.get("Content-Length", "0"))
        if not 0 < size <= MAX_UPLOAD_BYTES:
            self.send_error(HTTPStatus.BAD_REQUEST)
            return
        file = DIRECTORY / "files" / uuid.uuid4().hex
        file.write_bytes(self.rfile.read(size))
        [number] = execute("INSERT INTO upload (file) VALUES (?) RETURNING number", file.name)
        self.respond(f"/{number}\n".encode())

    def do_GET(self) -> None:
        if self.path == "/":
            self.respond(b"POST a file here.\n")
        elif found := execute("SELECT file FROM upload WHERE number = ?", self.path[1:]):
            self.respond((DIRECTORY / "files" / found[0]).read_bytes())
        else:
            self.send_error(HTTPStatus.NOT_FOUND)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True

    def handle_error(self, *_: object) -> None:
        # A health check resets its connection.
        if not isinstance(error := sys.exception(), ConnectionError):
            print(repr(error), file=sys.stderr)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
(DIRECTORY / "files").mkdir(exist_ok=True)
execute("CREATE TABLE IF NOT EXISTS upload (number INTEGER PRIMARY KEY, file TEXT)")
host, port = sys.argv[2].split(":")
server = Server((host, int(port)), Uploads)
print(f"listening on http://{host}:{server.server_address[1]}", flush=True)
server.serve_forever()
