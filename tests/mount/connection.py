"""connection.py FILE TIMEOUT_S: runs each line, an SQL text in JSON, and prints its rows or its error."""

import json
import sqlite3
import sys

database = None
for line in sys.stdin:
    try:
        if database is None:
            database = sqlite3.connect(sys.argv[1], timeout=float(sys.argv[2]), isolation_level=None)
            database.create_collation("backwards", lambda left, right: (left < right) - (left > right))
            database.create_function("twice", 1, lambda text: text * 2, deterministic=True)
        result = database.execute(json.loads(line)).fetchall()
    except sqlite3.Error as error:
        result = f"{error.sqlite_errorname}: {error}"
    print(json.dumps(result), flush=True)
