"""An application's page in the console, in a real browser. Reports and steps stand in for hosts."""

import shutil

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)
from test_console_operating import open_in, server, wait_in  # noqa: F401  (fixtures)
from test_console_values import download, keep_downloads
from volume_client import Block, Host, Inode, Name, new_owner

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


def test_a_file_is_downloaded(server, open_in):  # noqa: F811
    owner = new_owner(server)
    owner.commit(Block(2, 0, b"\xff\x01"), Inode(2, 3), Name(1, b"a&b #1.db", 2))
    owner.commit(Inode(3, 9), Name(1, b"a&b #1.db-wal", 3))
    page = open_in(owner.name, "application")
    page.wait_text("a&b #1.db")
    keep_downloads(page)
    assert download(page, "Download a&b #1.db") == b"\xff\x01\0"
    page.wait_text("lacks the commits that are still in a&b #1.db-wal")


def test_hosts_on_one_machine_are_told_apart(server, open_in):  # noqa: F811
    owner = new_owner(server)
    owner.report(host="vm", directory="/srv/a")
    exits = [{"at_ms": 1, "exit_code": 3, "cause": "It has crashed."}]
    Host(server, owner.name).report(mode="standby", host="vm", directory="/srv/b", exits=exits)
    page = open_in(owner.name, "application")
    wait_in(page, ".facts", "vm:/srv/a")
    wait_in(page, "[aria-label='Last exits'] tr", "vm:/srv/b", "It has crashed.")
    page.press("Overview")
    wait_in(page, "[aria-label=Volumes] tr", owner.name, "vm:/srv/a", "vm:/srv/b")
