"""What `quorate sql` reads and writes: encodings, formats, files, dumps, the pager and its question."""

import csv
import fcntl
import io
import json
import os
import signal
import sqlite3
import struct
import subprocess
import termios

import pytest
from conftest import BINARY
from terminal import Terminal

from tests.harness.commands import quorate

NUMBERS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {}) SELECT {} FROM n;"


def run(server, *arguments, **options):
    done = quorate("sql", "--url", server.url, *arguments, status=None, text=False, **options)
    done.stdout, done.stderr = done.stdout.decode(), done.stderr.decode(errors="replace")
    return done


def terminal(server, home, **environment):
    shell = Terminal(BINARY, "sql", "--url", server.url, HOME=str(home), **environment)
    shell.wait_for("quorate> ")
    return shell


def test_sql_in_another_encoding_is_named_and_nothing_of_it_runs(server, table, tmp_path):
    path = tmp_path / "script.sql"
    script = f"INSERT INTO {table} (value) VALUES ('a');\nINSERT INTO {table} (value) VALUES ('Zoë €');\n"
    path.write_bytes(script.encode("cp1252"))
    with path.open() as file:
        refusals = [run(server, stdin=file), run(server, f".read {path}")]
    refusals.append(run(server, script.splitlines()[1].encode("cp1252")))
    refusals.append(run(server, input=script.splitlines()[1].encode("cp1252")))
    refusals.append(run(server, input=script.encode("utf-16-le")))
    for refusal in refusals:
        assert refusal.returncode == 1 and "--encoding windows-1252" in refusal.stderr
    assert server.rows(f"SELECT value FROM {table}") == []
    assert run(server, "--encoding", "windows-1252", input=path.read_bytes()).returncode == 0
    assert run(server, f".read --encoding cp1252 {path}").returncode == 0
    assert run(server, "--encoding", "utf-16", input=script.encode("utf-16")).returncode == 0
    assert server.rows(f"SELECT value FROM {table}") == [["a"], ["Zoë €"]] * 3


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_every_line_end_ends_a_comment(server, end):
    script = "\ufeff-- it's a comment\n.mode json\nSELECT -- one more\n'a\nb' AS t;\nSELECT nope;\n".replace("\n", end)
    done = run(server, input=script.encode())
    assert json.loads(done.stdout) == [{"t": "a\rb" if end == "\r" else "a\nb"}]
    assert done.stderr.startswith("quorate: line 6: ")
    done = run(server, input=b".mode json\nSELECT 'a\r\nb' AS t;\n")
    assert json.loads(done.stdout) == [{"t": "a\r\nb"}]


def test_a_signal_ends_the_wait_for_input(server):
    command = [BINARY, "sql", "--url", server.url, "--format", "line"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as shell:
        os.write(shell.stdin.fileno(), b"SELECT 1 AS a;\n")
        assert shell.stdout.readline() == b"a = 1\n"
        shell.terminate()
        assert shell.wait(30) == -signal.SIGTERM


def test_line_mode(server):
    done = run(server, ".mode line\nSELECT 1 AS id, 'a' || char(10) || 'b' AS name UNION ALL SELECT 2, NULL")
    assert done.stdout == "  id = 1\nname = a\n       b\n\n  id = 2\nname = NULL\n"


def test_infinity_is_exported_as_by_the_api(server):
    assert run(server, "--format", "csv", "SELECT 9e999 AS a, -9e999 AS b").stdout == "a,b\nInfinity,-Infinity\n"


def test_exports_have_no_limit(server, tmp_path):
    query = NUMBERS.format(100_001, "i")
    assert run(server, "--format", "csv", query).stdout.split() == ["i", *map(str, range(1, 100_002))]
    done = run(server, f".mode json\n.output '{tmp_path}/all rows.json'\n{query}\n.output\nSELECT 1 WHERE 0;")
    assert done.stdout == "[]\n" and len(json.loads((tmp_path / "all rows.json").read_text())) == 100_001
    assert "csv, json and line" in run(server, query).stderr


def test_an_export_that_fails_says_so(server, tmp_path):
    done = run(server, "--format", "json", NUMBERS.format(50_000, "iif(i < 50000, i, json('{'))"))
    assert done.returncode == 1 and "malformed JSON" in done.stderr and "incomplete" in done.stderr
    assert not done.stdout.endswith("]\n")
    for path, cause in (("/dev/full", "No space left"), (tmp_path / "absent" / "file", "No such file")):
        done = run(server, f".output {path}\nSELECT 1;")
        assert done.returncode == 1 and cause in done.stderr


def test_a_body_that_is_too_large_was_not_applied(make_server):
    server = make_server("--max-body-bytes", "20KiB")
    done = run(server, f"CREATE TABLE t AS SELECT '{'x' * 30_000}'")
    assert done.returncode == 1 and "larger than" in done.stderr and "may have been" not in done.stderr


def test_exported_text_is_no_formula(server):
    query = "VALUES ('=HYPERLINK(\"x\")', ' @SUM(1)', '-2+3', '-5', -5, 'a;=1')"
    done = run(server, "--format", "csv", "--formulas", "escape", query)
    assert list(csv.reader(io.StringIO(done.stdout)))[1][:5] == ['\'=HYPERLINK("x")', "' @SUM(1)", "'-2+3", "-5", "-5"]
    assert done.stdout.endswith(',"a;=1"\n') and "3 texts" in done.stderr
    exact = run(server, "--format", "csv", query)
    assert exact.stdout.splitlines()[1] == '"=HYPERLINK(""x"")", @SUM(1),-2+3,-5,-5,a;=1' and exact.stderr == ""


def test_a_terminal_gets_no_stored_controls(make_server):
    server, table = make_server(), "t"
    text = "a\x1b]0;TITLE\x07 \x9b31m \u202e \x7f"
    server.must_write("CREATE TABLE t (value)", {"sql": "INSERT INTO t VALUES (?)", "params": [text]})
    server.put("/v1/users/noted", {"role": "admin", "password": "a password"}).raise_for_status()
    token = server.post("/v1/tokens", {"user": "noted", "note": text}, auth=("noted", "a password")).json()["token"]
    commands = [["sql", "--format", each, f"SELECT value FROM {table}"] for each in ("table", "csv", "json", "line")]
    for command in [*commands, ["sql", f".dump {table}"], ["token", "list"]]:
        screen, device = os.openpty()
        subprocess.run([BINARY, *command, "--url", server.url], stdout=device, timeout=60, check=True,
                       env={"QUORATE_TOKEN": token})
        shown = os.read(screen, 65536).decode()
        os.close(screen)
        os.close(device)
        assert ("TITLE" in shown or b"TITLE".hex() in shown) and not set(shown) & set("\x1b\x07\x9b\u202e\x7f"), command


def test_indexes(server, make_table):
    make_table("CREATE TABLE {} (a TEXT PRIMARY KEY, b, c)", "listed")
    server.must_write("CREATE UNIQUE INDEX by_b ON listed (b DESC, lower(c)) WHERE b > 0")
    assert run(server, "--format", "csv", ".indexes LISTED").stdout.splitlines() == [
        "table,index,columns,kind",
        'listed,by_b,"b DESC, (expression)","unique, partial"',
        "listed,sqlite_autoindex_listed_1,a,primary key",
    ]
    assert "There is no table absent" in run(server, ".indexes absent").stderr


def test_a_dump_gives_sqlite_the_same_database(make_server, tmp_path):
    script = """
        CREATE TABLE "a ""b" (id INTEGER PRIMARY KEY AUTOINCREMENT, v, twice AS (id * 2));
        INSERT INTO "a ""b" (v) VALUES (NULL), (1.0), (0.1 + 0.2), (1e300), (-9e999), (-9223372036854775808), (x''),
          (x'00ff'), ('007'), ('it''s' || char(13, 10) || '.quit'), ('\\r' || char(13)), (CAST(x'610062' AS TEXT)),
          (CAST(x'ff' AS TEXT)), ('日本'), ('gone');
        DELETE FROM "a ""b" WHERE v = 'gone';
        CREATE TABLE pair (k TEXT PRIMARY KEY, n REAL) WITHOUT ROWID;
        CREATE INDEX by_n ON pair (n);
        INSERT INTO pair VALUES ('1', 2);
        CREATE TRIGGER more AFTER INSERT ON pair BEGIN UPDATE pair SET n = n + 1; END;
        CREATE VIEW keys AS SELECT k FROM pair;
        CREATE VIRTUAL TABLE words USING fts5(body);
        INSERT INTO words VALUES ('the leader');
    """ + "".join(f"CREATE TABLE t{i} (a); INSERT INTO t{i} VALUES ({i});" for i in range(510))
    server = make_server()
    server.post_raw("/v1/scripts", script.encode(), "application/sql").raise_for_status()
    assert run(server, f".output {tmp_path}/dump.sql\n.dump").returncode == 0
    loaded, wanted = sqlite3.connect(":memory:"), sqlite3.connect(":memory:")
    loaded.executescript((tmp_path / "dump.sql").read_text() + "PRAGMA writable_schema = RESET;")
    wanted.executescript(script)
    loaded.text_factory = wanted.text_factory = bytes
    for query in ('SELECT *, typeof(v) FROM "a ""b"', "SELECT * FROM pair, keys, t0, t509, sqlite_sequence",
                  "SELECT * FROM words('leader')", "SELECT type, name, sql FROM sqlite_schema ORDER BY name"):
        assert loaded.execute(query).fetchall() == wanted.execute(query).fetchall() != []
    part = run(server, ".dump PAIR").stdout
    assert "by_n" in part and "TRIGGER more" in part and "words" not in part and "sqlite_sequence" not in part
    assert "There is no table absent" in run(server, ".dump absent").stderr


def test_a_change_of_every_row_is_asked_about(server, table, tmp_path):
    server.must_write(f"INSERT INTO {table} (id) VALUES (1), (2)")
    shell = terminal(server, tmp_path)
    for sql, answer in ((f"DELETE FROM {table} /* WHERE */;", "\n"),
                        (f"UPDATE {table} SET value = (SELECT 'WHERE' WHERE 1);", "\x03")):
        shell.type(sql + "\n", "[y/N] ")
        shell.type(answer, "Nothing was changed.")
        shell.wait_for("quorate> ")
    assert server.rows(f"SELECT value FROM {table}") == [[None], [None]]
    shell.type(f"DELETE FROM {table} WHERE id = 1;\n", "1 row changed")
    shell.type(f"DELETE FROM {table};\n", "[y/N] ")
    shell.type("SELECT 'pasted';\n", "[y/N] ")
    shell.type("y\n", "1 row changed")
    assert shell.end(".quit\n") == 0


def test_long_results_go_through_the_pager(server, tmp_path):
    shell = terminal(server, tmp_path, QUORATE_PAGER="head -n 3 | sed s/^/paged:/")
    fcntl.ioctl(shell.screen, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
    shell.type(".mode csv\nSELECT 6 * 7 AS a;\n", "a\r\n42\r\n")
    # Leaving the pager ends the query.
    shell.type(NUMBERS.format(10**12, "i") + "\n", "paged:2")
    shell.wait_for("quorate> ")
    shell.type(".pager off\n" + NUMBERS.format(30, "i") + "\n", "29\r\n30\r\n")
    assert shell.end(".quit\n") == 0
