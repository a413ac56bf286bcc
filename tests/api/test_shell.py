"""`quorate sql` and `quorate status`."""

import csv
import io
import json
import subprocess

import pytest

from conftest import BINARY
from terminal import Terminal

ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n;"


@pytest.fixture
def sql(server, make_table):
    make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, name TEXT, photo BLOB)", "person")

    def run(*arguments, script=None):
        return subprocess.run([BINARY, "sql", "--url", server.url, *arguments], input=script, capture_output=True, text=True,
                              timeout=60)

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
    assert result.returncode == 1 and "UNIQUE" in result.stderr and "0 rows before that" in result.stderr
    path.write_text('when,what\n1,""\n2,\n')
    assert sql(f".import {path} diary").returncode == 0
    assert server.rows('SELECT "when", what FROM diary') == [["1", ""], ["2", None]]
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


def test_json_keeps_columns_of_one_name(sql):
    assert json.loads(sql("--format", "json", "SELECT 1 AS id, 2 AS id").stdout) == [{"id": 1, "id:2": 2}]


def test_somebody_at_a_terminal(server, sql, tmp_path):
    shell = Terminal(BINARY, "sql", "--url", server.url, HOME=str(tmp_path))
    shell.wait_for("quorate> ")
    shell.type("INSERT INTO person (id, name)\n", "...> ")
    shell.type("VALUES (1, 'a'); BEGIN;\n", "quorate*> ")
    shell.type("UPDATE person SET name = 'b';\n", "1 row changed")
    shell.type("SELECT nope;\n", "no such column")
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


def test_status(server):
    result = subprocess.run([BINARY, "status", "--url", server.url], capture_output=True, text=True, timeout=60)
    assert result.returncode == 0 and "led by" in result.stdout.splitlines()[0]
    assert [line.split("│")[1].strip() for line in result.stdout.splitlines() if line.startswith("│")] == ["node", "n1", "n2", "n3"]
    result = subprocess.run([BINARY, "status", "--url", server.url, "--json"], capture_output=True, text=True, timeout=60)
    assert json.loads(result.stdout)["cluster_id"]
