"""GET /v1/shape: Electric's protocol. tests/sdk/test_electric.py runs its real clients."""

import concurrent.futures
import threading

import pytest

from conftest import Server, assert_problem
from shape_client import Shape, events_of

TODOS = "CREATE TABLE {} (id INTEGER PRIMARY KEY, title TEXT NOT NULL, done BOOLEAN)"
NUMBERS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {})"
PASSWORD = "correct horse battery staple"


@pytest.fixture(scope="module")
def recording(tmp_path_factory):
    server = Server(tmp_path_factory.mktemp("shape"), "--feed-progress-ms", "200").start()
    assert server.put("/v1/history", {"all_tables": True}).status_code == 200
    yield server
    assert server.stop() == 0, server.log()


@pytest.fixture
def db(recording):
    """With an empty table `todos`, and none named `t`."""
    recording.must_write("DROP TABLE IF EXISTS todos", "DROP TABLE IF EXISTS t", TODOS.format("todos"))
    return recording


@pytest.fixture
def own(make_server):
    server = make_server("--feed-progress-ms", "20000")
    server.must_write(TODOS.format("todos"), TODOS.format("other"), "INSERT INTO todos VALUES (1, 'a', 0)")
    assert server.put("/v1/history", {"tables": ["todos", "other"]}).status_code == 200
    return server


def test_the_rows_come_first_and_then_their_changes(db):
    index = db.must_write("INSERT INTO todos VALUES (1, 'a', 0)")["index"]
    shape = Shape(db, '"public"."Todos"')
    first = shape.get()
    assert first.json() == [
        {"key": '"public"."todos"/"1"', "value": {"id": "1", "title": "a", "done": "false"},
         "headers": {"operation": "insert", "relation": ["public", "todos"]}},
        {"headers": {"control": "snapshot-end", "xmin": str(index + 1), "xmax": str(index + 1), "xip_list": []}},
        {"headers": {"control": "up-to-date", "global_last_seen_lsn": str(index)}}]
    assert (first.headers["electric-offset"], first.headers["Cache-Control"]) == (f"{index}_0", "no-store")
    assert shape.synced().schema == {"id": {"type": "int4", "pk_index": 0}, "done": {"type": "bool"},
                                     "title": {"type": "text", "not_null": True}}
    index = db.must_write("UPDATE todos SET done = 1")["index"]
    assert [message["headers"]["txids"] for message in shape.sync()] == [[index]]
    db.must_write("UPDATE todos SET title = 'b'", "UPDATE todos SET id = 2", "DELETE FROM todos")
    assert shape.changes() == [("update", {"id": "1", "title": "b"}), ("delete", {"id": "1"}),
                               ("insert", {"id": "2", "title": "b", "done": "true"}), ("delete", {"id": "2"})]


def test_replica_columns_and_log_choose_what_is_sent(db):
    db.must_write("INSERT INTO todos VALUES (1, 'a', 0)")
    full, narrow = Shape(db, "todos", replica="full").synced(), Shape(db, "todos", columns='"done",id').synced()
    assert list(narrow.rows.values()) == [{"id": "1", "done": "false"}] and narrow.schema.keys() == {"id", "done"}
    late = Shape(db, "todos", log="changes_only")
    assert late.sync() == Shape(db, "todos").sync(offset="now") == []
    db.must_write("UPDATE todos SET title = 'b'", "DELETE FROM todos")
    row = {"id": "1", "title": "b", "done": "false"}
    assert [(each["value"], each.get("old_value")) for each in full.sync()] == [(row, {"title": "a"}), (row, None)]
    assert narrow.changes() == [("delete", {"id": "1"})]
    assert len(late.get().json()) == 3


def test_values_are_text_that_the_clients_parser_takes(db):
    db.must_write('CREATE TABLE t (id INTEGER PRIMARY KEY, i INT, big BIGINT NOT NULL, r REAL, j JSON, b BLOB, "größe",'
                  " s TEXT AS (id || '') STORED, v AS (id + 1))")
    shape = Shape(db, "t").synced()
    db.must_write("INSERT INTO t VALUES (1, 2, 9223372036854775807, 3, '{\"a\":1}', x'00ff', 1.5),"
                  " (2, 1.5, -1, 1e999, 'no JSON', NULL, x'01')")
    shape.sync()
    assert shape.rows == Shape(db, "t").synced().rows
    assert [list(row.values()) for row in shape.rows.values()] == [
        ["1", "2", "9223372036854775807", "3", '{"a":1}', "\\x00ff", "1.5", "1"],
        ["2", "1.5", "-1", "Infinity", '"no JSON"', None, "\\x01", "2"]]
    assert [column["type"] for column in shape.schema.values()] == [
        "int4", "int4", "int8", "float8", "json", "bytea", "text", "text"]
    assert shape.schema["big"]["not_null"]


@pytest.mark.parametrize("definition", ["(a, b)", "(a, b, PRIMARY KEY (b, a))", "(a COLLATE NOCASE PRIMARY KEY, b)"])
def test_different_rows_have_different_keys(db, definition):
    db.must_write(f"CREATE TABLE t {definition}")
    shape = Shape(db, "t").synced()
    db.must_write("INSERT INTO t VALUES (1, 1), ('1', 1), (x'31', 1), ('\\x31', 1), (NULL, 1), (NULL, 1),"
                  " ('a\"/\"b', 1), (CAST(x'fe' AS TEXT), 1), (CAST(x'ff' AS TEXT), 1)",
                  "UPDATE t SET a = upper(a) WHERE a LIKE 'a%'")
    shape.sync()
    assert len(shape.rows) == 9 and shape.rows == Shape(db, "t").synced().rows


def test_large_shapes_and_transactions_arrive_whole_while_others_write(db):
    db.must_write(f"{NUMBERS.format(3000)} INSERT INTO todos SELECT i, 'a', 0 FROM n")
    is_done = threading.Event()

    def write():
        while not is_done.wait(0.002):
            db.must_write("UPDATE todos SET id = id + 3000 WHERE id = (SELECT min(id) FROM todos)")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        writing = pool.submit(write)
        try:
            shape = Shape(db, "todos").synced()
        finally:
            is_done.set()
        writing.result()
    assert len(shape.rows) == 3000
    db.must_write("UPDATE todos SET title = hex(randomblob(1000))")
    shape.sync()
    assert shape.responses == 3
    assert {row["id"]: row["title"] for row in shape.rows.values()} == dict(
        db.rows("SELECT id || '', title FROM todos"))


def test_a_quiet_long_poll_moves_on_with_another_cursor(db):
    shape = Shape(db, "todos").synced()
    index = db.must_write("CREATE TABLE t (a)")["index"]
    first = shape.get(live="true", cursor="")
    second = shape.get(live="true", cursor=first.headers["electric-cursor"])
    assert first.headers["electric-cursor"] != second.headers["electric-cursor"]
    assert second.headers["electric-offset"] == f"{index}_0" and len(second.json()) == 1


def test_events_carry_changes_and_end_when_the_table_is_redefined(db):
    shape = Shape(db, "todos").synced()
    with shape.listen() as response:
        assert response.headers["Content-Type"].startswith("text/event-stream")
        assert response.headers["electric-offset"] == shape.position["offset"] and response.headers["electric-cursor"]
        events = events_of(response)
        index = db.must_write("INSERT INTO todos VALUES (1, 'a', 0)")["index"]
        assert next(event for event in events if "key" in event)["headers"]["txids"] == [index]
        assert next(events) == {"headers": {"control": "up-to-date", "global_last_seen_lsn": str(index)}}
        db.must_write("ALTER TABLE todos ADD COLUMN more", "INSERT INTO todos (id, title) VALUES (2, 'b')")
        assert not [event for event in events if "key" in event]
    shape.refetch()
    assert shape.ids() == [1, 2]


def test_a_handle_is_of_one_shape_and_one_life_of_its_table(db):
    shape = Shape(db, "todos").synced()
    assert Shape(db, "public.todos").synced().position == shape.position
    handles = [shape.position["handle"]]
    for wrong in ({"where": "id > 0"}, {"handle": "unknown"}, {"offset": "999999999_0"}, {"offset": "1_0"},
                  {"expired_handle": handles[0]}):
        assert shape.get(**wrong).status_code == 409, wrong
    for _ in range(2):
        db.must_write("DROP TABLE todos", TODOS.format("todos"))
        shape.refetch()
        handles.append(shape.position["handle"])
    assert len(set(handles)) == 3
    db.must_write("DROP TABLE todos")
    assert shape.get().status_code == 409
    assert_problem(shape.get(offset="-1"), 404, "not_found")


def test_a_restore_expiry_and_a_pause_of_the_history_end_a_handle(own):
    backup = own.get("/v1/backup").content
    own.must_write("DELETE FROM todos")
    shape = Shape(own, "todos").synced()
    assert own.post_raw("/v1/restore", backup, "application/octet-stream").status_code == 200
    shape.refetch()
    assert shape.ids() == [1]
    assert own.put("/v1/history", {"keep_bytes": 1024}).status_code == 200
    for _ in range(3):
        own.must_write("UPDATE todos SET title = hex(randomblob(1000))")
    shape.refetch()
    assert own.put("/v1/history", {"tables": []}).status_code == 200
    assert "has no history" in assert_problem(shape.get(offset="-1"), 400, "malformed_request")["detail"]
    assert own.put("/v1/history", {"tables": ["todos"]}).status_code == 200
    shape.refetch()


def test_a_waiting_shape_outlasts_the_expiry_of_other_tables_but_not_the_end_of_its_history(own):
    assert own.put("/v1/history", {"keep_bytes": 1024}).status_code == 200
    shape = Shape(own, "todos", where="id = 1").synced()
    with shape.listen() as response, Shape(own, "other").synced().listen() as busy:
        events, others = events_of(response), events_of(busy)
        assert next(events)["headers"]["control"] == "up-to-date"
        for key in range(5):
            own.must_write(f"INSERT INTO other VALUES ({key}, hex(randomblob(1000)), 0)")
            assert next(event for event in others if "key" in event)
        own.must_write("UPDATE todos SET done = 1")
        assert next(event for event in events if "key" in event)["value"] == {"id": "1", "done": "true"}
        assert own.put("/v1/history", {"tables": ["other"]}).status_code == 200
        assert not [event for event in events if "key" in event]


def test_rights_apply_also_to_those_who_wait_and_nobody_holds_up_a_shutdown(own):
    assert own.put("/v1/users/admin", {"role": "admin", "password": PASSWORD}).status_code == 201
    own.session.auth = ("admin", PASSWORD)
    assert own.put("/v1/users/app", {"role": "none", "tables": {"todos": "read"}, "password": PASSWORD}).ok
    shape = Shape(own, "todos")
    shape.auth = ("app", PASSWORD)
    assert_problem(shape.get(table="other"), 403, "not_permitted")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        polled = pool.submit(shape.synced().changes, live="true")
        own.must_write("UPDATE todos SET done = 1")
        assert polled.result() == [("update", {"id": "1", "done": "true"})]
        polled = pool.submit(shape.get, live="true")
        with shape.listen() as events:
            assert own.put("/v1/users/app", {"role": "none", "tables": {}}).ok
            own.must_write("UPDATE todos SET title = 'hidden'")
            assert "hidden" not in events.text + polled.result().text
    assert_problem(shape.get(), 403, "not_permitted")
    with Shape(own, "todos").synced().listen() as events:
        assert own.stop() == 0
        assert "up-to-date" in events.text and "not finished in time" not in own.log()


@pytest.mark.parametrize(("query", "cause"), [
    ("offset=-1", "table"),
    ("table=todos", "offset"),
    ("table=other.todos&offset=-1", "schema"),
    ("table=todos&offset=5", "offset"),
    ("table=todos&offset=5_0", "handle"),
    ("table=todos&offset=-1&live=true", "live"),
    ("table=todos&offset=-1&live_sse=true", "live_sse"),
    ("table=todos&offset=-1&replica=some", "replica"),
    ("table=todos&offset=-1&columns=title", "primary key"),
    ("table=todos&offset=-1&columns=id,nothing", "nothing"),
    ("table=todos&offset=-1&where=id=1&where=id=2", "twice"),
    ("table=todos&offset=-1&params[1]=5", "params"),
    ("table=todos&offset=-1&subset__limit=5", "subsets"),
    ("table=todos&offset=-1&order=id", "order"),
])
def test_no_parameter_is_ignored(db, query, cause):
    assert cause in assert_problem(db.get("/v1/shape?" + query), 400, "malformed_request")["detail"]


def test_an_integer_that_the_client_would_round_is_refused(db):
    shape = Shape(db, "todos").synced()
    db.must_write(f"INSERT INTO todos VALUES ({2**53 + 1}, 'a', 0)")
    assert shape.get().status_code == shape.listen().status_code == 409
    assert "BIGINT" in assert_problem(Shape(db, "todos").get(), 400, "malformed_request")["detail"]
    assert Shape(db, "todos", where="id < 9").synced().rows == {}


@pytest.mark.parametrize("kind, value",
                         [("INTEGER", "'N/A'"), ("BIGINT", "1.5"), ("REAL", "'1,5'"), ("BOOLEAN", "'yes'")])
def test_a_value_that_the_client_would_misread_is_refused(db, kind, value):
    db.must_write(f"CREATE TABLE t (id INTEGER PRIMARY KEY, v {kind})", f"INSERT INTO t VALUES (1, 1), (2, {value})")
    assert value.strip("'") in assert_problem(Shape(db, "t").get(), 400, "malformed_request")["detail"]
    assert len(Shape(db, "t", where="id = 1").synced().rows) == 1
    assert len(Shape(db, "t", columns="id").synced().rows) == 2
