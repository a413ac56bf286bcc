"""The command line: settings from everywhere, their mistakes, and failures to start."""

import contextlib
import json
import pathlib
import re
import signal
import sqlite3
import subprocess

import pytest

from conftest import BINARY, ROOT

from tests.harness import commands
from tests.harness.waiting import wait_until

TIMEOUT_S = 60


def run(*arguments, environment=None, cwd=None):
    return commands.quorate(*arguments, status=None, timeout_s=TIMEOUT_S, cwd=cwd,
                            env=commands.environment(**environment or {}))


def test_help_and_version():
    assert run("--version").stdout.startswith("quorate ")
    assert "serve" in run("--help").stdout
    text = run("serve", "--help").stdout
    for setting in ("--listen", "--db", "--mode", "--cluster-id", "--io-threads", "--config", "PATH-log"):
        assert setting in text
    assert run("serve", "--help").returncode == 0


def test_the_demo_keeps_its_word():
    for _ in range(3):
        result = run("demo")
        assert result.returncode == 0 and "Everything did what it says." in result.stdout, result.stdout[-1000:]


@pytest.mark.parametrize("arguments", [[], ["nothing"], ["serve", "--nothing"], ["serve", "--listen"], ["serve", "x"]],
                         ids=str)
def test_arguments_that_do_not_exist(arguments):
    result = run(*arguments)
    assert result.returncode == 2 and result.stderr and not result.stdout
    assert not arguments or arguments[-1] in result.stderr


def test_all_mistakes_are_reported_together(tmp_path):
    config = tmp_path / "q.toml"
    config.write_text('mode = "none"\nnothing = 1\nreader-threads = 0\nlisten = "127.0.0.1:1"\n')
    result = run("serve", "--config", config, "--listen", "nowhere", "--max-body-bytes", "16MB", "--db", "",
                 environment={"QUORATE_IO_THREADS": "many"})
    assert result.returncode == 2 and not result.stdout
    lines = result.stderr.splitlines()
    assert all(line.startswith("quorate: ") for line in lines)
    for part in ("--listen", "--max-body-bytes", "QUORATE_IO_THREADS", "q.toml:1:1: mode", "q.toml:2:1: nothing is no setting",
                 "q.toml:3:1: reader-threads", "--db must not be empty"):
        assert sum(part in line for line in lines) == 1, (part, result.stderr)
    assert len(lines) == 7


@pytest.mark.parametrize("arguments, words", [
    (["--db", "a.db", "--db", "a.db"], "a.db"),
    (["--listen", "a:1", "--listen", "b:2"], "--listen"),
    (["--config", "missing.toml"], "missing.toml"),
    (["--engine", "nothing"], "nothing"),
    (["--default-timeout-ms", "5", "--max-timeout-ms", "4"], "--max-timeout-ms"),
    (["--heartbeat-ms", "500"], "--election-timeout-ms"),
    (["--mode", ""], "--mode"),
])
def test_mistakes_have_their_exit_code(tmp_path, arguments, words):
    result = run("serve", "--listen", "127.0.0.1:0", *arguments, cwd=tmp_path) \
        if "--listen" not in arguments else run("serve", *arguments, cwd=tmp_path)
    assert result.returncode == 2, result.stderr
    assert words in result.stderr


def test_a_directory_is_no_configuration(tmp_path):
    result = run("serve", "--config", tmp_path, cwd=tmp_path)
    assert result.returncode == 2 and "is a directory" in result.stderr and list(tmp_path.iterdir()) == []


def test_an_address_in_use(make_server, tmp_path):
    server = make_server()
    result = run("serve", "--listen", f"127.0.0.1:{server.port}", cwd=tmp_path)
    assert result.returncode == 1
    assert str(server.port) in result.stderr and "in use" in result.stderr


def test_a_file_that_is_no_database_is_refused_and_nothing_is_created(tmp_path):
    (tmp_path / "README.md").write_text("# A text\n" * 1000)
    result = run("serve", "--listen", "127.0.0.1:0", "--db", "README.md", cwd=tmp_path)
    assert result.returncode == 1 and "no database" in result.stderr
    assert [file.name for file in tmp_path.iterdir()] == ["README.md"]


def test_a_database_that_cannot_be_created(tmp_path):
    (tmp_path / "file").write_text("")
    result = run("serve", "--listen", "127.0.0.1:0", "--db", tmp_path / "file/x.db", cwd=tmp_path)
    assert result.returncode == 1 and str(tmp_path / "file") in result.stderr
    result = run("serve", "--listen", "127.0.0.1:0", "--data-dir", tmp_path / "file", cwd=tmp_path)
    assert result.returncode == 1 and "file" in result.stderr


def test_another_clusters_database(make_server, tmp_path):
    server = make_server("--cluster-id", "mine")
    assert server.get("/v1/cluster").json()["cluster_id"] == "mine"
    assert server.stop() == 0
    result = run("serve", "--listen", "127.0.0.1:0", "--data-dir", server.folder, "--cluster-id", "other", cwd=tmp_path)
    assert result.returncode == 2
    assert "mine" in result.stderr and "other" in result.stderr


def test_flags_win_over_the_environment_and_it_over_the_file(make_server, tmp_path):
    config = tmp_path / "q.toml"
    config.write_text('# comment\ncluster-id = "file"\nmode = "dual_write"\nmax-body-bytes = "1KiB"\n')
    server = make_server("--config", config, environment={"QUORATE_CLUSTER_ID": "environment",
                                                          "QUORATE_MAX_BODY_BYTES": "2KiB"})
    cluster = server.get("/v1/cluster").json()
    assert cluster["cluster_id"] == "environment" and cluster["mode"] == "dual_write"
    assert server.post_raw("/v1/query", b'{"sql":"SELECT 1"}' + b" " * 1900).status_code == 200
    assert server.post_raw("/v1/query", b'{"sql":"SELECT 1"}' + b" " * 2100).status_code == 413
    other = make_server("--cluster-id", "flag", folder="other", environment={
        "QUORATE_CLUSTER_ID": "environment", "QUORATE_CONFIG": str(config)})
    cluster = other.get("/v1/cluster").json()
    assert cluster["cluster_id"] == "flag" and cluster["mode"] == "dual_write"


def test_databases_by_name(make_server, tmp_path):
    """An existing database becomes the content of a new cluster; one node for each path."""
    first = tmp_path / "shop.db"
    connection = sqlite3.connect(first)
    connection.executescript("CREATE TABLE item (id INTEGER PRIMARY KEY, name); INSERT INTO item VALUES (1, 'pen');")
    connection.close()
    backups = [tmp_path / "b1.db", tmp_path / "b2.db"]
    server = make_server("--db", first, "--db", backups[0], "--db", backups[1])
    server.must_write("INSERT INTO item VALUES (2, 'ink')")
    assert server.rows("SELECT name FROM item ORDER BY id") == [["pen"], ["ink"]]
    assert server.verify()["equal"] is True
    assert server.stop() == 0
    for path in (first, *backups):
        rows = sqlite3.connect(f"file:{path}?mode=ro", uri=True).execute("SELECT name FROM item ORDER BY id").fetchall()
        assert rows == [("pen",), ("ink",)]
        assert pathlib.Path(f"{path}-log").is_dir()


@pytest.mark.parametrize(("content", "words"), [
    ("PRAGMA encoding = 'UTF-16'; CREATE TABLE item (id INTEGER PRIMARY KEY, name)", "UTF-16"),
    ("CREATE TABLE item (id INTEGER PRIMARY KEY, name); CREATE VIEW _cluster_meta AS SELECT * FROM item",
     "belong to the cluster")], ids=["utf16", "reserved name"])
def test_an_existing_database_that_cannot_be_used(make_server, tmp_path, content, words):
    """It is refused before it has become anybody's content, and its owner can still use it."""
    shop = tmp_path / "shop.db"
    with contextlib.closing(sqlite3.connect(shop)) as connection:
        connection.executescript(content)
    result = run("serve", "--listen", "127.0.0.1:0", "--db", shop, cwd=tmp_path)
    assert result.returncode == 1 and str(shop) in result.stderr and words in result.stderr
    with contextlib.closing(sqlite3.connect(shop)) as connection:
        assert connection.execute("SELECT count(*) FROM sqlite_schema WHERE type = 'table'").fetchone() == (1,)


def test_one_node_is_a_cluster_too(make_server, tmp_path):
    server = make_server("--db", tmp_path / "only.db")
    assert [node["id"] for node in server.get("/v1/cluster").json()["nodes"]] == ["n1"]
    server.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)")
    server.restart()
    assert server.rows("SELECT * FROM t") == [[1]]


def test_databases_from_the_environment(make_server, tmp_path):
    server = make_server(environment={"QUORATE_DB": ",".join(str(tmp_path / name) for name in ("a.db", "b.db", "c.db"))})
    assert len(server.get("/v1/cluster").json()["nodes"]) == 3


def test_the_first_steps_a_user_is_shown_work(make_server):
    """The curl line that is printed at the start."""
    server = make_server(start=False)
    server.flags = ("--log-level", "off")
    process = subprocess.Popen([str(BINARY), "serve", "--listen", "127.0.0.1:0"], stdout=subprocess.PIPE, text=True,
                               cwd=server.folder)
    try:
        assert process.stdout.readline().startswith("listening on http://127.0.0.1:")
        command = process.stdout.readline().removeprefix("try: ").strip()
        result = subprocess.run(command, shell=True, text=True, capture_output=True, timeout=20, check=True)
        assert '"rows":[[2]]' in result.stdout
        for node in ("n1", "n2", "n3"):
            assert (server.folder / "quorate-data" / node / "data.db").exists()
    finally:
        process.terminate()
        assert process.wait(20) == 0


def test_the_example_file_shows_every_setting_and_its_default():
    text = (ROOT / "config/quorate.example.toml").read_text()
    shown = dict(re.findall(r'^(?:# )?([a-z-]+) = "?(\[.*\]|[^"\n]*)"?$', text, re.MULTILINE))
    help_text = run("serve", "--help").stdout
    settings = set(re.findall(r"^  --([a-z-]+)", help_text, re.MULTILINE)) - {"config"}
    assert set(shown) == settings
    defaults = dict(re.findall(r"^  --([a-z-]+) (?:(?!^  --).)*?Default: (\S+)", help_text, re.MULTILINE | re.DOTALL))
    for name, default in defaults.items():
        assert shown[name] == default, name


def test_the_example_file_is_valid(make_server):
    server = make_server("--config", ROOT / "config/quorate.example.toml")
    assert server.get("/healthz").status_code == 200


def test_the_configuration_can_be_checked_without_starting(tmp_path):
    config = tmp_path / "q.toml"
    config.write_text('io-threads = 3\ndb = ["postgresql://app:secret@h1,h2/shop"]\nengine = "postgres"\n')
    result = run("config", "check", "--config", config, "--log-level", "warn", cwd=tmp_path,
                 environment={"QUORATE_HEARTBEAT_MS": "20", "QUORATE_LOG_LEVLE": "info"})
    assert result.returncode == 0
    assert f"io-threads = \"3\"  # {config}:1:1: io-threads" in result.stdout and 'log-level = "warn"  # --log-level' in result.stdout
    assert "QUORATE_HEARTBEAT_MS has no effect" in result.stderr and "Did you mean log-level?" in result.stderr
    assert "secret" not in result.stdout + result.stderr
    assert [file.name for file in tmp_path.iterdir()] == ["q.toml"]
    # What it prints is a configuration file.
    (tmp_path / "again.toml").write_text(run("config", "check", "--io-threads", 3, "--db", "a.db", "--db", "b.db").stdout)
    again = run("config", "check", "--config", tmp_path / "again.toml")
    assert again.returncode == 0 and 'db = ["a.db", "b.db"]' in again.stdout
    bad = run("config", "check", "--tls-cert", "no.crt", "--tls-key", "no.key")
    assert bad.returncode == 2 and "no.crt" in bad.stderr


def test_the_check_finds_what_keeps_a_server_from_starting(tmp_path):
    (tmp_path / "junk").write_text("{")
    (tmp_path / "a.db").touch()
    (tmp_path / "link.db").symlink_to("a.db")
    (tmp_path / "dangling").symlink_to("new.db")
    (tmp_path / "hard.db").hardlink_to(tmp_path / "a.db")
    (tmp_path / "a.db-log").mkdir()
    (tmp_path / "a.db-log/1.segment").touch()
    (tmp_path / "hard.segment").hardlink_to(tmp_path / "a.db-log/1.segment")
    member = ("--peer-listen", "127.0.0.1:7001", "--cluster", "a=127.0.0.1:7001")
    for arguments, message in (
        (("--admin-token-file", "junk"), "at least 20 characters"),
        (("--jwt-keys", "junk", "--jwt-issuer", "i", "--jwt-audience", "a"), "junk"),
        (("--db", "junk"), "not a SQLite database"),
        (("--db", "."), "not a SQLite database"),
        (("--db", "a.db", "--audit-log", "a.db-wal"), "belongs to a database"),
        (("--db", "a.db", "--audit-log", "a.db-log/0000000000000000.segment"), "belongs to a database"),
        (("--db", "a.db", "--audit-log", "hard.db"), "belongs to a database"),
        (("--db", "a.db", "--audit-log", "hard.segment"), "belongs to a database"),
        (("--db", "a.db", "--backup-to", "a.db-log/backups"), "belongs to a database"),
        (("--db", "a.db", "--db", "a.db-wal"), "cannot share"),
        (("--db", "a.db", "--db", "link.db"), "cannot share"),
        (("--db", "new.db", "--audit-log", "dangling"), "belongs to a database"),
        (("--db", "dangling", "--audit-log", "new.db-wal"), "belongs to a database"),
        (("--db", "a.db", "--audit-log", "a.db.closed"), "belongs to a database"),
        (("--trace-to", "ftp://collector"), "must begin with http"),
        (("--audit-log", "."), "is a directory"),
        (("--witness", *member, "--audit-log", "audit"), "no option --audit-log"),
        (("--node-id", "a", *member, "--listen", "localhost:7001"), "different ports"),
    ):
        result = run("config", "check", *arguments, cwd=tmp_path)
        assert result.returncode == 2 and message in result.stderr, arguments


def test_sighup_takes_over_what_can_change(make_server, tmp_path):
    config = tmp_path / "q.toml"
    config.write_text('log-level = "info"\n')
    server = make_server("--config", config, "--log-format", "json")
    origin = {"Origin": "https://app.example"}

    def logged(text):
        return wait_until(lambda: any(text in json.loads(line)["message"] for line in server.log().splitlines()))

    def reload(text, expected):
        config.write_text(text)
        server.process.send_signal(signal.SIGHUP)
        assert logged(expected), server.log()

    assert "Access-Control-Allow-Origin" not in server.get("/healthz", headers=origin).headers
    reload('cors-origins = ["https://app.example"]\nlog-requests = "true"\nio-threads = 7\n', "log-requests was changed")
    assert server.get("/healthz", headers=origin).headers["Access-Control-Allow-Origin"] == "https://app.example"
    assert logged("GET /healthz 200") and logged("the change of io-threads needs a restart")
    reload("cors-origins = 3\n", "nothing was changed")
    assert server.get("/healthz", headers=origin).headers["Access-Control-Allow-Origin"] == "https://app.example"


def test_completion_and_the_manual():
    script = run("completion", "bash").stdout + """
        complete_words() { COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _quorate; echo "${COMPREPLY[@]}"; }
        complete_words quorate st; complete_words quorate user s; complete_words quorate serve --node"""
    result = subprocess.run(["bash", "-euc", script], capture_output=True, text=True, timeout=TIMEOUT_S)
    assert result.stdout.split() == ["status", "set", "--node-id"], result.stderr
    assert "-l listen -x" in run("completion", "fish").stdout and run("completion", "tcsh").returncode == 2
    page = run("man").stdout
    assert page.startswith(".TH QUORATE 1") and "quorate serve" in page and "\\-\\-io\\-threads" in page
