"""A leader with room promises its followers' free space only once, however many databases ask for it."""

import concurrent.futures
from typing import Any

import test_full_disks

make_small_cluster = test_full_disks.make_small_cluster
NAMES = [f"d{number}" for number in range(18)]


def test_followers_can_apply_all_that_is_acknowledged(make_small_cluster: Any) -> None:
    cluster = make_small_cluster("--default-timeout-ms", "60000")
    leader = cluster["n1"]
    test_full_disks.enlarge(leader)

    def write(name: str, sql: str) -> int:
        return leader.request("POST", f"/db/{name}/v1/transactions", {"statements": [{"sql": sql}]}).status_code

    for name in NAMES:
        assert leader.request("PUT", f"/v1/databases/{name}", {}).status_code == 201
        assert write(name, "CREATE TABLE t (v)") == 200
    with concurrent.futures.ThreadPoolExecutor(len(NAMES)) as clients:
        statuses = list(clients.map(lambda name: write(name, "INSERT INTO t VALUES (zeroblob(3000000))"), NAMES))
    assert set(statuses) == {200, 507}
    for name, status in zip(NAMES, statuses, strict=True):
        for node in cluster:
            response = node.request("POST", f"/db/{name}/v1/query", {"sql": "SELECT count(*) FROM t"})
            assert response.json().get("rows") == [[int(status == 200)]], response.text
