"""The first admin of a new cluster logs in to the console and adds a machine, in a real browser."""

import contextlib
import shutil
import sys
from pathlib import Path
from typing import Any

import pytest
from conftest import ROOT
from test_console import browser  # noqa: F401  (a fixture)

sys.path.append(str(ROOT / "tests/cluster"))

from processes import BINARY, LeashedNetwork

from chaos.machines import Site  # isort: skip  (processes makes it importable)

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")


def test_a_machine_joins_with_the_command_that_is_shown(browser: Any, tmp_path: Path) -> None:  # noqa: F811
    with contextlib.closing(Site(tmp_path, LeashedNetwork([]), BINARY)) as site:
        unused = [line.split("_")[1] for line in site.init()]
        site.must("quorate db create shop")
        page = browser.open("about:blank")
        # The browser does not know the CA that this test has just made.
        page.call("Security.setIgnoreCertificateErrors", ignore=True)
        page.call("Page.navigate", url=site["first"].url + "/console")
        page.fill("Token", site.variables["QUORATE_TOKEN"])
        page.press("Log in")
        page.press("Add a node")
        page.press("Create a join token")
        page.wait_text("Run this on the new machine")
        site["second"].serve(page.evaluate("document.querySelector('.secret').innerText"))
        page.press("Close")
        site.must("quorate node wait --count 2")
        page.wait_text("2 of 2")
        assert "restore a backup" not in site["first"].log() + site["second"].log()

        page.press("Users")
        page.press(f"Revoke the join token {unused[0]}")
        page.press("Revoke token")
        page.wait("document.querySelectorAll('[aria-label=\"Join tokens\"] tbody tr').length === 1")
        assert unused[1] in page.text() and page.errors == []
        page.close()
