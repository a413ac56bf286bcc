"""No route lets a web page of another origin change anything."""

import re

import pytest
from conftest import assert_position_unchanged, assert_problem
from contract import operations, resolve
from hrana import WebSocket

CHANGING = [(path, method, operation) for path, method, operation in operations() if method not in ("get", "head")]
FOREIGN = [
    {"Origin": "https://elsewhere.example"},
    {"Origin": "null"},
    {"Origin": "http://127.0.0.1:1", "Sec-Fetch-Site": "same-site"},
    {"Sec-Fetch-Site": "cross-site"},
]


def send(server, path, method, operation, headers):
    """With a body of the right type, but without sense, so that it changes nothing even if it is let in."""
    types = list(resolve(operation.get("requestBody", {})).get("content", {}))
    body = {"data": b"?", "headers": {**headers, "Content-Type": types[0]}} if types else {"headers": headers}
    return server.session.request(method, server.url + re.sub(r"\{\w+\}", "nothing", path), timeout=60, **body)


@pytest.mark.parametrize("page", FOREIGN)
def test_every_route_that_may_change_something_refuses(server, page):
    assert len(CHANGING) > 25
    for path, method, operation in CHANGING:
        response = send(server, path, method, operation, page)
        assert response.status_code == 403, (method, path, response.text)
        assert "--cors-origins" in assert_problem(response, 403, "not_permitted")["detail"]


@pytest.mark.parametrize("page", FOREIGN)
def test_nothing_runs_of_what_a_browser_sends_without_a_preflight(server, page):
    before = server.position()
    for path in (path for path, method, _ in CHANGING if method == "post"):
        for content_type in (None, "text/plain", "application/x-www-form-urlencoded"):
            response = server.session.post(server.url + re.sub(r"\{\w+\}", "nothing", path), timeout=60,
                                           headers={**page, "Content-Type": content_type})
            assert response.status_code in (403, 415), (path, response.text)
    assert server.get("/v1/tables", headers=page).status_code == 200
    assert_position_unchanged(server, before)


def test_a_web_socket_is_refused_alike(server):
    for page in FOREIGN:
        with WebSocket(server, headers=[f"{name}: {value}" for name, value in page.items()]) as refused:
            assert refused.status == 403, page


def test_own_and_listed_pages_are_served(make_server):
    server = make_server("--cors-origins", "https://app.example")
    for page in ({}, {"Origin": server.url}, {"Origin": "https://app.example", "Sec-Fetch-Site": "cross-site"},
                 # The console, through proxies that replace Host.
                 {"Origin": "https://db.example", "Sec-Fetch-Site": "same-origin"}):
        assert server.session.post(server.url + "/v1/vacuum", headers=page, timeout=60).status_code == 200, page
    admin = ("ada", "a long password")
    assert server.put("/v1/users/ada", {"role": "admin", "password": admin[1]}).status_code == 201
    for origin, status in (("http://db.example:81", 200), ("http://db.example", 403), ("http://my-db.example:81", 403)):
        page = {"Origin": origin, "X-Forwarded-Host": "db.example:81"}
        response = server.session.post(server.url + "/v1/vacuum", headers=page, auth=admin, timeout=60)
        assert response.status_code == status, origin


def test_behind_a_proxy_that_hides_the_host_only_what_needs_a_preflight_is_served(make_server):
    server = make_server("--insecure")
    page = {"Origin": "http://db.example", "X-Forwarded-For": "127.0.0.1"}
    assert server.post("/v1/query", {"sql": "SELECT 1"}, headers=page).status_code == 200
    assert server.session.post(server.url + "/v1/vacuum", headers=page, timeout=60).status_code == 403
    for content_type in ("text/plain", "Text/Plain; charset=latin1", "multipart/form-data; boundary=x"):
        assert server.post_raw("/v1/vacuum", b"", content_type, **page).status_code in (403, 415)
