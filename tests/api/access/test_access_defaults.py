"""Permissions change only as they are told to, and follow what they are attached to."""

import os
import stat
import uuid

import pytest
from backups import EVERY, report, run
from conftest import Server, assert_problem
from tenants import ADMIN, access, bearer, create, must, send, serving_tenants, token_of, write

from tests.harness import commands
from tests.harness.ports import free_port


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with serving_tenants(tmp_path_factory.mktemp("access"), "--webhook-hosts", "127.0.0.1") as running:
        must(running.put("/v1/users/root", {"role": "admin", "password": "a long password"}))
        create(running, "shop")
        yield running


def command(server, *words, path="", status=0):
    return commands.quorate(*words, "--url", server.url + path, status=status,
                            env=commands.environment(QUORATE_TOKEN=ADMIN))


def user(server, name, **fields):
    must(server.put(f"/v1/users/{name}", fields))
    return bearer(token_of(server, name))


def may_read(server, who, table, database="main"):
    response = server.post(f"/db/{database}/v1/query", {"sql": f"SELECT * FROM {table}"}, headers=who)
    assert response.status_code in (200, 403), response.text
    return response.ok


def test_the_path_of_a_url_chooses_the_database_or_is_refused(server):
    command(server, "user", "set", "ann", "--role", "admin", path="/db/shop")
    ann = bearer(token_of(server, "ann"))
    assert (access(server, "shop", ann), access(server, "main", ann)) == ("admin", "unknown")
    assert "/db/NAME" in command(server, "sql", "INSERT INTO t VALUES (9, 9)", path="/shop", status=1).stderr
    assert server.rows("SELECT * FROM t WHERE id = 9") == []


@pytest.mark.parametrize("database", ["main", "shop"])
def test_permissions_follow_a_renamed_table(server, database):
    closed = {"role": "read", "tables": {"salaries": "none"}}
    who = user(server, f"bea-{database}", **closed, databases={"shop": closed})
    must(write(server, database, "CREATE TABLE salaries (amount)"))
    assert not write(server, database, "ALTER TABLE salaries RENAME TO t").ok and may_read(server, who, "t", database)
    must(write(server, database, "ALTER TABLE main.Salaries RENAME TO pay", 'ALTER TABLE pay RENAME TO "new pay"'))
    assert not may_read(server, who, '"new pay"', database)


def test_the_history_follows_a_renamed_table(server):
    server.must_write("CREATE TABLE draft (id INTEGER PRIMARY KEY)", "INSERT INTO draft VALUES (1)")
    must(server.put("/v1/history", {"tables": ["draft"]}))
    server.must_write("ALTER TABLE draft RENAME TO spare", "ALTER TABLE spare RENAME TO final")
    mistake = server.must_write("DELETE FROM final")["transaction_id"]
    must(server.post("/v1/undo", {"transaction_id": mistake}))
    assert server.rows("SELECT * FROM final") == [[1]]


def test_an_index_of_words_needs_the_permission_of_its_content(server):
    who = user(server, "cleo", role="read", tables={"wages": "none"})
    server.must_write("CREATE TABLE wages (note)", "INSERT INTO wages VALUES ('secret')",
                      "CREATE VIEW all_wages AS SELECT rowid, note FROM wages",
                      "CREATE VIRTUAL TABLE five USING fts5(note, content='wages')",
                      "CREATE VIRTUAL TABLE four USING fts4(note, content=wages)",
                      "CREATE VIRTUAL TABLE viewed USING fts5(note, content=all_wages)",
                      "CREATE VIRTUAL TABLE words USING fts5vocab(five, row)",
                      "CREATE VIRTUAL TABLE own USING fts5(note)", "INSERT INTO five (five) VALUES ('rebuild')")
    tables = ("five", "five_data", "four", "viewed", "words", "own")
    assert [table for table in tables if may_read(server, who, table)] == ["own"]
    server.must_write("DROP TABLE viewed", "DROP VIEW all_wages", "ALTER TABLE wages RENAME TO earnings")
    assert [table for table in ("five_data", "words", "own") if may_read(server, who, table)] == ["own"]


def test_only_what_is_named_changes(server):
    user(server, "dora", role="read", tables={"t": "none", "pay": "write"}, limits={"concurrent_requests": 5},
         databases={"shop": {"role": "read", "tables": {"t": "none"}}})
    command(server, "user", "set", "dora", "--role", "write")
    command(server, "user", "set", "dora", "--role", "write", "--database", "shop")
    dora = must(server.put("/v1/users/dora", {"limits": {"statement_time_ms": 900}}))
    assert (dora["role"], dora["tables"]) == ("write", {"t": "none", "pay": "write"})
    assert dora["databases"] == {"shop": {"role": "write", "tables": {"t": "none"}}}
    assert dora["limits"] == {"concurrent_requests": 5, "statement_time_ms": 900, "requests_per_second": 0}
    assert must(server.put("/v1/users/dora", {"role": "none"}))["tables"] == {"t": "none"}
    command(server, "user", "set", "dora", "--table", "t=role")
    assert must(server.get("/v1/users/dora"))["tables"] == {}


def test_a_user_is_changed_only_as_it_was_read(server):
    new, wider = {"If-None-Match": "*"}, {"role": "write"}
    read = {"If-Match": must(server.put("/v1/users/eve", {"role": "read"}, headers=new))["etag"]}
    assert_problem(server.put("/v1/users/eve", wider, headers=new), 409, "user_exists")
    must(server.put("/v1/users/eve/databases/shop", {"role": "read"}))
    assert_problem(server.put("/v1/users/eve", wider, headers=read), 412, "precondition_failed")
    read = {"If-Match": must(server.get("/v1/users/eve"))["etag"]}
    read = {"If-Match": must(server.put("/v1/users/eve", wider, headers=read))["etag"]}
    must(send(server, "DELETE", "/v1/users/eve"))
    assert_problem(server.put("/v1/users/eve", wider, headers=read), 412, "precondition_failed")


def test_stored_results_belong_to_the_account_and_not_to_its_name(server):
    key = str(uuid.uuid4())
    body = {"statements": [{"sql": "INSERT INTO t (v) VALUES ('private') RETURNING v"}]}
    must(server.post("/v1/transactions", body, headers=user(server, "sam", role="write") | {"Idempotency-Key": key}))
    must(send(server, "DELETE", "/v1/users/sam"))
    successor = user(server, "sam", role="none", tables={"other": "write"})
    assert "private" not in server.get(f"/v1/transactions/{key}", headers=successor).text
    assert server.post("/v1/transactions", body, headers=successor | {"Idempotency-Key": key}).status_code == 403
    assert all(token["user"] != ":removed" for token in must(server.get("/v1/tokens"))["tokens"])


@pytest.mark.parametrize("database", ["main", "shop"])
@pytest.mark.parametrize("before", [{"role": "write", "tables": {}}, {"role": "write", "tables": {"other": "none"}}])
def test_stored_rows_need_the_permission_to_read(server, database, before):
    def send_as(permissions, key, sql):
        must(server.put(f"/v1/users/{name}", permissions | {"databases": {"shop": permissions}}))
        path, body = f"/db/{database}/v1/transactions", {"statements": [{"sql": sql}]}
        return (server.post(path, body, headers=who | {"Idempotency-Key": key}),
                server.get(f"{path}/{key}", headers=who))

    name, insert = f"u{uuid.uuid4().hex}", "INSERT INTO t (v) VALUES ('private')"
    who = user(server, name, role="none")
    first = must(send_as(before, "rows", f"{insert} RETURNING v")[0])
    must(send_as(before, "plain", insert)[0])
    denied = before | {"tables": before["tables"] | {"t": "none"}}
    for response in send_as(denied, "rows", f"{insert} RETURNING v"):
        assert "private" not in response.text
        assert (response.status_code, response.json()["outcome"]) == (403, "applied")
    assert all(response.ok for response in send_as(denied, "plain", insert))
    for permissions in (before, before | {"role": "read"}, {"role": "read", "tables": {}}):
        for response in send_as(permissions, "rows", f"{insert} RETURNING v"):
            assert must(response)["results"] == first["results"]


def test_a_rollback_can_be_repeated_after_a_change_of_permissions(server):
    who, path = user(server, "rolf", role="write"), "/v1/transactions/interactive"
    begun = must(server.post(path, {"statements": [{"sql": "INSERT INTO t (v) VALUES ('undone')"}]}, headers=who))
    must(server.post(path, {"state": begun["state"], "rollback": True}, headers=who))
    must(server.put("/v1/users/rolf", {"tables": {"other": "none"}}))
    must(server.post(path, {"state": begun["state"], "rollback": True}, headers=who))


def test_the_audit_log_has_only_the_host_of_a_webhook(server):
    server.must_write("CREATE TABLE hooked (id INTEGER PRIMARY KEY)")
    must(server.put("/v1/history", {"tables": ["hooked"]}))
    must(server.put("/v1/webhooks/chat", {"url": server.url + "/hooks/s3cret?key=s3cret", "tables": ["hooked"]}))
    audit = (server.folder / "audit.log").read_text()
    assert server.url in audit and "s3cret" not in audit


@pytest.mark.skipif(os.geteuid() != 0, reason="needs another system user")
def test_without_a_login_other_users_of_the_machine_stay_out(make_server):
    server = make_server()
    for path, status in (("/v1/backup", "401"), ("/v1/query?sql=SELECT+1", "401"), ("/readyz", "200")):
        done = commands.run("curl", "-s", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", server.url + path,
                            user="nobody", cwd="/")
        assert done.stdout == status
        assert server.get(path).ok


def backed_up(server):
    index = must(server.get("/v1/cluster"))["commit_index"]
    server.wait_for(lambda: report(server).get("index", 0) >= index)
    return index


def test_a_restore_brings_back_nothing_that_was_revoked(tmp_path):
    with serving_tenants(tmp_path, "--backup-to", str(tmp_path / "backup"), *EVERY) as server:
        logins = {name: user(server, name, role="write") for name in ("kept", "leaked", "removed", "demoted")}
        must(server.put("/v1/settings/jwt-role", {"value": "kept:team=a\ndemoted:team=b"}))
        point = backed_up(server)
        must(server.put("/v1/settings/jwt-role", {"value": "kept:team=a\nintruder:*"}))
        leaked = next(each["id"] for each in must(server.get("/v1/tokens"))["tokens"] if each["user"] == "leaked")
        must(send(server, "DELETE", f"/v1/tokens/{leaked}"))
        must(send(server, "DELETE", "/v1/users/removed"))
        must(server.put("/v1/users/demoted", {"role": "read"}))
        logins["intruder"] = user(server, "intruder", role="admin")
        backed_up(server)
    done = run("restore", "--from", tmp_path / "backup", "--db", tmp_path / "restored.db", "--to", point)
    assert all(word in done.stdout for word in (leaked, "the user removed", "permissions of demoted")), done
    restored = Server(tmp_path, "--db", str(tmp_path / "restored.db"), "--admin-token-file", "admin-token").start()
    try:
        assert must(restored.get("/v1/settings/jwt-role", headers=bearer(ADMIN)))["value"] == "kept:team=a"
        assert {name: access(restored, "main", who) for name, who in logins.items()} == {
            "kept": "write", "leaked": "refused", "removed": "refused", "demoted": "read", "intruder": "refused"}
    finally:
        assert restored.stop() == 0


def test_the_first_token_goes_to_a_file_of_its_own(make_server):
    server = make_server("--listen", "0.0.0.0:0", start=False)
    server.launch([commands.BINARY, "serve", *server.flags, "--data-dir", server.folder])
    server.wait_for(lambda: "admin-token.key" in server.log())
    [file] = server.folder.rglob("admin-token.key")
    assert stat.S_IMODE(file.stat().st_mode) == 0o600 and file.read_text().strip() not in server.log()


@pytest.mark.skipif(os.geteuid() != 0, reason="needs another system user")
def test_without_certificates_other_users_of_the_machine_are_no_peers(make_server):
    address = f"127.0.0.1:{free_port()}"
    make_server("--node-id", "n1", "--peer-listen", address, "--cluster", f"n1={address}")
    said = {user: commands.run("curl", "-s", "--noproxy", "*", f"http://{address}/", user=user, cwd="/").stdout
            for user in ("nobody", "root")}
    assert "system user" in said["nobody"] and said["root"] and "system user" not in said["root"]


def test_a_tenant_cannot_fill_the_disk_with_the_forks_of_restores(server):
    create(server, "small")
    who = user(server, "owner", role="none", databases={"small": {"role": "admin"}})
    file = server.get("/db/small/v1/backup").content
    headers = {**who, "Content-Type": "application/octet-stream"}
    restores = [server.session.post(f"{server.url}/db/small/v1/restore", data=file, headers=headers, timeout=60)
                for _ in range(6)]
    assert [each.ok for each in restores] == [True] * 5 + [False] and "5 forks" in restores[-1].text
