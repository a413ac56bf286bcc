"""The scripts of `db diff` work in a sqlite3 shell that distrusts schemas, and refuses strings in double quotes."""

import contextlib
import re
import sqlite3

import pytest
from test_diff import folder, server, shell  # noqa: F401
from test_undo_sql import MEMBERS, create, exported, undo  # noqa: F401

# The defaults of the shells 3.42 and 3.43. With them, Debian 12's shell refuses the same statements.
STRICT = "".join(f".dbconfig {setting}\n"
                 for setting in ("defensive on", "trusted_schema off", "dqs_ddl off", "dqs_dml off"))
FOUND = "SELECT rowid FROM search WHERE search MATCH 'x'"


def rows(path, sql):
    """Python's SQLite accepts strings in double quotes, as an application that has them does."""
    with contextlib.closing(sqlite3.connect(path)) as connection, connection:
        return connection.execute(sql).fetchall()


def restored(create, *sql):  # noqa: F811
    """Only a dump can define something with strings in double quotes."""
    database = create("SELECT 1")
    database.execute(";\n".join(["BEGIN TRANSACTION", *sql, "COMMIT;"]))
    database.start = database.write("SELECT 1")
    return database


def run_strictly(path, script):
    done = shell(path, STRICT + script.stdout)
    assert (script.returncode, done.returncode, done.stderr) == (0, 0, ""), script.stderr


def triggers(adding, removing, when=""):
    return [f"CREATE TRIGGER added AFTER INSERT ON member {when} BEGIN INSERT INTO search {adding}; END",
            f"CREATE TRIGGER gone AFTER DELETE ON member BEGIN {removing}; END"]


R_TREE = ["CREATE VIRTUAL TABLE search USING rtree (id, x, y)",
          *triggers("VALUES (new.id, 0, 0)", "DELETE FROM search WHERE id = old.id")]


@pytest.mark.parametrize("module", ["fts5 (mail)", "fts4 (mail)", "fts5 (mail, content = member)"])
@pytest.mark.parametrize("mistake", ["DELETE FROM search WHERE rowid < 3", "DROP TABLE search"])
def test_a_full_text_table_comes_back(create, tmp_path, module, mistake):  # noqa: F811
    club = create(*MEMBERS, f"CREATE VIRTUAL TABLE search USING {module}",
                  "INSERT INTO search (rowid, mail) SELECT id, mail FROM member")
    club.write(mistake)
    path = exported(club, tmp_path / "copy")
    run_strictly(path, undo(club))
    assert rows(path, FOUND) == [(1,), (2,), (3,)]


def test_triggers_write_to_an_r_tree(create, tmp_path):  # noqa: F811
    club = create(MEMBERS[0], *R_TREE, MEMBERS[1])
    club.write("DELETE FROM member WHERE id < 3")
    path = exported(club, tmp_path / "copy")
    run_strictly(path, undo(club))
    assert rows(path, "SELECT id FROM search JOIN member USING (id) ORDER BY id") == [(1,), (2,), (3,)]


def test_the_schema_of_a_database_without_virtual_tables_stays_distrusted(create):  # noqa: F811
    club = create(*MEMBERS)
    club.write("DELETE FROM member")
    assert "INSERT" in undo(club).stdout and "trusted_schema" not in undo(club).stdout


@pytest.mark.parametrize(("module", "removing"), [
    ("fts5 (mail, content = member)",
     'INSERT INTO "search" ("search", rowid, "mail") VALUES ("delete", old."id", "old"."mail")'),
    ("fts4 (mail)", 'DELETE FROM "search" WHERE "docid" = old.id AND "mail" != "none"')])
def test_triggers_with_such_strings_keep_their_index_and_their_text(create, tmp_path, module, removing):  # noqa: F811
    club = restored(create, MEMBERS[0], f"CREATE VIRTUAL TABLE search USING {module}",
                    *triggers('(rowid, "mail") VALUES (new.id, new.mail)', removing, 'WHEN new."mail" != "mail"'))
    club.start = club.write(MEMBERS[1])
    club.write("DELETE FROM member WHERE id < 3", "INSERT INTO member VALUES (4, 'd@x', 0)")
    path = exported(club, tmp_path / "copy")
    schema = "SELECT sql FROM sqlite_master ORDER BY name"
    before = rows(path, schema)
    run_strictly(path, undo(club))
    assert (rows(path, FOUND), rows(path, schema)) == ([(1,), (2,), (3,)], before)
    club.execute(undo(club).stdout)
    assert club.rows(FOUND) == [[1], [2], [3]]


# In each, <word> is a string. All other double quotes are those of names.
TICKETS = [
    'CREATE TABLE "ticket" ("id" INTEGER PRIMARY KEY, "s" "TEXT" DEFAULT "new" CHECK (s IN (<new>, <it\'s>)), -- "s"\n'
    '  "label" AS ("upper"("S") || <!>), n CHECK (CAST("n" AS "INT") < 9 AND "ticket"."n" != <nine> COLLATE "NOCASE"),'
    '  CONSTRAINT "plain" CHECK ("label" != <> AND "rowid" > 0), UNIQUE ("s", "n"))',
    'CREATE UNIQUE INDEX "open" ON "ticket" ("n", replace("label", <!>, <?>)) WHERE "s" IN (<new>, <old>)',
    'CREATE INDEX "renamed" ON "ticket" (+<former> DESC, "s")']


def spelled(quote):
    def literal(text):
        return quote + text.replace(quote, quote * 2) + quote
    return [re.sub(r"<([\w'!?]*)>", lambda word: literal(word[1]), sql).replace('+"', '"') for sql in TICKETS]


@pytest.mark.parametrize("mistake", ["DROP TABLE ticket", "DROP INDEX open"])
def test_dropped_tables_and_indexes_get_single_quotes(create, tmp_path, mistake):  # noqa: F811
    desk = restored(create, *spelled('"'), "INSERT INTO ticket (s, n) VALUES ('new', 1), ('it''s', 1)")
    desk.write(mistake)
    path = exported(desk, tmp_path / "copy")
    run_strictly(path, undo(desk))
    expected = spelled("'") if "TABLE" in mistake else [spelled('"')[0], spelled("'")[1], spelled('"')[2]]
    assert sorted(rows(path, "SELECT sql FROM sqlite_master WHERE sql NOTNULL")) == sorted(zip(expected))
    assert rows(path, "SELECT label FROM ticket ORDER BY id") == [("NEW!",), ("IT'S!",)]
    with pytest.raises(sqlite3.IntegrityError):
        rows(path, "INSERT INTO ticket (s, n) VALUES ('other', 2)")


def test_the_application_may_have_created_such_a_table_again(create, tmp_path):  # noqa: F811
    desk = restored(create, *spelled('"'), "INSERT INTO ticket (n) VALUES (1)")
    desk.write("DROP TABLE ticket")
    path = exported(desk, tmp_path / "copy")
    for sql in spelled('"'):
        rows(path, sql)
    run_strictly(path, undo(desk))
    assert rows(path, "SELECT s, n FROM ticket") == [("new", 1)]
