"""The protocol of libSQL's clients. tests/sdk runs the clients themselves."""

import threading

import pytest


def text(value):
    return {"type": "text", "value": value}


def integer(value):
    return {"type": "integer", "value": str(value)}


class Stream:
    """A connection as clients have it; any server can go on with it."""

    def __init__(self, *servers):
        self.servers = servers
        self.sent = 0
        self.baton = None

    def send(self, *requests):
        server = self.servers[self.sent % len(self.servers)]
        self.sent += 1
        answer = server.post("/v2/pipeline", {"baton": self.baton, "requests": list(requests)})
        assert answer.status_code == 200, answer.text
        self.baton = answer.json()["baton"]
        return answer.json()["results"]

    def run(self, sql, *args):
        """The rows, or the code of the error."""
        [result] = self.send({"type": "execute", "stmt": {"sql": sql, "args": list(args)}})
        if result["type"] == "error":
            return result["error"]["code"]
        return [[value.get("value") for value in row] for row in result["response"]["result"]["rows"]]


def batch(*sqls):
    """As clients send a transaction."""
    steps = [{"stmt": {"sql": "BEGIN IMMEDIATE"}}]
    for sql in (*sqls, "COMMIT"):
        steps.append({"stmt": {"sql": sql}, "condition": {"type": "ok", "step": len(steps) - 1}})
    steps.append({"stmt": {"sql": "ROLLBACK"},
                  "condition": {"type": "not", "cond": {"type": "ok", "step": len(steps) - 1}}})
    return {"steps": steps}


@pytest.fixture
def stream(server, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, note TEXT UNIQUE)", "memo")
    return Stream(server)


def test_values_and_results(stream):
    [result, described, closed] = stream.send(
        {"type": "execute", "stmt": {"sql": "SELECT ?, :b AS b, 1.5, NULL, x'01ff'", "args": [integer(2**62)],
                                     "named_args": []}},
        {"type": "describe", "sql": "SELECT id FROM memo WHERE id = :id"}, {"type": "close"})
    assert result["error"]["code"] == "ARGS_INVALID"
    assert described["response"]["result"] == {"params": [{"name": ":id"}], "cols": [{"name": "id", "decltype": "INTEGER"}],
                                               "is_explain": False, "is_readonly": True}
    assert closed == {"type": "ok", "response": {"type": "close"}} and stream.baton is None
    [result] = stream.send({"type": "execute", "stmt": {"sql": "SELECT ?, 1.5, NULL, x'01ff', 'a'", "args": [integer(2**62)]}})
    assert result["response"]["result"]["rows"] == [[integer(2**62), {"type": "float", "value": 1.5}, {"type": "null"},
                                                     {"type": "blob", "base64": "Af8"}, text("a")]]


def test_a_batch_is_one_transaction(server, stream):
    [result] = stream.send({"type": "batch", "batch": batch("INSERT INTO memo VALUES (1, 'a')", "SELECT note FROM memo")})
    result = result["response"]["result"]
    assert result["step_errors"] == [None] * 5 and result["step_results"][2]["rows"] == [[text("a")]]
    assert result["step_results"][1]["last_insert_rowid"] == "1" and result["step_results"][4] is None
    [result] = stream.send({"type": "batch", "batch": batch("INSERT INTO memo VALUES (2, 'b')",
                                                             "INSERT INTO memo VALUES (3, 'a')", "SELECT 1")})
    result = result["response"]["result"]
    assert result["step_errors"][2]["extended_code"] == "SQLITE_CONSTRAINT_UNIQUE"
    assert [answer is not None for answer in result["step_results"]] == [True, True, False, False, False, True]
    assert server.rows("SELECT id FROM memo") == [[1]]


def test_a_transaction_over_several_requests(server, stream):
    server.must_write("INSERT INTO memo VALUES (1, 'a')")
    assert stream.run("BEGIN") == []
    assert stream.run("INSERT INTO memo (note) VALUES (?) RETURNING id", text("b")) == [["2"]]
    assert stream.run("INSERT INTO memo (note) VALUES ('a')") == "SQLITE_CONSTRAINT"
    assert stream.run("SAVEPOINT one") == [] and stream.run("DELETE FROM memo") == []
    assert stream.run("SELECT count(*) FROM memo") == [["0"]]
    assert stream.run("ROLLBACK TO one") == [] and stream.run("SELECT count(*) FROM memo") == [["2"]]
    first = stream.run("SELECT random(), datetime('now', 'subsec')")
    assert first != stream.run("SELECT random(), datetime('now', 'subsec')")
    assert server.rows("SELECT count(*) FROM memo") == [[1]], "nobody else sees it yet"
    before = stream.baton
    assert stream.run("COMMIT") == []
    assert server.rows("SELECT id, note FROM memo") == [[1, "a"], [2, "b"]]
    stream.baton = before
    assert stream.run("COMMIT") == [], "the answer may have been lost"
    assert server.rows("SELECT count(*) FROM memo") == [[2]]


def test_a_transaction_is_committed_or_rolled_back(server, stream):
    """Whichever request comes first, even if its answer is lost or the other one was sent before."""
    for first, second in (("COMMIT", "ROLLBACK"), ("ROLLBACK", "COMMIT")):
        server.must_write("INSERT INTO memo VALUES (2, 'b')", "DELETE FROM memo")
        assert stream.run("BEGIN") == [] and stream.run("INSERT INTO memo VALUES (1, 'a')") == []
        before = stream.baton
        assert stream.run(first) == []
        stream.baton = before
        assert stream.run(second) == "SQLITE_ERROR"
        assert server.rows("SELECT count(*) FROM memo") == [[int(first == "COMMIT")]]
        assert stream.run("SELECT 1") == [["1"]], "the connection goes on"


@pytest.mark.parametrize("sql", ["INSERT OR ROLLBACK INTO memo VALUES (1, 'b')", "INSERT INTO strict VALUES (1)"])
def test_a_failure_that_ends_the_transaction(server, stream, make_table, sql):
    """What came after it was once committed on the leader alone."""
    make_table("CREATE TABLE {} (id UNIQUE ON CONFLICT ROLLBACK)", "strict")
    server.must_write("INSERT INTO memo VALUES (1, 'a')", "INSERT INTO strict VALUES (1)")
    for end in ("COMMIT", "ROLLBACK"):
        answers = [stream.run(each) for each in ("BEGIN", sql, "INSERT INTO memo VALUES (5, 'e')", "SELECT 1", end)]
        assert answers[:2] == [[], "SQLITE_CONSTRAINT"] and answers[2:4] == ["SQLITE_ERROR"] * 2
        assert answers[4] == ([] if end == "ROLLBACK" else "SQLITE_ERROR")
        if end == "COMMIT":
            assert stream.run("ROLLBACK") == []
        whole = [{"type": "execute", "stmt": {"sql": each}} for each in ("BEGIN", sql, "INSERT INTO memo VALUES (6, 'f')", end)]
        stream.send(*whole, {"type": "close"})
    assert server.rows("SELECT id FROM memo") == [[1]]
    assert server.post("/v1/cluster/verify", {}).json()["equal"]


def test_a_read_transaction_cannot_write(server, stream):
    assert stream.run("BEGIN TRANSACTION READONLY") == [] and stream.run("SELECT count(*) FROM memo") == [["0"]]
    assert stream.run("INSERT INTO memo VALUES (1, 'a')") == "SQLITE_READONLY" and stream.run("COMMIT") == []
    writes = batch("INSERT INTO memo VALUES (1, 'a')")
    writes["steps"][0]["stmt"]["sql"] = "BEGIN TRANSACTION READONLY"
    [result] = stream.send({"type": "batch", "batch": writes})
    assert result["response"]["result"]["step_errors"][1]["code"] == "SQLITE_READONLY"
    assert server.rows("SELECT count(*) FROM memo") == [[0]]


def test_a_savepoint_can_be_the_transaction(server, stream):
    assert stream.run("SAVEPOINT a") == [] and stream.run("INSERT INTO memo VALUES (1, 'a')") == []
    assert stream.run("SAVEPOINT b") == [] and stream.run("RELEASE b") == []
    assert server.rows("SELECT count(*) FROM memo") == [[0]]
    assert stream.run("RELEASE a") == [] and server.rows("SELECT count(*) FROM memo") == [[1]]


@pytest.mark.parametrize("condition, second, rows", [
    ({"type": "error", "step": 0}, 2, []), ({"type": "ok", "step": 0}, 1, [[1]]), (None, 1, [[1]]),
    ({"type": "not", "cond": {"type": "ok", "step": 1}}, 2, [])])
def test_a_commit_in_a_batch_has_its_own_condition(server, stream, condition, second, rows):
    steps = batch("INSERT INTO memo VALUES (1, 'a')", f"INSERT INTO memo VALUES ({second}, 'b')")["steps"][:4]
    del steps[3]["condition"]
    if condition:
        steps[3]["condition"] = condition
    stream.send({"type": "batch", "batch": {"steps": steps}}, {"type": "close"})
    assert server.rows("SELECT id FROM memo") == rows


def test_savepoints_of_one_name(server, stream):
    for sql in ("SAVEPOINT a", "INSERT INTO memo VALUES (1, 'a')", 'SAVEPOINT "A"', "INSERT INTO memo VALUES (2, 'b')",
                "ROLLBACK TO a", "INSERT INTO memo VALUES (3, 'c')", "RELEASE [a]"):
        assert stream.run(sql) == [], sql
    assert stream.run("SELECT id FROM memo") == [["1"], ["3"]] and server.rows("SELECT count(*) FROM memo") == [[0]]
    assert stream.run("ROLLBACK") == [] and server.rows("SELECT count(*) FROM memo") == [[0]]


def test_what_the_connection_knows_of_its_writes(stream):
    assert stream.run("INSERT INTO memo VALUES (7, 'a'), (8, 'b')") == []
    assert stream.run("SELECT last_insert_rowid()") == [["8"]]
    for sql in ("BEGIN", "UPDATE memo SET note = id WHERE id = 7", "COMMIT"):
        assert stream.run(sql) == []
    assert stream.run("select changes() as n;") == [["1"]]


def test_columns_have_their_types_in_a_transaction(stream):
    types = []
    for sql in ("SELECT id, note, 1 FROM memo", "BEGIN", "SELECT id, note, 1 FROM memo"):
        [result] = stream.send({"type": "execute", "stmt": {"sql": sql}})
        types.append([column["decltype"] for column in result["response"]["result"]["cols"]])
    assert types == [["INTEGER", "TEXT", None], [], ["INTEGER", "TEXT", None]]


def test_what_a_transaction_has_seen_must_not_change(server, stream):
    server.must_write("INSERT INTO memo VALUES (1, 'a')")
    for reads in ("SELECT note FROM memo", "INSERT INTO memo VALUES (2, 'a')", "UPDATE memo SET note = 'b' WHERE id = 5"):
        server.must_write("DELETE FROM memo", "INSERT INTO memo VALUES (1, 'a')")
        assert stream.run("BEGIN") == []
        stream.run(reads)
        assert stream.run("INSERT INTO memo VALUES (9, 'mine')") == []
        server.must_write("UPDATE memo SET note = 'other', id = 5")
        assert stream.run("COMMIT") == "SQLITE_BUSY"
        assert stream.run("SELECT 1") == "SQLITE_BUSY"
        assert stream.run("ROLLBACK") == [] and stream.run("SELECT 1") == [["1"]]
        assert server.rows("SELECT id, note FROM memo") == [[5, "other"]]


def test_migrations_keep_the_rows_of_other_tables(server, stream, make_table):
    make_table("CREATE TABLE {} (memo REFERENCES memo ON DELETE CASCADE)", "tag")
    server.must_write("INSERT INTO memo VALUES (1, 'a')", "INSERT INTO tag VALUES (1)")
    rebuild = batch("CREATE TABLE new_memo (id INTEGER PRIMARY KEY, note TEXT, more TEXT)",
                    "INSERT INTO new_memo (id, note) SELECT id, note FROM memo", "DROP TABLE memo",
                    "ALTER TABLE new_memo RENAME TO memo")
    [refused] = stream.send({"type": "batch", "batch": batch("DROP TABLE memo")})
    assert refused["response"]["result"]["step_errors"][1]["extended_code"] == "SQLITE_CONSTRAINT_FOREIGNKEY"
    [_, done, _] = stream.send({"type": "execute", "stmt": {"sql": "PRAGMA foreign_keys=off"}},
                               {"type": "batch", "batch": rebuild},
                               {"type": "execute", "stmt": {"sql": "PRAGMA foreign_keys=on"}})
    assert done["response"]["result"]["step_errors"] == [None] * 7
    assert server.rows("SELECT more, tag.memo FROM memo JOIN tag ON id = tag.memo") == [[None, 1]]


def test_a_script(server, stream):
    script = """-- a comment; with a semicolon
        INSERT INTO memo VALUES (1, 'a;b');
        CREATE TRIGGER doubles AFTER INSERT ON memo WHEN new.id < 10
        BEGIN INSERT INTO memo VALUES (new.id + 10, new.note || '2'); END;
        INSERT INTO memo VALUES (2, 'c')"""
    assert stream.send({"type": "sequence", "sql": script}) == [{"type": "ok", "response": {"type": "sequence"}}]
    assert server.rows("SELECT id, note FROM memo ORDER BY id") == [[1, "a;b"], [2, "c"], [12, "c2"]]
    [refused] = stream.send({"type": "sequence", "sql": "INSERT INTO memo VALUES (20, 'd'); INSERT INTO memo VALUES (2, 'e')"})
    assert refused["type"] == "error" and stream.run("SELECT count(*) FROM memo") == [["3"]]


def test_scripts_as_tools_send_them(server, stream, make_table):
    make_table("CREATE TABLE {} (memo REFERENCES memo ON DELETE CASCADE)", "tag")
    many = "".join(f"INSERT INTO memo VALUES ({i}, '{i}');" for i in range(10_000))
    rebuild = """\ufeff-- RedefineTables
        PRAGMA defer_foreign_keys=ON;
        PRAGMA foreign_keys=OFF;
        CREATE TABLE new_memo (id INTEGER PRIMARY KEY, note TEXT, more TEXT);
        INSERT INTO new_memo (id, note) SELECT id, note FROM memo;
        DROP TABLE memo;
        ALTER TABLE new_memo RENAME TO memo;
        PRAGMA foreign_keys=ON;
        PRAGMA defer_foreign_keys=OFF;"""
    for script in (f"BEGIN;{many}COMMIT", "INSERT INTO tag VALUES (7)", rebuild):
        assert [answer["type"] for answer in stream.send({"type": "sequence", "sql": script})] == ["ok"]
    assert server.rows("SELECT more, (SELECT count(*) FROM memo) FROM memo JOIN tag ON id = tag.memo") == [[None, 10_000]]


def test_batons_are_checked(server, stream):
    stream.run("BEGIN")
    stream.run("INSERT INTO memo VALUES (1, 'a')")
    for wrong in ("", "x", stream.baton[:-8], stream.baton[4:], "p" * 10_000, 7):
        answer = server.post("/v2/pipeline", {"baton": wrong, "requests": []})
        assert answer.status_code == 400, answer.text
    assert stream.run("COMMIT") == []


def test_clients_that_name_no_content_type_are_served(server):
    for vague in ({}, {"Content-Type": "text/plain;charset=UTF-8"}):
        def send(**headers):
            headers = {**vague, **headers}
            return server.session.post(server.url + "/v2/pipeline", data=b'{"requests": []}', headers=headers).status_code
        assert send() == 200
        assert send(Origin="http://elsewhere.example") == 415, "a web page that avoids the browser's question"


def test_what_drivers_ask_of_a_connection(stream):
    for sql in ("PRAGMA read_uncommitted", "PRAGMA foreign_keys", "BEGIN", "PRAGMA busy_timeout = 1", "COMMIT"):
        answers = stream.send({"type": "describe", "sql": sql}, {"type": "execute", "stmt": {"sql": sql}})
        assert [answer["type"] for answer in answers] == ["ok", "ok"], sql


def test_a_table_that_only_the_transaction_has(stream):
    stream.run("BEGIN")
    stream.run("CREATE TABLE fresh (id INTEGER PRIMARY KEY, note TEXT NOT NULL)")
    for sql, columns in (("INSERT INTO fresh (note) VALUES (?)", []), ("SELECT note FROM fresh WHERE id = ?", ["note"])):
        [described] = stream.send({"type": "describe", "sql": sql})
        assert [column["name"] for column in described["response"]["result"]["cols"]] == columns
    assert stream.run("SELECT count(*) FROM fresh") == [["0"]] and stream.run("ROLLBACK") == []


def test_numbers_beyond_64_bits(stream):
    [result] = stream.send({"type": "execute", "stmt": {"sql": "SELECT ?", "args": [integer(2**63)]}})
    assert result["type"] == "error"
    [result] = stream.send({"type": "execute", "stmt": {"sql": "SELECT ?", "args": [{"type": "float", "value": 10**19}]}})
    assert result["response"]["result"]["rows"] == [[{"type": "float", "value": 1e19}]]


def test_what_drivers_ask_first(stream):
    assert stream.run("PRAGMA read_uncommitted") == [["0"]] and stream.run("PRAGMA journal_mode = WAL") == [["wal"]]
    for sql, readonly in (("INSERT INTO memo (note) VALUES (?) RETURNING id, note", False),
                          ("WITH n AS (SELECT 1 AS a) INSERT INTO memo (id) SELECT a FROM n RETURNING id, note", False),
                          ("WITH n AS (SELECT 1 AS id, 2 AS note) SELECT * FROM n", True)):
        [described] = stream.send({"type": "describe", "sql": sql})
        result = described["response"]["result"]
        assert [column["name"] for column in result["cols"]] == ["id", "note"] and result["is_readonly"] == readonly
    assert stream.run("SELECT count(*) FROM memo") == [["0"]]


def test_many_statements_at_once_within_a_transaction(stream):
    stream.run("BEGIN")
    steps = [{"stmt": {"sql": f"INSERT INTO memo VALUES ({i}, '{i}')"}} for i in range(1000)]
    [result] = stream.send({"type": "batch", "batch": {"steps": steps}})
    assert [step["affected_row_count"] for step in result["response"]["result"]["step_results"]] == [1] * 1000
    assert stream.run("COMMIT") == [] and stream.run("SELECT count(*) FROM memo") == [["1000"]]


def test_transactions_get_to_their_end_beside_other_writers(server, stream):
    """Both insert into the same table, so the id of the transaction's row changes all the time."""
    over = threading.Event()

    def write():
        while not over.is_set():
            server.must_write("INSERT INTO memo (note) VALUES (hex(randomblob(8)))")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        done = 0
        for attempt in range(200):
            assert stream.run("BEGIN") == []
            answers = [stream.run("INSERT INTO memo (note) VALUES (hex(randomblob(8)))") for _ in range(3)]
            if answers == [[]] * 3 and stream.run("COMMIT") == []:
                done += 1
                if done == 5:
                    break
            else:
                stream.run("ROLLBACK")
        assert done == 5, attempt
    finally:
        over.set()
        writer.join()
