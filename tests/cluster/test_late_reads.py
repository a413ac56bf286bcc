"""Reads that something gets in the way of."""

import concurrent.futures

import requests

TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, value)"
ROW = "INSERT INTO item VALUES (1, 1)"


def test_a_read_that_no_follower_confirms_ends_at_its_timeout(make_cluster):
    cluster = make_cluster(3, flags=["--election-timeout-ms", "5000"])
    leader = cluster.leader()
    leader.must_write(TABLE)
    followers = cluster.others(leader)
    for node in followers:
        node.pause()
    try:
        response = requests.post(leader.url + "/v1/query", json={"sql": "SELECT 1", "timeout_ms": 100}, timeout=30)
    finally:
        for node in followers:
            node.resume()
    # Otherwise, the server would give up on the database after another second.
    assert response.json()["detail"] == "No leader confirmed the read before the deadline."


def test_rows_can_be_read_while_columns_come_and_go(make_cluster):
    node = make_cluster(3).leader()
    node.must_write(TABLE, ROW)

    def migrate():
        for _ in range(40):
            for change in ("ADD COLUMN x", "DROP COLUMN x"):
                node.must_write("ALTER TABLE item " + change)
                # Changes without a pause could overtake every attempt.
                for _ in range(5):
                    node.rows("SELECT 1")

    def read(migration):
        with requests.Session() as session:
            while not migration.done():
                response = session.get(node.url + "/v1/tables/item/rows/1", timeout=30)
                assert response.status_code == 200, response.text

    with concurrent.futures.ThreadPoolExecutor(5) as pool:
        migration = pool.submit(migrate)
        for each in [pool.submit(read, migration) for _ in range(4)] + [migration]:
            each.result()


def test_a_row_that_is_late_can_be_asked_for_again(make_cluster):
    node = make_cluster(3).leader()
    node.must_write(TABLE, "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200000) "
                           "INSERT INTO item SELECT i, random() FROM n")
    response = requests.get(node.url + "/v1/tables/item/rows?order=value&consistency=local&timeout_ms=3", timeout=30)
    assert (response.json()["code"], response.json()["retryable"]) == ("deadline_exceeded", True)
