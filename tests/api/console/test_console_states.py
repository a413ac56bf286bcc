"""The console shows no state in green that the server does not confirm."""

import os
import shutil
import signal

import pytest
from test_console import browser, open_page  # noqa: F401  (fixtures)
from test_console_mounts import report
from test_console_operating import open_in, server, wait_in  # noqa: F401  (fixtures)
from volume_client import new_owner

from tests.harness.waiting import eventually

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

NOTHING_GREEN = "!document.querySelector('.is-good')"


def wait_with_reports(page, condition, send_reports):
    """Hosts are silent 2 s after their last report."""
    def holds():
        send_reports()
        return page.evaluate(f"new Promise((done) => setTimeout(() => done(Boolean({condition})), 100))")
    eventually(holds, page.text, 60)


def test_a_deleted_volume_does_not_run(server, open_in):  # noqa: F811
    owner = new_owner(server)
    page = open_in(owner.name, "application")
    page.wait_text("Hosts")
    wait_with_reports(page, "document.querySelector('.facts .is-good')", owner.report)
    assert server.session.delete(f"{server.url}/v1/databases/{owner.name}").ok
    page.wait(f"{NOTHING_GREEN} && find('Choose a database') && !find('Restore')")


@pytest.mark.parametrize("fault", [signal.SIGSTOP, signal.SIGKILL], ids=["hangs", "dies"])
def test_nothing_runs_as_far_as_a_lost_server_can_tell(make_server, open_page, fault):  # noqa: F811
    lost = make_server()
    owner = new_owner(lost)
    page = open_page(lost)
    page.wait_text("3 of 3")
    wait_with_reports(page, "document.querySelectorAll('td .is-good, td.is-good').length === 2",
                      lambda: (owner.report(), report(lost, 1, "web2")))
    os.kill(lost.process.pid, fault)
    try:
        page.wait(f"{NOTHING_GREEN} && !document.body.innerText.includes('3 of 3')")
    finally:
        lost.kill()


def test_a_backup_is_restorable_only_while_its_check_passes(make_server, open_page, tmp_path):  # noqa: F811
    scratch = tmp_path / "scratch"
    scratch.write_text("")
    checked = make_server("--backup-to", tmp_path / "backups", "--backup-every-ms", 100, "--backup-check-every-ms", 500,
                          "--backup-check-dir", scratch)
    page = open_page(checked, "databases")
    wait_in(page, "td:has(.is-bad)", "check failed")
    scratch.unlink()
    wait_in(page, "td:has(.is-good)", "restorable")
    checked.kill()
    page.wait(NOTHING_GREEN)


def test_a_backup_whose_timeline_cannot_be_read_is_unknown(open_in):  # noqa: F811
    page = open_in("main", "backup")
    page.wait_text("written, not checked", "The backup begins on")
    page.call("Network.setBlockedURLs", urls=["*/v1/log?*"])
    page.press("List commits")
    wait_in(page, ".facts .state", "unknown")
