"""Tests may walk the directory of a running node."""

from pathlib import Path

pytest_plugins = ["tests.live_directories"]


def test_a_walk_goes_on_after_a_directory_has_vanished(tmp_path: Path) -> None:
    for name in "abc":
        (tmp_path / name).mkdir()
        (tmp_path / name / "file").touch()
    walk = tmp_path.rglob("f*")
    first = next(walk)
    gone, kept = set(tmp_path.glob("*/file")) - {first}
    gone.unlink()
    gone.parent.rmdir()
    assert list(walk) == [kept]
