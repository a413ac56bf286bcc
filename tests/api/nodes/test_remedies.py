"""When files or ports cannot be used, the message names the one that is to blame and says what to do."""

import os
import socket
import subprocess

import pytest

from conftest import BINARY

from tests.harness import commands

# Permissions do not hold for root, unless it gives up these capabilities.
UNPRIVILEGED = ["setpriv", "--bounding-set", "-dac_override,-dac_read_search"] if os.geteuid() == 0 else []


def run(*arguments, wrapper=UNPRIVILEGED, stdout=subprocess.PIPE):
    return commands.run(*wrapper, BINARY, *arguments, status=None, stdout=stdout, env={"PATH": os.environ["PATH"]})


@pytest.mark.parametrize("name, mode", [(".", 0), (".", 0o500), ("a.db", 0o400), ("a.db-log", 0), ("a.db-log/lock", 0)])
def test_wrong_permissions(make_server, tmp_path, name, mode):
    database = tmp_path / "data/a.db"
    server = make_server("--db", database)
    server.must_write("CREATE TABLE t AS SELECT 7")
    assert server.stop() == 0
    files = set(database.parent.rglob("*"))
    path = database.parent / name
    path.chmod(mode)
    served = run("serve", "--listen", "127.0.0.1:0", "--db", database)
    checked = run("config", "check", "--db", database)
    path.chmod(0o700)
    assert served.returncode == 1
    for message in (served.stderr, checked.stderr):
        assert f"Cannot write to {path}: Permission denied" in message and "chown" in message
    assert set(database.parent.rglob("*")) == files
    assert server.start().rows("SELECT * FROM t") == [[7]]


def test_a_read_only_disk(tmp_path):
    mounted = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs -o ro tmpfs "$0" && exec "$@"', tmp_path]
    if run("--version", wrapper=mounted).returncode != 0:
        pytest.skip("a file system cannot be mounted here")
    served = run("serve", "--listen", "127.0.0.1:0", "--data-dir", tmp_path, wrapper=mounted)
    assert served.returncode == 1 and "Read-only file system. Mount its disk read-write" in served.stderr


def test_a_port_that_is_taken(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        served = run("serve", "--listen", f"127.0.0.1:{taken.getsockname()[1]}", "--data-dir", tmp_path)
    assert served.returncode == 1 and "in use. Choose another address with --listen" in served.stderr


def test_a_backup_that_may_not_be_read_is_not_called_absent(tmp_path):
    (tmp_path / "backups").mkdir(mode=0)
    assert "Permission denied" in run("backup", "verify", "--from", tmp_path / "backups").stderr


def test_a_bucket_that_never_responds():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        login = ["env", "AWS_ACCESS_KEY_ID=a", "AWS_SECRET_ACCESS_KEY=b", f"AWS_ENDPOINT_URL=http://127.0.0.1:{silent.getsockname()[1]}"]
        listed = run("backup", "list", "--from", "s3://bucket/prefix", wrapper=login)
    assert listed.returncode == 1 and "too slow" in listed.stderr


def test_an_empty_moment_does_not_mean_the_latest(tmp_path):
    assert "--to: It is empty" in run("restore", "--from", tmp_path, "--to", "", "--db", tmp_path / "a.db").stderr


def test_a_restore_changes_nothing_that_is_there_and_invents_no_date(tmp_path):
    restore = ["restore", "--from", tmp_path, "--db", tmp_path / "a.db"]
    assert "nor a time" in run(*restore, "--to", "2027-02-30T00:00:00Z").stderr
    (tmp_path / "a.db-wal").touch()
    assert "a.db-wal exists" in run(*restore).stderr


def test_a_missing_token_is_a_mistake(tmp_path):
    checked = run("config", "check", "--admin-token-file", tmp_path / "token")
    assert checked.returncode == 2 and "token: No such file" in checked.stderr


@pytest.mark.parametrize("certificate, authority, reason", [
    ("ours/n1", "ours", None), ("ours/n2", "ours", "it is that of n2, not of n1"), ("ours/n1", "theirs", "Check --peer-cert and --peer-ca"),
    ("users/n1", "users", "certificate purpose")])
def test_a_certificate_that_the_other_nodes_will_refuse(tmp_path, certificate, authority, reason):
    for folder, *names in (["ours", "n1", "n2"], ["theirs", "n1"], ["users", "--user", "n1"]):
        assert run("certs", "--out", tmp_path / folder, *names).returncode == 0
    checked = run("config", "check", "--node-id", "n1", "--peer-listen", "127.0.0.1:9001", "--cluster", "n1=127.0.0.1:9001",
                  "--peer-cert", tmp_path / f"{certificate}.crt", "--peer-key", tmp_path / f"{certificate}.key",
                  "--peer-ca", tmp_path / authority / "ca.crt")
    assert checked.returncode == (2 if reason else 0), checked.stderr
    assert (reason or "") in checked.stderr


@pytest.mark.parametrize("usage, reason", [("serverAuth", "other nodes will refuse"), ("clientAuth", "Clients will refuse")])
def test_a_certificate_for_one_direction_only(tmp_path, usage, reason):
    certificate, key = tmp_path / "n1.crt", tmp_path / "n1.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=n1", "-out", certificate, "-keyout", key,
                    "-addext", f"extendedKeyUsage={usage}"], check=True, capture_output=True)
    checked = run("config", "check", "--node-id", "n1", "--peer-listen", "127.0.0.1:9001", "--cluster", "n1=127.0.0.1:9001",
                  "--peer-cert", certificate, "--peer-key", key, "--peer-ca", certificate, "--tls-cert", certificate, "--tls-key", key)
    assert checked.returncode == 2 and reason in checked.stderr


def test_the_configuration_of_a_witness():
    assert run("config", "check", "--witness", "--peer-listen", "127.0.0.1:9003", "--join", "127.0.0.1:9001").returncode == 0
    assert "needs --peer-listen" in run("config", "check", "--witness", "--join", "127.0.0.1:9001").stderr


def test_one_port_for_clients_and_nodes():
    checked = run("config", "check", "--node-id", "n1", "--listen", "127.0.0.1:9001", "--peer-listen", "127.0.0.1:9001",
                  "--cluster", "n1=127.0.0.1:9001")
    assert checked.returncode == 2 and "need different ports" in checked.stderr


def test_an_audit_log_that_cannot_be_written(tmp_path):
    (tmp_path / "audit.log").touch(mode=0o400)
    assert f"Cannot write to {tmp_path}/audit.log" in run("config", "check", "--audit-log", tmp_path / "audit.log").stderr


@pytest.mark.parametrize("command", ["list", "verify"])
def test_a_backup_that_is_not_there_yet(tmp_path, command):
    done = run("backup", command, "--from", tmp_path)
    assert done.returncode == 1 and f"no backup at {tmp_path}" in done.stderr and "needs a moment" in done.stderr


def test_mistakes_are_reported_together(tmp_path):
    (tmp_path / "file").touch()
    checked = run("config", "check", "--admin-token-file", tmp_path / "token", "--tls-cert", tmp_path / "no.crt", "--tls-key", "no.key",
                  "--backup-to", tmp_path / "file", "--audit-log", tmp_path / "absent/audit.log")
    for part in ("token: No such file", "no.crt cannot be used", "Not a directory", "absent: No such file"):
        assert part in checked.stderr


def test_mistakes_in_values_and_in_files_are_reported_together_with_their_places(tmp_path):
    config = tmp_path / "q.toml"
    config.write_text('mode = "x"\ntls-cert = "/no.crt"\ntls-key = "/no.key"\nadmin-token-file = "/no.token"\n'
                      'db = ["z/a.db", "z/./a.db"]\nbackup-to = "ftp://x/y"\njwt-keys = "/no.json"\n')
    checked = run("config", "check", "--config", config)
    assert checked.returncode == 2
    for line, part in enumerate(("quorum", "no.crt", "no.crt", "no.token", "cannot share", "ftp://", "no.json"), 1):
        assert any(part in each and f"{config}:{line}:" in each for each in checked.stderr.splitlines()), checked.stderr


@pytest.mark.parametrize("rest", ["u:SECRET@h/d", "u:SE@CRET@h/d", "u:SE?CRET@h/d", "h/d?pass%77ord=SECRET", "h:1/d?password=SE@CRET"])
def test_the_check_shows_no_password(rest):
    checked = run("config", "check", "--engine", "postgres", "--db", "postgresql://" + rest)
    assert "postgresql://" in checked.stdout and "SE" not in checked.stdout and "CRET" not in checked.stdout


def test_the_check_shows_no_password_in_the_environment_or_in_a_mistake():
    for variable in ("QUORATE_DB=postgresql://u:SE,CRET@h/d", "QUORATE_BACKUP_TO=https://u:SECRET@h/x"):
        checked = run("config", "check", "--engine", "postgres", wrapper=["env", variable])
        assert "://" in checked.stdout + checked.stderr and "CRET" not in checked.stdout + checked.stderr


def test_settings_that_contradict_each_other_are_named_with_their_places(tmp_path):
    config = tmp_path / "q.toml"
    config.write_text("heartbeat-ms = 900\nelection-timeout-ms = 1000\n")
    checked = run("config", "check", "--config", config)
    assert checked.returncode == 2 and f"{config}:1:1" in checked.stderr and f"{config}:2:1" in checked.stderr


def test_output_that_is_lost_fails_the_command():
    with open("/dev/full", "w", encoding="utf-8") as full:
        done = run("man", stdout=full)
    assert done.returncode == 1 and "could not be written" in done.stderr
