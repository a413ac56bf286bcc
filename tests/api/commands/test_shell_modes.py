"""The dot commands that users of the sqlite3 shell know, and the lines that errors name."""

import csv
import io
import os
import subprocess

import pytest
from conftest import BINARY

from tests.harness.commands import quorate

ROWS = """(1, 'Zoë, "x"', 1.5), (22, NULL, -3), (333, 'it''s', NULL), (4, '', 0)"""
TABLE = "CREATE TABLE shown (id, name, amount)"
QUERY = "SELECT * FROM shown;\n"


def run(server, *arguments, **options):
    return quorate("sql", "--url", server.url, *arguments, status=None, **options)


def output(server, script, **options):
    done = run(server, input=script, **options)
    assert done.returncode == 0, done.stderr
    return done.stdout


def in_sqlite3(script):
    script = f"{TABLE}; INSERT INTO shown VALUES {ROWS};\n{script}"
    command = ["sqlite3", "-bail", "-init", os.devnull]
    return subprocess.run(command, input=script, capture_output=True, text=True, timeout=60, check=True).stdout


@pytest.fixture
def db(server, make_table):
    make_table(TABLE, "shown")
    server.must_write(f"INSERT INTO shown VALUES {ROWS}")
    return server


@pytest.mark.parametrize("commands", [
    ".mode list", ".headers on\n.mode list", ".mode tabs", ".mode tabs\n.header yes", ".mode quote",
    ".head 1\n.mode quote", ".mode list\n.nullvalue (none)", ".mode list\n.separator ;", ".mode list\n.separator ' | '",
    '.mode list\n.separator "\\t" ";\\n"', ".separator ;\n.mode list", ".mode quote\n.separator ;",
    ".mode list\n.headers on\nSELECT 1 WHERE 0;", '.mode list\n.print "a  b" c;', ".mode list\n.bail on",
])
def test_the_output_is_that_of_sqlite3(db, commands):
    assert output(db, f"{commands}\n{QUERY}") == in_sqlite3(f"{commands}\n{QUERY}")


@pytest.mark.parametrize("commands", [
    ".mode column", ".headers off\n.mode col", ".mode column\n.width 6 -12", ".mode markdown",
    ".mode markdown\n.width 7", ".mode column\n.nullvalue ?",
])
def test_columns_are_aligned_as_by_sqlite3(db, commands):
    """Its later releases align numbers to the right, so these are texts."""
    script = f"{commands}\nSELECT 'n' || id AS id, name FROM shown;\n"
    assert output(db, script) == in_sqlite3(script)


@pytest.mark.parametrize(("commands", "separator"), [
    (".headers on", ","), (".headers off", ","), (".headers on\n.separator ;\n.nullvalue NULL", ";"),
    (".headers off\n.separator t", "t"),
])
def test_csv_has_the_cells_of_sqlite3(db, commands, separator):
    script = f".mode csv\n{commands}\n{QUERY}"
    ours, theirs = (list(csv.reader(io.StringIO(text), delimiter=separator))
                    for text in (output(db, script), in_sqlite3(script)))
    assert ours == theirs and len(ours) >= 4


def test_a_box_is_the_usual_table(db):
    assert output(db, f".headers on\n.mode box\n{QUERY}") == output(db, QUERY)
    shown = output(db, ".mode box\n.width 5 -9\n.nullvalue -\nSELECT id, name FROM shown WHERE id = 22;")
    assert shown.splitlines()[3] == "│    22 │         - │"
    assert output(db, ".mode\n.mode mark\n.mode") == "current output mode: table\ncurrent output mode: markdown\n"


def test_text_stays_in_its_cell_of_markdown(db):
    shown = run(db, "--format", "markdown", "SELECT 'a|b' || char(10) || '\\|' AS c").stdout
    assert shown.splitlines()[2:] == ["| a\\|b⏎\\\\\\| |"]


@pytest.mark.parametrize("mode", ["list", "tabs", "quote", "column", "markdown"])
def test_a_terminal_gets_no_stored_controls(db, mode):
    screen, device = os.openpty()
    query = ".headers on\nSELECT 'TITLE' || char(27, 7, 155) AS \"a\x1b\""
    subprocess.run([BINARY, "sql", "--url", db.url, "--format", mode, query], stdout=device, timeout=60, check=True)
    shown = os.read(screen, 65536).decode()
    os.close(screen)
    os.close(device)
    assert shown and not set(shown) & set("\x1b\x07\x9b")


def test_listings(db, make_table):
    make_table("CREATE TABLE {} (a)", "other[1]")
    assert output(db, ".tables SH%\n.tab other[_]\n.tables none\n.databases") == "shown\nother[1]\nmain\n"
    assert output(db, ".schema sh%") == in_sqlite3(".schema sh%")
    assert output(db, ".indices shown") == output(db, ".indexes shown;")


def test_files(db, tmp_path):
    script = ".mode list\n.once one.txt\nSELECT 1;\nSELECT 2;\n"
    assert output(db, script, cwd=tmp_path) == "2\n" and (tmp_path / "one.txt").read_text() == "1\n"
    (tmp_path / "both.csv").write_text("a,b|c\nx,y|3\n")
    output(db, ".separator |\n.import both.csv piped\n.import --csv both.csv commas\n", cwd=tmp_path,
           env={"XDG_STATE_HOME": str(tmp_path)})
    assert db.rows("SELECT * FROM piped, commas") == [["x,y", 3, "x", "y|3"]]


def test_exit(db, tmp_path):
    (tmp_path / "inner.sql").write_text(".exit 3\n")
    for script, status in ((".exit", 0), (".q", 0), (".exit 3", 3), (".read inner.sql", 3)):
        done = run(db, input=f"{script}\nDELETE FROM shown;\n", cwd=tmp_path)
        assert (done.returncode, done.stderr) == (status, "")
    assert db.rows("SELECT count(*) FROM shown") == [[4]]


@pytest.mark.parametrize(("script", "words"), [
    (".mode html", "no mode html. Use one of: table,"), (".mode c", "no mode c"), (".headers maybe", ".headers on|off"),
    (".width 5 x", "not x"), (".width 99999999", "from -1000 to 1000"), (".mode csv\n.separator ab", "one character"),
    (".separator", "Usage"), (".bail off", "always stops"), (".exit x", "Usage"), (".t", "no command .t."),
    (".backup a.db", "quorate db export"), (".once |less", "Usage"),
])
def test_mistakes(db, script, words):
    done = run(db, input=script)
    assert done.returncode == 1 and words in done.stderr


@pytest.mark.parametrize(("script", "start"), [
    (".read bad.sql", "bad.sql: line 3: no such column"), (".read outer.sql", "bad.sql: line 3: no such column"),
    (".read latin.sql", "latin.sql: Line 2 is not UTF-8"), (".import twice.csv once", "twice.csv: Line 3: UNIQUE"),
    (".import latin.sql once", "latin.sql: Line 2 is not UTF-8"),
    (".read absent.sql", "line 5: Cannot read absent.sql"),
    (".import absent.csv once", "Cannot read absent.csv"), (".import twice.csv", "line 5: Usage"),
])
def test_an_error_names_one_line_and_its_file(db, make_table, tmp_path, script, start):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY)", "once")
    (tmp_path / "bad.sql").write_text("\n\nSELECT nope;\n")
    (tmp_path / "outer.sql").write_text(".read bad.sql\n")
    (tmp_path / "latin.sql").write_bytes("id\nAndré\n".encode("latin-1"))
    (tmp_path / "twice.csv").write_text("id\n1\n1\n")
    done = run(db, input="\n" * 4 + script, cwd=tmp_path, env={"XDG_STATE_HOME": str(tmp_path)})
    assert done.returncode == 1 and done.stderr.startswith("quorate: " + start)
    assert done.stderr.lower().count("line ") <= 1
