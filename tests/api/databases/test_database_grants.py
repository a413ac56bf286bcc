"""Permissions, tokens and claims by database."""

import base64
import subprocess

import hrana
import pytest
from conftest import BINARY, assert_problem
from event_stream import EventStream
from identity_provider import AUDIENCE, ISSUER, Key
from tenants import ADMIN, access, bearer, create, listed, must, send, serving_tenants, tenant, token_of, write
from test_identity_providers import key_file

KEY = Key("Ed25519", "key")
PASSWORD = "a long password"


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    folder = tmp_path_factory.mktemp("grants")
    flags = ["--jwt-keys", key_file(folder, KEY.jwk), "--jwt-issuer", ISSUER, "--jwt-audience", AUDIENCE,
             "--jwt-role", "root:role=root", "--jwt-role", "editor:*", "--jwt-database-claim", "app.tenant"]
    with serving_tenants(folder, *flags) as running:
        for name in ("blog", "shop"):
            create(running, name)
        must(running.put("/v1/users/root", {"role": "admin"}))
        must(running.put("/v1/users/editor", {"role": "write", "databases": {"blog": {"role": "read"}}}))
        yield running


def everywhere(server, who):
    return [access(server, name, who) for name in ("blog", "main", "shop")]


def test_a_role_holds_in_its_database_only(server):
    who = tenant(server, "ann", shop="write", blog="read")
    assert everywhere(server, who) == ["read", "unknown", "write"]
    assert listed(server, who) == ["blog", "shop"]
    assert listed(server, who, after="blog", limit=1) == ["shop"]
    assert must(server.get("/v1/databases/shop", headers=who))["name"] == "shop"
    assert_problem(server.get("/v1/databases/main", headers=who), 404, "not_found", reason="unknown_database")
    must(server.put("/v1/users/writer", {"role": "write"}))
    writer = bearer(token_of(server, "writer"))
    assert everywhere(server, writer) == ["unknown", "write", "unknown"]
    assert listed(server, writer) == ["main"]
    assert everywhere(server, bearer(token_of(server, "root"))) == ["admin"] * 3


def test_one_grant_changes_without_the_others(server):
    who = tenant(server, "bob", blog="read")
    grant = {"role": "read", "tables": {"t": "write"}}
    assert server.put("/v1/users/bob/databases/shop", grant).status_code == 201
    assert everywhere(server, who) == ["read", "unknown", "write"]
    assert server.put("/v1/users/bob/databases/shop", {"role": "write", "tables": {"t": "none"}}).status_code == 200
    assert access(server, "shop", who) == "none"
    must(server.put("/v1/users/bob/databases/shop", {"role": "none"}))
    assert (access(server, "shop", who), listed(server, who)) == ("unknown", ["blog"])
    must(send(server, "DELETE", "/v1/users/bob/databases/shop"))
    assert_problem(send(server, "DELETE", "/v1/users/bob/databases/shop"), 404, "not_found")
    assert must(server.get("/v1/users/bob"))["databases"] == {"blog": {"role": "read", "tables": {}}}


def test_a_user_keeps_their_grants_unless_the_request_has_some(server):
    who = tenant(server, "cat", blog="read")
    assert list(must(server.put("/v1/users/cat", {"role": "read"}))["databases"]) == ["blog"]
    assert everywhere(server, who) == ["read", "read", "unknown"]
    assert server.get("/metrics", headers=who).status_code == 200
    must(server.put("/v1/users/cat", {"role": "none", "databases": {"shop": {"role": "admin"}}}))
    assert everywhere(server, who) == ["unknown", "unknown", "admin"]
    must(send(server, "DELETE", "/v1/users/cat"))
    assert "databases" not in must(server.put("/v1/users/cat", {"role": "none", "databases": {}}))
    assert everywhere(server, bearer(token_of(server, "cat"))) == ["unknown", "none", "unknown"]


@pytest.mark.parametrize(("name", "grant", "status"), [
    ("main", {"role": "read"}, 400), ("a b", {"role": "read"}, 400), ("absent", {"role": "read"}, 404),
    ("shop", {}, 400), ("shop", {"role": "boss"}, 400), ("shop", {"role": "read", "limits": {}}, 400),
    ("shop", {"role": "read", "tables": {"t": "admin"}}, 400), ("shop", "read", 400)])
def test_a_bad_grant_changes_nothing(server, name, grant, status):
    before = must(server.get("/v1/users"))
    assert server.put("/v1/users/new", {"role": "none", "databases": {name: grant}}).status_code == status
    assert server.put(f"/v1/users/editor/databases/{name}", grant).status_code == status
    assert server.put("/v1/users/nobody/databases/shop", {"role": "read"}).status_code == 404
    assert must(server.get("/v1/users")) == before


def test_a_name_that_is_used_again_inherits_nothing(server):
    create(server, "again")
    who = tenant(server, "dan", again="admin")
    limited = bearer(token_of(server, "root", database="again"))
    assert [access(server, "again", each) for each in (who, limited)] == ["admin", "admin"]
    must(send(server, "DELETE", "/v1/databases/again"))
    create(server, "again")
    # The token has been removed, and not only hidden.
    assert [access(server, "again", each) for each in (who, limited)] == ["unknown", "refused"]
    assert must(server.get("/v1/users/dan"))["databases"] == {}
    assert all(token.get("database") != "again" for token in must(server.get("/v1/tokens"))["tokens"])
    assert (access(server, "main", who), listed(server, who)) == ("unknown", [])
    assert server.get("/metrics", headers=who).status_code == 403
    must(send(server, "DELETE", "/v1/databases/again"))


def test_a_fork_has_no_grants(server):
    who = tenant(server, "eli", shop="admin")
    must(server.put("/v1/databases/copy", {"from": "shop"}))
    assert access(server, "copy", who) == "unknown"
    must(send(server, "DELETE", "/v1/databases/copy"))


@pytest.mark.parametrize(("database", "expected"), [("shop", ["unknown", "unknown", "admin"]),
                                                    ("main", ["unknown", "admin", "unknown"])])
def test_a_limited_token_is_good_for_nothing_else(server, database, expected):
    made = must(server.post("/v1/tokens", {"user": "root", "database": database}))
    who = bearer(made.pop("token"))
    assert made["database"] == database
    assert made in must(server.get("/v1/tokens"))["tokens"]
    assert (everywhere(server, who), listed(server, who)) == (expected, [database])
    assert server.post("/v1/tokens", {"user": "root", "database": database}, headers=who).status_code == 403
    assert server.put("/v1/users/root/password", {"password": PASSWORD}, headers=who).status_code == 403
    assert server.get(f"/db/{database}/v1/webhooks", headers=who).status_code == 403


def test_a_limited_token_has_no_more_than_its_user(server):
    assert everywhere(server, bearer(token_of(server, "editor", database="blog"))) == ["read", "unknown", "unknown"]
    assert everywhere(server, bearer(token_of(server, "editor", database="shop"))) == ["unknown"] * 3
    for database, status in (("absent", 404), ("", 400), (None, 400)):
        assert server.post("/v1/tokens", {"user": "editor", "database": database}).status_code == status


def test_a_tenant_logs_in_with_a_password_and_changes_it(server):
    must(server.put("/v1/users/fay", {"role": "none", "password": PASSWORD, "databases": {"shop": {"role": "read"}}}))
    who = {"Authorization": "Basic " + base64.b64encode(f"fay:{PASSWORD}".encode()).decode()}
    assert everywhere(server, who) == ["unknown", "unknown", "read"]
    changed = must(server.put("/v1/users/fay/password", {"password": "another password"}, headers=who))
    assert list(changed["databases"]) == ["shop"]
    assert access(server, "shop", who) == "refused"


def test_connections_that_last_end_with_the_grant(server):
    who = tenant(server, "gus", shop="read", blog="read")
    must(server.put("/db/shop/v1/history", {"all_tables": True}))
    url = server.url + "/db/shop/v1/"
    with (hrana.connect(server, who["Authorization"].split()[1], path="/db/shop/") as socket,
          EventStream(url + "changes", headers=who) as feed,
          EventStream(url + "live", headers=who, body={"sql": "SELECT count(*) FROM t"}) as live):
        assert socket.run("SELECT 1") == [["1"]]
        must(send(server, "DELETE", "/v1/users/gus/databases/shop"))
        must(write(server, "shop", "INSERT INTO t (v) VALUES ('too late')"))
        for events in (feed.until("error"), live.until("error")):
            assert "unknown_database" in str(events[-1])
            assert "too late" not in str(events)
        assert "no database shop" in socket.ask("execute", stream_id=1, stmt=hrana.stmt("SELECT 1"))["message"]
    assert access(server, "blog", who) == "read"


@pytest.mark.parametrize(("role", "claim", "expected"), [
    ("", None, ["unknown"] * 3), ("", "shop", ["unknown", "unknown", "write"]),
    ("", ["blog", "main", "absent"], ["read", "write", "unknown"]), ("", [], ["unknown"] * 3),
    ("", "*", ["unknown"] * 3), ("", "", ["unknown"] * 3), ("", 7, ["refused"] * 3),
    ("", {"a": "shop"}, ["refused"] * 3),
    ("root", None, ["unknown"] * 3), ("root", "shop", ["unknown", "unknown", "admin"])], ids=str)
def test_a_claim_names_the_databases(server, role, claim, expected):
    who = bearer(KEY.token(role=role, app={"tenant": claim}))
    assert everywhere(server, who) == expected
    if "refused" not in expected:
        names = [name for name, got in zip(("blog", "main", "shop"), expected, strict=True) if got != "unknown"]
        assert listed(server, who) == names


def test_a_claim_with_an_id_does_not_follow_the_name(server):
    by_id = bearer(KEY.token(app={"tenant": "id:" + create(server, "moved")["id"]}))
    by_name = bearer(KEY.token(app={"tenant": "moved"}))
    assert (access(server, "moved", by_id), listed(server, by_id)) == ("write", ["moved"])
    must(send(server, "DELETE", "/v1/databases/moved"))
    create(server, "moved")
    assert [access(server, "moved", who) for who in (by_id, by_name)] == ["unknown", "write"]
    must(send(server, "DELETE", "/v1/databases/moved"))


def test_the_namespaces_of_a_libsql_token_are_databases(tmp_path):
    flags = ["--jwt-format", "libsql", "--jwt-role", "editor:a=rw", "--jwt-role", "reader:a=ro"]
    with serving_tenants(tmp_path, "--jwt-keys", key_file(tmp_path, KEY.jwk), *flags) as server:
        must(server.put("/v1/users/editor", {"role": "write"}))
        must(server.put("/v1/users/reader", {"role": "read"}))
        must(server.post("/v1/tokens", {"user": "editor", "database": "main"}))
        for name in ("blog", "shop"):
            create(server, name)
        for claims, expected in [
                ({}, ["unknown", "write", "unknown"]), ({"id": "shop", "a": "ro"}, ["unknown", "refused", "read"]),
                ({"id": "main"}, ["refused"] * 3),
                ({"p": {"rw": {"ns": ["shop"]}, "ro": {"ns": ["default", "blog", "shop"]}}},
                 ["read", "read", "write"])]:
            assert everywhere(server, bearer(KEY.sign(claims))) == expected, claims


def test_the_commands_take_a_database(server):
    def run(*arguments, status=0, **environment):
        done = subprocess.run([BINARY, *arguments], text=True, capture_output=True, timeout=60, check=False,
                              env={"QUORATE_URL": server.url, "QUORATE_TOKEN": ADMIN, **environment})
        assert done.returncode == status, done
        return done.stdout + done.stderr

    assert "hal in shop: read\n" in run("user", "set", "hal", "--database", "shop", "--role", "read")
    assert run("user", "set", "hal", "--database", "shop", "--table", "t=write") == "hal in shop: read, t=write\n"
    run("user", "set", "hal", "--role", "admin", "--requests-per-second", "900", QUORATE_DATABASE="blog")
    assert "hal: none, requests_per_second 900, no password\nhal in blog: admin\n" in run("user", "list")
    assert "hal in blog" not in run("user", "list", "--database", "shop")
    who = bearer(run("token", "create", "hal", "--database", "shop").strip())
    assert everywhere(server, who) == ["unknown", "unknown", "write"]
    assert "hal  (only shop)" in run("token", "list", "--database", "shop")
    assert "hal" not in run("token", "list", "--database", "blog")
    assert "no database absent" in run("user", "set", "hal", "--database", "absent", "--role", "read", status=1)
    assert "Give --database shop" in run("user", "remove", "hal", status=1, QUORATE_DATABASE="shop")
    assert run("user", "remove", "hal", "--database", "shop") == "removed hal from shop\n"
    assert list(must(server.get("/v1/users/hal"))["databases"]) == ["blog"]


def test_grants_and_limited_tokens_survive_a_restart(server):
    who = tenant(server, "ivy", shop="write", blog="read")
    limited = bearer(token_of(server, "ivy", database="blog"))
    users = must(server.get("/v1/users"))
    server.restart()
    assert must(server.get("/v1/users")) == users
    assert everywhere(server, who) == ["read", "unknown", "write"]
    assert everywhere(server, limited) == ["read", "unknown", "unknown"]


def test_a_rename_does_not_open_a_table_to_a_claim(server):
    must(server.put("/v1/users/editor", {"role": "write", "tables": {"salaries": "none"}}))
    must(write(server, "shop", "CREATE TABLE salaries (amount)"))
    rename = "ALTER TABLE salaries RENAME TO pay"
    assert "user set" in assert_problem(write(server, "shop", rename), 403, "not_permitted")["detail"]
    must(server.put("/v1/users/editor", {"role": "write", "tables": {"salaries": "none", "pay": "none"}}))
    must(write(server, "shop", rename))
    who = bearer(KEY.token(app={"tenant": "shop"}))
    assert_problem(server.post("/db/shop/v1/query", {"sql": "SELECT * FROM pay"}, headers=who), 403, "not_permitted")
    must(server.put("/v1/users/editor", {"role": "write", "tables": {}}))
