"""What the Debian package installs beside the binary."""

import shlex
import shutil
import subprocess

import pytest

from containers import BINARY, ROOT
from deployments import commands_in

FILES = BINARY.parent / "deploy"  # as CMake wrote them


@pytest.mark.parametrize("unit, source", [("quorate", FILES / "quorate.service"),
                                          ("quorate-witness", FILES / "quorate-witness.service"),
                                          ("quorate-mount@app", ROOT / "deploy/debian/quorate-mount@.service"),
                                          ("quorate-run@app", ROOT / "deploy/debian/quorate-run@.service")],
                         ids=["server", "witness", "mount", "volume"])
def test_systemd_understands_the_units(tmp_path, unit, source):
    text = source.read_text(encoding="utf-8")
    assert "ExecStart=/usr/bin/quorate " in text
    path = tmp_path / f"{unit}.service"
    path.write_text(text.replace("/usr/bin/quorate", str(BINARY)), encoding="utf-8")
    assert shutil.which("systemd-analyze")
    done = subprocess.run(["systemd-analyze", "verify", "--man=no", path], capture_output=True, text=True, check=False)
    assert done.returncode == 0 and not done.stderr, done.stderr


def test_the_configuration_has_no_mistakes():
    done = subprocess.run([BINARY, "config", "check", "--config", FILES / "quorate.toml"],
                          capture_output=True, text=True, check=False, env={})
    # Only the service's user and root may write its data.
    warnings = [line for line in done.stderr.splitlines() if "Cannot write to /var/lib" not in line]
    assert done.returncode == 0 and not warnings, done.stderr
    assert 'data-dir = "/var/lib/quorate"' in done.stdout


def test_the_unit_may_write_the_guides_backup_directory():
    creation, _, setting = commands_in("operating/deployments.md", "backup-to").splitlines()
    directory = creation.split()[-1]
    assert f"\nReadWritePaths=-{directory}\n" in (FILES / "quorate.service").read_text(encoding="utf-8")
    assert shlex.split(setting) == ["quorate", "config", "set", "backup-to", directory]
