"""A restore over processes: it is everybody's content at one index, whoever dies or is away meanwhile."""

import concurrent.futures
import itertools
import threading

from processes import PATIENCE_S, wait_until

from tests.harness.waiting import eventually

TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, body BLOB)"
ROWS = 3000
OCTETS = {"Content-Type": "application/octet-stream"}


def backup(node):
    response = node.session.get(node.url + "/v1/backup", timeout=120)
    assert response.status_code == 200, response.text[:1000]
    return response.content


def restore(node, data):
    return node.session.post(node.url + "/v1/restore", data=data, headers=OCTETS, timeout=180)


def fill(cluster):
    cluster["n1"].must_write(TABLE)
    for _ in range(ROWS // 100):
        cluster["n1"].must_write(*["INSERT INTO item (body) VALUES (randomblob(1000))"] * 100)


def ids(node):
    return node.rows("SELECT count(*), max(id) FROM item", consistency="linearizable")[0]


def test_a_backup_of_one_node_is_restored_through_another(make_cluster):
    cluster = make_cluster()
    fill(cluster)
    data = backup(cluster["n2"])
    cluster["n1"].must_write("DELETE FROM item", "CREATE TABLE later (id INTEGER PRIMARY KEY)")
    response = restore(cluster["n3"], data)
    assert response.status_code == 200, response.text
    for node in cluster:
        assert ids(node) == [ROWS, ROWS], node.name
    cluster.wait_ready()
    cluster.check_equal()
    cluster["n2"].must_write("INSERT INTO item (body) VALUES (x'00')")
    cluster.check_equal()


def test_nodes_that_were_away_get_the_restored_content(make_cluster):
    cluster = make_cluster()
    fill(cluster)
    data = backup(cluster["n1"])
    away = cluster.others(cluster.leader())[0]
    away.kill()
    cluster.wait_writable(cluster.others(away)[0], "DELETE FROM item")
    response = restore(cluster.others(away)[0], data)
    assert response.status_code == 200, response.text
    cluster.start_node(away)
    cluster.wait_ready()
    # It comes to the restore while it catches up, and is opened again then.
    index = response.json()["index"]
    assert wait_until(lambda: away.query("SELECT 1", consistency="local", min_index=index).status_code == 200, PATIENCE_S)
    assert ids(away) == [ROWS, ROWS]
    cluster.check_equal()


def test_killing_the_leader_in_the_middle_leaves_all_of_it_or_nothing(make_cluster):
    cluster = make_cluster()
    fill(cluster)
    data = backup(cluster["n1"])
    before = cluster["n1"].must_write("DELETE FROM item WHERE id > 10")["index"]
    # A restore takes an entry for each chunk of the file, and one for its end.
    entries = restore(cluster["n1"], data).json()["index"] - before
    cluster.wait_writable(cluster["n1"], "DELETE FROM item WHERE id > 10")
    answers, midway = [], 0
    for attempt, committed in enumerate(itertools.cycle((1, entries // 2, entries - 1, entries))):
        if attempt >= 4 and midway:
            break
        assert attempt < 20, "the leader was never killed in the middle"
        before = cluster.wait_settled()["commit_index"]
        leader = cluster.leader()
        asked = cluster.others(leader)[0]
        request = threading.Thread(target=lambda node=asked: answers.append(restore(node, data)))
        request.start()
        eventually(lambda node=leader, goal=before + committed: node.status()["commit_index"] >= goal, poll_s=0)
        leader.kill()
        request.join(200)
        assert not request.is_alive()
        cluster.start_node(leader)
        cluster.wait_ready()
        found = ids(asked)
        # Either it was cut short, or a new leader's first entry came before its end.
        midway += answers[-1].status_code != 200 or answers[-1].json()["index"] > before + entries
        if answers[-1].status_code == 200:
            assert found == [ROWS, ROWS]
        else:
            problem = answers[-1].json()
            assert answers[-1].status_code == 503, problem
            assert found == [10, 10] or (found == [ROWS, ROWS] and problem["outcome"] == "unknown"), problem
        cluster.check_equal()
        if found == [ROWS, ROWS]:
            cluster.wait_writable(asked, "DELETE FROM item WHERE id > 10")
    print("answers:", [answer.status_code for answer in answers])


def test_a_waiting_read_outlasts_a_restore(make_cluster):
    cluster = make_cluster(3)
    index = cluster["n1"].must_write("CREATE TABLE t (a)")["index"]
    content = cluster["n1"].request("GET", "/v1/backup").content
    query = {"sql": "SELECT 1", "consistency": "local", "min_index": index + 6, "timeout_ms": 30_000}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        read = pool.submit(cluster["n2"].request, "POST", "/v1/query", query, timeout_s=60)
        while not concurrent.futures.wait([read], timeout=0.3).done:
            restore(cluster["n1"], content)
    assert read.result().json().get("rows") == [[1]], read.result().text
