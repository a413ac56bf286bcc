"""An older cluster passes its compatibility on to new nodes, and records it once the way back has ended."""

from collections.abc import Callable
from typing import Any

import pytest
from test_stored_data import VERSIONS, check_restored


def test_the_release_outlives_the_files_that_showed_it(unpack: Callable[[str], Any]) -> None:
    cluster = unpack("de06dacc/processes_stopped")
    cluster.start()
    cluster.stop()
    notes = sorted(cluster.directory.rglob("*-compatibility"))
    assert [note.read_text() for note in notes] == ["0.3\n"] * 3
    for note in notes[:2]:
        note.unlink()
    cluster.start()
    cluster.wait_settled()
    cluster.wait_until(lambda: all(note.exists() for note in notes))

    changed = cluster.first().call("PUT", "/v1/settings/max-statements", json={"value": "500"})
    assert "cannot go back" in changed["warnings"][-1]
    cluster.stop()
    for note in notes:
        note.unlink()
    cluster.start()
    cluster.wait_settled()
    assert [each.call("GET", "/v1/settings/compatibility")["value"] for each in cluster.servers()] == ["0.3"] * 3
    cluster.stop()


@pytest.mark.parametrize(("release", "is_continued"),
                         [("661975b", False), ("de06dacc", False), ("de06dacc", True), ("fde1d31b", False),
                          ("9703e153", False), ("9742d606", False)])
def test_a_restore_keeps_the_release(unpack: Callable[[str], Any], release: str, is_continued: bool) -> None:
    cluster = unpack(f"{release}/embedded_stopped")
    if is_continued:
        cluster.start("--backup-to", "backups", "--backup-every-ms", "50")
        cluster.wait_until(lambda: any(cluster.directory.glob("backups/*/keeper")))
        cluster.stop()
    check_restored(cluster, cluster.manifest["rows"])
    assert cluster.first().call("GET", "/v1/settings/compatibility")["value"] == VERSIONS[release]
