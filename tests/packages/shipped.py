"""Runs the programs of a release as their users do: outside the checkout, and without the tests' environment."""

import contextlib
import pathlib
import platform
import re
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
DEBIAN = platform.freedesktop_os_release()["VERSION_ID"]
VERSION = re.search(r"project\(quorate VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin"}
PATIENCE_S = 300


def run(*command, **options):
    """Returns its output."""
    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE_S, stdin=subprocess.DEVNULL,
                          **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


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
    """`program` is a list of words. Yields the process, with its `url`."""
    log = directory / "server.log"
    with log.open("w") as errors:
        server = subprocess.Popen([*program, "serve", "--listen", "127.0.0.1:0", *flags], cwd=directory,
                                  env=ENVIRONMENT, stdout=subprocess.PIPE, stderr=errors, text=True)
    try:
        line = server.stdout.readline()
        assert line.startswith("listening on "), log.read_text()
        server.url = line.split()[-1]
        deadline = time.monotonic() + PATIENCE_S
        while subprocess.run(["curl", "-fsk", server.url + "/readyz"], capture_output=True, env=ENVIRONMENT).returncode:
            assert server.poll() is None and time.monotonic() < deadline, log.read_text()
            time.sleep(0.05)
        yield server
    finally:
        server.kill()
        server.communicate()


def follow_tour(program, directory):
    with serving(program, directory) as server:
        run(sys.executable, ROOT / "tests/packages/tour.py", server.url, cwd=directory)
