"""`quorate db log` and `db diff` on databases that SQL writes to. tests/volume has those of applications."""

import itertools
import json
import os
import subprocess

import pytest
import requests
from tenants import ADMIN, bearer, must, send, serving_tenants, tenant, write

from tests.harness.commands import environment, quorate

NUMBERS = itertools.count()
TABLE = "CREATE TABLE n (id INTEGER PRIMARY KEY, v UNIQUE ON CONFLICT REPLACE)"
ROWS = "INSERT INTO n VALUES (1, 'a'), (2, 'b'), (3, 'c')"
CHILD = "CREATE TABLE child (parent REFERENCES n ON DELETE CASCADE)"
MISTAKE = ["INSERT INTO n VALUES (4, 'd')", "DELETE FROM n WHERE id = 1", "UPDATE n SET v = 'x' WHERE id = 2"]


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("diff")


@pytest.fixture(scope="module")
def server(folder):
    with serving_tenants(folder, "--backup-to", str(folder / "backup"), "--backup-every-ms", "200") as running:
        running.wait_for(lambda: running.get("/v1/log").ok)
        yield running


class Database:
    def __init__(self, server, *sql, name=None):
        self.server, self.name = server, name or f"d{next(NUMBERS)}"
        if self.name != "main":
            must(server.put(f"/v1/databases/{self.name}", {}))
        self.start = self.write(*sql)

    def write(self, *sql):
        return must(write(self.server, self.name, *sql))["index"]

    def rows(self, sql="SELECT * FROM n ORDER BY id"):
        return must(self.server.post(f"/db/{self.name}/v1/query", {"sql": sql}))["rows"]

    def get(self, route, who=None, **options):
        return send(self.server, "GET", f"/db/{self.name}/v1/{route}", who, **options)

    def lines(self, route, kind):
        lines = [json.loads(line) for line in self.get(route).content.splitlines()]
        assert lines[-1] == {"type": "end"}
        return [line for line in lines if line["type"] == kind]

    def run(self, *words, text=""):
        return quorate(*words, "--url", self.server.url, input=text, status=None, timeout_s=120,
                       env=environment(QUORATE_TOKEN=ADMIN))

    def reversal(self, *words, table="n"):
        return self.run("db", "diff", self.name, "--from", self.start, "--table", table, "--undo-sql", *words)

    def execute(self, sql):
        done = self.run("sql", "--database", self.name, text=sql)
        assert done.returncode == 0, done.stderr


def shell(path, script):
    """It continues after an error."""
    return subprocess.run(["sqlite3", path], input=script, capture_output=True, text=True, timeout=60)


@pytest.mark.parametrize("name", ["main", "further"])
def test_a_mistake_is_listed_shown_and_reversed(server, name):
    database = Database(server, TABLE, ROWS, name=name)
    index = database.write(*MISTAKE)
    for number in range(5):
        database.write(f"REPLACE INTO n VALUES ({10 + number}, char(27, 10, {48 + number}))")
    (commit,) = database.lines("log?deleted=true&table=N&limit=1", "commit")
    assert (commit["index"], commit["text"], len(commit["writers"])) == (index, "n: 1 deleted", 1)
    assert index in [each["index"] for each in database.lines(f"log?from={commit['time']}", "commit")]
    assert database.lines(f"diff?from={database.start}&to={commit['time']}", "range")[0]["to"] >= index

    shown = database.run("db", "diff", name, "--from", database.start, "--limit", 4)
    assert shown.stdout.splitlines() == ["n: 6 inserted, 1 changed, 1 deleted", "", "n", '- id=1 v="a"',
                                         '~ id=2 v="b" -> "x"', '+ id=4 v="d"', r'+ id=10 v="\u001b\n0"']
    assert "not shown: 4" in shown.stderr
    notes = database.run("db", "log", name, "--deleted", "--from", "2020-01-01T00:00:00Z").stderr
    assert "has nothing earlier" in notes and "leaves out inserted and changed rows" in notes
    later = database.rows()[3:]
    reversal = database.reversal("--to", index)
    assert "deletes the rows that were inserted" in reversal.stderr
    database.execute(reversal.stdout)
    assert database.rows() == [[1, "a"], [2, "b"], [3, "c"], *later]


def test_a_conflict_changes_nothing_and_is_named(server, tmp_path):
    database = Database(server, TABLE, CHILD, ROWS)
    database.write(*MISTAKE)
    script = database.reversal().stdout
    database.run("db", "export", database.name, tmp_path / "export")
    for sql, later, cause in [
        (script, "INSERT INTO n VALUES (1, 'other')", "in use again"),
        (script, "UPDATE n SET v = 'X' WHERE id = 2", "changed since"),
        (script, "INSERT INTO n VALUES (9, 'a')", "UNIQUE value"),
        (script, "INSERT INTO child VALUES (4)", "refers to"),
        (script, "CREATE TABLE late (v REFERENCES n ON DELETE CASCADE)", "newer foreign key"),
        (script, "ALTER TABLE child ADD v REFERENCES n (v) ON UPDATE SET NULL", "newer foreign key"),
        (script, "ALTER TABLE n ADD more", "altered since"),
        (script, "CREATE TRIGGER later BEFORE INSERT ON n BEGIN SELECT RAISE(IGNORE); END", "trigger"),
        (script.replace("(1, 1, 'a')", "(1)"), "", "script is incomplete"),
    ]:
        path = tmp_path / "copy"
        path.write_bytes((tmp_path / "export").read_bytes())
        before = shell(path, f"{later};\n.dump").stdout
        done = shell(path, sql)
        assert done.returncode != 0 and cause in done.stdout + done.stderr, later
        assert shell(path, ".dump").stdout == before, later


@pytest.mark.parametrize("key", ["INTEGER PRIMARY KEY", ""])
def test_values_never_go_into_another_column_that_has_taken_their_name(server, tmp_path, key):
    database = Database(server, f"CREATE TABLE n (id {key}, twice AS (2 * id), price)",
                        "INSERT INTO n VALUES (1, 19.99)")
    database.write("DELETE FROM n")
    script = database.reversal("--deleted").stdout
    database.write("ALTER TABLE n ADD note")
    database.run("db", "export", database.name, tmp_path / "copy")
    assert shell(tmp_path / "copy", script + "SELECT * FROM n;").stdout.endswith("1|2|19.99|\n")
    database.write("ALTER TABLE n RENAME price TO euros", "ALTER TABLE n ADD price")
    refused = database.run("sql", "--database", database.name, text=script)
    assert refused.returncode != 0 and "have been altered since" in refused.stderr
    assert database.rows() == []


def test_a_table_that_the_script_would_take_for_its_own_row_is_refused(server):
    database = Database(server, "CREATE TABLE new (id INTEGER PRIMARY KEY, row_id)", "INSERT INTO new VALUES (1, 2)")
    database.write("DELETE FROM new")
    done = database.reversal(table="new")
    assert (done.returncode, done.stdout) == (1, "") and "script's own rows" in done.stderr


def test_a_diff_warns_of_rows_that_a_vacuum_has_renumbered(server):
    database = Database(server, "CREATE TABLE n (v)", "INSERT INTO n VALUES (1), (2), (3)")
    deletion = database.write("DELETE FROM n WHERE v = 1")
    database.write("VACUUM")
    assert not database.lines(f"diff?from={database.start}&to={deletion}&deleted=true", "note")
    assert "renumbered" in database.run("db", "diff", database.name, "--from", deletion, "--deleted").stderr


def test_what_is_uncertain_is_refused(server):
    database = Database(server, TABLE, CHILD, ROWS, "INSERT INTO child VALUES (1), (3)", "CREATE TABLE gone (v)",
                        "CREATE TABLE altered (v)")
    database.write(*MISTAKE, "INSERT INTO child VALUES (4), (4)", "DROP TABLE gone", "ALTER TABLE altered ADD w")
    assert [line["name"] for line in database.lines(f"diff?from={database.start}", "schema")] == ["altered", "gone"]
    for table, cause in {"altered": "columns", "absent": "no table"}.items():
        done = database.reversal(table=table)
        assert (done.returncode, done.stdout) == (1, "") and cause in done.stderr
    database.execute(database.reversal("--table", "child").stdout)
    assert database.rows("SELECT * FROM child") == [[1], [3]] and database.rows() == [[1, "a"], [2, "b"], [3, "c"]]


@pytest.mark.parametrize("actions", [["SET NULL"], ["SET DEFAULT"], ["CASCADE"], ["CASCADE", "SET NULL"]])
def test_no_later_child_loses_its_parent(server, actions):
    chain = list(zip("cg", "nc", actions, strict=False))
    database = Database(server, TABLE, ROWS, "ALTER TABLE n ADD other", *(
        f"CREATE TABLE {child} (v UNIQUE REFERENCES {parent} (v) ON UPDATE {action})"
        for child, parent, action in chain))
    database.write("UPDATE n SET v = 'x' WHERE id = 2", "UPDATE n SET other = 1",
                   *(f"INSERT INTO {child} VALUES ('a'), ('x')" for child, _, _ in chain))
    sql = database.reversal().stdout
    assert "Nothing was reversed" in database.run("sql", "--database", database.name, text=sql).stderr
    database.write(*(f"DELETE FROM {child} WHERE v = 'x'" for child, _, _ in reversed(chain)))
    database.execute(sql)
    assert database.rows("SELECT v FROM c") == [["a"]] and database.rows("SELECT v FROM n WHERE id = 2") == [["b"]]


@pytest.mark.parametrize(("steps", "result"), [
    (["DELETE FROM n WHERE v = 'a'", "VACUUM"], None),
    (["DELETE FROM n WHERE v = 'a'", "VACUUM", "INSERT INTO n VALUES ('e'), ('f')"], "bcdef"),
    (["VACUUM"], None),
    (["DELETE FROM n WHERE v > 'b'", "VACUUM"], "abcd"),
    (["DELETE FROM n WHERE v = 'a'", "UPDATE n SET v = 'x' WHERE v = 'b'", "CREATE TABLE more (v)"], "acdx"),
])
def test_renumbered_rows_are_not_taken_for_deleted_ones(server, steps, result):
    database = Database(server, "CREATE TABLE n (v)",
                        "INSERT INTO n (rowid, v) VALUES (1, 'a'), (2, 'b'), (3, 'c'), (5, 'd')")
    for step in steps:
        database.write(step)
    reversal = database.reversal("--deleted")
    if result is None:
        assert (reversal.returncode, reversal.stdout) == (1, "") and "renumbered" in reversal.stderr
    else:
        database.execute(reversal.stdout)
        assert database.rows("SELECT v FROM n ORDER BY v") == [[v] for v in result]


@pytest.mark.parametrize("mistake", ["DELETE FROM n WHERE v = 'b'", "INSERT INTO n VALUES ('x')"])
def test_a_vacuum_after_the_second_point_harms_no_other_row(server, mistake):
    database = Database(server, "CREATE TABLE n (v)", "INSERT INTO n VALUES ('a'), ('b'), ('c')")
    database.write(mistake)
    sql = database.reversal().stdout
    database.write("DELETE FROM n WHERE v = 'a'", "INSERT INTO n VALUES ('later')")
    database.write("VACUUM")
    assert "Nothing was reversed" in database.run("sql", "--database", database.name, text=sql).stderr


@pytest.mark.parametrize("module",
                         ["fts5 (a, b, c)", "fts5 (a, b, c, columnsize=0)", "fts4 (a, b, c)", "rtree (a, b, c)"])
def test_the_log_finds_a_virtual_table_by_its_name(server, module):
    database = Database(server, f"CREATE VIRTUAL TABLE f USING {module}", "INSERT INTO f VALUES (1, 2, 3)",
                        TABLE, "CREATE TABLE n_data AS SELECT 1")
    index = database.write("DELETE FROM f", "DELETE FROM n_data")
    for table, found in (("F", [index]), ("n", [])):
        commits = database.lines(f"log?from={database.start}&table={table}&deleted=true", "commit")
        assert [commit["index"] for commit in commits] == found


def test_many_rows_with_new_rowids_are_paired_by_their_keys(server):
    database = Database(server, "CREATE TABLE k (key TEXT PRIMARY KEY, v)",
                        "WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c LIMIT 6000) "
                        "INSERT INTO k SELECT i, 0 FROM c")
    database.write("REPLACE INTO k SELECT key, key = '77' FROM k")
    (row,) = database.lines(f"diff?from={database.start}", "row")
    assert (row["before"], row["after"]) == (["77", 0], ["77", 1])


def test_a_restore_is_listed_and_compared(server):
    database = Database(server, TABLE, ROWS)
    saved = database.get("backup").content
    database.write("DELETE FROM n")
    index = must(send(server, "POST", f"/db/{database.name}/v1/restore", {"Content-Type": "application/octet-stream"},
                      data=saved))["index"]
    assert "a restore" in database.lines("log?deleted=true", "commit")[-1]["text"]
    assert len(database.lines(f"diff?from={index - 1}&to={index}", "row")) == 3
    assert database.lines(f"diff?from={database.start}&to={index}", "row") == []


def test_only_its_admin_sees_a_database_and_never_a_former_one(server):
    former = Database(server, "CREATE TABLE secret AS SELECT 1", name="reused")
    must(send(server, "DELETE", "/v1/databases/reused"))
    database = Database(server, TABLE, name="reused")
    admin, writer = tenant(server, "ada", reused="admin"), tenant(server, "bob", reused="write")
    for route in ("log?from=1", f"diff?from={database.start}"):
        assert database.get(route, writer).status_code == 403
        assert (shown := database.get(route, admin)).ok and "secret" not in shown.text
    assert database.get(f"diff?from={former.start}", admin).status_code == 404
    assert "secret" not in database.get(f"log?to={former.start}", admin).text
    for query in ("", "from=yesterday", "from=999999", "from=1&to=2999-01-01T00:00:00Z", "from=1&file=a",
                  "from=1&limit=-1", "from=1&from=2"):
        assert database.get(f"diff?{query}").status_code == 400, query


def test_a_client_that_leaves_leaves_nothing_behind(server, folder):
    database = Database(server, "CREATE TABLE big (v)")
    # JSON takes six bytes for each of these, so the response fills all buffers.
    database.write("WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c LIMIT 50) "
                   "INSERT INTO big SELECT CAST(zeroblob(100000) AS TEXT) FROM c")

    def directories():
        return [name for _, names, _ in os.walk(folder) for name in names if ".diff-" in name]

    url = f"{server.url}/db/{database.name}/v1/diff?from={database.start}&limit=50"
    with requests.get(url, headers=bearer(ADMIN), stream=True, timeout=60) as response:
        assert response.ok and directories()
    server.wait_for(lambda: not directories())
