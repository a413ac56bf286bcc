"""Runs the programs of a release as their users do: outside the checkout, and without the tests' environment."""

import contextlib
import platform
import re
import sys

from tests.harness import commands
from tests.harness.paths import ROOT
from tests.harness.server import ServerProcess

DEBIAN = platform.freedesktop_os_release()["VERSION_ID"]
VERSION = re.search(r"project\(quorate VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin"}
PATIENCE_S = 300


def run(*command, **options):
    """Returns its output."""
    return commands.run(*command, timeout_s=PATIENCE_S, **{"env": None} | options).stdout


def install_archive(dist, prefix):
    """Follows the manual, and returns the program."""
    script = re.search(r"```sh\n(sha256sum .*?)```", (ROOT / "docs/start/install.md").read_text(), re.DOTALL)[1]
    prefix.mkdir(parents=True)
    printed = run("bash", "-ec", script.replace("sudo ", "").replace("/usr/local", str(prefix)), cwd=dist,
                  env={"PATH": f"{prefix}/bin:/usr/bin"})
    assert VERSION in printed.splitlines()[-1]
    return prefix / "bin/quorate"


@contextlib.contextmanager
def serving(program, directory, *flags):
    """`program` is a list of words. Yields the server, which is ready."""
    with ServerProcess(directory / "server.log", directory, ENVIRONMENT) as server:
        server.listen([*program, "serve", "--listen", "127.0.0.1:0", *flags]).wait_ready(PATIENCE_S)
        yield server


def follow_tour(program, directory):
    with serving(program, directory) as server:
        run(sys.executable, ROOT / "tests/packages/tour.py", server.url, cwd=directory)
