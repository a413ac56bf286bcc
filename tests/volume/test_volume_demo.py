"""The first part of `./dev demo`."""

import pathlib
import subprocess
import sys

from volumes import BINARY, PATIENCE_S, environment

DEMO = pathlib.Path(__file__).resolve().parents[2] / "tools/volume_demo.py"


def run_demo(directory, *prefix):
    done = subprocess.run([*prefix, sys.executable, DEMO, BINARY], env=environment(TMPDIR=str(directory)),
                          capture_output=True, text=True, timeout=3 * PATIENCE_S)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_the_program_moves_and_nothing_is_left(tmp_path):
    output = run_demo(tmp_path)
    assert "host2 took over" in output and "serves all" in output
    assert list(tmp_path.iterdir()) == []


def test_without_the_device_it_says_so_and_succeeds(tmp_path):
    output = run_demo(tmp_path, "unshare", "--mount", "sh", "-c", 'mount -t tmpfs tmpfs /dev && exec "$@"', "sh")
    assert output.startswith("Skipping the demo of volumes: /dev/fuse cannot be opened")


def test_without_the_capability_it_says_so_and_succeeds(tmp_path):
    assert "Skipping the demo of volumes" in run_demo(tmp_path, "setpriv", "--bounding-set=-sys_admin")
