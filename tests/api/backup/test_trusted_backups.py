"""Encryption, the leader's restore check, and what a restored cluster remembers."""

import os
import re
import secrets
import shutil
import time

import pytest

from backups import EVERY, metric, report, restored_rows, run, wait_for_backup, wait_for_failure

CHECKS = ("--backup-check-every-ms", 200)


@pytest.fixture
def key(tmp_path):
    (tmp_path / "key").write_text(secrets.token_hex(32) + "\n")
    return ("--backup-key-file", tmp_path / "key")


def files_in(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def check_of(server):
    return report(server).get("restore_check", {})


def wait_for_check(server, state, index=0):
    return server.wait_for(lambda: (check := check_of(server)).get("state") == state
                           and check.get("index", 0) >= index and check)


def test_an_encrypted_backup_shows_no_data_and_comes_back(make_server, tmp_path, key):
    target, secret = tmp_path / "backups", secrets.token_bytes(1_000_000)
    server = make_server("--backup-to", target, *EVERY, *key)
    wait_for_backup(server)
    server.must_write("CREATE TABLE t (a)", f"INSERT INTO t VALUES (x'{secret[:100_000].hex()}')")
    wait_for_backup(server)
    assert server.stop() == 0
    stored = {path.name: content for path, content in files_in(target).items() if not path.name.startswith("snapshot")}
    assert all(content.startswith(b"e") and secret[50_000:50_016] not in content for content in stored.values())
    assert restored_rows(target, tmp_path / "r.db", "SELECT a FROM t", *key) == [[secret[:100_000]]]
    assert "t: 1 inserted" in run("backup", "log", "--from", target, *key).stdout
    assert re.search("encrypted with the key [0-9a-f]{16}\n", run("backup", "list", "--from", target).stdout)


@pytest.mark.parametrize("harm", ["flipped", "swapped"])
def test_an_encrypted_file_cannot_be_changed_or_replaced(make_server, tmp_path, key, harm):
    server = make_server("--backup-to", tmp_path / "backups", *EVERY, *key)
    wait_for_backup(server)
    for table in "ab":
        server.must_write(f"CREATE TABLE {table} (a)")
        wait_for_backup(server)
    assert server.stop() == 0
    *_, other, last = sorted(tmp_path.rglob("backups/*/log-*"))
    content = last.read_bytes()
    last.write_bytes(other.read_bytes() if harm == "swapped" else content[:-1] + bytes([content[-1] ^ 1]))
    verified = run("backup", "verify", "--from", tmp_path / "backups", *key)
    assert verified.returncode == 1 and f"{last.name} of the backup is damaged" in verified.stderr


@pytest.mark.parametrize("mistake, named", [("another key", "other holds the key"), ("no key", "Name its file with"),
                                            ("not encrypted", "The backup is not encrypted")])
def test_a_wrong_encryption_key_is_named_and_changes_nothing(make_server, tmp_path, key, mistake, named):
    (tmp_path / "other").write_text(secrets.token_hex(32))
    right, wrong = {"another key": (key, (key[0], tmp_path / "other")), "no key": (key, ()),
                    "not encrypted": ((), key)}[mistake]
    target = tmp_path / "backups"
    flags = ("--db", tmp_path / "data.db", "--backup-to", target, *EVERY)
    server = make_server(*flags, *right)
    server.must_write("CREATE TABLE t (a)")
    wait_for_backup(server)
    assert server.stop() == 0
    before = files_in(target)
    refused = run("restore", "--from", target, "--db", tmp_path / "r.db", *wrong)
    assert refused.returncode == 1 and named in refused.stderr and not list(tmp_path.glob("r.db*"))
    server = make_server(*flags, *wrong, "--backup-keep-ms", 1, "--backup-snapshot-every-ms", 1)
    server.must_write("INSERT INTO t VALUES (7)")
    wait_for_failure(server, named)
    assert server.stop() == 0 and files_in(target) == before
    wait_for_backup(make_server(*flags, *right))
    assert restored_rows(target, tmp_path / "r.db", "SELECT a FROM t", *right) == [[7]]


def test_a_restored_cluster_without_the_key_stores_nothing_readable(make_server, tmp_path, key):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY, *key)
    wait_for_backup(server)
    assert server.stop() == 0
    before = files_in(target)
    assert run("restore", "--from", target, "--db", tmp_path / "r.db", *key).returncode == 0
    server = make_server("--db", tmp_path / "r.db", "--backup-to", target, *EVERY)
    wait_for_failure(server, "Name its file with")
    assert server.stop() == 0 and files_in(target) == before


def test_what_is_missing_is_said(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY)
    wait_for_backup(server)
    for table in "abc":
        index = server.must_write(f"CREATE TABLE {table} (a)")["index"]
        wait_for_backup(server)
    target.rename(tmp_path / "moved")
    server.must_write("CREATE TABLE d (a)")
    wait_for_failure(server, "vanished")
    assert "complete_at" not in report(server)
    assert run("backup", "list", "--from", tmp_path).returncode == 1
    sorted(tmp_path.glob("moved/*/log-*"))[-2].unlink()
    for command in ("list", "log"):
        assert f"indexes {index - 1} to {index - 1}" in run("backup", command, "--from", tmp_path / "moved").stderr


@pytest.mark.parametrize("content", [None, "", "a passphrase", "ab" * 31, "ab" * 33])
def test_a_key_file_without_a_key_is_refused(tmp_path, content):
    if content is not None:
        (tmp_path / "key").write_text(content)
    for command in (["serve", "--listen", "127.0.0.1:0"], ["config", "check"]):
        refused = run(*command, "--db", tmp_path / "a.db", "--backup-to", tmp_path / "b",
                      "--backup-key-file", tmp_path / "key")
        assert refused.returncode != 0 and "--backup-key-file" in refused.stderr
        assert str(tmp_path / "key") in refused.stderr
    assert not (tmp_path / "b").exists()


def test_the_leader_restores_its_backup_and_remembers_when(make_server, tmp_path, key):
    flags = ("--backup-to", tmp_path / "backups", *EVERY, *key)
    server = make_server(*flags, *CHECKS)
    index = server.must_write("CREATE TABLE t (a)")["index"]
    wait_for_check(server, "passed", index)
    assert metric(server, "quorate_backup_check_timestamp_seconds") > 0 == metric(server, "quorate_backup_check_failed")
    server.wait_for(lambda: (status := run("status", "--url", server.url)).returncode == 0
                    and "Restore check: passed at" in status.stdout)
    assert server.stop() == 0 and not list(tmp_path.rglob("*.backup-check"))
    assert "restore check passed at" in run("backup", "list", "--from", tmp_path / "backups").stdout
    wait_for_check(make_server(*flags, "--backup-check-every-ms", "off"), "passed", index)


def test_a_check_that_fails_is_reported(make_server, tmp_path, key):
    """The server still has the key, but nobody could restore with the file."""
    server = make_server("--backup-to", tmp_path / "backups", *EVERY, *key, *CHECKS)
    shutil.copy(key[1], tmp_path / "saved")
    (tmp_path / "other").write_text(secrets.token_hex(32))
    (tmp_path / "other").replace(key[1])
    assert "holds the key" in wait_for_check(server, "failed")["detail"]
    status = run("status", "--url", server.url)
    assert status.returncode == 1 and "Restore check: failed. The backup is encrypted" in status.stdout
    assert metric(server, "quorate_backup_check_failed") == 1 and "the restore check failed" in server.log()
    (tmp_path / "saved").replace(key[1])
    wait_for_check(server, "passed")


def test_damage_that_a_check_finds_leads_to_a_new_snapshot(make_server, tmp_path):
    server = make_server("--backup-to", tmp_path / "backups", *EVERY, *CHECKS)
    wait_for_backup(server)
    os.truncate(next(tmp_path.rglob("backups/*/part-*")), 100)
    server.wait_for(lambda: "the restore check failed" in server.log())
    wait_for_check(server, "passed")
    assert len(list(tmp_path.rglob("backups/*/snapshot-*"))) == 2


def test_a_check_without_a_directory_says_so(make_server, tmp_path):
    (tmp_path / "file").write_text("")
    server = make_server("--backup-to", tmp_path / "backups", *EVERY, *CHECKS, "--backup-check-dir", tmp_path / "file")
    assert "--backup-check-dir" in wait_for_check(server, "failed")["detail"]


def test_idempotency_keys_survive_a_restore(make_server, tmp_path, key):
    def pay(server, name):
        body = {"statements": [{"sql": "INSERT INTO t VALUES (random()) RETURNING a"}]}
        receipt = server.post("/v1/transactions", body, headers={"Idempotency-Key": name}).json()
        return {field: receipt[field] for field in ("index", "results")}

    server = make_server()
    server.must_write("CREATE TABLE t (a)")
    first = {"snapshot": pay(server, "snapshot")}
    assert server.stop() == 0
    server = make_server("--backup-to", tmp_path / "backups", *EVERY, *key)
    wait_for_backup(server)
    first["log"] = pay(server, "log")
    pay(server, "later")
    wait_for_backup(server)
    restored_rows(tmp_path / "backups", tmp_path / "r.db", "SELECT 1", *key, "--to", first["log"]["index"])
    restored = make_server("--db", tmp_path / "r.db", "--db", tmp_path / "r2.db", folder="restored")
    assert {name: pay(restored, name) for name in first} == first
    assert restored.rows("SELECT count(*) FROM t") == [[2]]
    assert restored.get("/v1/transactions/later").status_code == 404


def test_the_last_moment_that_is_listed_before_a_gap_comes_back(make_server, tmp_path):
    target = tmp_path / "backups"
    server = make_server("--backup-to", target, *EVERY)
    wait_for_backup(server)
    for table in "abc":
        server.must_write(f"CREATE TABLE {table} (a)")
        wait_for_backup(server)
    server.kill()
    sorted(target.rglob("log-*"))[-2].unlink()
    listed = run("backup", "list", "--from", target).stdout
    for number, moment in enumerate(re.search(r"every moment up to (\S+), index (\d+)", listed).groups()):
        assert restored_rows(target, tmp_path / f"{number}.db", "SELECT count(*) FROM a", "--to", moment) == [[0]]


def test_old_parts_of_a_snapshot_that_never_ended_are_removed(make_server, tmp_path):
    (tmp_path / "backups/shop").mkdir(parents=True)
    old, recent = (tmp_path / f"backups/shop/part-{1:016}-{ms:016}-{1:016}" for ms in (1, time.time_ns() // 10**6))
    old.touch()
    recent.touch()
    wait_for_backup(make_server("--backup-to", tmp_path / "backups", *EVERY, "--cluster-id", "shop"))
    assert recent.exists() and not old.exists()
