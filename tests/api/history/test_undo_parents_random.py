"""Random schemas with foreign keys, and transactions that reuse keys. Each row has a tag that no other row ever gets,
so the tests know which row is which. QUORATE_UNDO_PARENT_SEEDS sets the number of schemas."""

import contextlib
import dataclasses
import itertools
import json
import os
import random
import sqlite3
from typing import Any

import pytest

from conftest import Server
from undoing import drop_all, must_undo, record_all, undo, write

SEEDS = range(int(os.environ.get("QUORATE_UNDO_PARENT_SEEDS", "10")))
ROUNDS = 80
# How a table begins and ends, the columns that others refer to, and their few values.
KINDS = [
    ("a INTEGER PRIMARY KEY, b", ")", "a", "1234"),
    ("a TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, b", ")", "a", ["'x'", "'X'", "'y'", "'Y'", "'1'", "'2'"]),
    ("a INT, b TEXT", ", PRIMARY KEY (b, a)) WITHOUT ROWID", "ba", "12"),
    ("a INTEGER PRIMARY KEY, b REAL UNIQUE", ")", "b", "1234"),
    ("a UNIQUE, b", ")", "a", ["1", "1.0", "'1'", "2", "3"]),
]
ACTIONS = ["CASCADE", "CASCADE", "SET NULL", "SET DEFAULT", "NO ACTION"]


@dataclasses.dataclass
class Table:
    name: str
    key: str
    values: Any
    sql: str = ""
    columns: list[str] = dataclasses.field(default_factory=lambda: ["tag", "a", "b", "note"])
    references: list[tuple[list[str], "Table"]] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class Row:
    table: str
    # As SQL literals.
    values: tuple[str, ...]
    # For each foreign key: its values, and the tag of the parent.
    references: tuple[str, ...]
    parents: tuple[int | None, ...]


State = dict[int, Row]


def random_schema(chance: random.Random) -> list[Table]:
    tables: list[Table] = []
    for number in range(chance.randint(2, 3)):
        head, tail, key, values = chance.choice(KINDS)
        table = Table(f"t{number}", key, values)
        tables.append(table)
        columns, keys = "", ""
        for place in range(chance.randint(min(number, 1), 2)):
            parent = chance.choice(tables)
            names = [f"r{place}{column}" for column in parent.key]
            table.references.append((names, parent))
            table.columns += names
            columns += "".join(f", {name} {chance.choice(['', '', 'TEXT', 'INT'])}" for name in names)
            keys += (f", FOREIGN KEY ({', '.join(names)}) REFERENCES {parent.name} ({', '.join(parent.key)}) ON DELETE "
                     f"{chance.choice(ACTIONS)} ON UPDATE {chance.choice(ACTIONS)} DEFERRABLE INITIALLY DEFERRED")
        table.sql = f"CREATE TABLE {table.name} (tag, {head}, note{columns}{keys}{tail}"
        if "PRIMARY" not in head + tail:
            table.columns.append("rowid")
    return tables


def random_statements(chance: random.Random, tables: list[Table], tag: int) -> list[str]:
    table = chance.choice(tables)
    one, other, key = chance.choice(table.values), chance.choice(table.values), chance.choice(table.key)
    links = {name: f"(SELECT {column} FROM {parent.name} ORDER BY tag * {mix} % 7, tag LIMIT 1)"
             for names, parent in table.references for mix in [chance.randint(1, 6)]
             for name, column in zip(names, parent.key, strict=True)}
    row = {"tag": str(tag), "a": one, "b": other, **links}
    into = f"INTO {table.name} ({', '.join(row)}) VALUES ({', '.join(row.values())})"
    update, where = f"UPDATE OR IGNORE {table.name} SET", f"WHERE {key} = {one}"
    moves = ", ".join(f"{name} = {value}" for name, value in links.items()) or "note = 0"
    return chance.choice([
        [f"INSERT OR IGNORE {into}"], [f"INSERT OR IGNORE {into}"], [f"REPLACE {into}"], [f"REPLACE {into}"],
        [f"DELETE FROM {table.name} {where}"], [f"{update} note = {tag} {where}"], [f"{update} {moves} {where}"],
        [f"{update} {key} = {other} {where}"],
        [f"{update} {key} = {new} WHERE {key} = {old}" for old, new in ((one, 99), (other, one), (99, other))]])


def state_sql(tables: list[Table]) -> str:
    selects = []
    for table in tables:
        values = ", ".join(f"quote({column})" for column in table.columns)
        references = ", ".join(" || ',' || ".join(f"quote({name})" for name in names) for names, _ in table.references)
        parents = ", ".join(
            f"(SELECT p.tag FROM {parent.name} p WHERE " +
            " AND ".join(f"p.{column} = +t.{name}" for name, column in zip(names, parent.key, strict=True)) + ")"
            for names, parent in table.references)
        selects.append(f"SELECT tag, '{table.name}', '' || json_array(json_array({values}), json_array({references}), "
                       f"json_array({parents})) FROM {table.name} t")
    return " UNION ALL ".join(selects)


def to_state(rows: Any) -> State:
    return {tag: Row(table, *map(tuple, json.loads(lists))) for tag, table, lists in rows}


def values_in(state: State, tag: int) -> tuple[str, ...] | None:
    return state[tag].values if tag in state else None


def wrong_parents(before: State, after: State, now: State, undone: State) -> list[tuple[int, int]]:
    """A restored row must have the parent that it had before, and any other row the one that it has now. If neither the
    transaction nor the undo wrote a reference, the undo reverses only what the transaction did to its meaning."""
    wrong = []
    for tag, row in undone.items():
        for place, parent in enumerate(row.parents):
            if all(tag in each and each[tag].references[place] == row.references[place]
                   for each in (before, after, now)):
                was, became = before[tag].parents[place], after[tag].parents[place]
                is_untouched = row.values == values_in(now, tag)
                allowed = {was, now[tag].parents[place]} if is_untouched or was == became else {was}
            else:
                allowed = {(now if row.values == values_in(now, tag) else before)[tag].parents[place]}
            if parent not in allowed:
                wrong.append((tag, place))
    return wrong


def expected_undo(tables: list[Table], before: State, after: State, now: State) -> State | None:
    """Returns the state after an undo, as SQLite here finds it, or None if there may be a conflict."""
    changed = {tag for tag in before | after if values_in(before, tag) != values_in(after, tag)}
    if any(after.get(tag) != now.get(tag) for tag in changed):
        return None
    rows = {tag: row for tag, row in now.items() if tag not in changed} | {
        tag: row for tag, row in before.items() if tag in changed}
    with contextlib.closing(sqlite3.connect(":memory:")) as local:
        local.executescript(";".join(table.sql for table in tables))
        columns = {table.name: ", ".join(table.columns) for table in tables}
        try:
            for row in rows.values():
                local.execute(f"INSERT INTO {row.table} ({columns[row.table]}) VALUES ({', '.join(row.values)})")
        except sqlite3.IntegrityError:
            return None
        undone = to_state(local.execute(state_sql(tables)))
    return undone if all(undone[tag].parents == row.parents for tag, row in rows.items()) else None


def may_be_uncertain(undone: dict[int, int], target: int) -> bool:
    """Whether a step from the target on has undone an older one. `undone` maps the places of undos to their targets."""
    return any(place >= target > older for place, older in undone.items())


def undo_and_check(server: Server, tables: list[Table], step: tuple[str, State, State], now: State,
                   skips: bool, may_doubt: bool) -> tuple[str | None, State]:
    transaction, before, after = step
    expected = expected_undo(tables, before, after, now)
    response = undo(server, transaction, skip_conflicts=skips, trust_keys=may_doubt and expected is not None)
    assert response.status_code in ({200} if skips else {200, 409}), response.text
    report, undone = response.json(), to_state(server.rows(state_sql(tables)))
    context = ([table.sql for table in tables], before, after, now, undone, report)
    assert wrong_parents(before, after, now, undone) == [], context
    assert all(values_in(undone, tag) in (values_in(now, tag), values_in(before, tag)) for tag in now | undone), context
    assert response.ok or undone == now
    if expected is not None:
        assert report["conflicts"] == [] and undone == expected, context
    return report.get("transaction_id"), undone


@pytest.mark.parametrize("seed", SEEDS)
def test_every_row_keeps_its_parent(server: Server, seed: int) -> None:
    chance, tags = random.Random(seed), itertools.count(1)
    tables = random_schema(chance)
    drop_all(record_all(server))
    write(server, *(table.sql for table in tables))
    steps: list[tuple[str, State, State]] = []
    now: State = {}
    undone: dict[int, int] = {}
    for _ in range(ROUNDS):
        if len(steps) > 3 and chance.random() < 0.4:
            target = chance.choice(range(len(steps))[-6:])
            transaction, state = undo_and_check(server, tables, steps[target], now, chance.random() < 0.6,
                                                may_be_uncertain(undone, target))
            undone |= {len(steps): target} if state != now else {}
        else:
            sql = [each for _ in range(chance.randint(1, 3)) for each in random_statements(chance, tables, next(tags))]
            response = server.write(*({"sql": each, "allow_no_rows": True} for each in sql))
            assert response.status_code in (200, 422), response.text
            transaction, state = response.json().get("transaction_id"), to_state(server.rows(state_sql(tables)))
        if state != now:
            assert transaction
            steps.append((transaction, now, state))
            now = state
        # SQLite only counts violations, so it lets some transactions leave an orphan. No undo brings that back.
        if any(parent is None and "NULL" not in reference
               for row in now.values() for reference, parent in zip(row.references, row.parents, strict=True)):
            break
    assert steps
    for transaction, before, _ in reversed(steps):
        must_undo(server, transaction)
        assert to_state(server.rows(state_sql(tables))) == before


# The second test has four levels of rows that mostly look alike. Which row is which is known only here.
LEVELS = 4
Place = tuple[int, int]


@dataclasses.dataclass(frozen=True)
class Life:
    tag: int
    up: int | None
    note: int


# By level and key.
World = dict[Place, Life]


def parent_tag(world: World, place: Place) -> int | None:
    up = world[place].up
    return None if up is None else world[place[0] - 1, up].tag


def looks(world: World) -> list[list[Any]]:
    return sorted([*place, life.up, life.note] for place, life in world.items())


class Model:
    def __init__(self, server: Server, chance: random.Random) -> None:
        self.server, self.chance, self.tags = server, chance, itertools.count(1)
        self.now: World = {}
        self.steps: list[tuple[str, World, World]] = []
        self.undone: dict[int, int] = {}
        # The rows that were deleted at a place with these values, under this parent.
        self.deleted: dict[tuple[Any, ...], list[int]] = {}

    def rows(self) -> list[list[Any]]:
        selects = (f"SELECT {n}, id, up, note FROM l{n}" for n in range(LEVELS))
        return sorted(self.server.rows(" UNION ALL ".join(selects)))

    def change(self, world: World, place: Place) -> list[str]:
        """Changes the world, and returns the statements that do the same."""
        level, note = place[0], self.chance.choice([0, 0, 0, 1])
        if place not in world:
            ups = [each for above, each in world if above == level - 1] if level else [None]
            if not ups:
                return []
            return self.insert(world, place, self.chance.choice(ups), note if level else self.chance.randint(0, 2))
        if self.chance.random() < 0.5:
            return self.update(world, place, int(not world[place].note))
        return self.delete(world, place)

    def insert(self, world: World, place: Place, up: int | None, note: int) -> list[str]:
        world[place] = Life(next(self.tags), up, note)
        return [f"INSERT INTO l{place[0]} VALUES ({place[1]}, {up or 'NULL'}, {note})"]

    def update(self, world: World, place: Place, note: int) -> list[str]:
        world[place] = dataclasses.replace(world[place], note=note)
        return [f"UPDATE l{place[0]} SET note = {note} WHERE id = {place[1]}"]

    def delete(self, world: World, place: Place) -> list[str]:
        level, key = place
        del world[place]
        for below, each in sorted(world):
            if below > level and (below - 1, world[below, each].up) not in world:
                del world[below, each]
        return [f"DELETE FROM l{level} WHERE id = {key}"]

    def write(self) -> None:
        world, first = dict(self.now), self.chance.randrange(LEVELS)
        sql = self.change(world, (first, self.chance.choice([1, 1, 1, 2])))
        for level in range(self.chance.choice([0, first + 1, LEVELS]), LEVELS):
            sql += [] if (level, 1) in world else self.change(world, (level, 1))
        if sql:
            self.commit(sql, world)

    def reuse(self) -> None:
        """Deletes a row, and then a successor that was updated to its values. Undoes both deletions, in any order."""
        place, life = self.chance.choice(sorted(self.now.items()))
        first, world = len(self.steps), dict(self.now)
        self.commit(self.delete(world, place), world)
        world = dict(self.now)
        sql = self.insert(world, place, life.up, 3 + len(self.steps))
        for level in range(place[0] + 1, LEVELS):
            sql += [] if (level, 1) in world else self.change(world, (level, 1))
        self.commit(sql, world)
        world = dict(self.now)
        self.commit(self.update(world, place, life.note), world)
        world = dict(self.now)
        self.commit(self.delete(world, place), world)
        for target in self.chance.sample([first, len(self.steps) - 1], 2):
            self.undo(target)

    def commit(self, sql: list[str], world: World) -> None:
        self.note_deleted(world)
        known = {life.tag for life in self.now.values()}
        for place, life in sorted(world.items()):
            earlier = self.deleted.get((place, life.up, life.note, parent_tag(world, place)))
            if life.tag not in known and earlier:
                world[place] = dataclasses.replace(life, tag=earlier[-1])
        self.arrive(write(self.server, *sql), world)

    def note_deleted(self, world: World) -> None:
        for place, life in self.now.items():
            if place not in world or world[place].tag != life.tag:
                self.deleted.setdefault((place, life.up, life.note, parent_tag(self.now, place)), []).append(life.tag)

    def arrive(self, transaction: str, world: World) -> None:
        assert self.rows() == looks(world)
        if world != self.now:
            self.steps.append((transaction, self.now, world))
        self.now = world

    def undo(self, target: int, is_in_turn: bool = False) -> None:
        transaction, before, after = step = self.steps[target]
        report = must_undo(self.server, transaction, skip_conflicts=True)
        world = dict(self.now)
        done = [(int(each["table"][1:]), each["key"]["id"]) for each in report["changes"]]
        for place in done:
            assert world.pop(place, None) == after.get(place), (step, self.now, report)
            world |= {place: before[place]} if place in before else {}
        for place, life in world.items():
            # A row whose reference neither the transaction nor its undo wrote stays with the parent that it has.
            is_restored = place in done and (place not in after or after[place].tag != life.tag)
            assert parent_tag(world, place) == parent_tag(before if is_restored else self.now, place), (step, self.now)
        if any(each["reason"] == "uncertain" for each in report["conflicts"]):
            assert not is_in_turn and may_be_uncertain(self.undone, target), (step, report)
        else:
            assert self.now != after or world == before, (step, report)
        self.undone |= {len(self.steps): target} if world != self.now else {}
        self.note_deleted(world)
        self.arrive(report["transaction_id"], world)


@pytest.mark.parametrize("seed", SEEDS)
def test_no_row_is_taken_for_one_that_looks_like_it(server: Server, seed: int) -> None:
    chance = random.Random(seed)
    drop_all(record_all(server))
    write(server, *(f"CREATE TABLE l{n} (id INTEGER PRIMARY KEY, up" +
                    (f" REFERENCES l{n - 1} ON DELETE CASCADE" if n else "") + ", note)" for n in range(LEVELS)))
    model = Model(server, chance)
    while len(model.steps) < ROUNDS * 2 / 3:
        if len(model.steps) > 3 and chance.random() < 0.4:
            model.undo(chance.choice(range(len(model.steps))[chance.choice([0, -6]):]))
        elif model.now and chance.random() < 0.2:
            model.reuse()
        else:
            model.write()
    for step in reversed(range(len(model.steps))):
        model.undo(step, is_in_turn=True)
    assert model.now == {}
