"""Values keep their meaning in the rows API: in JSON columns, and in columns without a type."""

import json
from collections.abc import Callable
from typing import Any

from conftest import Server, assert_problem
from feeds import changes_of, keep_history
from row_client import Rows
from test_row_pages import read_pages

MakeTable = Callable[..., Rows]
STRINGS = ["01067", "1067", " 5 ", "1e3", "+49", "1.50", "true", "null", '"x"', '{"a": 1}', "[1]", "", "plain", "a\0b"]
SENT = [*STRINGS, True, False, None, 1067, -1.5, [True, "01"], {"zip": "01067"}, {"base64": "AP8="}]


def ids(rows: Rows, **options: Any) -> list[int]:
    return [row["id"] for row in read_pages(rows, **options)[0]]


def test_a_json_column_returns_what_was_sent(server: Server, make_table: MakeTable) -> None:
    keep_history(server)
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, data JSON)", "sent")
    start = rows.get().json()["index"]
    answers = [rows.must_post({"id": number, "data": value}).json() for number, value in enumerate(SENT)]
    feed = rows.session.get(server.url + "/v1/changes", params={"tables": "sent", "after": start}, timeout=60)
    changes = [change["after"] for change in changes_of(feed.json()["events"])]
    again = [rows.put(row["id"], row, match="*").json() for row in answers]
    body = {"rows": [{"data": value} for value in SENT]}
    batch = rows.session.post(server.url + "/v1/tables/sent/batch", json=body, timeout=60).json()["rows"]
    for found in (answers, changes, again, batch, rows.get(limit=len(SENT)).json()["rows"]):
        assert json.dumps([row["data"] for row in found]) == json.dumps(SENT)
    assert server.rows("SELECT data ->> '$' FROM sent WHERE id = 0") == [["01067"]]
    assert ids(rows, data='eq."01067"', id="lt.1") == [0]
    assert ids(rows, data="eq.plain")[0] == SENT.index("plain")
    assert ids(rows, data="eq.true")[0] == len(STRINGS)


def test_a_column_without_a_type_is_compared_with_numbers(make_table: MakeTable) -> None:
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, price, label TEXT)")
    for number, price in enumerate([5, 9.99, 10, 12.5, "01067", "9.99", "+49"]):
        rows.must_post({"id": number, "price": price, "label": "9.90" if number == 0 else "9.9"})
    assert ids(rows, price=["gt.9.99", "lt.1e3"]) == [2, 3]
    assert ids(rows, price="eq.9.990") == ids(rows, price="in.(9.99)") == [1]
    assert ids(rows, price='in.("9.99",01067,+49)') == [4, 5, 6]
    assert ids(rows, label="eq.9.90") == [0]


def test_a_key_without_a_type_tells_a_real_from_its_text(server: Server, make_table: MakeTable) -> None:
    rows = make_table("CREATE TABLE {} (id PRIMARY KEY, note)")
    assert rows.must_post({"id": "1.5", "note": "text"}).headers["Location"] == rows.path + "/text:1.5"
    # Earlier releases gave this path for the text.
    assert rows.patch("1.5", {"id": "1.5"}, match="*").json() == {"id": "1.5", "note": "text"}
    assert_problem(rows.put("1.5", {}, none_match="*"), 412, "precondition_failed")
    for key in (1.5, 1e100, -0.25):
        location = rows.must_post({"id": key, "note": "real"}).headers["Location"]
        assert server.get(location).json() == {"id": key, "note": "real"}
    assert rows.put("2.50", {"id": 2.5}, none_match="*").json()["id"] == 2.5
    assert rows.delete("1.5", match="*").status_code == 204
    assert rows.get("text:1.5").json()["note"] == "text"


def test_a_row_is_sent_back_under_another_spelling_of_its_key(make_table: MakeTable) -> None:
    rows = make_table("CREATE TABLE {} (name TEXT COLLATE NOCASE, part INTEGER, note, PRIMARY KEY (name, part))")
    row = rows.must_post({"name": "Ada", "part": 7, "note": 1}).json()
    assert rows.put("ada,007", {**row, "note": 2}, match="*").json() == {**row, "note": 2}
    assert_problem(rows.put("ada,7", {**row, "name": "ADA"}, match="*"), 400, "malformed_request")


def test_every_spelling_of_a_reference_finds_its_parent(server: Server, make_table: MakeTable) -> None:
    codes = make_table("CREATE TABLE {} (code TEXT COLLATE NOCASE PRIMARY KEY)", "code")
    uses = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, ref COLLATE NOCASE REFERENCES code)", "use")
    server.must_write(
        "INSERT INTO code VALUES ('1'), ('1.0'), ('a')", "INSERT INTO use (ref) VALUES ('a'), ('A'), (1), (1.0), ('1')"
    )
    assert [row["code"]["code"] for row in uses.get(embed="code").json()["rows"]] == ["a", "a", "1", "1.0", "1"]
    assert [[use["id"] for use in row["use"]] for row in codes.get(embed="use").json()["rows"]] == [[3, 5], [4], [1, 2]]


def test_a_json_column_is_unchanged_by_a_row_that_is_sent_back(server: Server, make_table: MakeTable) -> None:
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, data JSON, note TEXT)", "kept")
    stored = ['{"base64":"aGk="}', '{ "base64": "\\/w==" }', '{"base64":"no"}', '{"base64":1}', {"base64": "aGk="},
              '"Zo\\u00eb"', "word", "null", None, '{"a": [1, 2]}', '{"real":"Infinity"}', {"real": "Infinity"}, 7]
    server.must_write(*(("INSERT INTO kept VALUES (?, ?, 'n')", list(each)) for each in enumerate(stored)))

    def upsert(sent: list[Any]) -> None:
        body = {"rows": sent, "if_exists": "update"}
        assert rows.session.post(server.url + "/v1/tables/kept/batch", json=body, timeout=60).ok

    read = rows.get().json()["rows"]
    for row in read:
        assert rows.put(row["id"], row, match="*").json() == rows.patch(row["id"], row, match="*").json() == row
    upsert(read)
    assert server.rows("SELECT data FROM kept ORDER BY id") == [[value] for value in stored]
    others = [{**row, "data": read[row["id"] - 1]["data"]} for row in read]
    upsert(others)
    assert rows.get().json()["rows"] == others
