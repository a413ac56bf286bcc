"""Every process finds the database that has a name now, whichever process has created or deleted it."""

import concurrent.futures
from collections.abc import Callable
from typing import Any

import requests
from processes import PATIENT, Cluster, Node

from tests.harness.events import wait_unread

ROUNDS = 3


def replace(node: Node, value: int) -> None:
    assert node.request("DELETE", "/v1/databases/shop").status_code in (204, 404)
    assert node.request("PUT", "/v1/databases/shop", {}).status_code == 201
    statements = [{"sql": "CREATE TABLE t (a)"}, {"sql": f"INSERT INTO t VALUES ({value})"}]
    assert node.request("POST", "/db/shop/v1/transactions", {"statements": statements}).status_code == 200


def post(node: Node, path: str, body: dict[str, Any]) -> Any:
    response = requests.post(f"{node.url}/db/shop{path}", json=body, timeout=60)
    assert response.status_code == 200, response.text
    return response.json()


def by_query(node: Node) -> int:
    return post(node, "/v1/query", {"sql": "SELECT a FROM t"})["rows"][0][0]


def by_libsql(node: Node) -> int:
    result = post(node, "/v2/pipeline", {"requests": [{"type": "execute", "stmt": {"sql": "SELECT a FROM t"}}]})[
        "results"
    ][0]
    assert result["type"] == "ok", result
    return int(result["response"]["result"]["rows"][0][0]["value"])


def test_a_node_that_lags_and_a_witness_find_the_present_database(make_cluster: Callable[..., Cluster]) -> None:
    cluster = make_cluster(flags=PATIENT)
    witness = cluster.add_witness()
    witness.start(witness.command("--join", cluster["n1"].peer, *PATIENT))
    cluster.wait_ready(witness)
    leader = cluster.wait_leader("n1")
    lagging = cluster["n3"]
    replace(leader, 0)
    for value in range(1, ROUNDS + 1):
        assert by_query(lagging) == by_query(witness) == value - 1
        with concurrent.futures.ThreadPoolExecutor() as pool:
            lagging.pause()
            try:
                replace(leader, value)
                # These wait in its socket, and reach it together with the entries that it has missed.
                reads = [pool.submit(read, lagging) for read in (by_query, by_libsql)]
                wait_unread(lagging.http_port, len(reads))
            finally:
                lagging.resume()
            assert [read.result() for read in reads] == [value] * 2
    for node in (lagging, witness):
        lines = requests.post(
            node.url + "/db/shop/v1/transactions",
            data='{"statements":[{"sql":"SELECT 1"}]}\n',
            headers={"Content-Type": "application/x-ndjson"},
            timeout=60,
        )
        assert '"applied":1' in lines.text
    assert witness.request("DELETE", "/v1/databases/shop").status_code == 204
    for node in (lagging, witness):
        assert node.request("GET", "/db/shop/v1/tables").json()["reason"] == "unknown_database"
