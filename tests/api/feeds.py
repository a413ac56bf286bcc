"""What the tests of feeds and live queries share."""

import socket
from typing import Any

import contract
from conftest import Server
from event_stream import Event, EventStream

PATIENCE_S = 60
PASSWORD = "correct horse battery staple"


def keep_history(server: Server, **settings: Any) -> Event:
    response = server.put("/v1/history", settings or {"all_tables": True})
    assert response.status_code == 200, response.text
    return response.json()


def page(server: Server, **params: Any) -> Event:
    response = server.get("/v1/changes", params=params)
    assert response.status_code == 200, response.text[:1000]
    return response.json()


def stream(server: Server, headers: dict[str, str] | None = None, **params: Any) -> EventStream:
    return EventStream(
        server.url + "/v1/changes", params, headers, check=lambda e: contract.check_event("/v1/changes", e)
    )


def caught_up(server: Server, headers: dict[str, str] | None = None, **params: Any) -> EventStream:
    """A stream from now, after its first progress mark."""
    events = stream(server, headers, **params)
    assert next(events)["type"] == "progress"
    return events


def live(server: Server, sql: str, headers: dict[str, str] | None = None, **fields: Any) -> EventStream:
    body = {"sql": sql, **fields}
    return EventStream(
        server.url + "/v1/live", None, headers, body, check=lambda e: contract.check_event("/v1/live", e)
    )


def changes_of(events: list[Event]) -> list[Event]:
    return [change for event in events if event["type"] == "transaction" for change in event["changes"]]


def insert_many(table: str, count: int, values: str) -> str:
    """An INSERT of so many rows; `values` may use their number, i."""
    return (
        f"INSERT INTO {table} WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {count}) "
        f"SELECT {values} FROM n"
    )


def metric(server: Server, name: str) -> float:
    return next(
        float(line.split()[1]) for line in server.get("/metrics").text.splitlines() if line.startswith(name + " ")
    )


def deaf_subscriber(server: Server, target: str) -> socket.socket:
    """Asks for a stream, and reads nothing of it."""
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    connection.connect((server.host, server.port))
    connection.sendall(f"GET {target} HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n".encode())
    return connection


def require_logins(server: Server) -> None:
    """Creates an admin, as whom the server's session goes on."""
    assert server.put("/v1/users/admin", {"role": "admin", "password": PASSWORD}).status_code == 201
    server.session.auth = ("admin", PASSWORD)


def set_user(server: Server, name: str, **user: Any) -> None:
    response = server.put(f"/v1/users/{name}", user)
    assert response.status_code in (200, 201), response.text


def new_token(server: Server, user: str, **fields: Any) -> Event:
    response = server.post("/v1/tokens", {"user": user, **fields})
    assert response.status_code == 201, response.text
    return response.json()


def bearer(token: Event) -> dict[str, str]:
    return {"Authorization": "Bearer " + token["token"]}
