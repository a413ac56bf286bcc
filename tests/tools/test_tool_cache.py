"""A tool of the tests is installed once for all checkouts."""

import os
import pathlib
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCRIPT = """
source tools/test_tools.sh
die() { exit 1; }
log_file() { echo log; }
get_probe() { basename "$PWD" >"$1/installer"; }
cd "$1"
install_tool probe "$2" "$3"
"""


def install(checkout: pathlib.Path, version: str, function: str = "get_probe") -> str | None:
    """Returns the name of the checkout that has filled the tool's directory, or None if it fails."""
    checkout.mkdir(exist_ok=True)
    done = subprocess.run(["bash", "-euc", SCRIPT, "bash", checkout, version, function], cwd=ROOT, timeout=60,
                          env={**os.environ, "XDG_CACHE_HOME": str(checkout.with_name("cache"))})
    return None if done.returncode else (checkout / "build/tools/probe/installer").read_text().strip()


def test_checkouts_share_a_version_and_keep_their_own(tmp_path: pathlib.Path) -> None:
    assert install(tmp_path / "first", "1") == "first"
    assert install(tmp_path / "second", "1") == "first"
    assert install(tmp_path / "second", "2") == "second"
    assert install(tmp_path / "first", "1", "false") == "first"


def test_a_failed_installation_is_not_used(tmp_path: pathlib.Path) -> None:
    assert install(tmp_path / "first", "1", "false") is None
    assert install(tmp_path / "second", "1") == "second"


def test_a_version_that_was_long_unused_is_removed_and_comes_back(tmp_path: pathlib.Path) -> None:
    install(tmp_path / "first", "1")
    os.utime(tmp_path / "first/build/tools/probe", (0, 0))
    install(tmp_path / "second", "2")
    assert not (tmp_path / "first/build/tools/probe").exists()
    assert install(tmp_path / "first", "1") == "first"
