"""A follower whose directory is put back from an older copy, while the leader stays the same."""

import shutil

import pytest
from processes import PATIENCE_S

from tests.harness.waiting import wait_until

COUNT = "SELECT count(*) FROM item"


@pytest.mark.parametrize("writes_meanwhile", [0, 2])
def test_it_catches_up_and_counts_again(make_cluster, writes_meanwhile):
    cluster = make_cluster(flags=["--election-timeout-ms", "3000"])
    leader, other, node = cluster.wait_leader("n1"), cluster["n2"], cluster["n3"]
    leader.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY)")
    term = cluster.wait_settled()["term"]
    node.kill()
    old = shutil.copytree(node.volume.path, cluster.folder / "old")
    node.start()
    for _ in range(5):
        leader.must_write("INSERT INTO item DEFAULT VALUES")
    cluster.wait_settled()
    node.kill()
    shutil.rmtree(node.volume.path)
    old.rename(node.volume.path)
    for _ in range(writes_meanwhile):
        leader.must_write("INSERT INTO item DEFAULT VALUES")
    node.start()

    def has_all():
        return node.is_ready() and node.query(COUNT, consistency="local").json().get("rows") == [[5 + writes_meanwhile]]
    assert wait_until(has_all, PATIENCE_S), cluster.log_tails()
    other.kill()
    assert node.must_write("INSERT INTO item DEFAULT VALUES")["term"] == term
