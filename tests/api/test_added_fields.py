"""The Go clients that openapi-generator makes by default reject unknown fields, so `compatibility` hides those."""

import json

import pytest
import requests
from contract import ROOT

STRICT = "OpenAPI-Generator/1.0.0/go"
ADDED = json.loads((ROOT / "server/app/added_fields.json").read_text())
# Text that looks like the structure around it, and numbers that a parser would change.
DOCUMENT = '{"total": 1, "a\\"],{": "\\\\", "n": [1.10, 1e999, 123456789012345678901234567890]}'


def send(server, agent, path, body=None):
    method = "GET" if body is None else "POST"
    headers = {"User-Agent": agent, "X-Request-Id": "same"}
    return requests.request(method, server.url + path, json=body, headers=headers, timeout=60)


def names(value, added=None, path=""):
    """Returns the paths of all fields, without those in `added`."""
    added = added or {}
    if isinstance(value, list):
        return {name for item in value for name in names(item, added, path)}
    if not isinstance(value, dict):
        return set()
    kept = {name: f"{path}/{name}" for name in value if added.get(name, {}) is not None}
    return {each for name, inner in kept.items() for each in (inner, *names(value[name], added.get(name), inner))}


def follow(server, release):
    assert server.put("/v1/settings/compatibility", {"value": release}).status_code == 200


@pytest.fixture
def node(make_server):
    server = make_server()
    server.must_write("CREATE TABLE parent (id INTEGER PRIMARY KEY)", "INSERT INTO parent VALUES (1)",
                      "CREATE TABLE child (id INTEGER PRIMARY KEY, total JSON, parent REFERENCES parent)",
                      ("INSERT INTO child VALUES (1, ?, 1)", [DOCUMENT]))
    server.wait_caught_up()
    return server


def test_a_strict_client_gets_the_fields_of_the_release(node):
    duplicate = {"statements": [{"sql": "INSERT INTO parent VALUES (1)"}]}
    cases = [("GET /v1/cluster", "/v1/cluster", None), ("GET /v1/tables", "/v1/tables", None),
             ("GET /v1/tables/{table}", "/db/main/v1/tables/child", None), ("GET /v1/databases", "/v1/databases", None),
             ("problem", "/v1/transactions", duplicate), ("problem", "/db/absent/v1/tables", None)]
    for release in [*ADDED, "1.0"]:
        follow(node, release)
        hidden = set()
        for name, path, body in cases:
            whole = send(node, "quorate-go", path, body).json()
            expected = names(whole, ADDED.get(release, {}).get(name))
            assert names(send(node, STRICT, path, body).json()) == expected, (release, path)
            hidden |= names(whole) - expected
        assert ("/settings" in hidden) == (release < "0.5")
        assert ("/reason" in hidden) == (release < "0.4")
        assert ({"/constraint", "/nodes/version", "/tables/columns/references"} <= hidden) == (release == "0.1")


@pytest.mark.parametrize("agent", ["curl/8.0", "OpenAPI-Generator/1.0.0/python", ""])
def test_other_clients_get_every_field(node, agent):
    follow(node, "0.1")
    assert {"settings", "health"} <= send(node, agent, "/v1/cluster").json().keys()


def test_users_values_stay_as_they_are(node):
    follow(node, "0.2")
    whole, strict = (send(node, agent, "/v1/tables/child/rows?count=exact").text for agent in ("curl/8.0", STRICT))
    assert "1e999" in whole and json.loads(whole)["total"] == 1
    assert strict != whole and strict in (whole.replace(',"total":1}', "}"), whole.replace(',"total":1,', ","))
