"""Choosing the point to which the console restores or forks."""

import datetime
import re
import shutil
import time

import pytest
from backups import wait_for_backup
from test_console import browser  # noqa: F401  (a fixture)
from test_console_data import set_picker
from test_console_operating import open_in, server  # noqa: F401  (fixtures)
from volume_client import Inode, Name, new_owner

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


def files_in(server, name):  # noqa: F811
    return [each["name"] for each in server.get(f"/v1/volumes/{name}/files").json()["files"]]


@pytest.fixture
def volume(server):  # noqa: F811
    """The name of a volume in which the file `lost` was created, and deleted in a later second."""
    owner = new_owner(server)
    owner.commit(Inode(2), Name(1, b"lost", 2))
    time.sleep(1.1)
    owner.commit(Name(1, b"lost", 0), Inode(2, mode=0))
    owner.release()
    wait_for_backup(server)
    return owner.name


def row_with(badge):
    return f"document.querySelector('[aria-label=Commits] tbody tr:has(.is-{badge})')"


def test_the_time_of_the_timeline_is_the_time_of_the_picker(server, open_in, volume):  # noqa: F811
    page = open_in("main", "overview")
    page.wait_text("3 of 3")
    page.call("Emulation.setTimezoneOverride", timezoneId="America/Bogota")
    page.call("Page.navigate", url=f"{server.url}/console?db={volume}#/application")
    page.wait(row_with("insert"))
    shown = page.evaluate(f"{row_with('insert')}.querySelector('time').innerText")
    local = re.fullmatch(r"(.+) GMT-5", shown.replace(" at ", ", ").replace("\u202f", " "))
    assert local, shown
    page.press("Restore…")
    page.wait("document.querySelector('dialog').innerText.includes('America/Bogota, UTC-05:00')")
    typed = datetime.datetime.strptime(local[1], "%b %d, %Y, %I:%M:%S %p")
    set_picker(page, "To: time", "datetime-local", typed.isoformat())
    page.fill("Type", volume)
    page.press("Restore")
    page.wait_text(f"Restored {volume} to {shown}")
    assert files_in(server, volume) == ["lost"]


def press_in_deletion(page, text):
    page.wait(row_with("delete"))
    page.evaluate(f"[...{row_with('delete')}.querySelectorAll('button')]"
                  f".find((each) => each.innerText.startsWith('{text}')).click()")


def test_the_row_of_a_deletion_leads_to_the_state_before_it(server, open_in, volume):  # noqa: F811
    page = open_in(volume, "application")
    for side, files in ("before", ["lost"]), ("after", []):
        press_in_deletion(page, "Fork")
        page.fill("Name", f"{volume}-{side}")
        if side == "after":
            page.choose("after commit", None)
        page.press("Fork")
        page.wait_text(f"Created {volume}-{side}.")
        assert files_in(server, f"{volume}-{side}") == files
    press_in_deletion(page, "Restore")
    page.fill("Type", volume)
    page.press("Restore")
    page.wait_text(f"Restored {volume}")
    assert files_in(server, volume) == ["lost"]
