"""A row whose generated column fails harms neither the copies nor other clients."""

import concurrent.futures


def test_deletions_that_are_rolled_back_among_other_writes(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write("CREATE TABLE ev (id INTEGER PRIMARY KEY, body TEXT)", "INSERT INTO ev VALUES (1, '')")
    leader.must_write("ALTER TABLE ev ADD COLUMN kind AS (body->>'kind')")

    def write(number):
        if number % 2:
            return leader.write("DELETE FROM ev WHERE id = 1", "INSERT INTO absent VALUES (1)").status_code
        return leader.write("INSERT INTO ev (body) VALUES ('{}')").status_code

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        assert list(pool.map(write, range(400))) == [200, 422] * 200
    cluster.check_equal()
    assert [node.name for node in cluster if "quarantined" in node.log()] == []
    leader.kill()
    survivor = cluster.others(leader)[0]
    cluster.wait_writable(survivor, "DELETE FROM ev WHERE id = 2")
    assert survivor.rows("SELECT count(*), min(id) FROM ev") == [[200, 1]]
    cluster.start_node(leader)
    cluster.wait_ready()
