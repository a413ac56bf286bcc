"""An error keeps its particulars on the way from the leader to a follower."""


def test_a_follower_passes_on_the_reason(make_cluster):
    cluster = make_cluster()
    follower = cluster.others(cluster.leader())[0]
    follower.must_write("CREATE TABLE item (name)")
    problem = follower.write("INSERT INTO item (missing) VALUES (1)").json()
    assert (problem["code"], problem["reason"]) == ("sql_error", "unknown_column")
