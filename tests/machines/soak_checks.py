"""Looks for the live writes of a soak in every copy, once the writers have stopped."""

import functools
from collections.abc import Callable
from typing import TypeVar

from tests.harness.machines import Lab, Machine
from tests.harness.waiting import eventually
from tests.machines.soak_setup import APP_PORT, BACKUPS, MOUNTED_DATABASE
from tests.machines.soak_stores import HttpRows, MountedRows, Rows, ask_application, complete_uploads, names_in
from tests.machines.soak_writer import SoakWriter

Value = TypeVar("Value")


def insist(lab: Lab, request: Callable[[], Value | None], what: str) -> Value:
    """Repeats a client's request until it returns something, if only an empty set."""
    def attempt() -> list[Value]:
        return [] if (value := request()) is None else [value]
    return lab.as_client(lambda: eventually(attempt, lambda: f"Waited for {what}.", poll_s=1)).result()[0]


def index_after_all_writes(lab: Lab, store: HttpRows) -> int:
    write = functools.partial(store.execute, "INSERT INTO greeting VALUES ('the end')")
    return insist(lab, write, "a last write")["index"]


def check_cluster(lab: Lab, writers: list[SoakWriter], index: int) -> None:
    """The volumes, the replica of each node, and each mount."""
    for writer in writers:
        store = writer.store
        writer.check(insist(lab, store.read, writer.label), "the store")
        for machine in lab.machines if isinstance(store, HttpRows) else []:
            place = f"the node on {machine.name}"
            read = functools.partial(store.read_from, machine, consistency="local", min_index=index)
            writer.check(insist(lab, read, place), place)
            if isinstance(store, MountedRows):
                place = f"the mount on {machine.name}"
                result = insist(lab, functools.partial(ask_application, machine, APP_PORT, store.query), place)
                writer.check(names_in(result), place)


def check_backup(machine: Machine, writers: list[SoakWriter], index: int) -> None:
    """With --at, the export reads the volume from the backup."""
    machine.run("mkdir restored")
    for volume in "wiki", "steady":
        machine.wait_for(f"rm -rf restored/{volume}; quorate volume export {volume} restored/{volume} --at {index}")
    machine.run(f"quorate backup verify --from {BACKUPS}")
    for database in "main", MOUNTED_DATABASE:
        machine.run(f"quorate restore --from {BACKUPS} --database {database} --to {index} --db restored/{database}")
    for writer in writers:
        if isinstance(store := writer.store, Rows):
            assert machine.run(f"sqlite3 restored/{store.database} 'PRAGMA integrity_check'") == "ok\n"
            found = set(machine.run(f"sqlite3 restored/{store.database} '{store.query}'").split())
        else:
            found = complete_uploads(machine.run("cd restored/wiki; cat .volumes/data/* state/*"))
        writer.check(found, "the restored backup")
