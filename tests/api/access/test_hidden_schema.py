"""A user learns nothing about tables that they may not read, from libSQL's `describe` or from the metrics."""

import pytest
from conftest import Server
from hrana import connect, execute

ADMIN = "an-admin-token-that-tests-use"
USERS = {"nobody": {"role": "none"}, "app": {"role": "none", "tables": {"own": "write"}},
         "almost": {"role": "write", "tables": {"salaries": "none"}}, "reader": {"role": "read"}}


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    folder = tmp_path_factory.mktemp("hidden")
    (folder / "admin").write_text(ADMIN)
    server = Server(folder, "--admin-token-file", folder / "admin").start()
    server.session.headers["Authorization"] = f"Bearer {ADMIN}"
    server.must_write("CREATE TABLE salaries (bonus_percent)", "CREATE TABLE own (word)",
                      "CREATE VIEW pay AS SELECT * FROM salaries", 'SELECT 1 AS "hunter2"')
    server.tokens = {}
    for name, user in USERS.items():
        assert server.put(f"/v1/users/{name}", user).ok
        server.tokens[name] = server.post("/v1/tokens", {"user": name}).json()["token"]
    yield server
    assert server.stop() == 0


def as_user(server, name):
    return {"Authorization": f"Bearer {server.tokens[name]}"}


def describe(server, name, sql, *before):
    """The names of the columns, or the code of the error."""
    requests = [*map(execute, before), {"type": "describe", "sql": sql}, {"type": "close"}]
    result = server.post("/v2/pipeline", {"requests": requests}, headers=as_user(server, name)).json()["results"][-2]
    if "error" in result:
        return result["error"]["code"]
    return [column["name"] for column in result["response"]["result"]["cols"]]


@pytest.mark.parametrize("name", ["nobody", "app", "almost"])
@pytest.mark.parametrize("sql", [
    "SELECT * FROM salaries", "SELECT * FROM pay", "WITH s AS (SELECT * FROM salaries) SELECT * FROM s",
    "SELECT * FROM own NATURAL JOIN salaries", "DELETE FROM salaries RETURNING *",
    "INSERT INTO salaries DEFAULT VALUES RETURNING *"])
def test_describe_takes_the_rights_of_the_statement(guarded, name, sql):
    assert describe(guarded, name, sql) == describe(guarded, name, sql, "BEGIN", "SELECT 1") == "SQLITE_AUTH"
    with connect(guarded, guarded.tokens[name]) as ws:
        assert ws.ask("describe", stream_id=1, sql=sql)["code"] == "SQLITE_AUTH"


def test_describe_tells_what_the_user_may_know(guarded):
    assert describe(guarded, "app", "INSERT INTO own VALUES (?) RETURNING *") == ["word"]
    assert describe(guarded, "nobody", "SELECT 1 AS one") == ["one"]
    assert describe(guarded, "reader", "SELECT * FROM pay") == ["bonus_percent"]


@pytest.mark.parametrize("name", USERS)
def test_only_who_reads_all_tables_sees_statements_in_the_metrics(guarded, name):
    text = guarded.get("/metrics", headers=as_user(guarded, name)).text
    runs = [line for line in text.splitlines() if line.startswith("quorate_statement_runs_total")]
    assert [word in text for word in ("salaries", "bonus_percent", "hunter2")] == [name == "reader"] * 3
    if name != "reader":
        [(series, count)] = map(str.split, runs)
        assert series == 'quorate_statement_runs_total{statement="(all)"}' and int(count) >= 4
