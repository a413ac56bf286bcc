"""tools/sqlite_source.sh gives the pinned SQLite or none."""

import hashlib
import os
import pathlib
import shutil
import subprocess

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCRIPT = ROOT / "tools/sqlite_source.sh"


@pytest.fixture
def source(tmp_path):
    subprocess.run([SCRIPT, "--plain", tmp_path / "sqlite"], check=True, timeout=500)
    return tmp_path / "sqlite"


def take(source, *options, script=SCRIPT):
    """Runs the script on an archive of `source`. Its cache and `target` are beside that."""
    archive = shutil.make_archive(source, "tar", source.parent, source.name)
    variables = {"XDG_CACHE_HOME": str(source.with_name("cache")), "QUORATE_SQLITE_SOURCE": archive}
    return subprocess.run([script, *options, source.with_name("target")], env=os.environ | variables,
                          capture_output=True, text=True, timeout=500)


def checksum(path):
    return hashlib.sha256(path.read_bytes()).hexdigest()


@pytest.mark.parametrize("name", ["sqlite3.c", "sqlite3.h"])
def test_other_files_are_refused_although_their_version_is_the_same(source, tmp_path, name):
    (source / name).write_bytes((source / name).read_bytes() + b"\n")
    done = take(source)
    assert done.returncode == 1 and "does not have the pinned SQLite" in done.stderr
    assert not (tmp_path / "target").exists()


def test_a_stale_cache_and_a_stale_target_are_replaced(source, tmp_path):
    assert take(source).returncode == 0
    code, header = tmp_path / "target/sqlite3.c", tmp_path / "target/sqlite3.h"
    before = checksum(code), header.stat().st_mtime_ns
    [cached] = tmp_path.glob("cache/**/sqlite3.c")
    for path in (cached, code):
        path.write_bytes(path.read_bytes() + b"\n")
    assert take(source).returncode == 0
    assert (checksum(code), header.stat().st_mtime_ns) == before


def test_a_patch_that_does_not_fit_stops_the_build(source, tmp_path):
    (tmp_path / "tools").mkdir()
    patches = shutil.copytree(ROOT / "engines/sqlite/patches", tmp_path / "engines/sqlite/patches")
    shutil.copy(min(patches.iterdir()), patches / "9-again.diff")
    done = take(source, script=shutil.copy(SCRIPT, tmp_path / "tools"))
    assert done.returncode == 1 and "9-again.diff does not fit" in done.stderr
    assert not (tmp_path / "target").exists()
