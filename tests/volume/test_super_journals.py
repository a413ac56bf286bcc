"""A transaction over several databases is cut off before each of its changes. The next owner has another path."""

import json
import pathlib

import pytest
from ownership import kill_and_release
from volumes import quorate

from tests.harness.preloading import library_of

# Leaves one directory for each instant of the commit, and a last one in which it is complete.
CUT_COMMITS = """
import itertools, os, sqlite3, sys
first, mode = sys.argv[1:]
def commit(number):
    os.mkdir(f"cut{number}")
    connection = sqlite3.connect(first.format(number), isolation_level=None)
    for name in "main", "a", "b":
        if name != "main":
            connection.execute(f"ATTACH 'cut{number}/{name}.db' AS {name}")
        connection.executescript(f"PRAGMA {name}.journal_mode = {mode}; CREATE TABLE {name}.t (v)")
    connection.execute("BEGIN")
    for name in "main", "a", "b":
        connection.execute(f"INSERT INTO {name}.t VALUES (zeroblob(3000)), (zeroblob(3000))")
    os.putenv("DIE_AT_CHANGE", str(number))
    connection.execute("COMMIT")
for number in itertools.count(1):
    if not os.fork():
        commit(number)
        os._exit(0)
    if os.wait()[1] == 0:
        break
os.fsync(os.open(".", os.O_RDONLY))
"""
COUNT_ROWS = """
import glob, json, os, sqlite3, sys
os.chdir(sys.argv[1])
def count(path):
    assert not os.path.exists(path + "-journal") or os.listxattr(path + "-journal") == []
    connection = sqlite3.connect(path)
    assert connection.execute("PRAGMA integrity_check").fetchall() == [("ok",)], path
    return connection.execute("SELECT count(*) FROM t").fetchone()[0]
cuts = range(1, len(glob.glob("cut*")) + 1)
print(json.dumps([[count(path) for path in sorted(glob.glob(f"cut{number}/*.db"))] for number in cuts]))
"""


@pytest.mark.parametrize(("place", "mode"), [("local", "delete"), ("replicated", "persist"), ("outside", "truncate")])
def test_each_database_is_sound_wherever_it_is_opened(cluster, name, host, tmp_path, place, mode):
    first = host("--local", "local*")
    path = {"local": "cut{}/local.db", "replicated": "cut{}/first.db", "outside": tmp_path / "{}.db"}[place]
    killer = library_of(pathlib.Path(__file__).with_name("die_at_change.c"))
    first.python(CUT_COMMITS, path, mode, LD_PRELOAD=str(killer))
    quorate(cluster, "volume", "export", name, tmp_path / "export")
    kill_and_release(cluster, first)
    first.close()
    for super_journal in tmp_path.glob("*-mj*"):
        super_journal.unlink()  # with its machine
    second = host()
    found = json.loads(second.python(COUNT_ROWS, second.path))
    assert json.loads(second.python(COUNT_ROWS, tmp_path / "export")) == found
    assert len(found) > 30 and set(found[0]) == {0} and set(found[-1]) == {2}
    if place != "outside":
        assert found == sorted(found) and all(len(set(counts)) == 1 for counts in found), found
