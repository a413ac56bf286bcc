"""An application that never flushes: ledger_app.py DIRECTORY [WEBHOOK'S HOST]. It runs in a container.

On port 7000 and at /app.sock, `GET /add/NAME` and a datagram `NAME` store the name in SQLite and in a file,
and `GET /hook/NAME` also tells the webhook. `GET /names` lists those that are in both.
Its log says what it has stored.
"""

import contextlib
import http.server
import os
import socket
import socketserver
import sqlite3
import sys
import threading
from pathlib import Path

PORT, WEBHOOK_PORT = 7000, 7001
DIRECTORY = Path(sys.argv[1])
LOCK = threading.Lock()
DATABASE = sqlite3.connect(DIRECTORY / "ledger.db", isolation_level=None, check_same_thread=False, timeout=60)


def add(name: str) -> bytes:
    (DIRECTORY / "files" / name).write_text(name)
    with LOCK:
        DATABASE.execute("INSERT INTO entry VALUES (?)", [name])
    print("stored", name, flush=True)
    return f"kept {name}".encode()


def respond(verb: str, name: str, client: str) -> bytes:
    if verb == "names":
        with LOCK:
            rows = {each for each, in DATABASE.execute("SELECT name FROM entry")}
        return " ".join(rows.intersection(os.listdir(DIRECTORY / "files"))).encode()
    if verb == "zeros":
        return bytes(int(name))
    if verb == "client":
        return client.encode()
    if verb == "flush":
        with (DIRECTORY / "files" / name).open("w") as file:
            os.fsync(file)
    if verb == "bind":
        socket.socket(socket.AF_UNIX).bind(str(DIRECTORY / name))
    kept = add(name)
    if verb == "hook":
        with contextlib.suppress(OSError), socket.create_connection((sys.argv[2], WEBHOOK_PORT), 30) as hook:
            hook.sendall(kept)
    return kept


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        verb, _, name = self.path[1:].partition("/")
        body = respond(verb, name, self.client_address and self.client_address[0])
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))


class Server(http.server.ThreadingHTTPServer):
    address_family = socket.AF_INET6

    def server_bind(self) -> None:
        """Unlike its base, it asks no DNS server."""
        self.socket.bind(self.server_address)


def serve_datagrams() -> None:
    """What follows the name comes back, so a response can need several fragments."""
    with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as listener:
        listener.bind(("::", PORT))
        while True:
            request, client = listener.recvfrom(65536)
            name, _, filling = request.partition(b" ")
            listener.sendto(add(name.decode()) + filling, client)


(DIRECTORY / "files").mkdir(exist_ok=True)
DATABASE.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; CREATE TABLE IF NOT EXISTS entry (name)")
Path("/app.sock").unlink(missing_ok=True)
for work in serve_datagrams, socketserver.UnixStreamServer("/app.sock", Handler).serve_forever:
    threading.Thread(target=work, daemon=True).start()
Server(("::", PORT), Handler).serve_forever()
