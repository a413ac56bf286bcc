"""A server with an admin, databases and their users."""

import contextlib
import pathlib
from collections.abc import Iterator
from typing import Any

import requests
from conftest import Server

ADMIN = "the-token-of-the-tests-admin"
Headers = dict[str, str]


def bearer(token: str) -> Headers:
    return {"Authorization": f"Bearer {token}"}


@contextlib.contextmanager
def serving_tenants(folder: pathlib.Path, *flags: str) -> Iterator[Server]:
    """Its session is an admin's."""
    (folder / "admin-token").write_text(ADMIN)
    server = Server(folder, "--admin-token-file", "admin-token", "--audit-log", "audit.log", *flags).start()
    try:
        server.session.headers.update(bearer(ADMIN))
        server.must_write("CREATE TABLE t (id INTEGER PRIMARY KEY, v)")
        yield server
    finally:
        assert server.stop() == 0, server.log()


def send(server: Server, method: str, path: str, who: Headers | None = None, **more: Any) -> requests.Response:
    return server.session.request(method, server.url + path, headers=who, timeout=60, **more)


def must(response: requests.Response) -> Any:
    assert response.ok, response.text
    return response.json() if response.content else None


def write(server: Server, database: str, *sql: str, who: Headers | None = None) -> requests.Response:
    body = {"statements": [{"sql": each} for each in sql]}
    return server.post(f"/db/{database}/v1/transactions", body, headers=who)


def create(server: Server, name: str) -> Any:
    """A database with the table t."""
    database = must(server.put(f"/v1/databases/{name}", {}))
    must(write(server, name, "CREATE TABLE t (id INTEGER PRIMARY KEY, v)"))
    return database


def token_of(server: Server, user: str, **fields: Any) -> str:
    return must(server.post("/v1/tokens", {"user": user, **fields}))["token"]


def tenant(server: Server, name: str, **roles: str) -> Headers:
    """Creates a user with these roles by database, and returns their login."""
    databases = {database: {"role": role} for database, role in roles.items()}
    must(server.put(f"/v1/users/{name}", {"role": "none", "databases": databases}))
    return bearer(token_of(server, name))


def access(server: Server, database: str, who: Headers) -> str:
    """What they can do with the table t: admin, write, read, none, unknown (the database) or refused (the login)."""
    read = server.post(f"/db/{database}/v1/query", {"sql": "SELECT * FROM t"}, headers=who)
    if read.status_code == 404:
        assert read.json()["reason"] == "unknown_database"
        return "unknown"
    if read.status_code != 200:
        return {401: "refused", 403: "none"}[read.status_code]
    written = write(server, database, "INSERT INTO t (v) VALUES (1)", who=who)
    vacuum = server.get(f"/db/{database}/v1/vacuum", headers=who)
    return {(200, 200): "admin", (200, 403): "write", (403, 403): "read"}[written.status_code, vacuum.status_code]


def listed(server: Server, who: Headers, **params: Any) -> list[str]:
    return [each["name"] for each in must(server.get("/v1/databases", headers=who, params=params))["databases"]]
