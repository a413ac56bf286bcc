"""`./dev release` makes nothing of mixed versions, and the workflow that calls it is valid."""

import os
import shutil
import subprocess

import pytest
from shipped import PATIENCE_S, ROOT, VERSION, run

MANIFESTS = ["openapi.yaml", "clients/python/pyproject.toml", "clients/typescript/package.json"]


@pytest.fixture
def checkout(tmp_path):
    """Has only what a release reads before it builds."""
    copy = tmp_path / "checkout"
    shutil.copytree(ROOT / "tools", copy / "tools")
    for name in ("dev", "CMakeLists.txt", *MANIFESTS):
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, copy / name)
    return copy


def refusal(checkout, *arguments, **variables):
    environment = {name: value for name, value in os.environ.items() if name != "QUORATE_SQLITE_SOURCE"} | variables
    done = subprocess.run([checkout / "dev", "release", *arguments], capture_output=True, text=True, env=environment,
                          timeout=PATIENCE_S)
    assert done.returncode == 1 and not (checkout / "build/dist").exists()
    return done.stderr


def test_a_tag_of_another_version(checkout):
    assert f"the tag is 'v9.9.9', but must be v{VERSION}" in refusal(checkout, "--tag", "v9.9.9")


@pytest.mark.parametrize("name", MANIFESTS)
def test_a_manifest_of_another_version(checkout, name):
    (checkout / name).write_text((checkout / name).read_text().replace(VERSION, "9.9.9"))
    assert f"{name} has the version 9.9.9" in refusal(checkout, "clients")


def test_another_sqlite_although_its_version_is_the_same(checkout, tmp_path):
    cached = tmp_path / "cache/quorate/sqlite" / run(ROOT / "tools/sqlite_source.sh", "--version").strip()
    cached.mkdir(parents=True)
    shutil.copy(ROOT / "build/release/sqlite/sqlite3.h", cached)
    (cached / "sqlite3.c").write_bytes((ROOT / "build/release/sqlite/sqlite3.c").read_bytes() + b"\n")
    assert "a release needs SQLite" in refusal(checkout, "archive", XDG_CACHE_HOME=str(tmp_path / "cache"))


def test_the_pinned_sqlite_can_come_from_a_file(tmp_path):
    pinned = ROOT / "build/release/sqlite"
    run("tar", "-C", pinned.parent, "-cf", tmp_path / "sqlite.tar", "sqlite/sqlite3.c", "sqlite/sqlite3.h")
    run(ROOT / "tools/sqlite_source.sh", "--pinned", tmp_path / "source",
        env={**os.environ, "XDG_CACHE_HOME": str(tmp_path), "QUORATE_SQLITE_SOURCE": str(tmp_path / "sqlite.tar")})
    assert (tmp_path / "source/sqlite3.c").read_bytes() == (pinned / "sqlite3.c").read_bytes()


def test_an_unknown_part_and_a_directory_with_files(checkout):
    assert "no part 'rpm'" in refusal(checkout, "rpm")
    assert "tools is not empty" in refusal(checkout, "--out", "tools")


def test_a_library_whose_licence_is_not_known():
    done = subprocess.run([ROOT / "tools/components.sh", ROOT / "build/release", "bash"], capture_output=True,
                          text=True)
    assert done.returncode == 1 and "lacks the licence of bash" in done.stderr


def test_actionlint_accepts_the_workflow():
    assert run(ROOT / "build/tools/actionlint/bin/actionlint", ROOT / ".github/workflows/release.yml") == ""
