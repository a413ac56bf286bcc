"""A file that is cut off anywhere is refused by every import and restore, and changes nothing."""

import contextlib
import gzip
import os
import pathlib
import random
import shutil
import socket
import sqlite3
import struct
from collections.abc import Iterator
from typing import Any

import pytest
from backups import EVERY, restored_rows, run, wait_for_backup
from conftest import Server, assert_problem
from tenants import create, must, send

SEED = int(os.environ.get("QUORATE_TEST_SEED", "1"))
OCTETS = {"Content-Type": "application/octet-stream"}
# The file ends within a long text, where SQLite's own checks see no damage.
FILL = "CREATE TABLE notes (body); INSERT INTO notes VALUES (printf('%.*c', 150000, 'x'));"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    server = Server(tmp_path_factory.mktemp("node"), "--db", "n1.db").start()
    try:
        server.must_write("CREATE TABLE t (a)")
        create(server, "shop")
        yield server
    finally:
        assert server.stop() == 0, server.log()


@contextlib.contextmanager
def unchanged(node: Server) -> Iterator[None]:
    def state() -> dict[str, Any]:
        names = [each["name"] for each in must(node.get("/v1/databases"))["databases"]]
        query = {"sql": "SELECT sql FROM sqlite_schema"}
        return {name: must(node.post(f"/db/{name}/v1/query", query))["rows"] for name in ["main", *names]}

    before = state()
    yield
    assert state() == before


def database(path: pathlib.Path, script: str = FILL) -> bytes:
    with contextlib.closing(sqlite3.connect(path)) as connection:
        connection.create_collation("own", lambda one, other: (one > other) - (one < other))
        connection.create_function("own", 1, str, deterministic=True)
        connection.executescript(script)
    return path.read_bytes()


def cuts(size: int, page: int) -> list[int]:
    seeded = random.Random(SEED)
    return [0, 1, seeded.randrange(2, 100), 100, page, page * seeded.randrange(1, size // page),
            seeded.randrange(size), size - page, size - seeded.randrange(1, page), size - 100, size - 1]


def db_create(node: Server, path: pathlib.Path, *options: str, name: str = "new") -> Any:
    return run("db", "create", name, "--url", node.url, "--file", path, *options)


def check_refused(node: Server, path: pathlib.Path, cause: str) -> None:
    for options in ((), ("--for-mount",)):
        refused = db_create(node, path, *options)
        assert refused.returncode == 1 and cause in refused.stderr, (path.stat().st_size, refused)


@pytest.mark.parametrize(("kind", "page"), [("plain", 4096), ("utf16", 512), ("wal", 65536), ("mounted", 4096),
                                            ("uncounted", 1024), ("gzip", 64)])
def test_uploads(node: Server, tmp_path: pathlib.Path, kind: str, page: int) -> None:
    settings = {"utf16": "PRAGMA encoding = 'UTF-16';", "wal": "PRAGMA journal_mode = WAL;"}.get(kind, "")
    whole = database(tmp_path / "a.db", f"PRAGMA page_size = {page}; {settings} {FILL}")
    whole = {"mounted": whole[:96] + struct.pack(">I", 1) + whole[100:], "gzip": gzip.compress(whole),
             "uncounted": whole[:28] + bytes(4) + whole[32:]}.get(kind, whole)
    with unchanged(node):
        for size in cuts(len(whole), page):
            for route in (("POST", "/v1/restore"), ("POST", "/db/shop/v1/restore"), ("PUT", "/v1/databases/new")):
                response = send(node, *route, OCTETS, data=whole[:size])
                assert response.status_code == 400, (size, route, response.text)
    assert send(node, "PUT", f"/v1/databases/{kind}", OCTETS, data=whole).ok == (kind != "gzip")


def test_an_upload_whose_connection_ends(node: Server, tmp_path: pathlib.Path) -> None:
    whole = database(tmp_path / "a.db")
    with unchanged(node), socket.create_connection((node.host, node.port), timeout=60) as connection:
        connection.sendall(b"POST /db/shop/v1/restore HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n"
                           b"Content-Type: application/octet-stream\r\n\r\n%b" % (len(whole), whole[:-100]))
        connection.shutdown(socket.SHUT_WR)
        assert not connection.recv(100).startswith(b"HTTP/1.1 2")


def test_commands(node: Server, tmp_path: pathlib.Path) -> None:
    path = tmp_path / "a.db"
    whole = database(path)
    with unchanged(node):
        for size in cuts(len(whole), 4096):
            path.write_bytes(whole[:size])
            check_refused(node, path, "cut off" if size else "empty")
    for size in (50, len(whole) - 4096, len(whole) - 100):
        path.write_bytes(whole[:size])
        assert run("serve", "--db", path, "--listen", "127.0.0.1:0").returncode == 1
        assert path.read_bytes() == whole[:size]


@pytest.mark.parametrize("journal", ["wal", "journal"])
def test_a_file_with_a_journal(node: Server, tmp_path: pathlib.Path, journal: str) -> None:
    size = len(database(tmp_path / "a.db", "CREATE TABLE more (a);" + FILL))
    start = "PRAGMA journal_mode = WAL" if journal == "wal" else "PRAGMA cache_size = 1; BEGIN"
    with contextlib.closing(sqlite3.connect(tmp_path / "a.db")) as connection:
        connection.executescript(start + "; INSERT INTO more VALUES (randomblob(200000))")
        files = {file.name[4:]: file.read_bytes() for file in tmp_path.glob("a.db*")}

    def copy(cut: str = "", end: int | None = None) -> pathlib.Path:
        for suffix, content in files.items():
            (tmp_path / f"b.db{suffix}").write_bytes(content[:end] if suffix == cut else content)
        return tmp_path / "b.db"

    ends = (-100, -4096 - 24, 40) if journal == "wal" else (20, 1000)
    with unchanged(node):
        for cut, end in [("", size - 100), ("", size - 4096), *((f"-{journal}", end) for end in ends)]:
            check_refused(node, copy(cut, end), "cut off")
    created = db_create(node, copy(), name=f"with_{journal}")
    assert created.returncode == 0, created.stderr


@pytest.mark.parametrize("start", ["PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n", "BEGIN TRANSACTION;\n"])
def test_dumps(node: Server, tmp_path: pathlib.Path, start: str) -> None:
    dump = start + """CREATE TABLE d(id INTEGER PRIMARY KEY AUTOINCREMENT, b);
INSERT INTO d VALUES(1,'a;b');
ANALYZE sqlite_schema;
PRAGMA writable_schema=ON;
DELETE FROM sqlite_sequence;
CREATE VIEW v AS SELECT 12 FROM d;
CREATE TRIGGER g AFTER DELETE ON d BEGIN SELECT 1; END;
PRAGMA writable_schema=OFF;
COMMIT"""
    sizes = range(len(start) + 1, len(dump))
    with unchanged(node):
        assert [dump[:size] for size in sizes if node.post_raw("/v1/scripts", dump[:size], "application/sql").ok] == []
        for size in [*random.Random(SEED).sample(sizes, 4), len(dump) - 6, len(dump) - 15]:
            (tmp_path / "d.sql").write_text(dump[:size])
            assert run("sql", "--url", node.url, f".read {tmp_path}/d.sql").returncode == 1, dump[:size]
    must(node.put(f"/v1/databases/dump{len(start)}", {}))
    must(node.post_raw(f"/db/dump{len(start)}/v1/scripts", dump, "application/sql"))


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_files_of_a_continuous_backup(make_server: Any, tmp_path: pathlib.Path, is_encrypted: bool) -> None:
    place, seeded = tmp_path / "backups", random.Random(SEED)
    (tmp_path / "key").write_text("5a" * 32)
    key = ("--backup-key-file", tmp_path / "key") if is_encrypted else ()
    server = make_server("--db", "n1.db")
    if not is_encrypted:
        create(server, "shop")
    server.flags += ("--backup-to", place, *EVERY, *key)
    wait_for_backup(server.restart())
    index = server.must_write("CREATE TABLE t AS SELECT 7")["index"]
    wait_for_backup(server)
    assert server.stop() == 0
    [log] = place.glob(f"*/log-*-{index:016}-*")
    for file in [*place.rglob("*part-*"), *place.rglob("manifest-*"), log]:
        whole = file.read_bytes()
        for size in (0, seeded.randrange(len(whole)), len(whole) - 1):
            file.write_bytes(whole[:size])
            refused = run("restore", "--from", place, "--db", tmp_path / "r.db", *key)
            assert refused.returncode == 1 and "damaged" in refused.stderr, (file, size, refused)
            assert not list(tmp_path.glob("r.db*"))
        file.write_bytes(whole)
    assert restored_rows(place, tmp_path / "r.db", "SELECT * FROM t", *key) == [[7]]


def test_cksumvfs_is_refused_but_reserved_bytes_are_not(node: Server, tmp_path: pathlib.Path) -> None:
    path = tmp_path / "a.db"
    empty = bytearray(database(path, "PRAGMA user_version = 1"))
    empty[20], empty[105:107] = 8, struct.pack(">H", 4088)
    path.write_bytes(empty)
    pages = bytearray(database(path))
    shutil.copy(path, tmp_path / "reserved.db")
    for at in range(0, len(pages), 4096):
        first = second = 0
        for one, other in struct.iter_unpack("<II", pages[at:at + 4088]):
            first = (first + one + second) % 2**32
            second = (second + other + first) % 2**32
        struct.pack_into("<II", pages, at + 4088, first, second)
    path.write_bytes(pages)
    with unchanged(node):
        check_refused(node, path, "cksumvfs")
        restore = send(node, "POST", "/db/shop/v1/restore", OCTETS, data=bytes(pages))
        assert "cksumvfs" in assert_problem(restore, 400, "malformed_request")["detail"]
    assert db_create(node, tmp_path / "reserved.db", "--for-mount", name="reserved").returncode == 0


@pytest.mark.parametrize(("name", "script"), [
    ("collation", "CREATE TABLE t (a TEXT COLLATE own UNIQUE)"),
    ("function", "CREATE TABLE t (a, b AS (own(a)))"),
    ("module", "PRAGMA writable_schema = ON;"
               "INSERT INTO sqlite_schema VALUES ('table', 't', 't', 0, 'CREATE VIRTUAL TABLE t USING own(a)')"),
])
def test_a_file_that_needs_its_application(node: Server, tmp_path: pathlib.Path, name: str, script: str) -> None:
    database(tmp_path / "a.db", script)
    refused = db_create(node, tmp_path / "a.db", name=name)
    assert refused.returncode == 1 and "--for-mount" in refused.stderr, refused
    assert db_create(node, tmp_path / "a.db", "--for-mount", name=name).returncode == 0
