"""/readyz, `quorate status` and the metrics in each unhealthy state, and the manual's loop for upgrades."""

import os
import re
import subprocess
import sys

import pytest

from processes import BINARY, PATIENCE_S, PATIENT, ROOT, wait_until

from tests.harness.commands import quorate

FILL = ("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2500) "
        "INSERT INTO item SELECT randomblob(2000) FROM n")


def status(node, *flags):
    done = quorate("status", "--url", node.url, *flags, status=None, timeout_s=2 * PATIENCE_S)
    print(done.stdout, done.stderr)
    return done


def reasons(node):
    """What the process says, after checking that the metrics say the same."""
    health = node.status()["health"]
    metrics = node.request("GET", "/metrics").text.splitlines()
    if all(f"quorate_{check} {int(verdict['ok'])}" in metrics for check, verdict in health.items()):
        return {check: verdict["reason"] for check, verdict in health.items() if not verdict["ok"]}
    return None


def wait_reasons(node, **wanted):
    assert wait_until(lambda: reasons(node) == wanted, PATIENCE_S), node.status()


def member(cluster, name):
    return next(node for node in cluster.leader().status()["nodes"] if node["id"] == name)


def test_the_verdicts_follow_the_nodes_that_are_left(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    leader = cluster.wait_leader("n1")
    wait_reasons(leader)
    assert status(leader, "--wait", "60").returncode == 0

    assert cluster["n3"].terminate() == 0
    shown = status(leader)
    assert shown.returncode == 1 and "safe to stop: no (no_majority)" in shown.stdout
    wait_reasons(cluster["n2"], safe_to_stop="no_majority")
    assert member(cluster, "n3")["safe_to_stop"] == {"ok": True}

    cluster["n2"].kill()
    assert wait_until(lambda: not leader.status()["health"]["can_commit"]["ok"], PATIENCE_S)
    assert not leader.is_ready()
    wait_reasons(leader, can_read="no_leader", can_commit="no_leader", safe_to_stop="no_leader")
    assert status(leader).returncode == 1


def test_a_node_that_the_leader_has_never_heard_is_not_shown_behind(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    cluster.wait_leader("n1").must_write("CREATE TABLE item (body)")
    cluster["n1"].kill()
    cluster.wait_writable(cluster["n2"], "INSERT INTO item VALUES (1)")
    [row] = [line for line in status(cluster["n2"]).stdout.splitlines() if re.match(r"\W*n1\b", line)]
    assert not re.search(r" \d+ (?!s ago)", row), row


def test_a_killed_node_is_missed_before_its_heartbeats_are(make_cluster):
    cluster = make_cluster(flags=["--election-timeout-ms", "5000"])
    leader = cluster.wait_leader("n1")
    assert status(leader, "--wait", "60").returncode == 0
    cluster["n3"].kill()
    assert wait_until(lambda: member(cluster, "n3")["state"] == "unreachable", 5)


def test_a_node_is_not_ready_while_its_leader_hangs(make_cluster):
    cluster = make_cluster(flags=["--election-timeout-ms", "5000"])
    cluster.wait_leader("n1").pause()
    assert not cluster["n2"].is_ready()
    shown = status(cluster["n2"])
    assert shown.returncode == 1 and "can commit: no (leader_silent)" in shown.stdout
    both = subprocess.run([BINARY, "status", "--url", f"{cluster['n1'].url},{cluster['n2'].url}"], capture_output=True,
                          text=True, timeout=PATIENCE_S)
    assert "The cluster can commit" in both.stdout, both.stderr


def test_a_leader_whose_followers_hang_cannot_commit(make_cluster):
    cluster = make_cluster(flags=["--election-timeout-ms", "5000"])
    leader = cluster.wait_leader("n1")
    cluster.wait_settled()
    for node in cluster.others(leader):
        node.pause()
    health = leader.status()["health"]
    assert not health["can_read"]["ok"] and not health["can_commit"]["ok"], health


def test_dual_write_requires_every_data_node(make_cluster):
    cluster = make_cluster(flags=[*PATIENT, "--mode", "dual_write"])
    leader = cluster.wait_leader("n1")
    wait_reasons(leader, safe_to_stop="node_required")
    cluster["n3"].kill()
    wait_reasons(leader, can_commit="node_required", safe_to_stop="no_majority")
    assert "can commit: no (node_required)" in status(leader).stdout


def test_a_restarted_node_is_neither_ready_nor_running_before_it_has_the_rows(make_cluster):
    cluster = make_cluster(flags=PATIENT)
    leader, late = cluster.wait_leader("n1"), cluster["n3"]
    leader.must_write("CREATE TABLE item (body)")
    cluster.wait_settled()
    late.kill()
    for _ in range(30):
        index = leader.must_write(FILL, timeout_ms=60_000)["index"]
    cluster.start_node(late)
    seen = set()

    def has_come_back():
        report = member(cluster, "n3")
        assert report["state"] != "running" or report["applied_index"] >= index, report
        seen.add(report["state"])
        if not late.is_ready():
            return False
        assert late.rows("SELECT count(*) FROM item", consistency="local") == [[75_000]]
        return report["state"] == "running"
    assert wait_until(has_come_back, PATIENCE_S, 0.005)
    assert seen > {"running"}


class Machines:
    """Runs the loop of docs/operating/upgrading.md. `ssh` sets a node's URL, and `systemctl` restarts it here."""

    def __init__(self, cluster, directory):
        self.cluster, self.directory = cluster, directory
        directory.mkdir()
        (directory / "quorate").symlink_to(BINARY)
        urls = "\n".join(f"db{node.name[1]}) url={node.url} ;;" for node in cluster)
        self.add("ssh", f'case $1 in\n{urls}\nesac\nHOST=$1 QUORATE_URL=$url exec sh -c "$2"')
        self.add("systemctl", 'echo "restart $HOST"; read -r restarted')

    def add(self, name, script):
        (self.directory / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.directory / name).chmod(0o755)

    def upgrade(self, broken=None):
        """Returns the nodes that were restarted."""
        loop = re.search(r"```sh\n(.*?)```", (ROOT / "docs/operating/upgrading.md").read_text(), re.DOTALL)[1]
        if broken:
            loop = loop.replace("--wait 300", "--wait 10")
        restarted = []
        with subprocess.Popen(["sh", "-c", loop], env={"PATH": f"{self.directory}:{os.environ['PATH']}"}, text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as shell:
            for line in shell.stdout:
                sys.stdout.write(line)
                if line.startswith("restart db"):
                    node = self.cluster["n" + line.strip()[-1]]
                    restarted.append(node.name)
                    assert node.terminate() == 0
                    self.cluster.start_node(node, *(["--no-such-option"] if node.name == broken else []))
                    print(file=shell.stdin, flush=True)
        return restarted


@pytest.mark.parametrize(("broken", "restarted"), [(None, ["n3", "n2", "n1"]), ("n2", ["n3", "n2"])])
def test_the_upgrade_loop_ends_although_the_backup_fails_and_stops_at_a_lost_node(make_cluster, tmp_path, broken,
                                                                                  restarted):
    backups = tmp_path / "backups"
    cluster = make_cluster(flags=[*PATIENT, "--backup-to", backups, "--backup-every-ms", "100"])
    assert wait_until(lambda: cluster.leader().status().get("backup", {}).get("state") == "up_to_date", PATIENCE_S)
    [kept] = [path for path in backups.iterdir() if path.is_dir()]
    kept.rename(tmp_path / "moved")
    kept.write_text("no directory")
    cluster.leader().must_write("CREATE TABLE item (body)")
    assert wait_until(lambda: "Backup: failing" in status(cluster["n1"]).stdout, PATIENCE_S)
    assert Machines(cluster, tmp_path / "bin").upgrade(broken) == restarted
