"""Like ../connection.py, with APSW."""

import json
import sys

import apsw

database = None
for line in sys.stdin:
    try:
        if database is None:
            database = apsw.Connection(sys.argv[1])
            database.set_busy_timeout(int(float(sys.argv[2]) * 1000))
        result = database.execute(json.loads(line)).fetchall()
    except apsw.Error as error:
        result = f"{apsw.mapping_result_codes[error.result]}: {error}"
    print(json.dumps(result), flush=True)
