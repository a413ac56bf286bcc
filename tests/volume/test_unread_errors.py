"""Hosts and mounts serve although nobody reads their standard error."""

from pathlib import Path

import pytest
from volumes import Cluster, Host, Mount, quorate, urls_of

from tests.harness.commands import run
from tests.harness.unread_pipe import UnreadPipe


@pytest.mark.parametrize("kind", ["volume", "mount"])
def test_it_serves_and_stops(
        cluster: Cluster, name: str, tmp_path: Path, ending: list[Mount], kind: str) -> None:
    with UnreadPipe(tmp_path / "pipe") as pipe:
        pipe.fill()
        prefix = ["sh", "-c", 'exec "$@" 2>"$0"', pipe.path]
        if kind == "volume":
            process = Host(urls_of(cluster), tmp_path, "data", name, prefix=prefix)
        else:
            quorate(cluster, "db", "create", name)
            process = Mount(urls_of(cluster), tmp_path, "data", prefix=prefix)
        ending.append(process)
        process.start(waits=False).wait_for(process.is_mounted)
        assert run("sqlite3", process / name, "CREATE TABLE t AS SELECT 1; SELECT * FROM t").stdout == "1\n"
        assert process.stop() == 0
