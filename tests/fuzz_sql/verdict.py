"""The last judgement on a cluster, after a run and after each replay of one."""

import http.client

from tests.harness.waiting import wait_until

from .cluster import Finding
from .files import compare_files

SETTLE_TIMEOUT_S = 60
POLL_S = 0.02
MAX_SHOWN = 3


def verify(cluster):
    """POST /v1/cluster/verify while clients write. A Finding or None; that a node could not be
    compared is none."""
    report = cluster.verify() or {"differences": []}
    differences = [text for text in report["differences"] if "could not be compared" not in text]
    return Finding("difference", f"verify: {differences[:MAX_SHOWN]}") if differences else None


def judge(cluster, folder, thorough=True):
    """Lets all nodes catch up, compares them, and if `thorough` ends the processes and compares the
    files. A Finding or None."""
    trouble = None

    def is_decided():
        nonlocal trouble
        trouble = cluster.find_trouble()
        return trouble or cluster.is_settled()

    if not wait_until(is_decided, SETTLE_TIMEOUT_S, POLL_S):
        return Finding("node_down", f"the nodes do not catch up: {cluster.own_nodes()}")
    trouble = trouble or verify(cluster) or cluster.find_trouble()
    if trouble or not thorough:
        return trouble
    for host in cluster.hosts:
        host.begin_to_terminate()
    for host in cluster.hosts:
        if (code := host.wait_ended()) != 0:
            return Finding("node_down", f"{host.name} ended with {code} on SIGTERM")
    return cluster.find_trouble() or compare_files(cluster.database_files(), folder)


def restore_own_backup(cluster):
    """Whatever SQL has built, its backup must be accepted. Starts the processes again. A Finding or
    None."""
    host = cluster.start_ready().hosts[0]
    connection = http.client.HTTPConnection(host.address, host.http_port, timeout=SETTLE_TIMEOUT_S)
    try:
        connection.request("GET", "/v1/backup")
        backup = connection.getresponse().read()
        connection.request(
            "POST", "/v1/restore", backup, {"Content-Type": "application/octet-stream"}
        )
        response = connection.getresponse()
        if response.status == 200:
            return None
        return Finding("response", f"its own backup is refused: {response.read()[:500]}")
    finally:
        connection.close()
