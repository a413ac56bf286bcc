"""The page that shows the API's description, in a real browser."""

import os
import shutil
import subprocess

import pytest


@pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")
def test_a_browser_shows_it(server, tmp_path):
    flags = ["--no-sandbox"] if os.geteuid() == 0 else []
    page = subprocess.run(["chromium", "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
                           "--disable-background-networking", "--disable-component-update", *flags, f"--user-data-dir={tmp_path}",
                           "--virtual-time-budget=30000", "--dump-dom", server.url + "/docs"],
                          capture_output=True, text=True, timeout=120).stdout
    assert "Optimistic locking" in page and "Download OpenAPI description" in page


def test_the_script_is_whole_and_names_its_licence(server):
    response = server.get("/docs/redoc.js")
    assert response.headers["Content-Encoding"] == "gzip" and "MIT License" in response.text[:200]
    assert len(response.text) > 1_000_000
