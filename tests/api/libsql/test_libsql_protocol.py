"""Edge cases of libSQL's protocol over HTTP, as libSQL's server and Turso's PROTOCOL.md have them."""

import json
import time

import pytest
import requests
from conftest import assert_problem
from hrana import connect, execute, integer, stmt, values
from test_databases import create

CLOSE = {"type": "close"}


def pipeline(server, *requests, path="/v3/pipeline", **options):
    """The "response" to each request, or its "error"."""
    answer = server.post(path, {"baton": None, "requests": list(requests)}, **options)
    assert answer.status_code == 200, answer.text
    return [result.get("response") or result["error"] for result in answer.json()["results"]]


def batch(*steps):
    return {"type": "batch", "batch": {"steps": list(steps)}}


def step(sql, condition=None, **more):
    return {"stmt": stmt(sql, **more), "condition": condition}


def ok(number):
    return {"type": "ok", "step": number}


@pytest.fixture
def memo(make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, note TEXT UNIQUE)", "memo")


@pytest.mark.parametrize("path, agent, expected", [
    ("/v3/pipeline", "node", [None, None]), ("/v3/pipeline", None, [None, None]),
    ("/v2/pipeline", "Go-http-client/1.1", [None, None]), ("/v2/pipeline", "python-requests/2.28", [None, None]),
    ("/v2/pipeline", "node", [float("inf"), float("-inf")])])
def test_infinity_is_what_the_client_can_read(server, path, agent, expected):
    headers = {"User-Agent": agent}
    [response] = pipeline(server, execute("SELECT 9e999, -9e999, 1.5"), path=path, headers=headers)
    assert response["result"]["rows"] == [[{"type": "float", "value": value} for value in [*expected, 1.5]]]


def test_infinity_in_a_cursor_and_on_a_web_socket(server):
    lines = server.post("/v3/cursor", batch(step("SELECT 9e999"))).text.splitlines()
    assert json.loads(lines[2])["row"] == [{"type": "float", "value": None}]
    with connect(server) as node, connect(server, headers=["User-Agent: Go-http-client/1.1"]) as go:
        assert (node.run("SELECT 9e999"), go.run("SELECT 9e999")) == ([[float("inf")]], [[None]])


@pytest.mark.parametrize("definition, sql, extended, kind", [
    ("(a INTEGER PRIMARY KEY, b)", "VALUES (1, 2)", "PRIMARYKEY", "unique"),
    ("(a, b, PRIMARY KEY (b, a))", "VALUES (1, 1)", "PRIMARYKEY", "unique"),
    ("(a PRIMARY KEY, b) WITHOUT ROWID", "VALUES (1, 2)", "PRIMARYKEY", "unique"),
    ("(a INTEGER PRIMARY KEY, b UNIQUE)", "VALUES (2, 1)", "UNIQUE", "unique"),
    ("(a, b)", "(rowid) VALUES (1)", "ROWID", "unique"),
    ("(a, b NOT NULL)", "VALUES (1, NULL)", "NOTNULL", "not_null"),
    ("(a, b CONSTRAINT 'UNIQUE constraint' CHECK (b = 1))", "VALUES (1, 2)", "CHECK", "check"),
    ("(a INT, b INT) STRICT", "VALUES (1, 'x')", "DATATYPE", "type"),
    ("(a PRIMARY KEY, b REFERENCES keyed)", "VALUES (2, 3)", "FOREIGNKEY", "foreign_key")])
def test_a_constraint_has_its_extended_code(server, make_table, definition, sql, extended, kind):
    make_table("CREATE TABLE {} " + definition, "keyed")
    server.must_write("INSERT INTO keyed VALUES (1, 1)")
    [error] = pipeline(server, execute(f"INSERT INTO keyed {sql}"))
    assert (error["code"], error["extended_code"]) == ("SQLITE_CONSTRAINT", f"SQLITE_CONSTRAINT_{extended}")
    problem = server.write(f"INSERT INTO keyed {sql}").json()
    assert problem["constraint"] == kind and (kind != "unique" or problem["table"] == "keyed")


def test_a_trigger_has_its_extended_code(server, memo):
    server.must_write("CREATE TRIGGER never BEFORE INSERT ON memo BEGIN SELECT RAISE(ABORT, 'CHECK constraint'); END")
    assert pipeline(server, execute("INSERT INTO memo VALUES (1, 'a')")) == [
        {"message": "CHECK constraint", "code": "SQLITE_CONSTRAINT", "extended_code": "SQLITE_CONSTRAINT_TRIGGER"}]


@pytest.mark.parametrize("sql, code", [
    ("SELECT FROM WHERE", "SQL_PARSE_ERROR"), ("SELECT (1", "SQL_PARSE_ERROR"), ("SELECT 'a", "SQL_PARSE_ERROR"),
    ("SELECT 1; SELECT 2", "SQL_MANY_STATEMENTS"), ("-- nothing", "SQL_NO_STATEMENT"),
    ("INSERT INTO memo VALUES ('a', 'a')", "SQLITE_MISMATCH"), ("SELECT * FROM missing", "SQLITE_ERROR")])
def test_the_codes_of_bad_sql(server, memo, sql, code):
    assert pipeline(server, execute(sql))[0]["code"] == code


@pytest.mark.parametrize("last", [
    [CLOSE, execute("SELECT 1")], [CLOSE, CLOSE], [batch(step("SELECT 1", ok(0)))],
    [batch(step("SELECT 1", {"type": "error", "step": 1}), step("SELECT 2"))],
    [batch(step("SELECT 1"), step("SELECT 2", {"type": "not", "cond": {"type": "or", "conds": [ok(0), ok(1)]}}))]])
def test_a_pipeline_that_breaks_the_protocol_does_not_run(server, memo, last):
    answer = server.post("/v3/pipeline", {"requests": [execute("INSERT INTO memo VALUES (1, 'a')"), *last]})
    assert_problem(answer, 400, "malformed_request")
    assert server.rows("SELECT count(*) FROM memo") == [[0]]


def test_no_way_takes_a_condition_on_a_later_step(server, memo):
    request = batch(step("INSERT INTO memo VALUES (1, 'a')"), step("SELECT 1", ok(5)))
    for path in ("/v1/batch", "/v3/cursor"):
        assert "step 5" in assert_problem(server.post(path, request), 400, "malformed_request")["detail"]
    with connect(server) as ws:
        assert "step 5" in ws.response(ws.begin(request, stream_id=1))["message"]
    assert server.rows("SELECT count(*) FROM memo") == [[0]]


def test_a_skipped_step_has_not_succeeded(server):
    [response] = pipeline(server, batch(step("SELECT missing"), step("SELECT 1", ok(0)), step("SELECT 2", ok(1)),
                                        step("SELECT 3", {"type": "error", "step": 1})))
    assert [result and values(result["rows"]) for result in response["result"]["step_results"]] == [
        None, None, None, [["3"]]]


@pytest.mark.parametrize("columns, names, row", [
    (":a, @b, $c, :a", [":a", "@b", "$c"], [1, 2, 3, 1]), ("$2, $1", ["$2", "$1"], [1, 2]),
    (":a, @a", [":a", "@a"], [1, 2]), ("?, :a, ?, :a", [None, ":a", None], [1, 2, 3, 2]),
    ("?3, :a, ?1", ["?1", None, "?3", ":a"], [3, 4, 1]), (":a, ?1", [":a"], [1, 1]),
    ("? /* :b */, length(':a')", [None], [1, 2])])
def test_every_placeholder_has_a_position(server, columns, names, row):
    sql = f"SELECT {columns}"
    arguments = [integer(number + 1) for number in range(len(names))]
    described, executed, too_many = pipeline(server, {"type": "describe", "sql": sql}, execute(sql, *arguments),
                                             execute(sql, *arguments, integer(0)))
    assert [parameter["name"] for parameter in described["result"]["params"]] == names
    assert executed["result"]["rows"] == [[integer(value) for value in row]]
    assert too_many["code"] == "ARGS_INVALID"


def test_positions_for_names_in_a_write(server, memo):
    insert = stmt("INSERT INTO memo VALUES (:id, :id || :id) RETURNING :id, note", integer(4))
    [response] = pipeline(server, batch({"stmt": insert}))
    [result] = response["result"]["step_results"]
    assert [column["name"] for column in result["cols"]] == [":id", "note"] and values(result["rows"]) == [["4", "44"]]
    assert pipeline(server, {"type": "describe", "sql": "SELECT ?99999999999999999999"})[0]["code"] == "SQLITE_TOOBIG"


def test_stored_sql_is_replaced_only_by_a_good_request(server):
    def store(sql):
        return {"type": "store_sql", "sql_id": 1, "sql": sql}

    *stored, used = pipeline(server, store("SELECT 1"), store("SELECT 2"), store(None), store(3),
                             {"type": "execute", "stmt": {"sql_id": 1}})
    assert ["code" in response for response in stored] == [False, False, True, True]
    assert values(used["result"]["rows"]) == [["2"]]


@pytest.mark.parametrize("path", ["/v1/execute", "/v1/batch", "/v2/pipeline", "/v3/pipeline", "/v3/cursor"])
def test_a_refusal_has_a_message(server, path):
    for answer, status in ((server.post_raw(path, "{"), 400), (server.post(path, {"baton": "x"}), 400),
                           (server.post_raw(path, "{}", "text/html"), 415),
                           (server.post(path, {}, headers={"Via": "1.1 proxy"}), 401)):
        problem = answer.json()
        assert answer.status_code == status and problem["message"] == problem["error"] == problem["detail"]
    assert "message" not in server.post_raw("/v1/query", "{").json()


def test_an_embedded_replica_is_refused(server):
    generation = server.get("/info").json()["current_generation"]
    for path in (f"/export/{generation}", f"/sync/{generation}/1/129"):
        assert "syncUrl" in assert_problem(server.get(path), 404, "not_found")["detail"]
    # The hook of the server's session knows only the paths of openapi.yaml.
    hello = requests.post(server.url + "/wal_log.ReplicationLog/Hello", data=bytes(5), timeout=60,
                          headers={"Content-Type": "application/grpc-web"})
    assert (hello.headers["grpc-status"], hello.headers["grpc-message"]) == ("9", "NAMESPACE_DOESNT_EXIST")
    assert "does not serve embedded replicas" in server.log()


@pytest.mark.parametrize(
    "sql",
    ["ALTER TABLE memo ALTER COLUMN id TO id INTEGER", "CREATE TEMP TABLE t (a)", "PRAGMA defer_foreign_keys = ON"],
)
def test_what_only_a_transaction_may_run_is_described(server, memo, sql):
    [described] = pipeline(server, {"type": "describe", "sql": sql})
    assert described["result"]["cols"] == []


def test_an_idle_transaction_keeps_its_snapshot_in_a_further_database(make_server):
    server = make_server()
    create(server, "shop", "CREATE TABLE t (a)", "INSERT INTO t VALUES (1)")

    def count(baton, *first):
        body = {"baton": baton, "requests": [*first, execute("SELECT count(*) FROM t")]}
        answer = server.post("/db/shop/v3/pipeline", body).json()
        assert answer["results"][-1]["type"] == "ok", answer
        return answer["baton"], values(answer["results"][-1]["response"]["result"]["rows"])
    baton, before = count(None, execute("BEGIN TRANSACTION READONLY"))
    assert server.post("/db/shop/v1/transactions", {"statements": [{"sql": "INSERT INTO t VALUES (2)"}]}).ok
    # An unused database closes after 10 s.
    time.sleep(14)
    assert count(baton)[1] == before == [["1"]]
