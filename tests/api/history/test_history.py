"""The settings of the history, its timeline, and the past of rows."""

import datetime

import pytest
import requests

from conftest import assert_problem

from tests.harness.waiting import eventually

PASSWORD = "correct horse battery staple"
NUMBERS = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {}) "


def ok(response):
    assert response.status_code == 200, response.text
    return response.json()


@pytest.fixture
def recording(server):
    ok(server.put("/v1/history", {"all_tables": True}))
    return server


def every_page(server, path, member, **options):
    items = []
    while True:
        page = ok(server.get(path, params=options))
        items += page[member]
        if page["next_before"] is None:
            return items
        options["before"] = page["next_before"]


def test_settings_are_changed_one_by_one_and_outlast_a_restart(make_server):
    server = make_server()
    server.must_write("CREATE TABLE Orders (a)", "CREATE VIEW v AS SELECT 1")
    assert ok(server.get("/v1/history"))["tables"] == []
    assert_problem(server.get("/v1/history/transactions"), 409, "history_off")
    began = ok(server.put("/v1/history", {"tables": ["orders"]}))
    assert (began["tables"], began["all_tables"], began["oldest_index"]) == (["Orders"], False, began["index"])
    assert_problem(server.put("/v1/history", {"tables": ["Orders", "order"]}), 404, "not_found")
    assert_problem(server.put("/v1/history", {"tables": ["v"]}), 422, "not_a_table")
    for body in ({"tables": "all"}, {"keep_seconds": 0}, {"keep": 1}, {"tables": ["Orders"], "all_tables": True}):
        assert_problem(server.put("/v1/history", body), 400, "malformed_request")
    ok(server.put("/v1/history", {"keep_seconds": 60}))
    written = server.must_write("INSERT INTO Orders VALUES (1)")
    server.kill()
    server.start()
    now = ok(server.get("/v1/history"))
    assert (now["tables"], now["keep_seconds"], now["oldest_index"]) == (["Orders"], 60, began["index"])
    (listed,) = ok(server.get("/v1/history/transactions"))["transactions"]
    assert (listed["transaction_id"], listed["index"]) == (written["transaction_id"], written["index"])
    assert server.verify()["equal"]


def test_history_expires_on_a_server_that_nobody_writes_to(make_server):
    server = make_server()
    server.must_write("CREATE TABLE t (a)")
    ok(server.put("/v1/history", {"all_tables": True, "keep_seconds": 1}))
    index = server.must_write("INSERT INTO t VALUES (1)")["index"]
    eventually(lambda: ok(server.get("/v1/history"))["stored_bytes"] == 0, timeout_s=60)
    assert_problem(server.get(f"/v1/changes?after={index - 1}"), 410, "history_gone", oldest_index=index)


def test_what_was_recorded_before_a_gap_is_not_listed(recording, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, v)", "gap")
    recording.must_write("INSERT INTO gap VALUES (1, 'a')")
    ok(recording.put("/v1/history", {"tables": []}))
    recording.must_write("UPDATE gap SET v = 'b'")
    ok(recording.put("/v1/history", {"all_tables": True}))
    recording.must_write("UPDATE gap SET v = 'c'")
    assert [v["before"]["v"] for v in every_page(recording, "/v1/tables/gap/rows/1/versions", "versions")] == ["b"]
    assert len(every_page(recording, "/v1/history/transactions", "transactions", table="gap")) == 1


def test_a_feed_of_all_tables_is_told_when_one_joins_it_again(make_server):
    server = make_server()
    server.must_write("CREATE TABLE a (v)", "CREATE TABLE b (v)")
    start = ok(server.put("/v1/history", {"tables": ["a", "b"]}))["index"]
    ok(server.put("/v1/history", {"tables": ["b"]}))
    server.must_write("INSERT INTO a VALUES (1)")
    ok(server.put("/v1/history", {"tables": ["a", "b"]}))
    events = ok(server.get(f"/v1/changes?after={start}"))["events"]
    assert [(each["type"], each["table"], each["sql"]) for each in events] == [
        ("definition", "a", None), ("definition", "a", "CREATE TABLE a (v)")]


def test_sql_cannot_pass_for_a_command(server):
    assert_problem(server.write(("set_history_note", ["key", "value"])), 422, "sql_error")


def test_the_timeline_lists_each_transaction_once_however_it_is_paged(recording, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, text)", "paged")
    recording.must_write(NUMBERS.format(20_000) + "INSERT INTO paged SELECT i, 'twenty bytes of text' FROM n")
    lines = "".join(f'{{"statements":[{{"sql":"DELETE FROM paged WHERE id = {i}"}}]}}\n' for i in range(1, 41))
    assert recording.post_raw("/v1/transactions", lines, "application/x-ndjson").status_code == 200
    whole = every_page(recording, "/v1/history/transactions", "transactions", table="paged")
    assert every_page(recording, "/v1/history/transactions", "transactions", table="PAGED", limit=3) == whole
    counts = [(t["inserted"], t["deleted"], t["redefined"]) for each in whole for t in each["tables"]]
    assert counts == [(0, 1, False)] * 40 + [(20_000, 0, False), (0, 0, True)]
    following = ok(recording.get("/v1/changes", params={"after": whole[20]["position"], "tables": "paged"}))["events"]
    assert [event["transaction_id"] for event in following] == [each["transaction_id"] for each in whole[19::-1]]


def test_a_row_has_a_version_for_each_transaction_that_changed_it(recording, make_table):
    make_table("CREATE TABLE {} (name TEXT COLLATE NOCASE, n INT, v, PRIMARY KEY (n, name))", "kept")
    recording.must_write("INSERT INTO kept VALUES ('Ada', 1, 'a'), ('Ada', 2, 'other')")
    recording.must_write("UPDATE kept SET v = 'b' WHERE n = 1",
                         NUMBERS.format(9_000) + "INSERT INTO kept SELECT 'many', i, 'twenty bytes of text' FROM n",
                         "UPDATE kept SET v = 'c' WHERE n = 1 AND name = 'ada'")
    recording.must_write("UPDATE kept SET n = 3 WHERE n = 1 AND name = 'ada'")
    versions = every_page(recording, "/v1/tables/kept/rows/1,ada/versions", "versions", limit=1)
    assert [(v["op"], v["before"] and v["before"]["v"], v["after"] and v["after"]["v"]) for v in versions] == [
        ("delete", "c", None), ("update", "a", "c"), ("insert", None, "a")]


@pytest.mark.parametrize("definition", [
    "(id INTEGER PRIMARY KEY, name TEXT COLLATE NOCASE UNIQUE, size REAL, twice AS (2 * size), CHECK ({}.size >= 0))",
    "(id INT, name TEXT COLLATE NOCASE, size REAL, twice AS (2 * size) STORED, PRIMARY KEY (name, id)) WITHOUT ROWID",
    "(id, name TEXT COLLATE NOCASE, size REAL, twice AS (2 * size))",
])
def test_the_past_answers_as_the_present_did(recording, make_table, definition):
    rows = make_table("CREATE TABLE {} " + definition, "former")
    recording.must_write(NUMBERS.format(50) + "INSERT INTO former (id, name, size) SELECT i, 'Name '||i, i % 7 FROM n")
    questions = [{}, {"name": "eq.name 7"}, {"twice": "gte.6", "order": "size.desc", "count": "exact", "limit": 9}]
    answers = [ok(rows.get(**question)) for question in questions]
    index = answers[0]["index"]
    then = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=2))).isoformat()
    for change in ("DELETE FROM former WHERE id % 3 = 1", "UPDATE former SET id = id + 100, size = 9 WHERE id % 5 = 0",
                   "INSERT INTO former (id, name, size) VALUES (7, 'NAME 7', 1)", "DELETE FROM former"):
        recording.must_write(change)
        assert [ok(rows.get(**question, as_of=index)) for question in questions] == answers
    assert ok(rows.get(as_of=then))["rows"] == answers[0]["rows"]
    second = ok(rows.get(**questions[2], as_of=index, cursor=answers[2]["next_cursor"]))
    assert len(second["rows"]) == 9
    assert not any(row in answers[2]["rows"] for row in second["rows"])
    assert ok(rows.get())["rows"] == []


def test_the_past_of_one_row_and_of_embedded_rows(recording, make_table):
    authors = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, name)", "author")
    make_table("CREATE TABLE {} (title, author_id REFERENCES author ON DELETE CASCADE)", "book")
    recording.must_write("INSERT INTO author VALUES (1, 'Ada')")
    index = recording.must_write("INSERT INTO book VALUES ('Notes', 1)")["index"]
    recording.must_write("DELETE FROM author")
    assert ok(authors.get(1, as_of=index)) == {"id": 1, "name": "Ada"}
    assert_problem(authors.get(1, as_of=index - 2), 404, "not_found")
    assert [book["title"] for book in ok(authors.get(as_of=index, embed="book"))["rows"][0]["book"]] == ["Notes"]


def test_a_past_that_the_history_cannot_show_is_refused(recording, make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, as_of)", "altered")
    before = recording.must_write("INSERT INTO altered VALUES (1, 5)")["index"]
    assert len(ok(rows.get(as_of="eq.5"))["rows"]) == 1
    altered = recording.must_write("ALTER TABLE altered ADD more")["index"]
    assert_problem(rows.get(as_of=before), 410, "history_gone", oldest_index=altered)
    assert_problem(rows.get(as_of="2020-01-01T00:00:00Z"), 410, "history_gone")
    for moment in (altered + 1_000, "2026-02-30T00:00:00Z", "2026-01-01T00:00:00", "5 minutes ago"):
        assert_problem(rows.get(as_of=moment), 400, "malformed_request")
    assert len(ok(rows.get(as_of=altered))["rows"]) == 1


def test_users_see_the_history_of_their_tables_only(make_server):
    server = make_server()
    server.must_write("CREATE TABLE own (id INTEGER PRIMARY KEY)", "CREATE TABLE secret (id INTEGER PRIMARY KEY)")
    ok(server.put("/v1/history", {"tables": ["own", "secret"]}))
    assert server.put("/v1/users/root", {"role": "admin", "password": PASSWORD}).ok
    server.session.auth = ("root", PASSWORD)
    assert server.put("/v1/users/ann", {"role": "none", "tables": {"own": "write"}, "password": PASSWORD}).ok
    server.must_write("INSERT INTO secret VALUES (1)")
    index = server.must_write("INSERT INTO secret VALUES (2)", "INSERT INTO own VALUES (1)")["index"]
    ann = {"auth": requests.auth.HTTPBasicAuth("ann", PASSWORD)}
    assert ok(server.get("/v1/history", **ann))["tables"] == ["own"]
    (listed,) = ok(server.get("/v1/history/transactions", **ann))["transactions"]
    assert (listed["user"], [table["table"] for table in listed["tables"]]) == ("root", ["own"])
    assert ok(server.get(f"/v1/tables/own/rows?as_of={index}", **ann))["rows"] == [{"id": 1}]
    for path in ("/v1/history/transactions?table=secret", f"/v1/tables/secret/rows?as_of={index}",
                 "/v1/tables/secret/rows/1/versions"):
        assert_problem(server.get(path, **ann), 403, "not_permitted")
    assert_problem(server.put("/v1/history", {"tables": []}, **ann), 403, "not_permitted")


def test_a_forbidden_table_cannot_be_read_under_a_former_name(make_server):
    server = make_server()
    start = ok(server.put("/v1/history", {"all_tables": True}))["index"]
    server.must_write("CREATE TABLE open (id INTEGER PRIMARY KEY)", "CREATE TABLE draft (id INTEGER PRIMARY KEY, pay)")
    server.must_write("INSERT INTO open VALUES (1)", "INSERT INTO draft VALUES (1, 'hush')")
    server.must_write("ALTER TABLE draft RENAME TO secret", "CREATE TABLE draft (id INTEGER PRIMARY KEY, note)")
    server.must_write("CREATE TABLE next (id, pay)", "INSERT INTO next SELECT * FROM secret", "DROP TABLE secret",
                      "ALTER TABLE next RENAME TO secret")
    assert server.put("/v1/users/root", {"role": "admin", "password": PASSWORD}).ok
    server.session.auth = ("root", PASSWORD)
    assert server.put("/v1/users/ann", {"role": "read", "tables": {"secret": "none"}, "password": PASSWORD}).ok
    assert "hush" in server.get(f"/v1/changes?after={start}").text
    server.session.auth = ("ann", PASSWORD)
    feed = server.get(f"/v1/changes?after={start}")
    assert "hush" not in feed.text
    assert "pay" not in feed.text
    assert [change["table"] for event in ok(feed)["events"] for change in event.get("changes", [])] == ["open"]
    assert "note" in feed.text
    assert ok(server.get("/v1/tables/draft/rows/1/versions"))["versions"] == []
