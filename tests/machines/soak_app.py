"""soak_app.py FILE PORT: an ordinary SQLite application. It runs the statement of each POST in a transaction, and
responds with its rows after the commit."""

import http.server
import json
import sqlite3
import sys

BUSY_TIMEOUT_S = 10


class Handler(http.server.BaseHTTPRequestHandler):
    timeout = BUSY_TIMEOUT_S
    database: sqlite3.Connection | None = None

    def do_POST(self) -> None:
        statement = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            database = Handler.database = Handler.database or sqlite3.connect(sys.argv[1], timeout=BUSY_TIMEOUT_S)
            with database:
                database.execute("BEGIN IMMEDIATE")
                rows = database.execute(statement["sql"], statement.get("params", [])).fetchall()
        except sqlite3.Error as error:
            Handler.database = None
            self.send_error(503, str(error))
            return
        body = json.dumps({"rows": rows}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_: object) -> None:
        """Only errors belong in the journal."""


http.server.HTTPServer(("", int(sys.argv[2])), Handler).serve_forever()
