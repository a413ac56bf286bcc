"""Real builds of SQLite, each as a program that behaves like connection.py. `./dev test mount` installs them."""

import sys

import pytest
from mounts import PYTHON_CONNECTION, TESTS, WITH_OWN_SQLITE

TOOLS = TESTS.parent / "build" / "tools"
SOURCES = TESTS / "mount" / "builds"


def python_with(tool):
    return ["env", f"PYTHONPATH={TOOLS / tool}", sys.executable]


BUILDS = {
    "debian": PYTHON_CONNECTION,
    "own": [*WITH_OWN_SQLITE, *PYTHON_CONNECTION],
    "apsw-3.55": [*python_with("apsw"), SOURCES / "apsw_connection.py"],
    "apsw-newest": [*python_with("apsw_newest"), SOURCES / "apsw_connection.py"],
    "better-sqlite3": ["env", f"NODE_PATH={TOOLS / 'better_sqlite3/node_modules'}", TOOLS / "better_sqlite3/node",
                       SOURCES / "connection.cjs"],
    "modernc": [TOOLS / "go_sqlite/connection", "sqlite"],
    "ncruces": [TOOLS / "go_sqlite/connection", "sqlite3"],
}
all_builds = pytest.mark.parametrize("build", BUILDS.values(), ids=BUILDS)
