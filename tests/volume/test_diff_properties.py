"""On random schemas, the log and the diff are complete, and the reversing SQL does all or nothing."""

import base64
import collections
import contextlib
import itertools
import os
import pickle
import random
import sqlite3
import subprocess
import sys

import pytest
import random_rows
from diffs import Place, backed_up_node
from random_rows import connect, exact, quoted, read_rows
from volumes import PATIENCE_S

SEEDS = range(int(os.environ.get("QUORATE_TEST_DIFF_SEEDS", "4")))
COUNTS = ("inserted", "changed", "deleted")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with backed_up_node(tmp_path_factory.mktemp("node")) as started:
        yield started


def differences(before, after):
    return collections.Counter((key[0], before.get(key), after.get(key))
                               for key in before | after if before.get(key) != after.get(key))


def expected_counts(before, after):
    return collections.Counter((table, "inserted" if was is None else "deleted" if now is None else "changed")
                               for table, was, now in differences(before, after).elements())


def counts_in(tables):
    return collections.Counter((table["name"], what) for table in tables for what in COUNTS for _ in range(table[what]))


def decoded(value):
    if not isinstance(value, dict):
        return value
    return float(value["real"]) if "real" in value else base64.b64decode(value["base64"])


def check_diff(place, earlier, later):
    lines = place.lines("diff", *place.file, "--from", earlier[0], "--to", later[0], "--limit", 10**6)
    tables = {line["name"]: line for line in lines if line["type"] == "table"}
    assert counts_in(tables.values()) == expected_counts(earlier[1], later[1])

    def row(line, state):
        return line[state] and exact(tables[line["table"]]["columns"], map(decoded, line[state]))

    shown = [(line["table"], row(line, "before"), row(line, "after")) for line in lines if line["type"] == "row"]
    assert collections.Counter(shown) == differences(earlier[1], later[1])


def check_reversal(place, earlier, later, copy, chance):
    done = place.run("diff", *place.file, "--from", earlier[0], "--to", later[0], "--undo-sql", check=False)
    if done.returncode != 0:
        assert "may have renumbered its rows" in done.stderr and not done.stdout
        return
    sql = done.stdout
    assert sql.replace("\n", "").isprintable()

    def check_refused(database):
        rows = read_rows(database)
        with pytest.raises(sqlite3.IntegrityError, match="Nothing was reversed: in "):
            database.executescript(sql)
        assert not database.in_transaction and read_rows(database) == rows

    with contextlib.closing(connect(copy)) as database, contextlib.closing(connect(f"{copy}-2")) as written:
        database.backup(written)
        table = chance.choice([table for table, _, now in differences(earlier[1], later[1]) if now is not None])
        written.execute(f"UPDATE {quoted(table)} SET a = randomblob(9), b = randomblob(9), c = randomblob(9)")
        check_refused(written)
        database.executescript(sql)
        assert read_rows(database) == earlier[1]
        check_refused(database)


@pytest.mark.parametrize("seed", SEEDS)
def test_random_schema(node, tmp_path, seed):
    chance = random.Random(seed)
    mode = [None, "wal", "delete", chance.choice(["persist", "truncate", "wal"])][seed % 4]
    pragmas = (f"PRAGMA page_size = {chance.choice([512, 1024, 4096, 65536])}; PRAGMA auto_vacuum = {seed % 3};"
               f"PRAGMA encoding = '{['UTF-16be', 'UTF-8', 'UTF-16le', 'UTF-8', 'UTF-8'][seed % 5]}';"
               f"PRAGMA journal_mode = {mode}; PRAGMA synchronous = {chance.randrange(3)}") if mode else ""
    with contextlib.closing(Place(node, tmp_path, f"seed{seed}", "volume" if mode else "mount")) as place:
        place.host.start()
        subprocess.run([sys.executable, random_rows.__file__, place.path, str(seed), place.url, tmp_path, pragmas],
                       check=True, timeout=4 * PATIENCE_S)
    states = pickle.loads((tmp_path / "states").read_bytes())

    commits = place.lines("log", "--to", states[-1][0])
    assert not [commit for commit in commits if "cannot be read" in commit["text"]]
    for (first, before), (last, after) in itertools.pairwise(states):
        tables = [table for commit in commits if first < commit["index"] <= last for table in commit["tables"]]
        assert counts_in(tables) == expected_counts(before, after), (first, last)
    for first, last in (sorted(chance.sample(range(len(states)), 2)), (1, -1)):
        check_diff(place, states[first], states[last])
    check_reversal(place, chance.choice(states[3:7]), states[-1], tmp_path / "last.db", chance)
