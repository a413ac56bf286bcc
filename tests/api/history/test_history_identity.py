"""A user sees the past of the tables that they may read now, and of no others, whatever became of the names.

QUORATE_IDENTITY_SEEDS raises the number of random histories.
"""

import collections
import dataclasses
import os
import random
import re
from collections.abc import Iterator
from typing import Any

import pytest
import requests
from conftest import Server, assert_problem
from feeds import bearer, insert_many, keep_history, live, new_token, require_logins, set_user, stream
from shape_client import Shape

Json = dict[str, Any]
NAMES = ("a", "b", "c", "d")
KEYS = (1, 2, 3)
CREATE = "CREATE TABLE {} (id INTEGER PRIMARY KEY, v)"
SEEDS = range(int(os.environ.get("QUORATE_IDENTITY_SEEDS", "2")))


def values_in(text: object) -> set[str]:
    return set(re.findall(r"value\d+", str(text)))


@dataclasses.dataclass(eq=False)
class Table:
    rows: dict[int, str] = dataclasses.field(default_factory=dict)
    # All that it has ever had.
    values: set[str] = dataclasses.field(default_factory=set)

    def copy(self) -> "Table":
        return Table(dict(self.rows), set(self.rows.values()))


@dataclasses.dataclass
class Change:
    table: Table
    name: str
    key: int
    before: str | None
    after: str | None
    transaction: str = ""


class World:
    """Changes a server at random, and remembers which table each recorded change was of."""

    def __init__(self, server: Server, seed: int) -> None:
        self.server, self.random = server, random.Random(seed)
        self.tables = {name: Table() for name in NAMES}
        self.recorded = list(NAMES[:3] if seed % 2 else (*NAMES, "spare"))
        self.new_names: set[str] = set()
        server.must_write(*map(CREATE.format, NAMES))
        self.start = keep_history(server, **({"tables": self.recorded} if seed % 2 else {}))["index"]
        self.changes: list[Change] = []
        self.moments: dict[int, dict[str, Table]] = {}
        self.shapes: list[Json] = []
        self.written = 0

    def note(self, name: str, key: int, value: str | None) -> None:
        table = self.tables[name]
        if name in self.recorded:
            self.changes.append(Change(table, name, key, table.rows.get(key), value))
        table.rows.pop(key, None)
        if value is not None:
            table.rows[key] = value
            table.values.add(value)

    def write_row(self, name: str) -> Iterator[str]:
        key = self.random.choice(KEYS)
        self.written += 1
        is_deleted = key in self.tables[name].rows and self.random.random() < 0.2
        self.note(name, key, None if is_deleted else f"value{self.written}")
        yield (f"DELETE FROM {name} WHERE id = {key}" if is_deleted else
               f"INSERT INTO {name} VALUES ({key}, 'value{self.written}') ON CONFLICT DO UPDATE SET v = excluded.v")

    def rename(self, name: str, to: str) -> Iterator[str]:
        self.tables[to] = self.tables.pop(name)
        if name in self.recorded or name in self.new_names:
            self.new_names.add(to)
        yield f"ALTER TABLE {name} RENAME TO {to.upper() if self.random.random() < 0.2 else to}"

    def create(self, name: str) -> Iterator[str]:
        self.tables[name] = Table()
        yield CREATE.format(name)

    def drop(self, name: str) -> Iterator[str]:
        del self.tables[name]
        yield f"DROP TABLE {name}"

    def step(self) -> Iterator[str]:
        one, other = self.random.sample(NAMES, 2)
        kind = self.random.choices(("row", "swap", "move", "drop", "rebuild", "undone"), (24, 4, 1, 1, 1, 1))[0]
        if kind == "swap":
            for name, to in ((one, "spare"), (other, one), ("spare", other)):
                yield from self.rename(name, to)
                if self.random.random() < 0.3:
                    yield from self.write_row(to)
        elif kind in ("move", "drop"):
            yield from self.drop(other)
            if kind == "move":
                yield from self.rename(one, other)
            yield from self.create(one if kind == "move" else other)
        elif kind == "rebuild":
            yield from self.create("spare")
            for key, value in sorted(self.tables[one].rows.items()):
                self.note("spare", key, value)
            yield f"INSERT INTO spare SELECT * FROM {one}"
            yield from self.drop(one)
            yield from self.rename("spare", one)
        elif kind == "undone":
            if other in self.recorded or other in self.new_names:
                self.new_names.add(one)
            yield from ("SAVEPOINT s", f"DROP TABLE {one}", f"ALTER TABLE {other} RENAME TO {one}", "ROLLBACK TO s")
        yield from self.write_row(one)

    def run(self, transactions: int) -> None:
        for _ in range(transactions):
            self.commit(sql for _ in range(self.random.randint(1, 3)) for sql in self.step())
            if self.random.random() < 0.4:
                self.begin_shape(self.random.choice(NAMES[:3]))
        # No definition follows these changes, so shapes and undo can show them.
        for name in NAMES[:3]:
            self.begin_shape(name)
            self.commit(self.write_row(name))

    def commit(self, statements: Iterator[str]) -> None:
        first = len(self.changes)
        receipt = self.server.must_write(*statements)
        self.recorded += self.new_names & self.tables.keys()
        self.new_names.clear()
        for change in self.changes[first:]:
            change.transaction = receipt["transaction_id"]
        self.moments[receipt["index"]] = self.copy_tables()

    def begin_shape(self, name: str) -> None:
        shape = Shape(self.server, name).synced()
        self.shapes.append({**shape.parameters, **shape.position})

    def copy_tables(self) -> dict[str, Table]:
        return {name: table.copy() for name, table in self.tables.items()}


class Reader:
    """A user with random rights, and what the world says that they may see."""

    def __init__(self, world: World) -> None:
        self.world, self.server = world, world.server
        self.names = set(world.random.sample(NAMES, world.random.randint(1, 3)))
        self.is_by_name = world.random.random() < 0.5
        if self.is_by_name:
            set_user(self.server, "reader", role="none", tables=dict.fromkeys(self.names, "write"))
        else:
            set_user(self.server, "reader", role="write", tables=dict.fromkeys(set(NAMES) - self.names, "none"))
        self.headers = bearer(new_token(self.server, "reader"))
        tables = [world.tables[name] for name in self.names]
        self.values = set().union(*(table.values for table in tables))
        self.changes = [change for change in world.changes if change.table in tables]

    def call(self, path: str, method: str = "GET", body: Json | None = None, **params: Any) -> requests.Response:
        response = requests.request(method, self.server.url + path, params=params, json=body, headers=self.headers,
                                    timeout=60)
        assert response.status_code < 500, response.text
        assert values_in(response.text) <= self.values, (path, params, body)
        return response

    def check_events(self, events: list[Json], changes: list[Change]) -> None:
        found = [(event["transaction_id"], change["table"].lower(), change["key"]["id"],
                  change["before"] and change["before"]["v"], change["after"] and change["after"]["v"])
                 for event in events for change in event.get("changes", [])]
        assert found == [(change.transaction, change.name, change.key, change.before, change.after)
                         for change in changes]

    def check_feed(self, name: str | None) -> None:
        """It has all that the user may see, up to the first withheld row of a table that they were given by name."""
        followed = [change for change in self.world.changes if name in (None, change.name)]
        shown = [change for change in followed if change in self.changes]
        lost = [change for change in followed if self.is_by_name and change.name in self.names and change not in shown]
        if lost:
            end = [change.transaction for change in followed].index(lost[0].transaction)
            shown = [change for change in followed[:end] if change in self.changes]
        tables = {"tables": name} if name else {}
        response = self.call("/v1/changes", after=self.world.start, limit=1000, **tables)
        self.check_events(response.json().get("events", []), shown)
        if response.ok:
            response = self.call("/v1/changes", after=response.json()["next"], **tables)
        assert response.status_code == (410 if lost else 200)
        with stream(self.server, self.headers, after=self.world.start, **tables) as events:
            self.check_events(events.until("error" if lost else "progress"), shown)

    def check_feeds(self) -> None:
        self.check_feed(None)
        for name in self.world.recorded[:3]:
            if name in self.names:
                self.check_feed(name)
            else:
                assert self.call("/v1/changes", after=self.world.start, tables=name).status_code == 403

    def check_timeline(self) -> None:
        found: collections.Counter[tuple[str, str]] = collections.Counter()
        for each in self.call("/v1/history/transactions", limit=1000).json()["transactions"]:
            for table in each["tables"]:
                rows = table["inserted"] + table["updated"] + table["deleted"]
                found[each["transaction_id"], table["table"].lower()] += rows
        assert +found == collections.Counter((change.transaction, change.name) for change in self.changes)

    def check_table(self, name: str) -> None:
        table, is_shown = self.world.tables[name], name in self.names and name in self.world.recorded
        for key in KEYS:
            response = self.call(f"/v1/tables/{name}/rows/{key}/versions")
            assert response.ok == is_shown
            last = {c.transaction: c.after for c in self.changes if c.table is table and c.key == key and is_shown}
            found = {each["transaction_id"]: each["after"]["v"] for each in response.json().get("versions", [])
                     if each["after"]}
            assert found == {transaction: value for transaction, value in last.items() if value}
        indexes = list(self.world.moments)
        for index in (*self.world.random.sample(indexes, 3), indexes[-1]):
            response = self.call(f"/v1/tables/{name}/rows", as_of=index)
            assert response.ok == is_shown or (response.status_code == 410 and index != indexes[-1])
            if response.ok:
                assert {row["id"]: row["v"] for row in response.json()["rows"]} == self.world.moments[index][name].rows
        if name in self.names:
            with live(self.server, f"SELECT v FROM {name}", self.headers) as results:
                assert values_in(results.until("result")) == set(table.rows.values())
        else:
            assert self.call("/v1/live", sql=f"SELECT v FROM {name}").status_code == 403

    def check_all(self) -> None:
        self.check_feeds()
        self.check_timeline()
        for name in NAMES:
            self.check_table(name)
        for shape in self.world.shapes:
            status = self.call("/v1/shape", **shape).status_code
            assert status in ((200, 409) if shape["table"] in self.names else (403,))
        for transaction in list(dict.fromkeys(change.transaction for change in self.world.changes))[-12:]:
            self.call("/v1/undo", "POST", {"transaction_id": transaction, "dry_run": True})
        for change, shape in zip(self.world.changes[-3:], self.world.shapes[-3:], strict=True):
            preview = self.call("/v1/undo", "POST", {"transaction_id": change.transaction, "dry_run": True})
            if change.name in self.names:
                assert values_in(preview.text) == values_in((change.before, change.after))
                assert values_in(self.call("/v1/shape", **shape).text) >= values_in(change.after)
        # A webhook sends whatever its tables have, so only admins may have one.
        webhook = {"url": self.server.url, "tables": sorted(self.names), "after": self.world.start}
        assert self.call("/v1/webhooks/mine", "PUT", webhook).status_code == 403


@pytest.mark.parametrize("seed", SEEDS)
def test_every_route_shows_exactly_the_past_of_readable_tables(make_server: Any, seed: int) -> None:
    server = make_server()
    require_logins(server)
    server.session.auth, token = None, new_token(server, "admin")
    server.session.headers.update(bearer(token))
    world = World(server, seed)
    world.run(10)
    Reader(world).check_all()
    backup, tables = server.get("/v1/backup").content, world.copy_tables()
    for stage in ("restored", "restarted"):
        if stage == "restored":
            assert server.post_raw("/v1/restore", backup, "application/octet-stream").status_code == 200
            world.tables = tables
        world.run(6)
        if stage == "restarted":
            server.restart()
        Reader(world).check_all()
    assert server.verify()["equal"]


@pytest.mark.parametrize("busy", ["draft", "other"])
def test_a_table_that_is_renamed_much_later_is_not_shown_under_its_old_name(make_server: Any, busy: str) -> None:
    server = make_server()
    require_logins(server)
    server.must_write(CREATE.format("draft"), CREATE.format("other"))
    start = keep_history(server)["index"]
    shape = Shape(server, "draft").synced()
    server.must_write("INSERT INTO draft VALUES (1, 'hush')")
    for _ in range(5):
        server.must_write(insert_many(busy, 100, "NULL, printf('%10000s', 'hush')"))
    server.must_write("ALTER TABLE draft RENAME TO secret", CREATE.format("draft"))
    set_user(server, "all_but", role="read", tables={"secret": "none"})
    set_user(server, "only", role="none", tables={"draft": "read"})
    set_user(server, "keeper", role="none", tables={"secret": "read"})

    def get(user: str, path: str, **params: Any) -> requests.Response:
        return requests.get(server.url + path, params, headers=bearer(new_token(server, user)), timeout=60)

    for user in ("all_but", "only"):
        for more in ({}, {"live": "true"}, {"live": "true", "live_sse": "true"}):
            response = get(user, "/v1/shape", **shape.parameters, **shape.position, **more)
            assert (response.status_code, "hush" in response.text) == (409, False)
        assert "hush" not in get(user, "/v1/changes", after=start, tables="draft").text
        assert get(user, "/v1/tables/draft/rows/1/versions").json()["versions"] == []
        assert_problem(get(user, "/v1/tables/draft/rows", as_of=start + 1), 410, "history_gone")
    assert "hush" in get("keeper", "/v1/changes", after=start, limit=1).text
    (version,) = get("keeper", "/v1/tables/secret/rows/1/versions").json()["versions"]
    assert (version["table"], version["after"]["v"]) == ("draft", "hush")


def test_a_table_is_followed_within_a_transaction_of_many_blocks_and_after_older_moves_expire(make_server: Any) -> None:
    server = make_server()
    require_logins(server)
    server.must_write(CREATE.format("a"), CREATE.format("b"))
    keep_history(server, all_tables=True, keep_bytes=700_000)
    swap = ("ALTER TABLE a RENAME TO spare", "ALTER TABLE b RENAME TO a", "ALTER TABLE spare RENAME TO b")
    for _ in range(4):
        server.must_write("DROP TABLE a", "DROP TABLE b", CREATE.format("a"), CREATE.format("b"))
        index = server.must_write(insert_many("a", 150, "i, printf('value1 %1000s', '')"), *swap,
                                  insert_many("a", 150, "i, printf('value2 %1000s', '')"))["index"]
    assert server.get("/v1/history").json()["oldest_index"] >= index - 4
    for hidden, value in (("b", "value2"), ("a", "value1")):
        set_user(server, "reader", role="read", tables={hidden: "none"})
        feed = requests.get(server.url + "/v1/changes", {"after": index - 1}, timeout=60,
                            headers=bearer(new_token(server, "reader")))
        assert (values_in(feed.text), feed.text.count(value)) == ({value}, 150)
