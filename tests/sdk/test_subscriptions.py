"""subscribe(), live() and undo() of the clients in clients/: every transaction arrives once and in order, whatever
happens to the node in use."""

import contextlib
import socket
from collections.abc import Callable, Iterator
from pathlib import Path

import processes
import pytest
import workers
from relay import Relay
from test_clients import NOWHERE
from workers import Failed, Worker

Connect = Callable[..., Worker]
FILL = "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT 3000) INSERT INTO {} SELECT i, {} FROM n"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[processes.Cluster]:
    started = processes.Cluster(tmp_path_factory.mktemp("subscriptions"))
    try:
        yield started.start()
    finally:
        started.close()


@pytest.fixture
def table(cluster: processes.Cluster, request: pytest.FixtureRequest) -> str:
    """A new table, which is the only one with a history."""
    name = "".join(each if each.isalnum() else "_" for each in request.node.name)
    columns = getattr(request, "param", "id INTEGER PRIMARY KEY, note TEXT")
    cluster.wait_writable(cluster.leader(), f"CREATE TABLE IF NOT EXISTS {name} ({columns})")
    response = cluster.leader().request("PUT", "/v1/history", {"tables": [name]})
    assert response.status_code == 200, response.text
    return name


def take(client: Worker, kind: str) -> dict:
    """The next event, apart from progress marks, is of this kind."""
    while (event := client.call("take"))["type"] != kind:
        assert event["type"] == "progress", event
    return event


def node_in_use(cluster: processes.Cluster, client: Worker) -> processes.Node:
    """The node to which the client's process has its one connection."""
    def find() -> processes.Node | None:
        sockets = set()
        for file in Path(f"/proc/{client.pid}/fd").iterdir():
            with contextlib.suppress(FileNotFoundError):
                sockets.add(str(file.readlink()))
        lines = [line.split() for line in Path("/proc/net/tcp").read_text().splitlines()[1:]]
        peers = {line[2] for line in lines if line[3] == "01" and f"socket:[{line[9]}]" in sockets}
        used = [node for node in cluster
                if f"{socket.inet_aton(node.address)[::-1].hex()}:{node.http_port:04x}".upper() in peers]
        return used[0] if len(used) == 1 else None
    node = processes.wait_until(find, processes.PATIENCE_S)
    assert node, "the client has no connection, or several"
    return node


def insert(cluster: processes.Cluster, node: processes.Node, table: str, number: int) -> None:
    """One transaction with two rows. Sending it again changes nothing."""
    cluster.wait_writable(node, f"INSERT OR IGNORE INTO {table} (id) VALUES ({number}), (-{number})")


def take_inserts(client: Worker, *numbers: int) -> None:
    for number in numbers:
        assert sorted(change["key"]["id"] for change in take(client, "transaction")["changes"]) == [-number, number]


@pytest.mark.parametrize("fault", ["kill", "pause"])
def test_a_subscriber_misses_nothing_when_its_node_fails(
        cluster: processes.Cluster, connect: Connect, table: str, fault: str) -> None:
    client = connect([node.url for node in cluster], attempt_timeout_s=1 if fault == "pause" else 10)
    client.call("subscribe", {"tables": table, "silence_s": 0.5 if fault == "pause" else 60})
    take(client, "progress")
    used = node_in_use(cluster, client)
    for number in (1, 2):
        insert(cluster, used, table, number)
    take_inserts(client, 1)
    getattr(used, fault)()
    try:
        for number in (3, 4):
            insert(cluster, cluster.others(used)[0], table, number)
        take_inserts(client, 2, 3, 4)
    finally:
        used.resume() if fault == "pause" else cluster.start_node(used)
        cluster.wait_ready()


def test_a_live_query_continues_on_another_node(cluster: processes.Cluster, connect: Connect, table: str) -> None:
    client = connect([node.url for node in cluster], consistency="local")
    cluster.wait_settled()
    client.call("live", f"SELECT count(*) AS real, x'ff' AS base64 FROM {table} WHERE id > ?", [0])
    assert client.call("take") == [{"real": 0, "base64": "bytes ff"}]
    used = node_in_use(cluster, client)
    used.kill()
    try:
        following = client.begin("take")
        node_in_use(cluster, client)
        insert(cluster, cluster.others(used)[0], table, 1)
        assert following.result(workers.CALL_TIMEOUT_S) == [{"real": 1, "base64": "bytes ff"}]
    finally:
        cluster.start_node(used)
        cluster.wait_ready()


def test_rows_that_are_cut_off_begin_again(cluster: processes.Cluster, connect: Connect, table: str) -> None:
    node = cluster["n1"]
    node.must_write(FILL.format(table, "hex(zeroblob(200))"))
    client = connect([Relay(node, response_bytes=900_000).url])
    client.call("subscribe", {"tables": [table], "filters": {"id": ["gt.10", "lte.2990"]}, "rows": True})
    numbers = []
    while (event := client.call("take"))["type"] == "rows":
        numbers = ([] if event["first"] else numbers) + [each["row"]["id"] for each in event["rows"]]
    assert numbers == list(range(11, 2991))
    node.must_write(f"UPDATE {table} SET note = 'new' WHERE id IN (10, 11)")
    assert [change["after"] for change in take(client, "transaction")["changes"]] == [{"id": 11, "note": "new"}]


def test_a_transaction_that_is_cut_off_arrives_whole(cluster: processes.Cluster, connect: Connect, table: str) -> None:
    node = cluster["n2"]
    after = node.must_write(f"INSERT INTO {table} VALUES (-1, 'before')")["index"]
    node.must_write(f"INSERT INTO {table} VALUES (0, 'first')")
    node.must_write(FILL.format(table, "'ü€𝄞' || char(10, 8232)"))
    client = connect([Relay(node, response_bytes=100_000).url])
    client.call("subscribe", {"after": after, "rows": True})
    assert take(client, "transaction")["changes"][0]["after"]["note"] == "first"
    assert [change["after"]["note"] for change in take(client, "transaction")["changes"]] == ["ü€𝄞\n\u2028"] * 3000


@pytest.mark.parametrize("table", ['"integer" INTEGER PRIMARY KEY, base64 TEXT, "real", photo BLOB, more JSON'],
                         indirect=True, ids=["odd"])
def test_values_are_exact_in_events_and_undos(cluster: processes.Cluster, connect: Connect, table: str) -> None:
    client = connect([cluster["n3"].url])
    client.call("subscribe", {})
    take(client, "progress")
    key = {"integer": f"integer {2**53 + 1}"}
    row = {**key, "base64": "AA==", "real": "infinity", "photo": "bytes 00ff",
           "more": {"real": "no", "list": [f"integer {2**63 - 1}", None]}}
    written = client.call("execute", f"INSERT INTO {table} VALUES ({2**53 + 1}, 'AA==', 9e999, x'00ff', ?)",
                          [f'{{"real": "no", "list": [{2**63 - 1}, null]}}'])
    event = take(client, "transaction")
    [change] = event["changes"]
    assert (change["op"], change["key"], change["before"], change["after"]) == ("insert", key, None, row)
    assert event["transaction_id"] == written["transaction_id"]
    assert client.call("undo", event["transaction_id"], {"dry_run": True})["changes"][0]["before"] == row
    client.call("execute", f"UPDATE {table} SET photo = NULL")
    with pytest.raises(Failed, match="undo_conflict") as failure:
        client.call("undo", event["transaction_id"], {})
    assert [conflict["key"] for conflict in failure.value.members["conflicts"]] == [key]


def test_an_undo_whose_response_is_lost_happens_once(cluster: processes.Cluster, connect: Connect, table: str) -> None:
    node = cluster["n1"]
    node.must_write(f"INSERT INTO {table} VALUES (1, 'a'), (2, 'b')")
    mistake = node.must_write(f"DELETE FROM {table}")
    node.must_write(f"INSERT INTO {table} VALUES (2, 'taken')")
    client = connect([Relay(node, response_bytes=0).url])
    undo = client.call("undo", mistake["transaction_id"], {"index": mistake["index"], "skip_conflicts": True})
    assert (undo["changes_total"], undo["conflicts_total"]) == (1, 1)
    assert node.rows(f"SELECT * FROM {table}") == [[1, "a"], [2, "taken"]]


def test_what_no_retry_can_change_is_raised(cluster: processes.Cluster, connect: Connect, table: str) -> None:
    client = connect([node.url for node in cluster])
    client.call("subscribe", {"tables": table, "after": 1})
    with pytest.raises(Failed, match="history_gone") as failure:
        client.call("take")
    client.call("subscribe", {"tables": table, "after": failure.value.members["oldest_index"]})
    take(client, "progress")
    assert cluster.leader().request("PUT", "/v1/history", {"tables": []}).status_code == 200
    with pytest.raises(Failed, match="history_off"):
        take(client, "transaction")
    lost = connect([NOWHERE], timeout_s=0.2)
    lost.call("subscribe", {})
    with pytest.raises(Failed, match="connection_failed"):
        lost.call("take")


def test_closing_ends_a_loop_that_waits(cluster: processes.Cluster, connect: Connect, table: str) -> None:
    client = connect([cluster["n1"].url])
    client.call("live", f"SELECT id FROM {table}", [])
    assert client.call("take") == []
    waiting = client.begin("take")
    client.call("query", "SELECT 1")
    client.call("unsubscribe")
    assert waiting.result(workers.CALL_TIMEOUT_S) is None
    assert client.call("take") is None
