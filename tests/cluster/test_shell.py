"""`quorate sql` knows all nodes after it has talked to one."""

import subprocess

from processes import BINARY, PATIENCE_S

from tests.harness.waiting import wait_until


def test_the_shell_goes_on_with_another_node(make_cluster):
    cluster = make_cluster()
    first = cluster.leader()
    assert wait_until(lambda: all("url" in node for node in first.status()["nodes"]), PATIENCE_S)
    shell = subprocess.Popen([BINARY, "sql", "--url", first.url, "--format", "csv"], stdin=subprocess.PIPE,
                             stdout=subprocess.PIPE, text=True, bufsize=1)
    try:
        shell.stdin.write("CREATE TABLE t (a);\nSELECT 'before' AS a;\n")
        assert [shell.stdout.readline() for _ in range(2)] == ["a\n", "before\n"]
        first.kill()
        shell.stdin.write("INSERT INTO t VALUES ('after');\nSELECT a FROM t;\n")
        assert shell.communicate(timeout=60)[0] == "a\nafter\n" and shell.returncode == 0
    finally:
        shell.kill()


def test_a_new_node_shows_its_identity_as_soon_as_it_has_served(make_cluster):
    """Clients ask for it right after their first success, and learn no other node without it."""
    for _ in range(5):
        cluster = make_cluster(size=1, start=False)
        node = cluster["n1"]
        cluster.start_node(node)
        assert wait_until(node.is_ready, PATIENCE_S, 0.001)
        node.rows("SELECT 1")
        assert node.request("GET", "/v1/cluster/identity").json().get("branch") == 0
