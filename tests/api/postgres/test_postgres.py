"""What only concerns PostgreSQL. The modules with ALL_ENGINES run on it, too."""

import collections
import json
import subprocess
import threading
import time
import uuid

import pytest

from conftest import POSTGRES, PostgresServer, assert_problem
from row_client import Rows

from tests.harness.commands import run
from tests.harness.waiting import eventually

pytestmark = pytest.mark.skipif(POSTGRES is None, reason="QUORATE_TEST_POSTGRES names no server")
TABLE = "CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT, balance BIGINT, version INTEGER NOT NULL DEFAULT 1)"


@pytest.fixture(scope="module")
def two(tmp_path_factory):
    """Two processes that serve one database."""
    one = PostgresServer(tmp_path_factory.mktemp("postgres")).start()
    other = PostgresServer(tmp_path_factory.mktemp("postgres"), uri=one.uri).start()
    one.must_write(TABLE, ("INSERT INTO account VALUES (1, ?, 100), (2, ?, 50)", ["Ada", "Grace"]))
    yield one, other
    for server in (one, other):
        assert server.stop() == 0


def test_transactions_and_queries(two):
    one, other = two
    written = one.must_write("UPDATE account SET balance = balance - 5 WHERE id = 1",
                             {"sql": "UPDATE account SET balance = balance + 5 WHERE id = :id RETURNING balance",
                              "params": {"id": 2}})
    assert written["results"][1]["rows"] == [[55]]
    assert other.rows("SELECT id, balance FROM account ORDER BY id", min_index=written["index"]) == [[1, 95], [2, 55]]
    assert_problem(one.write("UPDATE account SET balance = 0", "UPDATE account SET balance = 0 WHERE id = 9"), 409,
                   "version_conflict", statement=1)
    assert_problem(one.write("INSERT INTO account VALUES (1)"), 422, "constraint_failed")
    assert_problem(other.query("DELETE FROM account"), 422, "forbidden_sql")
    assert one.rows("SELECT sum(balance)::bigint FROM account") == [[150]]


def test_a_key_counts_once_whoever_is_asked(two):
    body = {"statements": [{"sql": "UPDATE account SET balance = balance + 1 WHERE id = 1"}]}
    before = two[0].rows("SELECT balance FROM account WHERE id = 1")[0][0]
    key = {"Idempotency-Key": str(uuid.uuid4())}  # the database may have been used before
    answers = []

    def send(server):
        answers.append(server.post("/v1/transactions", body, headers=key).json())

    senders = [threading.Thread(target=send, args=(two[i % 2],)) for i in range(8)]
    for sender in senders:
        sender.start()
    for sender in senders:
        sender.join()
    assert len({answer["transaction_id"] for answer in answers}) == 1
    assert two[1].rows("SELECT balance FROM account WHERE id = 1") == [[before + 1]]


def test_many_writers_of_one_row_lose_nothing(two):
    before = two[0].rows("SELECT balance FROM account WHERE id = 2")[0][0]

    def add(server):
        for _ in range(20):
            server.must_write("UPDATE account SET balance = balance + 1 WHERE id = 2", timeout_ms=60000)

    writers = [threading.Thread(target=add, args=(two[i % 2],)) for i in range(8)]
    for writer in writers:
        writer.start()
    for writer in writers:
        writer.join()
    assert two[0].rows("SELECT balance FROM account WHERE id = 2") == [[before + 160]]


def test_rows_streams_and_uploads(two):
    rows = Rows(two[0], "account")
    tag = rows.get(1).headers["ETag"]
    changed = rows.patch(1, {"owner": "Ada L."}, match=tag)
    assert changed.json()["owner"] == "Ada L."
    assert_problem(rows.patch(1, {"owner": "Eve"}, match=tag), 412, "precondition_failed")
    lines = "".join(json.dumps([i, "x"]) + "\n" for i in range(100, 600))
    path = "/v1/ingest?rows_per_transaction=100&sql=INSERT INTO account (id, owner) VALUES (?, ?)"
    assert '"rows":500' in two[1].post_raw(path, lines, "application/x-ndjson").text.splitlines()[-1]
    streamed = two[0].post("/v1/query", {"sql": "SELECT id FROM account WHERE id >= 100"},
                           headers={"Accept": "application/x-ndjson"})
    assert json.loads(streamed.text.splitlines()[-1]) == {"end": True, "rows": 500, "truncated": False}


def test_copied_rows_are_those_of_an_insert(two):
    """Many rows without a result go by COPY, unless it cannot do the same."""
    one, other = two
    one.must_write("CREATE TABLE kinds (id INTEGER PRIMARY KEY, t TEXT, r REAL, b BYTEA, at TIMESTAMPTZ, j JSONB)")
    insert = "INSERT INTO kinds (id, t, r, b, at, j) VALUES (?, ?, ?, ?, ?, ?)"
    texts = ["", "\\N", "a\tb\nc\r\\", "\\.", None, "it's \"quoted\""]
    for blob, first in ((None, 0), ({"base64": "AP8="}, 1000)):
        rows = [[first + i, texts[i % 6], i / 4, blob, "2026-12-22 10:00:00+02", '{"a": [1]}'] for i in range(600)]
        written = one.must_write({"sql": insert, "params_batch": rows})
        assert written["results"][0]["rows_affected"] == 600
        read = other.rows(f"SELECT id, t, r, b, at, j FROM kinds WHERE id >= {first} ORDER BY id")
        assert read == [[*row[:4], "2026-12-22 08:00:00+00", '{"a": [1]}'] for row in rows]
    bad = [[2000 + i, "", 0, None, None, None] for i in range(300)] + [[5, "", 0, None, None, None]]
    assert_problem(one.write({"sql": insert, "params_batch": bad}), 422, "constraint_failed", params_index=300)
    assert one.rows("SELECT count(*) FROM kinds") == [[1200]]


def test_values_that_only_postgresql_has_go_both_ways(two):
    one, _ = two
    one.must_write("CREATE TABLE item (id INTEGER PRIMARY KEY, price NUMERIC, tags TEXT[], at TIMESTAMPTZ, days INTERVAL, "
                   "code UUID, data JSONB, real REAL, version INTEGER)")
    values = {"price": "90071992547409.910", "tags": '{music,"a b",NULL}', "at": "2026-12-22 08:00:00+00", "days": "P1D",
              "code": "6f1c2a04-0000-4000-8000-000000000000", "data": {"a": [1]}, "real": "NaN"}
    rows = Rows(one, "item")
    read = rows.must_post({"id": 1, **values}).json()
    assert read == {"id": 1, **values, "version": 1}
    assert rows.put(1, read, match='"1"').json() == {**read, "version": 2}
    assert one.rows("SELECT sum(price), true, count(*) FROM item") == [[values["price"], 1, 1]]


def test_a_change_of_the_schema_disturbs_nobody(two):
    two[0].must_write("CREATE TABLE grows (id INTEGER PRIMARY KEY)", "INSERT INTO grows VALUES (1)")
    change = {"sql": "UPDATE grows SET id = id RETURNING *"}
    for columns in range(1, 4):
        for server in (*two, *two) * 3:
            assert server.rows("SELECT * FROM grows WHERE id = ?", [1]) == [[1] + [None] * (columns - 1)]
            assert len(server.must_write(change)["results"][0]["rows"][0]) == columns
        two[0].must_write(f"ALTER TABLE grows ADD COLUMN c{columns} INTEGER")


def test_values_are_for_the_types_that_columns_have_now(two):
    """A statement that stays prepared would go on to cut off the time."""
    one, _ = two
    insert = ("INSERT INTO event VALUES (?, ?)", ["2024-05-06 07:08:09", 0.123456789012])
    one.must_write("CREATE TABLE event (at DATE, x REAL)")
    for _ in range(4):
        one.must_write(insert)
    one.must_write("ALTER TABLE event ALTER at TYPE TIMESTAMP, ALTER x TYPE DOUBLE PRECISION", "DELETE FROM event")
    one.must_write(insert)
    assert one.rows("SELECT * FROM event") == [insert[1]]


def test_a_refused_statement_leaves_the_connection_usable(two):
    one, _ = two
    one.must_write("CREATE TABLE plain (a TEXT)")
    for _ in range(20):
        assert_problem(one.write(("INSERT INTO plain VALUES (?)", [])), 422, "parameter_mismatch", statement=0)
        assert_problem(one.write(("INSERT INTO plain VALUES (?)", ["\0"])), 422, "sql_error", statement=0)
        assert_problem(one.query("SELECT lower(?)", ["\0"]), 422, "sql_error")
        one.must_write(("INSERT INTO plain VALUES (?)", ["x"]))
    assert one.rows("SELECT lower(a), count(*) FROM plain GROUP BY a") == [["x", 20]]


@pytest.mark.parametrize("hidden", ["/* /* b */*/ {}", "-- b\r{}", "/* b */ {}", ";{}"])
def test_no_comment_hides_the_end_of_a_transaction(two, hidden):
    two[0].must_write("CREATE TABLE IF NOT EXISTS hid (a INTEGER)", "TRUNCATE hid")
    for command in ("COMMIT", "ROLLBACK", "COPY hid FROM STDIN"):
        sql = hidden.format(command)
        assert_problem(two[0].write("INSERT INTO hid VALUES (1)", sql, "SELECT 1/0"), 422, "forbidden_sql")
        assert_problem(two[0].query(sql), 422, "forbidden_sql")
    assert two[1].rows("SELECT * FROM hid") == []


@pytest.fixture
def patient(two, tmp_path):
    """A third process, for statements that a busy machine cannot run within the default limit."""
    server = PostgresServer(tmp_path, "--statement-time-ms", "50000", uri=two[0].uri).start()
    yield server
    assert server.stop() == 0


def test_memory_for_a_huge_row_is_given_back(patient):
    """libpq keeps all of it, and the allocator would keep that."""
    def used():
        with open(f"/proc/{patient.process.pid}/status") as lines:
            return next(int(line.split()[1]) for line in lines if line.startswith("VmRSS")) / 1024

    assert_problem(patient.query("SELECT repeat('x', 400000000)", timeout_ms=50_000), 413, "result_too_large")

    def is_given_back():
        patient.query("SELECT 1")
        return used() <= 300
    eventually(is_given_back, used, timeout_s=60, poll_s=0.2)


def test_connections_may_end_at_any_time(two):
    """Also in the middle of a commit: no acknowledged row is lost, none is there twice, and no outcome is wrong."""
    one, _ = two
    one.must_write("CREATE TABLE mark (id BIGINT)")
    over, outcomes = threading.Event(), {}

    def write(number):
        while not over.is_set():
            mark = len(outcomes) * 100 + number
            # The first form needs one round trip to the database, and the second one two.
            returning = " RETURNING id" if mark % 2 else ""
            response = one.write(f"INSERT INTO mark VALUES ({mark}){returning}", timeout_ms=20000)
            outcomes[mark] = "applied" if response.status_code == 200 else response.json()["outcome"]

    writers = [threading.Thread(target=write, args=(number,)) for number in range(20)]
    for writer in writers:
        writer.start()
    database = one.uri.rpartition("/")[2]
    for number in range(80):
        end = ("terminate", "cancel")[number % 2]  # the second one ends only what runs there
        psql(f"SELECT count(pg_{end}_backend(pid)) FROM pg_stat_activity WHERE datname = '{database}'")
        time.sleep(0.02)
    over.set()
    for writer in writers:
        writer.join()
    stored = collections.Counter(mark for [mark] in one.rows("SELECT id FROM mark"))
    assert set(stored.values()) == {1}
    assert [mark for mark, outcome in outcomes.items() if outcome == "applied" and mark not in stored] == []
    assert [mark for mark, outcome in outcomes.items() if outcome == "not_applied" and mark in stored] == []
    assert sum(outcome == "applied" for outcome in outcomes.values()) > 100


def test_many_rows_do_what_single_ones_do(two):
    one, _ = two
    one.must_write("CREATE TABLE seen (id BIGINT, rows BIGINT)", "CREATE TABLE watched (id BIGINT)",
                   "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS "
                   "$$ BEGIN INSERT INTO seen SELECT new.id, count(*) FROM watched; RETURN new; END $$",
                   "CREATE TRIGGER noted AFTER INSERT ON watched FOR EACH ROW EXECUTE FUNCTION note()")
    one.must_write({"sql": "INSERT INTO watched VALUES (?)", "params_batch": [[i] for i in range(1, 201)]})
    assert one.rows("SELECT count(*) FROM seen WHERE id = rows") == [[200]]


def test_an_expired_key_is_free_again(tmp_path):
    server = PostgresServer(tmp_path, "--key-retention-ms", 500).start()
    server.must_write("CREATE TABLE job (a INTEGER)")
    for _ in range(2):
        answer = server.post("/v1/transactions", {"statements": [{"sql": "INSERT INTO job VALUES (1)"}]},
                             headers={"Idempotency-Key": "nightly"})
        assert answer.status_code == 200, answer.text
        time.sleep(0.7)
    assert server.rows("SELECT count(*) FROM job") == [[2]]
    assert server.stop() == 0


def test_waiting_for_locks_stops_nobody(two):
    """Neither do queries that have always been short, and now wait."""
    one, _ = two
    one.must_write("CREATE TABLE busy (a INTEGER)", "CREATE TABLE free (a INTEGER)", "INSERT INTO busy VALUES (1)")
    read = "SELECT count(*) FROM busy"
    for _ in range(20):
        one.rows(read)
    database = one.uri.rpartition("/")[2]
    waiting = f"SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = '{database}'"
    holder = subprocess.Popen(["psql", "-qAt", one.uri], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    holder.stdin.write("BEGIN; LOCK TABLE busy; SELECT 1;\n")
    holder.stdin.flush()
    assert holder.stdout.readline() == "1\n"
    answers = []

    def wait(i):
        answers.append(one.write("UPDATE busy SET a = a + 1", timeout_ms=60000) if i % 2
                       else one.query(read, timeout_ms=60000))

    waiters = [threading.Thread(target=wait, args=(i,)) for i in range(80)]
    for waiter in waiters:
        waiter.start()
    eventually(lambda: int(psql(waiting)) >= 20)
    for i in range(50):
        one.must_write(f"INSERT INTO free VALUES ({i})", timeout_ms=20000)
        assert one.rows("SELECT count(*) FROM free", timeout_ms=20000) == [[i + 1]]
    assert answers == []
    holder.communicate("COMMIT;\n", timeout=60)
    for waiter in waiters:
        waiter.join()
    assert {answer.status_code for answer in answers} == {200}
    assert one.rows("SELECT a FROM busy") == [[41]]


def test_a_leader_that_has_not_reached_an_index_says_so(two):
    for extra in range(20):
        assert_problem(two[0].query("SELECT 1", min_index=10**15, timeout_ms=100 + extra), 503, "stale_read")


def test_a_running_transaction_is_no_failed_one(two):
    one, other = two
    one.must_write("CREATE TABLE slow (a TEXT)")
    holder = subprocess.Popen(["psql", "-qAt", one.uri], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    print("BEGIN; LOCK TABLE slow; SELECT 1;", file=holder.stdin, flush=True)
    assert holder.stdout.readline() == "1\n"
    body = {"statements": [{"sql": "INSERT INTO slow VALUES ('a')"}], "timeout_ms": 60000}
    writer = threading.Thread(target=one.post, args=("/v1/transactions", body), kwargs={"headers": {"Idempotency-Key": "slow"}})
    writer.start()
    eventually(lambda: other.rows("SELECT 1 FROM pg_locks WHERE relation = 'slow'::regclass AND NOT granted"))
    assert other.get("/v1/transactions/slow").json()["state"] == "in_doubt"
    holder.communicate("COMMIT;\n", timeout=60)
    writer.join()
    assert other.get("/v1/transactions/slow").json()["state"] == "committed"


def test_commits_are_on_disk_whatever_the_database_prefers(tmp_path):
    server = PostgresServer(tmp_path).start()
    psql(f"ALTER DATABASE {server.uri.rpartition('/')[2]} SET synchronous_commit = off")
    server.restart()
    server.must_write("CREATE TABLE seen (mode TEXT)", "CREATE TABLE t (a INTEGER)",
                      "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
                      "INSERT INTO seen VALUES (current_setting('synchronous_commit')); RETURN new; END $$",
                      "CREATE CONSTRAINT TRIGGER noted AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note()")
    server.must_write("INSERT INTO t VALUES (1)")
    server.must_write("SET LOCAL synchronous_commit = off", "INSERT INTO t VALUES (1)")
    assert server.rows("SELECT mode FROM seen") == [["on"], ["on"]]
    assert server.stop() == 0


def test_a_check_that_counts_rows_sees_each(two):
    one, _ = two
    one.must_write("CREATE TABLE few (id BIGINT)", "CREATE FUNCTION is_free() RETURNS boolean LANGUAGE sql AS "
                   "'SELECT count(*) < 150 FROM few'", "ALTER TABLE few ADD CHECK (is_free())")
    rows = [[i] for i in range(200)]
    assert_problem(one.write({"sql": "INSERT INTO few VALUES (?)", "params_batch": rows}), 422, "constraint_failed",
                   params_index=150)


def test_bytes_are_right_in_either_form(two):
    read = "SELECT '\\x00ff5c41'::bytea"
    written = two[0].must_write("SET LOCAL bytea_output = escape", read)
    assert written["results"][1]["rows"] == two[0].rows(read) == [[{"base64": "AP9cQQ=="}]]


def test_bytes_are_no_number(two):
    blob = {"base64": "AP8="}
    assert_problem(two[0].write(("SELECT ?::bigint", [blob])), 422, "sql_error")
    assert_problem(two[0].query("SELECT ?::bigint", [blob]), 422, "sql_error")


def test_what_postgresql_does_itself(two):
    for response in (two[0].get("/v1/backup"), two[0].put("/v1/cluster/mode", {"mode": "quorum"}),
                     two[0].put("/v1/users/ada", {"role": "admin", "password": "a long password"})):
        assert "PostgreSQL" in assert_problem(response, 501, "not_supported")["detail"]


def psql(*commands):
    return run("psql", "-qAt", POSTGRES, *(part for command in commands for part in ("-c", command))).stdout


def test_a_key_that_is_always_generated_is_not_chosen(two):
    one, _ = two
    one.must_write("CREATE TABLE counted (id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, t TEXT, version INTEGER)")
    rows = Rows(one, "counted")
    assert rows.must_post({"t": "a"}).json()["id"] == 1
    assert_problem(rows.post({"id": 1, "t": "b"}), 400, "malformed_request")
    batch = {"rows": [{"id": 1, "t": "b"}], "if_exists": "update"}
    assert_problem(one.post("/v1/tables/counted/batch", batch), 400, "malformed_request")
    assert Rows(one, "COUNTED").patch(1, {"id": 1, "t": "c", "version": 1}, match="*").json()["t"] == "c"
