"""Changing one thing about a user leaves the rest, and users can change their own passwords."""

import json

from unittest.mock import ANY

import pytest
from conftest import Server, assert_problem

from tests.harness.commands import quorate

ADMIN = "an-admin-token-that-tests-use"
OLD, NEW = "the old password", "the new password"
BOB = {"role": "read", "tables": {"salaries": "none"}, "limits": {"statement_time_ms": 9000}}


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    folder = tmp_path_factory.mktemp("passwords")
    (folder / "admin").write_text(ADMIN)
    server = Server(folder, "--admin-token-file", folder / "admin", "--audit-log", folder / "audit").start()
    server.session.headers["Authorization"] = f"Bearer {ADMIN}"
    server.must_write("CREATE TABLE salaries (a)", "CREATE TABLE orders (a)")
    yield server
    assert server.stop() == 0


@pytest.fixture
def bob(guarded):
    response = guarded.put("/v1/users/bob", {**BOB, "password": OLD})
    assert response.ok, response.text
    return response.json() | {"etag": ANY}


def user_set(server, *arguments, pipe="", status=0):
    environment = {"QUORATE_URL": server.url, "QUORATE_TOKEN": ADMIN}
    return quorate("user", "set", *arguments, env=environment, input=pipe, status=status).stderr


def logs_in(server, name, password):
    return server.get("/v1/tables", auth=(name, password)).status_code == 200


@pytest.mark.parametrize(("login", "pipe"), [((), NEW), (("--login", "bob"), f"{OLD}\n{NEW}\n")], ids=["admin", "own"])
def test_only_the_password_changes(guarded, bob, login, pipe):
    user_set(guarded, "bob", "--password", *login, pipe=pipe)
    assert guarded.get("/v1/users/bob").json() == bob
    assert not logs_in(guarded, "bob", OLD)
    assert logs_in(guarded, "bob", NEW)


def test_without_a_role_the_other_permissions_stay(guarded, bob):
    user_set(guarded, "bob", "--table", "orders=write")
    user_set(guarded, "bob", "--concurrent-requests", "7", "--password", pipe=NEW)
    assert guarded.get("/v1/users/bob").json() == {**bob, "tables": {"orders": "write", "salaries": "none"},
                                                   "limits": {**bob["limits"], "concurrent_requests": 7}}
    user_set(guarded, "bob", "--table", "ORDERS=read")
    assert guarded.get("/v1/users/bob").json()["tables"] == {"ORDERS": "read", "salaries": "none"}


def test_nobody_is_created_without_a_role(guarded):
    assert "There is no user eve" in user_set(guarded, "eve", "--password", pipe=NEW, status=1)
    assert "needs --role" in user_set(guarded, "eve", "--table", "orders=read", status=1)
    assert "--role" in user_set(guarded, "eve", status=1)
    assert guarded.get("/v1/users/eve").status_code == 404


def test_a_password_takes_that_password_or_an_admin(guarded, bob):
    for name, role in (("ada", "admin"), ("carl", "write")):
        assert guarded.put(f"/v1/users/{name}", {"role": role, "password": OLD}).ok
    body = {"password": NEW}
    for name in ("bob", "ada", "nobody"):
        assert_problem(guarded.put(f"/v1/users/{name}/password", body, auth=("carl", OLD)), 403, "not_permitted")
    token = {"Authorization": "Bearer " + guarded.post("/v1/tokens", {"user": "bob"}).json()["token"]}
    assert_problem(guarded.put("/v1/users/bob/password", body, headers=token), 403, "not_permitted")
    for wrong in ({}, {"password": "short"}, {"password": 12345678}, {**body, "role": "admin"}):
        assert_problem(guarded.put("/v1/users/bob/password", wrong, auth=("bob", OLD)), 400, "malformed_request")
    assert logs_in(guarded, "bob", OLD)

    assert guarded.put("/v1/users/bob/password", body, auth=("ada", OLD)).json() == bob
    assert logs_in(guarded, "bob", NEW)
    assert guarded.get("/v1/tables", headers=token).status_code == 200
    audit = (guarded.folder / "audit").read_text()
    told = [json.loads(line) for line in audit.splitlines() if "PUT /v1/users/bob/password" in line]
    assert ("carl", 403) in {(line["user"], line["status"]) for line in told}
    assert NEW not in audit
