"""What the rows API says about URLs, cursors and batches that it cannot take."""

import json
import subprocess

import pytest
from conftest import Server, assert_problem

ROWS = "/v1/tables/place/rows"


@pytest.fixture(scope="module")
def places(shared_server: Server) -> Server:
    shared_server.must_write(
        "CREATE TABLE place (id INTEGER PRIMARY KEY, name TEXT NOT NULL, zip JSON, n)",
        """INSERT INTO place VALUES (1, 'Ash, Upper', '"01067"', 1), (2, 'Elm', NULL, 2), (3, 'Oak', NULL, 3)""",
    )
    return shared_server


def curl(server: Server, query: str, *options: str) -> dict:
    command = ["curl", "-sg", "--noproxy", "*", *options, server.url + ROWS + query]
    return json.loads(subprocess.run(command, capture_output=True, check=True).stdout)


@pytest.mark.parametrize(
    ("value", "character", "escape"),
    [('eq."01067"', '"', "%22"), ('in.(%20,"x",y)', '"', "%22"), ("eq.5%", "%", "%25"), ("eq.{}", "{", "%7B")],
)
def test_an_unencoded_character_is_named(places: Server, value: str, character: str, escape: str) -> None:
    assert f"character {character} must be percent-encoded, as {escape}." in curl(places, "?zip=" + value)["detail"]


def test_the_quoted_filters_of_the_manual_work_in_curl(places: Server) -> None:
    pages = [
        curl(places, "?zip=eq.%2201067%22"),
        curl(places, "?name=in.(%22Ash,%20Upper%22,Elm)"),
        curl(places, "", "-G", "--data-urlencode", 'name=in.("Ash, Upper",Elm)'),
    ]
    assert [[row["id"] for row in page["rows"]] for page in pages] == [[1], [1, 2], [1, 2]]


def test_a_cursor_needs_its_order(places: Server) -> None:
    cursor = places.get(ROWS, params={"limit": 1, "order": "name"}).json()["next_cursor"]
    refused = places.get(ROWS, params={"cursor": cursor, "order": "n"})
    assert "with the same order" in assert_problem(refused, 400, "malformed_request")["detail"]


def test_an_update_in_a_batch_needs_the_required_columns_and_keeps_the_others(places: Server) -> None:
    path = "/v1/tables/place/batch"
    assert_problem(places.post(path, {"if_exists": "update", "rows": [{"id": 3, "n": 4}]}), 422, "constraint_failed")
    assert places.post(path, {"if_exists": "update", "rows": [{"id": 3, "name": "Yew"}]}).ok
    assert places.rows("SELECT name, n FROM place WHERE id = 3") == [["Yew", 3]]
