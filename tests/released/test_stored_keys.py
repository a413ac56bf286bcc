"""Today's binary recognises the retry of a write that release 1.0 has committed."""

import contextlib

import pytest
from key_scenarios import writes
from stored import Stored, without_nodes

NAMES = list(writes(""))
# 1.0 stored only a digest of the statement, which has other values now, or is refused.
CONVERTED = ["spelled_date", "no_number"]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with contextlib.closing(Stored("9742d606/keys_stopped", tmp_path_factory.mktemp("keys") / "data")) as stored:
        stored.start()
        stored.wait_settled()
        yield stored


def reordered(value):
    if isinstance(value, dict):
        return {name: reordered(member) for name, member in reversed(value.items())}
    return list(map(reordered, value)) if isinstance(value, list) else value


def retry(cluster, name, is_reordered):
    """Returns "replayed" for the first response, or else the outcome of the error. No row may change."""
    first, server = cluster.manifest["retries"][name], cluster.first()
    body = first["request"]["json"]
    response = server.request(**first["request"] | {"json": reordered(body) if is_reordered else body})
    assert {sql: server.rows(sql) for sql in cluster.manifest["payments"]} == cluster.manifest["payments"]
    if not response.ok:
        return response.json()["outcome"]
    assert (response.status_code, without_nodes(response.json())) == (first["status"], without_nodes(first["response"]))
    return "replayed"


@pytest.mark.parametrize("name", NAMES)
def test_the_same_bytes_get_the_first_response_unless_their_values_are_converted(cluster, name):
    assert retry(cluster, name, is_reordered=False) == ("unknown" if name in CONVERTED else "replayed")


@pytest.mark.parametrize("name", NAMES)
def test_another_order_is_never_said_to_be_not_applied(cluster, name):
    assert retry(cluster, name, is_reordered=True) in ("replayed", "unknown")
