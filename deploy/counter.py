"""counter.py FILE: an ordinary SQLite application, for the examples of mounts. It adds rows, and prints the number of
each one that it has committed."""

import signal
import socket
import sqlite3
import sys
import time

# A container's first process gets only the signals that it handles.
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
database = sqlite3.connect(sys.argv[1], timeout=20)
database.execute("CREATE TABLE IF NOT EXISTS counter (number INTEGER PRIMARY KEY, host TEXT)")
while True:
    with database:
        row = database.execute("INSERT INTO counter (host) VALUES (?)", (socket.gethostname(),))
    print("committed", row.lastrowid, flush=True)
    time.sleep(0.2)
