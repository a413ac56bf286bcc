"""The modules of a client do not import each other in a cycle, not even for types."""

import ast
import graphlib
import re
from collections.abc import Callable
from pathlib import Path

import pytest

CLIENTS = Path(__file__).resolve().parents[2] / "clients"
ReadImports = Callable[[str], set[str]]


def typescript_imports(text: str) -> set[str]:
    return set(re.findall(r"""\b(?:from|import)[ (]+['"]\./([\w-]+)\.js['"]""", text))


def python_imports(text: str) -> set[str]:
    relative = [node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.ImportFrom) and node.level]
    return {node.module or alias.name for node in relative for alias in node.names}


def find_cycle(modules: dict[str, str], read_imports: ReadImports) -> list[str]:
    try:
        graphlib.TopologicalSorter({name: read_imports(text) for name, text in modules.items()}).prepare()
    except graphlib.CycleError as error:
        return error.args[1][::-1]
    return []


@pytest.mark.parametrize("files, read_imports", [("typescript/src/*.ts", typescript_imports),
                                                 ("python/quorate/*.py", python_imports)])
def test_a_client_has_no_cycle(files: str, read_imports: ReadImports) -> None:
    modules = {file.stem: file.read_text(encoding="utf-8") for file in CLIENTS.glob(files)}
    assert "errors" in read_imports(modules["client"])
    assert find_cycle(modules, read_imports) == []


@pytest.mark.parametrize("modules, read_imports", [
    ({"a": "import type { B } from './b.js';", "b": "export {\n  a,\n} from './a.js';"}, typescript_imports),
    ({"a": "from . import b", "b": "if TYPE_CHECKING:\n    from .a import A"}, python_imports),
])
def test_a_cycle_is_found(modules: dict[str, str], read_imports: ReadImports) -> None:
    assert set(find_cycle(modules, read_imports)) == {"a", "b"}
