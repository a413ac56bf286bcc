"""Copies of which one differs: its node notices, and replaces it."""

import contextlib
import sqlite3

from processes import PATIENCE_S, wait_until

TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY, note TEXT, other TEXT)"


def change_file(node, sql):
    node.terminate()
    with contextlib.closing(sqlite3.connect(node.database)) as connection:
        connection.execute(sql)
        connection.commit()


def test_a_row_that_differs_is_put_right_while_a_node_is_away(make_cluster):
    """That needs no majority for either content."""
    cluster = make_cluster()
    leader = cluster.leader()
    leader.must_write(TABLE, "INSERT INTO item VALUES (1, 'first', 'as written')")
    cluster.wait_settled()
    damaged, away = cluster.others(leader)
    away.terminate()
    change_file(damaged, "UPDATE item SET other = 'as found'")
    cluster.start_node(damaged)
    cluster.wait_ready(damaged)
    cluster.wait_writable(cluster.leader(), "UPDATE item SET note = 'second'")

    def others(node):
        response = node.query("SELECT note, other FROM item", consistency="local")
        return response.json()["rows"] if response.status_code == 200 else None
    assert wait_until(lambda: others(damaged) == [["second", "as written"]], PATIENCE_S), others(damaged)
    cluster.start_node(away)
    cluster.wait_ready()
    cluster.check_equal()


def test_a_row_that_differs_on_one_node_is_put_right(make_cluster):
    """In dual_write the transaction is refused, and the copies are compared at once: not at the next daily comparison."""
    cluster = make_cluster(flags=["--mode", "dual_write"])
    cluster["n1"].must_write(TABLE, "INSERT INTO item VALUES (1, 'as written', '')")
    cluster.wait_settled()
    [damaged, _] = cluster.others(cluster.leader())
    change_file(damaged, "UPDATE item SET note = 'as found'")
    cluster.start_node(damaged)
    cluster.wait_ready()
    cluster.wait_writable(damaged, "UPDATE item SET note = note || ', and changed'")
    cluster.check_equal()
