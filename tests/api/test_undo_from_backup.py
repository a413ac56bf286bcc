"""quorate undo --from BACKUP, and POST /v1/undo/rows, which it uses."""

import pathlib
import secrets
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
import requests

from backups import EVERY, run, wait_for_backup
from conftest import Server, assert_problem
from undoing import contents, drop_all, others_writing, write


@pytest.fixture(scope="module")
def backed_up(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    folder = tmp_path_factory.mktemp("backed_up")
    (folder / "key").write_text(secrets.token_hex(32))
    server = Server(folder, "--backup-to", folder / "backup", "--backup-key-file", folder / "key", *EVERY).start()
    wait_for_backup(server)
    yield server
    assert server.stop() == 0, server.log()


@pytest.fixture
def db(backed_up: Server) -> Server:
    drop_all(backed_up)
    return backed_up


def from_backup(server: Server, *arguments: Any) -> subprocess.CompletedProcess[str]:
    wait_for_backup(server)
    return run(*arguments, "--from", server.folder / "backup", "--backup-key-file", server.folder / "key",
               environment={"QUORATE_URL": server.url, "TMPDIR": str(server.folder)})


def test_a_delete_without_where(db: Server) -> None:
    write(db, "CREATE TABLE orders (id INTEGER PRIMARY KEY, note TEXT, loud AS (upper(note)) STORED)",
          "CREATE TABLE log (a)",
          "CREATE TABLE items (of INT REFERENCES orders ON DELETE CASCADE, n, data, PRIMARY KEY (of, n)) WITHOUT ROWID",
          "CREATE VIRTUAL TABLE notes USING fts5 (note, content=orders, content_rowid=id)",
          "CREATE TRIGGER added AFTER INSERT ON orders BEGIN INSERT INTO log VALUES (new.id); "
          "INSERT INTO notes (rowid, note) VALUES (new.id, new.note); END",
          "CREATE TRIGGER gone AFTER DELETE ON orders BEGIN "
          "INSERT INTO notes (notes, rowid, note) VALUES ('delete', old.id, old.note); END",
          "WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 500) "
          "INSERT INTO orders SELECT i, 'n' || i FROM n",
          "INSERT INTO items SELECT id, 1.0, randomblob(10000) FROM orders")
    before = contents(db, "orders", "items", "log")
    index = db.must_write("DELETE FROM orders")["index"]
    line = from_backup(db, "backup", "log", "--table", "orders").stdout.splitlines()[-1]
    assert line.endswith(f"index {index}  orders: 500 deleted")
    done = from_backup(db, "undo", index)
    assert done.returncode == 0, done.stderr
    assert "items: 500 inserted; orders: 500 inserted" in done.stdout
    assert "stay" not in done.stdout and contents(db, "orders", "items", "log") == before
    assert db.rows("SELECT rowid FROM notes('n7')") == [[7]] and not list(db.folder.glob("quorate-undo-*"))


def test_conflicts_and_the_choice_of_tables(db: Server) -> None:
    write(db, "CREATE TABLE t (k TEXT COLLATE NOCASE PRIMARY KEY, v)", "CREATE TABLE u (a)",
          "INSERT INTO t VALUES ('a', 1), ('b', 2), (NULL, 3), ('same', 4)")
    index = db.must_write("UPDATE t SET k = 'A' WHERE k = 'a'", "UPDATE t SET v = v * 1.0 WHERE v IN (2, 3)",
                          "INSERT INTO u VALUES (1)")["index"]
    write(db, "UPDATE t SET v = 9 WHERE k = 'b'")
    before = contents(db, "t", "u")
    preview = from_backup(db, "undo", index, "--dry-run")
    assert preview.returncode == 0 and "v: 3.0 -> 3" in preview.stdout and "u: 1 deleted" in preview.stdout, preview
    refused = from_backup(db, "undo", index)
    assert refused.returncode == 1 and 'k="b"' in refused.stdout and "--skip-conflicts" in refused.stderr, refused
    assert contents(db, "t", "u") == before
    assert from_backup(db, "undo", "--table", "T", index, "--skip-conflicts").returncode == 0
    assert repr(db.rows("SELECT * FROM t ORDER BY rowid")) == repr([["a", 1], ["b", 9], [None, 3], ["same", 4]])
    assert db.rows("SELECT * FROM u") == [[1]]


def test_an_entry_in_several_parts_by_its_time(db: Server) -> None:
    write(db, "CREATE TABLE wide (a)")
    write(db, "INSERT INTO wide VALUES (randomblob(12000000))")
    time = from_backup(db, "backup", "log", "--table", "wide").stdout.splitlines()[-1].split()[0]
    done = from_backup(db, "undo", time, "--table", "wide")
    assert done.returncode == 0 and db.rows("SELECT count(*) FROM wide") == [[0]], done


def test_what_cannot_be_undone(db: Server, tmp_path: pathlib.Path) -> None:
    index = db.must_write("CREATE TABLE t (a)", "INSERT INTO t VALUES (1)")["index"]
    for arguments, words in (([index], "did more than change rows"), ([index, "--table", "t"], "created, altered"),
                             ([index + 100], "It ends at index"), (["yesterday"], "its zone"),
                             ([index, "--directory", tmp_path / "none"], "No such file")):
        refused = from_backup(db, "undo", *arguments)
        assert refused.returncode == 1 and words in refused.stderr, refused


def upload(server: Server, body: bytes, query: str = "", **headers: str) -> requests.Response:
    return server.post_raw("/v1/undo/rows" + query, body, "application/octet-stream", **headers)


def deleted_row(table: bytes) -> bytes:
    """A block in which the row 7 is deleted from a table with the one column `id INTEGER PRIMARY KEY`."""
    block = b"L" + bytes([len(table)]) + table + b"\0\1\2id\7INTEGER\0\4" + b"D\0\2\1\x0e"
    return len(block).to_bytes(4, "little") + block


def test_uploads(db: Server) -> None:
    write(db, "CREATE TABLE t (id INTEGER PRIMARY KEY)")
    for body in (b"\1", b"\1\0\0\0?", deleted_row(b"t")[:-1], b"\6\0\0\0L\1t\0\0R"):
        assert_problem(upload(db, body), 400, "malformed_request")
    assert_problem(upload(db, b"", "?dry_run=yes"), 400, "malformed_request")
    assert_problem(upload(db, deleted_row(b"_cluster_meta")), 409, "undo_conflict")
    first, again = (upload(db, deleted_row(b"t"), **{"Idempotency-Key": "rows"}).json() for _ in range(2))
    assert first == again and first["undone"] is None and db.rows("SELECT * FROM t") == [[7]]
    assert_problem(upload(db, deleted_row(b"t")), 409, "undo_conflict", conflicts_total=1)
    audited = [line for line in db.log().splitlines() if "/v1/undo/rows" in line and "changes_total" in line]
    assert audited and not any('"key"' in line for line in audited)


def test_a_large_upload_commits_while_others_wait(make_server: Any) -> None:
    server = make_server("--busy-write-time-ms", 1)
    write(server, "CREATE TABLE t (id BLOB PRIMARY KEY) WITHOUT ROWID", "CREATE TABLE other (a)")
    blocks = [b"L\1t\0\1\2id\4BLOB\0\4" + b"".join(b"D\0\x66\4\x64" + secrets.token_bytes(100) for _ in range(500))
              for _ in range(100)]
    with others_writing(server):
        response = upload(server, b"".join(len(block).to_bytes(4, "little") + block for block in blocks))
    assert response.status_code == 200 and server.rows("SELECT count(*) FROM t") == [[50_000]], response.text
