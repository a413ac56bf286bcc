"""A new directory survives a power cut only if its parent is synced afterwards."""

import pathlib
from typing import Any

from backups import EVERY, run, wait_for_backup
from conftest import ROOT
from tenants import create

from tests.harness.preloading import library_of


def test_the_parent_of_every_directory_that_stays_is_synced(make_server: Any, tmp_path: pathlib.Path) -> None:
    trace, place = tmp_path / "trace", tmp_path / "backups/of/shop"
    library = library_of(ROOT / "tests/api/nodes/trace_directories.c")
    environment = {"LD_PRELOAD": str(library), "TRACE_FILE": str(trace)}
    server = make_server("--db", "deep/below/n1.db", "--backup-to", place, *EVERY, "--backup-snapshot-every-ms", 300,
                         environment=environment)
    create(server, "shop")
    server.wait_for(lambda: list(place.glob("*/databases")))
    wait_for_backup(server)
    assert server.stop() == 0
    for command in (("restore", "--from", place, "--db", tmp_path / "restored/below/n1.db"),
                    ("certs", "--out", f"{tmp_path}/keys/below/", "n1")):
        done = run(*command, environment=environment)
        assert done.returncode == 0, done.stderr

    calls = trace.read_text().splitlines()
    made = {pathlib.Path(call[6:]): at for at, call in enumerate(calls) if call.startswith("mkdir ")}
    assert {place.name, "databases", "deep", "restored", "keys"} <= {path.name for path in made}
    assert [path for path, at in made.items() if path.exists() and f"fsync {path.parent}" not in calls[at:]] == []
