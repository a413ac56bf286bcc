"""After a random mistake and later writes, `--undo-sql` gives what a copy has that got only the later writes."""

import collections
import contextlib
import os
import random
import sqlite3

import pytest
import random_blog
from diffs import Place, backed_up_node
from random_blog import connect, read_state, rows_changed

from tests.harness.commands import run

SEEDS = range(int(os.environ.get("QUORATE_TEST_DIFF_SEEDS", "4")))
MISTAKES = 8


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with backed_up_node(tmp_path_factory.mktemp("node")) as started:
        yield started


def copy_of(database, path=":memory:"):
    copy = connect(path)
    database.backup(copy)
    return copy


def write_later(live, oracle, chance, count):
    """Returns whether a write has done something else because of the mistake, and whether one was a deletion."""
    depends, has_deleted, reuses_keys = False, False, chance.random() < 0.5
    for _ in range(count):
        with contextlib.suppress(sqlite3.OperationalError):
            sql = random_blog.write(live, chance, reuses_keys)
            # A member who is deleted, and added with the same address, counts as the same one.
            sql = sql.replace(", 'm", ", 'n") if has_deleted and "INTO member" in sql else sql
            has_deleted |= sql.startswith("DELETE")
            # A row that comes and goes leaves no trace, but in the copy, an earlier row would have its key.
            if (depends and sql.startswith("DELETE")) or not rows_changed(live, sql):
                continue
            if "INTO tag" not in sql and "VALUES (NULL" in sql:
                # The application has given the key to its user, so the copy gets the same one.
                key = live.execute("SELECT last_insert_rowid()").fetchone()[0]
                sql = sql.replace("VALUES (NULL", f"VALUES ({key}")
            print("later:", sql)
            depends |= rows_changed(oracle, sql) != 1
    return depends, has_deleted


def run_script(live, script, path, chance):
    """Returns the resulting database, the error, and the notes and conflicts that the shell has printed."""
    result = copy_of(live, path)
    done = run("sqlite3", "-cmd", f"PRAGMA foreign_keys = {chance.randrange(2)}", path, input=script, status=None)
    lines = done.stdout.splitlines()
    beginnings = ("Note: the last row", "Conflict:", "Left:")
    return result, done.stderr, [line for line in lines if line.startswith(beginnings)]


def check_index(database):
    (definition,) = database.execute("SELECT sql FROM sqlite_master WHERE name = 'search'").fetchone()
    if "fts4" in definition:
        database.execute("INSERT INTO search (search) VALUES ('integrity-check')")
    else:
        database.execute("INSERT INTO search (search, rank) VALUES ('integrity-check', 1)")


def check_outcome(scripts, live, oracle, depends, path, chance):
    present, wanted = read_state(live), read_state(oracle)
    result, error, said = run_script(live, scripts[0], path, chance)
    with contextlib.closing(result):
        if not error:
            assert read_state(result) == wanted or said
            check_index(result)
            return "exact" if read_state(result) == wanted else "noted"
        assert read_state(result) == present and "Nothing was reversed: in " in error and said

    result, error, said = run_script(live, scripts[1], path, chance)
    with contextlib.closing(result):
        partial = read_state(result)
        if error:
            assert partial == present and "has to be written first" in error
            return "refused"
        assert any(line.startswith("Left:") for line in said)
        assert (partial["schema"], partial["triggers"]) == (wanted["schema"], wanted["triggers"])
        assert not result.execute("PRAGMA foreign_key_check").fetchall()
        check_index(result)
        for table in ("post", "tag", "letter") if not depends else ():
            assert not (present.get(table, collections.Counter()) & wanted[table]) - partial[table], table
    return "partial"


@pytest.mark.parametrize("seed", SEEDS)
def test_random_mistakes(node, tmp_path, seed):
    chance, outcomes = random.Random(seed), collections.Counter()
    original = connect(":memory:")
    original.executescript(random_blog.schema(chance))
    for _ in range(150):
        rows_changed(original, random_blog.write(original, chance).replace("DELETE FROM m", "SELECT 1 FROM m"))
    with contextlib.closing(Place(node, tmp_path, f"blog{seed}", "volume")) as place:
        place.host.start()
        for _ in range(MISTAKES):
            with contextlib.closing(copy_of(original, place.path)) as application:
                start, mistake = place.index(), random_blog.mistake(original, chance)
                changed = [rows_changed(application, sql) for sql in mistake.split(";")]
                mistaken = copy_of(application)
            words = ["diff", *place.file, "--from", start, "--undo-sql"]
            scripts = [place.run(*words, *more).stdout for more in ([], ["--skip-conflicts"])]
            print(mistake, changed)
            for count in (0, 1, 2, 4, 8, 16):
                print(f"{count} later writes")
                live, oracle = copy_of(mistaken), copy_of(original)
                depends, has_deleted = write_later(live, oracle, chance, count)
                # Without a deletion, parents have only been edited.
                accepted = f"_parents WHERE {int(count > 0 and not has_deleted)};"
                chosen = [script.replace("_parents WHERE 0;", accepted) for script in scripts]
                outcome = check_outcome(chosen, live, oracle, depends, tmp_path / "copy.db", chance)
                assert outcome == "exact" or count > 0
                outcomes[outcome] += 1
    print(outcomes)
    assert outcomes["exact"] > 2 * MISTAKES
