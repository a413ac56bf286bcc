"""Requests as openapi-python-client makes them: it sends every default, and knows only JSON and files as bodies."""

from typing import Any
from urllib.parse import urlencode

from contract import DOCUMENT, resolve


def defaults(method: str, path: str) -> dict[str, str]:
    parameters = map(resolve, DOCUMENT["paths"][path][method]["parameters"])
    return {each["name"]: str(each["schema"]["default"]).lower() for each in parameters
            if "default" in each.get("schema", {})}


def post_file(server: Any, path: str, text: str, **query: str) -> Any:
    assert "application/octet-stream" in DOCUMENT["paths"][path]["post"]["requestBody"]["content"]
    return server.post_raw(f"{path}?{urlencode(defaults('post', path) | query)}", text, "application/octet-stream")


def test_scripts_and_rows_arrive_as_files(server: Any) -> None:
    assert post_file(server, "/v1/scripts", "CREATE TABLE pet (id INTEGER PRIMARY KEY, name TEXT);").status_code == 200
    for form, text in (("ndjson", '[1, "Rex"]\n[2, "Tom"]\n'), ("csv", "id,name\n3,Kit\n4,Bo\n")):
        assert post_file(server, "/v1/ingest", text, table="pet").status_code == 415
        assert post_file(server, "/v1/ingest", text, table="pet", format="xml").status_code == 400
        response = post_file(server, "/v1/ingest", text, table="pet", format=form, rows_per_transaction="1")
        assert response.headers["Content-Type"] == "application/json" and response.json()["rows"] == 2
    assert server.post_raw("/v1/ingest?table=pet&format=ndjson", '[5, "No"]', "text/csv").status_code == 400
    assert server.rows("SELECT name FROM pet ORDER BY id") == [["Rex"], ["Tom"], ["Kit"], ["Bo"]]


def test_a_query_needs_no_parameter_that_is_named_params(server: Any) -> None:
    parameters = DOCUMENT["paths"]["/v1/query"]["get"]["parameters"]
    assert "params" not in [each["name"] for each in parameters if "schema" in each]
    query = {**defaults("get", "/v1/query"), "sql": "SELECT ?", "bind": "[7]"}
    assert server.get("/v1/query", params=query).json()["rows"] == [[7]]
    assert server.get("/v1/query", params={**query, "params": "[8]"}).status_code == 400
