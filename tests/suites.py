"""A plugin for pytest that divides the tests between `./dev test` (--suite usual) and `./dev test long`.

The usual suite is what usual.toml names, except on PostgreSQL. The long suite is everything else.
"""

from pathlib import Path

import pytest
import tomllib

TESTS = Path(__file__).resolve().parent
USUAL = tomllib.loads((TESTS / "usual.toml").read_text())
USUAL_FILES = {TESTS / name.partition("::")[0] for name in USUAL["tests"]}


def suite_of(file: Path, case: str) -> str:
    path = file.resolve().relative_to(TESTS).as_posix()
    names = {path, f"{path}::{case.partition('[')[0]}"}
    is_named = not names.isdisjoint(USUAL["tests"]) and names.isdisjoint(USUAL["except"])
    return "usual" if is_named and "postgres" not in case else "long"


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--suite", choices=["usual", "long", "all"], default="all")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """The other files may import modules that are not installed."""
    is_other = collection_path.match("test_*.py") and collection_path.resolve() not in USUAL_FILES
    return True if is_other and config.getoption("suite") == "usual" else None


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    items[:] = [item for item in items if config.getoption("suite") in ("all", suite_of(item.path, item.name))]
