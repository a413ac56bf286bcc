"""An application's page in the console, in a real browser. Reports and steps stand in for hosts."""

import shutil

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)
from test_console_operating import open_in, server, wait_in  # noqa: F401  (fixtures)
from test_console_states import wait_with_reports
from test_console_values import download, keep_downloads
from volume_client import DONE, Block, Host, Inode, Name, new_owner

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


@pytest.mark.parametrize(("taker", "report", "outcome"), [
    ("web2", {"application": {"state": "running"}}, "to web2:/srv."),
    ("web2", {"exits": [{"at_ms": 1, "exit_code": 3, "cause": "It has crashed."}]}, "failed on web2. It has crashed."),
    ("web2", {"application": {"state": "unhealthy"}}, "moved to web2, but does not run there"),
    ("web1", {}, "It is on web1 again"),
], ids=["runs", "crashes", "unhealthy", "returns"])
def test_a_move_tells_its_outcome(server, open_in, taker, report, outcome):  # noqa: F811
    owner = new_owner(server)
    standby = Host(server, owner.name)

    def report_both():
        owner.report(directory="/srv")
        standby.report(mode="standby", host="web2", directory="/srv")

    page = open_in(owner.name, "application")
    page.wait_text("Hosts")
    wait_with_reports(page, "find('Move')", report_both)
    page.press("Move")
    report_both()
    page.press("Move")
    wait_with_reports(page, "document.querySelector('.facts').innerText.includes('moving')", report_both)
    assert page.evaluate("document.querySelector('dialog') !== null")
    owner.release()
    successor = standby if taker == "web2" else Host(server, owner.name)
    successor.report(mode="standby", host=taker, directory="/srv")
    assert successor.take() == DONE
    wait_with_reports(page, f"document.body.innerText.includes('{outcome}')",
                      lambda: successor.report(host=taker, directory="/srv", **report))
    assert page.evaluate("document.querySelector('dialog') === null") == outcome.startswith("to ")


def test_projects_and_events_are_listed(server, open_in):  # noqa: F811
    owner = new_owner(server)
    projects = [{"name": "shop", "path": "shop", "state": "exited", "failures": 3, "problem": "It has <b>crashed</b>.",
                 "services": [{"name": "db", "state": "running"}, {"name": "web", "state": "exited"}]}]
    page = open_in(owner.name, "application")
    wait_with_reports(page, "document.querySelector('[aria-label=Projects]')", lambda: owner.report(projects=projects))
    wait_in(page, "[aria-label=Projects] tr", "shop", "3 failures", "It has <b>crashed</b>.", "db running",
            "web exited")
    page.press("Overview")
    events = "document.querySelector('[aria-label=Events]')?.innerText"
    wait_with_reports(page, f"{events}.includes('shop of volume {owner.name}')",
                      lambda: owner.report(projects=projects))
