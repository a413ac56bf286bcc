"""Runs the tests of earlier releases on today's binary, in clusters that the release has created.

A test may fail only if tests/released_exceptions.toml says why, and then it must fail. One that could only fail by
waiting for its timeout, that would spoil the next one, or that only checks the release's own documents, is marked with
`skip` there, and is not run. A test with a race is mended instead, by a diff in tests/released_repairs.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

from tools.changed_tests import changed_apart_from
from tools.new_files import NoHistoryError, require_commit
from tools.released_repairs import repair_tests

# Each release with its version, the oldest first.
RELEASES = {"2aa78ee": "0.1", "661975b": "0.2", "de06dacc": "0.3", "fde1d31b": "0.4", "9703e153": "0.5",
            "9742d606": "1.0"}
# The last release whose clusters record no `compatibility`, and so can pass for those of an earlier one.
STAND_IN = "fde1d31b"
# The groups of tests, each with the first release whose tests are run. Outside `api`, names begin with the group.
GROUPS = {"api": "0.1", "sdk": "0.1", "mount": "0.5", "volume": "0.5"}
# These measure, inject faults or upgrade. They say nothing about programs that were written against the release.
NOT_RUN = ("mount/test_mount_bench.py", "mount/test_mount_chaos.py", "mount/test_upgrade_under_mount.py",
           "volume/test_service_chaos.py", "volume/test_upgrade_under_host.py", "volume/test_volume_chaos.py")
# For a release, two later commits between which its tests only changed how they wait, launch and run commands. With
# --changed, a test is not run again for that.
REWRITES = {"9703e153": ("75db8e54", "b3b2c436")}
# With --changed, these stand for the tests of a release's clients.
SOME_CLIENT_TESTS = [f"sdk/test_clients.py::test_{name}" for name in
                     ("values_are_exact", "a_write_whose_response_is_lost_is_not_done_again")]
# Of the generated clients, only this one rejects added fields.
SOME_CLIENT_TESTS.append("sdk/test_sdk.py::test_the_example_works_and_survives_the_loss_of_the_leader[go]")
EXCEPTIONS = Path("tests/released_exceptions.toml")
PLUGINS = (Path("tests/live_directories.py"), Path("tests/released_clusters.py"))
TIMEOUT_S = 3600
TEST_TIMEOUT_S = 600
# A test of 661975b stops the commits of the PostgreSQL server that all share.
WORKERS = {"2aa78ee": 2, "661975b": 1, "de06dacc": 2, "fde1d31b": 2, "9703e153": 2, "9742d606": 2}
# With this line, a release's tests reject every field that its openapi.yaml does not name. test_added_fields.py
# covers the clients that do.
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
    repair_tests(release, tree)
    (tree / "build/tools").symlink_to(Path("build/tools").resolve())
    for plugin in PLUGINS:
        shutil.copy(plugin, tree)
    contract = tree / "tests/api/contract.py"
    contract.write_text(contract.read_text().replace(CLOSES_SCHEMAS, "pass"))


def groups_of(release: str) -> list[str]:
    return [group for group, first in GROUPS.items() if first <= RELEASES[release]]


def name_in(group: str, test: str) -> str:
    return f"{group}/{test}" if group in GROUPS.keys() - {"api"} else test


def tests_of_its_own(release: str, tree: Path) -> list[str]:
    """Returns the tests that neither today's tree nor a later release has as they were, and some of its clients."""
    with tempfile.TemporaryDirectory() as scratch:
        later = [Path(scratch, name) for name in list(RELEASES)[list(RELEASES).index(release) + 1 :]]
        rewrite = [Path(scratch, commit) for commit in REWRITES.get(release, ())]
        for path in later + rewrite:
            unpack(path.name, path)
        own = [name_in(group, test) for group in groups_of(release) if group != "sdk"
               for test in changed_apart_from(rewrite, tree, [*later, Path.cwd()], group)]
    return own + (SOME_CLIENT_TESTS if (tree / "clients").exists() else [])


def choose_tests(release: str, tree: Path, files: list[str], only_changed: bool) -> list[str]:
    if only_changed:
        chosen = [test for test in tests_of_its_own(release, tree) if not files or test.split("::")[0] in files]
    else:
        chosen = files or [name_in(group, file.name) for group in groups_of(release)
                           for file in sorted(tree.glob(f"tests/{group}/test_*.py"))]
    skipped = read_exceptions(release, is_skipped=True)
    return [test for test in chosen if test not in skipped and not test.startswith(NOT_RUN)]


def creator_of(release: str, servers: dict[str, str]) -> dict[str, str]:
    """Returns the variables of released_clusters.py."""
    if release in servers:
        return {"RELEASED_CREATOR": servers[release]}
    print(f"{release}: its server is not built, so {STAND_IN} creates the clusters, marked as from {RELEASES[release]}")
    return {"RELEASED_CREATOR": servers[STAND_IN], "RELEASED_NOTE": RELEASES[release]}


def path_of(test: str) -> str:
    return f"tests/{test}" if test.partition("/")[0] in GROUPS else f"tests/api/{test}"


def read_outcomes(report: Path) -> Outcomes:
    outcomes = Outcomes()
    for case in ElementTree.parse(report).iter("testcase"):
        package, _, module = case.get("classname", "").rpartition(".")
        name = name_in(package.rpartition(".")[2], f"{module}.py::{case.get('name')}")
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


def check_release(release: str, files: list[str], only_changed: bool, variables: dict[str, str]) -> bool:
    tree = Path("build/released", release).resolve()
    unpack(release, tree)
    chosen = choose_tests(release, tree, files, only_changed)
    # Each group has a conftest.py of its own.
    groups = {group: [test for test in chosen if path_of(test).startswith(f"tests/{group}/")] for group in GROUPS}
    results = [check_group(release, group, tests, variables) for group, tests in groups.items() if tests]
    if not results:
        print(f"{release}: none of its tests has changed")
    return all(results)


def check_group(release: str, group: str, files: list[str], variables: dict[str, str]) -> bool:
    exceptions = read_exceptions(release)
    tree = Path("build/released", release).resolve()
    log, report = tree.with_suffix(f".{group}.log"), tree / f"build/{group}.xml"
    print(f"{release}: running {len(files)} tests or files of tests/{group}, see {os.path.relpath(log)}", flush=True)
    tests = list(map(path_of, files))
    command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--rootdir=.", f"--junitxml={report}"]
    command += [f"--timeout={TEST_TIMEOUT_S}", f"--numprocesses={0 if group == 'sdk' else WORKERS[release]}"]
    command += ["--dist=loadfile", "--durations=20", *(word for plugin in PLUGINS for word in ("-p", plugin.stem))]
    command += [f"--deselect={path_of(name)}" for name in read_exceptions(release, is_skipped=True)]
    environment = {**os.environ, **variables}
    environment["RELEASED_VERSION"] = RELEASES[release]
    environment.pop("QUORATE_COMPAT", None)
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
    parser.add_argument("files", nargs="*", metavar="FILE", help="such as test_rows.py, or volume/test_cache.py")
    parser.add_argument("--changed", action="store_true", help="only tests that differ from all later ones")
    parser.add_argument("--server", action="append", required=True, metavar="RELEASE=PATH", help="./dev adds these")
    arguments = parser.parse_args()
    releases = [arguments.release] if arguments.release else list(RELEASES)
    files = [file.removeprefix("tests/").removeprefix("api/") for file in arguments.files]
    binary = Path(os.environ.get("QUORATE_BINARY", "build/release/quorate")).resolve()
    if not binary.is_file():
        parser.error(f"{binary} does not exist.")
    try:
        for release in releases:
            require_commit(release)
    except NoHistoryError as error:
        print(f"released: {error}", file=sys.stderr)
        return 2
    servers, today = dict(each.split("=", 1) for each in arguments.server), {"QUORATE_BINARY": str(binary)}
    results = [check_release(each, files, arguments.changed, today | creator_of(each, servers)) for each in releases]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
