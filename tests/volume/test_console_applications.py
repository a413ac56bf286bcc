"""Applications in the console, with real hosts in a real browser."""

import contextlib
import json
import os
import pathlib
import shutil

import pytest
from volumes import PATIENCE_S, Cluster, quorate, urls_of, wait_any_owner, wait_until

from tests.api.browser import Browser

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

HOSTILE = "<img src=x onerror=alert(1)>"
# It fails once.
COMMAND = ["sh", "-c", 'cd "$0"; [ -e failed ] || { touch failed; exit 3; }; exec sleep infinity', "{dir}"]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    flags = ["--backup-to", str(tmp_path_factory.mktemp("backup")), "--backup-every-ms", "200"]
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("console"), flags=flags)) as started:
        started.start()
        assert wait_until(lambda: "up to date" in quorate(started, "status", check=False).stdout, PATIENCE_S, 0.2)
        yield started


@pytest.fixture
def page(cluster, tmp_path):
    with Browser(tmp_path / "browser") as browser:
        opened = browser.open(f"{cluster.others(cluster.leader())[0].url}/console", height=1400)
        yield opened
        assert opened.errors == [] and opened.evaluate("document.images.length") == 0


def wait_row(page, region, *texts):
    page.wait(f"[...document.querySelectorAll('[aria-label=\"{region}\"] tbody tr')]"
              f".some((row) => {json.dumps(texts)}.every((text) => row.innerText.includes(text)))")


def keep_picture(page, name):
    if folder := os.environ.get("QUORATE_TEST_PICTURES"):
        page.save_screenshot(pathlib.Path(folder) / f"{name}.png")


def test_an_application_is_browsed_moved_and_restored(cluster, name, host, standby, page):
    first, second = (start("--restart", urls=urls_of(cluster), command=COMMAND) for start in (host, standby))
    first.wait_log("Failures in a row")
    first.shell(f"mkdir uploads; echo then >'uploads/{HOSTILE}'")
    wait_row(page, "Volumes", name, "running")
    assert page.text().index("Applications") < page.text().index("Nodes running")

    page.press(name)
    wait_row(page, "Hosts", "owner", str(first.path))
    wait_row(page, "Last exits", "The command has exited with 3.")
    assert page.evaluate("find('Tables') ?? null") is None
    page.press("uploads/")
    wait_row(page, "Files", HOSTILE, "5 bytes")
    wait_row(page, "Commits", HOSTILE)
    keep_picture(page, "application")

    page.press("Move")
    page.choose("Standby", page.evaluate("document.querySelector('dialog option:last-child').value"))
    page.press("Move")
    second.wait_owner().shell("rm -r uploads; echo now >later")
    wait_row(page, "Hosts", "owner", str(second.path))
    # The host has started itself anew to stand by.
    wait_row(page, "Hosts", "standby", str(first.path))
    wait_row(page, "Last exits", "The command has exited with 3.")

    page.press("Restore to before this")
    page.choose("after commit", None)
    page.fill("Type", name)
    keep_picture(page, "restore")
    page.press("Restore")
    page.wait_text(f"Restored {name}")
    assert wait_any_owner(first, second).shell("cat uploads/*; ls") == "then\nfailed\nuploads\n"
    page.press("Open it")
    wait_row(page, "Files", "later")
    page.press("Overview")
    wait_row(page, "Volumes", "before-restore", "no owner")
    wait_row(page, "Volumes", name, "running")
    assert page.evaluate("document.querySelectorAll('.is-bad, .is-problem').length") == 0
    keep_picture(page, "overview")
