"""The published libSQL client, without a retry loop, behind the proxies of deploy/ and beside a witness.

one_url.py runs the same with more faults."""

import contextlib
import subprocess

import one_url
import processes
import proxies
import pytest
import requests

# On a busy machine, no transaction is to lose the write lock or meet its deadline by chance.
PATIENT = ["--turn-silence-ms", "4000", "--turn-time-ms", "8000", "--default-timeout-ms", "30000"]


@pytest.mark.parametrize("entrance", one_url.ENTRANCES)
def test_an_application_notices_no_fault(tmp_path, entrance):
    rows = one_url.run(entrance, {"killed leader": 2, "rolling restart": 1}, tmp_path, PATIENT)
    print(one_url.table(rows))
    assert all(row.is_clean for row in rows), one_url.table(rows)


def test_a_read_transaction_keeps_its_moment_behind_a_proxy(cluster):
    leader = cluster.leader()
    leader.must_write("CREATE TABLE counter AS SELECT 0 AS value")
    headers = {"Authorization": f"Bearer {one_url.log_in(cluster)}"}
    for name in proxies.PROGRAMS:
        with one_url.open_entrance(name, cluster) as url:
            baton, seen = None, []
            for sql in ["BEGIN TRANSACTION READONLY", *["SELECT value FROM counter"] * 4]:
                body = {"baton": baton, "requests": [{"type": "execute", "stmt": {"sql": sql}}]}
                response = requests.post(url + "/v2/pipeline", json=body, headers=headers, timeout=60).json()
                assert response["results"][0]["type"] == "ok", response
                baton = response["baton"]
                seen += response["results"][0]["response"]["result"]["rows"]
                leader.must_write("UPDATE counter SET value = value + 1")
            assert seen == [seen[0]] * 4


def test_a_batch_whose_outcome_is_unknown_is_one_error(tmp_path):
    program = one_url.install("libsql_in_doubt.mjs")
    flags = ["--default-timeout-ms", "2000", "--election-timeout-ms", "4000"]
    with contextlib.closing(processes.Cluster(tmp_path, flags=flags)) as cluster:
        leader = cluster.start().leader()
        leader.must_write("CREATE TABLE item (value)", timeout_ms=30_000)
        with subprocess.Popen(["node", program, leader.url], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as client:
            assert client.stdout.readline() == "connected\n"
            for node in cluster.others(leader):
                node.pause()
            codes = client.communicate(timeout=120)[0].split()
    assert client.returncode == 0
    assert "SQLITE_INTERRUPT" in codes and len(codes) == 2
