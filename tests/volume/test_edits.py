"""Small changes travel and are stored as edits, and every host still gets the files."""

from volumes import SHORT_LEASE_MS

# It ends without the checkpoint of a close.
CHANGE_ROWS = """
import os, sqlite3, sys
database = sqlite3.connect("app.db", isolation_level=None)
database.executescript(sys.argv[1])
for number in range(int(sys.argv[2])):
    database.execute("UPDATE t SET n = n + 1 WHERE rowid IN (1, ?)", [100 + number * 37 % 1900])
print(*database.execute("SELECT sum(n), (SELECT * FROM pragma_integrity_check) FROM t").fetchone(), flush=True)
os._exit(0)
"""
FILL = """CREATE TABLE t AS WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c LIMIT 2000)
SELECT 0 AS n, randomblob(100) FROM c; PRAGMA journal_mode = WAL"""


def test_a_wal_costs_the_nodes_only_its_changed_bytes(cluster, host, standby, take_over) -> None:
    def stored(sql: str) -> int:
        return cluster.leader().request("POST", f"/db/{owner.volume}/v1/query", {"sql": sql}).json()["rows"][0][0]

    first = host()
    first.python(CHANGE_ROWS, FILL, 0)
    owner = standby(lease_ms=SHORT_LEASE_MS)
    blocks = stored("SELECT count(*) FROM contents")
    # Two checkpoints, and 80 frames after them.
    assert first.python(CHANGE_ROWS, "PRAGMA wal_autocheckpoint = 100", 140) == "280 ok\n"
    assert stored("SELECT count(*) FROM contents") <= blocks + 2
    assert 0 < stored("SELECT sum(length(changes)) FROM edits") < 80 * 4096 / 5
    first.stop()
    assert owner.wait_owner().python(CHANGE_ROWS, "", 10) == "300 ok\n"
    assert take_over(owner).python(CHANGE_ROWS, "", 0) == "300 ok\n"
