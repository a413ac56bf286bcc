"""The databases of a node share one budget each of threads, memory and disk. `./dev bench databases` measures latency.

QUORATE_TEST_BUSY_DATABASES=200 runs the tests of many databases at their full size, with the default number open.
"""

import concurrent.futures
import contextlib
import os
import pathlib
import select
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

import pytest
import requests
from conftest import BINARY, Server, assert_problem
from raw_http import Connection, post
from tenants import create, must, send
from test_full_disk import fill_up, wait_for
from test_hostile_clients import ENDLESS, ENDLESS_READ, MIB

from tests.harness.events import memory_bytes

MakeServer = Callable[..., Server]
BUSY = int(os.environ.get("QUORATE_TEST_BUSY_DATABASES", "18"))
OPEN = ("--open-databases", BUSY * 72 // 200)
PATIENT = ("--default-timeout-ms", 120_000, "--statement-time-ms", 120_000)
ONE_NODE = ("--db", "n1/data.db", *PATIENT)
SMALL_MEMORY = ("--max-result-memory-bytes", "64MiB", "--max-result-bytes", "16MiB")


def blobs(count: int, size: int = 100_000, function: str = "randomblob") -> str:
    return f"INSERT INTO t (v) {ENDLESS} SELECT {function}({size}) FROM n LIMIT {count}"


def run(server: Server, name: str, sql: str, route: str = "", **more: Any) -> requests.Response:
    body = {"statements": [{"sql": sql}]}
    return requests.post(f"{server.url}/db/{name}/v1/transactions{route}", json=body, timeout=150, **more)


def value(server: Server, name: str, sql: str = "SELECT count(*) FROM t") -> Any:
    return must(server.post(f"/db/{name}/v1/query", {"sql": sql}))["rows"][0][0]


def create_many(server: Server, count: int) -> list[str]:
    return [create(server, f"d{number}")["name"] for number in range(count)]


def run_everywhere(server: Server, names: list[str], sql: str, route: str = "") -> dict[str, requests.Response]:
    with concurrent.futures.ThreadPoolExecutor(len(names)) as clients:
        return dict(zip(names, clients.map(lambda name: run(server, name, sql, route), names), strict=True))


@contextlib.contextmanager
def flood(server: Server, count: int, request: str | bytes) -> Iterator[Callable[[], int]]:
    """Sends the request on so many connections. Yields a function that counts those with a response."""
    with contextlib.ExitStack() as stack:
        responses = select.poll()
        for _ in range(count):
            connection = stack.enter_context(Connection(server, 60))
            connection.send(request)
            responses.register(connection.socket, select.POLLIN)
        yield lambda: len(responses.poll(0))


def priorities(server: Server) -> set[int]:
    found = set()
    for thread in pathlib.Path(f"/proc/{server.process.pid}/task").iterdir():
        with contextlib.suppress(ProcessLookupError):
            found.add(os.getpriority(os.PRIO_PROCESS, int(thread.name)))
    return found


@pytest.fixture
def disk(tmp_path: pathlib.Path) -> Iterator[pathlib.Path]:
    """32 MiB for the node of 18 databases."""
    folder = tmp_path / "data" / "n1"
    folder.mkdir(parents=True)
    command = ["mount", "-t", "tmpfs", "-o", f"size={28 + BUSY // 4}m", "tmpfs", folder]
    if subprocess.run(command, check=False).returncode != 0:
        pytest.skip("a small file system cannot be mounted here")
    yield folder
    subprocess.run(["umount", "--lazy", folder], check=True)


def test_a_query_does_not_wait_behind_those_of_another_database(make_server: MakeServer) -> None:
    server = make_server(*ONE_NODE, "--reader-threads", 2, "--shutdown-timeout-ms", 100)
    loud, quiet = create_many(server, 2)
    with flood(server, 500, post(f"/db/{loud}/v1/query", {"sql": ENDLESS_READ})) as answered:
        wait_for(answered, server)
        assert value(server, quiet) == 0
        server.wait_ready()
        # In one queue, both would start after all 500, of which only 66 can be running.
        assert answered() < 400
        assert len(priorities(server)) == 1
        assert value(server, quiet, f"{ENDLESS} SELECT count(*) FROM (SELECT i FROM n LIMIT 300000)") == 300_000


def test_long_writes_keep_their_priority(make_server: MakeServer) -> None:
    server = make_server(*ONE_NODE, "--shutdown-timeout-ms", 100)
    quiet, *others = create_many(server, 7)
    with contextlib.ExitStack() as stack:
        for name in others:
            request = post(f"/db/{name}/v1/transactions", {"statements": [{"sql": ENDLESS_READ}]})
            stack.enter_context(flood(server, 1, request))
        for _ in range(10):
            must(run(server, quiet, blobs(1)))
        assert len(priorities(server)) == 1


@pytest.mark.parametrize("loud", ["main", "d1"])
def test_a_database_that_exhausts_a_limit_leaves_others_room(make_server: MakeServer, loud: str) -> None:
    server = make_server(*ONE_NODE, "--max-queue-transactions", 16, "--max-streams", 10, "--max-body-bytes", "1MiB",
                         "--max-body-memory-bytes", "4MiB", "--busy-write-time-ms", 100_000,
                         "--shutdown-timeout-ms", 100)
    # Two databases may be counted in the same bucket.
    ids = {"main": 0, **{name: int(create(server, name)["id"], 16) for name in ("d1", "d2", "d3")}}
    quiet = next(name for name in ("d2", "d3") if (ids[name] - ids[loud]) % 1024)

    unfinished = post(f"/db/{loud}/v1/query", {"sql": "SELECT 1" + " " * 200_000})[:-1]
    with flood(server, 17, unfinished) as refused:
        wait_for(refused, server)
        assert value(server, quiet, "SELECT 1" + " " * 400_000) == 1

    with contextlib.ExitStack() as stack:
        def stream(name: str) -> int:
            return stack.enter_context(requests.post(
                f"{server.url}/db/{name}/v1/query", json={"sql": f"{ENDLESS} SELECT zeroblob(100000) FROM n"},
                headers={"Accept": "application/x-ndjson"}, stream=True, timeout=60)).status_code
        assert [stream(name) for name in [*[loud] * 10, quiet]] == [*[200] * 9, 429, 200]

    with flood(server, 17, post(f"/db/{loud}/v1/transactions", {"statements": [{"sql": ENDLESS_READ}]})) as refused:
        wait_for(refused, server)
        must(run(server, quiet, blobs(1)))
        assert refused() == 1


def test_open_transactions_spill_to_disk(make_server: MakeServer) -> None:
    server = make_server(*ONE_NODE, *SMALL_MEMORY)
    names = create_many(server, 12)
    before = memory_bytes(server, "VmRSS")
    opened = run_everywhere(server, names, blobs(300, function="zeroblob"), "/interactive")
    states = {name: must(response)["state"] for name, response in opened.items()}
    assert memory_bytes(server, "VmHWM") - before < 64 * MIB
    must(server.post("/db/d0/v1/transactions/interactive", {"state": states["d0"], "commit": True}))
    assert value(server, "d0", "SELECT count(*) FROM t WHERE v = zeroblob(100000)") == 300
    assert value(server, "d1") == 0


def test_busy_databases_keep_within_the_memory_budget(make_server: MakeServer) -> None:
    budget = (96 + BUSY) * MIB
    server = make_server(*ONE_NODE, "--max-result-memory-bytes", budget, "--max-result-bytes", "16MiB")
    names = create_many(server, BUSY)
    before = memory_bytes(server, "VmRSS")
    for sql in (blobs(1_500, 2_000, "zeroblob"), "UPDATE t SET v = zeroblob(1999)"):
        for response in run_everywhere(server, names, sql).values():
            must(response)
    assert {value(server, name, "SELECT sum(length(v)) FROM t") for name in names} == {1_500 * 1_999}
    assert memory_bytes(server, "VmHWM") - before < budget


@pytest.mark.parametrize("function", ["randomblob", "zeroblob"], ids=["large entries", "small entries"])
def test_no_two_commits_are_promised_the_same_space(disk: pathlib.Path, make_server: MakeServer, function: str) -> None:
    server = make_server(*ONE_NODE)
    responses = run_everywhere(server, create_many(server, BUSY), blobs(25, function=function))
    assert {response.status_code for response in responses.values()} == {200, 507}
    for name, response in responses.items():
        if not response.ok:
            assert_problem(response, 507, "disk_full", outcome="not_applied")
        assert value(server, name) == (25 if response.ok else 0)
    assert os.statvfs(disk).f_bavail > 0
    full = next(name for name, response in responses.items() if response.ok)
    wait_for(lambda: run(server, full, "DELETE FROM t").ok, server)


def test_closed_databases_can_be_read_without_a_free_byte(disk: pathlib.Path, make_server: MakeServer) -> None:
    server = make_server(*ONE_NODE, *OPEN)
    names = create_many(server, BUSY)
    for name in names:
        must(run(server, name, blobs(3, 10)))
    server.restart()
    with (disk / "filler").open("wb", buffering=0) as filler:
        fill_up(filler)
        assert {value(server, name) for name in names * 2} == {3}
    (disk / "filler").unlink()
    for name in reversed(names):
        wait_for(lambda name=name: run(server, name, blobs(1, 5_000)).ok, server)
    server.kill()
    server.start()
    assert {value(server, name) for name in names} == {4}


def test_kept_results_are_bounded_and_listed(make_server: MakeServer) -> None:
    server = make_server(*ONE_NODE)
    create(server, "shop")
    must(send(server, "PATCH", "/v1/databases/shop", json={"max_bytes": MIB}))

    def keyed(key: object, sql: str = "SELECT randomblob(900000)") -> requests.Response:
        return run(server, "shop", sql, headers={"Idempotency-Key": str(key)})

    responses = [keyed(number) for number in range(8)]
    assert [response.ok for response in responses] == [True] * 4 + [False] * 4
    server.restart()
    assert_problem(keyed("later"), 413, "limit_exceeded", reason="database_full")
    assert must(keyed(0))["results"] == responses[0].json()["results"]
    must(keyed("small", "INSERT INTO t (v) VALUES (1) RETURNING *"))
    must(run(server, "shop", "SELECT randomblob(900000)"))

    main, shop = must(server.get("/v1/databases?disk=true"))["databases"]
    assert main["disk_bytes"] > main["bytes"] and shop["bytes"] == 8192 and 3_600_000 < shop["disk_bytes"] < 9 * MIB
    assert must(server.get("/v1/databases/shop?disk=true"))["disk_bytes"] > 3_600_000
    assert_problem(server.get("/v1/databases?disk=1"), 400, "malformed_request")
    table = subprocess.check_output([BINARY, "db", "list", "--url", server.url], env=server.environment, text=True)
    assert next(line for line in table.splitlines() if "shop" in line).count("MiB") == 2

    must(send(server, "PATCH", "/v1/databases/shop", json={"max_bytes": 8 * MIB}))
    must(keyed("raised"))


def test_one_database_cannot_keep_all_connections(make_server: MakeServer) -> None:
    """Its clients come from the same address as all others, as they do behind a proxy."""
    server = make_server(*ONE_NODE, "--max-connections", 20, "--shutdown-timeout-ms", 100)
    loud, quiet = create_many(server, 2)
    waiting = post(f"/db/{loud}/v1/query", {"sql": "SELECT 1", "min_index": 10**12})

    def ask(connection: Connection, request: str | bytes) -> int:
        connection.send(request)
        return connection.response()[0]

    def query(name: str) -> str | bytes:
        return post(f"/db/{name}/v1/query", {"sql": "SELECT 1"})

    with contextlib.ExitStack() as stack:
        def connect() -> Connection:
            return stack.enter_context(Connection(server, 60))

        # More are refused than there are extra connections, and none of them closes.
        refusals = 0
        while refusals < 120:
            connection = connect()
            if ask(connection, query(loud)) == 503:
                refusals += 1
            else:
                connection.send(waiting)
        for _ in range(5):
            assert ask(connect(), "GET /readyz HTTP/1.1\r\nHost: x\r\n\r\n") == 200
            connection = connect()
            assert [ask(connection, query(quiet)) for _ in range(2)] == [200, 200]


def test_removed_segments_of_the_log_are_freed(make_server: MakeServer) -> None:
    server = make_server(*ONE_NODE, "--log-retain-bytes", "1MiB")
    names = create_many(server, 2)
    first = min(server.folder.rglob("*.segment"))

    def is_freed() -> bool:
        with contextlib.suppress(FileNotFoundError):
            files = [str(each.readlink()) for each in pathlib.Path(f"/proc/{server.process.pid}/fd").iterdir()]
            return not first.exists() and not any(first.name in file for file in files)
        return False

    for _ in range(3):
        for name in names:
            must(run(server, name, blobs(90)))
    wait_for(lambda: must(run(server, names[1], blobs(1))) and is_freed(), server)
    assert value(server, names[0], "SELECT count(DISTINCT substr(v, -16)) FROM t") == 270
