"""The cluster's settings reach every process, outlive all machines, and keep their secrets out of the log."""

import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from processes import PATIENCE_S, PATIENT, Cluster, Node, wait_until
from test_jwt_forwarding import ADMIN, KEY, token_of

from tests.harness.commands import quorate

BACKUP_KEY = "5a17" * 16


def run(node: Node, *arguments: object) -> subprocess.CompletedProcess[str]:
    return quorate(*arguments, status=None, env={"QUORATE_URL": node.url, "QUORATE_TOKEN": ADMIN})


def configure(node: Node, *arguments: object) -> None:
    """A busy machine may lose its leader at any time."""
    assert wait_until(lambda: run(node, "config", *arguments).returncode == 0, PATIENCE_S, 1), run(
        node, "config", *arguments).stderr


def expect_status(node: Node, code: int, pattern: str) -> None:
    def is_shown() -> bool:
        status = run(node, "status")
        return status.returncode == code and re.search(pattern, status.stdout) is not None

    assert wait_until(is_shown, PATIENCE_S, 0.3), run(node, "status").stdout


def write_and_await_backup(cluster: Cluster, node: Node, sql: str) -> None:
    index = cluster.wait_writable(node, sql)["index"]
    assert wait_until(lambda: (node.status() or {}).get("backup", {}).get("index", 0) >= index, PATIENCE_S, 0.1)
    expect_status(node, 0, "Backup: up to date")
    assert "another directory" not in run(node, "status").stdout


def with_admin(make_cluster: Callable[..., Cluster], directory: Path, size: int = 3) -> Cluster:
    (directory / "admin").write_text(ADMIN)
    cluster = make_cluster(size=size, start=False, flags=[*PATIENT, f"--admin-token-file={directory}/admin"])
    for node in cluster:
        node.session.headers["Authorization"] = f"Bearer {ADMIN}"
    return cluster


def test_backups_continue_while_all_machines_are_replaced(make_cluster: Callable[..., Cluster], tmp_path: Path) -> None:
    cluster, key, target = with_admin(make_cluster, tmp_path).start(), tmp_path / "key", tmp_path / "backups"
    key.write_text(BACKUP_KEY)
    for name, value in (("backup-every-ms", 200), ("backup-key-file", key), ("backup-to", target)):
        configure(cluster["n2"], "set", name, value)
    key.unlink()
    write_and_await_backup(cluster, cluster["n2"], "CREATE TABLE IF NOT EXISTS t (node PRIMARY KEY)")
    assert "To change the key" in run(cluster["n2"], "config", "unset", "backup-key-file").stderr
    for node in cluster:
        node.kill()
        node.volume.wipe()
        cluster.join(node, *cluster.others(node))
        cluster.wait_ready(node).wait_settled()
        write_and_await_backup(cluster, node, f"REPLACE INTO t VALUES ('{node.id}')")
        assert wait_until(lambda node=node: list(node.volume.path.glob("data.db-secrets/*.key")), PATIENCE_S)
    configure(cluster["n1"], "unset", "backup-to")
    expect_status(cluster["n1"], 0, r"(?s)\A(?!.*Backup:)")
    configure(cluster["n1"], "set", "backup-to", target)
    write_and_await_backup(cluster, cluster["n1"], "REPLACE INTO t VALUES ('again')")
    cluster.stop()
    forms = (BACKUP_KEY.encode(), BACKUP_KEY.encode().hex().encode())
    files = [file for file in [*cluster["n1"].volume.path.rglob("*"), cluster["n1"].log_path] if file.is_file()]
    [holder] = [file for file in files if any(form in file.read_bytes() for form in forms)]
    assert holder.parent.name == "data.db-secrets" and holder.stat().st_mode & 0o077 == 0

    restored = with_admin(make_cluster, tmp_path, size=1)
    node = restored["n1"]
    done = run(node, "restore", "--from", target, "--backup-key-file", holder, "--db", node.database)
    assert done.returncode == 0, done.stderr
    restored.start()
    assert node.rows("SELECT count(*) FROM t") == [[4]]
    expect_status(node, 1, "Backup: paused. Backups are paused")
    assert len([each for each in target.iterdir() if each.is_dir()]) == 1
    fingerprint = run(node, "config", "set", "backup-key-file", holder).stderr.split("as the key ")[1][:16]
    assert fingerprint in run(node, "restore", "--from", target, "--db", tmp_path / "keyless.db").stderr
    configure(node, "set", "backup-to", target)
    write_and_await_backup(restored, node, "DELETE FROM t")


def test_nodes_agree_or_are_named(make_cluster: Callable[..., Cluster], tmp_path: Path) -> None:
    cluster = with_admin(make_cluster, tmp_path)
    first, second, third = cluster
    # Each process finds its own directory at this path, and only n3 cannot write below it.
    target = "/proc/self/cwd/disk/backups"
    for node in cluster:
        own = ["--jwt-audience=other"] if node is second else []
        node.start(["env", "-C", node.volume.path, *node.command(*cluster.members_flag(), *cluster.flags, *own)])
    obstacle = third.volume.path / "disk"
    obstacle.touch()
    cluster.wait_ready().wait_settled()
    expect_status(first, 0, r"Node n2 sets jwt-audience to other \(--jwt-audience\), but n1 does not set it")
    assert re.search("Node n3 refuses.*cannot write to", run(first, "config", "set", "backup-to", target).stderr)

    def logins() -> list[Any]:
        headers = {"Authorization": f"Bearer {token_of('ada')}"}
        return [node.session.get(node.url + "/v1/tables", headers=headers).status_code for node in cluster]

    (tmp_path / "key").write_bytes(KEY.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo))
    assert "needs --jwt-issuer" in run(first, "config", "set", "jwt-keys", tmp_path / "key").stderr
    assert first.request("PUT", "/v1/users/ada", {"role": "admin", "password": "a long password"}).ok
    for name, value in (("jwt-issuer", "i"), ("jwt-audience", "a"), ("jwt-keys", tmp_path / "key")):
        configure(third, "set", name, value)
    assert wait_until(lambda: logins() == [200, 401, 200], PATIENCE_S, 1)
    expect_status(third, 0, "Node n2 sets jwt-audience to other .*, but the cluster has a")
    configure(third, "unset", "jwt-keys")
    assert wait_until(lambda: logins() == [401] * 3, PATIENCE_S, 1)

    obstacle.unlink()
    refused = run(first, "config", "set", "backup-to", target)
    assert refused.returncode == 1 and re.search("Node n2 has another directory.*s3://BUCKET", refused.stderr)
    expect_status(third, 0, r"(?s)\A(?!.*Backup:)")
    # A copy has the same id.
    shutil.copytree(first.volume.path / "disk", second.volume.path / "disk", dirs_exist_ok=True)
    assert "Node n2 has another directory" in run(first, "config", "set", "backup-to", target).stderr
    (tmp_path / "shared").mkdir()
    for node in cluster:
        shutil.rmtree(node.volume.path / "disk")
        (node.volume.path / "disk").symlink_to(tmp_path / "shared")
    configure(first, "set", "backup-to", target)
    expect_status(third, 0, "Backup: up to date")
    third.kill()
    obstacle.unlink()
    third.start()
    expect_status(first, 1, "Backup: failing.*Node n3 has another directory for backups than node n1.*s3://BUCKET")
    assert "\nquorate_backup_split 1\n" in first.request("GET", "/metrics").text
    third.kill()
    assert "Node n3 has not confirmed" in first.request("PUT", "/v1/settings/backup-to", {"value": target}).text
    configure(first, "set", "max-statements", 1)
    obstacle.rename(obstacle.with_name("unmounted"))
    obstacle.touch()
    third.start()
    expect_status(first, 1, "Backup: failing.*Node n3: It cannot write to")
    assert "\nquorate_backup_unconfigured_nodes 1\n" in first.request("GET", "/metrics").text
    assert wait_until(lambda: third.write("SELECT 1", "SELECT 2").status_code == 413, PATIENCE_S)


def test_own_backup_directories_stop_only_a_new_cluster(make_cluster: Callable[..., Cluster], tmp_path: Path) -> None:
    def start_with_own_directories(cluster: Cluster) -> None:
        for node in cluster:
            cluster.start_node(node, "--backup-to", node.volume.path / "backups")

    new = with_admin(make_cluster, tmp_path, size=2)
    start_with_own_directories(new)
    assert wait_until(lambda: any(node.exit_code == 2 for node in new), PATIENCE_S), new.log_tails()
    assert re.search("--backup-to is refused. Node n2 has another directory.*s3://BUCKET", new.log_tails())

    old = with_admin(make_cluster, tmp_path).start()
    old.stop()
    start_with_own_directories(old)
    expect_status(old["n1"], 1, "Backup: failing.*Node n3 has another directory.*remove backup-to from the nodes")
    configure(old["n1"], "set", "backup-to", tmp_path / "shared")
    configure(old["n1"], "set", "backup-every-ms", 200)
    old.wait_writable(old["n1"], "CREATE TABLE IF NOT EXISTS t (a)")
    assert all(node.is_running for node in old)
    old.stop()
    write_and_await_backup(old.start(), old["n1"], "INSERT INTO t VALUES (1)")
