"""What a new user tries first: the printed address in a browser, durations with units, and an index for undo."""

import pytest
import requests
from backups import run
from conftest import assert_problem

BROWSER = {"Accept": "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,*/*;q=0.8"}


def test_a_browser_reaches_the_console(server):
    assert server.put("/v1/databases/shop", {}).ok
    for path, console in (("/", "/console"), ("/db/shop/", "/console?db=shop"), ("/db/main", "/console")):
        assert server.get(path, headers=BROWSER, allow_redirects=False).headers["Location"] == console
        page = requests.get(server.url + path, headers=BROWSER, timeout=60)
        assert page.url == server.url + console and "<title>Quorate</title>" in page.text


@pytest.mark.parametrize("accept", ["", "*/*", "application/json", "application/json, text/html", "text/html;q=0"])
def test_other_clients_get_no_redirect(server, accept):
    assert_problem(server.get("/", headers={"Accept": accept}, allow_redirects=False), 404, "not_found")


def test_settings_have_units(make_server, tmp_path):
    (tmp_path / "q.toml").write_text('backup-keep-ms = "30d"\nlog-slow-ms = "0.25s"\n')
    server = make_server("--config", tmp_path / "q.toml", "--max-timeout-ms", "1m30s",
                         environment={"QUORATE_DEFAULT_TIMEOUT_MS": "10s"})
    assert server.post("/v1/query", {"sql": "SELECT 1", "timeout_ms": 90_000}).ok
    assert server.post("/v1/query", {"sql": "SELECT 1", "timeout_ms": 90_001}).status_code == 400


def test_every_duration_of_the_server_has_units():
    names = [line.split()[0] for line in run("serve", "--help").stdout.splitlines()
             if line.startswith("  --") and line.split()[0].endswith("-ms")]
    refused = run("config", "check", *(f"{name}=1.5ms" for name in names))
    assert len(names) > 25
    for name in names:
        assert f"{name} must be a whole number of milliseconds" in refused.stderr


def test_options_have_units(make_server):
    server = make_server()

    def command(*arguments):
        done = run(*arguments, "--url", server.url, environment={"QUORATE_TOKEN": token} if token else None)
        assert done.returncode == 0, done.stderr
        return done.stdout

    token = None
    command("status", "--wait", "1m")
    assert "for 90m" in command("history", "keep", "--time", "1.5h")
    assert server.put("/v1/users/root", {"role": "admin", "password": "a password"}).ok
    server.session.auth = ("root", "a password")
    token = server.post("/v1/tokens", {"user": "root"}).json()["token"]
    for given, milliseconds in (("2s", 2000), ("70", 70)):
        assert f"statement_time_ms {milliseconds}" in command("user", "set", "root", "--statement-time-ms", given)
    command("token", "create", "root", "--note", "brief", "--expires-in-s", "2d")
    [brief] = [each for each in server.get("/v1/tokens").json()["tokens"] if each["note"] == "brief"]
    assert brief["expires_ms"] - brief["created_ms"] == pytest.approx(2 * 86_400_000, abs=60_000)


@pytest.mark.parametrize(("arguments", "words"), [
    ("status --wait 1500ms", "--wait: must be a whole number of seconds"),
    ("status --wait soon", "--wait: must be a number of seconds, or a duration"),
    ("token create u --expires-in-s 10ms", "--expires-in-s: must be a whole number of seconds"),
    ("history keep --time 1500ms", "--time: must be a whole number of seconds"),
    ("node wait --timeout 1500ms", "--timeout: must be a whole number of seconds"),
    ("cluster token --expires-in 1500ms", "--expires-in: must be a whole number of seconds"),
    ("user set u --statement-time-ms 100d", "--statement-time-ms"),
    ("mount m --exclusive --lease-ms 1s", "--lease-ms: Value 1000 not in range"),
    ("config check --idle-timeout-ms 366d", "--idle-timeout-ms must be from 1ms to 365d"),
])
def test_a_duration_that_does_not_fit_is_refused_by_name(server, arguments, words):
    done = run(*arguments.split(), environment={"QUORATE_URL": server.url})
    assert done.returncode == 2 and words in done.stderr


def test_undo_says_what_an_index_is(server, table):
    def refusal(target):
        done = run("undo", target, "--url", server.url)
        assert done.returncode == 1 and "expired" not in done.stderr
        return done.stderr

    early = server.must_write(f"INSERT INTO {table} (id) VALUES (1)")
    assert server.put("/v1/history", {"tables": [table]}).ok
    recorded = server.must_write(f"INSERT INTO {table} (id) VALUES (2)")
    other = server.must_write("CREATE TABLE unrecorded (a)")
    assert refusal(recorded["index"]).endswith(f"\n  {recorded['transaction_id']}  {table}: 1 inserted\n")
    assert "The history begins after index" in refusal(early["index"])
    assert "no transaction at that index" in refusal(other["index"])
    assert "The latest index is" in refusal(10**9)
    assert "that changed a table with a history. `quorate history list`" in refusal(other["transaction_id"])
    assert server.rows(f"SELECT id FROM {table}") == [[1], [2]]
