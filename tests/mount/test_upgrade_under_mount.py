"""A cluster of the last release, whose binary QUORATE_LAST_RELEASE names, is upgraded under that release's mount."""

import contextlib
import os
import pathlib
from typing import Any

from mounts import BINARY, PATIENCE_S, Cluster, Mount, quorate, rows, urls_of, wait_until

# isort: split
from load import Load
from processes import PATIENT, Node

FLAGS = [*PATIENT, "--shutdown-delay-ms", "off", "--insecure"]


def restart(cluster: Cluster, node: Node, binary: pathlib.Path) -> None:
    assert node.terminate() == 0, node.log_tail()
    node.binary = binary
    cluster.start_node(node)
    cluster.wait_ready(node).wait_members(*cluster.nodes)


def test_the_way_back_stays_open(tmp_path: pathlib.Path, ending: Any, connect: Any) -> None:
    last_release = pathlib.Path(os.environ["QUORATE_LAST_RELEASE"])
    with contextlib.closing(Cluster(tmp_path, flags=FLAGS)) as cluster:
        for node in cluster:
            node.binary = last_release
        quorate(cluster.start(), "db", "create", "app.db")
        assert cluster.leader().request("PUT", "/v1/users/root", {"role": "admin", "password": "a long password"}).ok
        mount = Mount(urls_of(cluster), tmp_path, "mount")
        mount.command[mount.command.index(BINARY)] = last_release
        ending.append(mount)
        application = connect(mount.start() / "app.db")
        application.run("CREATE TABLE step (name TEXT)")
        steps: list[str] = []

        def use(node: Node) -> None:
            steps.append(f"step{len(steps):02}")
            application.run(f"INSERT INTO step VALUES ('{steps[-1]}')")
            assert wait_until(lambda: node.request("PUT", f"/v1/users/{steps[-1]}", {"role": "read"}).ok, PATIENCE_S)
            assert [user["name"] for user in node.request("GET", "/v1/users").json()["users"]] == ["root", *steps]
            load.wait_applied(10)

        with Load(cluster, writers=1, timeout_ms=30_000) as load:
            for binary in (BINARY, last_release, BINARY):
                for node in cluster:
                    restart(cluster, node, binary)
                    use(node)
        load.check()
        cluster.check_equal()

        node = cluster["n3"]
        restart(cluster, node, last_release)
        assert len(node.request("GET", "/v1/users").json()["users"]) == len(steps) + 1
        assert rows(cluster, "app.db", "SELECT name FROM step") == [[name] for name in steps]
        assert not any("quarantined" in each.log_path.read_text() for each in cluster), cluster.log_tails()
