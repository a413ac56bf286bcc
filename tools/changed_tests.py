"""Finds the tests of a release that no later tree runs as they were.

A test consists of its own code, the helpers and fixtures that it reaches by name, and the files that these read.
Comments, layout, other tests and added methods make no difference. Nor does the way in which helpers launch and await
processes: see code_pieces.py.
"""

import ast
import functools
import hashlib
import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from tools.code_pieces import Piece, missing_pieces, pieces_of

# The name for what acts on all tests of a module: hooks, marks, automatic fixtures and bare statements.
IMPLICIT = "<implicit>"
# The name for all of a module.
WHOLE = "*"
NAME_OR_PATH = re.compile(r"\w[\w./@-]{,200}")
# Where a module is looked for, after the directory of the one that imports it.
SEARCH_PATH = ("tests/mount", "tests/cluster", "tests/api", "tests", ".")


@dataclass
class Definition:
    """What a module binds to one name. `uses` has pairs of a module and a name."""

    pieces: set[Piece] = field(default_factory=set)
    uses: set[tuple[Path, str]] = field(default_factory=set)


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


@functools.cache
def file_named(tree: Path, directory: Path, text: str) -> Path | None:
    """Returns the file that a text names from the module's directory, or by a path from the top."""
    if (directory / text).exists():
        return directory / text
    return tree / text if "/" in text and not text.startswith("build/") and (tree / text).is_file() else None


def names_bound(statement: ast.stmt, code: str) -> list[str]:
    if code.startswith(("sys.path", "'", '"')):
        return []
    if re.match(r"pytestmark|def pytest_|@.*(autouse|hookimpl)", code):
        return [IMPLICIT]
    if isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return [statement.name]
    if isinstance(statement, ast.Assign | ast.AnnAssign):
        targets = statement.targets if isinstance(statement, ast.Assign) else [statement.target]
        return [node.id for target in targets for node in ast.walk(target) if isinstance(node, ast.Name)]
    return [IMPLICIT]


@dataclass
class Statement:
    """`bound` has the pieces of each name that it binds. `words` are arguments and texts, which may name a fixture or a
    file, and `names` all others."""

    code: str
    bound: dict[str, list[Piece]]
    names: set[str]
    words: set[str]


@functools.cache
def analyse(source: str) -> Statement:
    """Most statements recur in all trees."""
    statement = ast.parse(source).body[0]
    code, nodes = ast.unparse(statement), list(ast.walk(statement))
    texts = {node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)}
    arguments = {node.arg for node in nodes if isinstance(node, ast.arg)}
    return Statement(code, {name: pieces_of(name, statement, code) for name in names_bound(statement, code)},
                     {node.id for node in nodes if isinstance(node, ast.Name)},
                     arguments | set(filter(NAME_OR_PATH.fullmatch, texts)))


def find_module(tree: Path, importer: Path, name: str) -> Path | None:
    """Returns None for a module that is no part of the tests."""
    directories = (importer.parent, *(tree / directory for directory in SEARCH_PATH))
    paths = (directory / f"{name.replace('.', '/')}.py" for directory in directories)
    return next((path for path in paths if path.exists() and path.is_relative_to(tree / "tests")), None)


def imports(tree: Path, module: Path, statement: ast.Import | ast.ImportFrom) -> Iterator[tuple[str, Path, str]]:
    """Yields each name that the statement binds, with the module and the name that it stands for."""
    package = getattr(statement, "module", None) or ""
    for alias in statement.names:
        if whole := find_module(tree, module, f"{package}.{alias.name}".lstrip(".")):
            yield alias.asname or alias.name, whole, WHOLE
        elif package and (source := find_module(tree, module, package)):
            yield alias.asname or alias.name, source, alias.name


@functools.cache
def definitions(tree: Path, module: Path) -> dict[str, Definition]:
    # contract.py sends nothing. It checks responses against openapi.yaml, and grows with that.
    if module == tree / "tests/api/contract.py":
        return {name: Definition({Piece("", digest(tree / "openapi.yaml"))}) for name in ("DOCUMENT", "operations")}
    if not module.exists():
        return {}
    found: dict[str, Definition] = defaultdict(Definition)
    text, conftest = module.read_text(encoding="utf-8"), module.with_name("conftest.py")
    directory, lines = module.parent, text.split("\n")
    for statement in ast.parse(text).body:
        if isinstance(statement, ast.Import | ast.ImportFrom):
            for name, source, original in imports(tree, module, statement):
                found[name].uses.add((source, original))
            continue
        first = min(node.lineno for node in (statement, *getattr(statement, "decorator_list", ())))
        each = analyse("\n".join(lines[first - 1 : statement.end_lineno]))
        files = {*files_read(tree, each.code, text), *(file_named(tree, directory, word) for word in each.words)}
        for name, pieces in each.bound.items():
            found[name].pieces.update(pieces, (Piece("", digest(file)) for file in files if file))
            found[name].uses.update((module, use) for use in each.names | each.words)
            found[name].uses.update((conftest, use) for use in each.words)
    # As one piece, so that an addition makes a difference too.
    implicit = sorted(piece.code for piece in found[IMPLICIT].pieces)
    is_in_force = module.name.startswith(("test_", "conftest."))
    found[IMPLICIT].pieces = {Piece(IMPLICIT, f"{module.stem}: {implicit}")} if implicit or is_in_force else set()
    for definition in found.values():
        definition.uses -= {(owner, name) for owner, name in definition.uses if owner == module and name not in found}
        definition.uses.add((module, IMPLICIT))
    return {**found, WHOLE: Definition(uses={(module, name) for name in found})}


def reached_pieces(tree: Path, file: Path, test: str) -> set[Piece]:
    """`file` starts at the top of the tree."""
    pieces: set[Piece] = set()
    seen: set[tuple[Path, str]] = set()
    pending = {(tree / file, test), (tree / file.with_name("conftest.py"), IMPLICIT)}
    while pending:
        owner, name = pending.pop()
        seen.add((owner, name))
        if definition := definitions(tree, owner).get(name):
            pieces |= definition.pieces
            pending |= definition.uses - seen
    return pieces


def is_in(tree: Path, file: Path, test: str, pieces: set[Piece]) -> bool:
    return not any(missing_pieces(pieces, reached_pieces(tree, file, test)))


def changed_tests(released: Path, later: list[Path], group: str = "api") -> list[str]:
    """Returns names such as test_rows.py::test_patch, in the order of their files."""
    changed = []
    for path in sorted(released.glob(f"tests/{group}/test_*.py")):
        file = path.relative_to(released)
        for name, definition in definitions(released, path).items():
            if name.startswith(("test_", "Test")) and all(use != WHOLE for _, use in definition.uses):
                pieces = reached_pieces(released, file, name)
                if not any(is_in(tree, file, name, pieces) for tree in later):
                    changed.append(f"{file.name}::{name}")
    return changed


def changed_apart_from(rewrite: list[Path], released: Path, later: list[Path], group: str = "api") -> list[str]:
    """`rewrite` is empty, or has the trees before and after changes that do not count."""
    changed = changed_tests(released, later, group)
    if not rewrite or not changed:
        return changed
    before, after = rewrite
    otherwise = {*changed_tests(released, [before], group), *changed_tests(after, later, group)}
    # One that the rewrite has removed is in neither list.
    files = {test: after / "tests" / group / test.partition("::")[0] for test in changed}
    return [test for test in changed
            if test in otherwise or test.partition("::")[2] not in definitions(after, files[test])]
