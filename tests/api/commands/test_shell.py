"""`quorate sql` and `quorate status`."""

import csv
import http.server
import io
import json
import signal
import subprocess
import threading

import pytest

from conftest import BINARY
from terminal import Terminal

from tests.harness.commands import quorate

ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n;"


@pytest.fixture(autouse=True)
def state_directory(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))


@pytest.fixture
def sql(server, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, name TEXT, photo BLOB)", "person")

    def run(*arguments, script=None):
        return quorate("sql", "--url", server.url, *arguments, input=script, status=None)

    return run


def test_results_in_three_formats(sql):
    values = "INSERT INTO person VALUES (1, 'Zoë \"日本\", ' || char(27) || '[31m', x'00ff'), (2, NULL, NULL), (9007199254740993, '', '')"
    assert sql(values).returncode == 0
    assert sql("SELECT id, name FROM person").stdout == """\
┌──────────────────┬───────────────────┐
│               id │ name              │
├──────────────────┼───────────────────┤
│                1 │ Zoë "日本", �[31m │
│                2 │ NULL              │
│ 9007199254740993 │                   │
└──────────────────┴───────────────────┘
"""
    rows = list(csv.reader(io.StringIO(sql("--format", "csv", "SELECT * FROM person").stdout)))
    assert rows == [["id", "name", "photo"], ["1", 'Zoë "日本", \x1b[31m', "x'00ff'"], ["2", "", ""], ["9007199254740993", "", ""]]
    assert json.loads(sql("--format", "json", "SELECT id, name FROM person").stdout)[2] == {"id": 2**53 + 1, "name": ""}


def test_a_script_ends_with_its_first_error(server, sql):
    result = sql(script="BEGIN;\nINSERT INTO person (id) VALUES (1);\nINSERT INTO person (id)\nVALUES (2);\nCOMMIT;\n"
                        "SELECT count(*) AS people FROM person;\nINSERT INTO person (id) VALUES (1);\nDELETE FROM person;\n")
    assert result.returncode == 1 and "people" in result.stdout
    assert result.stderr == "quorate: line 7: UNIQUE constraint failed: person.id\n"
    result = sql(script="\n-- first\nBEGIN;\n\nSELECT 1;\n/* a\nb */ INSERT INTO person (id)\nVALUES (1);\nCOMMIT;\n")
    assert result.stderr == "quorate: line 7: UNIQUE constraint failed: person.id\n"
    assert server.rows("SELECT id FROM person") == [[1], [2]]
    result = sql(script="BEGIN;\nDELETE FROM person;\n")
    assert result.returncode == 1 and "no COMMIT" in result.stderr
    assert server.rows("SELECT count(*) FROM person") == [[2]]


def test_a_csv_file_is_imported(server, sql, tmp_path):
    path = tmp_path / "people.csv"
    with open(path, "w", newline="", encoding="utf-8-sig") as file:
        writer = csv.writer(file)
        writer.writerow(["name", "id"])
        writer.writerows([f'"{i}"\n,é', i] for i in range(12_345))
    assert sql(f'.import "{path}" person').stdout == "imported 12345 rows\n"
    assert server.rows("SELECT count(*), max(id), min(typeof(id)), min(name) FROM person") == [[12_345, 12_344, "integer", '"0"\n,é']]
    path.write_text('4000000,a,\n5,"b",\n')
    result = sql(f".import --no-header {path} person")
    assert result.returncode == 1 and "Line 2: UNIQUE" in result.stderr and "No rows were inserted" in result.stderr
    path.write_text('when,what\n1,""\n2,\n')
    assert sql(f".import {path} diary;").stdout == "imported 2 rows into the new table diary\n"
    assert server.rows('SELECT "when", what FROM diary') == [[1, ""], [2, None]]
    server.must_write("DROP TABLE diary")


def test_a_header_never_becomes_a_row(server, sql, tmp_path):
    path = tmp_path / "header.csv"
    server.must_write("CREATE TABLE loose (id, name)")
    for header, message in (("ID,Nmae", 'no column "Nmae"'), ("Number,Full Name", "--no-header"), ("name,name", "twice")):
        path.write_text(header + "\n1,a\n")
        result = sql(f".import {path} loose")
        assert result.returncode == 1 and message in result.stderr
    path.write_text("NAME, id\nb,2\n")
    assert sql(f".import {path} loose").stdout == "imported 1 row\n"
    assert server.rows("SELECT * FROM loose") == [["2", "b"]]
    server.must_write("DROP TABLE loose")


def test_files_that_cannot_be_read_to_an_end(sql, tmp_path):
    (tmp_path / "itself.sql").write_text(f".read {tmp_path}/itself.sql\n")
    (tmp_path / "empty").touch()
    for command, message in ((f".read {tmp_path}/itself.sql", "read one another"), (f".read {tmp_path}", "Cannot read"),
                             (f".import {tmp_path} person", "Cannot read")):
        result = sql(command)
        assert result.returncode == 1 and message in result.stderr
    assert sql(f".read {tmp_path}/empty").returncode == sql(f".import {tmp_path}/empty person").returncode == 0


def test_a_file_that_is_not_utf_8_is_refused(server, sql, tmp_path):
    path = tmp_path / "latin.csv"
    path.write_bytes("id,name\n71,André\n".encode("latin-1"))
    result = sql(f".import {path} person")
    assert result.returncode == 1 and "Line 2 is not UTF-8" in result.stderr
    assert server.rows("SELECT count(*) FROM person WHERE id = 71") == [[0]]


def test_an_import_is_no_part_of_a_transaction(server, sql, tmp_path):
    (tmp_path / "one.csv").write_text("id\n2\n")
    server.must_write("INSERT INTO person (id) VALUES (1)")
    result = sql(script=f"BEGIN;\nDELETE FROM person;\n.import {tmp_path}/one.csv person\nCOMMIT;\n")
    assert result.returncode == 1 and "cannot be part of a transaction" in result.stderr
    assert server.rows("SELECT id FROM person") == [[1]]


def test_a_missing_quote_merges_no_rows(server, sql, tmp_path):
    path = tmp_path / "quotes.csv"
    for text, line in (('id,name\n1,"Ada\n2,Bob\n3,"Cy"\n', 2), ('id,name\n1,a\n2,"x"y\n', 3), ('id,"name\n1,a\n', 1)):
        path.write_text(text)
        result = sql(f".import {path} person")
        assert result.returncode == 1 and f"Line {line} has quotes" in result.stderr
    assert server.rows("SELECT count(*) FROM person") == [[0]]


def test_ignored_rows_are_not_counted_as_imported(server, sql, tmp_path):
    (tmp_path / "twice.csv").write_text("a\n1\n1\n2\n")
    server.must_write("CREATE TABLE once (a INTEGER PRIMARY KEY ON CONFLICT IGNORE)")
    assert sql(f".import {tmp_path}/twice.csv once").stdout == "imported 2 rows; the table ignored 1 row\n"
    server.must_write("DROP TABLE once")


def test_rows_imported_into_a_view_are_counted_once(server, sql, tmp_path):
    (tmp_path / "rows.csv").write_text("a\n1\n2\n3\n")
    server.must_write("CREATE TABLE kept (a)", "CREATE VIEW entrance AS SELECT a FROM kept",
                      "CREATE TRIGGER enter INSTEAD OF INSERT ON entrance WHEN new.a = '1' "
                      "BEGIN INSERT INTO kept VALUES (new.a), (new.a); END")
    assert sql(f".import {tmp_path}/rows.csv entrance").stdout == "passed 3 rows to the triggers of the view\n"
    server.must_write("DROP VIEW entrance", "DROP TABLE kept")


def test_only_a_byte_order_mark_is_skipped(server, sql, tmp_path):
    """A full-width letter begins with the same byte."""
    path = tmp_path / "marks.csv"
    server.must_write("CREATE TABLE marks (a)")
    for text in ("\uff21b\n", '\ufeff"c"\r\n'):
        path.write_bytes(text.encode())
        assert sql(f".import --no-header {path} marks").returncode == 0
    assert server.rows("SELECT a FROM marks") == [["\uff21b"], ["c"]]
    server.must_write("DROP TABLE marks")


def test_a_failed_import_says_where_to_go_on(server, sql, tmp_path):
    path = tmp_path / "twice.csv"
    path.write_text("id\n" + "".join(f"{i}\n" for i in range(7_000)) + "5\n")
    assert sql(f".import {path} person").stderr == (
        f"quorate: {path}: Line 7002: UNIQUE constraint failed: person.id. The 5000 rows before line 5002 were inserted.\n")
    # These grow sixfold in JSON.
    path.write_text("name\n" + ("\x01" * 20_000 + "\n") * 200)
    assert sql(f".import {path} person").stdout == "imported 200 rows\n"


@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP, None], ids=["SIGINT", "SIGTERM", "SIGHUP", "server gone"])
def test_an_import_without_a_response_says_that_it_may_be_applied(tmp_path, ending):
    """The server takes the second transaction, and never responds to it."""
    (tmp_path / "rows.csv").write_text("id\n" + "1\n" * 12_000)
    writes, taken, over = [], threading.Event(), threading.Event()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            body = json.dumps({"nodes": [], "leader": "n1", "columns": [{"name": "id"}], "results": [{}]}).encode()
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

        def do_POST(self):
            writes.append(self.rfile.read(int(self.headers["Content-Length"])))
            if len(writes) == 1:
                return self.do_GET()
            taken.set()
            over.wait(60)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as fake:
        threading.Thread(target=fake.serve_forever, daemon=True).start()
        shell = subprocess.Popen([BINARY, "sql", "--url", f"http://127.0.0.1:{fake.server_port}", f".import {tmp_path}/rows.csv t"],
                                 stderr=subprocess.PIPE, text=True, preexec_fn=lambda: signal.signal(ending or signal.SIGINT, signal.SIG_DFL))
        assert taken.wait(60)
        fake.shutdown()
        fake.socket.close()
        if ending:
            shell.send_signal(ending)
        else:
            over.set()
        said = shell.communicate(timeout=60)[1]
        over.set()
    assert shell.returncode == (-ending if ending else 1)
    assert "Lines 5002 to 10001: " in said and "It may have been applied. The 5000 rows before line 5002 were inserted." in said


@pytest.mark.parametrize("command, says", [
    ("INSERT INTO t VALUES (1)", "It may have been applied."), ("BEGIN; DELETE FROM t; COMMIT;", "It may have been applied."),
    (".import rows.csv t", "It may have been applied."), ("SELECT 1", ""), (".tables", ""), (".schema", "")])
def test_the_success_of_a_proxy_is_not_believed(tmp_path, command, says):
    (tmp_path / "rows.csv").write_text("id\n1\n")

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.respond(json.dumps({"nodes": [], "leader": "n1", "columns": [{"name": "id"}]}).encode())

        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            self.respond(b"{}")

        def respond(self, body):
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as fake:
        threading.Thread(target=fake.serve_forever, daemon=True).start()
        shell = subprocess.run([BINARY, "sql", "--url", f"http://127.0.0.1:{fake.server_port}", command], cwd=tmp_path,
                               capture_output=True, text=True, timeout=60, check=False)
        fake.shutdown()
    assert shell.returncode == 1 and "answered with status 200" in shell.stderr and says in shell.stderr


def test_json_keeps_columns_of_one_name(sql):
    assert json.loads(sql("--format", "json", "SELECT 1 AS id, 2 AS id").stdout) == [{"id": 1, "id:2": 2}]


def test_somebody_at_a_terminal(server, sql, tmp_path):
    shell = Terminal(BINARY, "sql", "--url", server.url, HOME=str(tmp_path))
    shell.wait_for("quorate> ")
    shell.type("INSERT INTO person (id, name)\n", "...> ")
    shell.type("VALUES (1, 'a'); BEGIN;\n", "quorate*> ")
    shell.type("UPDATE person SET name = 'b';\n", "1 row changed")
    shell.type("SELECT nope;\n", "no such column")
    shell.wait_for("The transaction goes on without this statement.")
    shell.type("INSERT INTO person (id) VALUES (2), (1);\n", "The transaction goes on without this statement.")
    assert server.rows("SELECT name FROM person") == [["a"]]
    shell.type("COMMIT;\n", "committed")
    assert server.rows("SELECT name FROM person") == [["b"]]
    shell.wait_for("quorate> ")
    shell.type("select name from per\t", "son")
    shell.type(";\n", "│ b    │")
    shell.wait_for("quorate> ")
    shell.type("SELECT (\n", "...> ")
    shell.type("\x03", "quorate> ")
    shell.type(ENDLESS + "\n", "\n")
    shell.type("\x03", "cancelled")
    shell.wait_for("quorate> ")
    # Ctrl and the left arrow once typed a semicolon.
    shell.type("DELETE FROM person\x1b[1;5D\x1b[1;5C WHERE id = 9;\n", "quorate> ")
    assert server.rows("SELECT count(*) FROM person") == [[1]]
    shell.type(".timer on\nSELECT 1;\n", " ms")
    # While a statement runs, the terminal itself takes Ctrl-D.
    shell.wait_for("quorate> ")
    assert shell.end("\x04") == 0
    again = Terminal(BINARY, "sql", "--url", server.url, HOME=str(tmp_path))
    again.wait_for("quorate> ")
    again.type("\x1b[A", "SELECT 1;")
    assert again.end("\n.quit\n") == 0


def test_pasted_tabs_stay_tabs(server, sql, tmp_path):
    shell = Terminal(BINARY, "sql", "--url", server.url, HOME=str(tmp_path))
    shell.wait_for("quorate> ")
    shell.type("INSERT INTO person (name)\n\tVALUES ('x sel\ty');\n", "1 row changed")
    assert server.rows("SELECT name FROM person") == [["x sel\ty"]]
    assert shell.end(".quit\n") == 0


def test_ctrl_z_gives_the_terminal_back(server, tmp_path):
    """Unlike bash, dash does not repair the terminal itself."""
    shell = Terminal("/bin/dash", "-i", HOME=str(tmp_path), PS1="dash$ ")
    shell.wait_for("dash$ ")
    shell.type(f"{BINARY} sql --url {server.url}\r", "quorate> ")
    shell.type("SELECT 6 * ", "6 * ")
    shell.type("\x1a", "dash$ ")
    shell.type("fg\r", "SELECT 6 *")
    shell.type("7;\r", " 42 ")
    shell.wait_for("quorate> ")
    shell.type("\x04", "dash$ ")
    assert shell.end("exit\r") == 0


def test_status(server):
    result = subprocess.run([BINARY, "status", "--url", server.url], capture_output=True, text=True, timeout=60)
    assert result.returncode == 0 and "led by" in result.stdout.splitlines()[0]
    assert [line.split("│")[1].strip() for line in result.stdout.splitlines() if line.startswith("│")] == ["node", "n1", "n2", "n3"]
    result = subprocess.run([BINARY, "status", "--url", server.url, "--json"], capture_output=True, text=True, timeout=60)
    assert json.loads(result.stdout)["cluster_id"]
