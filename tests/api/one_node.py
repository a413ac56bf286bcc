"""A server with one node, whose files the tests harm. It has `main`, the database `shop` and the volume `wiki`."""

from collections.abc import Callable
from pathlib import Path

import requests
from backups import EVERY, run
from conftest import Server
from test_databases import Tenant, create
from volume_client import Block, Inode, Name, new_owner

NAMES = ("main", "shop", "wiki")
BALANCE = b"balance 1000"
# The account is in a page of its own, which neither a start nor a write to `visit` reads.
TABLES = ("CREATE TABLE account (text)", f"INSERT INTO account VALUES ('{BALANCE.decode()}')", "CREATE TABLE visit (n)")


class OneNode:
    def __init__(self, make_server: Callable[..., Server], directory: Path, *flags: object,
                 backs_up: bool = False) -> None:
        self.directory, self.place = directory / "node", directory / "backups"
        self.main = self.directory / "data.db"
        self.flags = ("--db", self.main, *flags, *(("--backup-to", self.place, *EVERY) if backs_up else ()))
        self.server = make_server(*self.flags)
        self.server.must_write(*TABLES)
        create(self.server, "shop", *TABLES)
        owner = new_owner(self.server, "wiki")
        owner.commit(Inode(2, len(BALANCE)), Name(1, b"account", 2), Block(2, 0, BALANCE))
        owner.release()
        self.files = {"main": self.main} | {
            name: Path(f"{self.main}-databases/{self.server.get(f'/v1/databases/{name}').json()['id']}.db")
            for name in NAMES[1:]}
        self.visits = dict.fromkeys(NAMES[:2], 0)

    def __getitem__(self, name: str) -> Tenant:
        return Tenant(self.server, name)

    def stop(self) -> None:
        assert self.server.stop() == 0

    def start(self) -> None:
        self.server.start(wait_ready=False)

    def read(self, name: str) -> requests.Response:
        sql = "SELECT CAST(bytes AS TEXT) FROM contents" if name == "wiki" else "SELECT text FROM account"
        return self[name].query(sql, timeout_ms=1000)

    def visit(self, name: str) -> None:
        sql = f"INSERT INTO visit SELECT {self.visits[name]} EXCEPT SELECT n FROM visit"
        self.server.wait_for(lambda: self[name].write(sql))
        self.visits[name] += 1

    def check(self, *names: str, balance: bytes = BALANCE) -> None:
        """These databases, or all, have every acknowledged write, and take another."""
        for name in names or NAMES:
            assert self.server.wait_for(lambda name=name: self.read(name)).json()["rows"] == [[balance.decode()]]
            if name in self.visits:
                self.visit(name)
                assert self[name].rows("SELECT count(*) FROM visit") == [[self.visits[name]]]

    def wait_for_failure(self, advice: str) -> str:
        """Until `quorate status` fails with this advice. Returns the node's detail."""
        def find() -> str:
            detail = self.server.get("/v1/cluster").json()["nodes"][0].get("detail", "")
            return detail if advice in detail else ""
        detail = self.server.wait_for(find, what=advice)
        assert run("status", "--url", self.server.url).returncode == 1
        return detail

    def wait_for_health(self) -> None:
        self.server.wait_for(lambda: run("status", "--url", self.server.url).returncode == 0, what="the status")

    def restore_backup(self) -> None:
        """Follows the advice for a node with a backup."""
        self.stop()
        self.directory.rename(self.directory.with_name("former"))
        restored = run("restore", "--from", self.place, "--db", self.main)
        assert restored.returncode == 0, restored.stderr
        self.start()
