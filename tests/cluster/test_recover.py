"""After losing a majority: one node goes on with its copy, as `quorate recover` lets an operator decide."""

from tests.harness.commands import run

TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT)"
ROW = "INSERT INTO item (name) VALUES ('{}')"


def recover(cluster, node, *arguments):
    binary, _serve, *options = map(str, node.command(*cluster.members_flag()))
    return run(binary, "recover", *options, *arguments, status=None)


def test_the_survivor_of_a_lost_majority_goes_on(make_cluster):
    cluster = make_cluster()
    cluster["n1"].must_write(TABLE, ROW.format("before"))
    former = cluster.wait_settled()["cluster_id"]
    for node in cluster:
        node.kill()
    cluster["n1"].wipe()  # n2 has its files, and comes back later
    survivor = cluster["n3"]
    listed = recover(cluster, survivor)
    assert listed.returncode == 0 and "those of n1, n2 are not here" in listed.stdout, listed
    kept = recover(cluster, survivor, "--keep", "n3", "--yes")
    assert kept.returncode == 0, kept
    cluster.start_node(survivor)
    cluster.wait_writable(survivor, ROW.format("alone"))
    assert survivor.status()["cluster_id"] != former
    # A former member with its old files has no say, and changes nothing.
    cluster.start_node(cluster["n2"])
    cluster["n2"].wait_log("refuse", "belongs to cluster " + former)
    survivor.must_write(ROW.format("alone again"))
    assert [node["id"] for node in survivor.status()["nodes"]] == ["n3"]
    cluster["n2"].kill()
    cluster["n2"].wipe()
    cluster.start_node(cluster["n1"])
    cluster.start_node(cluster["n2"])
    cluster.check_equal("n1", "n2", "n3")
    names = [name for [name] in cluster["n1"].rows("SELECT name FROM item ORDER BY id")]
    assert names[0] == "before" and names[-1] == "alone again" and "alone" in names
