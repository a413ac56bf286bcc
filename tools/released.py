"""Runs the API tests of earlier releases, taken from git history, against today's binary.

A test may fail only if tests/released_exceptions.toml says why, and then it must fail. One that could only fail by
waiting for its timeout, or that only checks the release's own documents, is marked with `skip` there, and is not run.
"""

import argparse
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

from tools.changed_tests import changed_tests
from tools.new_files import NoHistoryError, require_commit

# Each release with the settings that its clients need today, the oldest first.
RELEASES = {
    "2aa78ee": {"QUORATE_LEGACY_ROLES": "true"},
    "661975b": {},
    "de06dacc": {},
    "fde1d31b": {},
}
EXCEPTIONS = Path("tests/released_exceptions.toml")
PLUGIN = Path("tests/live_directories.py")
TIMEOUT_S = 3600
TEST_TIMEOUT_S = 600
# A test of 661975b stops the commits of the PostgreSQL server that all share.
WORKERS = {"2aa78ee": 2, "661975b": 1, "de06dacc": 2, "fde1d31b": 2}
# With this line, a release's tests reject every field that its openapi.yaml does not name. Its clients do not.
CLOSES_SCHEMAS = 'schema.setdefault("additionalProperties", False)'


@dataclass
class Outcomes:
    """Tests by their names, such as test_rows.py::test_patch[json]. Failed ones have their messages."""

    passed: set[str] = field(default_factory=set)
    skipped: set[str] = field(default_factory=set)
    failed: dict[str, str] = field(default_factory=dict)


def unpack(release: str, tree: Path) -> None:
    shutil.rmtree(tree, ignore_errors=True)
    (tree / "build").mkdir(parents=True)
    archive = subprocess.run(["git", "archive", release], stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
    (tree / "build/tools").symlink_to(Path("build/tools").resolve())
    shutil.copy(PLUGIN, tree)
    contract = tree / "tests/api/contract.py"
    contract.write_text(contract.read_text().replace(CLOSES_SCHEMAS, "pass"))


def tests_of_its_own(release: str, tree: Path) -> list[str]:
    """Returns the tests that neither today's tree nor a later release has as they were."""
    with tempfile.TemporaryDirectory() as scratch:
        later = [Path(scratch, name) for name in list(RELEASES)[list(RELEASES).index(release) + 1 :]]
        for path in later:
            unpack(path.name, path)
        return changed_tests(tree, [Path.cwd(), *later])


def with_settings(binary: Path, settings: dict[str, str], tree: Path) -> Path:
    """The tests clear the server's environment, so a script sets it."""
    if not settings:
        return binary
    command = shlex.join(["env", *(f"{name}={value}" for name, value in settings.items()), str(binary)])
    script = tree / "build/quorate"
    script.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    script.chmod(0o755)
    return script


def read_outcomes(report: Path) -> Outcomes:
    outcomes = Outcomes()
    for case in ElementTree.parse(report).iter("testcase"):
        name = f"{case.get('classname', '').rpartition('.')[2]}.py::{case.get('name')}"
        if problems := case.findall("failure") + case.findall("error"):
            outcomes.failed[name] = problems[0].get("message", "").partition("\n")[0]
        else:
            (outcomes.passed if case.find("skipped") is None else outcomes.skipped).add(name)
    outcomes.passed -= outcomes.failed.keys()
    return outcomes


def read_exceptions(release: str, is_skipped: bool = False) -> set[str]:
    entries = tomllib.loads(EXCEPTIONS.read_text())["exception"]
    entries = [entry for entry in entries if entry.get("skip", False) == is_skipped]
    return {test for entry in entries if release in entry["releases"] and entry["why"] for test in entry["tests"]}


def judge(outcomes: Outcomes, exceptions: set[str], files: list[str]) -> list[str]:
    """Returns what is wrong. `files` are the files or tests that were run; empty for all."""
    expected = {name for name in exceptions if not files or {name.split("::")[0], name.split("[")[0]} & set(files)}
    return [
        *(f"FAILED {name}: {why[:200]}" for name, why in outcomes.failed.items() if name not in exceptions),
        *(
            f"{name} {'no longer fails' if name in outcomes.passed else 'does not exist'}: remove it from {EXCEPTIONS}"
            for name in sorted(expected - outcomes.failed.keys() - outcomes.skipped)
        ),
    ]


def check_release(release: str, files: list[str], only_changed: bool, binary: Path) -> bool:
    exceptions = read_exceptions(release)
    tree = Path("build/released", release).resolve()
    unpack(release, tree)
    if only_changed:
        files = [test for test in tests_of_its_own(release, tree) if not files or test.split("::")[0] in files]
        if not set(files) - read_exceptions(release, is_skipped=True):
            print(f"{release}: none of its tests has changed")
            return True
    log, report = tree.with_suffix(".log"), tree / "build/report.xml"
    print(f"{release}: running its tests, see {os.path.relpath(log)}", flush=True)
    tests = [f"tests/api/{file}" for file in files] or ["tests/api"]
    command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--rootdir=.", f"--junitxml={report}"]
    command += [f"--timeout={TEST_TIMEOUT_S}", f"--numprocesses={WORKERS[release]}"]
    command += ["--dist=loadfile", "--durations=20", "-p", PLUGIN.stem]
    command += [f"--deselect=tests/api/{name}" for name in read_exceptions(release, is_skipped=True)]
    environment = {**os.environ, "QUORATE_BINARY": str(with_settings(binary, RELEASES[release], tree))}
    environment.pop("CI", None)  # with it, pytest takes minutes to show how two large documents differ
    with log.open("w") as output:
        limited = ["timeout", "--foreground", "--signal=INT", "--kill-after=60", str(TIMEOUT_S), *command, *tests]
        status = subprocess.run(limited, cwd=tree, env=environment, stdout=output, stderr=output).returncode
    if status not in (0, 1) or not report.exists():
        print(f"{log.read_text()[-2000:]}\n{release}: its tests did not run to the end (exit code {status})")
        return False
    outcomes = read_outcomes(report)
    problems = judge(outcomes, exceptions, files)
    excepted = len(exceptions & outcomes.failed.keys())
    summary = (
        f"{release}: {len(outcomes.passed)} passed, {len(outcomes.failed) - excepted} failed, "
        f"{excepted} failed as excepted, {len(outcomes.skipped)} skipped"
    )
    print(*problems, *(f"SKIPPED {name}" for name in sorted(outcomes.skipped)), summary, sep="\n")
    return not problems and not (outcomes.skipped and os.environ.get("QUORATE_TEST_FAIL_SKIPS"))


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev released", description=__doc__)
    parser.add_argument("release", nargs="?", choices=RELEASES, help="default: each in turn")
    parser.add_argument("files", nargs="*", metavar="FILE", help="files of its tests/api, such as test_rows.py")
    parser.add_argument("--changed", action="store_true", help="only tests that differ from all later ones")
    arguments = parser.parse_args()
    releases = [arguments.release] if arguments.release else list(RELEASES)
    files = [Path(file).name for file in arguments.files]
    binary = Path(os.environ.get("QUORATE_BINARY", "build/release/quorate")).resolve()
    if not binary.is_file():
        parser.error(f"{binary} does not exist.")
    try:
        for release in releases:
            require_commit(release)
    except NoHistoryError as error:
        print(f"released: {error}", file=sys.stderr)
        return 2
    results = [check_release(release, files, arguments.changed, binary) for release in releases]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
