"""Every operation that openapi.yaml tags History exists with SQLite, and says what to use instead with PostgreSQL."""

import re

from conftest import Server, assert_problem
from contract import operations, resolve

ALL_ENGINES = True


def test_only_postgresql_refuses_the_operations_of_the_history(server: Server, table: str) -> None:
    queries = {"getLive": {"sql": "SELECT 1"}, "getShape": {"table": table, "offset": "-1"}}
    # The server allows no host for webhooks, so nothing is registered.
    bodies = {"putHistory": {}, "postLive": {"sql": "SELECT 1"}, "postUndo": {"transaction_id": "0" * 32},
              "putWebhook": {"url": server.url}}
    tagged = [each for each in operations() if each[2]["tags"] == ["History"]]
    assert len(tagged) >= 13
    for template, method, operation in tagged:
        name = operation["operationId"]
        path = re.sub(r"\{\w+\}", "1", template.replace("{table}", table))
        kind = next(iter(resolve(operation.get("requestBody", {"content": ["application/json"]}))["content"]))
        with server.session.request(method, server.url + path, params=queries.get(name), json=bodies.get(name),
                                    headers={"Content-Type": kind}, stream=True, timeout=60) as response:
            assert "501" in operation["responses"], name
            if server.ENGINE == "postgres":
                assert "logical decoding" in assert_problem(response, 501, "not_supported")["detail"], name
            else:
                assert response.status_code < 500, name
