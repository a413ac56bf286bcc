"""Faults that change a database in other ways than by SQL. Importing this adds them to FAULTS."""

import contextlib
import sqlite3
from collections.abc import Iterator

from .backup_check import PAUSE_S
from .faults import READY_TIMEOUT_S, Situation, fault
from .file_faults import let_run

# Long enough for a restore of the backup.
WATCHED_S = (PAUSE_S + 1.0, PAUSE_S + 2.0)
TABLE = "CREATE TABLE IF NOT EXISTS harmed (text)"


def insist(situation: Situation, method: str, path: str, body: object = None, statuses: tuple = (200,)) -> None:
    answers = []

    def is_done() -> bool:
        answers.append(situation.cluster.ask_any(method, path, body, READY_TIMEOUT_S))
        return answers[-1] is not None and answers[-1].status in statuses
    if not situation.wait_until(is_done, READY_TIMEOUT_S):
        situation.problems.append(f"{method} {path}: {answers[-1] and answers[-1].body}")


def add_text(situation: Situation, database: str, text: str) -> None:
    statements = [{"sql": TABLE}, {"sql": "INSERT INTO harmed VALUES (?)", "params": [text]}]
    insist(situation, "POST", f"/db/{database}/v1/transactions", {"statements": statements})


@contextlib.contextmanager
def imported(situation: Situation) -> Iterator[bytes]:
    """The database `imported` has this file, of several chunks, and is deleted after a while."""
    with contextlib.closing(sqlite3.connect(":memory:")) as database:
        database.execute("CREATE TABLE filling AS SELECT randomblob(2e6)")
        file = database.serialize()
    insist(situation, "PUT", "/v1/databases/imported", file, (201, 409))
    yield file
    let_run(situation, WATCHED_S)
    insist(situation, "DELETE", "/v1/databases/imported", None, (204, 404))


@fault(exclusive=True, needs=("backup",))
def import_file(situation: Situation) -> Iterator[str]:
    with imported(situation) as file:
        add_text(situation, "imported", "replaced")
        insist(situation, "POST", "/db/imported/v1/restore", file)
        add_text(situation, "imported", "kept")
    yield "a file was imported, and restored over its database"


@fault(exclusive=True, needs=("backup", "one_copy"))
def only_copy(situation: Situation) -> Iterator[str]:
    """The node continues with the changed pages, to which its log does not lead."""
    host, text = situation.cluster.data_hosts[0], f"b{situation.rng.getrandbits(64):x}"
    with imported(situation):
        add_text(situation, "imported", text)
        host.terminate()
        for file in host.volume.path.rglob("*-databases/*.db"):
            if text.encode() in file.read_bytes():
                with contextlib.closing(sqlite3.connect(file)) as database:
                    database.executescript("UPDATE harmed SET text = 'changed'; VACUUM")
        host.start()
        add_text(situation, "imported", "later")
    yield "another program changed and vacuumed the only copy of a database"
