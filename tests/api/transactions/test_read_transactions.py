"""Many read-only transactions at once, each of which sees the moment of its first read."""

import pathlib

import requests
from hrana import execute, values

MOST_MOMENTS = 1_024
READ = execute("SELECT value FROM counter")
# Does not check each response against openapi.yaml: a moment is dropped after a minute.
SESSION = requests.Session()


def send(server, baton, *steps):
    """Returns the next baton, and the last request's value or the code of its error."""
    body = SESSION.post(server.url + "/v2/pipeline", json={"baton": baton, "requests": steps}, timeout=60).json()
    last = body["results"][-1]
    if last["type"] == "error":
        return body["baton"], last["error"]["code"]
    rows = values(last["response"]["result"]["rows"])
    return body["baton"], int(rows[0][0]) if rows else None


def begin(server):
    return send(server, None, execute("BEGIN TRANSACTION READONLY"), READ)


def count_up(server):
    server.must_write("UPDATE counter SET value = value + 1")


def test_past_the_limit_only_the_newcomer_loses_its_moment(make_server):
    server = make_server("--max-connections", "100", "--election-timeout-ms", "10000")
    server.must_write("CREATE TABLE counter AS SELECT 0 AS value")
    begun = []
    for number in range(MOST_MOMENTS + 3):
        begun.append(begin(server))
        if number % 50 == 0:
            count_up(server)
    count_up(server)
    seen = [send(server, baton, READ)[1] for baton, _ in begun]
    assert seen == [value for _, value in begun[:MOST_MOMENTS]] + ["SQLITE_BUSY"] * 3

    send(server, begun[0][0], execute("COMMIT"))
    baton, value = begin(server)
    count_up(server)
    assert send(server, baton, READ)[1] == value


def test_a_waiting_transaction_keeps_little_of_what_it_has_read(make_server):
    server = make_server("--election-timeout-ms", "10000")
    server.must_write("CREATE TABLE large AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n "
                      "WHERE i < 4000) SELECT zeroblob(3000) AS bytes FROM n")

    def resident_mib():
        return int(pathlib.Path(f"/proc/{server.process.pid}/statm").read_text().split()[1]) / 256

    before = resident_mib()
    for _ in range(40):
        scan = execute("SELECT sum(length(bytes)) FROM large")
        assert send(server, None, execute("BEGIN TRANSACTION READONLY"), scan)[1] == 12_000_000
    # Their caches would take 16 MiB each.
    assert resident_mib() - before < 200
