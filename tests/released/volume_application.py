"""The application on the volume of a fixture: `volume_application.py DIRECTORY STEP...`. After its steps, it prints
what the directory has, as one line of JSON. That description must stay the same under every later release."""

import hashlib
import json
import os
import pathlib
import sqlite3
import stat
import sys
import time

ROWS = 300
CHANGES_PER_STEP = 10
ODD_NAME = os.fsdecode(b"odd \xff\n\xc3\xa4")
# Closing one would checkpoint its WAL, and so fold the edits.
connections: list[sqlite3.Connection] = []


def connect() -> sqlite3.Connection:
    if not connections:
        connections.append(sqlite3.connect("app.db", isolation_level=None))
    return connections[0]


def overwrite(name: str, offset: int, content: bytes) -> None:
    with open(name, "r+b") as file:
        file.seek(offset)
        file.write(content)


def fill() -> None:
    """Creates every kind of file, and leaves the tombstones of a removal and a cut."""
    os.makedirs("uploads/empty")
    for name in ("uploads/text", "shortened", "removed", "draft"):
        pathlib.Path(name).write_text("".join(f"{name}, line {number % 97}\n" for number in range(2500)))
    for name in ("diary", "sparse", ODD_NAME):
        pathlib.Path(name).write_bytes(os.fsencode(name))
    pathlib.Path("nothing").touch(0o400)
    overwrite("sparse", 200_001, b"island")
    os.truncate("sparse", 300_000)
    os.truncate("shortened", 10_000)
    os.remove("removed")
    os.rename("draft", "uploads/renamed")
    os.link("uploads/text", "twin")
    os.symlink("uploads/text", "link")
    os.setxattr("diary", "user.bytes", b"\0\xff")
    os.utime(ODD_NAME, ns=(1, -1_500_000_001))
    os.chmod("uploads", 0o750)
    connect().executescript(f"""
        CREATE TABLE account AS WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {ROWS})
        SELECT 0 AS balance, printf('%100d', i) AS holder FROM n;
        PRAGMA journal_mode = WAL""")


def edit() -> None:
    """Makes small changes, in the WAL and in other files."""
    for number in range(CHANGES_PER_STEP):
        connect().execute("UPDATE account SET balance = balance + 1 WHERE rowid = ?", [1 + number * 37 % ROWS])
    [[total]] = connect().execute("SELECT sum(balance) FROM account")
    with open("diary", "a") as diary:
        diary.write(f"\n{total}")
    overwrite("twin", 8190 + 100 * total, b"edited")


def checkpoint() -> None:
    """Checks that the database has each change that the diary has, and closes it."""
    total = int(pathlib.Path("diary").read_text().split()[-1])
    assert connect().execute("SELECT sum(balance), count(*) FROM account").fetchall() == [(total, ROWS)]
    assert connect().execute("PRAGMA integrity_check").fetchall() == [("ok",)]
    connections.pop().close()


def describe(path: pathlib.Path) -> dict[str, object]:
    status = path.lstat()
    facts: dict[str, object] = {"mode": stat.filemode(status.st_mode), "modified_ns": status.st_mtime_ns}
    if path.is_symlink():
        return facts | {"target": os.readlink(path)}
    facts["attributes"] = {key: os.getxattr(path, key).hex() for key in os.listxattr(path) if key.startswith("user.")}
    if path.is_file():
        facts |= {"links": status.st_nlink, "sha256": hashlib.sha256(path.read_bytes()).hexdigest()}
    return facts


def main(directory: str, *steps: str) -> None:
    os.chdir(directory)
    for step in steps:
        if step != "stay":
            {"fill": fill, "edit": edit, "checkpoint": checkpoint}[step]()
    paths = [path for path in pathlib.Path().rglob("*") if not path.name.endswith("-shm")]
    print(json.dumps({str(path): describe(path) for path in paths}), flush=True)
    if "stay" in steps:
        time.sleep(600)
    os._exit(0)


if __name__ == "__main__":
    main(*sys.argv[1:])
