"""An application's page in the console, in a real browser. Reports and steps stand in for hosts."""

import shutil

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)
from test_console_operating import open_in, server  # noqa: F401  (fixtures)
from test_console_values import download, keep_downloads
from volume_client import Block, Inode, Name, new_owner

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
