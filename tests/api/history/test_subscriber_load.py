"""Large rows and slow filters: subscribers stay within their memory, and nobody else waits for them.

QUORATE_LARGE_EVERY=1 sends the large rows to all 1,000 subscribers, not to every fifth. With -s, the tests print what
they measure.
"""

import concurrent.futures
import contextlib
import os
import pathlib
import re
import resource
import selectors
import socket
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator

import requests
from conftest import Server
from event_stream import EventStream
from feeds import caught_up, keep_history, live, metric, page
from shape_client import Shape
from webhook_receiver import Receiver

from tests.harness.events import memory_bytes
from tests.harness.waiting import eventually

MIB = 1 << 20
BUDGET = 128 * MIB
ROW_BYTES = 10_000_000
LARGE_EVERY = int(os.environ.get("QUORATE_LARGE_EVERY", "5"))
PATIENCE_S = 600
PATIENT = ("--statement-time-ms", 600_000, "--default-timeout-ms", 120_000, "--stream-write-timeout-ms", 600_000)
END = b"the-last-row"
LAST_CHUNK = b"\r\n0\r\n\r\n"
TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, body TEXT)"


def start(make_server: Callable[..., Server], *flags: object) -> Server:
    server = make_server(*flags)
    server.must_write(TABLE)
    keep_history(server)
    return server


def insert_zeros(server: Server, key: int, size: int) -> None:
    server.must_write(f"INSERT INTO item VALUES ({key}, hex(zeroblob({size // 2})))")


class Reader:
    """Counts the bytes of a response until it has seen `end`, and keeps none of them."""

    def __init__(self, server: Server, path: str, params: dict[str, str], end: bytes, least: int) -> None:
        self.target = path + "?" + urllib.parse.urlencode(params)
        self.end, self.least, self.size, self.tail = end, least, 0, b""
        accept = "text/event-stream" if end == END else "application/json"
        self.socket = socket.create_connection((server.host, server.port))
        self.socket.sendall(f"GET {self.target} HTTP/1.1\r\nHost: localhost\r\nAccept: {accept}\r\n\r\n".encode())

    def read(self, buffer: bytearray) -> bool:
        count = self.socket.recv_into(buffer)
        assert count, f"{self.target} was ended after {self.size} bytes: {self.tail!r}"
        assert self.size or buffer.startswith(b"HTTP/1.1 200"), bytes(buffer[:min(count, 1000)])
        self.size += count
        self.tail = (self.tail + buffer[max(0, count - 2000):count])[-2000:]
        return self.end in self.tail


def read_all(readers: list[Reader]) -> None:
    buffer = bytearray(MIB)
    deadline = time.monotonic() + PATIENCE_S
    with selectors.DefaultSelector() as selector:
        for reader in readers:
            selector.register(reader.socket, selectors.EVENT_READ, reader)
        while selector.get_map():
            assert time.monotonic() < deadline, [key.data.target for key in selector.get_map().values()][:5]
            for key, _ in selector.select(1):
                if key.data.read(buffer):
                    assert key.data.size >= key.data.least, key.data.target
                    selector.unregister(key.fileobj)


@contextlib.contextmanager
def watched(server: Server) -> Iterator[list[float]]:
    """Asks for /healthz and for the subscribers' memory all the while. Yields the samples of that memory."""
    is_done = threading.Event()
    times: list[float] = []
    counted: list[float] = []

    def watch() -> None:
        with requests.Session() as session:
            while not is_done.wait(0.05):
                response = session.get(server.url + "/healthz", timeout=PATIENCE_S)
                assert response.status_code == 200
                times.append(response.elapsed.total_seconds() * 1000)
                text = session.get(server.url + "/metrics", timeout=PATIENCE_S).text
                counted.append(float(re.findall(r"^quorate_subscriber_memory_bytes (\S+)", text, re.MULTILINE)[0]))

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        watching = pool.submit(watch)
        try:
            yield counted
            eventually(lambda: bool(counted) or watching.done())
        finally:
            is_done.set()
        watching.result()
    times.sort()
    print(f"/healthz: median {times[len(times) // 2]:.0f} ms, slowest {times[-1]:.0f} ms of {len(times)};"
          f" counted {max(counted) / MIB:.0f} MiB; peak of the process {peak_bytes(server) / MIB:.0f} MiB")


def peak_bytes(server: Server) -> int:
    return memory_bytes(server, "VmHWM")


def ticks(server: Server, thread: str) -> int:
    """The processor time of the threads with this name."""
    total = 0
    for path in pathlib.Path(f"/proc/{server.process.pid}/task").glob("*/stat"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            name, _, rest = path.read_text().partition("(")[2].rpartition(")")
            total += sum(map(int, rest.split()[11:13])) if name == thread else 0
    return total


def subscribe(server: Server, number: int) -> Reader:
    is_large = number // 10 % LARGE_EVERY == 0
    above, least = (0, 2 * ROW_BYTES) if is_large else (2, 0)
    if number % 10 < 6:
        return Reader(server, "/v1/changes", {"tables": "item", "id": f"gt.{above}"}, END, least)
    if number % 10 < 9:
        shape = Shape(server, "item", where=f"id > {above} AND id < {1000 + number}").synced()
        params = {**shape.parameters, **shape.position, "live": "true", "live_sse": "true"}
        return Reader(server, "/v1/shape", params, END, least)
    return Reader(server, "/v1/live", {"sql": "SELECT substr(body, 1, 1e6) FROM item ORDER BY id DESC LIMIT 1"}, END, 0)


def test_a_thousand_subscribers_get_large_rows_within_their_memory(make_server):
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(most_files, 65_536), most_files))
    server = start(make_server, *PATIENT, "--webhook-hosts", "127.0.0.1", "--webhook-timeout-ms", 600_000)
    with contextlib.ExitStack() as stack:
        receiver = stack.enter_context(Receiver())
        secrets = [server.put(f"/v1/webhooks/w{n}", {"url": f"{receiver.url}/{n}"}).json()["secret"] for n in range(4)]
        readers = [subscribe(server, number) for number in range(1000)]
        for reader in readers:
            stack.enter_context(reader.socket)
        eventually(lambda: metric(server, "quorate_subscribers") == 1000)
        with watched(server) as counted, concurrent.futures.ThreadPoolExecutor(1) as pool:
            reading = pool.submit(read_all, readers)
            for key in (1, 2):
                insert_zeros(server, key, ROW_BYTES)
            server.must_write(("INSERT INTO item VALUES (3, ?)", [END.decode()]))
            reading.result()
            receiver.wait_accepted(12)
        assert metric(server, "quorate_subscribers") == 1000
    assert max(counted) <= BUDGET and peak_bytes(server) < 1024 * MIB
    for number, secret in enumerate(secrets):
        messages = [message for message in receiver.accepted if message.path == f"/{number}"]
        assert [message.keys for message in messages] == [[1], [2], [3]] and messages[0].is_signed_by(secret)
    eventually(lambda: metric(server, "quorate_subscriber_memory_bytes") < MIB)


def test_readers_of_old_and_current_large_rows_stay_within_the_memory(make_server):
    server = start(make_server, *PATIENT)
    shape = Shape(server, "item").synced()
    positions = [page(server)["next"]]
    for key in (1, 2, 3):
        insert_zeros(server, key, ROW_BYTES)
        positions.append(str(server.position()[1]))
    asked = [("/v1/changes", {"after": positions[number % 3], "wait_ms": "120000"}) for number in range(24)]
    asked += [("/v1/shape", {**shape.parameters, **shape.position})] * 6
    asked += [("/v1/changes", {"tables": "item", "rows": "true", "id": "eq.1"})] * 10
    asked += [("/v1/shape", {"table": "item", "offset": "-1", "where": "id = 2"})] * 10
    with contextlib.ExitStack() as stack, watched(server) as counted:
        readers = [Reader(server, path, params, LAST_CHUNK, ROW_BYTES) for path, params in asked]
        for reader in readers:
            stack.enter_context(reader.socket)
        read_all(readers)
    assert max(counted) <= BUDGET and peak_bytes(server) < 1024 * MIB
    assert page(server, after=positions[1])["events"][0]["changes"][0]["after"] == {"id": 2, "body": "0" * ROW_BYTES}
    assert [row["body"] for row in shape.synced().rows.values()] == ["0" * ROW_BYTES] * 3


def test_rows_that_are_larger_than_the_memory_arrive_in_every_form(make_server):
    server = start(make_server, "--max-subscriber-memory-bytes", MIB)
    first = page(server)["next"]
    shapes = [Shape(server, "item", **more).synced() for more in ({}, {"replica": "full"}, {"where": "id < 2"})]
    server.must_write("INSERT INTO item VALUES (0, ''), (1, hex(zeroblob(600000)))",
                      "UPDATE item SET id = 2 WHERE id = 1", "UPDATE item SET body = body || 'x'")
    body = "0" * 1_200_000
    assert [shape.synced().ids() for shape in shapes] == [[0, 2], [0, 2], [0]]
    assert shapes[0].rows == shapes[1].rows == Shape(server, "item").synced().rows
    [event] = page(server, after=first)["events"]
    assert [change["after"]["body"] for change in event["changes"]] == ["", body, body, "x", body + "x"]
    [event] = page(server, after=first, tables="item", id="eq.1", integers="string")["events"]
    assert [(change["op"], change["key"]) for change in event["changes"]] == [
        ("insert", {"id": "1"}), ("delete", {"id": "1"})]


def test_many_like_filters_run_off_the_threads_that_serve_connections(make_server):
    server = start(make_server, *PATIENT)
    filters = [("tables", "item")] + [("body", "like.*x*")] * 301
    with contextlib.ExitStack() as stack:
        feeds = [stack.enter_context(EventStream(server.url + "/v1/changes", filters)) for _ in range(4)]
        assert [next(feed)["type"] for feed in feeds] == ["progress"] * 4
        with watched(server):
            server.must_write("INSERT INTO item VALUES (1, hex(zeroblob(500000)) || 'x')")
            assert [feed.take()["changes"][0]["key"] for feed in feeds] == [{"id": 1}] * 4
        assert ticks(server, "changes-heavy") > 0


def endless_feed(server: Server) -> EventStream:
    """Its filters take minutes for a text of zeros that ends with x."""
    pattern = "like.*" + "0" * 2000 + "x"
    feed = EventStream(server.url + "/v1/changes", [("tables", "item")] + [("body", pattern)] * 3)
    assert next(feed)["type"] == "progress"
    return feed


def test_nobody_waits_for_a_filter_that_does_not_end(make_server):
    server = start(make_server, *PATIENT)
    shape = Shape(server, "item", where="body LIKE '%x'").synced()
    with contextlib.ExitStack() as stack:
        slow = [stack.enter_context(endless_feed(server)) for _ in range(4)]
        plain = stack.enter_context(caught_up(server, tables="item", body="like.*x"))
        count = stack.enter_context(live(server, "SELECT count(*) FROM item"))
        assert count.take()["rows"] == [[0]]
        server.must_write("INSERT INTO item VALUES (1, hex(zeroblob(1000000)) || 'x')")
        eventually(lambda: ticks(server, "changes-heavy") > 0)
        assert server.get("/healthz").status_code == 200
        assert (len(plain.take()["changes"]), count.take()["rows"], shape.synced().ids()) == (1, [[1]], [1])
        assert server.stop() == 0 and "not finished in time" not in server.log()
        assert [feed.take()["code"] for feed in slow] == ["shutting_down"] * 4


def test_a_filter_has_the_time_limit_of_a_statement(make_server):
    server = start(make_server, "--statement-time-ms", 1500)
    with endless_feed(server) as feed:
        server.must_write("INSERT INTO item VALUES (1, hex(zeroblob(500000)) || 'x')")
        error = feed.take()
    assert (error["code"], error["retryable"]) == ("statement_timeout", False) and "filters" in error["detail"]
