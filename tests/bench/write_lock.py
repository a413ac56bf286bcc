"""Measures libSQL transactions over several requests on three processes: many clients on one row, without a retry
loop, and one long transaction."""

import argparse
import concurrent.futures
import http.client
import json
import sys
import time
import urllib.parse

from tests.bench.running import TIMEOUT_S, running_cluster, write

SECONDS = 5
CLIENTS = (1, 8, 32)
LENGTHS = (30, 300, 3000)
ROUNDS = 9


class RefusedError(Exception):
    pass


class Connection:
    def __init__(self, url: str) -> None:
        self.http = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=TIMEOUT_S)
        self.baton: str | None = None
        self.bytes = 0

    def run(self, sql: str) -> list[list[dict[str, str]]]:
        sent = json.dumps({"baton": self.baton, "requests": [{"type": "execute", "stmt": {"sql": sql}}]}).encode()
        self.http.request("POST", "/v2/pipeline", sent, {"Content-Type": "application/json"})
        received = self.http.getresponse().read()
        self.bytes += len(sent) + len(received)
        answer = json.loads(received)
        self.baton = answer["baton"]
        [result] = answer["results"]
        if result["type"] != "ok":
            raise RefusedError(result["error"]["message"])
        rows: list[list[dict[str, str]]] = result["response"]["result"]["rows"]
        return rows


def add_until(url: str, end: float) -> tuple[int, int]:
    """Returns how many transactions have committed, and how many have failed."""
    connection = Connection(url)
    committed = failed = 0
    while time.monotonic() < end:
        try:
            connection.run("BEGIN IMMEDIATE")
            value = int(connection.run("SELECT value FROM hot")[0][0]["value"])
            connection.run(f"UPDATE hot SET value = {value + 1}")
            connection.run("INSERT INTO item (text) VALUES ('added')")
            connection.run("SELECT max(id) FROM item")
            connection.run("COMMIT")
            committed += 1
        except RefusedError:
            connection.run("ROLLBACK")
            failed += 1
    return committed, failed


def measure_clients(urls: list[str]) -> None:
    print("| clients | transactions/s | failed |\n|--:|--:|--:|")
    for clients in CLIENTS:
        write(urls[0], "UPDATE hot SET value = 0")
        began = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(clients) as pool:
            counts = list(pool.map(add_until, (urls * clients)[:clients], [began + SECONDS] * clients))
        seconds = time.monotonic() - began
        committed, failed = (sum(column) for column in zip(*counts, strict=True))
        if int(Connection(urls[0]).run("SELECT value FROM hot")[0][0]["value"]) != committed:
            sys.exit("An update was lost or made twice.")
        print(f"| {clients} | {committed / seconds:.0f} | {failed} of {committed + failed:,} |", flush=True)


def run_length(url: str, length: int) -> tuple[float, int]:
    """Returns the seconds and the bytes of one transaction."""
    connection = Connection(url)
    began = time.monotonic()
    for sql in ("BEGIN IMMEDIATE", *(f"INSERT INTO item (text) VALUES ('{i}')" for i in range(length)), "COMMIT"):
        connection.run(sql)
    return time.monotonic() - began, connection.bytes


def measure_lengths(url: str) -> None:
    print(f"\n| statements | time, median of {ROUNDS} | bytes both ways |\n|--:|--:|--:|")
    rounds = [[run_length(url, length) for length in LENGTHS] for _ in range(ROUNDS)]
    for length, runs in zip(LENGTHS, zip(*rounds, strict=True), strict=True):
        seconds, sent = sorted(runs)[ROUNDS // 2]
        print(f"| {length:,} | {seconds * 1000:,.0f} ms | {sent:,} |", flush=True)


def main() -> None:
    argparse.ArgumentParser(prog="./dev bench write-lock", description=__doc__).parse_args()
    with running_cluster() as cluster:
        urls = [host.url for host in cluster.hosts]
        write(urls[0], "CREATE TABLE hot AS SELECT 0 AS value")
        write(urls[0], "CREATE TABLE item (id INTEGER PRIMARY KEY, text TEXT)")
        measure_clients(urls)
        measure_lengths(urls[-1])


if __name__ == "__main__":
    main()
