"""A plugin for pytest that chooses the tests of a suite.

| --suite | has |
|---|---|
| usual | what usual.toml names, without NEEDS_INSTALLING: `./dev test` |
| long | everything else: `./dev test long` |
| a part of quick.toml | what it names of the long suite, likewise: `./dev quick PART` |
| changed | the rest of the long suite, beginning with the files nearest to --changed-paths, for --budget-s |
"""

import re
import time
from pathlib import Path

import pytest
import tomllib

TESTS = Path(__file__).resolve().parent
USUAL = tomllib.loads((TESTS / "usual.toml").read_text())
# The first list that names a test has it.
LISTS = {"usual": USUAL} | tomllib.loads((TESTS / "quick.toml").read_text())
# The names of cases that use PostgreSQL, or a build of SQLite that only the long suite installs.
NEEDS_INSTALLING = re.compile("postgres|apsw-|better-sqlite3|modernc|ncruces")
DEADLINE = pytest.StashKey[float]()


def list_of(file: Path, case: str) -> str | None:
    path = file.resolve().relative_to(TESTS).as_posix()
    names = {path.partition("/")[0], path, f"{path}::{case.partition('[')[0]}"}
    for name, chosen in LISTS.items():
        if names & set(chosen["tests"]) and not names & set(chosen.get("except", ())):
            return None if name != "full_only" and NEEDS_INSTALLING.search(case) else name
    return None


def is_in(suite: str, item: pytest.Item) -> bool:
    listed = list_of(item.path, item.name)
    return {"all": True, "long": listed != "usual", "changed": listed is None}.get(suite, listed == suite)


def words_of(path: str) -> set[str]:
    return {word.removesuffix("s") for word in re.findall("[a-z0-9]+", path.rpartition(".")[0])} - {"test"}


def nearness(file: Path, changed: list[str]) -> tuple[bool, int]:
    """A test file that has changed is nearest. Then comes the one whose name shares a word with most paths."""
    own = words_of(file.name)
    name = file.resolve().relative_to(TESTS.parent).as_posix()
    return name in changed, sum(not own.isdisjoint(words_of(path)) for path in changed)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--suite", choices=["all", "long", "changed", *LISTS], default="all")
    parser.addoption("--changed-paths", type=Path, metavar="FILE")
    parser.addoption("--budget-s", type=float, default=float("inf"), help="start no test after this time")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """The other files may import modules that are not installed."""
    chosen = LISTS.get(config.getoption("suite"))
    if chosen is None or not collection_path.match("test_*.py"):
        return None
    named = {TESTS / name.partition("::")[0] for name in chosen["tests"]}
    return True if named.isdisjoint({collection_path.resolve(), collection_path.resolve().parent}) else None


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    items[:] = [item for item in items if is_in(config.getoption("suite"), item)]
    if paths := config.getoption("changed_paths"):
        changed = paths.read_text().splitlines()
        ranks = {file: nearness(file, changed) for file in {item.path for item in items}}
        items.sort(key=lambda item: ranks[item.path], reverse=True)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> bool | None:
    """Passes over a test without a report. The first one always runs."""
    now = time.monotonic()
    deadline = item.config.stash.setdefault(DEADLINE, now + item.config.getoption("budget_s"))
    return True if now > deadline else None
