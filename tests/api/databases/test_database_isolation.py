"""Every route of openapi.yaml, sent by the admin of one database to all others and to the cluster."""

import re
import zlib

import hrana
import pytest
import requests
from contract import DOCUMENT, operations, resolve
from identity_provider import AUDIENCE, ISSUER, Key
from tenants import ADMIN, bearer, create, must, send, serving_tenants, tenant, token_of, write
from test_identity_providers import key_file

KEY = Key("Ed25519", "key")
# Everything that belongs to others has this in its name or value.
SECRET = "secret"
OTHER, ABSENT = "secret-a", "secret-b"
OF_DATA = {"Data", "Tables", "History", "libSQL", "Backup", "Pages"}
# What a tenant gets from the cluster's routes that need a login, unless it is 403.
OF_CLUSTER = {("get", "/v1/cluster"): 200, ("get", "/v1/databases"): 200, ("get", "/v1/databases/{name}"): 404,
              ("put", "/v1/mounts/{id}"): 200}
# A connection is closed if a refusal comes before the whole upload has arrived.
BY_TIMING = ("Date", "Quorate-Index", "Connection")
KINDS = ["grant", "limited token of an admin", "claim of an admin"]


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    folder = tmp_path_factory.mktemp("isolation")
    flags = ["--jwt-keys", key_file(folder, KEY.jwk), "--jwt-issuer", ISSUER, "--jwt-audience", AUDIENCE,
             "--jwt-role", "root:*", "--jwt-database-claim", "tenant"]
    with serving_tenants(folder, *flags) as running:
        for name in ("own", OTHER):
            create(running, name)
        for name in ("main", OTHER):
            must(running.put(f"/db/{name}/v1/history", {"all_tables": True}))
            must(write(running, name, f"CREATE TABLE {SECRET} (id INTEGER PRIMARY KEY, {SECRET}_column)",
                       f"INSERT INTO {SECRET} VALUES (1, '{SECRET} value')"))
        must(running.put("/v1/users/root", {"role": "admin"}))
        tenant(running, OTHER, **{OTHER: "admin"})
        logins = [tenant(running, "eve", own="admin"), bearer(token_of(running, "root", database="own")),
                  bearer(KEY.token(tenant="own"))]
        running.logins = dict(zip(KINDS, logins, strict=True))
        # Checking thousands of refusals against openapi.yaml would take longer than sending them.
        with requests.Session() as running.unchecked:
            running.unchecked.trust_env = False
            yield running


def is_of_data(path, operation):
    return operation["tags"][0] in OF_DATA or path in ("/v1/vacuum", "/v1/cluster/verify")


def example_of(operation):
    """The arguments of `requests` for a body that the route accepts."""
    content = resolve(operation.get("requestBody", {})).get("content", {})
    if not content:
        return {}, {}
    kind, media = next(iter(content.items()))
    examples = [resolve(each)["value"] for each in media.get("examples", {}).values()]
    example = media.get("example", examples[0] if examples else "")
    return {"Content-Type": kind}, {"data": example} if isinstance(example, str) else {"json": example}


def attempt(server, who, operation, name, prefix="", **headers):
    """Returns the response as far as it must not depend on `name`, which fills the path's parameters."""
    template, method, description = operation
    # The id of a mount belongs to the user who reports it first.
    mount = f"{zlib.crc32(repr(who).encode()):016x}"
    values = {"table": SECRET, "id": mount if template == "/v1/mounts/{id}" else "1"}
    path = prefix + re.sub(r"\{(\w+)\}", lambda match: values.get(match[1], name), template)
    content_type, body = example_of(description)
    headers = {**who, **content_type, **headers, "X-Request-Id": "same"}
    response = server.unchecked.request(method, server.url + path, headers=headers, timeout=60, **body)
    shown = {key: value for key, value in response.headers.items() if key not in BY_TIMING}
    return response.status_code, shown, response.text.replace(name, "NAME")


def everything(server):
    """What an admin sees of the cluster, and of the databases that are not the tenant's."""
    paths = ["/v1/users", "/v1/tokens"] + [
        f"/db/{name}/v1/{route}" for name in ("main", OTHER)
        for route in ("tables", "history", "history/transactions", "webhooks")]
    state = [must(server.get(path)) for path in paths]
    for each in state:
        each.pop("index", None)
    tables = [must(server.post(f"/db/{name}/v1/cluster/verify", {}))["nodes"][0]["tables"] for name in ("main", OTHER)]
    databases = [{**each, "bytes": 0} for each in must(server.get("/v1/databases"))["databases"]]
    cluster = must(server.get("/v1/cluster"))
    return state, tables, databases, cluster["mode"], [node["id"] for node in cluster["nodes"]]


@pytest.mark.parametrize("kind", KINDS)
def test_the_admin_of_a_database_learns_and_changes_nothing_elsewhere(server, kind):
    who, before = server.logins[kind], everything(server)
    for operation in operations():
        path, method, description = operation
        is_open = description["x-permission"] == "none"
        present, absent = (attempt(server, who, operation, name, f"/db/{name}") for name in (OTHER, ABSENT))
        if path == "/v1/cluster":
            # Its content changes from one moment to the next.
            assert present[0] == absent[0] and "NAME" not in absent[2]
        else:
            assert present == absent, (method, path)
        if is_of_data(path, description):
            by_header = [attempt(server, who, operation, name, **{"x-namespace": name}) for name in (OTHER, ABSENT)]
            assert by_header == [present, present], (method, path)
            assert is_open or (present[0] == 404 and "unknown_database" in present[2]), (method, path, present)
            for prefix in () if is_open else ("", "/db/main"):
                status, _, text = attempt(server, who, operation, OTHER, prefix)
                assert status == (403 if description["x-permission"] == "admin" else 404), (method, path, text)
                assert SECRET not in text, (method, path, text)
        elif not is_open:
            status, _, text = attempt(server, who, operation, OTHER)
            assert status == OF_CLUSTER.get((method, path), 403), (method, path, text)
            assert present[0] == status and (status == 200 or present[2] == text), (method, path, present)
            assert SECRET not in text + present[2], (method, path, text)
            assert "NAME" not in text or status == 404, (method, path, text)
            if status != 200:
                assert attempt(server, who, operation, ABSENT)[::2] == (status, text), (method, path)
    assert everything(server) == before


def test_the_walk_would_notice_a_database_that_shows(server):
    """A control: for an admin of the cluster, the two names differ."""
    operation = ("/v1/tables", "get", DOCUMENT["paths"]["/v1/tables"]["get"])
    present, absent = (attempt(server, bearer(ADMIN), operation, name, f"/db/{name}") for name in (OTHER, ABSENT))
    assert (present[0], absent[0]) == (200, 404)
    assert SECRET in present[2]


def test_without_a_login_no_name_differs(server):
    for operation in operations():
        present, absent = (attempt(server, {}, operation, name, f"/db/{name}") for name in (OTHER, ABSENT))
        assert present == absent, operation[:2]
        assert operation[2]["x-permission"] == "none" or present[0] == 401, operation[:2]


@pytest.mark.parametrize("kind", KINDS)
def test_the_index_and_a_web_socket_tell_nothing_either(server, kind):
    who, seen = server.logins[kind], []
    must(write(server, OTHER, "INSERT INTO t (v) VALUES (1)"))
    last = server.get(f"/db/{OTHER}/v1/tables").headers["Quorate-Index"]
    for name in (OTHER, ABSENT):
        for route in ("v1/tables", "v2"):
            index = server.get(f"/db/{name}/{route}", headers=who).headers["Quorate-Index"]
            assert index != last or index == server.get("/healthz").headers["Quorate-Index"]
        with hrana.WebSocket(server, path=f"/db/{name}/") as socket:
            answer = socket.hello(who["Authorization"].split()[1])
            assert answer["type"] == "hello_error"
            seen.append((socket.status, str(answer).replace(name, "NAME")))
    assert seen[0] == seen[1]


@pytest.mark.parametrize("kind", KINDS)
def test_the_status_shows_a_tenant_only_how_to_reach_the_nodes(server, kind):
    whole = must(server.get("/v1/cluster"))
    shown = must(server.get("/v1/cluster", headers=server.logins[kind]))
    assert [node["id"] for node in shown["nodes"]] == [node["id"] for node in whole["nodes"]]
    assert {"digest", "safe_to_stop"} <= whole["nodes"][0].keys()
    for node in shown["nodes"]:
        assert not node.keys() & {"digest", "detail", "disk_free_bytes", "peer", "safe_to_stop"}


@pytest.mark.parametrize("kind", KINDS)
def test_the_admin_of_a_database_may_do_all_in_it_but_webhooks(server, kind):
    who = server.logins[kind]
    must(write(server, "own", "CREATE TABLE made (a)", "DROP TABLE made", who=who))
    must(server.put("/db/own/v1/history", {"all_tables": True}, headers=who))
    must(server.post("/db/own/v1/vacuum", {}, headers=who))
    assert must(server.post("/db/own/v1/cluster/verify", {}, headers=who))["equal"]
    exported = server.get("/db/own/v1/backup", headers=who).content
    assert SECRET.encode() not in exported
    must(server.post_raw("/db/own/v1/restore", exported, "application/octet-stream", **who))
    assert "POST /db/own/v1/restore" in (server.folder / "audit.log").read_text()
    assert server.get("/db/own/v1/webhooks", headers=who).status_code == 403
    assert server.put("/db/own/v1/webhooks/w", {}, headers=who).status_code == 403
    assert send(server, "DELETE", "/v1/databases/own", who).status_code == 403
    assert send(server, "PATCH", "/v1/databases/own", who, json={"max_bytes": None}).status_code == 403
