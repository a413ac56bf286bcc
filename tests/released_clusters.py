"""A plugin for pytest that has an earlier release create the clusters of its own tests. Today's binary then runs them.

RELEASED_CREATOR names that release's server. If it is a later one, RELEASED_NOTE has the version that today's binary
notes when it finds the release's files, which tests/released checks on the files that the release has stored.
"""

import itertools
import os
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest

# The options that decide which cluster is created.
FOUNDING = ("--db", "--backup", "--mode", "--cluster-id")
# With these, the test sets up something else than the nodes of one process.
UNUSUAL = ("--node-id", "--config", "--data-dir", "--engine")
# These tests show the very first start, with its term and indexes.
FIRST_START = "from_top_to_bottom"
# The upgrade from 0.2 needs more room than these tests' disks have, and adds a snapshot to a backup.
WITHOUT_CONVERSION = ("test_full_disk.py", "test_a_snapshot_that_is_lost_is_replaced")


def note_release(databases: Iterable[Path]) -> None:
    if version := os.environ.get("RELEASED_NOTE"):
        for database in databases:
            Path(f"{database}-compatibility").write_text(version + "\n")


def patch_server(module: Any) -> None:
    start = module.Server.start

    def create_and_start(server: Any, *arguments: Any, **options: Any) -> Any:
        words = [word for flag in map(str, server.flags)
                 for word in (flag.split("=", 1) if flag.startswith("--") else [flag])]
        founding = [pair for pair in itertools.pairwise(words) if pair[0] in FOUNDING]
        named = [server.folder / name for option, value in founding if option in FOUNDING[:2]
                 for name in value.split(",")]
        named = named or [server.folder / name for name in server.environment.get("QUORATE_DB", "").split(",") if name]
        databases = named or [server.folder / node / "data.db" for node in ("n1", "n2", "n3")]
        test, version = os.environ["PYTEST_CURRENT_TEST"], os.environ["RELEASED_VERSION"]
        is_new = version == "0.2" and any(name in test for name in WITHOUT_CONVERSION)
        is_usual = not set(UNUSUAL) & set(words) and FIRST_START not in test and not is_new
        if server.process is None and is_usual and not any(map(os.path.lexists, databases)):
            creator = module.Server(server.folder, *itertools.chain(*founding))
            # Its traces would reach the test's collector before those of the server under test.
            creator.environment = {name: value for name, value in server.environment.items() if "OTEL_" not in name}
            with pytest.MonkeyPatch.context() as patch:
                patch.setattr(module, "BINARY", os.environ["RELEASED_CREATOR"])
                start(creator)
            assert creator.stop() == 0, creator.log()
            creator.log_path.unlink()
            note_release(databases)
        # PostgreSQL keeps no trace of the release, so its operator has to name one before 0.4. With --config, today's
        # binary creates the cluster.
        if is_new or ({"--engine", "--config"} & set(words) and version < "0.4"):
            server.environment["QUORATE_COMPATIBILITY"] = version
        return start(server, *arguments, **options)

    module.Server.start = create_and_start


def patch_cluster(module: Any) -> None:
    start = module.Cluster.start

    def create_and_start(cluster: Any) -> Any:
        if not any(node.database.exists() for node in cluster):
            with pytest.MonkeyPatch.context() as patch:
                patch.setattr(module, "BINARY", os.environ["RELEASED_CREATOR"])
                for node in cluster:
                    patch.setattr(node, "binary", module.BINARY, raising=False)
                start(cluster)
                cluster.stop()
            note_release(node.database for node in cluster)
        return start(cluster)

    module.Cluster.start = create_and_start


def pytest_collection_finish() -> None:
    if hasattr(sys.modules["conftest"], "Server"):
        patch_server(sys.modules["conftest"])
    else:
        patch_cluster(sys.modules["processes"])
