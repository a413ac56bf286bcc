"""`main` among other databases: its own admin, and the error for a login without a role there."""

import pathlib
import subprocess

from conftest import BINARY, assert_problem
from tenants import ADMIN, access, bearer, create, listed, must, send, serving_tenants, tenant, token_of, write


def test_an_admin_of_main_is_none_of_the_cluster(tmp_path: pathlib.Path) -> None:
    with serving_tenants(tmp_path) as server:
        def set_role(role: str) -> str:
            return subprocess.run([BINARY, "user", "set", "ann", "--database", "main", "--role", role], text=True,
                                  env={"QUORATE_URL": server.url, "QUORATE_TOKEN": ADMIN}, capture_output=True,
                                  timeout=60, check=True).stderr

        for name in ("blog", "shop"):
            create(server, name)
        assert "ann is now an admin of the cluster" in set_role("admin")
        ann = bearer(token_of(server, "ann"))
        assert access(server, "shop", ann) == "admin"
        assert set_role("database_admin") == ""
        assert [access(server, name, ann) for name in ("main", "shop")] == ["admin", "unknown"]
        assert listed(server, ann) == ["main"]
        bob = tenant(server, "bob", shop="write", blog="read")
        for method, path, body in (("DELETE", "/v1/databases/shop", None), ("PUT", "/v1/cluster/mode", {}),
                                   ("PUT", "/v1/users/ann", {"role": "admin"}), ("POST", "/v1/tokens", {"user": "bob"}),
                                   ("PUT", "/v1/users/bob/password", {"password": "a long password"})):
            assert_problem(send(server, method, path, ann, json=body), 403, "not_permitted")
        assert must(server.post("/v1/cluster/verify", {}, headers=ann))["equal"]

        for who, names in ((bob, "blog, shop"), (bearer(token_of(server, "bob", database="shop")), "shop")):
            refused = write(server, "main", "DELETE FROM t", who=who)
            assert_problem(refused, 404, "not_found", reason="unknown_database")
            assert f"Its databases: {names}. " in refused.json()["detail"]
