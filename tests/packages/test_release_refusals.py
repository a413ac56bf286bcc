"""`./dev release` makes nothing of mixed versions, and the workflow that calls it is valid."""

import re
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


def refusal(checkout, *arguments):
    done = subprocess.run([checkout / "dev", "release", *arguments], capture_output=True, text=True, timeout=PATIENCE_S)
    assert done.returncode == 1 and not (checkout / "build/dist").exists()
    return done.stderr


def test_a_tag_of_another_version(checkout):
    assert f"the tag is 'v9.9.9', but must be v{VERSION}" in refusal(checkout, "--tag", "v9.9.9")


@pytest.mark.parametrize("name", MANIFESTS)
def test_a_manifest_of_another_version(checkout, name):
    (checkout / name).write_text((checkout / name).read_text().replace(VERSION, "9.9.9"))
    assert f"{name} has the version 9.9.9" in refusal(checkout, "clients")


def test_an_unknown_part_and_a_directory_with_files(checkout):
    assert "no part 'rpm'" in refusal(checkout, "rpm")
    assert "tools is not empty" in refusal(checkout, "--out", "tools")


def test_a_library_whose_licence_is_not_known():
    done = subprocess.run([ROOT / "tools/components.sh", ROOT / "build/release", "bash"], capture_output=True,
                          text=True)
    assert done.returncode == 1 and "lacks the licence of bash" in done.stderr


def test_the_workflow_tests_the_engines_the_mount_and_the_packages():
    groups = re.search(r"\./dev test ([\w ]+)", (ROOT / ".github/workflows/release.yml").read_text())[1]
    assert {"contract", "mount", "packages"} <= set(groups.split())


def test_actionlint_accepts_the_workflow():
    assert run(ROOT / "build/tools/actionlint/bin/actionlint", *(ROOT / ".github/workflows").glob("*.yml")) == ""
