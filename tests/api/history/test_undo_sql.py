"""`db diff --undo-sql`, run in `quorate sql` and in the sqlite3 shell. `-s` shows a transcript."""

import json
import signal
import subprocess

import pytest
from test_diff import Database, folder, server, shell  # noqa: F401
from test_undo_parents import BOB_BECOMES_EVE, CASES, EVE, KEYS, NO_CARD, OWNERS
from test_undo_parents import shop as cards

SHOP = [
    "CREATE TABLE item (id INTEGER PRIMARY KEY, stock)",
    "CREATE TABLE sale (id INTEGER PRIMARY KEY AUTOINCREMENT, item REFERENCES item ON DELETE CASCADE, amount)",
    "CREATE INDEX by_item ON sale (item)",
    """CREATE TRIGGER sold AFTER INSERT ON sale
       BEGIN UPDATE item SET stock = stock - new.amount WHERE id = new.item; END""",
    "INSERT INTO item VALUES (1, 100)",
    "INSERT INTO sale (item, amount) VALUES (1, 10), (1, 20)"]
MEMBERS = ["CREATE TABLE member (id INTEGER PRIMARY KEY, mail, visits)",
           "INSERT INTO member VALUES (1, 'a@x', 0), (2, 'b@x', 0), (3, 'c@x', 0)"]
SCHEMA = "SELECT type, name, sql FROM sqlite_master ORDER BY name"


@pytest.fixture
def create(server):  # noqa: F811
    return lambda *sql: Database(server, *sql)


def undo(database, *words):
    return database.run("db", "diff", database.name, "--from", database.start, "--undo-sql", *words)


def run_in(database, script):
    return database.run("sql", "--database", database.name, text=script)


def exported(database, path):
    path.unlink(missing_ok=True)
    database.run("db", "export", database.name, path)
    return path


def test_the_stock_is_not_lowered_twice(create):
    shop = create(*SHOP)
    schema = shop.rows(SCHEMA)
    mistake = shop.write("DELETE FROM sale")
    script = undo(shop, "--to", mistake)
    done = run_in(shop, script.stdout)
    print(shop.run("db", "log", shop.name, "--deleted").stdout, script.stderr, done.stdout, done.stderr, sep="")
    assert shop.rows("SELECT stock, count(*) FROM item, sale") == [[70, 2]] and shop.rows(SCHEMA) == schema
    logged = shop.run("db", "log", shop.name, "--limit", 1).stdout
    assert len(logged) < 1_000 and logged.endswith("sale: 2 inserted\n")
    shop.write("INSERT INTO sale (item, amount) VALUES (1, 5)")
    assert shop.rows("SELECT stock FROM item") == [[65]]
    assert run_in(shop, script.stdout).returncode != 0 and shop.rows("SELECT count(*) FROM sale") == [[3]]


def test_a_later_edit_of_another_column_stays(create):
    club = create(*MEMBERS)
    mistake = club.write("UPDATE member SET mail = 'oops'")
    club.write("UPDATE member SET visits = 7 WHERE id = 2")
    club.execute(undo(club, "--to", mistake).stdout)
    assert club.rows("SELECT mail, visits FROM member") == [["a@x", 0], ["b@x", 7], ["c@x", 0]]


def test_a_partial_reversal_lists_changed_cells_and_reused_keys(create):
    club = create(*MEMBERS)
    mistake = club.write("DELETE FROM member WHERE id = 3", "UPDATE member SET mail = 'oops'")
    club.write("UPDATE member SET mail = 'new@x' WHERE id = 2", "INSERT INTO member (mail) VALUES ('d@x')")
    present = club.rows("SELECT * FROM member")
    refused = run_in(club, undo(club, "--to", mistake).stdout)
    assert "--skip-conflicts" in refused.stderr and club.rows("SELECT * FROM member") == present
    done = run_in(club, undo(club, "--to", mistake, "--skip-conflicts").stdout)
    left = [line for line in done.stdout.splitlines() if "Left:" in line]
    assert len(left) == 2 and "b@x" in done.stdout and "The rest is reversed" in done.stdout
    assert club.rows("SELECT mail FROM member") == [["a@x"], ["new@x"], ["d@x"]]


def undo_for_cards(create, case):
    """Returns the cards' owners afterwards, and what the script has printed."""
    action, mistake, since, _, _ = CASES[case]
    people = create(*cards(action))
    index = people.write(*mistake)
    for statement in since:
        people.write(statement)
    done = run_in(people, undo(people, "--to", index, "--skip-conflicts").stdout)
    assert done.returncode == 0, done.stderr
    return dict(people.rows(OWNERS)), done.stdout


@pytest.mark.parametrize("case", ["cascade", "set null", "set default", "replaced", "swapped under their children"])
def test_no_card_passes_to_a_row_that_has_the_key_of_a_reversed_parent(create, case):
    assert undo_for_cards(create, case)[0] == CASES[case][-1]


@pytest.mark.parametrize("case", ["two transactions", "moved later", "swapped later", "replaced later",
                                  "swapped and back", "replaced by one who stays"])
def test_no_card_passes_to_a_row_that_has_taken_the_key_of_its_parent(create, case):
    assert undo_for_cards(create, case)[0] == CASES[case][-1]


@pytest.mark.parametrize("case", [case for case in KEYS if case != "generated"])
def test_a_parent_that_may_be_another_row_changes_nothing(create, tmp_path, case):
    parent, child, bob, card, eve = KEYS[case]
    people = create(f"CREATE TABLE p (name, {parent})", f"CREATE TABLE c ({child})",
                    f"INSERT INTO p VALUES ('Bob', {bob})", f"INSERT INTO c VALUES ({card})")
    people.write("DELETE FROM c")
    script = undo(people).stdout
    assert "All is reversed" in shell(exported(people, tmp_path / "copy"), script).stdout
    people.write("DELETE FROM p", f"INSERT INTO p VALUES ('Eve', {eve})")
    assert "may be another row" in run_in(people, script).stderr and people.rows("SELECT * FROM c") == []
    assert '"only edited"): rowid=1' in shell(exported(people, tmp_path / "copy"), script).stdout


@pytest.mark.parametrize(("mistake", "words"), [
    ([NO_CARD, BOB_BECOMES_EVE], ["--deleted"]),
    (["UPDATE card SET owner = 1", BOB_BECOMES_EVE], ["--table", "card"])])
def test_a_parent_that_is_not_reversed_must_be_as_before_the_mistake(create, mistake, words):
    people = create(*cards())
    people.write(*mistake)
    owners = people.rows(OWNERS)
    assert "may be another row" in run_in(people, undo(people, *words).stdout).stderr
    assert people.rows(OWNERS) == owners


def test_the_user_says_which_parents_were_only_edited(create):
    people = create(*cards())
    mistake = people.write("DELETE FROM card")
    people.write("UPDATE person SET name = 'Anna' WHERE id = 1", BOB_BECOMES_EVE)
    script = undo(people, "--to", mistake, "--skip-conflicts").stdout
    people.execute(script.replace("_parents WHERE 0;", "_parents WHERE key_0 = 1;"))
    assert people.rows(OWNERS) == [[10, "Anna"]]


def test_a_row_without_a_parent_gets_none_that_is_newer(create, tmp_path):
    people = create("SELECT 1")
    people.execute(";\n".join(["PRAGMA foreign_keys=OFF", "BEGIN TRANSACTION", *cards(),
                               "INSERT INTO card VALUES (30, 3)", "COMMIT;"]))
    people.start = people.write("SELECT 1")
    people.write("DELETE FROM card")
    script = undo(people).stdout
    assert "All is reversed" in shell(exported(people, tmp_path / "copy"), script).stdout
    people.write(EVE)
    assert "may be another row" in shell(exported(people, tmp_path / "copy"), script).stderr


def test_a_changed_row_whose_key_may_have_been_reused_since_is_named(create):
    club = create(*MEMBERS)
    mistake = club.write("UPDATE member SET mail = NULL")
    club.write("DELETE FROM member WHERE id = 3", "INSERT INTO member (visits) VALUES (1)")
    said = run_in(club, undo(club, "--to", mistake).stdout).stdout
    assert 'Note: the last row of "member"' in said.replace('""', '"')


def test_a_table_whose_values_triggers_compute_from_the_mistaken_rows_is_named(create):
    club = create(*MEMBERS, "CREATE TABLE total (members)", """CREATE TRIGGER counting AFTER INSERT ON member
                  BEGIN UPDATE total SET members = (SELECT count(*) FROM member); END""")
    club.write("UPDATE member SET mail = 'oops'")
    assert "Triggers compute" not in undo(club).stderr
    club.write("DELETE FROM member")
    assert "Triggers compute values in total from member" in undo(club).stderr


def test_a_dropped_table_comes_back_with_its_index_trigger_and_counter(create):
    shop = create(*SHOP, *MEMBERS, "INSERT INTO sale VALUES (9, 1, 0)", "DELETE FROM sale WHERE id = 9")
    queries = [SCHEMA, "SELECT * FROM item, sale", "SELECT * FROM sqlite_sequence"]
    before = [shop.rows(sql) for sql in queries]
    mistake = shop.write("DROP TABLE sale")
    shop.write("DELETE FROM member WHERE id > 1")
    shop.execute(undo(shop, "--to", mistake).stdout)
    assert [shop.rows(sql) for sql in queries] == before and shop.rows("SELECT id FROM member") == [[1]]


@pytest.mark.parametrize("index", ["fts5 (mail, content = member)", "fts4 (mail, content=member)", "fts5 (mail)"])
def test_an_index_that_the_application_fills_finds_the_rows_again(create, index):
    club = create(*MEMBERS, f"CREATE VIRTUAL TABLE search USING {index}",
                  "INSERT INTO search (rowid, mail) SELECT id, mail FROM member")
    mistake = club.write("DELETE FROM search WHERE rowid < 3", "DELETE FROM member WHERE id < 3")
    club.write("INSERT INTO member VALUES (4, 'd@x', 0)", "INSERT INTO search (rowid, mail) VALUES (4, 'd@x')")
    club.execute(undo(club, "--to", mistake).stdout)
    assert club.rows("SELECT rowid FROM search WHERE search MATCH 'x'") == [[1], [2], [3], [4]]


def test_rows_that_a_trigger_keeps_out_of_an_index_stay_out(create):
    club = create(MEMBERS[0], "CREATE VIRTUAL TABLE search USING fts5 (mail, content = member)",
                  """CREATE TRIGGER added AFTER INSERT ON member WHEN new.id != 2
                     BEGIN INSERT INTO search (rowid, mail) VALUES (new.id, new.mail); END""",
                  """CREATE TRIGGER gone AFTER DELETE ON member WHEN old.id != 2
                     BEGIN INSERT INTO search (search, rowid, mail) VALUES ('delete', old.id, old.mail); END""",
                  MEMBERS[1])
    club.write("DELETE FROM member")
    club.execute(undo(club).stdout)
    assert club.rows("SELECT rowid FROM search WHERE search MATCH 'x'") == [[1], [3]]


@pytest.mark.parametrize(("index", "adding", "removing", "direct"), [
    ("fts5 (mail, content = member)", "(rowid, mail) VALUES (new.id, new.mail)",
     "INSERT INTO search (search, rowid, mail) VALUES ('delete', old.id, old.mail)",
     "INSERT INTO search (search) VALUES ('delete-all')"),
    ("rtree (id, x, y)", "VALUES (new.id, 0, 0)", "DELETE FROM search WHERE id = old.id", "DELETE FROM search")])
def test_triggers_do_not_stand_in_for_a_direct_write_to_a_virtual_table(create, index, adding, removing, direct):
    club = create(MEMBERS[0], f"CREATE VIRTUAL TABLE search USING {index}",
                  f"CREATE TRIGGER added AFTER INSERT ON member BEGIN INSERT INTO search {adding}; END",
                  f"CREATE TRIGGER gone AFTER DELETE ON member BEGIN {removing}; END", MEMBERS[1])
    club.write("DELETE FROM member WHERE id = 1")
    assert ("what its triggers compute" in undo(club).stderr) == index.startswith("rtree")
    club.write(direct)
    if index.startswith("rtree"):
        assert "search" in undo(club).stderr and undo(club).stdout == ""
    else:
        club.execute(undo(club).stdout)
        assert club.rows("SELECT rowid FROM search WHERE search MATCH 'x'") == [[1], [2], [3]]


def test_an_index_with_its_own_texts_follows_the_rows_as_they_come_back(create):
    notes = create("CREATE TABLE note (name TEXT PRIMARY KEY, body UNIQUE)",
                   "CREATE VIRTUAL TABLE search USING fts5 (body)",
                   """CREATE TRIGGER added AFTER INSERT ON note WHEN new.name != 'draft'
                      BEGIN INSERT INTO search (rowid, body) VALUES (new.rowid, new.body); END""",
                   "CREATE TRIGGER gone AFTER DELETE ON note BEGIN DELETE FROM search WHERE rowid = old.rowid; END",
                   "INSERT INTO note VALUES ('a', 'one'), ('b', 'two')")
    mistake = notes.write("DELETE FROM note")
    notes.write("INSERT INTO note VALUES ('draft', 'two')")
    notes.execute(undo(notes, "--to", mistake, "--skip-conflicts").stdout)
    assert notes.rows("SELECT name FROM search LEFT JOIN note ON note.rowid = search.rowid") == [["a"]]


def test_rows_of_others_in_the_same_commit_are_named_and_can_stay(create):
    club = create(*MEMBERS)
    club.write("INSERT INTO member VALUES (4, 'd@x', 0)", "DELETE FROM member WHERE id < 3")
    assert "deletes the rows that were inserted into member: 1" in undo(club).stderr
    club.execute(undo(club, "--deleted").stdout)
    assert club.rows("SELECT id FROM member") == [[1], [2], [3], [4]]


def test_keys_that_the_mistake_may_have_changed_are_named(create):
    club = create(*MEMBERS)
    club.write("UPDATE member SET id = id - 1")
    assert "has changed keys of member" in undo(club).stderr


def test_values_and_names_stay_data(create, tmp_path):
    table = '"x\'; DROP TABLE member; --"'
    odd = create(*MEMBERS, f"CREATE TABLE {table} (v) -- ;\n",
                 f"INSERT INTO {table} VALUES ('\'\');\n.shell touch {tmp_path}/run\n'), (x'00'), (0.1)",
                 f"INSERT INTO {table} VALUES (char(13, 10))")
    before = shell(exported(odd, tmp_path / "before"), f"SELECT quote(v) FROM {table}").stdout
    odd.write(f"DROP TABLE {table}")
    path = exported(odd, tmp_path / "copy")
    assert shell(path, undo(odd).stdout).returncode == 0
    assert shell(path, f"SELECT quote(v) FROM {table}, member WHERE id = 1").stdout == before
    assert not (tmp_path / "run").exists()


@pytest.fixture
def broken_shop(create, tmp_path):
    """A file after a mistake, and the lines of a script that changes both its rows and its schema."""
    shop = create(*SHOP, *MEMBERS)
    shop.write("DELETE FROM sale", "DROP TABLE member")
    return exported(shop, tmp_path / "broken"), undo(shop).stdout.splitlines(keepends=True)


def test_a_script_that_ends_or_fails_anywhere_does_all_or_nothing(broken_shop, tmp_path):
    broken, lines = broken_shop

    def after(script):
        (tmp_path / "copy").write_bytes(broken.read_bytes())
        shell(tmp_path / "copy", "".join(script))
        return shell(tmp_path / "copy", ".dump").stdout

    nothing, everything = after([]), after(lines)
    assert nothing != everything
    for end in range(len(lines)):
        assert after(lines[:end]) == nothing, end
        if not lines[end].startswith(" "):
            assert after([*lines[:end], "ROLLBACK;\n", *lines[end:]]) in (nothing, everything), end


def test_a_shell_that_is_killed_before_the_commit_leaves_the_triggers(broken_shop):
    broken, lines = broken_shop
    before = shell(broken, ".dump").stdout
    with subprocess.Popen(["sqlite3", broken], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as running:
        running.stdin.write("PRAGMA cache_size = 1;\n" + "".join(lines[:-1]) + "'' WHERE 0;\n.print reached\n")
        running.stdin.flush()
        assert "reached\n" in running.stdout
        running.send_signal(signal.SIGKILL)
    assert shell(broken, ".dump").stdout == before


def test_a_locked_database_is_waited_for_once(broken_shop):
    """Only the first wait is shortened, so another would never end."""
    broken, lines = broken_shop
    script = "".join(lines).replace("30000", "1", 1).replace("30000", "9999999")
    assert "locked" in shell(broken, f"BEGIN IMMEDIATE;\n.connection 1\n.open {broken}\n{script}").stderr


def test_what_cannot_be_reversed_is_refused_or_left(create):
    club = create(*MEMBERS, *SHOP)
    club.write("DELETE FROM sale", "ALTER TABLE member DROP visits")
    refused = undo(club)
    assert refused.stdout == "" and "member" in refused.stderr and "--skip-conflicts" in refused.stderr
    assert "Left:" in run_in(club, undo(club, "--skip-conflicts").stdout).stdout
    assert club.rows("SELECT count(*) FROM sale") == [[2]]
    for options in ("skip_conflicts=true", "undo_sql=true&limit=1"):
        assert club.get(f"diff?from={club.start}&{options}").status_code == 400, options


def test_a_commit_of_several_transactions_is_undone_only_if_it_is_narrowed(create, server):  # noqa: F811
    club = create(*MEMBERS, "CREATE TABLE visit (n)")
    lines = [{"statements": [{"sql": sql}]} for sql in ("DELETE FROM member", *["INSERT INTO visit VALUES (1)"] * 9)]
    for _ in range(20):
        response = server.post_raw(f"/db/{club.name}/v1/transactions", "\n".join(map(json.dumps, lines)),
                                   "application/x-ndjson")
        first, second = (json.loads(line)["index"] for line in response.text.splitlines()[:2])
        if first == second:
            break
        club.write(MEMBERS[1])
    words = ("db", "diff", club.name, "--from", first - 1, "--to", first, "--undo-sql")
    whole = club.run(*words)
    assert whole.returncode != 0 and "several clients" in whole.stderr and not whole.stdout
    visits = club.rows("SELECT count(*) FROM visit")
    club.execute(club.run(*words, "--table", "member").stdout)
    assert club.rows("SELECT count(*) FROM member") == [[3]] and club.rows("SELECT count(*) FROM visit") == visits
