"""quorate history, quorate changes and quorate undo."""

import contextlib
import json
import select
import socket
import subprocess
import threading
from typing import Any

import pytest

from backups import run
from conftest import BINARY, Server
from undoing import drop_all, record_all, write

from tests.harness.waiting import PATIENCE_S


@pytest.fixture
def db(server: Server) -> Server:
    drop_all(server)
    server.put("/v1/history", {"tables": []})
    write(server, "CREATE TABLE orders (id INTEGER PRIMARY KEY, state TEXT)", "CREATE TABLE items (a)")
    return server


def output(server: Server, *arguments: Any) -> str:
    done = run(*arguments, "--url", server.url)
    assert done.returncode == 0, done.stderr
    return done.stdout


def events(server: Server, *arguments: Any) -> list[dict[str, Any]]:
    return [json.loads(line) for line in output(server, "changes", *arguments).splitlines()]


def test_settings(db: Server) -> None:
    assert "Tables: none" in output(db, "history")
    output(db, "history", "on", "orders")
    assert "Tables: items, orders\n" in output(db, "history", "on", "ITEMS")
    assert "Tables: items\n" in output(db, "history", "off", "Orders")
    assert "for 36h, up to 2GiB" in output(db, "history", "keep", "--time", "2160m", "--size", "2048MiB")
    assert "Tables: all" in output(db, "history", "on", "--all")
    assert "Tables: none" in output(db, "history", "off", "--all")


@pytest.mark.parametrize(("arguments", "status", "words"), [
    ("history on", 1, "--all"), ("history on nothing", 1, "no table"), ("history off orders", 1, "has no history"),
    ("history keep --time 7", 2, "such as 7d"), ("history list --limit 0", 2, "--limit"), ("changes", 1, "history"),
    ("changes open", 2, "status=eq.open"), ("undo", 2, "required"), ("undo x", 1, "history")])
def test_mistakes(db: Server, arguments: str, status: int, words: str) -> None:
    done = run(*arguments.split(), "--url", db.url)
    assert done.returncode == status and words in done.stderr, done


def test_from_the_list_to_the_undo(db: Server) -> None:
    output(db, "history", "on", "orders")
    write(db, "INSERT INTO orders VALUES (1, 'open'), (2, 'paid')")
    deleted = write(db, "DELETE FROM orders", "INSERT INTO items VALUES (1)")
    write(db, "INSERT INTO orders VALUES (2, 'new')")
    line = output(db, "history", "list", "--table", "orders", "--limit", 2).splitlines()[-1]
    assert line.endswith(f"{deleted}  orders: 2 deleted")
    preview = output(db, "undo", deleted, "--dry-run")
    for words in ('state="open"', "key_taken", "The changes to items stay", "nothing was changed"):
        assert words in preview
    refused = run("undo", deleted, "--url", db.url)
    assert refused.returncode == 1 and "id=2" in refused.stdout and "--skip-conflicts" in refused.stderr
    assert "orders: 1 inserted" in output(db, "undo", deleted, "--skip-conflicts")
    assert db.rows("SELECT * FROM orders") == [[1, "open"], [2, "new"]]
    assert events(db)[-2]["changes"][0]["after"] == {"id": 1, "state": "open"}


def test_changes_up_to_now(db: Server) -> None:
    output(db, "history", "on", "orders", "items")
    first = write(db, "INSERT INTO orders VALUES (1, 'a&b'), (2, 'paid')")
    second = write(db, "INSERT INTO items VALUES (1)")
    all_events = events(db)
    assert [each.get("transaction_id") for each in all_events] == [first, second, None]
    assert events(db, "--after", all_events[0]["position"])[0] == all_events[1]
    assert [len(each["changes"]) for each in events(db, "--table", "orders", "state=eq.a&b")[:-1]] == [1]
    assert [each["type"] for each in events(db, "--table", "orders", "--rows")] == ["rows", "progress"]


class Address:
    """Passes connections on to the server, wherever that listens at the time."""

    def __init__(self, server: Server) -> None:
        self.server = server
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError), self.listener:
            while True:
                threading.Thread(target=self.relay, args=(self.listener.accept()[0],), daemon=True).start()

    def relay(self, client: socket.socket) -> None:
        with contextlib.suppress(OSError), client, socket.create_connection(("127.0.0.1", self.server.port)) as node:
            while data := (source := select.select([client, node], [], [])[0][0]).recv(65536):
                (node if source is client else client).sendall(data)

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)


def test_following_continues_at_another_address(make_server: Any) -> None:
    server = record_all(make_server())
    write(server, "CREATE TABLE t (a)")
    first, second = Address(server), Address(server)
    command = [BINARY, "changes", "--follow", "--url", f"{first.url},{second.url}"]
    with subprocess.Popen(command, text=True, stdout=subprocess.PIPE) as follower, contextlib.closing(second):
        limit = threading.Timer(PATIENCE_S, follower.kill)
        limit.start()
        try:
            assert json.loads(follower.stdout.readline())["type"] == "progress"
            written = [write(server, "INSERT INTO t VALUES (1)")]
            first.close()
            server.kill()
            server.start()
            written += [write(server, f"INSERT INTO t VALUES ({number})") for number in (2, 3)]
            assert [json.loads(follower.stdout.readline())["transaction_id"] for _ in written] == written
        finally:
            limit.cancel()
            follower.kill()
