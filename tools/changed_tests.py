"""Finds the API tests of a release that no later tree runs as they were.

A test consists of its own code, the helpers and fixtures in tests/api that it reaches by name, and the files below ROOT
that these read. Comments, layout, other tests and added methods make no difference.
"""

import ast
import functools
import hashlib
import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

# The name for what acts on all tests of a module: hooks, marks, automatic fixtures and bare statements.
IMPLICIT = "<implicit>"
# The name for all of a module.
WHOLE = "*"


@dataclass
class Definition:
    """What a module binds to one name. `uses` has pairs of a module and a name."""

    parts: set[str] = field(default_factory=set)
    uses: set[tuple[str, str]] = field(default_factory=set)


@functools.cache
def digest(path: Path) -> str:
    files = (file for file in sorted([path, *path.rglob("*")]) if file.is_file() and file.suffix != ".pyc")
    return hashlib.sha256(b"".join(file.read_bytes() for file in files)).hexdigest()


def files_read(tree: Path, code: str, module_text: str) -> Iterator[Path]:
    """A computed name stands for the files of its directory that the module names. Any other computed path stands for
    its directory, or else for the manual."""
    for written, name in re.findall(r"\bROOT\b(?! =)(?: / f?'([^']*)'( / \w)?)?", code):
        if not written.startswith("build/"):
            path = tree / (re.sub(r"[^/]*\{.*", "", written) or "docs")
            yield from [file for file in path.glob("*") if name and f'"{file.name}"' in module_text] or [path]


def names_bound(statement: ast.stmt, code: str) -> list[str]:
    if re.match(r"pytestmark|def pytest_|@.*(autouse|hookimpl)", code):
        return [IMPLICIT]
    if isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return [statement.name]
    if isinstance(statement, ast.Assign | ast.AnnAssign):
        targets = statement.targets if isinstance(statement, ast.Assign) else [statement.target]
        return [node.id for target in targets for node in ast.walk(target) if isinstance(node, ast.Name)]
    return [] if code.startswith(("sys.path.", "'", '"')) else [IMPLICIT]


def names_used(statement: ast.stmt) -> Iterator[str]:
    """Arguments and strings may name fixtures."""
    for node in ast.walk(statement):
        if isinstance(node, ast.Name):
            yield node.id
        elif isinstance(node, ast.arg):
            yield node.arg
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and node.value.isidentifier():
            yield node.value


@functools.cache
def definitions(tree: Path, module: str) -> dict[str, Definition]:
    # contract.py sends nothing. It checks responses against openapi.yaml, and grows with that.
    if module == "contract":
        return {name: Definition({digest(tree / "openapi.yaml")}) for name in ("DOCUMENT", "operations")}
    path = tree / f"tests/api/{module}.py"
    found: dict[str, Definition] = defaultdict(Definition)
    text = path.read_text(encoding="utf-8") if path.exists() else ""
    for statement in ast.parse(text).body:
        if isinstance(statement, ast.Import):
            for alias in statement.names:
                found[alias.asname or alias.name].uses.add((alias.name, WHOLE))
        elif isinstance(statement, ast.ImportFrom):
            for alias in statement.names:
                found[alias.asname or alias.name].uses.add((statement.module or "", alias.name))
        else:
            code = ast.unparse(statement)
            parts = [code]
            if isinstance(statement, ast.ClassDef):
                members = (*statement.decorator_list, *statement.bases, *statement.body)
                parts = [f"{statement.name}: {ast.unparse(member)}" for member in members]
            for name in names_bound(statement, code):
                found[name].parts.update(parts, map(digest, files_read(tree, code, text)))
                found[name].uses.update((owner, use) for use in names_used(statement) for owner in (module, "conftest"))
    # As one part, so that an addition makes a difference too.
    found[IMPLICIT].parts = {f"{module}: {sorted(found[IMPLICIT].parts)}"} if path.exists() else set()
    return {**found, WHOLE: Definition(uses={(module, name) for name in found})}


def parts_of(tree: Path, module: str, test: str) -> set[str]:
    parts: set[str] = set()
    seen: set[tuple[str, str]] = set()
    pending = {(module, test), ("conftest", IMPLICIT)}
    while pending:
        owner, name = pending.pop()
        seen.add((owner, name))
        if definition := definitions(tree, owner).get(name):
            parts |= definition.parts
            pending |= {*definition.uses, (owner, IMPLICIT)} - seen
    return parts


def changed_tests(released: Path, later: list[Path]) -> list[str]:
    """Returns names such as test_rows.py::test_patch, in the order of their files."""
    return [
        f"{file.name}::{name}"
        for file in sorted(released.glob("tests/api/test_*.py"))
        for name, definition in definitions(released, file.stem).items()
        if name.startswith(("test_", "Test")) and (name, WHOLE) not in definition.uses
        if not any(parts_of(released, file.stem, name) <= parts_of(tree, file.stem, name) for tree in later)
    ]
