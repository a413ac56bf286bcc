"""Finds what a source may read: the modules that it imports, and the paths that it names outside comments.

A part of a path that is computed becomes `*`. The result may have too much, such as paths in messages.
"""

import ast
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

WORD = re.compile(r"[\w*./@-]+")
# Comments, the keys of TOML and YAML, and what only leads to another CMakeLists.txt.
INERT_TEXT = re.compile(r"(?:^|\s)(?:#|//).*|^\w+(?: = |:)|add_subdirectory\(.*", re.MULTILINE)
SHELL_VARIABLE = re.compile(r"\$(?:\{[^}]*\}|\w+)|\{[^}\s]*,[^}\s]*\}")
# In a program that is given as a string.
IMPORT = re.compile(r"(?:^|;) *(?:from ([\w.]+) )?import ([\w., ]+)", re.MULTILINE)
# A constant or `__file__` is taken for a place in the repository, unlike `tmp_path`.
IN_REPOSITORY = re.compile(r"\b[A-Z][A-Z_]+\b|__file__")


@dataclass
class Mentions:
    """`paths` are joined to a directory of the repository. `words` are all other texts that may be paths."""

    words: set[str] = field(default_factory=set)
    paths: set[str] = field(default_factory=set)
    modules: set[str] = field(default_factory=set)

    def add_import(self, package: str, names: list[str]) -> None:
        self.modules.update({package} - {""}, (f"{package}.{name}".strip(".") for name in names))

    def add_text(self, text: str) -> None:
        for package, names in IMPORT.findall(text):
            self.add_import(package, re.findall(r"[\w.]+", names))
        # In a sentence, "docs" and "tests" are no directories.
        self.words.update(word for word in WORD.findall(text) if word == text or re.search(r"[./-]", word.strip(".")))


def text_of(node: ast.AST) -> str:
    if isinstance(node, ast.JoinedStr):
        return "".join(map(text_of, node.values))
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else "*"


def operands(node: ast.AST) -> list[ast.AST]:
    """Returns the parts of `ROOT / "docs" / page`, or of `(ROOT / "docs").glob("*.md")`."""
    match node:
        case ast.BinOp(left, ast.Div(), right):
            return [*operands(left), right]
        case ast.Call(ast.Attribute(base, "glob" | "rglob" as method), [ast.Constant(str(pattern))]):
            return [*operands(base), ast.Constant("*" * (method == "rglob") + pattern.replace("**/", "*"))]
    return [node]


def is_inert(node: ast.AST) -> bool:
    """A docstring reads nothing, and what `sys.path` leads to is imported by name."""
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
        return True
    is_simple = isinstance(node, ast.Expr | ast.Assign | ast.AugAssign)
    return is_simple and any(isinstance(each, ast.Attribute) and each.attr == "path" and ast.unparse(each) == "sys.path"
                             for each in ast.walk(node))


def visit(node: ast.AST, found: Mentions, is_one_file: bool = False) -> Iterator[tuple[ast.AST, bool]]:
    """Yields the nodes below it that remain to be visited, each with whether it is read as one file."""
    base, *joined = operands(node)
    if joined:
        path = "/".join(map(text_of, joined))
        # The name of that file is written somewhere else.
        if not (is_one_file and path.rpartition("/")[2] == "*"):
            (found.paths if IN_REPOSITORY.search(ast.unparse(base)) else found.words).add(path)
        yield from ((part, False) for part in (base, *joined) if not isinstance(part, ast.Constant | ast.JoinedStr))
    elif isinstance(node, ast.Import | ast.ImportFrom):
        found.add_import(getattr(node, "module", None) or "", [alias.name for alias in node.names])
    elif isinstance(node, ast.Constant | ast.JoinedStr):
        found.add_text(text_of(node))
        yield from ((part, False) for part in ast.iter_child_nodes(node) if isinstance(part, ast.FormattedValue))
    elif not is_inert(node):
        reads_one = isinstance(node, ast.Attribute) and node.attr in ("read_text", "read_bytes")
        yield from ((child, reads_one) for child in ast.iter_child_nodes(node))


def mentions_in(name: str, source: str) -> Mentions:
    """Raises SyntaxError for a faulty Python file."""
    found = Mentions()
    if name.endswith(".py"):
        pending: list[tuple[ast.AST, bool]] = [(ast.parse(source, name), False)]
        while pending:
            node, is_one_file = pending.pop()
            pending.extend(visit(node, found, is_one_file))
    elif name.endswith((".c", ".cpp", ".hpp")):
        for text in re.findall(r'"([^"\n]*)"', re.sub(r"(?m)^\s*//.*", "", source)):
            found.add_text(text)
    else:
        code = SHELL_VARIABLE.sub("*", INERT_TEXT.sub("", source))
        found.words.update(WORD.findall(code))
    return found
