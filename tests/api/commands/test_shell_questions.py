"""At a terminal, the shell asks before it destroys data, and names what else is affected."""

import subprocess

import pytest
from conftest import BINARY
from terminal import Terminal

ALL_ENGINES = True


@pytest.fixture
def db(server):
    server.must_write(*(f"DROP TABLE IF EXISTS {name}" for name in ("note", "card", '"Person"')))
    server.must_write(
        'CREATE TABLE "Person" (id INTEGER PRIMARY KEY, name TEXT)',
        'CREATE TABLE card (id INTEGER PRIMARY KEY, owner INTEGER REFERENCES "Person" ON DELETE CASCADE)',
        "CREATE TABLE note (card INTEGER REFERENCES card ON DELETE SET NULL, body TEXT)",
        "INSERT INTO \"Person\" VALUES (1, 'a'), (2, 'b')", "INSERT INTO card VALUES (1, 1)",
        "INSERT INTO note VALUES (1, 'c')")
    return server


@pytest.fixture
def shell(db, tmp_path):
    terminal = Terminal(BINARY, "sql", "--url", db.url, HOME=str(tmp_path))
    terminal.wait_for("quorate> ")
    yield terminal
    assert terminal.end(".quit\n") == 0


def decline(shell, sql, *lines):
    shell.type(sql + "\n", "\n".join(lines).replace("\n", "\r\n") + " [y/N] ")
    shell.type("n\n", "Nothing was changed.")
    shell.wait_for("quorate> ")


def runs_unasked(shell, sql):
    shell.type(f"{sql} SELECT 6 * 7;\n", " 42 ")
    shell.wait_for("quorate> ")


def test_dropping_a_table(db, shell):
    decline(shell, '/* tidy */ drop table if exists "Person";', "has 2 rows.",
            f"card refers to {name(db)} (ON DELETE CASCADE).", f"Drop {name(db)}, with all rows?")
    assert db.rows('SELECT count(*) FROM "Person"') == [[2]]
    shell.type("DROP TABLE NOTE;\n", "Drop note, with all rows? [y/N] ")
    shell.type("y\n", "quorate> ")
    assert db.get("/v1/tables/note").status_code == 404
    runs_unasked(shell, "DROP TABLE IF EXISTS note;")


def name(server):
    return '"Person"' if server.ENGINE == "postgres" else "Person"


def test_a_delete_names_its_cascade(db, shell):
    decline(shell, 'WITH w AS (SELECT 1 FROM note) DELETE FROM "Person";', "has 2 rows.",
            f"card loses its rows that refer to {name(db)} (ON DELETE CASCADE).",
            "note changes its rows that refer to card (ON DELETE SET NULL).",
            "This DELETE has no WHERE. Apply it to every row?")
    assert db.rows("SELECT card FROM note") == [[1]]


def test_dropping_a_column(db, shell):
    for sql in ("ALTER TABLE note DROP COLUMN body;", "ALTER TABLE note DROP body;"):
        decline(shell, sql, "note has 1 row.", "Drop body from note, with all values?")
    runs_unasked(shell, "ALTER TABLE note ALTER COLUMN body DROP NOT NULL;")
    runs_unasked(shell, "CREATE INDEX i ON note (body); DROP INDEX i;")
    assert db.rows("SELECT body FROM note") == [["c"]]


def test_the_forms_of_each_engine(db, shell):
    if db.ENGINE != "postgres":
        decline(shell, "DROP TABLE main.[NOTE];", "note has 1 row.", "Drop note, with all rows?")
        return
    db.must_write("CREATE VIEW cards AS SELECT id FROM card")
    decline(shell, "DROP TABLE public.card CASCADE;", "card has 1 row.", "cards is dropped too (a view of card).",
            "note loses its foreign key to card.", "Drop card, with all rows?")
    db.must_write("DROP VIEW cards")
    decline(shell, "DROP TABLE note, card;", "note has 1 row.", "card has 1 row.", "Drop note, card, with all rows?")
    decline(shell, 'TRUNCATE "Person" CASCADE;', 'card is emptied too (it refers to "Person").',
            "note is emptied too (it refers to card).", 'Delete all rows of "Person"?')
    decline(shell, "ALTER TABLE note ADD c numeric(4, 2), DROP body;", "Drop body from note, with all values?")
    decline(shell, "DROP SCHEMA public CASCADE;", "with their data. Run it?")


def test_what_can_be_rolled_back_is_not_asked_about(db, shell):
    shell.type("BEGIN; DROP TABLE note; ROLLBACK;\n", "rolled back")
    shell.wait_for("quorate> ")
    assert db.rows("SELECT body FROM note") == [["c"]]


def test_scripts_are_not_asked(db, shell, tmp_path):
    (tmp_path / "drop.sql").write_text("DROP TABLE note;\n")
    shell.type(f".read {tmp_path}/drop.sql\nSELECT 6 * 7;\n", " 42 ")
    shell.wait_for("quorate> ")
    command = [BINARY, "sql", "--url", db.url]
    subprocess.run(command, input=b"DROP TABLE card;", timeout=60, check=True)
    assert Terminal(*command, 'DROP TABLE "Person"').end("") == 0
    assert db.get("/v1/tables").json()["tables"] == []
