"""A request that crashes or stalls the leader is not sent to the next one. All others are."""

import concurrent.futures
import pathlib
from types import SimpleNamespace

import pytest
from processes import PATIENCE_S, PATIENT

from tests.harness.preloading import library_of
from tests.harness.waiting import wait_until

# See deadly_function.c.
OVERFLOW, ABORT, KILL, SPIN = (f"SELECT acosh({number})" for number in (1, 2, 3, 4))
INSERT = "INSERT INTO item DEFAULT VALUES"


@pytest.fixture(scope="module")
def library():
    return library_of(pathlib.Path(__file__).with_name("deadly_function.c"))


@pytest.fixture
def cluster(make_cluster, library):
    cluster = make_cluster(flags=PATIENT, start=False)
    for node in cluster:
        node.shim = SimpleNamespace(environment=lambda: {"LD_PRELOAD": library})
    cluster.start().wait_leader("n1").must_write("CREATE TABLE item (id INTEGER PRIMARY KEY)")
    yield cluster
    (cluster.folder / "go").touch()


def calls(cluster):
    path = cluster.folder / "calls"
    return path.stat().st_size if path.exists() else 0


def verdict(response):
    return response.status_code, response.json().get("code"), response.json().get("outcome")


@pytest.mark.parametrize("sql", [OVERFLOW, ABORT], ids=["stack overflow", "abort"])
def test_a_transaction_that_crashes_the_leader(cluster, sql):
    response = cluster["n3"].write(INSERT, sql, timeout_ms=50_000)
    assert verdict(response) == (422, "sql_error", "not_applied"), response.text
    assert "crashed node n1" in response.json()["detail"]
    assert wait_until(lambda: not cluster["n1"].is_running, PATIENCE_S)
    assert cluster["n1"].exit_code == (-11 if sql == OVERFLOW else -6)
    cluster["n3"].must_write(INSERT, timeout_ms=50_000)
    assert cluster["n2"].rows("SELECT count(*) FROM item") == [[1]] and calls(cluster) == 1


def test_a_query_that_crashes_the_leader(cluster):
    response = cluster["n3"].query(OVERFLOW, consistency="leader", timeout_ms=50_000)
    assert verdict(response)[:2] == (422, "sql_error"), response.text
    assert wait_until(lambda: not cluster["n1"].is_running, PATIENCE_S)
    cluster["n3"].must_write(INSERT, timeout_ms=50_000)
    assert calls(cluster) == 1


def test_a_transaction_that_stalls_the_leader(cluster):
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        deadly = pool.submit(cluster["n3"].write, INSERT, SPIN, timeout_ms=50_000)
        assert wait_until(lambda: calls(cluster), PATIENCE_S)
        cluster["n2"].must_write(INSERT, timeout_ms=50_000)
        assert verdict(deadly.result()) == (422, "statement_timeout", "not_applied"), deadly.result().text
    (cluster.folder / "go").touch()
    cluster.wait_leader("n1").must_write(INSERT, timeout_ms=50_000)
    assert cluster["n1"].rows("SELECT count(*) FROM item") == [[2]] and calls(cluster) == 1


def test_a_transaction_that_runs_when_the_leader_is_killed_is_retried(cluster):
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        write = pool.submit(cluster["n3"].must_write, INSERT, SPIN, timeout_ms=50_000)
        assert wait_until(lambda: calls(cluster), PATIENCE_S)
        cluster["n1"].kill()
        (cluster.folder / "go").touch()
        write.result()
    assert cluster["n2"].rows("SELECT count(*) FROM item") == [[1]] and calls(cluster) == 2


def test_a_transaction_that_gets_leaders_killed_reaches_no_third(cluster):
    witness = cluster.add_witness()
    cluster.join(witness, *cluster)
    assert wait_until(lambda: "witness" in [node["role"] for node in cluster["n1"].status()["nodes"]], PATIENCE_S)
    cluster.wait_ready(witness)
    response = witness.write(KILL, timeout_ms=50_000)
    assert verdict(response) == (503, "leadership_lost", "unknown"), response.text
    assert "Two leaders" in response.json()["detail"] and calls(cluster) == 2
    # A killed process closes its connections before it has ended.
    assert wait_until(lambda: sum(node.is_running for node in cluster.initial) == 1, PATIENCE_S)
